//! Proof bundles that are dropped on the page: checked offline.

use serde_json::json;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::ReuseMode;
use shared::ledger::bundle::{BundleFormat, BundleParts, ProofBundle};
use shared::ledger::entry::done::DoneReason;
use shared::ledger::fixture::{
    TestLedger, cert, chain, done_of, fail, id_of, job, job_entry, quorum_policy, reuse_entry,
    sharing,
};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use tests::between::{Deed, between, with_another_letter};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::shown_ledger::{ShownLedger, deed};

/// The job at 3, two Certs and a Fail from 5 on, its Done at 9.
fn finished() -> TestLedger {
    let mut book = TestLedger::with_job();
    let good = |task| cert(&job(), task, &[0, 0, 1]).encode(chain());
    book.add(&[good(0), good(1), fail(&job(), 2).encode(chain())]);
    let done = done_of(id_of(&job()), 2, 1, DoneReason::Complete);
    book.add(&[done.encode(chain())]);
    book
}

/// A job that has taken all results of an earlier one, and its bundle.
fn with_taken_results() -> (JobId, String) {
    let (lender, taker) = (sharing(10, ReuseMode::Fresh), sharing(11, ReuseMode::Full));
    let mut book = TestLedger::with_job();
    // The jobs are entries 5 and 6, the Certs 8 to 10, the Reuse entry 12 and the Done 14.
    book.add(&[job_entry(&lender), job_entry(&taker)]);
    book.add(&[0, 1, 2].map(|task| cert(&lender, task, &[0, 0, 1]).encode(chain())));
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 3)]);
    let job_id = id_of(&taker);
    let done = done_of(job_id, 3, 0, DoneReason::Complete);
    book.add(&[done.encode(chain())]);
    let bundle = ProofBundle::new(BundleParts {
        format: BundleFormat::V2,
        job_id,
        ..book.bundle(&[0, 5, 6, 8, 9, 10, 12, 14])
    });
    (job_id, bundle.expect("the parts are a bundle").to_string())
}

/// The bundle of these entries.
fn bundle(book: &TestLedger, indexes: &[u64], partial: bool) -> String {
    let parts = BundleParts {
        partial,
        ..book.bundle(indexes)
    };
    ProofBundle::new(parts)
        .expect("the parts are a bundle")
        .to_string()
}

/// The text with one character of base64 changed, in the line after this one.
fn changed_after(text: &str, line: &str) -> String {
    let at = text.find(line).expect("the bundle has the line");
    with_another_letter(text, at + line.len() + 41)
}

/// Drops a file on the page as a mouse would.
fn drops(browser: &Browser, name: &str, text: &str) {
    let script = "const data = new DataTransfer();
        data.items.add(new File([arguments[1]], arguments[0]));
        const place = document.querySelector('.drop');
        for (const event of ['dragover', 'drop'])
            place.dispatchEvent(new DragEvent(event, {dataTransfer: data, bubbles: true, cancelable: true}))";
    let _ = browser.script(script, &json!([name, text]));
}

/// A bundle with results that were taken from an earlier job is good, too.
fn checks_taken_results(browser: &Browser) {
    let (job_id, taken) = with_taken_results();
    drops(browser, "taken.bundle", &taken);
    browser.until_text("#bundle-facts", &job_id.to_string());
    browser.until_text("#bundle-facts", "3 of 3 tasks decided");
    browser.until_text("#bundle-steps .check-good", "All checks passed");
}

