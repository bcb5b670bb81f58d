//! A function that a person types into the submit page.

use crate::cli::wrong_values::{AGE, COLD};
use serde_json::json;
use shared::program::compiling::Compile;
use tests::browser::{Browser, Engine, Settings};
use tests::cluster::Cluster;
use tests::spreadsheet;

const FAILS: &str = "function map(line) {\n  return JSON.parse(line).home.city;\n}";
const WORKS: &str = "function map(line) {\n  return JSON.parse(line).home?.city ?? 'nowhere';\n}";

/// Finds the number below that of the line whose Collatz sequence is longest.
const LONGEST_COLLATZ: &str = "function map(line) {
  const end = Number(line);
  let best = 1, most = 0;
  for (let start = 1; start < end; start++) {
    let steps = 0;
    for (let n = start; n !== 1; steps++) n = n % 2 === 0 ? n / 2 : 3 * n + 1;
    if (steps > most) { best = start; most = steps; }
  }
  return best;
}";

/// A `map` that changes nothing, in a line of its own.
const SAME: &str = "const map = line => line;\n";

/// A line of the result of the example "Total per group".
const ROME: &str = r#"{"place":"Rome","total":2.5}"#;

/// Text in the field of the function.
fn typed(browser: &Browser) -> String {
    browser.string("return document.querySelector('#function')?.value ?? ''")
}

/// Opens the editor for functions.
fn writes_function(browser: &Browser, cluster: &Cluster) {
    browser.open(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_text("#task-count", "1 task");
}

#[test]
fn a_typed_function_is_tried_kept_over_a_reload_and_computed_by_volunteers() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "{\"home\": {\"city\": \"Ulm\"}}\n{}");
    browser.fill("#function", FAILS);
    browser.until_text("#tried", "line 2 of your data");
    browser.until_text("#tried", "function.js:2:");

    browser.fill("#function", WORKS);
    browser.until_text("#tried", "It works");
    browser.opens_all_details();
    browser.until_text("#submit-line", "--common function.js");
    browser.reload();
    browser.until_text("#task-count", "1 task");
    assert_eq!(typed(&browser), WORKS);

    let job = browser.agrees_and_submits();
    assert_eq!(browser.result_as(&job, "txt"), b"Ulm\nnowhere\n");
    browser.until_text("#signatures", "1 of 1 task");
}

#[test]
fn a_typed_function_is_compiled_alike_by_a_browser_and_a_native_volunteer() {
    for engine in Engine::wanted() {
        compiles_like_a_native_volunteer(engine.lightest());
    }
}

fn compiles_like_a_native_volunteer(engine: Engine) {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann"]);
    let volunteer = Browser::with(Settings {
        engine,
        ..Settings::default()
    });
    volunteer.volunteers(&cluster.url());
    let browser = Browser::start();

    let [compiled, interpreted] = [Compile::Hot, Compile::Never].map(|mode| {
        writes_function(&browser, &cluster);
        browser.fill("#input-text", "10000\n30000");
        browser.fill("#function", LONGEST_COLLATZ);
        browser.opens_all_details();
        if mode == Compile::Never {
            browser.click("#no-compile");
            browser.until_text("#submit-line", "--no-compile");
        }
        browser.until_text("#tried", "It works");
        assert!(!browser.has("#not-compiled"));

        let job = browser.agrees_and_submits();
        assert_eq!(browser.result_as(&job, "txt"), b"6171\n26623\n");

        // Two volunteers decide a task only if they agree, on the fuel too.
        let cert = cluster.certs().pop().expect("the result is on the ledger");
        assert_eq!(cert.job_id.to_string(), job);
        assert_eq!((cert.agree.len(), cert.dissent.len()), (2, 0));
        cert.outcome.fuel
    });
    assert!(2 * compiled < interpreted, "{compiled} and {interpreted}");
}

#[test]
fn a_typed_function_imports_webassembly_from_the_files_of_its_job() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann"]);
    let volunteer = Browser::start();
    volunteer.volunteers(&cluster.url());

    let text = r#"(module (func (export "twice") (param i32) (result i32)
        (i32.add (local.get 0) (local.get 0))))"#;
    let module = cluster.user.file("a.wasm", wat::parse_str(text).unwrap());
    let glue = "const loading = fetch(new URL('a.wasm', import.meta.url));
        export const { twice } = (await WebAssembly.instantiateStreaming(loading)).instance.exports";
    let glue = cluster.user.file("a.js", glue);

    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "4\n21");
    browser.fill("#function", "export { twice as map } from './a.js'");
    browser.until_text("#tried", "the job has no file a.js");
    browser.opens_all_details();
    browser.upload_all("#task-files", &[&glue, &module]);
    browser.until_text("#tried", "It works");

    let job = browser.agrees_and_submits();
    assert_eq!(browser.result_as(&job, "txt"), b"8\n42\n");
    let cert = cluster.certs().pop().expect("the result is on the ledger");
    assert_eq!((cert.agree.len(), cert.dissent.len()), (2, 0));
}

