//! A job's page finds every result on the ledger before it calls it verified. It also saves the
//! proof.

use shared::ids::Digest;
use tests::between::{Deed, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Elements that a page shows only for a verified job.
const BELIEVED: &str = "#signatures, #result-ready, #download, #preview, #save-proof";

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(40_000);
    cluster
}

#[test]
fn a_result_is_found_on_the_ledger_and_its_saved_proof_holds_without_any_server() {
    let mut cluster = cluster();
    let browser = Browser::start();
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&cluster.url(), &input, "lines:16KiB");
    let result = browser.result_of(&job);
    assert!(result == cluster.local("wordcount", "input.txt"));
    browser.opens_until_text("#on-ledger", "these storage nodes: s");
    browser.until_text(".proof", "doesn’t prove that the answer is correct");
    browser.click("#save-proof");
    let short = job.get(..8).expect("an id is long");
    let proof = browser.downloaded(&format!("job-{short}.bundle"));
    browser.until_text("#proof-saved", "Checked and saved");
    browser.click("#save-policy");
    let policy = browser.downloaded(&format!("job-{short}.policy.txt"));
    let line = browser.text("#proof-line").expect("the line is shown");
    let of_result = Digest::of(&result).to_string();
    browser.until_text("#result-line", &of_result);
    browser.until_text("#result-line-note", "Use the file from “Text”");
    browser.assert_is_in_order_in_both_languages("job-proof");
    browser.assert_keyboard_reaches_every_control();

    // Fetched in advance.
    browser.until_has_part("ledger");
    // A request that is under way ends in other ways than a refused one.
    browser.expect_on_console("ERR_");
    cluster.kill_server();
    // Somebody who has the two files and the line, and has never seen this ledger.
    for file in [&proof, &policy] {
        let name = file.file_name().expect("a file has a name");
        std::fs::copy(file, cluster.user.home().join(name)).expect("a file can be copied");
    }
    let words: Vec<&str> = line.split(' ').skip(1).chain(["--json"]).collect();
    let verified = cluster.user.run(&words).ended(0).json();
    assert_eq!(verified["job_id"], job.as_str());
    assert_eq!(verified["partial"], false);
    let rules = verified["tasks"][0]["rules"].to_string();
    assert!(rules.contains("\"input\""), "inputs are checked: {rules}");
    // Pages that are open work without a server too.
    browser.press("Ledger");
    browser.until_text("#ledger-away", "cannot be read now");
    browser.upload("#bundle-file", &proof);
    browser.until_text("#bundle-steps .check-good", "All checks passed");
    browser.until_text("#bundle-facts", &job);
    browser.until_text("#bundle-limits", "caught cheating");
}

/// The text without the record of a Cert, said to be partial.
fn without_a_cert(text: &str) -> String {
    let mut parts: Vec<&str> = text.split("\nrecord ").collect();
    let is_cert = |part: &&str| {
        let entry = part.lines().nth(1).unwrap_or_default();
        entry.starts_with("bWFueWhhbmRzL2NlcnQv")
    };
    let cert = parts.iter().rposition(is_cert);
    parts.remove(cert.expect("there is a Cert"));
    let text = parts.join("\nrecord ");
    text.replacen("\n\n", "\npartial\n\n", 1)
}

/// The text with the line of one storage node only.
fn with_one_cosignature(text: &str) -> String {
    let mut seen = 0;
    let lines = text.split_inclusive('\n').filter(|line| {
        seen += u32::from(line.starts_with("\u{2014} s"));
        !line.starts_with("\u{2014} s") || seen == 1
    });
    lines.collect()
}

#[test]
fn what_the_ledger_does_not_show_turns_the_page_red_with_the_rule_and_is_never_verified() {
    let cluster = cluster();
    let job = cluster.count_words("lines:16KiB", &[]);
    let args = ["job", "results", &job, "--wait", "--output", "result"];
    let args = [&args[..], &["--proof", "job.bundle"]].concat();
    let _ = cluster.run(&args).ended(0);
    let read = |name: &str| cluster.user.read(name);
    let good = String::from_utf8(read("job.bundle")).expect("a bundle is text");
    let (deed, url) = tamper_with(&cluster, "/proof?");
    let is = |now| *deed.lock().expect("nobody panics with it") = now;
    let browser = Browser::start();
    browser.watches_for(BELIEVED);
    browser.open_job(&format!("{url}/jobs/{job}"), &cluster.user);
    assert!(browser.result_of(&job) == read("result"));
    assert!(browser.has_had(BELIEVED), "an honest ledger is believed");

    let instead = |text: String| Deed::Instead(text.into_bytes().leak());
    for (what, now, rule) in [
        ("cert", instead(without_a_cert(&good)), "bundle_used"),
        (
            "quorum",
            instead(with_one_cosignature(&good)),
            "certificate",
        ),
        ("record", Deed::Flipped("record "), "inclusion"),
        ("text", instead("no bundle\n".to_owned()), "bundle_text"),
    ] {
        is(now);
        browser.reload();
        browser.until_text("#broken", "Not verified");
        let found = browser.text("#broken .rule");
        assert_eq!(found.as_deref(), Some(rule), "{what}");
        assert!(!browser.has_had(BELIEVED), "{what}: it was believed");
    }
    browser.assert_is_in_order_in_both_languages("job-not-on-ledger");
    is(Deed::Honest);
    browser.reload();
    assert!(browser.result_of(&job) == read("result"), "honest again");
}

#[test]
fn the_page_of_a_job_says_that_it_waits_for_the_storage_quorum() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.text_file_of_few_words(20_000);
    let job = cluster.count_words_later("lines:4KiB");
    nodes.kill("s1");
    nodes.kill("s3");
    cluster.add_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("main", "Waiting for storage quorum");
    nodes.start_again(&cluster.user, "s1");
    assert!(browser.result_of(&job) == cluster.local("wordcount", "input.txt"));
    browser.press("Ledger");
    browser.until_text("#head-checked", "✓");
    assert!(
        !browser.has("#head-embedded"),
        "others than the server sign"
    );
}

#[test]
fn a_page_waits_while_only_a_lagging_storage_node_answers() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(20_000);
    nodes.kill("s3");
    let job = cluster.count_words("lines:4KiB", &[]);
    let result = cluster.result(&job);
    nodes.kill("s1");
    nodes.kill("s2");
    nodes.start_again(&cluster.user, "s3");

    let browser = Browser::start();
    browser.expect_on_console("503");
    browser.watches_for("#broken, #result-ready");
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text(".job-head", "results cannot be checked yet");
    browser.assert_is_in_order_in_both_languages("job-ledger-unavailable");
    assert!(!browser.has_had("#broken, #result-ready"));

    nodes.start_again(&cluster.user, "s1");
    assert!(browser.result_of(&job) == result);
}

#[test]
fn a_page_does_not_take_a_missing_tile_for_a_broken_rule() {
    let cluster = cluster();
    let (deed, url) = tamper_with(&cluster, "/tile/");
    let browser = Browser::start();
    browser.open(&format!("{url}/ledger"));
    browser.until_text("#head-checked", "✓");
    let job = cluster.count_words("lines:16KiB", &[]);
    let result = cluster.result(&job);

    *deed.lock().expect("nobody panics with it") = Deed::Missing;
    browser.expect_on_console("404");
    browser.open_job(&format!("{url}/jobs/{job}"), &cluster.user);
    browser.until_text(".job-head", "results cannot be checked yet");
    assert!(!browser.has("#broken, #result-ready"));

    *deed.lock().expect("nobody panics with it") = Deed::Honest;
    assert!(browser.result_of(&job) == result);
}
