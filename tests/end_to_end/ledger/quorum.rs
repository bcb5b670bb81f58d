//! Three storage nodes in processes of their own. Two are a quorum.

use crate::jobs::staged::store_all_but_first_task;
use shared::api::jobs::{JobState, WaitingReason};
use tests::cluster::Cluster;
use tests::storage_nodes::StorageNodes;

fn cluster() -> (Cluster, StorageNodes) {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(50_000);
    (cluster, nodes)
}

fn is_right(cluster: &Cluster, job: &str) {
    cluster.assert_wordcount(job);
    assert_eq!(cluster.job(job).state, JobState::Complete);
}

#[test]
fn any_one_storage_node_may_be_killed_and_jobs_go_on() {
    let (cluster, mut nodes) = cluster();
    for name in ["s1", "s2", "s3"] {
        nodes.kill(name);
        let job = cluster.count_words("lines:24KiB", &[]);
        is_right(&cluster, &job);
        nodes.start_again(&cluster.user, name);
    }
}

#[test]
fn without_a_quorum_results_wait_and_nothing_is_lost_when_it_is_back() {
    let (mut cluster, mut nodes) = cluster();
    let first = cluster.count_words("lines:24KiB", &[]);
    is_right(&cluster, &first);
    cluster.kill_volunteer("bob");
    let second = cluster.count_words("lines:4KiB", &[]);
    store_all_but_first_task(&mut cluster, "sue", &second);
    nodes.kill("s1");
    nodes.kill("s3");
    // The last task is decided without a quorum.
    cluster.kill_volunteer("sue");
    cluster.volunteer("bob", &[]);
    let stored = cluster.until("it waits for the quorum", |cluster| {
        let job = cluster.job(&second);
        let late = WaitingReason::storage_quorum(true);
        (job.waiting == Some(late)).then_some(job.tasks.stored)
    });
    assert_eq!(cluster.job(&second).state, JobState::Running);
    cluster.restart_server();
    assert_eq!(cluster.job(&second).tasks.stored, stored);
    nodes.start_again(&cluster.user, "s3");
    is_right(&cluster, &second);
    nodes.kill("s2");
    nodes.start_again(&cluster.user, "s1");
    let third = cluster.count_words("lines:24KiB", &[]);
    is_right(&cluster, &third);
}

#[test]
fn certificates_from_before_a_crash_follow_their_job_onto_the_ledger_and_no_task_runs_again() {
    let (mut cluster, mut nodes) = cluster();
    nodes.kill("s1");
    nodes.kill("s3");
    let job = cluster.count_words("lines:24KiB", &[]);
    let decided = cluster.until("all tasks are decided", |cluster| {
        let job = cluster.job(&job);
        (job.tasks.accepted == job.task_count).then_some(job)
    });
    assert_eq!(
        (decided.state, decided.tasks.stored),
        (JobState::Running, 0)
    );

    cluster.kill_server();
    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");
    nodes.start_again(&cluster.user, "s1");
    cluster.start_server();
    is_right(&cluster, &job);

    let kinds = cluster.entries().map(|entry| entry.kind);
    let kinds = kinds.filter(|kind| ["Job", "Cert", "Done"].contains(&kind.as_str()));
    let mut expected = vec!["Job"];
    expected.extend((0..decided.task_count).map(|_| "Cert"));
    expected.push("Done");
    assert_eq!(kinds.collect::<Vec<_>>(), expected);
}

#[test]
fn a_storage_node_that_was_away_is_brought_up_to_date() {
    let (cluster, mut nodes) = cluster();
    let first = cluster.count_words("lines:24KiB", &[]);
    is_right(&cluster, &first);
    nodes.kill("s1");
    let second = cluster.count_words("lines:8KiB", &[]);
    is_right(&cluster, &second);
    nodes.start_again(&cluster.user, "s1");
    nodes.kill("s2");
    // The quorum is s1 and s3 now: nothing is stored before s1 has what it missed.
    let third = cluster.count_words("lines:16KiB", &[]);
    is_right(&cluster, &third);
}
