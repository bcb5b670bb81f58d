//! Pasted code chooses its language, and a table is previewed with the types that the code gets.

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::python_program::python_program;

const CODE: &str = "const mapValue = (row) => row.city + row.kg;";
const TABLE: &str = "zip,city,kg,a,b,c,d,e,f,g,h,<b>last</b>
01067,\"Ulm, Donau\",3.5,1,2,3,4,5,6,7,8,<i>true</i>
10115,Rome,NA,1,2,3,4,5,6,7,8,no
";

/// WebDriver has no clipboard. This sends the event of a paste (Input Events, "inputType").
fn pastes(browser: &Browser, code: &str) {
    let script = "const field = document.querySelector('#function');
        field.value = arguments[0];
        field.dispatchEvent(new InputEvent('input', {bubbles: true, inputType: 'insertFromPaste'}))";
    browser.act(script, &json!([code]));
}

/// The name, type and first cell of a column, from 1.
fn column(browser: &Browser, number: usize) -> [String; 3] {
    let text = |css: String| browser.text(&css).unwrap_or_default();
    [
        text(format!("#table-preview th:nth-child({number}) code")),
        browser.value(&format!("#table-preview th:nth-child({number}) select")),
        text(format!("#table-preview td:nth-child({number})")),
    ]
}

#[test]
fn pasted_javascript_runs_as_such_on_a_table_whose_types_stand_above_their_columns() {
    let cluster = Cluster::start(&[]);
    let python = python_program().to_str().expect("UTF-8");
    let _ = cluster.run(&["program", "add", python]).ended(0);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.upload("#files", &cluster.user.file("orders.csv", TABLE));
    browser.press("Your own function");
    browser.until_has("#language-python:checked");

    pastes(&browser, CODE);
    browser.until_text("#language-notice", "looks like JavaScript");
    browser.until_text("#tried-result pre", "Ulm, Donau3.5");
    assert_eq!(column(&browser, 1), ["zip", "text", "01067"]);
    assert_eq!(column(&browser, 3), ["kg", "number", "3.5"]);
    assert_eq!(column(&browser, 12), ["<b>last</b>", "text", "<i>true</i>"]);
    browser.assert_state_is_in_order("submit-table-preview");
    let gap = "const [one, two] = [...document.querySelectorAll('.step')];
        return two.getBoundingClientRect().top - one.getBoundingClientRect().bottom";
    assert!(browser.script(gap, &json!([])).as_f64() > Some(16.0));

    // The user has the last word, and gets a hint when that fails.
    browser.press("Run it as Python");
    browser.until_text("#language-notice", "This code looks like JavaScript");
    browser.press("Run it as JavaScript");
    browser.until_has("#language-javascript:checked");

    // Code under the other language's tab is a part of the draft.
    browser.press("Python");
    browser.until_text("#tried", "dust");
    browser.reload();
    browser.press("JavaScript");
    browser.until_text("#tried-result pre", "Ulm, Donau3.5");
}
