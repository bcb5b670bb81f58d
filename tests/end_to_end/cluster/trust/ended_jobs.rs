//! Liars in jobs that were cancelled, deleted or stopped.

use super::scene::{LIARS, LYING, assert_verified, cluster_with_liars, post, results, voids};
use shared::api::doubts::Obstacle;
use shared::api::jobs::JobState;
use shared::api::verdict::Remedy;
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::hard_working;

/// A finished job of the liars that runs again, because the referee has contradicted one result.
fn being_repaired(cluster: &Cluster) -> String {
    // A range needs no stored inputs, which a rebuilt database may lack.
    cluster.user.file("copy.wasm", hard_working());
    let job = "--program copy.wasm --range 0..2 --chunk 1 --no-trial";
    let job = cluster.submit(&words(job));
    let _ = cluster.voted_result(&job);

    let appeal = ["job", "results", &job, "--recompute=1", "--output=result"];
    let _ = cluster.run(&appeal).ended(7);
    cluster.until("the job runs again", |cluster| {
        let view = cluster.job(&job);
        (voids(cluster) == 1 && !view.state.has_ended()).then_some(())
    });
    job
}

fn until_ended(cluster: &Cluster, job: &str) -> JobState {
    cluster.until("the job ends", |cluster| {
        Some(cluster.job(job).state).filter(|state| state.has_ended())
    })
}

fn rebuild(cluster: &mut Cluster) {
    cluster.kill_server();
    cluster.coordinator.lose_database();
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
}

#[test]
fn a_job_that_is_cancelled_during_its_repair_says_so_and_its_liars_are_still_banned() {
    let mut cluster = cluster_with_liars();
    let job = being_repaired(&cluster);
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);

    assert_eq!(until_ended(&cluster, &job), JobState::Cancelled);
    let verdict = cluster.job(&job).verdict();
    assert_eq!(verdict.evidence.obstacle, Some(Obstacle::JobEnded));
    assert_eq!(verdict.remedy, Some(Remedy::Rerun));

    rebuild(&mut cluster);
    assert_eq!(cluster.job(&job).state, JobState::Cancelled);

    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_banned(&LIARS);
    assert_eq!(cluster.job(&job).state, JobState::Cancelled);
}

#[test]
fn a_job_that_an_admin_stops_during_its_repair_never_runs_again() {
    let mut cluster = cluster_with_liars();
    let job = being_repaired(&cluster);
    let stop = ["job", "cancel", &job, "--data", "admin"];
    let _ = cluster.run_as_admin(&stop).ended(0);
    assert_eq!(until_ended(&cluster, &job), JobState::Stopped);

    cluster.restart_server();
    assert_eq!(cluster.job(&job).state, JobState::Stopped);
    rebuild(&mut cluster);
    cluster.add_volunteers(&["ann", "bob"]);
    let (next, right) = post(&cluster, "orca", 1, &[]);
    assert_verified(&cluster, &next, &right);

    assert_eq!(cluster.node("ann").unwrap().record.assigned, 1);
    assert_eq!(cluster.job(&job).state, JobState::Stopped);
}

#[test]
fn a_stop_during_a_repair_holds_after_an_older_backup_is_restored() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers_with(&LIARS, &LYING);
    let job = being_repaired(&cluster);
    let backup = words("backup older.tar --data coordinator");
    let _ = cluster.user.run(&backup).ended(0);
    let stop = ["job", "cancel", &job, "--data", "admin"];
    let _ = cluster.run_as_admin(&stop).ended(0);

    cluster.kill_server();
    std::fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    let restore = words("restore older.tar --data coordinator");
    let _ = cluster.user.run(&restore).ended(0);
    cluster.set_serve_args(&["--recover-from", &nodes.url("s1")]);
    cluster.start_server();

    assert_eq!(until_ended(&cluster, &job), JobState::Stopped);
    cluster.add_volunteers(&["ann", "bob"]);
    let (next, right) = post(&cluster, "orca", 1, &[]);
    assert_verified(&cluster, &next, &right);
    assert_eq!(cluster.node("ann").unwrap().record.assigned, 1);
}

#[test]
fn a_rebuilt_database_says_that_it_cannot_check_results_whose_inputs_are_lost() {
    let mut cluster = cluster_with_liars();
    let (job, _) = post(&cluster, "whale", 2, &[]);
    let _ = cluster.voted_result(&job);
    until_ended(&cluster, &job);
    rebuild(&mut cluster);

    let recomputed = cluster.run(&["job", "results", &job, "--recompute=1"]);
    assert!(recomputed.ended(6).stdout.is_empty());

    cluster.until("the liar has joined again", |cluster| cluster.node("eve"));
    let eve = super::key(&cluster, "eve");
    let ban = ["node", "ban", &eve, "--doubt", "--reason", "it cheats"];
    let _ = cluster.run_as_admin(&ban).ended(0);
    cluster.until("the verdict names the obstacle", |cluster| {
        let obstacle = cluster.job(&job).verdict().evidence.obstacle;
        (obstacle == Some(Obstacle::InputsDeleted)).then_some(())
    });
}

#[test]
fn results_that_were_taken_from_a_deleted_job_are_repaired() {
    let mut cluster = cluster_with_liars();
    cluster.until_results_are_shared();
    let (deleted, _) = post(&cluster, "whale", 4, &[]);
    let _ = cluster.voted_result(&deleted);
    let (taker, right) = post(&cluster, "whale", 3, &[]);
    let _ = cluster.voted_result(&taker);
    let _ = cluster.run(&["job", "delete", &deleted]).ended(0);

    let appeal = ["job", "results", &taker, "--recompute=1", "--output=result"];
    let _ = cluster.run(&appeal).ended(7);
    cluster.until("the referee refutes the liars", |cluster| {
        (cluster.node("eve")?.reputation.refutations == 1).then_some(())
    });
    let _ = results(&cluster, &taker, &[]).ended(7);

    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_banned(&LIARS);
    assert_verified(&cluster, &taker, &right);
    assert_eq!(
        voids(&cluster),
        3,
        "the task that no job has taken does not run again"
    );
}
