//! A teacher who rehearses a lesson, and then shows it on a projector.

use super::super::machine::BATTERY;
use super::{WAKE_LOCKS, until_wake_locks, value};
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_rehearsal_does_not_take_the_lesson_away_and_the_projector_says_why_it_waits() {
    let address = "https://hands.example.org";
    let mut cluster = Cluster::start(&[
        "--public-url",
        address,
        "--submitters",
        "open",
        "--join-work",
        "0",
    ]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    let teacher = Browser::start();
    teacher.before_every_page(WAKE_LOCKS);
    teacher.open(&format!("{}/jobs/new?example=fractal", cluster.url()));
    teacher.until_has("#picture-preview");
    teacher.fill("#job-title", "Our fractal");
    teacher.click("#shown-result");
    teacher.opens_all_details();
    for (field, value) in [
        ("#arg-width", "96"),
        ("#arg-height", "64"),
        ("#arg-tiles", "3"),
    ] {
        teacher.fill(field, value);
    }
    teacher.until_text("#task-count", "9 tasks");
    teacher.until_has("#drawn-anew");
    teacher.assert_state_is_in_order("teacher-form-en");
    let rehearsal = teacher.agrees_and_submits();
    let picture = teacher.result_as(&rehearsal, "png");
    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");

    let pupil = Browser::start();
    pupil.before_every_page(BATTERY);
    pupil.open(&cluster.url());
    pupil.click("#start");
    pupil.until_reason("paused.battery");
    teacher.click("#duplicate");
    teacher.until_text("#supply", "1 volunteer is paused, on battery");
    let lesson = teacher.agrees_and_submits();
    teacher.press("Big screen");
    teacher.until_text("#screen-count", "9");
    teacher.reload();
    teacher.until_text("#waiting", "1 volunteer is paused, on battery");
    teacher.until("a wake lock is refused without a click", |teacher| {
        (teacher.string("return String(refusedLocks)") != "0").then_some(())
    });
    teacher.click("#screen-count");
    until_wake_locks(&teacher, 1);
    teacher.assert_state_is_in_order("teacher-waiting-en");

    pupil.click("#battery-this-time");
    pupil.until_text("#node-status", "Others now have to confirm");
    assert!(value(&pupil, "#pass-on").starts_with(&format!("{address}/?job=")));
    pupil.assert_state_is_in_order("first-pupil-en");
    cluster.volunteer("eve", &["--name", "Eve"]);
    teacher.until_text("#screen-names", "Eve");
    teacher.press("Back to the job");
    until_wake_locks(&teacher, 0);
    assert!(teacher.result_as(&lesson, "png") == picture);
    assert!(pupil.verified() > 0, "the class has computed it");
}
