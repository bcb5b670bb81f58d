//! Pages of a storage node, without a coordinator: the ledger, and the results of jobs with their
//! key.

use tests::browser::Browser;
use tests::cluster::{Cluster, get};

#[test]
fn a_storage_node_gives_its_submitter_the_verified_result_when_the_coordinator_is_gone() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(40_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    let result = cluster.result(&job);
    let node = nodes.address("s2");
    cluster.until("s2 has all of the job", |_| {
        let (code, body) = get(node, &format!("/api/v1/jobs/{job}/proof"))?;
        let text = String::from_utf8_lossy(&body);
        (code == 200 && !text.contains("\npartial\n")).then_some(())
    });
    cluster.kill_server();

    let browser = Browser::start_at(&format!("http://{node}"));
    browser.until_text("h1", "This is a storage node");
    browser.assert_is_in_order_in_both_languages("storage-node");
    browser.assert_keyboard_reaches_every_control();
    // A new key has no jobs.
    assert!(!browser.text("main").unwrap().contains("Create a key"));
    browser.fill("#job", "no id");
    browser.click("#open-job");
    browser.until_text("#job-wrong", "64 hexadecimal digits");
    let key = cluster.user.data().join("submitter.key");
    browser.upload("#load-submitter-key", &key);
    browser.until("the key is here", |browser| browser.text("#submitter-key"));
    browser.fill("#job", &job);
    browser.click("#open-job");
    assert!(browser.result_of(&job) == result, "the same result");
    browser.until_text("#signatures", "Only signatures and the ledger");
    browser.until_text("#verdict", "caught cheating");
    browser.until_text("#on-ledger", "is signed by");
    browser.until_text("#from-storage", "Read from a storage node");
    browser.assert_is_in_order_in_both_languages("storage-node-job");
    browser.press("Ledger");
    browser.until_text("#head-checked", "✓");
}
