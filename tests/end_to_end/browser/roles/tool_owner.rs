//! The owner of a folder of pictures and of a command-line tool.

use std::fs;
use std::process::Command;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// `stamp TEXT IN OUT` copies a file and appends the text.
const STAMP: &str = r#"
#include <stdio.h>

int main(int argc, char **argv) {
    if (argc != 4) return 2;
    FILE *in = fopen(argv[2], "rb"), *out = fopen(argv[3], "wb");
    if (!in || !out) return 1;
    for (int byte; (byte = getc(in)) != EOF;) putc(byte, out);
    fputs(argv[1], out);
    return fclose(out);
}
"#;

/// Both begin like a JPEG.
const PICTURES: [(&str, &[u8]); 2] = [
    ("photos/a.jpg", b"\xff\xd8\xff\xe0\0\x10JFIF\0\r\none"),
    ("photos/my cat.jpg", b"\xff\xd8\xff\xe0\0\x10JFIF\0\r\ntwo"),
];

#[test]
fn a_c_program_runs_over_a_folder_of_pictures_and_the_page_gives_a_zip() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    let home = cluster.user.home();
    fs::create_dir(home.join("photos")).unwrap();
    for (path, bytes) in PICTURES {
        cluster.user.file(path, bytes);
    }
    cluster.user.compile_c("stamp", STAMP);

    let browser = Browser::start_at(&cluster.url());
    browser.press("Post a job");
    browser.upload("#folder", &home.join("photos"));
    browser.upload("#module", &home.join("stamp.wasm"));
    browser.until_text(".facts-card", "stamp.wasm");
    browser.fill("#plain-args", "stamp mine {} > out/{}");
    browser.until_text("#plain-args-reading", "Redirection");
    browser.until_text("#submit-lacks", "Correct “Command line”");
    browser.fill("#plain-args", "stamp 'by Ann & me' {} out/{}.new");
    browser.until_count(".tool-args li", 3);
    browser.until_text("#task-count", "2 tasks");
    browser.until_text("#first-is-binary", "photos/a.jpg");
    assert!(!browser.has(".first-tasks"));
    browser.until_text(".trust-level.chosen", "2 volunteers, 2× the work");
    browser.press("Careful");
    browser.until_text("#supply", "This job will wait");
    browser.press("Standard");
    browser.until_text("#tried", "It works");
    browser.until_text("#tried-files", "a.jpg.new");
    browser.assert_state_is_in_order("tool-form-en");

    let job = browser.agrees_and_submits();
    browser.click("#download-files");
    let zip = browser.downloaded(&format!("result-{}.zip", &job[..8]));
    let unzip = Command::new("python3")
        .args(["-m", "zipfile", "-e"])
        .args([zip, home.join("unzipped")])
        .status();
    assert!(unzip.unwrap().success());
    for (path, bytes) in PICTURES {
        let stamped = fs::read(home.join(format!("unzipped/{path}.new"))).expect(path);
        assert_eq!(stamped, [bytes, b"by Ann & me".as_slice()].concat());
    }
    browser.opens_until_text("#task-table", "photos/my cat.jpg");

    browser.click("header a[href='/jobs/new']");
    browser.until_text("#input-from", "Uploaded tool");
    assert!(!browser.text("#input-from").unwrap().contains("@0.0.0"));
}
