//! Pages of the ledger: blocks, entries, and checks that turn green or red in this browser.

use std::sync::{Arc, Mutex};
use tests::between::{Deed, between, with_another_letter};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Elements that a page shows only for verified data.
const BELIEVED: &str = ".check-good, #entry-steps li:nth-child(5).step-good";

/// Runs a job until it is on the ledger, and returns its id.
fn finished_job(cluster: &mut Cluster) -> String {
    // Of three volunteers, one might be in no certificate.
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(60_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    let _ = cluster.result(&job);
    job
}

/// Waits until the head was checked and every listed block is in the log.
fn until_listed(browser: &Browser) {
    browser.until_text("#head-checked", "✓");
    browser.until("every block is in the log", |browser| {
        let all = browser.count("#blocks tbody tr");
        (all > 0 && browser.count("#blocks .checked") == all).then_some(())
    });
}

/// Waits until all steps of the entry's check are green.
fn until_green(browser: &Browser) {
    browser.until_text("#entry-steps .check-good", "All checks passed");
    assert_eq!(browser.count("#entry-steps .step-good"), 5);
}

/// Opens the certificate of a result, found as a user would: among the entries of a block.
fn opens_a_certificate(browser: &Browser) {
    let script = "const row = [...document.querySelectorAll('#block-entries tbody tr')]
            .find(row => row.cells[1].innerText.trim() === 'Result');
        row?.querySelector('a').setAttribute('data-test-certificate', '');
        return !!row";
    browser.until("a block has a certificate", |browser| {
        browser.until_text("#block-checked", "✓");
        if browser.script(script, &serde_json::json!([])) == serde_json::json!(true) {
            return Some(());
        }
        // The address changes before the page does.
        let before = browser.text("h1");
        browser.press("Previous block");
        browser.until("the block before is shown", |browser| {
            (browser.text("h1") != before).then_some(())
        });
        None
    });
    browser.click("[data-test-certificate]");
}

#[test]
fn from_the_list_over_a_block_to_an_entry_everything_is_checked_here() {
    let mut cluster = Cluster::start(&[]);
    let job = finished_job(&mut cluster);
    let browser = Browser::start_at(&cluster.url());
    browser.press("Ledger");
    until_listed(&browser);
    browser.until_text("#head-checked", "First visit");
    browser.until_text("#ledger-head", "2 of 3 must sign");
    browser.until_text("#blocks", job.get(..8).expect("an id is long"));
    browser.until_text("#blocks", "Program ");
    browser.until_text("#ledger-limits", "doesn’t prove that a result is correct");
    browser.assert_is_in_order_in_both_languages("ledger");
    browser.assert_keyboard_reaches_every_control();

    browser.click("#blocks tbody a");
    browser.until_text("#block-checked", "✓");
    opens_a_certificate(&browser);
    until_green(&browser);
    browser.until_text("#entry-line", "volunteers got the same result");
    // Nobody disagreed, and a volunteer that was never asked must not look like it.
    let line = browser.text("#entry-line").expect("it is shown");
    assert!(line.contains(": 2 of 2 "), "{line}");
    browser.until_text("#entry-fields", &job);
    browser.opens_all_details();
    browser.assert_is_in_order_in_both_languages("ledger-entry");
    browser.assert_keyboard_reaches_every_control();
    let entry = browser.path();
    browser.click("main nav a");
    browser.until_text("#block-entries", "Result");
    browser.assert_is_in_order_in_both_languages("ledger-block");
    browser.assert_keyboard_reaches_every_control();

    // The next visit compares the ledger with the pinned one.
    browser.open(&format!("{}{entry}", cluster.url()));
    until_green(&browser);
    browser.until_text("#entry-steps", "at your last visit");
    browser.press("Check again");
    until_green(&browser);
    browser.open(&format!("{}/ledger", cluster.url()));
    browser.until_text("#head-checked", "It still contains");
}

#[test]
fn whatever_is_searched_for_leads_to_its_entries() {
    let mut cluster = Cluster::start(&[]);
    let job = finished_job(&mut cluster);
    let browser = Browser::start_at(&format!("{}/ledger", cluster.url()));
    until_listed(&browser);
    let looks_for = |wanted: &str| {
        browser.fill("#find", wanted);
        browser.click("#look");
    };
    looks_for(&job);
    browser.until_text("#found", "Entries about this job");
    browser.until_text("#found", "volunteers for each");
    browser.click("#found li:last-child a");
    until_green(&browser);
    browser.until_text("#entry-line", "volunteers for each");

    let node = cluster
        .node("ann")
        .expect("ann has joined")
        .node_key
        .to_string();
    // The digits that pages show are enough.
    browser.press("Ledger");
    looks_for(job.get(..8).expect("an id is long"));
    browser.until("the job's page is offered", |browser| {
        let link = format!("#found a[href='/jobs/{job}']");
        browser.has(&link).then_some(())
    });
    looks_for(&format!("{}…", node.get(..12).expect("a key is long")));
    browser.until_text("#found", "Entries about this volunteer");

    browser.open(&format!("{}/ledger?find={node}", cluster.url()));
    browser.until_text("#found", "Entries about this volunteer");
    browser.click("#blocks tbody a");
    browser.until_text("#block-checked", "✓");
    let hash = browser.until("its hash is shown", |browser| {
        browser.opens_all_details();
        browser.text("#block-header code")
    });
    browser.press("Ledger");
    looks_for(&hash);
    browser.until_text("#found", "A block");
    looks_for("2");
    browser.until_text("#found", "Entry 2");
    browser.press("Block 2");
    browser.until_text("#block-checked", "✓");
    browser.press("Ledger");
    looks_for("WordCount");
    browser.until_text("#found", "Program wordcount");
    browser.click("#found a[href^='/ledger/entries/']");
    until_green(&browser);
    browser.until_text("#entry-line", "Program wordcount");
    browser.press("Ledger");
    let no_hash = "0".repeat(64);
    for nothing in ["no such name", no_hash.as_str()] {
        looks_for(nothing);
        browser.until_text("#found", "Nothing found");
        looks_for("2");
        browser.until_text("#found", "Entry 2");
    }
}

#[test]
fn a_changed_entry_or_proof_turns_its_step_red_with_the_rule_and_is_never_believed() {
    let cluster = Cluster::start(&[]);
    let deed = Arc::new(Mutex::new((String::new(), Deed::Honest)));
    let now = Arc::clone(&deed);
    let url = between(&cluster, move |asked| {
        let (path, deed) = &*now.lock().expect("nobody panics with it");
        if !path.is_empty() && asked.contains(path.as_str()) {
            *deed
        } else {
            Deed::Honest
        }
    });
    let set = |path: &str, now: Deed| {
        *deed.lock().expect("nobody panics with it") = (path.to_owned(), now);
    };
    let browser = Browser::start();
    browser.watches_for(BELIEVED);
    browser.open(&format!("{url}/ledger/entries/0"));
    until_green(&browser);
    assert!(browser.has_had(BELIEVED), "an honest server is believed");

    let (_, proof) = cluster.get("/api/v1/ledger/proof/0").expect("a proof");
    let proof = String::from_utf8(proof).expect("a proof is text");
    // The last lines of a proof: index, path, an empty one, origin, size, root, an empty one,
    // signatures.
    let with_line = |number: usize| {
        let lines = proof.lines().enumerate();
        let lines = lines.map(|(at, line)| {
            if at == number {
                with_another_letter(line, line.len() - 10)
            } else {
                line.to_owned()
            }
        });
        let text: String = lines.map(|line| line + "\n").collect();
        Deed::Instead(text.into_bytes().leak())
    };
    let index = proof.lines().position(|line| line.starts_with("index "));
    let index = index.expect("an index");
    let empty = proof.lines().position(str::is_empty).expect("a checkpoint");
    for (what, path, now, step, rule) in [
        (
            "entry",
            "/entries/0",
            Deed::Changed("entry"),
            1,
            "canonical",
        ),
        ("path", "/proof/0", with_line(index + 1), 2, "inclusion"),
        ("log", "/proof/0", with_line(empty + 5), 3, "certificate"),
        ("quorum", "/proof/0", with_line(empty + 6), 4, "certificate"),
    ] {
        set(path, now);
        browser.reload();
        browser.until_text("#entry-steps .check-bad", "Not accepted");
        let red = format!("#entry-steps li:nth-child({step}).step-bad .rule");
        assert_eq!(browser.text(&red).as_deref(), Some(rule), "{what}");
        assert_eq!(browser.count("#entry-steps .step-good"), step - 1, "{what}");
        assert!(!browser.has_had(BELIEVED), "{what}: it was believed");
        browser.assert_is_in_order(&format!("ledger-red-{what}"));
    }
    set("/ledger/blocks?", Deed::Changed("header"));
    browser.open(&format!("{url}/ledger/blocks/0"));
    browser.until_text("#ledger-broken .rule", "canonical");
    assert!(!browser.has("#block-checked"));
    set("/tile/entries/", Deed::Preceded("x"));
    browser.reload();
    browser.until_text("#ledger-broken .rule", "tiles");
    assert!(!browser.has("#block-checked"));
    let (_, head) = cluster
        .get("/api/v1/ledger/checkpoint")
        .expect("a checkpoint");
    let head = String::from_utf8(head).expect("a checkpoint is text");
    let changed = with_another_letter(&head, head.len() - 12);
    set("/checkpoint", Deed::Instead(changed.into_bytes().leak()));
    browser.open(&format!("{url}/ledger"));
    browser.until_text("#ledger-broken .rule", "certificate");
    assert!(!browser.has(".checked"), "nothing is checked under it");
    set("", Deed::Honest);
    browser.open(&format!("{url}/ledger/entries/0"));
    until_green(&browser);
}

#[test]
fn a_receipt_waits_for_the_storage_quorum_and_then_opens_its_entry() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.text_file(20_000);
    let job = cluster.count_words_later("lines:4KiB");
    nodes.kill("s2");
    nodes.kill("s3");
    let browser = Browser::start_volunteering(&cluster.url());
    let key = browser.node_key().to_string();
    // Of two volunteers, both votes are needed: the browser's is never one that came late and is in
    // no certificate.
    cluster.volunteer("ann", &[]);
    // The server shows a volunteer nothing of this job. The task comes from the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.press("My page");
    browser.until_text("#receipt-list", "not on the ledger yet");
    // After a reload, no connection tells the browser of the entry.
    browser.reload();
    browser.until_text("#receipt-list", "not on the ledger yet");
    nodes.start_again(&cluster.user, "s2");
    browser.until("every verified result has its entry", |browser| {
        let receipts = browser.text("#receipt-list")?;
        (!receipts.contains("not on the ledger yet")).then_some(())
    });
    browser.click("#receipt-list tr:has(a[href^='/ledger/entries/']) a[href*='?task=']");
    browser.until_text("#task-receipt", "Your result counted");
    browser.until_text("#task-receipt table", &key);
    browser.click("#task-receipt a[href^='/ledger/entries/']");
    until_green(&browser);
    browser.until_text("table", &key);
    cluster.volunteer("bob", &[]);
    let _ = cluster.result(&job);
    browser.close();
}
