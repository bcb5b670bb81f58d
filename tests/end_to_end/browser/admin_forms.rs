//! What the admin's page reports is what the server has done.

use serde_json::{Value, json};
use shared::api::nodes::{NodeState, NodeView};
use tests::browser::Browser;
use tests::cluster::Cluster;

fn opens_tab(browser: &Browser, cluster: &Cluster, tab: &str) {
    let token = cluster.coordinator.directory().join("admin.token");
    browser.upload("#token-file", &token);
    browser.click(tab);
}

/// Presses a button, fills in the first fields of its dialog, and says yes.
fn sends(admin: &Browser, button: &str, values: &[&str]) {
    admin.click(button);
    for (at, value) in values.iter().enumerate() {
        admin.fill(&format!("#admin-field-{at}"), value);
    }
    admin.click("#admin-yes");
}

/// Leaves a dialog that has refused its values. The refusal goes with it.
fn is_refused(admin: &Browser, reason: &str) {
    admin.until_text("#admin-dialog [role=alert]", reason);
    admin.click("#admin-no");
    admin.until_gone("main [role=alert]");
}

#[test]
fn a_key_gets_the_time_limit_that_was_entered_and_keeps_its_name() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100);
    cluster.count_words_later("lines:1KiB");
    let key = cluster.user.run(&["key", "show"]).ended(0);
    let key = key.text().trim();
    let stored = || {
        let listed = cluster.run_as_admin(&["key", "list"]).ended(0).json();
        (
            listed[0]["note"].clone(),
            listed[0]["expires_at_ms"].clone(),
        )
    };
    let admin = Browser::start_at(&format!("{}/admin", cluster.url()));
    opens_tab(&admin, &cluster, "#admin-keys");

    sends(&admin, ".add-key", &[key, "Ann", "0"]);
    admin.until_text("#admin-dialog [role=alert]", "from 1 to 36,525");
    admin.fill("#admin-field-2", "5");
    admin.click("#admin-yes");
    admin.until_text("#keys", "Ann · approved until");
    admin.assert_is_in_order_in_both_languages("admin-time-limit");
    sends(&admin, ".add-key", &[key]);
    admin.until_gone("#keys .approve");
    assert_eq!(stored(), (json!("Ann"), Value::Null));

    sends(&admin, "#keys .quota", &[]);
    is_refused(&admin, "at least one quota");

    sends(&admin, "#keys .revoke", &[]);
    admin.until_text("#keys", "Ann · not approved");
    admin.reload();
    opens_tab(&admin, &cluster, "#admin-jobs");
    admin.until_text("#jobs", "Ann");
    admin.click("#admin-keys");
    admin.click("#keys .approve");
    admin.until_has("#keys .revoke");
    assert_eq!(stored(), (json!("Ann"), Value::Null));
}

#[test]
fn a_cheat_loses_its_certificate_and_an_own_volunteer_returns_after_its_ban() {
    let cluster = Cluster::start(&["--volunteers", "2"]);
    cluster.text_file(100);
    cluster.assert_wordcount(&cluster.count_words("lines:1KiB", &[]));
    let nodes = cluster.run(&["node", "list"]).ended(0).json();
    let nodes: Vec<NodeView> = serde_json::from_value(nodes).unwrap();
    let key = nodes[0].node_key;
    let until_offline = |is_wanted: bool| {
        cluster.until("the volunteer has left or returned", |cluster| {
            let is_offline = cluster.node_of_key(key)?.state == NodeState::Offline;
            (is_offline == is_wanted).then_some(())
        });
    };
    let button = |class: &str| format!("[data-key='{key}'] .{class}");
    let admin = Browser::start_at(&format!("{}/admin", cluster.url()));
    opens_tab(&admin, &cluster, "#admin-volunteers");

    sends(&admin, &button("ban"), &["cheats", "0"]);
    admin.until_text("#admin-dialog [role=alert]", "from 1 to 36,525");
    admin.fill("#admin-field-1", "1");
    admin.click("#admin-field-2");
    admin.click("#admin-yes");
    admin.until_text("#volunteers", "cheats");
    until_offline(true);
    sends(&admin, &button("unban"), &[]);
    until_offline(false);

    admin.click(&button("hide"));
    admin.click("#admin-field-0");
    admin.click("#admin-yes");
    admin.until_text("#admin-outcome", "no longer hidden");

    admin.open(&format!("{}/volunteers/{key}", cluster.url()));
    admin.click("#count-votes");
    admin.until_text("#discarded", "1 earlier result does not count");
    assert!(!admin.has("#certificate"));
}
