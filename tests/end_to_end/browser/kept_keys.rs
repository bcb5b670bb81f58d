//! A browser loses no key when its storage does not answer, or when a key from a file replaces its
//! own.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Before a worker's own script: the database opens only while the server says so. Otherwise it
/// fails as browsers do that have lost the process behind it.
const FAILS_WHEN_TOLD: &str = "const open = IDBFactory.prototype.open;
    IDBFactory.prototype.open = function (...how) {
        const asked = new XMLHttpRequest();
        asked.open('GET', '/storage-works', false);
        asked.send();
        return asked.responseText === 'yes' ? open.apply(this, how) : {
            error: new DOMException('Connection to Indexed Database server lost', 'UnknownError'),
            set onerror(tell) { if (tell) setTimeout(tell, 0); },
        };
    };\n";

fn is_worker(path: &str) -> bool {
    let is_script = !path.contains("wasm") && !path.contains("glue");
    is_script && (path.contains("/supervisor-") || path.contains("/submitter-"))
}

/// The submitter's key, as the page shows it.
pub(super) fn submitter_key(browser: &Browser) -> String {
    browser.until("the key is shown", |browser| {
        browser.opens_all_details();
        browser.text("#submitter-key")
    })
}

#[test]
fn keys_are_neither_replaced_nor_lost_while_the_storage_does_not_answer() {
    let cluster = Cluster::start(&[]);
    let works = Arc::new(AtomicBool::new(true));
    let told = Arc::clone(&works);
    let url = between(&cluster, move |asked| match asked {
        "GET /storage-works" if told.load(Ordering::SeqCst) => Deed::Instead(b"yes"),
        "GET /storage-works" => Deed::Instead(b"no"),
        path if is_worker(path) => Deed::Preceded(FAILS_WHEN_TOLD),
        _ => Deed::Honest,
    });
    let jobs = format!("{url}/jobs?whose=mine");
    let browser = Browser::start_at(&jobs);
    browser.makes_key();
    let submitter = submitter_key(&browser);
    let public = ["--title", "Count primes", "--show", "progress"];
    let job = ["--program", "primes", "--range", "0..1000"];
    let job = cluster.submit(&[&job[..], &public].concat());
    browser.volunteers(&url);
    let node = browser.node_key();

    works.store(false, Ordering::SeqCst);
    browser.open(&jobs);
    browser.opens_until_text("main [role=alert]", "cannot read the storage");
    assert!(!browser.has("#make-key"), "nobody knows that there is none");
    browser.assert_is_in_order_in_both_languages("key-unreadable");
    browser.open(&format!("{url}/data"));
    browser.click("#open-publish");
    browser.opens_until_text("#publish [role=alert]", "cannot read the storage");
    browser.open(&format!("{url}/jobs/{job}"));
    browser.until_text("h1", "Count primes");
    browser.open(&url);
    browser.click("#start");
    browser.until_reason("blocked.key_unreadable");
    browser.until_text("#node-status", "not changed or replaced");

    works.store(true, Ordering::SeqCst);
    browser.click("#start");
    browser.until_connected();
    assert_eq!(browser.node_key(), node);
    browser.open(&jobs);
    assert_eq!(submitter_key(&browser), submitter);
}

#[test]
fn a_key_that_makes_room_for_that_of_a_file_can_be_used_again() {
    let cluster = Cluster::start(&[]);
    let jobs = format!("{}/jobs?whose=mine", cluster.url());
    let [first, second]: [Browser; 2] = std::array::from_fn(|_| {
        let browser = Browser::start();
        browser.before_every_page(
            "const persist = StorageManager.prototype.persist;
            StorageManager.prototype.persist = function () {
                document.documentElement.dataset.persists = 'asked';
                return persist.call(this);
            }",
        );
        browser.open(&jobs);
        assert!(!browser.has("[data-persists]"));
        browser.makes_key();
        browser.until_has("[data-persists=asked]");
        browser
    });
    let [of_first, of_second] = [&first, &second].map(submitter_key);
    assert_ne!(of_first, of_second);
    second.upload("#load-submitter-key", &first.key_file());
    second.opens_until_text("#submitter-key", &of_first);
    second.reload();
    second.opens_until_text("#submitter-key", &of_first);
    second.opens_until_text("#earlier-keys", &of_second);
    second.press("Use it again");
    second.opens_until_text("#submitter-key", &of_second);
    second.reload();
    second.opens_until_text("#submitter-key", &of_second);
}
