//! What the admin's page says about the ledger's keys.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn the_admin_sees_a_lost_referee_key_and_the_keys_that_a_proposal_replaces() {
    let (mut cluster, _nodes) = Cluster::start_with_storage(1, &[]);
    let folder = cluster.coordinator.directory();
    std::fs::remove_file(folder.join("keys/referee.key")).unwrap();
    cluster.restart_server();
    let browser = Browser::start_at(&format!("{}/admin", cluster.url()));
    browser.upload("#token-file", &folder.join("admin.token"));
    browser.until_text("#health", "referee.key is missing");
    browser.assert_is_in_order_in_both_languages("admin-no-referee");

    let replace = ["ledger", "policy", "replace-key", "leader", "referee"];
    let _ = cluster.run_as_admin(&replace).ended(0);
    browser.click("#admin-storage");
    browser.until_text("#proposal", "signs blocks is replaced");
    browser.until_text("#proposal", "settles disputes is replaced");
    browser.assert_is_in_order_in_both_languages("admin-new-keys");
}
