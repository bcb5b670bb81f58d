//! Stolen keys and tokens, handled on the pages alone.

use super::kept_keys::submitter_key;
use crate::sums::{Party, with_helper};
use tests::browser::Browser;
use tests::cluster::{Cluster, get_with};

fn admin_of(cluster: &Cluster, tab: &str) -> Browser {
    let admin = Browser::start_at(&format!("{}/admin", cluster.url()));
    let token = cluster.coordinator.directory().join("admin.token");
    admin.upload("#token-file", &token);
    admin.click(tab);
    admin
}

fn confirms(admin: &Browser) {
    admin.click("#admin-yes");
    admin.until_has("#admin-dialog:not([open])");
}

/// A token with the scope `admin`.
struct Token {
    id: String,
    secret: String,
}

impl Token {
    /// Its secret is also in the file `NAME.token`. `creator` is the name of an earlier token.
    fn create(cluster: &Cluster, name: &str, creator: Option<&str>) -> Self {
        let file = format!("{name}.token");
        let what = ["token", "create", "--scope", "admin"];
        let args = [&what[..], &["--name", name, "--output", &file]].concat();
        let ran = match creator.map(|creator| format!("{creator}.token")) {
            Some(own) => cluster.run(&[&args[..], &["--token-file", &own]].concat()),
            None => cluster.run_as_admin(&args),
        };
        let _ = ran.ended(0);

        let secret = std::fs::read_to_string(cluster.user.home().join(file)).unwrap();
        Self {
            id: secret[.."mh_1a2b3c4d".len()].to_owned(),
            secret: secret.trim().to_owned(),
        }
    }

    fn works(&self, cluster: &Cluster) -> bool {
        let header = format!("Authorization: Bearer {}", self.secret);
        let headers = ["Host: localhost", &header];
        let (status, _) = get_with(cluster.address(), "/api/v1/admin/tokens", &headers).unwrap();
        status == 200
    }

    fn row(&self) -> String {
        format!("#tokens [data-key='{}']", self.id)
    }
}

#[test]
fn a_token_is_revoked_with_those_that_it_has_created_at_once_or_later() {
    let cluster = Cluster::start(&[]);
    let deputy = Token::create(&cluster, "deputy", None);
    let backup = Token::create(&cluster, "backup", Some("deputy"));
    let second = Token::create(&cluster, "second", None);
    let spare = Token::create(&cluster, "spare", Some("second"));
    // The last one is on the second page of the table.
    for number in 0..22 {
        Token::create(&cluster, &format!("other{number}"), None);
    }
    let hidden = Token::create(&cluster, "hidden", Some("backup"));
    let all = [&deputy, &backup, &hidden, &second, &spare];
    let working = || all.map(|token| token.works(&cluster));
    let admin = admin_of(&cluster, "#admin-tokens");

    admin.until_text(
        &format!("{} [data-label='Created by']", backup.row()),
        "deputy",
    );
    assert!(!admin.has(&hidden.row()));
    admin.click(&format!("{} .revoke", deputy.row()));
    for name in ["backup", "hidden"] {
        admin.until_text("#admin-dialog .created-tokens", name);
    }
    assert_eq!(admin.count("#admin-dialog .created-tokens li"), 2);
    admin.assert_state_is_in_order("admin-token-question-en");
    admin.click("#admin-field-0");
    confirms(&admin);
    admin.until_text("#admin-outcome", "are revoked too");
    assert_eq!(working(), [false, false, false, true, true]);
    admin.until_gone(&format!("{} button", deputy.row()));

    admin.click(&format!("{} .revoke", second.row()));
    confirms(&admin);
    admin.until_text("#admin-outcome", "still work");
    assert_eq!(working(), [false, false, false, false, true]);
    admin.assert_state_is_in_order("admin-tokens-left-en");
    admin.click(&format!("{} .revoke-created", second.row()));
    admin.until_text("#admin-dialog .created-tokens", "spare");
    confirms(&admin);
    assert_eq!(working(), [false; 5]);
}

