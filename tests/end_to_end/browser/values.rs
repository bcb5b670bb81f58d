//! Functions on values in the form: the types of columns, and results that feed a second stage.

use super::results::owner_of;
use tests::browser::Browser;
use tests::cluster::Cluster;

const SUM_KG: &str = "const mapValue = (row) => row.kg;
const reduceValues = (all) => all.reduce((sum, kg) => sum + kg, 0);";

#[test]
fn the_form_shows_the_types_of_columns_and_lets_the_user_choose_an_ambiguous_one() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    browser.open(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.fill("#function", SUM_KG);
    browser.fill(
        "#input-text",
        "zip;kg;boxes\n01067;1.200;NA\n10115;2.500;3\n",
    );
    browser.until_text("#table-preview", "“1.200” in line 2 of");
    browser.until_text("#table-preview", "Missing values: 1");
    browser.until_text("#tried", "choose its type under “Column types”");
    browser.assert_is_in_order_in_both_languages("column-types");
    browser.choose("#column-type-1", "Number (1,5)");
    browser.until_text("#tried-result pre", "3700");
    browser.reload();
    browser.until_text("#tried-result pre", "3700");

    // A script that does not load keeps the form as it is, and the trial shows its error.
    browser.fill("#function", "const mapValue = (row) => row.kg +;");
    browser.until_text("#tried", "function.js:1:");
    assert!(browser.has("#column-type-1"));

    browser.fill("#input-text", "1\n2\n10\n");
    browser.click("#reset-types");
    let largest = "export const mapValue = (n) => ({ map: 'desert', score: n * n });
const reduceValues = (all) => all.reduce((a, b) => (a.score > b.score ? a : b)).score;";
    browser.fill("#function", largest);
    browser.until_text("#tried-result pre", "100");
    let job = browser.agrees_and_submits();
    assert_eq!(browser.result_as(&job, "txt"), b"100\n");
}

#[test]
fn values_are_downloaded_with_their_types_and_reach_the_next_function_in_the_form() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let model = "const mapValue = ({ n }) => ({ score: n * n, converged: n > 3 });";
    cluster.user.file("model.js", model);
    let first = cluster.submit(&["--function", "model.js", "--sweep", "n=3,5"]);
    let browser = owner_of(&cluster, &first);
    browser.click("#download-csv.primary");
    let csv = b"n,score,converged\n3,9,false\n5,25,true\n";
    assert_eq!(browser.downloaded_result(&first, "csv"), csv);
    browser.click("#download-json");
    let json: serde_json::Value =
        serde_json::from_slice(&browser.downloaded_result(&first, "json")).expect("JSON");
    assert_eq!(
        json[1],
        serde_json::json!({ "n": 5, "score": 25, "converged": true })
    );

    browser.click("#next-stage a");
    browser.until_text("#files-note", "result-");
    browser.press("Your own function");
    browser.fill("#function", "const mapRow = (row) => row.score + row.n;");
    browser.until_text("#tried", "Use mapValue instead");
    let best = "const mapValue = (row) => row;
const reduceValues = (rows) => rows.reduce((a, b) => (b.score > a.score ? b : a));";
    browser.fill("#function", best);
    browser.until_text(
        "#tried-result pre",
        r#"{"n":5,"score":25,"converged":true}"#,
    );
}
