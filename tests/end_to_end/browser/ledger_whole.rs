//! The browser verifies the whole ledger from block 0.

use serde_json::json;
use shared::ledger::fixture::broken;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Condvar, Mutex};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::ledger::book;
use tests::shown_ledger::{ShownLedger, deed};

/// A gate at which requests wait.
#[derive(Default)]
struct Gate {
    is_open: Mutex<bool>,
    opened: Condvar,
}

impl Gate {
    fn pass(&self) {
        let is_open = self.is_open.lock().expect("nobody panics with it");
        let waited = self.opened.wait_while(is_open, |is_open| !*is_open);
        drop(waited.expect("nobody panics with it"));
    }

    fn open(&self) {
        *self.is_open.lock().expect("nobody panics with it") = true;
        self.opened.notify_all();
    }
}

#[test]
fn a_visitor_verifies_the_whole_ledger_and_goes_on_where_it_was_stopped() {
    let cluster = Cluster::start(&[]);
    let mut shown = ShownLedger::new(book());
    // Block 3 holds a new policy, which counts only with the certificate of the old one.
    let certificate = shown.book.certified(10).to_string();
    shown.certificates = BTreeMap::from([(3, certificate)]);
    let size = shown.book.size();
    let gate = Arc::new(Gate::default());
    let waits = Arc::clone(&gate);
    let url = between(&cluster, move |path| {
        if path.contains("/tile/entries/001") {
            waits.pass();
        }
        deed(&shown, path)
    });

    let browser = Browser::start_at(&format!("{url}/ledger"));
    browser.until_text("#head-checked", "✓");
    browser.press("Verify the whole ledger");
    browser.until_text("#whole-running", "10 of 315 entries");
    browser.assert_is_in_order_in_both_languages("ledger-whole-running");
    browser.press("Stop verifying");
    browser.until_text("#whole-verified", "blocks 0 to 3, 10 entries");

    // The browser keeps it, and does not read it again at the next visit.
    browser.reload();
    browser.until_text("#whole-verified", "blocks 0 to 3, 10 entries");
    gate.open();
    browser.press("Continue verifying");
    browser.until_text("#whole-verified", "blocks 0 to 6, 315 entries");
    assert!(!browser.has("#verify-whole"), "there is nothing left");
    assert_eq!(size, 315);
    browser.assert_is_in_order_in_both_languages("ledger-whole");
    browser.assert_keyboard_reaches_every_control();
}

#[test]
fn each_rule_that_a_ledger_breaks_is_named_by_the_browser() {
    let cluster = Cluster::start(&[]);
    let now = Arc::new(Mutex::new(None::<ShownLedger>));
    let shown = Arc::clone(&now);
    let url = between(&cluster, move |asked| {
        let shown = shown.lock().expect("nobody panics with it");
        let shown = shown.as_ref();
        shown.map_or(Deed::Honest, |ledger| deed(ledger, asked))
    });
    let browser = Browser::start();
    browser.saves_data();
    browser.open(&format!("{url}/ledger"));
    browser.until_text("#head-checked", "✓");
    // One ledger is enough for each rule. The tests of the verifier itself try all of them, also in
    // WebAssembly.
    let mut rules = BTreeSet::new();
    let all = broken::all().into_iter();
    for broken in all.filter(|broken| rules.insert(broken.rule)) {
        // Loading the page again would take three times as long as leaving it and coming back.
        let leave = "history.pushState(null, '', '/elsewhere');
            dispatchEvent(new PopStateEvent('popstate'))";
        let _ = browser.script(leave, &json!([]));
        browser.until_gone("#verify-whole");
        *now.lock().expect("nobody panics with it") = Some(ShownLedger::new(broken.book()));
        // Each is another history of the same ledger, so the browser must forget the previous one.
        let _ = browser.script("localStorage.clear(); history.back()", &json!([]));
        browser.click("#verify-whole");
        let rule = browser.until_any_text("#whole-broken .rule");
        assert_eq!(rule, broken.rule, "{}", broken.how);
        assert!(browser.has("#verify-whole"), "not all of it is verified");
    }
    browser.assert_is_in_order_in_both_languages("ledger-whole-broken");
}
