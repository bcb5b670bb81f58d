//! Jobs on browsers, some of which lie, leave or are killed. The result equals that of a local run.

use shared::api::jobs::WaitingReason;
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::{Cluster, SEATS_TOGETHER};
use tests::command_line::words;

/// Flags of a server on which a liar stays, and only further volunteers decide a dispute.
pub(super) const NO_REFEREE: [&str; 2] = ["--referee", "off"];
/// Flags of a volunteer that lies on about half of the tasks. While there is no volunteer to spare,
/// these tasks stay open and the others are decided. So the job stands still in its middle.
pub(super) const LIES_ON_HALF: [&str; 2] = ["--misbehave", "wrong-output@50"];

/// Waits until all volunteers have voted on every task of the only job, and disagree. There are
/// just as many as a `majority` needs.
pub(super) fn until_tied(cluster: &Cluster, majority: u32) {
    cluster.until("one more volunteer must decide", |cluster| {
        let status = cluster.status()?;
        let reason = &status.waiting.first()?.reason;
        matches!(reason, WaitingReason::TooFewVolunteers { needed, .. } if *needed > majority)
            .then_some(())
    });
}

/// Expects the errors of a coordinator that is killed and started again. Requests break off or are
/// refused, and get 503 until it leads.
pub(super) fn expects_restart(browser: &Browser) {
    for part in ["ERR_", "WebSocket connection to", "status of 503"] {
        browser.expect_on_console(part);
    }
}

/// Lets a new browser volunteer, and kills it while it has a seat. It never gets the program, so it
/// cannot answer before.
pub(super) fn kill_browser_with_seat(cluster: &Cluster) {
    let url = between(cluster, |asked| {
        if asked.contains("/programs/") && asked.contains(".wasm") {
            Deed::Stalled
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start_volunteering(&url);
    let key = browser.node_key();
    cluster.until("the browser has a seat", |cluster| {
        (cluster.node_of_key(key)?.running > 0).then_some(())
    });
    browser.kill();
    cluster.until("its seat is taken back", |cluster| {
        (cluster.node_of_key(key)?.record.returned > 0).then_some(())
    });
}

/// As many browsers, each with a profile of its own, that have pressed Start.
fn browsers<const N: usize>(cluster: &Cluster) -> [Browser; N] {
    std::array::from_fn(|_| Browser::start_volunteering(&cluster.url()))
}

#[test]
fn a_job_finishes_on_three_browsers_and_each_sees_its_verified_tasks() {
    let cluster = Cluster::start(&[]);
    let browsers: [Browser; 3] = browsers(&cluster);
    cluster.text_file(10_000);
    let job = cluster.count_words("lines:2KiB", &[]);
    cluster.assert_wordcount(&job);
    let view = cluster.job(&job);
    assert_eq!(
        view.votes,
        3 * u64::from(view.task_count),
        "a small job fills all seats"
    );
    let mut is_looked_at = false;
    for browser in browsers {
        browser.until_a_task_is_verified();
        let record = cluster
            .node_of_key(browser.node_key())
            .expect("the node is known")
            .record;
        assert!(record.accepted > 0 && record.outvoted == 0, "{record:?}");
        if is_looked_at {
            continue;
        }
        is_looked_at = true;
        browser.assert_is_in_order("volunteer-verified-en");
        browser.assert_keyboard_reaches_every_control();
        browser.press("中文");
        browser.until_text("#node-status", "任务");
        browser.assert_is_in_order("volunteer-verified-zh-CN");
    }
}

#[test]
fn browsers_and_native_volunteers_agree_and_outvote_a_liar_among_them() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    let browsers: [Browser; 2] = browsers(&cluster);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file(400_000);
    let expected = cluster.local("wordcount", "input.txt");
    // Three must agree. So each honest volunteer votes on each task, and the liar does before ann.
    let trust = ["--trust", "5"];
    let job = cluster.count_words("lines:48KiB", &trust);
    until_tied(&cluster, 3);
    cluster.volunteer("ann", &[]);
    assert!(cluster.result(&job) == expected, "with small chunks");
    // 200 KiB chunks travel as blobs, and their outputs are asked for after the tally.
    let job = cluster.count_words("lines:200KiB", &trust);
    assert!(cluster.result(&job) == expected, "with large chunks");
    let eve = cluster.node("eve").expect("eve is known").record;
    assert!(eve.outvoted > 0 && eve.accepted == 0, "{eve:?}");
    for browser in browsers {
        let record = cluster
            .node_of_key(browser.node_key())
            .expect("the node is known")
            .record;
        assert!(record.accepted > 0 && record.outvoted == 0, "{record:?}");
    }
}

#[test]
fn later_volunteers_finish_the_job_of_a_browser_that_was_killed() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    let [first, second] = browsers(&cluster);
    cluster.volunteer("eve", &LIES_ON_HALF);
    cluster.text_file(100_000);
    // Three must agree, so the job cannot end before more volunteers come.
    let job = cluster.count_words("lines:2KiB", &["--trust", "5"]);
    cluster.until("some tasks are accepted", |cluster| {
        (cluster.decided(&job) > 0).then_some(())
    });
    second.kill();
    assert!(cluster.decided(&job) < cluster.job(&job).task_count);
    cluster.kill_volunteer("eve");
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&job);
    first.close();
}

