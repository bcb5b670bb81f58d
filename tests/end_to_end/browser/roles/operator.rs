//! An operator who runs a server from its page.

use super::value;
use shared::api::jobs::JobState;
use tests::browser::Browser;
use tests::cluster::Cluster;

const OPERATOR: [&str; 4] = [
    "--operator-name",
    "Linden <Club>",
    "--operator-contact",
    "hands@example.org",
];

/// Presses a button that asks first, and checks what it says that it will hit.
fn asks(admin: &Browser, button: &str, effect: &str) {
    admin.click(button);
    admin.until_text("#admin-dialog[open]", effect);
}

fn confirms(admin: &Browser) {
    admin.click("#admin-yes");
    admin.until_has("#admin-dialog:not([open])");
}

#[test]
fn an_operator_lets_a_stranger_post_and_then_bounds_bans_and_deletes() {
    let mut cluster = Cluster::start(&[&["--submitters", "approved"][..], &OPERATOR].concat());
    cluster.volunteer("eve", &["--name", "Eve"]);
    let url = cluster.url();
    let stranger = Browser::start();
    stranger.drafts_word_count(
        &url,
        &cluster.user.file("poem.txt", "a rose\n"),
        "lines:1KiB",
    );
    stranger.until_text("#approval", "Linden <Club>, hands@example.org");
    stranger.until_text("#operator", "Linden <Club>");

    let admin = Browser::start();
    admin.expect_on_console("401");
    admin.open(&url);
    admin.press("Admin");
    admin.fill("#admin-token", "wrong");
    admin.click("#sign-in");
    admin.until_text("main [role=alert]", "not valid here");
    let token = cluster.coordinator.directory().join("admin.token");
    admin.upload("#token-file", &token);
    admin.until_text("#health", "work");
    admin.until_text("#token-kept", "Reloading or leaving the page signs you out");
    admin.until_text("#disks", "is reserved");
    admin.click("#span-day");
    admin.until_has("#chart-volunteers [aria-label$='and 1 now']");

    for (answer, told) in [(".decline", "#declined"), (".approve", "#approved")] {
        stranger.fill("#approval-note", "Ann, <b>poems</b>");
        stranger.click("#ask-approval");
        admin.until_text("#requests", "Ann, <b>poems</b>");
        if answer == ".decline" {
            admin.assert_is_in_order_in_both_languages("admin-overview");
        }
        admin.click(&format!("#requests {answer}"));
        admin.until_text("#requests", "Nobody is waiting");
        stranger.until_has(told);
    }
    stranger.fill("#job-title", "Roses");
    let job = stranger.agrees_and_submits();
    let key = cluster
        .user
        .file("ann.key", std::fs::read(stranger.key_file()).unwrap());
    std::fs::set_permissions(&key, std::os::unix::fs::PermissionsExt::from_mode(0o600)).unwrap();
    stranger.close();

    sets_a_quota(&admin);
    asks(
        &admin,
        "#keys .approve-for-days",
        "until these days are over",
    );
    confirms(&admin);
    admin.until_text("#keys", "approved until");
    admin.click("#admin-jobs");
    admin.fill("#find-job", "tulips");
    admin.until_text("#jobs", "No jobs found");
    admin.fill("#find-job", "rose");
    learns_about_a_private_job(&admin, &job);
    admin.until_text("#jobs", "Ann, <b>poems</b>");
    admin.click("#jobs .pause");
    admin.until_text("#jobs", "Paused");
    admin.assert_state_is_in_order("admin-jobs-en");
    admin.click("#jobs .resume");
    asks(&admin, "#jobs .stop", "Stop: Roses");
    admin.click("#admin-no");
    assert_eq!(cluster.job_of(&job, &key).state, JobState::Running);
    asks(&admin, "#jobs .delete", "has finished 0 of 1 task.");
    admin.assert_state_is_in_order("admin-question-en");
    confirms(&admin);
    admin.until_has(".deletion[data-done=true]");
    assert!(cluster.job_of(&job, &key).deleted_at_ms.is_some());

    bans(&admin, &cluster);
    admin.click("#admin-storage");
    admin.until_text("#storage-nodes", "Up to date");
    admin.assert_state_is_in_order("admin-storage-en");
    admin.click("#admin-deletion");
    admin.fill("#find-deletion", "1");
    admin.until_text(".deletion", "Deletion 1: Job");
    admin.assert_state_is_in_order("admin-deletion-en");
    makes_and_revokes_a_token(&admin, &cluster);
    admin.click("#admin-audit");
    admin.until_text("#audit", "token.revoke");
    admin.assert_state_is_in_order("admin-audit-en");

    let secret = std::fs::read_to_string(token).unwrap();
    let kept = admin.string("return JSON.stringify([{...localStorage}, {...sessionStorage}, document.cookie, location.href, history.state])");
    assert!(!kept.contains(secret.trim()));
    admin.press("Help and privacy");
    admin.until_text("#about-operator", "hands@example.org");
    admin.press("Admin");
    assert_eq!(value(&admin, "#admin-token"), "");
}

