//! Browser notifications on the page of a job.

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Records notifications, which a headless browser does not show, and lets the test answer the
/// request for permission. Timers of ten minutes end at once.
pub(super) const RECORD: &str = "(() => {
    Object.assign(window, {testShown: [], testPermission: 'denied'});
    window.Notification = class {
        static async requestPermission() { return testPermission; }
        constructor(title, {body}) { testShown.push(`${title}: ${body}`); }
    };
    const later = setTimeout;
    window.setTimeout = (then, ms, ...more) => later(then, ms === 600000 ? 0 : ms, ...more);
})()";

fn shown(browser: &Browser) -> String {
    browser.string("return testShown.join('|')")
}

pub(super) fn until_shown(browser: &Browser, text: &str) {
    browser.until(&format!("a notification says {text:?}"), |browser| {
        shown(browser).contains(text).then_some(())
    });
}

#[test]
fn the_page_of_a_job_notifies_of_a_long_wait_and_of_the_end_once_that_is_allowed() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", "one two\n");
    let job = cluster.count_words("lines:1KiB", &["--title", "Words"]);
    let browser = Browser::start();
    browser.before_every_page(RECORD);
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#job-state", "Waiting");
    browser.click("#notify");
    browser.until_text("#notify-note", "does not allow");
    assert_eq!(shown(&browser), "");

    let _ = browser.script("testPermission = 'granted'", &json!([]));
    browser.click("#notify");
    browser.until_text("#notify", "Stop notifications");
    until_shown(&browser, "volunteer");
    cluster.add_volunteers(&["ann", "bob"]);
    until_shown(&browser, "Words: Done");
    browser.until_has("#result-ready");
    assert!(!browser.has("#notify"));
    let all = shown(&browser);
    assert_eq!(all.matches("Done").count(), 1, "{all}");
}
