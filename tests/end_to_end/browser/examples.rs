//! Everyone can try and post each built-in program with its own example, without knowing the
//! program.

use bundle::builtin::built_ins;
use shared::program::JAVASCRIPT;
use shared::program::manifest::{Manifest, MediaType};
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn each_built_in_program_is_tried_and_posted_with_its_example_and_gives_a_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    let programs = built_ins();
    assert!(!programs.is_empty(), "the browser tests need the programs");
    browser.open(&cluster.url());
    for program in programs {
        let name = &program.name;
        let manifest = Manifest::parse(&program.manifest).expect("a valid manifest");
        browser.press("Post a job");
        browser.until("the form has its stored values", |browser| {
            (browser.has("#submit-job") && !browser.has("fieldset:disabled")).then_some(())
        });
        if name == JAVASCRIPT {
            // Its example is there at once, with data.
            browser.press("Your own function");
        } else {
            // The form still has the function that was posted last.
            browser.press("An existing program");
            browser.choose("#program", name);
            browser.until_text(".facts-card strong", name);
            browser.click("#use-example");
        }
        if name == "fractal" {
            // Enough for a class to watch. Here a small picture does.
            browser.until_text("#task-count", "64 tasks");
            browser.fill("#arg-tiles", "3");
            browser.until_text("#task-count", "9 tasks");
            browser.choose("#arg-place", "The whole set");
            browser.fill("#arg-width", "96");
            browser.fill("#arg-height", "64");
        }
        browser.until_text("#tried", "It works");
        let shown = browser.text("#tried pre").unwrap_or_default();
        assert_eq!(shown.is_empty(), browser.has(".small-picture"), "{name}");
        assert!(!shown.contains('\u{fffd}'), "{name}: {shown}");
        if name == "fractal" {
            browser.assert_is_in_order_in_both_languages("example");
        }
        let job = browser.agrees_and_submits();
        let ending = match manifest.output {
            MediaType::Text => "txt",
            MediaType::TabSeparated => "tsv",
            MediaType::Json => "json",
            MediaType::Png => "png",
            MediaType::Jpeg => "jpg",
            MediaType::Bytes => "bin",
        };
        let result = browser.result_as(&job, ending);
        assert!(!result.is_empty(), "{name}");
        if manifest.output == MediaType::TabSeparated {
            browser.until("each column has a name", |browser| {
                let names = browser.count("#preview th");
                let columns = browser.count("#preview tbody tr:first-child td");
                (names > 0 && names == columns).then_some(())
            });
        }
        if name == "align" {
            browser.until_text("#preview thead", "CIGAR");
            browser.press("中文");
            browser.until_text("#preview thead", "得分");
            browser.click("#download-csv.primary");
            let csv =
                String::from_utf8(browser.downloaded_result(&job, "csv")).expect("a table is text");
            let (header, rows) = csv.split_once('\n').expect("it has lines");
            assert!(header.starts_with("得分,名称,"), "{header}");
            assert_eq!(
                rows.replace(',', "\t").as_bytes(),
                result,
                "the rows are as verified"
            );
            browser.press("English");
        }
        if name == "fractal" {
            browser.assert_is_in_order_in_both_languages("example-result");
        }
    }
}
