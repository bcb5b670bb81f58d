//! A public result over data that only some may read.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_visitor_verifies_a_result_over_data_that_only_its_submitter_may_read() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let publish = ["source", "publish", "diary", "--input", "input.txt"];
    let _ = cluster.run(&publish).ended(0);
    let listing = ["--title", "Words of a diary", "--show", "result"];
    let over_diary = ["--program", "wordcount", "--source", "diary"];
    let job = cluster.submit(&[&over_diary[..], &listing].concat());
    let result = cluster.result(&job);
    let visitor = Browser::start();
    // The server gives the list of the data's chunks only to those who may read the data.
    visitor.expect_on_console("Failed to load resource");
    visitor.open(&format!("{}/jobs/{job}", cluster.url()));
    visitor.until_text("h1", "Words of a diary");
    assert!(visitor.result_of(&job) == result, "the same result");
}
