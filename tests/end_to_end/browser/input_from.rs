//! The result of an earlier job as the input of the form.

use super::results::owner_of;
use tests::cluster::Cluster;

#[test]
fn the_form_waits_for_a_job_and_takes_its_verified_result_as_input() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", "one two one\n");
    let cancelled = cluster.count_words("lines:1KiB", &["--title", "Given up"]);
    let first = cluster.count_words("lines:1KiB", &["--title", "First stage"]);
    let browser = owner_of(&cluster, &cancelled);
    browser.click("#next-stage a");
    browser.until_text("#input-from-state", "Waiting for volunteers");
    browser.click("#program-wordcount");
    browser.until_text("#submit-lacks", "is not here yet");
    let _ = cluster.run(&["job", "cancel", &cancelled]).ended(0);
    browser.until_text("#input-from-state", "no complete result");

    browser.choose("#input-from", "First stage");
    browser.until_text("#input-from-state", "Tasks done: 0 of 1");
    browser.assert_state_is_in_order("input-from-en");
    cluster.add_volunteers(&["ann", "bob"]);
    browser.until_text("#files-note", &format!("result-{first:.8}.tsv"));
    let second = browser.agrees_and_submits();
    cluster.user.file("counts.tsv", cluster.result(&first));
    let expected = cluster.local("wordcount", "counts.tsv");
    assert_eq!(browser.result_of(&second), expected);
}

#[test]
fn a_table_is_downloaded_as_csv_and_reaches_the_next_function_whole_also_after_a_reload() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster
        .user
        .file("first.js", r#"const mapRow = () => ({ text: " a\nb" });"#);
    let first = cluster.submit(&["--function", "first.js", "--sweep", "flag=-O2,x"]);
    let browser = owner_of(&cluster, &first);
    browser.click("#download-csv.primary");
    let csv = b"flag,text\n'-O2,\" a\nb\"\nx,\" a\nb\"\n";
    assert_eq!(browser.downloaded_result(&first, "csv"), csv);
    assert!(
        !browser.has("#result-ready .note"),
        "the size is that of the text"
    );
    browser.assert_is_in_order_in_both_languages("table-downloads");

    browser.click("#next-stage a");
    browser.until_text("#files-note", "result-");
    browser.until_text("#input-from", "Your own JavaScript · ");
    browser.press("Your own function");
    browser.fill("#function", "const mapRow = (row) => row;");
    browser.until_text("#tried", r#"{"flag":"-O2""#);
    browser.reload();
    browser.until_text("#task-count", "1 task");
    browser.fill("#header-row", "2");
    browser.until_text("#tasks", "a result with named columns");
    browser.fill("#header-row", " ");
    browser.until_text("#task-count", "1 task");
    let second = browser.agrees_and_submits();
    let rows = b"{\"flag\":\"-O2\",\"text\":\" a\\nb\"}\n{\"flag\":\"x\",\"text\":\" a\\nb\"}\n";
    assert_eq!(browser.result_as(&second, "txt"), rows);
}

#[test]
fn the_form_asks_whether_a_result_of_nothing_but_words_has_a_header() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    for line in [
        "`town ${n}`",
        r"`town${n}\tside`",
        r#"JSON.stringify([`town${n}`, "side"])"#,
    ] {
        cluster
            .user
            .file("first.js", format!("const map = (n) => {line};"));
        let first = cluster.submit(&["--function", "first.js", "--range", "0..3"]);
        let browser = owner_of(&cluster, &first);
        browser.until_has("#result-ready");
        browser.click("#next-stage a");
        browser.until_text("#files-note", "result-");
        browser.click("#program-csv-stats");
        browser.until_text("#tasks", "looks like data");
        browser.fill("#header-row", "0");
        browser.until_text("#task-count", "1 task");
    }
}
