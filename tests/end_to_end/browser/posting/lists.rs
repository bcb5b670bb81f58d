//! Lists of jobs show the server's state, whichever tab or browser has changed it.

use crate::browser::results::owner_of;
use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// What a browser does when its user returns to a page.
fn returns(browser: &Browser) {
    browser.act("dispatchEvent(new Event('focus'))", &json!([]));
}

fn row(job: &str) -> String {
    format!("#jobs tr:has(a[href$='{job}'])")
}

#[test]
fn a_new_title_a_stop_and_a_deletion_reach_every_list() {
    let cluster = Cluster::start_with_volunteers(&[], 1000);
    let url = cluster.url();
    let [renamed, stopped, cancelled, deleted] = ["First title", "b", "c", "d"].map(|title| {
        cluster.submit(&[
            "--program",
            "wordcount",
            "--input",
            "input.txt",
            "--title",
            title,
        ])
    });
    let watcher = owner_of(&cluster, &renamed);
    watcher.until_has("#job-state");
    watcher.open(&format!("{url}/jobs/new"));
    watcher.until_text("#input-from", "First title");

    let owner = owner_of(&cluster, &renamed);
    owner.until_has("#job-state");
    let job_tab = owner.new_tab();
    owner.open(&format!("{url}/jobs?whose=mine"));
    owner.until_count("#jobs tbody tr", 4);
    let list_tab = owner.show(&job_tab);
    owner.click("#open-share");
    owner.click("#visibility > summary");
    owner.fill("#face-title", "Second title");
    owner.click("#publish-face");
    owner.until_text("#face-state", "Saved");

    let _ = cluster.run_as_admin(&["job", "cancel", &stopped]).ended(0);
    let _ = cluster.run(&["job", "cancel", &cancelled]).ended(0);
    let _ = cluster.run(&["job", "delete", &deleted]).ended(0);

    owner.show(&list_tab);
    for _ in 0..2 {
        owner.until_text(&row(&renamed), "Second title");
        owner.until_text(&row(&stopped), "by the operator");
        owner.until_text(&row(&cancelled), "Cancelled");
        owner.until_count("#jobs tbody tr", 3);
        assert!(!owner.has(&row(&deleted)));
        owner.reload();
    }
    owner.click(&format!("{} a", row(&stopped)));
    owner.until_text(".job-head", "Stopped · by the operator");

    returns(&watcher);
    watcher.until_text("#input-from", "Second title");
    watcher.until_count("#input-from option", 2);

    let listed = cluster.user.run(&["job", "list", "--url", &url]).ended(0);
    assert!(listed.text().contains("Second title"), "{}", listed.text());

    watcher.open(&format!("{url}/admin"));
    let token = cluster.coordinator.directory().join("admin.token");
    watcher.upload("#token-file", &token);
    watcher.click("#admin-jobs");
    watcher.until_text("#jobs", "Second title");
}
