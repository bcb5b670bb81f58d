//! Functions that read the rows of a table.

use tests::browser::Browser;
use tests::cluster::Cluster;

const SUM: &str = "const mapRow = row => number(row.sold);
const reduce = lines => lines.reduce((sum, line) => sum + Number(line), 0);";

/// A table whose column `sold` has the numbers from 1 to 100.
fn sales() -> String {
    let rows: Vec<String> = (1..=100).map(|n| format!("part{n},{n}\n")).collect();
    format!("item,sold\n{}", rows.concat())
}

#[test]
fn a_column_is_summed_over_several_tasks_by_a_browser_and_a_native_volunteer() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann"]);
    let _browser = Browser::start_volunteering(&cluster.url());
    cluster.user.file("sales.csv", sales());
    cluster.user.file("sold.js", SUM);
    let what = ["--function", "sold.js", "--input", "sales.csv"];
    let job = cluster.submit(&[what, ["--split", "csv:256", "--engine", "wasmi"]].concat());
    assert_eq!(cluster.result(&job), b"5050\n");
    // With two volunteers, every task needs both.
    assert_eq!(cluster.decided(&job), 5);
    assert_eq!(cluster.job(&job).dissent, 0);
}

#[test]
fn a_table_that_the_page_publishes_serves_csv_stats_and_functions() {
    let cluster = Cluster::start(&[]);
    let table = cluster
        .user
        .file("sales.csv", format!("Sales in May\n{}", sales()));
    let browser = Browser::start();
    // The page looks for a source of this name, and then for the version on the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{}/data", cluster.url()));
    browser.click("#open-publish");
    browser.fill("#data-name", "sales");
    browser.fill("#data-title", "Our sales");
    browser.upload("#data-files", &table);
    browser.makes_key();
    browser.click("#publish-now");
    browser.until_text("h1", "Our sales");
    browser.press("Use in a job");
    browser.choose("#program", "wordcount");
    browser.until_text(
        "main",
        "is split as csv:1MiB:steady, but this job needs a split such as lines",
    );
    browser.choose("#program", "csv-stats");
    browser.until_text("#tried-result pre", "5050");

    browser.press("Your own function");
    browser.fill(
        "#function",
        "const mapRow = row => ({ n: Number(row.item) })",
    );
    browser.until_text("#tried", "It ran, but");
    browser.until_text("#tried", "the field \"n\" is NaN");
    browser.fill("#function", SUM);
    browser.until_text("#tried", "It works");
    browser.until_text("#tried-result pre", "5050");
}
