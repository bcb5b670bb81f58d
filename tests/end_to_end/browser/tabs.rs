//! One browser profile is one node, however many tabs it has.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn two_tabs_of_a_profile_are_one_node_and_the_second_can_take_over() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let key = browser.node_key();
    let first = browser.new_tab();
    browser.open(&cluster.url());
    browser.until_text("#start", "Continue here instead");
    assert_eq!(
        browser.node_key(),
        key,
        "the second tab shows the node of the first"
    );
    browser.assert_state_is_in_order("home-other-tab");
    counted_once(&cluster);

    browser.click("#start");
    // Until then the page shows the state of the other tab.
    browser.until_gone("#start");
    browser.until_connected();
    assert_eq!(browser.node_key(), key);
    let second = browser.show(&first);
    browser.until_text("#start", "Continue here instead");
    counted_once(&cluster);
    browser.close_tab(&second);
    browser.until_connected();
    counted_once(&cluster);
}

#[test]
fn a_tab_says_that_computing_has_stopped_after_a_reload_and_when_the_other_tab_is_closed() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    browser.reload();
    browser.until_text("#node-status", "stopped when this page was reloaded");
    browser.assert_is_in_order_in_both_languages("home-reloaded");
    browser.click("#start");
    browser.until_connected();

    let first = browser.new_tab();
    browser.open(&cluster.url());
    browser.until_text("#node-status", "New tasks start automatically");
    let second = browser.show(&first);
    browser.close_tab(&second);
    browser.until_phase("off");
    browser.until_text("#start", "Start computing");
}

/// A page knows that it is connected a moment before the coordinator counts it and stops counting
/// the older tab.
fn counted_once(cluster: &Cluster) {
    cluster.until_connected(1);
}

#[test]
fn a_profile_keeps_its_key_when_the_browser_is_started_again_and_nothing_runs_by_itself() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let key = browser.node_key();
    let profile = browser.profile();
    browser.close();
    let browser = Browser::with(tests::browser::Settings {
        profile,
        ..Default::default()
    });
    browser.open(&cluster.url());
    assert_eq!(
        (browser.phase().as_str(), browser.workers().len()),
        ("off", 0)
    );
    browser.click("#start");
    browser.until_connected();
    assert_eq!(browser.node_key(), key);
}
