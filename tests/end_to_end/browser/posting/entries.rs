//! The form loses nothing that its user has entered, and ignores no choice.

use crate::browser::deleted::stored;
use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

const OWN_TEXT: &str = "words of my own";

#[track_caller]
fn until_value(browser: &Browser, css: &str, value: &str) {
    browser.until(&format!("{css} has {value:?}"), |browser| {
        (browser.value(css) == value).then_some(())
    });
}

fn until_saved(browser: &Browser, marker: &str) {
    browser.until(&format!("{marker} is saved"), |browser| {
        (!stored(browser, marker).is_empty()).then_some(())
    });
}

#[test]
fn entries_outlast_other_tabs_programs_and_a_reload_and_only_the_chosen_ones_are_posted() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Parameters");
    browser.fill("#sweep", "unposted=1..4");
    browser.press("Text");
    browser.fill("#input-text", OWN_TEXT);
    browser.click("#program-grep");
    browser.fill("#arg-pattern", "own");

    browser.press("Files");
    browser.click("#program-primes");
    browser.fill("#range-end", "4711");

    // The user leaves before the last edit has been checked.
    let types_and_leaves = "const title = document.querySelector('#job-title');
        title.value = 'lastedit';
        title.dispatchEvent(new Event('input', {bubbles: true}));
        setTimeout(() => document.querySelector(\"header a[href='/jobs']\").click(), 50)";
    browser.act(types_and_leaves, &json!([]));
    browser.until_gone("#job-title");
    until_saved(&browser, "lastedit");
    browser.open(&format!("{}/jobs/new", cluster.url()));

    until_value(&browser, "#range-end", "4711");
    browser.click("#program-grep");
    until_value(&browser, "#arg-pattern", "own");
    browser.press("Text");
    until_value(&browser, "#input-text", OWN_TEXT);

    browser.click("#use-example");
    browser.assert_state_is_in_order("submit-example-question");
    browser.click("#use-example-no");
    browser.until_text(".first-tasks", OWN_TEXT);

    // Neither the job nor its copy has what was entered elsewhere.
    browser.agrees_and_submits();
    browser.click("#duplicate");
    until_value(&browser, "#input-text", OWN_TEXT);
    assert_eq!(stored(&browser, "unposted"), [""; 0]);
    browser.until_has("#arg-pattern");
    browser.click("#use-example");
    browser.click("#use-example-yes");
    browser.until("the example is filled in", |browser| {
        (browser.value("#input-text") != OWN_TEXT).then_some(())
    });
}

#[test]
fn a_card_chooses_its_program_and_its_example_replaces_only_another_example() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/programs", cluster.url()));
    let follows = |link: &str| {
        browser.click("footer a[href='/programs']");
        browser.click(link);
    };
    browser.click("[data-program=primes] a");
    browser.until_text("#task-count", "task");

    follows("[data-program=wordcount] a");
    browser.until_text(".facts-card strong", "wordcount");
    browser.until_has(".first-tasks");
    assert!(!browser.has("#example-left-out"));

    follows("#nothing-fits ~ p a");
    browser.until_text("#tried", "It works");
    browser.fill("#input-text", OWN_TEXT);
    until_saved(&browser, OWN_TEXT);

    // The same holds for a link that loads the page anew.
    browser.open(&format!("{}/jobs/new?example=grep", cluster.url()));
    browser.until_has("#example-left-out");
    browser.until_text(".facts-card strong", "grep");
    assert_eq!(browser.value("#input-text"), OWN_TEXT);
}
