//! Ordinary mishaps on a server with default settings: volunteers that freeze, fall mute or are
//! faulty, bans by mistake, restarts, and a task that is too large for the referee.

use super::key;
use super::scene::{LIARS, LYING, assert_verified, cluster_with_liars, post, results};
use shared::api::doubts::Obstacle;
use tests::bad_ends::command;
use tests::cluster::{Cluster, metric};

const HONEST: [&str; 3] = ["ann", "bob", "joe"];
/// A test gives up long before a seat with this limit is taken back.
const LONG_LIMIT: &str = "--limit=wall=1h";
const FAULTY: [&str; 2] = ["--misbehave", "wrong-output:3"];

fn admin(cluster: &Cluster, action: &str, name: &str, more: &[&str]) {
    let command = ["node", action, &key(cluster, name)];
    let _ = cluster.run_as_admin(&[&command, more].concat()).ended(0);
}

fn replace(cluster: &mut Cluster, name: &str, args: &[&str]) {
    cluster.kill_volunteer(name);
    cluster.volunteer(name, args);
}

/// Waits until so many results of a job are in doubt, and nobody is there to check them.
fn until_unchecked(cluster: &Cluster, job: &str, count: u32) {
    cluster.until("the results wait for another volunteer", |cluster| {
        let doubts = cluster.job(job).doubts?;
        ((doubts.results, doubts.obstacle) == (count, Some(Obstacle::NoVolunteers))).then_some(())
    });
}

#[test]
fn a_frozen_volunteer_among_four_does_not_hold_a_job_up() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob", "joe", "lid"]);
    cluster.while_paused(&["lid"], |cluster| {
        let (job, right) = post(cluster, "whale", 10, &[LONG_LIMIT]);
        assert_verified(cluster, &job, &right);
        cluster.until("its seats were given out again", |cluster| {
            metric(cluster.address(), "manyhands_early_assignments_total")
                .filter(|runs| *runs > 0.0)
        });
    });
    cluster.assert_unpunished(&["lid"]);
}

#[test]
fn a_mute_volunteer_among_four_does_not_hold_a_job_up() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&HONEST);
    cluster.volunteer("mute", &["--misbehave", "silent"]);
    for (word, tasks) in [("whale", 10), ("shark", 1)] {
        let (job, right) = post(&cluster, word, tasks, &[LONG_LIMIT]);
        assert_verified(&cluster, &job, &right);
    }
    assert!(cluster.node("mute").unwrap().record.assigned > 0);
}

#[test]
fn a_machine_that_becomes_faulty_is_banned_and_its_earlier_results_are_confirmed() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&HONEST);
    let (old, old_right) = post(&cluster, "whale", 25, &[]);
    assert_verified(&cluster, &old, &old_right);
    replace(&mut cluster, "joe", &FAULTY);
    let (job, right) = post(&cluster, "shark", 25, &[]);
    cluster.until_banned(&["joe"]);
    assert_verified(&cluster, &job, &right);
    assert_verified(&cluster, &old, &old_right);
    cluster.assert_unpunished(&["ann", "bob"]);
}

#[test]
fn a_mended_machine_works_again_as_soon_as_its_ban_is_lifted() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("bob", &FAULTY);
    let (first, first_right) = post(&cluster, "whale", 3, &[]);
    cluster.until_banned(&["bob"]);
    admin(&cluster, "unban", "bob", &[]);
    cluster.assert_unpunished(&["bob"]);
    replace(&mut cluster, "bob", &[]);
    let (job, right) = post(&cluster, "shark", 3, &[]);
    assert_verified(&cluster, &job, &right);
    cluster.volunteer("joe", &[]);
    assert_verified(&cluster, &first, &first_right);
}

#[test]
fn after_a_ban_by_mistake_only_another_volunteer_checks_the_results() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let (job, right) = post(&cluster, "whale", 3, &[]);
    assert_verified(&cluster, &job, &right);
    admin(&cluster, "ban", "bob", &[]);
    assert_verified(&cluster, &job, &right);
    admin(&cluster, "ban", "bob", &["--doubt"]);
    admin(&cluster, "unban", "bob", &[]);
    cluster.restart_server();
    replace(&mut cluster, "bob", &[]);
    let (other, other_right) = post(&cluster, "shark", 3, &[]);
    assert_verified(&cluster, &other, &other_right);
    until_unchecked(&cluster, &job, 3);
    cluster.volunteer("joe", &[]);
    assert_verified(&cluster, &job, &right);
}

#[test]
fn pardoned_liars_do_not_check_their_own_results() {
    let mut cluster = cluster_with_liars();
    let (job, _) = post(&cluster, "whale", 3, &[]);
    let _ = cluster.voted_result(&job);
    for name in LIARS {
        admin(&cluster, "ban", name, &["--doubt"]);
    }
    until_unchecked(&cluster, &job, 3);
    for name in LIARS {
        admin(&cluster, "unban", name, &[]);
        replace(&mut cluster, name, &LYING);
    }
    let _ = cluster.voted_result(&post(&cluster, "shark", 3, &[]).0);
    until_unchecked(&cluster, &job, 3);
    let _ = results(&cluster, &job, &[]).ended(7);
}

#[test]
fn a_repair_survives_two_crashes() {
    let mut cluster = cluster_with_liars();
    let (job, right) = post(&cluster, "whale", 30, &[]);
    let _ = cluster.voted_result(&job);
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&HONEST);
    let _ = cluster
        .run(&["job", "results", &job, "--recompute=1", "--output=result"])
        .ended(7);
    cluster.restart_server();
    cluster.until_banned(&LIARS);
    cluster.restart_server();
    assert_verified(&cluster, &job, &right);
    cluster.assert_unpunished(&HONEST);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn volunteers_decide_a_task_that_is_too_large_for_the_referee_and_nobody_is_blamed() {
    let mut cluster = Cluster::start(&[]);
    cluster.coordinator.limit_memory(600 << 20);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.volunteer("joe", &FAULTY);
    cluster.user.file(
        "large.wasm",
        command("(drop (memory.grow (i32.const 10000)))"),
    );
    let job = [
        "--program=large.wasm",
        "--range=0..1",
        "--chunk=1",
        "--limit=memory=900MiB",
        "--no-trial",
    ];
    let job = cluster.submit(&job);
    assert_verified(&cluster, &job, b"");
    assert_eq!(cluster.job(&job).dissent, 1);
    assert!(cluster.log().contains("the referee could not run a task"));
    cluster.assert_unpunished(&HONEST);
}
