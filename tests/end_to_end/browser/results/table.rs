//! Results with rows and columns: sorted, searched, and as a chart.

use super::owner_of;
use serde_json::{Value, json};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// The parts of a result that do not begin well within a phone's first screen of 667 pixels.
const BELOW_THE_SCREEN: &str = "return ['#download', '#signatures', '#recomputed', '#preview']
    .filter(css => document.querySelector(css).getBoundingClientRect().top + scrollY > 500).join()";

/// The cells of the first row, once they are these.
fn until_first_row(browser: &Browser, expected: [&str; 2]) {
    let cells = "return [...document.querySelectorAll('#preview tbody tr:first-child td')].map(cell => cell.textContent)";
    browser.until(&format!("the first row is {expected:?}"), |browser| {
        (browser.script(cells, &json!([])) == json!(expected)).then_some(())
    });
}

/// Labels and numbers of the chart.
fn bars(browser: &Browser) -> Vec<Value> {
    let bars = "return [...document.querySelectorAll('#chart li')].map(bar => bar.innerText.replace(/\\s+/g, ' ').trim())";
    let bars = browser.script(bars, &json!([]));
    bars.as_array().cloned().unwrap_or_default()
}

#[test]
fn a_table_begins_with_the_highest_values_and_can_be_sorted_and_searched() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let often = "the ".repeat(1_200) + &"ape ".repeat(20) + &"zoo ".repeat(3);
    let once: Vec<_> = (0..150).map(|word| format!("w{word:03}")).collect();
    cluster.user.file("input.txt", often + &once.join(" "));
    let job = cluster.count_words("lines:16KiB", &[]);
    let browser = owner_of(&cluster, &job);
    until_first_row(&browser, ["the", "1,200"]);
    browser.until_text("#rows-shown", "Rows 1 to 100 of 153");
    let highest = bars(&browser);
    assert_eq!(highest.len(), 14, "{highest:?}");
    assert_eq!(
        highest[..3],
        [json!("the 1,200"), json!("ape 20"), json!("zoo 3")]
    );
    browser.until_text("#progress-line summary", "2 volunteers helped");
    browser.until_text("#job-time", "This computer alone: about");
    assert!(!browser.has("main details[open]"), "the rest is folded");
    assert_eq!(browser.count(".downloads .primary"), 1, "one main download");
    browser.assert_is_in_order_in_both_languages("job-table");
    browser.set_width(375);
    assert_eq!(browser.string(BELOW_THE_SCREEN), "");
    browser.set_width(1280);
    let page = browser.until_any_text("main").to_lowercase();
    assert_eq!(page.matches("signatures").count(), 1, "{page}");
    assert!(
        browser.words("main") - browser.words("#preview") <= 70,
        "{page}"
    );

    browser.click("#next-rows");
    browser.until_text("#rows-shown", "Rows 101 to 153 of 153");
    let by_word = "#preview th:first-child button";
    browser.click(by_word);
    until_first_row(&browser, ["ape", "20"]);
    browser.until_text("#rows-shown", "Rows 1 to 100 of 153");
    browser.click(by_word);
    until_first_row(&browser, ["zoo", "3"]);

    browser.fill("#search-rows", "W14");
    browser.until_text("#rows-shown", "Rows 1 to 10 of 10");
    until_first_row(&browser, ["w149", "1"]);
    assert_eq!(bars(&browser).len(), 10, "the chart is of what was found");
    browser.fill("#search-rows", "1,200");
    until_first_row(&browser, ["the", "1,200"]);
    browser.fill("#search-rows", "nowhere");
    browser.until_text("#rows-shown", "No rows found");
    browser.fill("#search-rows", "");
    browser.until_text("#rows-shown", "of 153");
    browser.until_text("h1", "Count words");

    browser.click("#delete-job");
    browser.until_text("[role=alertdialog]", "public ledger keeps");
    browser.click("#delete-job-no");
    browser.until_has("#delete-job:focus");
    assert_eq!(cluster.job(&job).deleted_at_ms, None);
    browser.click("#delete-job");
    browser.click("#delete-job-yes");
    browser.until_text("#job-deleted", "All servers have deleted");
    assert!(!browser.has("#download") && cluster.job(&job).deleted_at_ms.is_some());
    browser.assert_state_is_in_order("job-deleted-en");
}
