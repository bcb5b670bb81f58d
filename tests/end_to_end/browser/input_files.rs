//! Input as people have it: files and folders, which the page's worker treats as the command line
//! does, and published data.

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Drops a folder on the page. Scripts cannot make the browser's own objects for folders, so the
/// page gets objects with the same methods. Its reader returns one entry at a time.
const DROPS_FOLDER: &str = "
    const file = (name, text) => ({name, isDirectory: false, file: done => done(new File([text], name))});
    const folder = (name, entries) => ({name, isDirectory: true, createReader: () => {
        const left = [...entries];
        return {readEntries: done => done(left.splice(0, 1))};
    }});
    const letters = folder('letters', [
        file('b.txt', 'two\\n'),
        folder('early', [file('a.txt', 'one\\n')]),
        file('.DS_Store', 'x'),
    ]);
    DataTransferItem.prototype.webkitGetAsEntry = () => letters;
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['x'], 'letters'));
    const event = new DragEvent('drop', {bubbles: true, cancelable: true, dataTransfer});
    document.querySelector('.drop').dispatchEvent(event)";

#[test]
fn a_file_in_utf_16_is_drafted_as_plain_text_and_the_page_says_so() {
    let cluster = Cluster::start(&[]);
    let wide = "\u{feff}red green\r\ngreen blue\r\n".encode_utf16();
    let wide: Vec<u8> = wide.flat_map(u16::to_le_bytes).collect();
    let input = cluster.user.file("notes.txt", wide);
    let browser = Browser::start();
    browser.drafts_word_count(&cluster.url(), &input, "lines:16KiB");
    browser.until_text(
        ".input-note",
        "Input: UTF-16 converted to UTF-8: notes.txt; CR LF line endings converted to LF: notes.txt",
    );
    browser.until_text(".first-tasks", "red green\ngreen blue");
}

#[test]
fn a_legacy_encoding_and_a_total_row_stop_the_form_until_its_fields_settle_them() {
    let cluster = Cluster::start(&[]);
    let input = cluster
        .user
        .file("old.csv", b"place,rain\nM\xfcnchen,3\nRome,4\nTotal,7\n");
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.fill("#function", "const mapValue = (row) => row.place + row.rain;\nconst reduceValues = (all) => all.join();");
    browser.press("Files");
    browser.upload("#files", &input);
    browser.until_text("#tasks", "Line 2 of old.csv is not UTF-8");
    browser.click("#convert");
    browser.until_text("#tasks", "“Total,7” in line 4 of old.csv may be a total");
    browser.assert_is_in_order_in_both_languages("doubtful-row");
    browser.choose("#doubtful-rows", "Leave them out");
    browser.until_text("#tried-result pre", "München3,Rome4");
    browser.opens_until_text("#submit-line", "--doubtful-rows skip");
}

#[test]
fn the_form_for_data_says_that_an_empty_file_is_left_out() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/data", cluster.url()));
    browser.click("#open-publish");
    browser.upload("#data-files", &cluster.user.file("none.txt", ""));
    browser.until_text(".note.input-note", "none.txt");
}

#[test]
fn all_files_of_a_chosen_folder_are_the_input_as_on_the_command_line() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let letters = cluster.user.home().join("letters");
    std::fs::create_dir(&letters).expect("a new folder");
    for (name, text) in [
        ("b.txt", "we have arrived\n"),
        ("a.txt", "we have left\n"),
        (".DS_Store", "no letter"),
    ] {
        cluster.user.file(&format!("letters/{name}"), text);
    }
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.opens_all_details();
    browser.choose("#program", "wordcount");
    browser.upload("#folder", &letters);
    browser.until_text("#files-note", "letters");
    browser.until_text("#files-note", "2 files");
    browser.until_text("#task-count", "2 tasks");
    browser.until_text(".first-tasks", "we have left");
    browser.until_text("#submit-line", "--input ./letters");
    browser.assert_is_in_order_in_both_languages("submit-folder");
    let job = browser.agrees_and_submits();
    let words = String::from_utf8(browser.result_of(&job)).expect("words are text");
    for line in ["have\t2", "left\t1", "arrived\t1"] {
        assert!(words.lines().any(|word| word == line), "{line}: {words}");
    }
    assert!(
        !words.contains("letter"),
        "system files are left out: {words}"
    );
}

#[test]
fn a_dropped_folder_is_read_with_all_folders_below_it() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "wordcount");
    browser.until_text(".facts-card strong", "wordcount");
    let _ = browser.script(DROPS_FOLDER, &json!([]));
    browser.until_text("#files-note", "letters");
    browser.until_text("#files-note", "2 files");
    browser.until_text("#task-count", "2 tasks");
    browser.until_text(".first-tasks", "one");
}

#[test]
fn published_data_is_chosen_from_a_list() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 10_000);
    let what = ["source", "publish", "letters", "--input", "input.txt"];
    let how = ["--everybody", "--title", "Letters home"];
    let _ = cluster.run(&[&what[..], &how].concat()).ended(0);
    let browser = Browser::start();
    // Without a key the server lets nobody read it. The page makes one.
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "wordcount");
    browser.press("Published data");
    browser.until_text(".choice", "Letters home");
    browser.assert_is_in_order_in_both_languages("submit-published");
    browser.click("input[name=published]");
    browser.until_text("#version", "letters@1");
    let job = browser.agrees_and_submits();
    let expected = cluster.local("wordcount", "input.txt");
    assert!(browser.result_of(&job) == expected, "as a local run");
}
