//! Ledgers that contradict what the browser has kept: rewritten, shortened, replaced, or under
//! another policy.

use shared::crypto::codec::Canonical as _;
use shared::ids::UnixMs;
use shared::ledger::fixture::{TestLedger, ban, chain, policy_of_three};
use shared::ledger::log::restore_notice::RestoreNotice;
use std::sync::{Arc, Mutex};
use tests::between::between;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::shown_ledger::{ShownLedger, deed};

/// Elements that a page shows only for a verified ledger.
const BELIEVED: &str = ".checked, .check-good, .step-good";

/// A ledger with a job and a block for each of these entries.
fn book(bans: &[u8]) -> TestLedger {
    let mut book = TestLedger::with_job();
    for number in bans {
        book.add(&[ban(*number)]);
    }
    book
}

/// A coordinator that serves a ledger chosen by the test, or its own.
struct Shown {
    url: String,
    now: Arc<Mutex<Option<ShownLedger>>>,
    /// Requests for the ledger that is served now.
    asked: Arc<Mutex<Vec<String>>>,
}

impl Shown {
    fn start(cluster: &Cluster) -> Self {
        let now = Arc::new(Mutex::new(None::<ShownLedger>));
        let shown = Arc::clone(&now);
        let questions = Arc::<Mutex<Vec<String>>>::default();
        let heard = Arc::clone(&questions);
        let url = between(cluster, move |asked| {
            let mut heard = heard.lock().expect("nobody panics with it");
            heard.push(asked.to_owned());
            let shown = shown.lock().expect("nobody panics with it");
            match &*shown {
                Some(ledger) => deed(ledger, asked),
                None => tests::between::Deed::Honest,
            }
        });
        Self {
            url,
            now,
            asked: questions,
        }
    }

    fn was_asked(&self, path: &str) -> bool {
        let asked = self.asked.lock().expect("nobody panics with it");
        asked.iter().any(|one| one.contains(path))
    }

    fn is(&self, ledger: ShownLedger) {
        *self.now.lock().expect("nobody panics with it") = Some(ledger);
        self.asked.lock().expect("nobody panics with it").clear();
    }
}

/// Waits for the ledger of this size.
fn until_size(browser: &Browser, size: u64) {
    browser.until("the head is checked", |browser| {
        (u64::from(browser.number("#head-size")) == size && browser.has("#head-checked"))
            .then_some(())
    });
}

/// Clicks a button, unless an alarm that comes or goes by itself has taken it away.
fn clicks_if_there(browser: &Browser, css: &str) {
    let script = "document.querySelector(arguments[0])?.click()";
    let _ = browser.script(script, &serde_json::json!([css]));
}

/// Checks that every page warns of the ledger and that the evidence has both heads.
fn alarm_is_everywhere(browser: &Browser, url: &str, kept: &ShownLedger, found: &ShownLedger) {
    for path in [
        "/ledger",
        "/ledger/blocks/1",
        "/ledger/entries/3",
        "/",
        "/jobs",
    ] {
        browser.open(&format!("{url}{path}"));
        browser.until_text("#ledger-alarm", "An honest ledger only grows");
        assert!(!browser.has(BELIEVED), "{path}");
        let words = browser.text("main").expect("the page says something");
        assert!(
            !words.to_lowercase().contains("verified"),
            "{path}: {words}"
        );
    }
    browser.click("#save-evidence");
    let file = browser.downloaded("manyhands-ledger-evidence.txt");
    let evidence = std::fs::read_to_string(&file).expect("evidence is text");
    std::fs::remove_file(file).expect("our own file can be removed");
    assert!(evidence.contains(&kept.head()), "{evidence}");
    assert!(evidence.contains(&found.head()), "{evidence}");
}

