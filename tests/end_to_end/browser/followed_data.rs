//! What followers see of a published table: its newest rows, and the versions that they missed.

use tests::browser::Browser;
use tests::cluster::Cluster;

/// What a screen reader says of the chart.
const SAID: &str =
    "return document.querySelector('#followed .chart')?.getAttribute('aria-label') ?? ''";

/// Publishes a table with these values as the next version.
fn publish(cluster: &Cluster, values: &[u32]) {
    let rows = (6..)
        .zip(values)
        .map(|(hour, dust)| format!("{hour},{dust}\n"));
    let table = "hour,dust\n".to_owned() + &rows.collect::<String>();
    cluster.user.file("air.csv", table);
    let publish = ["source", "publish", "air", "--input", "air.csv"];
    let how = ["--split", "csv:1MiB", "--everybody"];
    let _ = cluster.run(&[&publish[..], &how].concat()).ended(0);
}

#[test]
fn the_newest_rows_of_a_table_are_drawn_and_those_of_the_next_version_too() {
    let cluster = Cluster::start(&[]);
    publish(&cluster, &[12, 31]);
    let browser = Browser::start_at(&format!("{}/data", cluster.url()));
    browser.click("#sources .follow");
    browser.until_text("#followed figcaption", "dust, the newest 2 rows");
    assert_eq!(browser.string(SAID), "dust: from 12 to 31");
    browser.assert_is_in_order_in_both_languages("data-chart");

    publish(&cluster, &[12, 31, 7]);
    browser.until("the new row is drawn", |browser| {
        (browser.string(SAID) == "dust: from 7 to 31").then_some(())
    });
    browser.open(&format!("{}/data/air", cluster.url()));
    browser.until_text("figcaption", "dust, the newest 3 rows");
}

#[test]
fn versions_that_came_while_the_follower_was_away_are_marked() {
    let cluster = Cluster::start(&[]);
    publish(&cluster, &[12, 31]);
    let browser = Browser::start();
    let url = cluster.url();
    browser.open(&format!("{url}/data"));
    browser.click("#sources .follow");
    browser.until_text("#followed tbody", "1");
    assert!(!browser.has("#followed tbody .is-done"), "it was seen");
    browser.open(&format!("{url}/jobs/new"));
    publish(&cluster, &[12, 31, 7]);
    publish(&cluster, &[12, 31, 7, 9]);
    browser.open(&format!("{url}/data"));
    browser.until_count("#followed tbody .is-done", 2);
}
