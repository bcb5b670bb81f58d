//! Jobs that run again for each new version of their data, and what the pages say of the results
//! that were there already.

use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::guests::Guest;

/// Copies its input to its output. The reduce stage then exits with code 10.
const SOLVER: &str = r#"(module
    (import "wasi_snapshot_preview1" "args_get" (func $args_get (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 2)
    (func (export "_start")
        (i32.store (i32.const 0) (i32.const 65536))
        (i32.store (i32.const 4) (i32.const 65536))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 4)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
        (drop (call $args_get (i32.const 1024) (i32.const 2048)))
        (if (i32.eq (i32.load8_u (i32.load (i32.const 1028))) (i32.const 114)) ;; "r" of "reduce"
            (then (call $exit (i32.const 10))))))"#;

/// Publishes `input.txt` as the next version of the source `book`.
fn publish(cluster: &Cluster) {
    let what = ["source", "publish", "book", "--input", "input.txt"];
    let how = ["--split", "lines:1KiB", "--everybody"];
    let _ = cluster.run(&[&what[..], &how].concat()).ended(0);
}

/// Waits until a source has this version.
fn until_published(cluster: &Cluster, version: &str) {
    cluster.until(&format!("{version} is published"), |cluster| {
        let (code, _) = cluster.get(&format!("/api/v1/sources/{version}"))?;
        (code == 200).then_some(())
    });
}

/// Makes the job over `book` a standing one, which publishes `words` for everybody.
fn begins_standing_job(browser: &Browser, url: &str) {
    browser.open(&format!("{url}/data/book"));
    browser.opens_until_text("#begin-standing", "Job to repeat");
    browser.fill("#standing-publishes", "book");
    browser.until_has("#standing-publishes[aria-invalid=true]");
    browser.fill("#standing-publishes", "words");
    browser.click("#standing-form input[name=outputs-reach]:not(:checked)");
    browser.assert_is_in_order_in_both_languages("standing-begin");
    browser.click("#begin-now");
    browser.until_text("#standing-begun", "The standing job has started");
}

#[test]
fn a_job_runs_again_for_each_new_version_and_readers_combine_what_it_publishes() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(8_000);
    let url = cluster.url();
    publish(&cluster);
    let first = cluster.submit(&["--program", "wordcount", "--source", "book"]);
    let _ = cluster.result(&first);
    let browser = Browser::start();
    browser.open_job(&format!("{url}/jobs/{first}"), &cluster.user);
    let _ = browser.result_of(&first);
    assert!(!browser.has("#reused"), "its data was new");

    begins_standing_job(&browser, &url);
    until_published(&cluster, "words@1");
    let input = cluster.user.home().join("input.txt");
    let text = std::fs::read_to_string(input).expect("it was written");
    cluster.user.file("input.txt", text + "a new last line\n");
    publish(&cluster);
    until_published(&cluster, "words@2");

    browser.open(&format!("{url}/data/words"));
    browser.until_text("#chain > ul > li > .chain-source", "book");
    browser.until_text("#chain ul ul > li > .chain-job", "wordcount@");
    browser.until_text("#chain ul ul ul .chain-source", "words");
    browser.until_text("#chain .chain-job", "Newest run: version 2");
    browser.until_text("#chain .chain-job", "results were reused");
    let made = "#chain ul ul ul .chain-source";
    browser.until_text(made, "Made from version 2 of book by run");
    assert!(!browser.has(&format!("{made} .state")), "it is not behind");
    assert!(!browser.has("#behind"));
    browser.click("#combine");
    browser.until_text("#combined-ready", "words@2");
    browser.click("#download-combined");
    let combined = std::fs::read(browser.downloaded("words-2.tsv"));
    let expected = cluster.local("wordcount", "input.txt");
    assert!(combined.expect("a finished download") == expected);
    browser.assert_is_in_order_in_both_languages("source-chain");
    browser.assert_keyboard_reaches_every_control();

    browser.open(&format!("{url}/jobs?whose=standing"));
    browser.until_text("#standing-jobs", "2 of 1,000 runs");
    browser.press("Newest run: version 2");
    let run = browser.posted_job();
    assert!(browser.result_of(&run) == expected, "with taken results");
    browser.opens_until_text("#reused", "results were reused");
    browser.opens_until_text("#reused ul", "new data");
    browser.until_text("#signatures", "checked");
    browser.click("#save-proof");
    let short = run.get(..8).expect("an id is long");
    let proof = browser.downloaded(&format!("job-{short}.bundle"));
    let text = std::fs::read_to_string(&proof).expect("a bundle is text");
    assert!(text.starts_with("manyhands/bundle@v2\n"), "{text}");
    browser.press("Ledger");
    browser.upload("#bundle-file", &proof);
    browser.until_text("#bundle-steps .check-good", "All checks passed");

    renews_and_ends(&browser, &cluster);
    browser.open(&format!("{url}/jobs/new?source=book"));
    browser.choose("#program", "wordcount");
    browser.opens_until_text("#submit-line", "--source book");
    browser.click("#fresh");
    browser.until_text("#submit-line", "--fresh");
    browser.choose("#priority", "Low");
    browser.until_text("#submit-line", "--priority low");
}

