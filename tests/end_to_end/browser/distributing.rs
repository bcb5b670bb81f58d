//! A browser's volunteer takes no tasks while an unfinished job of its owner is open in that
//! browser.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_volunteer_takes_no_tasks_while_its_owner_waits_for_a_job_in_the_same_browser() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(60_000);
    let input = cluster.user.home().join("input.txt");
    let browser = Browser::start_volunteering(&cluster.url());
    let node = browser.node_key();
    let record = |cluster: &Cluster| {
        let node = cluster.node_of_key(node).expect("the node is known");
        node.record
    };
    let distributes = |browser: &Browser| {
        browser.until_phase("distributing");
    };

    // Each job has four tasks and waits for a second volunteer.
    let volunteer = browser.new_tab();
    let own = browser.posts_word_count(&cluster.url(), &input, "lines:16KiB");
    browser.until("the job waits", |browser| browser.text("#waiting"));
    let pages = browser.show(&volunteer);
    distributes(&browser);
    browser.until_reason("distributing");
    // Not earlier: the job could start before the node has joined again with its owner's new key.
    cluster.volunteer("ann", &[]);
    let others = cluster.count_words("lines:16KiB", &[]);
    cluster.until("another's job waits for the paused browser", |cluster| {
        cluster
            .job(&others)
            .waiting?
            .lacking()
            .filter(|lacking| lacking.paused == 1)
    });
    assert_eq!(
        (record(&cluster).assigned, cluster.decided(&others)),
        (0, 0)
    );

    // The page closes, and the jobs of others continue.
    browser.show(&pages);
    browser.close_tab(&volunteer);
    let expected = cluster.local("wordcount", "input.txt");
    assert!(cluster.result(&others) == expected, "the other's result");
    assert!(record(&cluster).accepted > 0, "the browser has computed it");

    // Open again, and again until the job has ended.
    let volunteer = browser.new_tab();
    browser.open(&format!("{}/jobs/{own}", cluster.url()));
    browser.until("the job waits", |browser| browser.text("#waiting"));
    let pages = browser.show(&volunteer);
    distributes(&browser);
    cluster.volunteer("bob", &[]);
    browser.until_connected();
    browser.show(&pages);
    assert!(browser.result_of(&own) == expected, "the owner's result");
}