#[test]
fn a_rewritten_ledger_covers_every_page_with_an_alarm_until_it_goes_on_again() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let honest = ShownLedger::new(book(&[1, 2]));
    let forked = ShownLedger::new(book(&[1, 3, 4]));
    shown.is(honest.clone());
    let browser = Browser::start_at(&format!("{}/ledger", shown.url));
    until_size(&browser, honest.book.size());

    shown.is(forked.clone());
    browser.until_text("h1", "This server’s history was changed");
    alarm_is_everywhere(&browser, &shown.url, &honest, &forked);
    browser.assert_is_in_order_in_both_languages("ledger-alarm");
    browser.opens_all_details();
    browser.assert_keyboard_reaches_every_control();

    browser.open(&format!("{}/ledger", shown.url));
    browser.click("#ask-again");
    browser.until("it comes again", |browser| browser.text("#ledger-alarm"));
    let grown = ShownLedger::new(book(&[1, 2, 5]));
    shown.is(grown.clone());
    // The page may not have drawn the new alarm yet.
    browser.until("the pages are back", |browser| {
        clicks_if_there(browser, "#ask-again");
        browser.has("#head-checked").then_some(())
    });
    until_size(&browser, grown.book.size());

    // Two roots of the same size, found by the check of an entry.
    browser.open(&format!("{}/ledger/entries/3", shown.url));
    browser.until_text("#entry-steps .check-good", "All checks passed");
    let twin = ShownLedger::new(book(&[1, 2, 6]));
    shown.is(twin.clone());
    // The page also asks for the head every few seconds, and may be first.
    clicks_if_there(&browser, "#check-entry");
    browser.until_text("h1", "This server’s history was changed");
    alarm_is_everywhere(&browser, &shown.url, &grown, &twin);

    browser.opens_all_details();
    browser.click("#forget-ledger");
    browser.open(&format!("{}/ledger", shown.url));
    browser.until_text("#head-checked", "First visit");
}

#[test]
fn a_ledger_that_lost_entries_raises_the_alarm() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let whole = ShownLedger::new(book(&[1, 2, 3]));
    let short = ShownLedger::new(book(&[1, 2]));
    shown.is(whole.clone());
    let browser = Browser::start_at(&format!("{}/ledger", shown.url));
    until_size(&browser, whole.book.size());
    shown.is(short.clone());
    browser.open(&format!("{}/ledger/entries/3", shown.url));
    browser.until_text("h1", "This server has lost part of its history");
    alarm_is_everywhere(&browser, &shown.url, &whole, &short);
}

#[test]
fn the_form_posts_nothing_to_a_ledger_that_lost_entries() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let whole = ShownLedger::new(book(&[1, 2, 3]));
    shown.is(whole.clone());
    let browser = Browser::start_at(&format!("{}/ledger", shown.url));
    until_size(&browser, whole.book.size());
    browser.open(&format!("{}/jobs/new", shown.url));
    browser.choose("#program", "wordcount");
    browser.upload("#files", &cluster.user.file("poem.txt", "a rose\n"));
    browser.until_text("#task-count", "1 task");

    shown.is(ShownLedger::new(book(&[1, 2])));
    browser.click("#understood");
    browser.click("#submit-job");
    browser.until_text("h1", "This server has lost part of its history");
    assert!(!shown.was_asked("POST /api/v1/jobs"));
}

/// The operator's notice that the ledger was restored from a copy.
fn notice(copy: &TestLedger, epoch: u64, reason: &str) -> RestoreNotice {
    RestoreNotice {
        epoch,
        time_ms: UnixMs(1_800_000_000_000),
        size: copy.size(),
        root: copy.facts.tip.tree.root(),
        reason: reason.to_owned(),
    }
}

#[test]
fn what_a_restored_ledger_has_lost_is_accepted_once_and_the_next_loss_is_an_alarm_again() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let whole = ShownLedger::new(book(&[1, 2, 3]));
    shown.is(whole.clone());
    let browser = Browser::start_at(&format!("{}/ledger", shown.url));
    until_size(&browser, whole.book.size());

    let mut restored = ShownLedger::new(book(&[1, 4, 5, 6]));
    restored.notices = vec![notice(&book(&[1]), 7, "<b>the disk failed</b>")];
    shown.is(restored.clone());
    browser.open(&format!("{}/ledger", shown.url));
    browser.until_text("#ledger-alarm", "An honest ledger only grows");
    browser.until_text("#declared-loss", "“<b>the disk failed</b>”");
    let lost = whole.book.size() - book(&[1]).size();
    browser.until_text(
        "#declared-loss",
        &format!("{lost} entries that this browser knew of are lost"),
    );
    browser.assert_is_in_order_in_both_languages("ledger-loss");
    browser.assert_keyboard_reaches_every_control();
    browser.click("#accept-loss");
    until_size(&browser, restored.book.size());
    browser.open(&format!("{}/ledger", shown.url));
    until_size(&browser, restored.book.size());

    // The same notice does not excuse the next loss.
    let mut again = ShownLedger::new(book(&[1, 7, 8]));
    again.notices.clone_from(&restored.notices);
    shown.is(again);
    browser.open(&format!("{}/ledger", shown.url));
    browser.until_text("#ledger-alarm", "An honest ledger only grows");
    browser.until("the notices were read", |_| {
        shown.was_asked("restored").then_some(())
    });
    assert!(!browser.has("#declared-loss"));
}

