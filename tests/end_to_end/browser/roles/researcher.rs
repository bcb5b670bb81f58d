//! A researcher who writes a sweep in Python, corrects it, gets a chart, and goes on with a
//! package that the server lacks.

use super::super::own_function::tries_examples;
use tests::browser::{Browser, Key};
use tests::cluster::Cluster;
use tests::python_program::python_program;

/// Keys by their codes of WebDriver. The last code of the first releases Shift.
const SHIFT_TAB: &str = "\u{e008}\u{e004}\u{e000}";
const ESCAPE: &str = "\u{e00c}";

const WITH_TYPO: &str =
    "def map_row(row):\n    if row['n'] > 1:\n        return row['n'] ** 2\n    return typo";
const SQUARE: &str = "def map_row(row):\n    return {'square': row['n'] ** 2}";
const SUM: &str = "import numpy\ndef map_row(row):\n    return numpy.full(row['n'], 4711).sum()";

#[test]
fn a_sweep_in_python_is_typed_corrected_charted_and_continued_with_numpy() {
    let mut cluster = Cluster::start(&[]);
    let python = python_program().to_str().expect("UTF-8");
    let _ = cluster.run(&["program", "add", python]).ended(0);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_has("#language-python:checked");
    browser.until_text("#task-count", "1 task");
    let totals = r#"{"place":"Rome","total":2.5}"#;
    tries_examples(&browser, r#"["Ulm",5.0]"#, totals);

    browser.choose("#function-example", "Epidemic with scipy");
    browser.until_text("#add-packages", "add-python --with numpy --with scipy");
    browser.fill("#sweep", "n=1,2,3");
    types_and_finds_typo(&browser);
    browser.fill("#function", &format!("import simpy\n{SQUARE}"));
    browser.until_text("#add-packages", "add-python --with simpy");
    browser.until_text("#tried", "add the package’s wheel under");
    browser.assert_is_in_order_in_both_languages("researcher-package");

    browser.fill("#function", SQUARE);
    let _ = browser.agrees_and_submits();
    browser.until_has("#chart polyline");
    browser.until_text("#preview thead", "square");

    browser.click("#duplicate");
    browser.until_text("#task-count", "3 tasks");
    browser.fill("#function", SUM);
    browser.until_text("#add-packages", "add-python --with numpy");
    adds_numpy(&cluster);
    browser.click("#check-programs");
    browser.until_text("#python-packages", "runs in Python 3.14");
    browser.until_text("#task-count", "3 tasks");
    browser.until_text("#tried-result pre", "4711");
}

/// Types a function without any indentation, and leaves the editor by keyboard.
fn types_and_finds_typo(browser: &Browser) {
    browser.fill("#function", "");
    let block = "def map_row(row):\nif row['n'] > 1:\nreturn row['n'] ** 2\n";
    browser.types("#function", &format!("{block}{SHIFT_TAB}return typo"));
    browser.until_text(".code-line:nth-child(4) .code-keyword", "return");
    assert_eq!(browser.value("#function"), WITH_TYPO);
    browser.types("#function", ESCAPE);
    browser.key(Key::Tab);
    browser.until_gone("#function:focus");
    browser.until_text(".code-wrong", "return typo");
}

/// Publishes what `program add-python --numpy` has made.
fn adds_numpy(cluster: &Cluster) {
    let files = ["python-numpy.wasm", "python-numpy.notes"];
    let files = files.map(|name| python_program().with_file_name(name));
    let [module, notes] = files.each_ref().map(|file| file.to_str().expect("UTF-8"));
    let added = cluster.run(&["program", "add", module, "--notes", notes]);
    let _ = added.ended(0);
}
