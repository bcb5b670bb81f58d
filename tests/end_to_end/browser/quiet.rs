//! Before Start, a page only shows itself. The submitter's pages also run the submitter's own
//! workers.

use tests::browser::{Browser, Settings};
use tests::cluster::Cluster;

/// The pages; the part of the pages' module that each needs besides the first one; and the workers
/// that may serve it without a press of a button: those that sign what the submitter asks for with
/// the submitter's key, and check proofs. None of them runs a guest.
const PAGES: [(&str, Option<&str>, &[&str]); 11] = [
    ("/me", Some("web-ui-people"), &[]),
    ("/help", Some("web-ui-guide"), &[]),
    ("/programs", Some("web-ui-guide"), &["submitter"]),
    ("/admin", Some("web-ui-admin"), &[]),
    ("/", None, &[]),
    ("/status", Some("web-ui-status"), &[]),
    ("/data", Some("web-ui-data"), &[]),
    ("/jobs", Some("web-ui-jobs"), &["submitter"]),
    ("/studies", Some("web-ui-studies"), &["submitter"]),
    ("/jobs/new", Some("web-ui-submit"), &["submitter"]),
    ("/ledger", Some("web-ui-ledger"), &["submitter"]),
];
/// Code that every page needs.
const ALWAYS: [&str; 3] = ["early", "web-ui", "web-ui-loader"];

/// The part of the web part that an address belongs to: `sandbox` of `/assets/sandbox-0123.wasm`.
fn part(name: &str) -> Option<&str> {
    let (stem, _) = name.strip_prefix("/assets/")?.rsplit_once('-')?;
    Some(stem.strip_suffix("-glue").unwrap_or(stem))
}

#[test]
fn before_start_there_is_no_worker_no_socket_and_no_code_but_that_of_the_page() {
    let cluster = Cluster::start(&[]);
    for (path, own, workers) in PAGES {
        let browser = Browser::with(Settings {
            records_requests: true,
            ..Settings::default()
        });
        browser.saves_data();
        browser.open(&format!("{}{path}", cluster.url()));
        // By now the page has requested everything that it loads at its start.
        browser.until("the page is at rest", |browser| {
            let state = browser.script("return document.readyState", &serde_json::json!([]));
            (state == "complete").then_some(())
        });
        let requests = browser.requests_of_page();
        assert!(!requests.is_empty(), "the page itself was asked for");
        let has_own = |own: &str| requests.iter().any(|url| url.contains(own));
        assert!(own.is_none_or(has_own), "{path} lacks {own:?}");
        for url in requests {
            let name = url.strip_prefix(&cluster.url());
            let name = name.unwrap_or_else(|| panic!("{path} asks another host for {url}"));
            assert!(!name.starts_with("/api/v1/node"), "{path} opens {url}");
            let is_code = [".wasm", ".js"].iter().any(|ending| name.ends_with(ending));
            let part = part(name).unwrap_or_default();
            let is_shared = own.is_some() && part == "web-ui-shared";
            let is_of_page = ALWAYS.contains(&part) || own == Some(part) || is_shared;
            let may = is_of_page || workers.contains(&part);
            assert!(!is_code || may, "{path} asks for {url}");
        }
        for worker in browser.workers() {
            let name = worker.strip_prefix(&cluster.url()).unwrap_or_default();
            let may = part(name).is_some_and(|part| workers.contains(&part));
            assert!(may, "{path} has the worker {worker:?}");
        }
    }
}