#[test]
fn a_bundle_is_checked_offline_and_a_changed_byte_is_refused_with_the_rule() {
    let cluster = Cluster::start(&[]);
    let shown = ShownLedger::new(finished());
    let book = shown.book.clone();
    let is_away = Arc::new(Mutex::new(false));
    let (away, sent) = (Arc::clone(&is_away), Arc::new(Mutex::new(Vec::new())));
    let seen = Arc::clone(&sent);
    let url = between(&cluster, move |asked| {
        if !asked.starts_with("GET ") {
            seen.lock()
                .expect("nobody panics with it")
                .push(asked.to_owned());
        }
        let is_away = *away.lock().expect("nobody panics with it");
        if is_away && asked.contains("/api/") {
            Deed::Withheld
        } else {
            deed(&shown, asked)
        }
    });
    let file = |name: &str, text: &str| -> PathBuf { cluster.user.file(name, text) };
    let whole = bundle(&book, &[0, 3, 5, 6, 7, 9], false);
    let good = file("whole.bundle", &whole);

    // This browser has never reached the server, so nothing is pinned.
    *is_away.lock().expect("nobody panics with it") = true;
    let stranger = Browser::start();
    stranger.expect_on_console("ERR_EMPTY_RESPONSE");
    stranger.open(&format!("{url}/ledger"));
    stranger.upload("#bundle-file", &good);
    stranger.until_text(
        "#bundle-unpinned",
        "does not know yet whose signatures count",
    );
    // The two files that somebody else has saved are enough.
    let policy = file("whole.policy.txt", &quorum_policy().to_string());
    stranger.upload("#bundle-file", &policy);
    stranger.until_text("#bundle-result", "only the policy file");
    stranger.upload_all("#bundle-file", &[&good, &policy]);
    stranger.until_text("#bundle-steps .check-good", "All checks passed");
    stranger.until_text("#bundle-steps", "whose keys your policy file lists");
    stranger.close();

    *is_away.lock().expect("nobody panics with it") = false;
    let browser = Browser::start();
    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    browser.open(&format!("{url}/ledger"));
    browser.until_text("#head-checked", "✓");
    *is_away.lock().expect("nobody panics with it") = true;
    browser.reload();
    browser.until_text("#ledger-away", "cannot be read now");
    browser.upload("#bundle-file", &good);
    browser.until_text("#bundle-steps .check-good", "All checks passed");
    assert_eq!(browser.count("#bundle-steps .step-good"), 4);
    let id = id_of(&job()).to_string();
    for part in [
        id.as_str(),
        "3 of 3 tasks decided, 1 without a result",
        "Complete: all tasks",
        "all tasks were decided",
    ] {
        browser.until_text("#bundle-facts", part);
    }
    browser.assert_is_in_order_in_both_languages("ledger-bundle");
    browser.assert_keyboard_reaches_every_control();

    drops(&browser, "partial.bundle", &bundle(&book, &[0, 3, 6], true));
    browser.until_text("#bundle-facts", "1 of 3 tasks decided");
    browser.until_text("#bundle-facts", "Partial");

    checks_taken_results(&browser);

    browser.watches_for("#bundle-steps .check-good");
    browser.reload();
    let head = book.size() - 1;
    for (what, text, step, rule) in [
        (
            "no bundle",
            "no bundle at all\n".to_owned(),
            1,
            "bundle_text",
        ),
        (
            "header",
            changed_after(&whole, &format!("header {head}\n")),
            2,
            "inclusion",
        ),
        (
            "record",
            changed_after(&whole, "record 5\n"),
            3,
            "inclusion",
        ),
        ("left out", bundle_without_job(&book), 4, "job_known"),
    ] {
        let file = file(&format!("{what}.bundle"), &text);
        browser.upload("#bundle-file", &file);
        browser.until_text("#bundle-result h3", what);
        browser.until_text("#bundle-steps .check-bad", "Not accepted");
        let red = format!("#bundle-steps li:nth-child({step}).step-bad .rule");
        assert_eq!(browser.text(&red).as_deref(), Some(rule), "{what}");
        assert!(!browser.has_had("#bundle-steps .check-good"), "{what}");
    }
    browser.assert_is_in_order_in_both_languages("ledger-bundle-refused");
    let sent = sent.lock().expect("nobody panics with it");
    assert!(sent.is_empty(), "nothing was sent: {sent:?}");
}

/// A bundle whose job is not in it.
fn bundle_without_job(book: &TestLedger) -> String {
    bundle(book, &[0, 5], true)
}