#[test]
fn browsers_go_on_by_themselves_after_the_coordinator_was_killed() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    let browsers: [Browser; 2] = browsers(&cluster);
    for browser in &browsers {
        expects_restart(browser);
    }
    cluster.volunteer("eve", &LIES_ON_HALF);
    cluster.text_file(40_000);
    // Three must agree, so the job ends only if both browsers come back.
    let job = cluster.count_words("lines:2KiB", &["--trust", "5"]);
    cluster.until("some tasks are accepted", |cluster| {
        (cluster.decided(&job) > 0).then_some(())
    });
    cluster.kill_server();
    cluster.kill_volunteer("eve");
    for browser in &browsers {
        browser.until_phase("offline");
        browser.until_reason("offline.reconnecting");
    }
    cluster.start_server();
    cluster.volunteer("ann", &[]);
    cluster.assert_wordcount(&job);
    for browser in &browsers {
        browser.until_connected();
    }
}

#[test]
fn results_that_wait_for_confirmation_are_verified_after_a_planned_restart() {
    let mut cluster = Cluster::start_with_volunteers(&["ann"], 5_000);
    let browser = Browser::start_volunteering(&cluster.url());
    expects_restart(&browser);
    let mut tasks = 0;
    cluster.while_paused(&["ann"], |cluster| {
        let job = cluster.count_words("lines:2KiB", &[SEATS_TOGETHER]);
        tasks = cluster.job(&job).task_count;
        browser.until("all its results wait", |browser| {
            (browser.number("#pending") == tasks).then_some(())
        });

        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());
        browser.until_text("#node-status", "Keep this page open");
        browser.assert_state_is_in_order("volunteer-offline");
        cluster.start_server();
        browser.until_connected();
    });

    browser.until("all are verified", |browser| {
        (browser.verified() == tasks).then_some(())
    });
    let record = cluster.node_of_key(browser.node_key()).unwrap().record;
    assert_eq!((record.assigned, record.superseded), (tasks.into(), 0));
}

#[test]
fn a_task_that_ends_while_the_coordinator_is_down_is_verified_after_its_restart() {
    let mut cluster = Cluster::start_with_volunteers(&["ann"], 100);
    let browser = Browser::start_volunteering(&cluster.url());
    expects_restart(&browser);
    let key = browser.node_key();
    let post = |cluster: &Cluster, end: u32| {
        let job = format!("--program primes --range 0..{end} --chunk {end} {SEATS_TOGETHER}");
        cluster.submit(&words(&format!("{job} --no-trial")))
    };
    // It could not fetch the program later.
    cluster.result(&post(&cluster, 100));

    cluster.while_paused(&["ann"], |cluster| {
        post(cluster, 300_000_000);
        cluster.until("the browser has a seat", |cluster| {
            (cluster.node_of_key(key)?.record.assigned == 2).then_some(())
        });
        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());

        browser.until("its result waits", |browser| {
            (browser.number("#pending") == 1).then_some(())
        });
        cluster.start_server();
        browser.until_connected();
    });

    browser.until("it is verified", |browser| {
        (browser.verified() == 2).then_some(())
    });
    let record = cluster.node_of_key(key).unwrap().record;
    assert_eq!((record.assigned, record.superseded), (2, 0));
}

#[test]
fn one_volunteer_too_many_of_a_network_reads_why_it_waits_and_joins_when_another_leaves() {
    let mut cluster = Cluster::start(&["--max-per-network", "1"]);
    cluster.volunteer_at("ann", "127.0.0.2", &[]);
    let browser = Browser::start_at(&cluster.url());
    browser.click("#start");
    browser.until_reason("offline.crowded_network");
    browser.assert_is_in_order_in_both_languages("volunteer-crowded-network");
    cluster.kill_volunteer("ann");
    browser.until_connected();
}
