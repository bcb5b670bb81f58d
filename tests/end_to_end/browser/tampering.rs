//! A server that lies about what was signed: the page turns red, and nothing counts as verified.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use tests::between::{Deed, between, recording, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// What a page shows only of a job that it believes.
const BELIEVED: &str = "#signatures, #result-ready, #download, #preview";
/// The requests with which an upload breaks off, counted from 0. Chromium itself repeats a request
/// only on a connection that was open before (`HttpNetworkTransaction::ShouldResendRequest`), and
/// it has at most six (`g_max_sockets_per_group`). So the page must repeat at least one of seven.
const WITHHELD_UPLOADS: std::ops::Range<usize> = 3..10;

#[test]
fn a_changed_certificate_or_output_turns_the_page_red_and_it_never_says_verified() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(40_000);
    let (deed, url) = tamper_with(&cluster, "/results");
    let browser = Browser::start();
    browser.watches_for(BELIEVED);
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&url, &input, "lines:16KiB");
    let result = browser.result_of(&job);
    assert!(browser.has_had(BELIEVED), "an honest server is believed");

    for field in ["entry", "output"] {
        *deed.lock().expect("nobody panics with it") = Deed::Changed(field);
        browser.reload();
        browser.until_text("#broken", "Not verified");
        browser.assert_is_in_order(&format!("job-broken-{field}"));
        assert!(
            !browser.has_had(BELIEVED),
            "changed {field}: something of it was believed"
        );
    }
    *deed.lock().expect("nobody panics with it") = Deed::Honest;
    browser.reload();
    assert!(
        browser.result_of(&job) == result,
        "honest again, and the same"
    );
}

#[test]
fn words_that_the_submitter_has_not_signed_turn_the_page_red() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let listing = ["--title", "Words of a novel", "--show", "result"];
    let job = cluster.count_words("lines:16KiB", &listing);
    let (deed, url) = tamper_with(&cluster, "/progress");
    let visitor = Browser::start_at(&format!("{url}/jobs/{job}"));
    let result = visitor.result_of(&job);
    *deed.lock().expect("nobody panics with it") = Deed::Changed("face");
    visitor.watches_for(BELIEVED);
    visitor.reload();
    visitor.until_text("#broken", "Not verified");
    assert!(!visitor.has_had(BELIEVED), "something of it was believed");
    *deed.lock().expect("nobody panics with it") = Deed::Honest;
    visitor.reload();
    assert!(visitor.result_of(&job) == result, "honest again");
}

#[test]
fn a_small_job_is_posted_in_one_request_and_its_results_come_with_its_feed() {
    let mut cluster = Cluster::start(&[]);
    let (url, requests) = recording(&cluster);
    let browser = Browser::start();
    let input = cluster.user.file("input.txt", "one two two\n");
    let job = browser.posts_word_count(&url, &input, "lines:16KiB");
    let mut asked = Vec::new();
    browser.until("the page listens", |_| {
        asked.extend(requests.try_iter().map(|one| one.what()));
        asked
            .iter()
            .any(|one| one.contains("&progress=true"))
            .then_some(())
    });

    cluster.add_volunteers(&["ann", "bob"]);
    assert!(browser.result_of(&job) == cluster.local("wordcount", "input.txt"));
    asked.retain(|one| !one.starts_with("GET "));
    assert_eq!(asked, ["POST /api/v1/jobs"]);
}

#[test]
fn a_job_whose_results_are_missing_is_not_called_that_of_another_key() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let (deed, url) = tamper_with(&cluster, "/results");
    let browser = Browser::start();
    browser.expect_on_console("Failed to load resource");
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&url, &input, "lines:16KiB");
    let _ = browser.result_of(&job);
    *deed.lock().expect("nobody panics with it") = Deed::Missing;
    browser.reload();
    browser.until_any_text("main [role=alert]");
    assert!(browser.has("#job-state") && !browser.has("#not-yours"));
}

#[test]
fn files_of_a_worker_that_do_not_come_at_first_are_asked_for_again() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let to_withhold = Arc::new(Mutex::new(6_u32));
    let left = Arc::clone(&to_withhold);
    let url = between(&cluster, move |path| {
        let mut left = left.lock().expect("nobody panics with it");
        let is_of_guests = path.contains("/checker-") || path.contains("/sandbox-");
        if *left == 0 || !is_of_guests {
            return Deed::Honest;
        }
        *left -= 1;
        Deed::Withheld
    });
    let browser = Browser::start();
    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&url, &input, "lines:16KiB");
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        browser.result_of(&job) == expected,
        "the result is that of a local run"
    );
    assert_eq!(*to_withhold.lock().expect("nobody panics with it"), 0);
}

#[test]
fn an_upload_that_broke_off_goes_on_where_it_was() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(1_900_000);
    let uploads = Arc::new(Mutex::new(Vec::new()));
    let seen = Arc::clone(&uploads);
    let url = between(&cluster, move |asked| {
        if !asked.starts_with("PUT ") {
            return Deed::Honest;
        }
        let mut seen = seen.lock().expect("nobody panics with it");
        let is_away = WITHHELD_UPLOADS.contains(&seen.len());
        seen.push(asked.to_owned());
        if is_away {
            Deed::Withheld
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    let input = cluster.user.home().join("input.txt");
    // Smaller chunks would be sent in batches.
    let job = browser.posts_word_count(&url, &input, "lines:80KiB");
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        browser.result_of(&job) == expected,
        "it is that of a local run"
    );
    let mut uploads = uploads.lock().expect("nobody panics with it");
    let withheld: BTreeSet<String> = uploads.drain(WITHHELD_UPLOADS).collect();
    let passed: BTreeSet<String> = uploads.iter().cloned().collect();
    assert!(withheld.is_subset(&passed), "what failed was sent again");
    assert_eq!(passed.len(), uploads.len(), "nothing else was sent twice");
}

#[test]
fn an_answer_with_a_renamed_field_is_an_error_and_not_an_empty_list() {
    let cluster = Cluster::start(&[]);
    let (deed, url) = tamper_with(&cluster, "/jobs/public");
    *deed.lock().expect("nobody panics with it") = Deed::Instead(br#"{"jobs": []}"#);
    let browser = Browser::start_at(&url);
    browser.until_text("#malformed", "could not read a response");
    browser.assert_is_in_order("home-malformed");
    *deed.lock().expect("nobody panics with it") = Deed::Honest;
    browser.press("Jobs");
    browser.until_text("h1", "Jobs");
    browser.until_gone("#malformed");
}
