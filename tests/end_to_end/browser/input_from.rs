//! The result of an earlier job as the input of the form.

use super::results::owner_of;
use tests::cluster::Cluster;

#[test]
fn the_form_waits_for_a_job_and_takes_its_verified_result_as_input() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", "one two one\n");
    let cancelled = cluster.count_words("lines:1KiB", &["--title", "Given up"]);
    let first = cluster.count_words("lines:1KiB", &["--title", "First stage"]);
    let browser = owner_of(&cluster, &cancelled);
    browser.click("#next-stage a");
    browser.until_text("#input-from-state", "Waiting for volunteers");
    browser.click("#program-wordcount");
    browser.until_text("#submit-lacks", "is not here yet");
    let _ = cluster.run(&["job", "cancel", &cancelled]).ended(0);
    browser.until_text("#input-from-state", "no complete result");

    browser.choose("#input-from", "First stage");
    browser.until_text("#input-from-state", "Tasks done: 0 of 1");
    browser.assert_state_is_in_order("input-from-en");
    cluster.add_volunteers(&["ann", "bob"]);
    browser.until_text("#files-note", &format!("result-{first:.8}.tsv"));
    let second = browser.agrees_and_submits();
    cluster.user.file("counts.tsv", cluster.result(&first));
    let expected = cluster.local("wordcount", "counts.tsv");
    assert_eq!(browser.result_of(&second), expected);
}
