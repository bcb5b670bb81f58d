//! Effects of the browser and the machine on a node, and what the user is told.

use super::stopping::{LONGEST_WALL, endless_job, until_guest_runs};
use serde_json::json;
use std::time::{Duration, Instant};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Longer than a delay that the node ignores.
const FREEZE: Duration = Duration::from_secs(7);

/// A battery that the test can plug in.
pub(super) const BATTERY: &str =
    "const battery = Object.assign(new EventTarget(), {charging: false, onchargingchange: null});
    navigator.getBattery = () => Promise.resolve(battery);
    window.plug = is => { battery.charging = is; battery.onchargingchange?.(); }";

/// Makes the browser a phone on pages that are loaded with `?phone`.
pub(super) const PHONE: &str =
    "if (location.search === '?phone') Object.defineProperty(navigator, 'userAgent',
    {value: navigator.userAgent.replace('Safari', 'Mobile Safari')})";

/// Shows another page without loading it, so that the node stays connected.
const NAVIGATE: &str =
    "history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))";

fn icon(browser: &Browser) -> String {
    browser.string("return document.querySelector('link[rel=icon]').href")
}

#[test]
fn on_battery_the_node_pauses_and_says_so_until_it_is_plugged_in_or_told_otherwise() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.before_every_page(BATTERY);
    browser.open(&cluster.url());
    let icon_before = icon(&browser);
    browser.click("#start");
    browser.until_reason("paused.battery");
    browser.until("the title tells it", |browser| {
        browser.title().starts_with('❚').then_some(())
    });
    browser.until("the icon tells it, too", |browser| {
        (icon(browser) != icon_before).then_some(())
    });

    browser.click("#on-battery");
    browser.until_connected();
    browser.click("#on-battery");
    browser.until_reason("paused.battery");
    let _ = browser.script("window.plug(true)", &json!([]));
    browser.until_connected();
    let _ = browser.script("window.plug(false)", &json!([]));
    browser.until_reason("paused.battery");
}

#[test]
fn the_page_holds_the_lock_against_freezing_only_while_it_volunteers() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let until_held = |is_wanted: bool| {
        let is_held = "return navigator.locks.query()
            .then(({held}) => held.some(lock => lock.name === 'manyhands-awake'))";
        browser.until(&format!("the lock is held: {is_wanted}"), |browser| {
            (browser.script(is_held, &json!([])) == is_wanted).then_some(())
        });
    };
    until_held(true);

    browser.click("#pause");
    until_held(false);

    browser.click("#start");
    until_held(true);

    browser.click("#stop");
    until_held(false);
}

#[test]
fn a_node_that_the_browser_froze_says_so_and_computes_on() {
    let mut cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.expect_on_console("Page entered Back-Forward Cache");
    browser.volunteers(&cluster.url());
    browser.set_frozen(true);
    let began = Instant::now();
    cluster.until("it was frozen for long enough", |_| {
        (began.elapsed() >= FREEZE).then_some(())
    });
    browser.set_frozen(false);
    browser.until_reason("frozen.by_browser");
    // With only one other volunteer, each task needs the browser's vote.
    cluster.volunteer("ann", &[]);
    cluster.text_file(5_000);
    let job = cluster.count_words("lines:2KiB", &[]);
    cluster.assert_wordcount(&job);
    browser.until_a_task_is_verified();
}

#[test]
fn a_page_that_goes_away_returns_its_seats_at_once() {
    let mut cluster = Cluster::start(&["--lease", "300"]);
    let browser = Browser::start_volunteering(&cluster.url());
    cluster.volunteer("ann", &[]);
    let _ = endless_job(&cluster, LONGEST_WALL);
    until_guest_runs(&browser);
    let key = browser.node_key();
    let node = cluster.node_of_key(key).expect("the node is known");
    assert_eq!((node.running, node.record.returned), (1, 0));
    browser.go("about:blank");
    // The end of the guest's time would count as `unable`, and that of the lease as `expired`.
    let record = cluster.until("it has returned its seat", |cluster| {
        let node = cluster.node_of_key(key)?;
        (node.running == 0 && node.record.returned > 0).then_some(node.record)
    });
    assert_eq!((record.returned, record.unable, record.expired), (1, 0, 0));
    cluster.volunteer("bob", &[]);
    cluster.until("somebody else has its seat", |cluster| {
        let bob = cluster.node("bob").expect("bob is known");
        (bob.running == 1).then_some(())
    });
}