#[test]
fn the_admin_revokes_a_stolen_key_and_its_owner_goes_on_with_a_new_one() {
    let cluster = Cluster::start(&["--submitters", "approved"]);
    let url = cluster.url();
    let mine = format!("{url}/jobs?whose=mine");
    let owner = Browser::start_volunteering(&url);
    owner.expect_on_console("403");
    let node = owner.node_key();
    owner.open(&mine);
    owner.makes_key();
    let stolen = submitter_key(&owner);
    let _ = cluster.run_as_admin(&["key", "approve", &stolen]).ended(0);
    let poem = cluster.user.file("poem.txt", "a rose\n");
    owner.drafts_word_count(&url, &poem, "lines:1KiB");
    owner.fill("#job-title", "Roses");
    owner.click("#shown-progress");
    let job = owner.agrees_and_submits();

    let admin = admin_of(&cluster, "#admin-keys");
    let row = format!("#keys [data-key='{stolen}']");
    admin.click(&format!("{row} .revoke-stolen"));
    admin.until_text("#admin-dialog[open]", "refuse every request");
    admin.assert_state_is_in_order("admin-stolen-question-en");
    confirms(&admin);
    admin.until_text("#stolen-report", "Jobs stopped just now: 1");
    admin.until_text("#still-published", &job);
    admin.until_text(&row, "revoked as stolen");
    assert!(!admin.has(&format!("{row} :is(.approve, .approve-for-days)")));
    admin.assert_is_in_order_in_both_languages("admin-stolen");

    // The page of the job is still open.
    owner.until_has("#stolen-key");
    owner.open(&mine);
    owner.until_has("#stolen-key");
    owner.assert_is_in_order_in_both_languages("key-stolen");
    owner.drafts_word_count(&url, &poem, "lines:1KiB");
    owner.click("#replace-stolen-key");
    owner.click("#ask-approval");
    assert!(!owner.has("#stolen-key") && !owner.has("#approval [role=alert]"));
    admin.click("#requests .approve");
    owner.until_has("#approved");
    owner.agrees_and_submits();

    owner.open(&mine);
    owner.until_count("#jobs tbody tr", 1);
    owner.opens_until_text("#earlier-keys", &stolen);
    assert!(owner.has("#save-submitter-key"), "also after a reload");
    owner.press("Use it again");
    owner.until_has("#stolen-key");
    admin.click(&format!("{row} .undo-stolen"));
    confirms(&admin);
    admin.until_has(&format!("{row} .approve"));
    owner.until_text("#jobs", "Roses");
    assert!(!owner.has("#stolen-key"));

    admin.click(".revoke-typed-key");
    admin.fill("#admin-field-0", &stolen);
    confirms(&admin);
    owner.until_has("#stolen-key");
    owner.volunteers(&url);
    assert_eq!(owner.node_key(), node);
}

#[test]
fn the_total_of_an_earlier_key_can_still_be_read_after_a_new_key_was_created() {
    let (cluster, _nodes) = with_helper(&[]);
    let owner = super::studies::drafts(&cluster.url(), "wards", ["stay", "0", "365", "0"]);
    owner.fill("#study-least", "2");
    owner.click("#create-study");
    owner.fill("#link-names", "North\nSouth");
    owner.click("#invite");
    let links = owner.until_any_text("#links");
    owner.click("#ask-sum-0");
    owner.click("#ask");
    owner.until_text(".question .state", "Open");
    for link in links.lines().skip(1).step_by(2) {
        Party::new(&cluster, "wards", Some(link)).contributes("stay\n111\n");
    }
    owner.until_text(".total table", "222");

    owner.key_file();
    owner.click("#new-key");
    owner.assert_state_is_in_order("new-key-question");
    owner.click("#new-key-yes");
    owner.until_gone(".total");
    owner.reload();
    owner.opens_until_text("#earlier-keys", "Use it again");
    owner.press("Use it again");
    owner.until_text(".total table", "222");
}
