//! Visitors who compute a public job one after the other.

use super::home::public_picture;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::relay::Relay;

#[test]
fn two_visitors_who_never_overlap_complete_a_job() {
    let cluster = Cluster::start(&[]);
    let job = public_picture(&cluster);
    let browser = Browser::start_volunteering(&cluster.url());
    browser.until_text("#pending", "8");
    browser.until_text("#node-status", "Others now have to confirm");
    browser.click("#stop");
    cluster.until_connected(0);
    browser.open(&format!("{}/jobs/{job}", cluster.url()));
    browser.until_text("#unconfirmed", "8 results are waiting for confirmation");
    browser.until_text("#waiting", "can confirm this work, now or later");
    browser.assert_state_is_in_order("job-unconfirmed-en");

    // At another port the browser has another key.
    let elsewhere = Relay::from_address([127, 0, 9, 1].into(), cluster.address());
    browser.volunteers(&elsewhere.url());
    browser.until_text("#verified", "8");
    assert!(!cluster.result(&job).is_empty());
}