#[test]
fn an_operator_trusts_only_the_volunteers_that_the_page_has_shown() {
    let mut cluster = Cluster::start(&[]);
    for (folder, name) in [("ann", "Ann"), ("eve", "Eve")] {
        cluster.volunteer(folder, &["--name", name]);
        cluster.until("it has its name", |cluster| cluster.node(folder)?.name);
    }
    let admin = Browser::start();
    admin.open(&cluster.url());
    admin.press("Admin");
    admin.upload(
        "#token-file",
        &cluster.coordinator.directory().join("admin.token"),
    );
    admin.click("#admin-volunteers");
    asks(&admin, ".trust-room", "Ann");
    cluster.volunteer("late", &[]);
    admin.click("#admin-field-2");
    admin.assert_state_is_in_order("admin-room-question-en");
    admin.until_text("#room", "Connected now: 3");
    admin.fill("#admin-field-0", "many");
    admin.click("#admin-yes");
    admin.until_text("#admin-dialog [role=alert]", "whole number of hours");
    admin.fill("#admin-field-0", "2");
    confirms(&admin);
    admin.until_text("#admin-outcome", "1 volunteer is trusted until");
    admin.until_text("#volunteers", "trusted until");
    admin.assert_is_in_order_in_both_languages("admin-room");
    let proven = ["ann", "eve", "late"].map(|name| cluster.node(name).unwrap().proven);
    assert_eq!(proven, [true, false, false]);
}

/// The page tells the job's settings, and neither requests nor links to its data.
fn learns_about_a_private_job(admin: &Browser, job: &str) {
    admin.until_text("#jobs summary", "Roses");
    let _ = admin.string("performance.clearResourceTimings(); return ''");
    admin.click("#jobs summary");
    admin.until_text("#jobs details", "Volunteers per task: 3");
    admin.until_has(&format!(
        "#jobs a[href='/ledger?find={job}'][target=_blank]"
    ));
    assert_eq!(admin.count("#jobs a"), 1);
    assert!(!admin.until_any_text("main").contains("a rose"));
    let asked =
        admin.string("return performance.getEntriesByType('resource').map(one => one.name).join()");
    assert!(
        !asked.contains(job) && !asked.contains("/blobs/"),
        "{asked}"
    );
    let site = admin.string("return location.origin");
    let signed_in = admin.new_tab();
    admin.open(&format!("{site}/jobs/{job}"));
    admin.until_has("#not-yours");
    admin.close_tab(&signed_in);
}

fn sets_a_quota(admin: &Browser) {
    admin.click("#admin-keys");
    asks(admin, "#keys .quota", "Ann, <b>poems</b>");
    admin.fill("#admin-field-0", "much");
    admin.fill("#admin-field-1", "5e3");
    admin.click("#admin-yes");
    admin.until_has("#admin-dialog [role=alert]");
    admin.fill("#admin-field-0", "none");
    confirms(admin);
    admin.until_text("#keys", "at most 5,000");
    admin.assert_state_is_in_order("admin-keys-en");
    admin.assert_keyboard_reaches_every_control();
}

fn bans(admin: &Browser, cluster: &Cluster) {
    let ban = || cluster.node("eve").unwrap().reputation.ban_reason;
    admin.click("#admin-volunteers");
    asks(admin, "#volunteers .ban", "Ban: Eve");
    admin.fill("#admin-field-0", "rude");
    confirms(admin);
    admin.click("#which-banned");
    admin.until_text("#volunteers", "Banned until");
    assert_eq!(ban().as_deref(), Some("rude"));
    admin.assert_state_is_in_order("admin-volunteers-en");
    asks(admin, "#volunteers .unban", "may connect again");
    confirms(admin);
    admin.until_has("#volunteers .ban");
    assert_eq!(ban(), None);
}

fn makes_and_revokes_a_token(admin: &Browser, cluster: &Cluster) {
    admin.click("#admin-tokens");
    asks(admin, ".create-token", "only the scopes that it needs");
    admin.fill("#admin-field-0", "Charts");
    admin.click("#admin-field-3");
    confirms(admin);
    let header = format!("Authorization: Bearer {}", value(admin, "#new-token"));
    let status = |path| {
        tests::cluster::get_with(cluster.address(), path, &["Host: localhost", &header])
            .unwrap()
            .0
    };
    assert_eq!(
        ["/api/v1/jobs", "/api/v1/admin/tokens"].map(status),
        [200, 403]
    );
    admin.until_text("#tokens", "Charts");
    admin.assert_state_is_in_order("admin-tokens-en");
    let id = admin.string("return [...document.querySelectorAll('#tokens tr')].find(row => row.textContent.includes('Charts')).dataset.key");
    asks(
        admin,
        &format!("[data-key='{id}'] .revoke"),
        "Scopes: jobs:read",
    );
    confirms(admin);
    assert_eq!(status("/api/v1/jobs"), 401);
}
