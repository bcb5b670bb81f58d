//! Files that are published on a page, edited and published again, and a job over them.

mod jobs;

use serde_json::json;
use shared::api::sources::{SourceView, VersionView};
use std::path::Path;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::manyhands;

fn newest(cluster: &Cluster, name: &str) -> VersionView {
    let answer = cluster.get(&format!("/api/v1/sources/{name}"));
    let (code, body) = answer.expect("the coordinator answers");
    assert_eq!(code, 200);
    let source: SourceView = serde_json::from_slice(&body).expect("a source");
    source.version
}

/// Replaces a line in the middle of a text file.
fn edit(file: &Path) {
    let text = std::fs::read_to_string(file).expect("our own file can be read");
    let middle = text.lines().count() / 2;
    let lines = text.lines().enumerate();
    let lines = lines.map(|(at, line)| if at == middle { "a new line" } else { line });
    let edited = lines.collect::<Vec<_>>().join("\n") + "\n";
    std::fs::write(file, edited).expect("our own file can be written");
}

/// Publishes with the form, and at once types another name into it. Returns `false` while the form
/// cannot be sent.
const PUBLISHES_AND_TYPES_ON: &str = "const button = document.querySelector('#publish-now');
    if (button.disabled) return false;
    button.click();
    const name = document.querySelector('#data-name');
    name.value = 'novel';
    name.dispatchEvent(new Event('input', {bubbles: true}));
    return true";

#[test]
fn an_edit_uploads_few_chunks_and_page_and_command_line_run_the_same_job_over_them() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(25_000);
    let input = cluster.user.home().join("input.txt");
    let browser = Browser::start();
    // The page looks for a source of this name, and then for the version on the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{}/data", cluster.url()));
    browser.click("#open-publish");
    browser.fill("#data-name", "Book");
    browser.until_text("#publish-lacks", "Enter a name of 2 to 40");
    browser.fill("#data-name", "book");
    browser.fill("#data-title", "A book");
    browser.press("Everybody");
    browser.upload("#data-files", &input);
    browser.opens_all_details();
    browser.fill("#data-split", "lines:1KiB");
    browser.until_text("#publish h3", "Your key");
    browser.until_text("#publish .key", "the data that you publish");
    browser.assert_is_in_order_in_both_languages("publish");
    browser.makes_key();
    browser.until("the form is sent", |browser| {
        let is_sent = browser.script(PUBLISHES_AND_TYPES_ON, &json!([]));
        (is_sent == json!(true)).then_some(())
    });
    browser.until_text("h1", "A book");
    assert_eq!(browser.path(), "/data/book");
    let first = newest(&cluster, "book");
    assert_eq!((first.version, &*first.split), (1, "lines:1KiB:steady"));
    assert!(first.chunk_count > 20, "{first:?}");

    edit(&input);
    browser.upload("#data-files", &input);
    browser.click("#publish-now");
    browser.until_text("#publication", "Version 2 is published");
    let second = newest(&cluster, "book");
    assert!((1..=3).contains(&second.new_chunks), "{second:?}");
    browser.until_count("#versions tbody tr", 2);
    browser.click("#publish-now");
    browser.until_text("#publication", "Nothing has changed since version 2");

    browser.press("Use in a job");
    browser.choose("#program", "wordcount");
    browser.opens_until_text("#version", "book@2");
    browser.opens_until_text("#submit-line", "--source book");
    let line = browser.text("#submit-line").expect("the line is shown");
    let job = browser.agrees_and_submits();
    let expected = cluster.local("wordcount", "input.txt");
    assert!(browser.result_of(&job) == expected, "as a local run");
    browser.opens_until_text("#job-source", "book@2");

    let folder = manyhands().parent().expect("the binary lies in a folder");
    let mut shell = std::process::Command::new("/bin/sh");
    let shell = shell.args(["-c", &line]).current_dir(cluster.user.home());
    let shell = shell.env_clear().env("HOME", cluster.user.home());
    let ran = shell.env("PATH", folder).output();
    let ran = ran.expect("there is a shell");
    let said = String::from_utf8_lossy(&ran.stderr);
    assert!(ran.status.success(), "{line}\n{said}");
    let written = std::fs::read(cluster.user.home().join("result"));
    assert!(written.expect("the line writes the result") == expected);

    browser.click("#job-source");
    browser.until_count("#uses li", 2);
    browser.assert_is_in_order_in_both_languages("source");

    browser.upload("#data-files", &cluster.user.file("emptied.txt", ""));
    browser.click("#publish-now");
    browser.until_text("#publication", "Version 3 is published");
    assert_eq!(newest(&cluster, "book").bytes, 0);
    assert_eq!(browser.count("#uses a[href^='/jobs/']"), 1, "its own job");
    browser.click("#uses a[href^='/ledger?']");
    browser.until_text("#found", "Entries about this job");

    let index = second.index.expect("it is on the ledger");
    browser.open(&format!("{}/ledger/entries/{index}", cluster.url()));
    browser.until_text("#entry-fields", "Versions to keep");
    let fields = browser.text("#entry-fields").expect("they are shown");
    assert!(!fields.contains("65,535"), "all are kept: {fields}");
}
