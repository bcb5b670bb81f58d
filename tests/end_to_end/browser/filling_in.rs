//! The submit page while it is filled in: it shows an error only once something is wrong, beside
//! that field.

use shared::api::Page;
use shared::api::public::PublicJob;
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::job::Shown;
use std::fs::File;
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn choosing_programs_brings_no_alarm_and_no_example_of_another_stays() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.watches_for("main [role=alert]");
    browser.open(&format!("{}/jobs/new", cluster.url()));
    for (program, place, said) in [
        ("montecarlo", "#submit-lacks", "Choose your data first"),
        ("mandelbrot", "#task-count", "16 tasks"),
        ("nqueens", "#task-count", "2 tasks"),
        ("wordcount", "#submit-lacks", "Choose your data first"),
        ("grep", "#submit-lacks", "Fill in “Word or pattern”"),
    ] {
        browser.choose("#program", program);
        browser.until_text(".facts-card strong", program);
        browser.until_text(place, said);
        browser.click("#use-example");
        browser.until_text("#task-count", "task");
    }
    browser.fill("#input-text", "");
    browser.until_text("#submit-lacks", "Choose your data first");
    assert!(!browser.has_had("main [role=alert]"));
}

#[test]
fn the_range_follows_the_arguments_and_one_that_cannot_be_computed_is_refused_before_posting() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.opens_all_details();
    browser.choose("#program", "mandelbrot");
    browser.until_text("#task-count", "16 tasks");
    browser.fill("#arg-height", "720");
    browser.until_text("#task-count", "45 tasks");
    assert_eq!(browser.value("#range-end"), "720");
    browser.fill("#range-end", "721");
    browser.until_text("main [role=alert]", "0..720");
    browser.fill("#range-end", "1,000");
    browser.until_text("main [role=alert]", "without commas");
    browser.fill("#range-end", "720");
    browser.until_text("#task-count", "45 tasks");
    // The first rows are the cheapest, so they are no measure for the others.
    browser.until_text("#tried", "It works");
    assert!(!browser.has("#parts-advice"));
    browser.choose("#program", "nqueens");
    browser.until_text("#task-count", "2 tasks");
    browser.fill("#arg-n", "10");
    browser.until_text("#task-count", "4 tasks");
    assert_eq!(browser.value("#range-end"), "1000");
}

#[test]
fn a_wrong_argument_is_marked_where_it_was_typed_and_beside_the_button() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "align");
    browser.until_text(".facts-card strong", "align");
    browser.click("#use-example");
    browser.until_text("#task-count", "task");
    browser.fill("#arg-top", "abc");
    browser.until_text("#arg-top-wrong", "Enter a whole number from 1 to 10,000.");
    browser.until_text("#tasks [role=alert]", "Correct “Best matches to list”");
    assert!(browser.has("#arg-top[aria-invalid=true]"));
    assert!(browser.has("#submit-job:disabled"));
    let lacks = browser.text("#submit-lacks").unwrap_or_default();
    assert!(!lacks.contains("first"), "all was chosen: {lacks}");
    browser.assert_is_in_order_in_both_languages("submit-wrong-argument");
    browser.fill("#arg-top", "3");
    browser.until_text("#task-count", "task");
    assert!(!browser.has("#arg-top-wrong"));
}

#[test]
fn a_fasta_record_that_is_pasted_as_an_argument_keeps_its_lines() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "align");
    browser.until_text(".facts-card strong", "align");
    browser.click("#use-example");
    browser.until("the example is in the form", |browser| {
        (!browser.value("#arg-query").is_empty()).then_some(())
    });
    browser.opens_all_details();
    browser.fill("#arg-query", ">mine\nACGTACGTCCGAT");
    browser.until_text("#submit-line", "query=>mine\nACGT");
    browser.until_text("#tried", "It works");
    browser.until_text("#tried pre", "13=");
    // In one line, all of it is the header.
    browser.fill("#arg-query", ">mineACGTACGTCCGAT");
    browser.until_text("#post", "a FASTA header (>) without residues");
    browser.until_text("#submit-job", "Post anyway");
}

