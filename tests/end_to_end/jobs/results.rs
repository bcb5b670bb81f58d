//! Honest volunteers: the result equals that of a local run, for every split and when volunteers
//! leave.

use super::staged::store_all_but_first_task;
use tests::cluster::Cluster;

#[test]
fn a_job_gives_what_a_local_run_gives_however_its_input_is_split() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 450_000);
    let expected = cluster.local("wordcount", "input.txt");
    // 200 KiB chunks travel as blobs, and their outputs are asked for after the tally.
    for split in ["lines:16KiB", "lines:200KiB", "files"] {
        let job = cluster.count_words(split, &[]);
        assert_eq!(cluster.result(&job), expected, "{split}");
        let view = cluster.job(&job);
        if view.task_count < 20 {
            let all_seats = 3 * u64::from(view.task_count);
            assert_eq!((view.votes, view.dissent), (all_seats, 0), "{split}");
        } else {
            cluster.two_votes_were_enough(&job);
        }
    }
}

#[test]
fn a_volunteer_that_is_killed_in_the_middle_changes_nothing() {
    let mut cluster = Cluster::start_with_volunteers(&["ann"], 20_000);
    let job = cluster.count_words("lines:4KiB", &[]);
    store_all_but_first_task(&mut cluster, "eve", &job);
    cluster.kill_volunteer("eve");
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&job);
}

#[test]
fn a_submitter_that_went_away_gets_the_result_with_the_same_key_elsewhere() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    let expected = cluster.local("wordcount", "input.txt");
    let key = cluster.user.data().join("submitter.key");
    let kept = cluster.user.home().join("kept.key");
    std::fs::rename(key, &kept).unwrap();
    let stranger = cluster.run(&["job", "results", &job, "--wait"]);
    assert_eq!(
        stranger.code, 3,
        "another key does not see the job: {}",
        stranger.stderr
    );
    let args = [
        "job",
        "results",
        &job,
        "--wait",
        "--key",
        "kept.key",
        "--data",
        "elsewhere",
    ];
    let _ = cluster
        .run(&[&args[..], &["--output", "again"]].concat())
        .ended(0);
    assert_eq!(cluster.user.read("again"), expected);
}
