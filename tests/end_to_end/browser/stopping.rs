//! Stop ends all computing, and a guest that never ends does no harm.

use serde_json::json;
use shared::api::jobs::JobState;
use tests::bad_ends::{ENDLESS_FUEL, endless};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// The longest limit that a coordinator takes by default, s.
pub(super) const LONGEST_WALL: &str = "120";

/// Text of the page after the limit has ended a guest.
const TOO_LONG: &str = "longer than its job allows";

/// Finds an element while a guest runs. Only then the page has no reason.
const GUEST_RUNS: &str = "#node-status[data-phase=computing]:not([data-reason])";

pub(super) fn until_guest_runs(browser: &Browser) {
    browser.until_has(GUEST_RUNS);
}

/// Posts a job with more tasks than a test can see the end of.
fn long_job(cluster: &Cluster) -> String {
    let range = "--range=0..500000000000";
    cluster.submit(&["--program=primes", range, "--chunk=50000000"])
}

/// Posts a job of a guest that never ends.
pub(super) fn endless_job(cluster: &Cluster, wall_seconds: &str) -> String {
    cluster.user.file("endless.wasm", endless());
    cluster.user.file("line.txt", "one line\n");
    let wall = format!("--limit=wall={wall_seconds}");
    let program = "--program=endless.wasm";
    cluster.submit(&[program, "--input=line.txt", &wall, ENDLESS_FUEL])
}

/// Presses Stop and waits until no worker is left. How long that takes: `cargo xtask bench
/// browser`.
fn stops(browser: &Browser) {
    browser.click("#stop");
    browser.until_no_worker_runs();
    browser.until_reason("off.user");
}

#[test]
fn stop_ends_every_worker_while_there_is_work_left() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_volunteering(&cluster.url());
    assert!(!browser.workers().is_empty());
    let job = long_job(&cluster);
    browser.until_a_task_is_verified();
    stops(&browser);
    cluster.until_connected(1);
    assert!(cluster.decided(&job) < cluster.job(&job).task_count);
}

#[test]
fn a_start_right_after_stop_is_not_ended_by_that_stop() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    // The script's timer fires after the one that ends a worker that is slow to stop.
    let stops_and_starts = "const done = arguments[0];
        new MutationObserver((_, observer) => {
            const start = document.getElementById('start');
            if (!start) return;
            observer.disconnect();
            start.click();
            setTimeout(done, 1000);
        }).observe(document.body, {childList: true, subtree: true});
        document.getElementById('stop').click()";
    let _ = browser.script_async(stops_and_starts, &json!([]));
    assert_ne!(browser.phase(), "off");
    browser.until_connected();
}

#[test]
fn the_page_answers_while_a_guest_never_ends_and_stop_ends_that_guest() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_volunteering(&cluster.url());
    // A job needs a second volunteer. A paused one takes its seat and computes nothing.
    cluster.while_paused(&["ann"], |cluster| {
        let _ = endless_job(cluster, LONGEST_WALL);
        until_guest_runs(&browser);
        let twenty_turns = "let turns = 0; setInterval(() => ++turns == 20 && arguments[0](), 20)";
        let _ = browser.script_async(twenty_turns, &json!([]));
        assert!(browser.has(GUEST_RUNS), "the page waited for the guest");
        stops(&browser);
    });
    let body = browser.script("return document.body.textContent", &json!([]));
    let text = body.as_str().expect("a text");
    assert!(!text.contains(TOO_LONG), "its limit ended it, not Stop");
}

#[test]
fn a_guest_that_never_ends_is_killed_at_its_limit_and_the_page_says_so() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_volunteering(&cluster.url());
    cluster.while_paused(&["ann"], |cluster| {
        let _ = endless_job(cluster, "1");
        let told = "return document.querySelector('#last-unable')?.textContent ?? ''";
        browser.until("the guest's end is told", |browser| {
            browser.string(told).contains(TOO_LONG).then_some(())
        });
    });
    browser.until_connected();
}

#[test]
fn pause_takes_nothing_start_goes_on_and_finish_ends_with_the_last_task() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_volunteering(&cluster.url());
    browser.click("#pause");
    browser.until_reason("paused.user");
    browser.assert_state_is_in_order("home-paused");
    let job = long_job(&cluster);
    cluster.until("the job runs", |cluster| {
        (cluster.job(&job).state == JobState::Running).then_some(())
    });
    assert_eq!(browser.verified(), 0, "nothing is taken while it is paused");
    browser.click("#start");
    browser.until_a_task_is_verified();
    browser.opens_all_details();
    browser.click("#finish");
    browser.until_reason("off.user");
    assert!(browser.number("#rejected") == 0 && browser.verified() > 0);
    browser.until_no_worker_runs();
    browser.assert_state_is_in_order("home-stopped");
}

#[test]
fn who_pauses_finishes_and_reloads_again_and_again_goes_on_with_the_same_job() {
    let mut cluster = Cluster::start(&[]);
    // Two others would compute at full speed for as long as the test lasts.
    cluster.volunteer("ann", &[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let job = long_job(&cluster);
    let computes = |more: &str| {
        let before = browser.verified();
        browser.until(&format!("it computes {more}"), |browser| {
            (browser.verified() > before).then_some(())
        });
    };
    for _ in 0..3 {
        computes("before a pause");
        browser.click("#pause");
        browser.until_reason("paused.user");
        browser.click("#start");
    }
    for _ in 0..3 {
        computes("before its last task");
        browser.opens_all_details();
        browser.click("#finish");
        browser.until_reason("off.user");
        browser.click("#start");
        browser.until_connected();
    }
    for _ in 0..3 {
        computes("before it is loaded again");
        browser.volunteers(&cluster.url());
    }
    computes("in the end");
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
}
