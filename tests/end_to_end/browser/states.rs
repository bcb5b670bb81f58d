//! The submitter's pages with everything that they can show: legible, operable, within the window.

use super::results::owner_of;
use super::volunteers::{NO_REFEREE, until_tied};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::guests::Guest;

#[test]
fn the_pages_of_submitters_are_in_order_whatever_has_happened() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file_of_few_words(40_000);
    let input = cluster.user.home().join("input.txt");
    let browser = Browser::start();

    browser.drafts_word_count(&cluster.url(), &input, "lines:16KiB");
    browser.until_text("#tried", "It works");
    browser.assert_is_in_order_in_both_languages("draft");
    browser.assert_keyboard_reaches_every_control();

    let job = browser.agrees_and_submits();
    browser.until_any_text("#waiting");
    browser.until_has("#save-submitter-key");
    browser.opens_until_text("#task-table", "#0");
    browser.press("#0");
    browser.until_any_text("#task-details");
    assert!(
        !browser.has("#task-details code"),
        "nobody is told who else computes an open task"
    );
    browser.click("#cancel");
    browser.assert_is_in_order_in_both_languages("job-running");

    until_tied(&cluster, 2);
    cluster.volunteer("bob", &[]);
    let _ = browser.result_of(&job);
    browser.until_text("#dissent", "did not count");
    browser.until_any_text("#preview table");
    browser.opens_until_text("#task-table", "agree");
    browser.assert_is_in_order_in_both_languages("job-done");
    browser.assert_keyboard_reaches_every_control();
}

#[test]
fn the_page_of_a_failed_job_is_in_order() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file("copying.wasm", Guest::Text.module());
    let lines = "first line here\nx the wrong one\n";
    cluster.user.file("lines.txt", lines);
    let job = cluster.submit(&["--program", "copying.wasm", "--input", "lines.txt"]);
    let browser = owner_of(&cluster, &job);
    browser.until("a task is missing", |browser| browser.text("#fold-partial"));
    browser.press("Open task 1");
    browser.until_any_text("#task-details pre");
    browser.opens_all_details();
    browser.assert_is_in_order_in_both_languages("job-failed");
    browser.assert_keyboard_reaches_every_control();
}