#[test]
fn an_error_is_marked_at_its_line_and_a_button_puts_the_cursor_there() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "{}");
    browser.fill("#function", FAILS);
    browser.until_text("#error-line", "Line 2 of your function:");
    browser.until_text("#error-line", "return JSON.parse(line).home.city;");
    browser.until_text(".code-wrong:nth-child(2)", "JSON.parse(line)");
    assert!(browser.has("#function[aria-invalid=true]"));
    browser.assert_is_in_order_in_both_languages("own-function");
    browser.click("#go-to-error");
    let line = "const field = document.activeElement;
        return field.id === 'function' && field.value.slice(0, field.selectionStart).split('\\n').length";
    browser.until("the cursor is in the second line", |browser| {
        (browser.script(line, &json!([])) == json!(2)).then_some(())
    });
    browser.fill("#function", "function map(line {\n}");
    browser.until_text("#error-line", "Line 1 of your function:");
    browser.fill("#function", WORKS);
    browser.until("nothing is marked any longer", |browser| {
        (!browser.has("#error-line") && !browser.has("#function[aria-invalid]")).then_some(())
    });
}

/// Tries each example with the data that comes with it. `row` and `totals` are what `map` and
/// `reduce` of the second one return, which languages write in different ways. Ends with a sweep.
pub(super) fn tries_examples(browser: &Browser, row: &str, totals: &str) {
    let days = "\"2026-03-01\"\n\"2026-03-01\"\n\"2026-03-03\"";
    for (title, mapped, result) in [
        ("Days above", Some(days), "2"),
        ("Total per group", Some(row), totals),
        ("Longest word", None, "\"mother\"\n\"arrived\""),
        ("Throw dice", None, "Ann: 3."),
    ] {
        browser.choose("#function-example", title);
        browser.until_text("#tried", "It works");
        browser.until_text("#tried-result pre", result);
        match mapped {
            Some(mapped) => browser.until_text("#tried-map pre", mapped),
            None => assert!(!browser.has("#tried-map"), "{title} has no reduce"),
        }
    }
    for (kind, code, result) in [
        ("Numbers", "primes", "168"),
        ("Parameters", "mean_wait", "mean_wait"),
    ] {
        browser.press(kind);
        browser.until_text(".code-lines", code);
        browser.until_text("#tried", "It works");
        browser.until_text("#tried-result pre", result);
    }
}

#[test]
fn each_example_works_at_once_and_the_own_function_comes_back_after_it() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.opens_until_text("#add-python", "manyhands program add-python");
    tries_examples(&browser, r#"["Ulm",5]"#, ROME);
    browser.press("Text");
    browser.fill("#function", WORKS);
    browser.choose("#function-example", "Days above");
    browser.until("the example is in the editor", |browser| {
        typed(browser).contains("dust").then_some(())
    });
    browser.choose("#function-example", "Your own code");
    browser.until("the own function is back", |browser| {
        (typed(browser) == WORKS).then_some(())
    });
}

#[test]
fn choosing_an_example_can_be_undone_and_editing_it_keeps_the_earlier_code() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    let until_own_code = || {
        browser.until("the own function is back", |browser| {
            (typed(browser) == WORKS).then_some(())
        });
        browser.until_text(".code-lines", "nowhere");
    };
    browser.fill("#function", WORKS);
    browser.choose("#function-example", "Days above");
    browser.until_text(".code-lines", "dust");
    // Control (WebDriver, "Keyboard actions") and Z.
    browser.types("#function", "\u{e009}z");
    until_own_code();

    browser.choose("#function-example", "Days above");
    browser.until_text(".code-lines", "dust");
    browser.types("#function", "x");
    browser.choose("#function-example", "Your earlier code");
    until_own_code();
}

#[test]
fn a_function_that_fails_in_the_background_is_posted_only_after_a_warning() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "{}");
    browser.fill("#function", FAILS);
    browser.until_text("#trial-outcome", "function.js:2:");
    browser.fill("#function", WORKS);
    browser.until_text("#trial-outcome", "It works");
    browser.until_text("#submit-job", "Post the job");

    browser.press("Parameters");
    browser.fill("#sweep", "n=0..30");
    browser.fill("#function", "const mapRow = (row) => Math.sqr(row.n);");
    browser.until_text("#trial-outcome", "not a function");
    browser.until_text("#submit-job", "Post anyway");
    browser.assert_is_in_order_in_both_languages("trial-failure");
    let job = browser.agrees_and_submits();
    assert!(browser.path().ends_with(&job));
}