#[test]
fn a_page_that_the_browser_kept_and_shows_again_goes_on_as_the_user_left_it() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let key = browser.node_key();
    // Browsers keep a page in memory only if there is room. So the test sends the events of such a
    // page itself.
    let happens = |name: &str| {
        let happens = "dispatchEvent(new PageTransitionEvent(arguments[0], {persisted: true}))";
        let _ = browser.script(happens, &json!([name]));
    };
    happens("pagehide");
    browser.until_no_worker_runs();
    happens("pageshow");
    browser.until_connected();
    assert_eq!(browser.node_key(), key);
    browser.click("#pause");
    browser.until_reason("paused.user");
    happens("pagehide");
    happens("pageshow");
    browser.until_reason("paused.user");
}

#[test]
fn outside_the_chosen_hours_and_over_the_data_of_the_day_the_node_pauses() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    // Hours that begin later, by the browser's clock.
    let choose = "const field = document.querySelector(arguments[0]), hour = (new Date().getHours() + arguments[1]) % 24;
        field.value = `${String(hour).padStart(2, '0')}:00`;
        field.dispatchEvent(new Event('change', {bubbles: true}))";
    browser.click("#at-hours");
    let _ = browser.act(choose, &json!(["#hours-from", 2]));
    let _ = browser.act(choose, &json!(["#hours-to", 3]));
    browser.click("#start");
    browser.until_reason("paused.hours");
    browser.reload();
    browser.click("#start");
    browser.until_reason("paused.hours");
    browser.click("#at-hours");
    browser.until_connected();

    // The page remembers how much data earlier sessions of the day transferred.
    let moved = "const now = new Date(), two = n => String(n).padStart(2, '0');
        localStorage.setItem('manyhands.data', `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())} ${(100 << 20) - 100}`)";
    let _ = browser.script(moved, &json!([]));
    browser.reload();
    browser.choose("#data-cap", "100");
    browser.click("#start");
    browser.until_reason("paused.data_cap");
    browser.choose("#data-cap", "500");
    browser.until_connected();
}

#[test]
fn a_long_task_goes_to_no_phone_and_only_to_a_computer_that_takes_large_tasks() {
    let mut cluster = Cluster::start(&[]);
    // With only one other volunteer, the task needs the browser's vote.
    cluster.add_interpreting_volunteers(&["ann"]);
    cluster.text_file(200);
    let long = ["--limit", "wall=600", "--title", "T", "--show", "progress"];
    let job = cluster.count_words("lines:2KiB", &long);
    let browser = Browser::start();
    let gets_no_task = || {
        browser.click("#start");
        browser.until_connected();
        let key = browser.node_key();
        let _ = browser.act(NAVIGATE, &json!([format!("/jobs/{job}")]));
        browser.until_text("#waiting", "do not accept tasks of up to 600 s");
        browser.until_text("#waiting", "manyhands volunteer --max-wall 600");
        let node = cluster.node_of_key(key).expect("the node is known");
        assert_eq!(node.record.assigned, 0);
        let _ = browser.act(NAVIGATE, &json!(["/"]));
        browser.click("#stop");
        cluster.until_connected(1);
    };

    browser.before_every_page(PHONE);
    browser.open(&format!("{}/?phone", cluster.url()));
    gets_no_task();
    assert!(browser.has("#on-battery") && !browser.has("#large-tasks"));

    // On a computer the box is ticked at first.
    browser.open(&cluster.url());
    browser.click("#large-tasks:checked");
    gets_no_task();

    browser.click("#large-tasks:not(:checked)");
    browser.click("#start");
    cluster.assert_wordcount(&job);
}