#[test]
fn a_program_and_its_arguments_are_described_in_the_language_of_the_page() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "align");
    browser.until_text(".facts-card", "Finds where a DNA or protein");
    browser.until_text("label[for=arg-mismatch]", "Cost of a mismatch");
    browser.until_text("#arg-mismatch-help", "For two different letters.");
    browser.press("中文");
    browser.until_text(".facts-card", "在其他序列中最匹配的位置");
    browser.until_text("label[for=arg-mismatch]", "错配扣分");
    browser.until_text("#arg-mismatch-help", "两个不同残基的扣分。 (0 – 100)");
    browser.click("#use-example");
    browser.fill("#arg-top", "abc");
    browser.until_text("#arg-top-wrong", "请输入 1 到 10,000 之间的整数。");
    browser.assert_no_english();

    let docs = "return document.querySelector(\"a[href$='tools.md#in-the-browser']\").target";
    assert_eq!(browser.string(docs), "_blank", "this page stays");
    browser.choose("#program", "fractal");
    browser.until_text("#arg-place", "双螺旋（默认）");
    browser.assert_no_english();
}

#[test]
fn what_users_can_mend_is_said_in_the_language_of_the_page() {
    let cluster = Cluster::start(&[]);
    let file = |name: &str, text: &str| cluster.user.file(name, text);
    let (no_module, no_text) = (file("f.wasm", "def f(): 1"), file("a.pdf", "%PDF-1.7"));
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("中文");
    browser.opens_all_details();
    browser.upload("#module", &no_module);
    browser.until_text("main [role=alert]", "这不是 WebAssembly 模块");
    browser.assert_no_english();
    browser.choose("#program", "wordcount");
    browser.upload("#files", &no_text);
    browser.until_text("#tasks [role=alert]", "此文件不是纯文本");
    browser.choose("#program", "mandelbrot");
    browser.until_text("#task-count", "个任务");
    browser.fill("#range-end", "100000");
    browser.until_text("#tasks [role=alert]", "范围必须在 0..");
    browser.assert_no_english();
}

#[test]
fn a_wrong_limit_is_marked_where_it_was_typed() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "wordcount");
    browser.until_text(".facts-card strong", "wordcount");
    browser.click("#use-example");
    browser.until_text("#task-count", "task");
    browser.opens_all_details();
    for (field, wrong, right) in [("#limit-memory", "much", "64MiB"), ("#seed", "x", "7")] {
        browser.fill(field, wrong);
        browser.until_text(&format!("{field}-wrong"), "Enter a");
        assert!(browser.has(&format!("{field}[aria-invalid=true]")));
        assert!(browser.has("#submit-job:disabled"));
        browser.fill(field, right);
        browser.until_text("#task-count", "task");
        assert!(!browser.has(&format!("{field}-wrong")));
    }
}

#[test]
fn a_module_that_is_too_large_is_called_that() {
    let cluster = Cluster::start(&[]);
    let large = cluster.user.file("large.wasm", "");
    let file = File::options().write(true).open(&large);
    let grown = file.and_then(|file| file.set_len(MAX_FILE_BYTES as u64 + 1));
    grown.expect("a large file without content");
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.upload("#module", &large);
    browser.until_text("main [role=alert]", "This file is too large");
}

#[test]
fn a_job_that_everybody_may_see_needs_a_title_and_is_listed_with_its_purpose() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "mandelbrot");
    browser.until_text("#task-count", "16 tasks");
    browser.click("#understood");
    browser.until_has("#submit-job:not(:disabled)");
    browser.click("#shown-progress");
    browser.until_text("#submit-lacks", "Enter a title");
    browser.until_text("main", "see the picture");
    browser.fill("#job-title", "Our class draws a fractal");
    browser.fill("#purpose", "For the school fair\non Friday");
    browser.fill("#by", "Class 7b");
    browser.assert_is_in_order_in_both_languages("submit-public");
    browser.click("#submit-job");
    let job = browser.posted_job();
    // The list may be a second old.
    let listed = cluster.until("the job is listed", |cluster| {
        let (_, listed) = cluster.get("/api/v1/jobs/public")?;
        let listed: Page<PublicJob> = serde_json::from_slice(&listed).ok()?;
        listed.items.into_iter().next()
    });
    assert_eq!(listed.job_id.to_string(), job);
    assert_eq!(listed.shown, Shown::Picture);
    assert_eq!(listed.title, "Our class draws a fractal");
    assert_eq!(listed.purpose, "For the school fair\non Friday");
    assert_eq!(listed.by, "Class 7b");
}
