//! A job's page merges the outputs of its corrections, and gives one verdict for all.

use crate::jobs::campaign::publish;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

const HONEST: [&str; 2] = ["ann", "bob"];
const RESULT: &[u8] = b"6 7\n7 8\n8 9\n";

/// A job whose second task has failed, and for which a corrected program is published.
fn failed_job() -> (Cluster, String) {
    let mut cluster = Cluster::start(&[]);
    cluster.until_results_are_shared();
    publish(&cluster, "1.0.0");
    cluster.add_volunteers(&HONEST);
    let job = cluster.submit(&words("--program unit --chunk 1 --no-trial --range 6..9"));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    publish(&cluster, "1.0.1");
    for name in HONEST {
        cluster.kill_volunteer(name);
    }
    (cluster, job)
}

#[test]
fn the_result_on_a_page_becomes_whole_with_a_correction() {
    let (mut cluster, job) = failed_job();
    cluster.submit(&["--rerun", &job, "--program", "unit"]);
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#corrections", "not finished yet");
    assert!(browser.has("#failures") && !browser.has("#result-ready"));

    cluster.add_volunteers(&HONEST);
    browser.until_text("#corrections", "adds the output of 1 task");
    assert_eq!(browser.result_as(&job, "txt"), RESULT);
    browser.until_text("#signatures", "3 of 3 tasks");
    assert!(!browser.has("#failures"));
    browser.assert_is_in_order_in_both_languages("job-corrected");
    browser.opens_until_text("#results-line", "--with-corrections");

    browser.press("unit@1.0.1");
    browser.until_text("#corrects", "This job is a correction");
}

#[test]
fn a_visitor_gets_a_correction_only_once_its_owner_shows_it() {
    let (mut cluster, job) = failed_job();
    cluster.add_volunteers(&HONEST);
    let correction = cluster.submit(&["--rerun", &job, "--program", "unit"]);
    cluster.until("the correction ends", |cluster| {
        cluster.job(&correction).ended_at_ms
    });
    let show = |job: &str| {
        let share = format!("job publish {job} --show result --title Units");
        let _ = cluster.run(&words(&share)).ended(0);
    };

    show(&job);
    let (status, view) = cluster.get(&format!("/api/v1/jobs/{job}")).unwrap();
    let view = String::from_utf8_lossy(&view);
    assert!(status == 200 && !view.contains(&correction), "{view}");

    show(&correction);
    let visitor = Browser::start_at(&format!("{}/jobs/{job}", cluster.url()));
    visitor.until_text("#corrections", "adds the output of 1 task");
    assert_eq!(visitor.result_as(&job, "txt"), RESULT);
}

#[test]
fn a_page_withholds_a_wrong_correction_until_it_is_repaired() {
    let (mut cluster, job) = failed_job();
    let liars = ["eve", "mallory"];
    cluster.add_volunteers_with(&liars, &["--misbehave", "wrong-output"]);
    let correction = cluster.submit(&["--rerun", &job, "--program", "unit"]);
    cluster.until("the correction ends", |cluster| {
        cluster.job(&correction).ended_at_ms
    });
    for name in liars {
        cluster.kill_volunteer(name);
    }

    let browser = Browser::start();
    browser.watches_for("#result-ready");
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#corrections", "Known to be wrong");
    cluster.until("the page's appeal is decided", |cluster| {
        (cluster.job(&correction).verdict().evidence.void == 1).then_some(())
    });
    assert!(!browser.has_had("#result-ready"));
    browser.assert_is_in_order_in_both_languages("job-wrong-correction");

    cluster.add_volunteers(&HONEST);
    assert_eq!(browser.result_as(&job, "txt"), RESULT);
}