#[test]
fn the_test_of_an_endless_function_is_bounded_and_a_whole_one_ends_by_stop_or_an_edit() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    // A sandbox is a nested worker, which has no address.
    let until_sandbox = |runs: bool| {
        browser.until("a sandbox runs or not", |browser| {
            (browser.workers().iter().any(String::is_empty) == runs).then_some(())
        });
    };
    browser.fill(
        "#function",
        &format!("{SAME}function reduce() {{ for (;;); }}"),
    );
    browser.until_text("#trial-outcome", "needs more time");
    browser.until_text("#submit-job", "Post the job");
    browser.click("#trial-outcome a");
    browser.tabs_to("#try-to-end");
    browser.assert_state_is_in_order("trial-unfinished");
    for runs in [true, false, true] {
        browser.click("#try-to-end");
        until_sandbox(runs);
    }
    assert!(browser.has("#try-to-end:focus"));
    browser.fill("#function", "");
    until_sandbox(false);
}

#[test]
fn the_job_has_the_result_that_the_test_has_shown() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.choose("#function-example", "Total per group");
    browser.until_text("#tried-result pre", ROME);
    let job = browser.agrees_and_submits();
    browser.click("#download-xlsx");
    assert_eq!(
        spreadsheet::rows(&browser.downloaded_result(&job, "xlsx")),
        ["'place'|'total'", "'Ulm'|5", "'Rome'|2.5"]
    );
}

#[test]
fn typical_mistakes_are_found_in_the_test_with_a_way_out() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "1\n2");
    let reduce = |body: &str| format!("{SAME}function reduce(lines) {{\n{body}\n}}");
    for (function, hint) in [
        (
            "line => { line.length }".to_owned(),
            "map: It returned nothing",
        ),
        (
            "line => `${line.size}`".to_owned(),
            "“undefined” stands for",
        ),
        (
            "line => `${{ line }}`".to_owned(),
            "Return the object itself",
        ),
        (reduce("lines.length"), "reduce: It returned nothing"),
        (
            reduce("let sum = 0; for (const line of lines) sum += line.size; return sum;"),
            "NaN means",
        ),
    ] {
        browser.fill("#function", &function);
        browser.until_text("#hints", hint);
        browser.until_text("#tried", "It ran, but");
    }
    browser.assert_is_in_order_in_both_languages("own-function-hints");
    browser.fill(
        "#function",
        &reduce("return lines.reduce((sum, line) => sum + line);"),
    );
    browser.until_text("#tried", "Use mapValue and reduceValues");
    browser.until_text("#tried", "reduce stopped with an error");
    let right = reduce("return lines.reduce((sum, line) => sum + Number(line), 0);");
    browser.fill("#function", &right);
    browser.until_text("#tried", "It works");
    browser.until_text("#tried-result pre", "3");
    assert!(!browser.has("#hints"));
}

#[test]
fn a_function_whose_result_would_be_wrong_fails_in_the_test() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "place,temp\nUlm,12\nRome,NA\nOslo,18");
    for (function, said) in [
        (COLD, "line 3 of your data: \"temp\" is missing"),
        (AGE, "depends on the current time"),
    ] {
        browser.fill("#function", function);
        browser.until_text("#tried", said);
        browser.until_text("#submit-job", "Post anyway");
    }

    browser.press("Numbers");
    browser.fill("#function", "let n = 0; const mapValue = () => ++n;");
    browser.fill("#range-start", "0");
    browser.fill("#range-end", "1000000");
    browser.until_text("#hints", "depends on where your data is split");
    browser.until_text("#tried", "The result would be wrong.");
    browser.until_text("#submit-job", "Post anyway");
}

#[test]
fn an_error_in_reduce_is_found_before_the_job_is_posted() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    writes_function(&browser, &cluster);
    browser.fill("#input-text", "1\n2");
    let function = format!("{SAME}function reduce(lines) {{\n  return lines[0].home.city;\n}}");
    browser.fill("#function", &function);
    browser.until_text("#tried", "reduce stopped with an error");
    browser.until_text("#tried", "at reduce (function.js:3:");
    browser.until_text("#error-line", "return lines[0].home.city;");
    browser.until_text("#tried-map pre", "1\n2");
    assert!(browser.has("#function[aria-invalid=true]"));
}

#[test]
fn the_copy_of_a_job_from_the_command_line_has_its_function() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("text", "one\n");
    cluster.user.file("works.js", WORKS);
    let jobs = [
        ("--common", "works.js", WORKS),
        ("--arg", "code=line => line.length", "line => line.length"),
    ];
    let jobs = jobs.map(|(option, value, function)| {
        let program = ["--program", "javascript", "--input", "text"];
        let job = cluster.submit(&[&program[..], &[option, value]].concat());
        (format!("{}/jobs/{job}", cluster.url()), function)
    });
    let browser = Browser::start();
    browser.open_job(&jobs[0].0, &cluster.user);
    browser.until_has("#duplicate");
    for (page, function) in jobs {
        browser.open(&page);
        browser.click("#duplicate");
        browser.until("its function is in the form", |browser| {
            (typed(browser) == function).then_some(())
        });
    }
}
