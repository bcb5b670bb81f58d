//! A volunteer on an unplugged phone, who joins a team and comes back the next day.

use super::super::home::public_picture;
use super::super::machine::{BATTERY, PHONE};
use super::{WAKE_LOCKS, until_wake_locks, value};
use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Taps Start, and then Stop as soon as it appears. All events are made first, so their times are
/// those of a double tap even on a slow machine.
const DOUBLE_TAP: &str = "const done = arguments[0];
    const [first, second] = [1, 2].map(() => [
        new PointerEvent('pointerdown', {bubbles: true, pointerType: 'touch'}),
        new MouseEvent('click', {bubbles: true, detail: 1}),
    ]);
    const tap = (id, events) => events.forEach(event => document.getElementById(id).dispatchEvent(event));
    new MutationObserver((_, observer) => {
        if (!document.getElementById('stop')) return;
        observer.disconnect();
        tap('stop', second);
        done();
    }).observe(document.body, {childList: true, subtree: true});
    tap('start', first)";

#[test]
fn a_phone_computes_on_battery_and_finds_its_work_again() {
    let mut cluster = Cluster::start(&[]);
    let url = cluster.url();
    cluster.text_file(1_000);
    let private = cluster.count_words("lines:2KiB", &[]);
    let picture = public_picture(&cluster);
    let browser = Browser::start();
    for script in [PHONE, BATTERY, WAKE_LOCKS] {
        browser.before_every_page(script);
    }
    browser.open(&format!("{url}/me"));
    browser.fill("#team-name", "Class 8b");
    browser.click("#found-team");
    browser.until_has("#is-member");
    browser.until_text("#team-members", "1");
    browser.click("#ranked");
    let team = value(&browser, "#team-link");

    browser.set_width(375);
    browser.open(&format!("{url}/?phone"));
    browser.until_has(".hero #node-name");
    browser.fill("#node-name", "Theo");
    browser.click("#save-name");
    browser.until_text("#name-state", "when you press Start");
    browser.click("#only-public");
    until_wake_locks(&browser, 0);
    browser.click("#start");
    browser.until_reason("paused.battery");
    cluster.until("the server knows why", |cluster| {
        cluster
            .status()
            .filter(|status| status.nodes.on_battery == 1)
    });
    browser.assert_state_is_in_order("phone-on-battery-en");
    browser.click("#battery-this-time");
    browser.until_text("#node-status", "Others now have to confirm");
    until_wake_locks(&browser, 1);
    browser.until_text("#name-state", "Saved");
    cluster.add_volunteers(&["ann"]);
    let _ = cluster.result(&picture);
    browser.until("all its votes are verified", |browser| {
        (browser.verified() == 8).then_some(())
    });
    assert_eq!(cluster.decided(&private), 0, "it helps only public jobs");
    sees_picture_and_thanks_first(&browser);
    let credit = browser.credit();
    browser.click("#stop");
    until_wake_locks(&browser, 0);
    browser.until_has("#start");
    let _ = browser.script_async(DOUBLE_TAP, &json!([]));
    browser.until_reason("paused.battery");
    browser.click("#battery-this-time");
    browser.until_connected();

    browser.set_width(1280);
    browser.open(&format!("{url}/me"));
    browser.until_text("h1", "Theo");
    browser.until_text("#own-results", "8");
    browser.until_has(&format!("#own-credit[data-fuel='{credit}']"));
    browser.until_text("#helped-jobs", "You computed 8 results");
    browser.until_has("#helped-jobs .own-picture");
    assert_eq!(browser.count("#receipt-list tbody tr"), 8);
    browser.until_no_worker_runs();
    browser.assert_is_in_order_in_both_languages("me");
    browser.click("#to-certificate a");
    browser.click("#count-votes");
    browser.until_text("#certified-results", "8");
    browser.until_text("#certified-hours", " s");
    browser.until_text("#certificate", "Theo");
    browser.until_text("#certified-titles", "Our class draws a fractal: 8 results");
    browser.until_has("#certificate .qr path[d^=M]");
    browser.assert_is_in_order_in_both_languages("certificate");

    browser.open(&team);
    browser.until_text("#ranking", "1. Theo");
    assert_eq!(
        (
            browser.number("#team-members"),
            browser.number("#team-results")
        ),
        (1, 8)
    );
    browser.until_text("main", "verified after joining");
    browser.assert_is_in_order_in_both_languages("team");
    browser.click("#join-team");
    browser.until("it has left", |browser| {
        (browser.text("#team-members")? == "0").then_some(())
    });
}

fn sees_picture_and_thanks_first(browser: &Browser) {
    /// Height of a small phone's screen, CSS pixels.
    const SCREEN: f64 = 667.0;
    browser.set_width(375);
    browser.until_text(
        "#thanks",
        "Done: you drew 8 parts of “Our class draws a fractal”",
    );
    let bottom =
        "return document.querySelector(arguments[0]).getBoundingClientRect().bottom + scrollY";
    let [picture, thanks, stop] = ["#public-job .picture", "#thanks", "#stop"].map(|css| {
        browser
            .script(bottom, &json!([css]))
            .as_f64()
            .expect("a number")
    });
    assert!(
        picture < thanks && thanks < stop.min(SCREEN),
        "{picture} {thanks} {stop}"
    );
}
