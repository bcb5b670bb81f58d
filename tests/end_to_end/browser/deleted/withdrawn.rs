//! A visitor whose access ends while a page is open is told so, and gets no file.

use super::{assert_nothing_is_downloaded, returns, stored};
use crate::browser::kept_keys::submitter_key;
use serde_json::json;
use tests::between::recording;
use tests::browser::Browser;
use tests::cluster::Cluster;

const MARKER: &str = "gonemarker";

/// Whether the HTTP cache has an answer for a path. `only-if-cached` never asks the server (Fetch
/// Standard, "cache mode").
const IS_CACHED: &str = "const [path, done] = arguments;
    fetch(path, {cache: 'only-if-cached', mode: 'same-origin'}).then(answer => done(answer.ok), () => done(false))";

#[test]
fn a_result_leaves_an_open_page_however_the_access_to_it_ends() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", MARKER);
    let job = cluster.count_words("lines:1KiB", &["--title", "Words"]);
    let _ = cluster.result(&job);
    let owner_runs = |command: &str, options: &[&str]| {
        let args = [&["job", command, &job], options].concat();
        cluster.run(&args).ended(0).json()
    };
    let visitor = Browser::start();
    visitor.expect_on_console("Failed to load resource");
    let opens = |address: &str| {
        visitor.go("about:blank");
        visitor.open(address);
        visitor.until_text("#preview", MARKER);
        // The button is gone if the page notices the change before the click.
        let remember = "window.button = document.querySelector('#download')";
        visitor.script(remember, &json!([]));
    };
    let is_refused = || {
        visitor.script("window.button.click()", &json!([]));
        visitor.until_text("#withdrawn", "You no longer have access");
        let page = visitor.until_any_text("main");
        assert!(!page.contains(MARKER) && !page.contains("no key"), "{page}");
        assert!(!visitor.has("#download"));
    };
    let publishes = |shown: &str| owner_runs("publish", &["--show", shown]);
    let opens_public = || {
        publishes("result");
        cluster.until("the progress says so", |cluster| {
            let (_, progress) = cluster.get(&format!("/api/v1/jobs/{job}/progress"))?;
            let progress = String::from_utf8(progress).ok()?;
            progress.contains(r#""shown":"result""#).then_some(())
        });
        opens(&format!("{}/jobs/{job}", cluster.url()));
    };

    opens_public();
    publishes("progress");
    is_refused();
    visitor.until_text("#job-state", "Done");
    visitor.assert_state_is_in_order("job-withdrawn-progress");

    opens_public();
    publishes("nothing");
    is_refused();
    visitor.until_has("#not-yours");
    visitor.assert_is_in_order_in_both_languages("job-withdrawn");

    opens(owner_runs("share", &[])["url"].as_str().unwrap());
    owner_runs("share", &["--take-back"]);
    is_refused();
    visitor.until_text("#not-yours", "This link doesn’t work");

    opens_public();
    owner_runs("delete", &[]);
    returns(&visitor);
    visitor.until_has("#withdrawn");
    assert!(!visitor.has("#preview"));

    assert_nothing_is_downloaded(&visitor);
    assert_eq!(stored(&visitor, MARKER), [""; 0]);
}

#[test]
fn deleted_data_is_in_no_cache_and_leaves_its_open_page() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", MARKER);
    let publish = ["source", "publish", "notes", "--input", "input.txt"];
    let _ = cluster
        .run(&[&publish[..], &["--everybody"]].concat())
        .ended(0);
    let (url, requests) = recording(&cluster);
    let visitor = Browser::start();
    visitor.expect_on_console("Failed to load resource");
    visitor.open(&format!("{url}/data/notes"));
    visitor.until_text("#first-rows", MARKER);

    let asked: Vec<String> = requests.try_iter().map(|asked| asked.what()).collect();
    let paths = asked.iter().filter_map(|what| what.strip_prefix("GET "));
    let blobs: Vec<&str> = paths.filter(|path| path.contains("/blobs/")).collect();
    assert!(!blobs.is_empty(), "{asked:?}");
    let is_cached = |path: &str| visitor.script_async(IS_CACHED, &json!([path])) == true;
    assert!(!blobs.iter().any(|path| is_cached(path)));
    // An ordinary request does leave the data there.
    let fetch = "fetch(arguments[0]).then(answer => answer.text()).then(arguments[1])";
    visitor.script_async(fetch, &json!([blobs[0]]));
    assert!(is_cached(blobs[0]));

    let remember = "window.button = document.querySelector('#download-source')";
    visitor.script(remember, &json!([]));
    let _ = cluster.run(&["source", "delete", "notes"]).ended(0);
    visitor.script("window.button.click()", &json!([]));
    visitor.until_has(".withheld, #taken-down");
    assert!(!visitor.until_any_text("main").contains(MARKER));
    assert_nothing_is_downloaded(&visitor);
    assert_eq!(stored(&visitor, MARKER), [""; 0]);
}

#[test]
fn a_reader_who_is_no_longer_let_in_gets_neither_a_file_nor_a_preview() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", MARKER);
    let publish = ["source", "publish", "diary", "--input", "input.txt"];
    let _ = cluster.run(&publish).ended(0);
    let reader = Browser::start_at(&format!("{}/jobs?whose=mine", cluster.url()));
    reader.expect_on_console("Failed to load resource");
    reader.makes_key();
    let key = submitter_key(&reader);
    let allows = |options: &[&str]| {
        let args = [&["source", "allow", "diary", &key], options].concat();
        let _ = cluster.run(&args).ended(0);
    };

    allows(&[]);
    reader.open(&format!("{}/data/diary", cluster.url()));
    reader.until_text("#first-rows", MARKER);
    let remember = "window.button = document.querySelector('#download-source')";
    reader.script(remember, &json!([]));
    allows(&["--take-back"]);
    reader.script("window.button.click()", &json!([]));
    reader.until_gone("#first-rows");
    reader.assert_state_is_in_order("source-withdrawn");
    assert!(!reader.downloads().join("diary-1.txt").exists());

    allows(&[]);
    reader.open(&format!("{}/jobs/new?source=diary", cluster.url()));
    reader.choose("#program", "wordcount");
    reader.opens_until_text(".first-tasks", MARKER);
    allows(&["--take-back"]);
    reader.fill("#job-title", "Words of a diary");
    reader.until_text("main [role=alert]", "Not allowed");
    assert!(!reader.has(".first-tasks"));
}

#[test]
fn published_outputs_that_a_page_has_combined_are_not_saved_after_their_deletion() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", MARKER);
    let job = cluster.count_words("lines:1KiB", &[]);
    let _ = cluster.result(&job);
    let publish = [
        "source",
        "publish",
        "words",
        "--everybody",
        "--outputs-of",
        &job,
    ];
    let _ = cluster.run(&publish).ended(0);
    let visitor = Browser::start();
    visitor.expect_on_console("Failed to load resource");
    visitor.open(&format!("{}/data/words", cluster.url()));
    visitor.click("#combine");
    visitor.until_text("#combined", MARKER);
    let remember = "window.button = document.querySelector('#download-combined')";
    visitor.script(remember, &json!([]));

    let _ = cluster.run(&["source", "delete", "words"]).ended(0);
    visitor.script("window.button.click()", &json!([]));

    visitor.until_has("#combined .withheld, #taken-down");
    assert!(!visitor.has("#download-combined"));
    assert_nothing_is_downloaded(&visitor);
}
