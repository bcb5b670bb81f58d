//! A submitter gives away only what they know of and have chosen.

use super::results::owner_of;
use crate::ledger::expired::expire_outputs;
use tests::browser::Browser;
use tests::cluster::Cluster;

const ROWS: &str = "Ulm 284\nRom 17";
const COUNT: &str = "function map(line) { return line } function reduce(all) { return all.length }";

#[test]
fn the_form_and_share_show_the_rows_that_the_readers_of_a_count_get() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_text("#task-count", "1 task");
    browser.fill("#input-text", ROWS);
    browser.fill("#function", COUNT);
    assert!(!browser.has("[data-shared]"));
    browser.click("#shown-result");
    browser.until_text("[data-shared]", "the output of every single task");
    browser.until_text("[data-shared] pre", ROWS);
    browser.assert_is_in_order_in_both_languages("draft-public");

    browser.click("#shown-nothing");
    let _ = browser.agrees_and_submits();
    browser.click("#open-share");
    browser.until_text("#share-dialog [data-shared] pre", ROWS);
}

#[test]
fn the_job_after_a_public_one_is_private_and_a_copy_has_no_files_of_another_job() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    let poem = cluster.user.file("poem.txt", "a rose\n");
    browser.drafts_word_count(&url, &poem, "lines:1KiB");
    browser.fill("#job-title", "Our poem");
    browser.click("#shown-result");
    let public = browser.agrees_and_submits();

    browser.click("header a[href='/jobs/new']");
    browser.choose("#program", "wordcount");
    let title = || browser.string("return document.querySelector('#job-title')?.value ?? ''");
    let shows = |file| browser.text("main").unwrap().contains(file);
    assert_eq!(title(), "");
    assert!(browser.has("#shown-nothing:checked") && !shows("poem.txt"));
    browser.upload("#files", &cluster.user.file("diary.txt", "a secret\n"));
    let private = browser.agrees_and_submits();
    let status = |job| {
        cluster
            .get(&format!("/api/v1/jobs/{job}/progress"))
            .unwrap()
            .0
    };
    assert_eq!([&public, &private].map(status), [200, 401]);

    browser.open(&format!("{url}/jobs/{public}"));
    browser.click("#duplicate");
    browser.until("the copy is there", |_| {
        (title() == "Our poem").then_some(())
    });
    browser.opens_until_text(".facts-card strong", "wordcount");
    assert!(browser.has("#shown-result:checked") && !shows("diary.txt"));
}

#[test]
fn share_says_that_the_data_has_expired_and_its_link_shows_no_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", "a rose\n");
    let job = cluster.count_words("lines:1KiB", &[]);
    let _ = cluster.result(&job);
    expire_outputs(&mut cluster, &job);

    let owner = owner_of(&cluster, &job);
    owner.expect_on_console("Failed to load resource");
    owner.click("#open-share");
    owner.until_text("#share-expired", "only while a copy remains");
    owner.click("#share");
    owner.until_has("#audience [data-who=link]");
    owner.assert_state_is_in_order("share-expired-en");
    let colleague = Browser::start_at(&owner.value("#job-link"));
    colleague.expect_on_console("Failed to load resource");
    colleague.until_text("main", "have been deleted");
    assert!(!colleague.has("#result-ready") && !colleague.has("#make-copy"));
}
