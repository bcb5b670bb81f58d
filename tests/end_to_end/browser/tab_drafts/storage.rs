//! Drafts in browsers whose storage is full or forbidden, or that have no Web Locks.

use super::{POEM, SALARIES, assert_is_empty, drafts, fills_in, has, records, until_shows};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

const NO_DATABASE: &str =
    "IDBFactory.prototype.open = () => { throw new DOMException('denied', 'SecurityError') };\n";
const NO_SESSION_STORAGE: &str = "Object.defineProperty(window, 'sessionStorage',
    {get() { throw new DOMException('denied', 'SecurityError') }})";

#[test]
fn a_file_that_does_not_fit_is_posted_and_the_one_it_replaced_never_comes_back() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    browser.limits_storage(&url, 500_000);
    drafts(&browser, &cluster, &url, "salaries");
    let large = format!("{POEM}\n").repeat(50_000);
    let large = cluster.user.file("poem.txt", large);
    let chooses_large = || {
        browser.upload("#files", &large);
        browser.until_text("#files-note", "poem.txt");
        browser.until_text("#task-count", "task");
    };
    chooses_large();
    browser.reload();
    assert_eq!(browser.value("#job-title"), "salaries");
    assert_eq!(browser.text("#files-note"), None);

    chooses_large();
    browser.agrees_and_submits();
    browser.click("#duplicate");
    browser.until_text("#task-count", "task");
    browser.agrees_and_submits();
    assert!(has(&cluster, "coordinator", POEM) && !has(&cluster, "coordinator", SALARIES));
}

#[test]
fn without_storage_a_draft_lasts_as_long_as_its_page_and_a_job_can_be_copied() {
    let cluster = Cluster::start(&[]);
    let url = between(&cluster, |path| {
        if path.contains("/submitter-") && !path.contains("wasm") && !path.contains("glue") {
            Deed::Preceded(NO_DATABASE)
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.before_every_page(NO_SESSION_STORAGE);
    drafts(&browser, &cluster, &url, "poem");
    browser.click("header a[href='/jobs']");
    browser.until_gone("#job-title");
    browser.click("header a[href='/jobs/new']");
    until_shows(&browser, "poem");
    browser.agrees_and_submits();
    browser.click("#duplicate");
    browser.until_has("#input-text");
    assert_eq!(browser.value("#input-text"), format!("{POEM}\n"));
    browser.reload();
    assert_is_empty(&browser);
}

#[test]
fn without_web_locks_tabs_still_keep_their_own_drafts() {
    let public = ["--public-url", "http://other-machine.test"];
    let cluster = Cluster::start(&[&public[..], &["--submitters", "open"]].concat());
    let url = format!("http://other-machine.test:{}", cluster.address().port());
    let browser = Browser::start();
    browser.expect_on_console("Cross-Origin-Opener-Policy"); // means nothing there
    drafts(&browser, &cluster, &url, "poem");
    assert_eq!(browser.string("return typeof navigator.locks"), "undefined");
    let first = browser.opens_tab_from_page(&format!("{url}/jobs/new"));
    until_shows(&browser, "poem");
    fills_in(&browser, &cluster, "salaries");
    browser.reload();
    until_shows(&browser, "salaries");
    browser.new_tab();
    browser.open(&format!("{url}/jobs/new"));
    assert_is_empty(&browser);
    browser.show(&first);
    browser.reload();
    until_shows(&browser, "poem");
}

#[test]
fn only_ten_abandoned_drafts_are_kept_and_that_of_an_open_tab_is_never_deleted() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    drafts(&browser, &cluster, &url, "salaries");
    let first = browser.new_tab();
    drafts(&browser, &cluster, &url, "poem");
    browser.agrees_and_submits();
    // Each copy sets the one before aside.
    for _ in 0..13 {
        browser.click("#duplicate");
        browser.until_text("#files-note", "poem.txt");
        browser.act("history.back()", &serde_json::json!([]));
    }
    let names = records(&browser, "manyhands-drafts");
    let kept = names.iter().filter(|name| name.starts_with("draft/"));
    assert_eq!(
        kept.count(),
        2 * (10 + 2),
        "settings and a file for each: {names:?}"
    );
    browser.show(&first);
    browser.reload();
    until_shows(&browser, "salaries");
}
