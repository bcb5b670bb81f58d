//! Too few volunteers: the job says what it waits for, and continues by itself when they join.

use crate::jobs::staged::hold_first_task;
use shared::api::jobs::{JobState, WaitingReason};
use shared::vote::cert::Relaxed;
use tests::cluster::Cluster;

const SPLIT: &str = "lines:16KiB";
const ONE_OF_TWO: WaitingReason = WaitingReason::TooFewVolunteers {
    eligible: 1,
    needed: 2,
    lacking: None,
    timed_out: false,
    policy: None,
    has_lone_votes: false,
};

#[test]
fn a_job_with_fewer_volunteers_than_a_majority_says_so_and_goes_on_when_another_comes() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.text_file(60_000);
    let job = cluster.count_words(SPLIT, &[]);
    cluster.until("it says what it waits for", |cluster| {
        (cluster.job(&job).waiting == Some(ONE_OF_TWO)).then_some(())
    });
    let url = cluster.url();
    let list = cluster.user.run(&["job", "list", "--url", &url]).ended(0);
    let list = list.text();
    assert!(list.contains(&ONE_OF_TWO.to_string()), "{list}");
    cluster.until("everybody can see that a job waits", |cluster| {
        (cluster.status()?.waiting.len() == 1).then_some(())
    });
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.job(&job).state, JobState::Complete);
}

#[test]
fn no_time_is_promised_while_too_few_volunteers_are_there() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    // An estimate needs ten decided tasks.
    let range = ["--range", "0..12000", "--chunk", "1000"];
    let job = cluster.submit(&[&["--program", "primes"][..], &range].concat());
    hold_first_task(&mut cluster, "bob", &job);
    cluster.until("a time is estimated", |cluster| {
        cluster.job(&job).seconds_left
    });
    let shown = cluster.run(&["job", "show", &job]).ended(0).json();
    let line = shown["time_line"].as_str().unwrap();
    assert!(
        line.contains(" answering; ") && line.contains(" s left"),
        "{line}"
    );
    cluster.kill_volunteer("bob");
    let waiting = cluster.until("the job waits for volunteers", |cluster| {
        let view = cluster.job(&job);
        matches!(view.waiting, Some(WaitingReason::TooFewVolunteers { .. })).then_some(view)
    });
    assert_eq!(waiting.seconds_left, None);
    assert_eq!(
        waiting.activity.unwrap().line(),
        waiting.waiting.unwrap().to_string()
    );
}

/// A job for two new volunteers of one network.
fn job_for_neighbours(diversity: &str) -> (Cluster, String) {
    let mut cluster = Cluster::start(&["--diversity", diversity]);
    cluster.volunteer_at("ann", "127.0.9.1", &[]);
    cluster.volunteer_at("bob", "127.0.9.2", &[]);
    cluster.text_file(60_000);
    let job = cluster.count_words(SPLIT, &[]);
    (cluster, job)
}

#[test]
fn under_auto_new_volunteers_of_one_network_compute_and_every_certificate_says_what_was_relaxed() {
    let (cluster, job) = job_for_neighbours("auto");
    cluster.assert_wordcount(&job);
    let relaxed = Relaxed::NETWORK.with(Relaxed::UNPROVEN);
    let certs = cluster.certs();
    assert!(!certs.is_empty() && certs.iter().all(|cert| cert.relaxed == relaxed));
}

#[test]
fn under_strict_they_wait_and_the_job_says_for_whom() {
    let (cluster, job) = job_for_neighbours("strict");
    cluster.until("it waits for other networks or proven nodes", |cluster| {
        let waiting = cluster.job(&job).waiting;
        let is_strict = matches!(
            waiting,
            Some(WaitingReason::TooFewNetworks { .. } | WaitingReason::TooFewProven { .. })
        );
        is_strict.then_some(())
    });
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    cluster.until("the job is cancelled", |cluster| {
        (cluster.job(&job).state == JobState::Cancelled).then_some(())
    });
}

#[test]
fn a_job_that_too_few_can_take_names_the_flag_with_which_a_volunteer_takes_it() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("brief", &["--max-wall", "599"]);
    cluster.text_file(2_000);
    let job = cluster.count_words(SPLIT, &["--limit", "wall=600"]);
    cluster.until("it says what is lacking", |cluster| {
        cluster.job(&job).waiting?.lacking()
    });
    let url = cluster.url();
    let list = cluster.user.run(&["job", "list", "--url", &url]).ended(0);
    let list = list.text();
    assert!(
        list.contains("`manyhands volunteer --max-wall 600`"),
        "{list}"
    );
    cluster.volunteer("bob", &["--max-wall", "600"]);
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.node("brief").unwrap().record.assigned, 0);
}

#[test]
fn a_volunteer_gets_no_job_whose_files_exceed_its_download_limit_or_its_disk() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("metered", &["--max-download", "4"]);
    // The smallest disk. Of it, 4 MiB are reserved for the list of the files.
    cluster.volunteer("cramped", &["--disk", "8"]);
    cluster.until_results_are_shared();
    cluster.text_file(200);
    cluster.user.file("model.bin", vec![7_u8; (4 << 20) + 1]);
    let job = cluster.count_words(SPLIT, &["--files", "model.bin"]);
    let files_mib = cluster.until("it says that room for files is lacking", |cluster| {
        cluster.job(&job).waiting?.lacking()?.files_mib
    });
    assert_eq!(files_mib, 5);
    cluster.volunteer("bob", &["--max-download", "16", "--disk", "9"]);
    cluster.assert_wordcount(&job);
    for name in ["metered", "cramped"] {
        assert_eq!(cluster.node(name).unwrap().record.assigned, 0, "{name}");
    }
}

#[test]
fn a_volunteer_never_computes_for_its_owner() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(60_000);
    let _ = cluster.user.run(&["key", "show"]).ended(0);
    let own = cluster.user.data().join("submitter.key");
    cluster.volunteer("ann", &[]);
    cluster.volunteer("mine", &["--owner-key", own.to_str().unwrap()]);
    let job = cluster.count_words(SPLIT, &[]);
    cluster.until("its own volunteer does not count", |cluster| {
        (cluster.job(&job).waiting == Some(ONE_OF_TWO)).then_some(())
    });
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.node("mine").unwrap().record.assigned, 0);
}