/// Signs the standing job again, so that the data is too large for it, and ends it. In between,
/// the chain shows the failure, and that `words` falls behind.
fn renews_and_ends(browser: &Browser, cluster: &Cluster) {
    let url = cluster.url();
    browser.open(&format!("{url}/jobs?whose=standing"));
    browser.click("#standing-jobs .renew");
    browser.fill("#standing-runs", "5");
    browser.fill("#standing-tasks", "1");
    browser.click("#renew-now");
    browser.until_text("#standing-jobs > ul", "of 5 runs");
    browser.until_text("#standing-jobs > ul .is-failed", "can’t run");
    browser.until_text("#standing-jobs > ul", "but the limit is 1.");
    browser.opens_until_text("#standing-jobs details", "cancelled by its owner");
    browser.assert_is_in_order_in_both_languages("standing-jobs");
    let input = cluster.user.home().join("input.txt");
    let text = std::fs::read_to_string(input).expect("it was written");
    cluster.user.file("input.txt", text + "one more line\n");
    publish(cluster);
    until_published(cluster, "book@3");
    browser.open(&format!("{url}/data/words"));
    browser.until_text("#chain .is-failed", "can’t run");
    browser.until_text("#chain", "Out of date: book is now at version 3");
    browser.until_text("#behind", "Out of date: book is now at version 3");
    browser.until_text("#behind", "but the limit is 1.");
    browser.until_text("#written-by", "A standing job also publishes");
    browser.assert_is_in_order_in_both_languages("source-behind");
    empties_the_data(browser, cluster);
    browser.open(&format!("{url}/jobs?whose=standing"));
    browser.click("#standing-jobs > ul .end");
    browser.click("[role=alertdialog] .danger");
    browser.until_gone("#standing-jobs > ul");
}

/// Publishes an empty file while the page shows the result of the data before.
fn empties_the_data(browser: &Browser, cluster: &Cluster) {
    browser.click("#combine");
    browser.until_text("#combined-ready", "words@2");
    cluster.user.file("input.txt", "");
    publish(cluster);
    browser.until_text("#combined-old", "newer version");
    assert!(!browser.has("#behind"));
    browser.click("#combine");
    browser.until_text("#combined-empty", "The result is empty.");
}

#[test]
fn published_outputs_are_combined_by_a_reduce_stage_whose_exit_code_is_an_answer() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let user = &cluster.user;
    user.file("input.txt", "some words\n");
    user.file("solver.wasm", wat::parse_str(SOLVER).unwrap());
    user.file("solver.json", Guest::Headed.manifest());
    user.file("notes.json", r#"{"success_exit_codes": [10]}"#);
    let add = ["program", "add", "solver.wasm", "--manifest", "solver.json"];
    let add = [&add[..], &["--notes", "notes.json"]].concat();
    let _ = cluster.run(&add).ended(0);
    publish(&cluster);
    let job = ["--program", "heading", "--source", "book"];
    let outputs = ["--publish", "answers", "--everybody"];
    let _ = cluster.submit_standing(&[&job[..], &outputs].concat());
    until_published(&cluster, "answers@1");

    let browser = Browser::start_at(&format!("{}/data/answers", cluster.url()));
    browser.click("#combine");
    browser.until_text("#combined-ready", "answers@1");
    browser.click("#download-combined");
    let combined = std::fs::read_to_string(browser.downloaded("answers-1.txt"));
    assert_eq!(combined.expect("a finished download"), "some words\n");

    let bob = cluster.node("bob").unwrap().node_key.to_string();
    let _ = cluster
        .run_as_admin(&["node", "ban", &bob, "--doubt", "--reason", "cheats"])
        .ended(0);
    browser.until_text(
        "#doubt",
        "1 result is contradicted or without a trusted majority",
    );
}
