//! An analyst with an old CSV file and a workbook, who wants a chart and a new spreadsheet.

use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::spreadsheet;

const SALES: &[u8] = b"Ort;Jahr;Umsatz\r\nM\xfcnchen;2025;3,5\r\n=1+1;2025;2\r\n007;2026;4\r\nM\xfcnchen;2026;1,5\r\n";
/// The same table with dates, as the second sheet of a workbook.
const SHEETS: [(&str, &[&str]); 2] = [
    ("Notes", &["'Read me'", "'All amounts are in euros.'"]),
    (
        "Sales",
        &[
            "'Ort'|'Jahr'|'Umsatz'|'Tag'",
            "'München'|2025|3.5|2025-03-01",
            "'=1+1'|2025|2|2025-12-31",
            "'007'|2026|4|2026-01-01",
            "'München'|2026|1.5|2026-02-28",
        ],
    ),
];
const ROWS: &str =
    "const mapRow = row => ({ place: row.Ort, year: number(row.Jahr), sold: number(row.Umsatz) })";

/// Sets two fields of the chart before the worker can answer the first change.
const BARS_BY_YEAR: &str = "for (const [id, value] of [['chart-kind', '0'], ['chart-x', '1']]) {
        const select = document.getElementById(id);
        select.value = value;
        select.dispatchEvent(new Event('input', {bubbles: true}));
    }
    return ''";

#[test]
fn a_sheet_of_a_workbook_becomes_a_chart_and_a_spreadsheet() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_text("#task-count", "task");
    browser.fill("#function", ROWS);
    browser.press("Files");
    browser.upload("#files", &cluster.user.file("sales.csv", SALES));
    browser.until_has("#convert");
    browser.assert_state_is_in_order("analyst-encoding-en");
    browser.click("#convert");
    browser.until_text("#table-preview", "München");
    browser.opens_until_text("#submit-line", "--encoding windows-1252");

    browser.upload(
        "#files",
        &cluster.user.file("sales.jsonl", "{\"Ort\":\"Ulm\"}\n"),
    );
    browser.until_text("#tasks", "This file is JSON");
    let titled = ",Sales,\nOrt,Jahr,Umsatz\nUlm,2025,2\n";
    browser.upload("#files", &cluster.user.file("titled.csv", titled));
    browser.until_text("#tasks", "may not be the header");
    browser.fill("#header-row", "2");
    browser.opens_until_text("#tasks", "lines above the CSV header left out");
    browser.opens_until_text("#submit-line", "--header-row 2");
    browser.fill("#header-row", " ");

    let workbook = spreadsheet::workbook(&SHEETS);
    let damaged = cluster.user.file("damaged.xlsx", &workbook[..200]);
    browser.upload("#files", &damaged);
    browser.until_text(".workbooks .problem", "It is damaged");
    browser.upload("#files", &cluster.user.file("sales.xlsx", workbook));
    browser.until_text(".workbooks", "The sheet “Sales”");
    browser.choose("#files-sheet", "Notes");
    browser.until_text(".workbooks", "The sheet “Notes”");
    browser.choose("#files-sheet", "Sales");
    browser.until_text("#table-preview", "München\t2025\t3.5\t2025-03-01");
    browser.opens_until_text("#submit-line", "--sheet Sales");
    browser.assert_state_is_in_order("analyst-workbook-en");
    let job = browser.agrees_and_submits();

    browser.until_text("#preview thead", "sold");
    browser.click("#preview th:last-child button");
    browser.until_text("#preview tbody tr", "007");
    for (kind, drawn) in [
        ("Bars", ".bars li"),
        ("Lines", "polyline"),
        ("Heat map", ".heat rect"),
    ] {
        browser.until_has("#chart-kind");
        browser.opens_all_details();
        browser.choose("#chart-kind", kind);
        browser.choose("#chart-value", "sold");
        if kind == "Heat map" {
            browser.choose("#chart-y", "year");
        }
        browser.until_has(&format!("#chart {drawn}"));
        browser.assert_state_is_in_order(&format!("analyst-{}-en", kind.replace(' ', "-")));
    }
    browser.until_text("#chart .y-name", "year");
    browser.until_text("#scale", "sold");
    browser.click("#save-chart");
    let chart = std::fs::read_to_string(browser.downloaded("chart.svg")).unwrap();
    assert!(chart.contains(">year</text>"), "{chart}");
    browser.string(BARS_BY_YEAR);
    browser.until_text("#chart .bars li", "2026, 2026");
    browser.fill("#search-rows", "münch");
    browser.until_text("#rows-shown", "of 2");

    browser.click("#download-xlsx");
    assert_eq!(
        spreadsheet::rows(&browser.downloaded_result(&job, "xlsx")),
        [
            "'place'|'year'|'sold'",
            "'München'|2025|3.5",
            "'=1+1'|2025|2",
            "'007'|2026|4",
            "'München'|2026|1.5"
        ]
    );
}
