//! What a browser has recomputed: it keeps differences, and shows the shield only for a sample.

use super::deleted::{stored, until_forgotten};
use super::results::owner_of;
use super::volunteers::NO_REFEREE;
use shared::ids::Digest;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

const SHIELD: &str = ".proof.shielded";
/// A part of every stored difference.
const FINDING: &str = r#""computed":{"#;
const LIARS: [&str; 2] = ["eve", "mallory"];

/// Runs a job with a task for each of so many lines.
fn finished_job(cluster: &Cluster, lines: u32, flags: &str) -> String {
    let lines: Vec<_> = (0..lines).map(|line| format!("whale {line}\n")).collect();
    cluster.user.file("input.txt", lines.concat());
    let job = cluster.count_words("lines:count=1", &words(flags));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    job
}

#[test]
fn the_owners_browser_keeps_a_difference_repeats_its_appeal_and_forgets_a_deleted_job() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-output"]);
    let job = finished_job(&cluster, 1, "--title Whales");
    // The first visit cannot appeal, and the second one cannot recompute.
    let is_first_visit = Arc::new(AtomicBool::new(true));
    let is_first = Arc::clone(&is_first_visit);
    let input = Digest::of(b"whale 0\n").to_string();
    let url = between(&cluster, move |asked| {
        let missing = if is_first.load(Ordering::Relaxed) {
            "/appeals"
        } else {
            &input
        };
        if asked.contains(missing) {
            Deed::Missing
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("Failed to load resource");
    browser.open_job(&format!("{url}/jobs/{job}"), &cluster.user);
    browser.until_text("#doubt", "did not accept the request");
    assert!(!cluster.job(&job).verdict().is_doubted());

    is_first_visit.store(false, Ordering::Relaxed);
    browser.watches_for("#download");
    browser.reload();
    browser.until_text("#repair", "not set up to run disputed tasks");
    assert!(cluster.job(&job).verdict().is_wrong());
    assert!(!browser.has_had("#download"));

    assert_eq!(stored(&browser, FINDING).len(), 1);
    browser.go("about:blank");
    let _ = cluster.run(&["job", "delete", &job]).ended(0);
    browser.open(&format!("{url}/jobs"));
    until_forgotten(&browser, FINDING);
}

#[test]
fn a_visitor_gets_no_shield_and_one_with_inputs_keeps_a_difference_until_the_link_ends() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-fuel"]);
    let job = finished_job(&cluster, 1, "--title Whales --show result");
    let share = |flags: &str| {
        let line = format!("job share {job} {flags}");
        cluster.run(&words(&line)).ended(0).json()
    };
    let visitor = Browser::start();
    visitor.expect_on_console("Failed to load resource");
    visitor.watches_for(SHIELD);
    visitor.open(&format!("{}/jobs/{job}", cluster.url()));
    visitor.until_has("#download");
    visitor.until_text("#signatures", "Only signatures and the ledger were checked");
    let page = visitor.until_any_text("main").to_lowercase();
    assert!(!page.contains("verified"), "{page}");
    assert!(!visitor.has_had(SHIELD));
    visitor.assert_is_in_order_in_both_languages("job-only-signatures");

    let shared = share("--inputs link --yes");
    let link = shared["url"].as_str().unwrap();
    visitor.go("about:blank");
    visitor.open(link);
    visitor.until_text("#repair", "Tell the person who posted the job");
    // The public page recomputes nothing.
    visitor.go("about:blank");
    visitor.open(&format!("{}/jobs/{job}", cluster.url()));
    visitor.until_text("#doubt", "than the volunteers: 0.");
    visitor.until_has("#show-anyway");
    assert!(!visitor.has("#download"));

    visitor.go("about:blank");
    share("--take-back");
    let _ = cluster
        .run(&["job", "publish", &job, "--show", "nothing"])
        .ended(0);
    visitor.open(link);
    until_forgotten(&visitor, FINDING);
}

#[test]
fn a_sample_that_runs_out_of_time_says_so_and_goes_on_after_a_click() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    // The sample has two tasks. The input of the second one arrives only when it is asked for again.
    let job = finished_job(&cluster, 21, "--title Whales");
    let inputs: Vec<_> = (0..21)
        .map(|line| Digest::of(format!("whale {line}\n").as_bytes()).to_string())
        .collect();
    let downloads = AtomicU32::new(0);
    let url = between(&cluster, move |asked| {
        let is_input = inputs.iter().any(|input| asked.contains(input));
        if is_input && downloads.fetch_add(1, Ordering::Relaxed) == 1 {
            Deed::Stalled
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.watches_for("main:has(#recomputing) .shielded");
    browser.open_job(&format!("{url}/jobs/{job}"), &cluster.user);
    browser.until_text("#sample-unfinished", "Time ran out before the sample");
    browser.until_has("#download");
    browser.assert_is_in_order_in_both_languages("job-sample-timed-out");

    browser.click("#continue-sample");
    browser.until_text("#recomputed", "Recomputed 2 of 21 tasks");
    browser.until_has(SHIELD);
    browser.until_has("#download");
    assert!(!browser.has("#continue-sample"));
    assert!(!browser.has_had("main:has(#recomputing) .shielded"));
}

#[test]
fn a_job_whose_only_task_has_failed_claims_no_sampled_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let job = finished_job(&cluster, 1, "--limit fuel=10 --no-trial");
    let browser = owner_of(&cluster, &job);
    browser.until_text("#recomputed", "failed here in the same way");
    browser.until_text("#verdict", "No task has produced a result.");
    assert!(!browser.has(SHIELD) && !browser.has("#signatures"));
    browser.assert_is_in_order_in_both_languages("job-no-result");
}
