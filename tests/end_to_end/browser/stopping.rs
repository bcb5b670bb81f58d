//! Stop ends all computing, and a guest that never ends does no harm.

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// The longest limit that a coordinator takes by default, s.
const LONGEST_WALL: &str = "120";

/// Text of the page after the limit has ended a guest.
const TOO_LONG: &str = "longer than its job allows";

/// Turns that the page's loop must make at least beside a guest that runs for five seconds; an idle
/// machine makes 250.
const ANSWERS: u64 = 20;

/// Counts the turns of the page's event loop while a guest runs. Only then the page has no reason.
const COUNTS_TURNS: &str = "window.testTurns = 0;
    setInterval(() => {
        if (document.querySelector('#node-status[data-phase=computing]:not([data-reason])')) testTurns += 1;
    }, 20)";

/// Posts a job of a guest that never ends.
fn endless_job(cluster: &Cluster, wall_seconds: &str) -> String {
    let module = "(module (memory (export \"memory\") 1) (func (export \"_start\") (loop $again (br $again))))";
    cluster.user.file(
        "endless.wasm",
        wat::parse_str(module).expect("the test's own module is valid"),
    );
    cluster.user.file("line.txt", "one line\n");
    let wall = format!("wall={wall_seconds}");
    cluster.submit(&[
        "--program",
        "endless.wasm",
        "--input",
        "line.txt",
        "--limit",
        &wall,
    ])
}

/// Presses Stop and waits until no worker is left. How long that takes: `cargo xtask bench
/// browser`.
fn stops(browser: &Browser) {
    browser.click("#stop");
    browser.until("no worker is left", |browser| {
        browser.workers().is_empty().then_some(())
    });
    browser.until_reason("off.user");
}

#[test]
fn stop_ends_every_worker_while_there_is_work_left() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    assert!(!browser.workers().is_empty());
    cluster.text_file(360_000);
    let _ = cluster.count_words("lines:2KiB", &[]);
    browser.until("it has computed", |browser| {
        (browser.verified() > 0).then_some(())
    });
    stops(&browser);
    cluster.until("the node is gone", |cluster| {
        (cluster.status()?.nodes.connected == 1).then_some(())
    });
}

#[test]
fn a_start_right_after_stop_is_not_ended_by_that_stop() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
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
fn stop_ends_a_guest_that_never_ends() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    // A job needs a second volunteer. A paused one takes its seat and computes nothing.
    cluster.while_paused(&["ann"], |cluster| {
        let _ = endless_job(cluster, LONGEST_WALL);
        browser.until("its guest runs", |browser| {
            browser
                .has("#node-status[data-phase=computing]:not([data-reason])")
                .then_some(())
        });
        stops(&browser);
    });
    let body = browser.script("return document.body.textContent", &json!([]));
    let text = body.as_str().expect("a text");
    assert!(!text.contains(TOO_LONG), "its limit ended it, not Stop");
}

#[test]
fn the_page_answers_while_a_guest_never_ends_which_is_killed_and_told() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    let _ = browser.script(COUNTS_TURNS, &json!([]));
    cluster.while_paused(&["ann"], |cluster| {
        let _ = endless_job(cluster, "5");
        let told = "return document.querySelector('#last-unable')?.textContent ?? ''";
        browser.until("the guest's end is told", |browser| {
            browser.string(told).contains(TOO_LONG).then_some(())
        });
    });
    // There are none if the page waited for the guest.
    let turns = browser.script("return testTurns", &json!([]));
    let turns = turns.as_u64().expect("a number");
    assert!(turns > ANSWERS, "the page answered only {turns} times");
    browser.until_connected();
}

#[test]
fn pause_takes_nothing_start_goes_on_and_finish_ends_with_the_last_task() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    browser.click("#pause");
    browser.until_reason("paused.user");
    browser.assert_state_is_in_order("home-paused");
    cluster.text_file(250_000);
    let _ = cluster.count_words("lines:2KiB", &[]);
    assert_eq!(browser.verified(), 0, "nothing is taken while it is paused");
    browser.click("#start");
    browser.until("it computes again", |browser| {
        (browser.verified() > 0).then_some(())
    });
    browser.click("#finish");
    browser.until_reason("off.user");
    assert!(browser.number("#rejected") == 0 && browser.verified() > 0);
    browser.until("no worker is left", |browser| {
        browser.workers().is_empty().then_some(())
    });
    browser.assert_state_is_in_order("home-stopped");
}

#[test]
fn who_pauses_finishes_and_reloads_again_and_again_goes_on_with_the_same_job() {
    let mut cluster = Cluster::start(&[]);
    // Two others would compute at full speed for as long as the test lasts.
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    // More tasks than the test can see the end of.
    let job = cluster.submit(&[
        "--program",
        "primes",
        "--range",
        "0..500000000000",
        "--chunk",
        "50000000",
    ]);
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