#[test]
fn a_proof_from_a_storage_node_that_is_behind_raises_no_alarm() {
    let cluster = Cluster::start(&[]);
    let whole = ShownLedger::new(book(&[1, 2, 3]));
    let behind = ShownLedger::new(book(&[1, 2]));
    let size = whole.book.size();
    let url = between(&cluster, move |asked| {
        let is_proof = asked.contains("/ledger/proof/");
        deed(if is_proof { &behind } else { &whole }, asked)
    });
    let browser = Browser::start_at(&format!("{url}/ledger"));
    until_size(&browser, size);
    browser.open(&format!("{url}/ledger/entries/3"));
    browser.until_text("#entry-steps .check-good", "All checks passed");
    browser.until_text("#entry-steps", &format!("and has {size} now"));
    assert!(!browser.has("#ledger-alarm"));
}

#[test]
fn another_ledger_at_the_same_address_is_a_notice_and_shown_only_when_it_is_followed() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let browser = Browser::start_at(&format!("{}/ledger", shown.url));
    browser.until_text("#head-checked", "✓");
    let other = ShownLedger::new(book(&[1]));
    shown.is(other.clone());
    browser.open(&format!("{}/ledger", shown.url));
    browser.until_text("#other-ledger", "This is a different ledger");
    assert!(!browser.has(BELIEVED) && !browser.has("#blocks") && !browser.has("#ledger-alarm"));
    browser.assert_is_in_order_in_both_languages("ledger-other");
    browser.assert_keyboard_reaches_every_control();
    browser.click("#follow-new");
    until_size(&browser, other.book.size());
    browser.until_text("#head-checked", "First visit");
}

#[test]
fn the_page_of_a_job_believes_no_other_ledger_and_raises_the_alarm_over_a_rewritten_one() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let shown = Shown::start(&cluster);
    let browser = Browser::start();
    browser.watches_for("#signatures, #result-ready");
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&shown.url, &input, "lines:16KiB");
    let _ = browser.result_of(&job);

    shown.is(ShownLedger::new(book(&[1, 2])));
    browser.reload();
    browser.until_text("main [role=alert]", "a different ledger than before");
    assert!(!browser.has_had("#signatures, #result-ready"));
    browser.press("Review this on the Ledger page");
    browser.click("#follow-new");
    browser.until_text("#head-checked", "✓");
    shown.is(ShownLedger::new(book(&[1, 3, 4])));
    browser.open(&format!("{}/jobs/{job}", shown.url));
    browser.until_text("h1", "This server’s history was changed");
    assert!(!browser.has_had("#signatures, #result-ready"));
}

#[test]
fn a_newer_policy_counts_only_with_the_certificate_of_the_old_one() {
    let cluster = Cluster::start(&[]);
    let shown = Shown::start(&cluster);
    let before = ShownLedger::new(book(&[1]));
    shown.is(before.clone());
    let browser = Browser::start();
    browser.expect_on_console("404 (Not Found)");
    let page = format!("{}/ledger", shown.url);
    browser.open(&page);
    until_size(&browser, before.book.size());

    let mut after = before;
    after.book.add(&[policy_of_three(1).encode(chain())]);
    let changed = after.book.size();
    after.book.add(&[ban(2)]);
    after.cosigners = vec![1, 2, 3];
    // Without its certificate the old policy stays in force.
    shown.is(after.clone());
    browser.open(&page);
    until_size(&browser, after.book.size());
    browser.until_text("#ledger-head", "2 of 3 must sign");
    // A certificate without the old quorum does not count either.
    let forged = after.book.cosigned(changed, &[2]).to_string();
    after.certificates.insert(3, forged);
    shown.is(after.clone());
    browser.open(&page);
    browser.until_text("#ledger-broken .rule", "certificate");
    assert!(!browser.has(BELIEVED));

    let certificate = after.book.certified(changed).to_string();
    after.certificates.insert(3, certificate);
    shown.is(after.clone());
    browser.open(&page);
    until_size(&browser, after.book.size());
    browser.until_text("#ledger-head", "3 of 3 must sign");
    // From now on, two cosignatures are too few.
    after.book.add(&[ban(3)]);
    after.cosigners = vec![1, 2];
    shown.is(after);
    browser.open(&page);
    browser.until_text("#ledger-broken .rule", "certificate");
    assert!(!browser.has(BELIEVED));
}
