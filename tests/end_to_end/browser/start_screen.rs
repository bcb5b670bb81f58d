//! The first screen after Start: the picture leads, and one line says what the browser does.

use super::home::public_picture;
use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// A status that says that nothing runs, beside the buttons of a running node.
const CONTRADICTION: &str = ".hero:has(#stop) #node-status[data-phase=off]";

/// Records each new text of the status line.
const RECORD_STATUS: &str = "window.statuses = [];
    const status = document.querySelector('#node-status');
    new MutationObserver(() => {
        if (statuses.at(-1) !== status.textContent) statuses.push(status.textContent);
    }).observe(status, {subtree: true, childList: true, characterData: true})";

/// A property of an element's rectangle, such as `bottom`, with the page scrolled to its top.
fn measure(browser: &Browser, css: &str, property: &str) -> f64 {
    let script = "scrollTo(0, 0);
        return document.querySelector(arguments[0]).getBoundingClientRect()[arguments[1]]";
    let value = browser.script(script, &json!([css, property]));
    value.as_f64().expect("a number")
}

#[test]
fn the_picture_leads_beside_one_line_of_status_and_stop_is_in_reach() {
    let cluster = Cluster::start(&[]);
    let _ = public_picture(&cluster);
    let browser = Browser::start();
    browser.watches_for(CONTRADICTION);
    browser.open(&cluster.url());
    browser.until_count(".tile-waiting", 8);
    assert!(!browser.has(".tile-waiting path"), "they are empty");
    let width_before = measure(&browser, ".hero .picture", "width");

    // Nobody confirms its results, so all parts stay in progress.
    browser.click("#start");
    browser.until_text("#node-status", "Others now have to confirm");
    assert!(!browser.has_had(CONTRADICTION));
    browser.until_count(".tile-running path", 8);
    let texts =
        "return [...document.querySelectorAll('.hero :is(h1, h2, p):not(.unseen, figure *)')]
        .filter(text => text.checkVisibility()).map(text => text.id)";
    assert_eq!(browser.script(texts, &json!([])), json!(["node-status"]));
    assert!(measure(&browser, ".hero .picture", "width") > width_before);
    browser.assert_is_in_order_in_both_languages("home-started");

    browser.set_size(375, 667);
    let picture = measure(&browser, ".hero .picture", "bottom");
    assert!(picture <= measure(&browser, "#node-status", "top"));
    assert!(measure(&browser, "#stop", "bottom") <= 667.0);
}

#[test]
fn a_new_volunteer_is_told_who_is_missing_only_after_it_has_been_counted() {
    let cluster = Cluster::start(&[]);
    let primes = ["--program", "primes", "--range", "0..100", "--chunk", "100"];
    // The browser offers less memory, so the job has no work for it.
    let options = [
        "--title",
        "Primes",
        "--show",
        "progress",
        "--limit",
        "memory=1GiB",
    ];
    let _ = cluster.submit(&[&primes[..], &options].concat());
    let browser = Browser::start_at(&cluster.url());
    browser.until_text("#public-job", "Primes");

    let _ = browser.script(RECORD_STATUS, &json!([]));
    browser.click("#start");
    browser.until_text("#node-status", "This job continues when");

    let statuses = browser.string("return statuses.join(' | ')");
    assert!(statuses.starts_with("Connecting…"), "{statuses}");
    assert!(
        statuses.contains("Looking for work… | This job continues when"),
        "{statuses}"
    );
}
