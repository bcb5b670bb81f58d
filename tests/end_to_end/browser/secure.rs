//! Addresses from which browsers let a page compute: https from anywhere, and localhost.

use shared::volunteer::protocol::NODE_PATH;
use tests::between::{Deed, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn over_tls_a_job_is_posted_computed_and_verified_as_over_plain_http() {
    let cluster = Cluster::start_tls();
    cluster.text_file_of_few_words(40_000);
    let volunteers: [Browser; 2] =
        std::array::from_fn(|_| Browser::start_volunteering(&cluster.url()));
    let submitter = Browser::start();
    let input = cluster.user.home().join("input.txt");
    let job = submitter.posts_word_count(&cluster.url(), &input, "lines:16KiB");
    assert!(
        submitter.result_of(&job) == cluster.local("wordcount", "input.txt"),
        "the result is that of a local run"
    );
    for browser in volunteers {
        browser.until_a_task_is_verified();
    }
}

#[test]
fn localhost_is_as_good_as_its_number() {
    let cluster = Cluster::start(&[]);
    let _browser =
        Browser::start_volunteering(&format!("http://localhost:{}", cluster.address().port()));
}

#[test]
fn a_page_whose_socket_never_opens_says_why_until_it_does() {
    let cluster = Cluster::start(&[]);
    let (deed, url) = tamper_with(&cluster, NODE_PATH);
    *deed.lock().unwrap() = Deed::Missing;
    let browser = Browser::start();
    browser.expect_on_console("WebSocket");
    browser.expect_on_console("Failed to load resource");
    browser.open(&url);
    browser.click("#start");
    browser.until_text("#no-socket", "certificate");
    browser.assert_is_in_order_in_both_languages("no-socket");
    *deed.lock().unwrap() = Deed::Honest;
    browser.until_connected();
    assert!(!browser.has("#no-socket"));
}
