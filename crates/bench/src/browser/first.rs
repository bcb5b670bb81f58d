//! Start times: how soon a new volunteer can press Start, how soon its first vote is verified, and
//! how soon a new submitter has a result.

use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use serde_json::json;
use std::time::Instant;

/// Returns the ms since the navigation began, as soon as Start can be pressed.
const INTERACTIVE: &str = "const done = arguments[0];
    const look = () => document.querySelector('#start:not(:disabled)') ? done(performance.now()) : requestAnimationFrame(look);
    look()";

/// Time from the start of the navigation until Start can be pressed, ms. The browser's caches are
/// empty.
pub(super) fn interactive_ms() -> f64 {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.go(&cluster.url());
    let at = browser.script_async(INTERACTIVE, &json!([]));
    at.as_f64().expect("a number")
}

/// Time from opening the page until the first vote of the new volunteer is verified, s. There is a
/// job, and two other volunteers work on it.
pub(super) fn receipt_s() -> f64 {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("bob", &[]);
    cluster.text_file(8_000_000);
    let _ = cluster.count_words("lines:8KiB", &[]);
    let browser = Browser::start();
    let began = Instant::now();
    browser.go(&cluster.url());
    browser.click("#start");
    browser.until_a_task_is_verified();
    began.elapsed().as_secs_f64()
}

/// Time from opening the site until a new user has an own result, verified, s. Two volunteers are
/// connected. Each button is pressed as soon as it works, so a person needs longer by the time for
/// reading.
pub(super) fn own_result_s() -> f64 {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    let began = Instant::now();
    browser.go(&cluster.url());
    browser.press("Post a job");
    for button in [
        "#program-wordcount",
        "#use-example",
        "#understood",
        "#submit-job",
    ] {
        browser.click(button);
    }
    browser.until_has("#result-ready");
    began.elapsed().as_secs_f64()
}
