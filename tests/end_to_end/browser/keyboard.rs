//! Posts a job and saves its result with the keyboard alone.

use tests::browser::{Browser, Key};
use tests::cluster::Cluster;

/// Goes to a control with the tabulator and presses a key there.
fn at(browser: &Browser, css: &str, key: Key) {
    browser.until(&format!("{css} can be used"), |browser| {
        browser.has(&format!("{css}:not(:disabled)")).then_some(())
    });
    browser.tabs_to(css);
    browser.key(key);
}

#[test]
fn a_job_is_posted_cancelled_in_thought_and_downloaded_by_keyboard_alone() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_at(&cluster.url());
    browser.tabs_to("header a[href='/jobs/new']");
    browser.key(Key::Enter);
    at(&browser, "#program-wordcount", Key::Space);
    browser.until_text(".facts-card strong", "wordcount");
    at(&browser, "#use-example", Key::Space);
    at(&browser, "#understood", Key::Space);
    at(&browser, "#submit-job", Key::Enter);
    let job = browser.posted_job();
    at(&browser, "#save-submitter-key", Key::Enter);
    let _ = browser.downloaded("manyhands-submitter.key");

    at(&browser, "#open-share", Key::Enter);
    browser.until_has("#close-share:focus");
    at(&browser, "#share", Key::Enter);
    browser.until_has("#audience [data-who=link]");
    browser.until_has("#share-dialog :focus");
    at(&browser, "#unshare", Key::Enter);
    at(&browser, "#unshare-yes", Key::Enter);
    browser.until_gone("#audience [data-who=link]");
    browser.key(Key::Escape);
    browser.until_has("#open-share:focus");

    at(&browser, "#job-actions > summary", Key::Enter);
    // The question takes the focus and gives it back.
    at(&browser, "#cancel", Key::Enter);
    browser.until_has("[role=alertdialog] :focus");
    at(&browser, "#cancel-no", Key::Space);
    browser.until_has("#cancel:focus");
    cluster.volunteer("bob", &[]);
    at(&browser, "#download", Key::Enter);
    let result = browser.downloaded_result(&job, "tsv");
    let text = String::from_utf8(result).expect("words are text");
    assert!(text.contains("the\t"), "the words of the example: {text}");
}
