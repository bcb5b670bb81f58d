//! Two liars who agree are a majority at trust 3. Their results do not stay verified, and no honest
//! volunteer suffers.

use super::key;
use super::scene::{
    LIARS, LYING, assert_verified, cluster_with_liars, error, join, lie_after_first_task, post,
    read, results, voids,
};
use serde_json::json;
use shared::api::doubts::Obstacle;
use shared::api::jobs::JobState;
use tests::cluster::Cluster;
use tests::command_line::words;

/// With this many tasks, two votes decide each.
const LARGE: u32 = 20;

#[test]
fn one_honest_volunteer_gets_two_liars_banned_and_later_ones_finish_the_job() {
    let mut cluster = cluster_with_liars();
    cluster.volunteer("ann", &[]);
    let (job, right) = post(&cluster, "whale", LARGE, &[]);
    cluster.until_banned(&LIARS);
    cluster.assert_unpunished(&["ann"]);
    assert_eq!(cluster.job(&job).state, JobState::Running);

    cluster.add_volunteers(&["bob", "joe"]);
    assert_verified(&cluster, &job, &right);
    cluster.assert_unpunished(&["ann", "bob", "joe"]);
}

#[test]
fn a_small_job_waits_for_its_one_honest_volunteer_and_seals_no_lie() {
    let mut cluster = cluster_with_liars();
    cluster.volunteer("ann", &[]);
    let (job, right) = post(&cluster, "whale", 1, &[]);
    cluster.until_banned(&LIARS);
    assert_eq!(cluster.decided(&job), 0, "a majority must sign the answer");

    cluster.volunteer("bob", &[]);
    assert_verified(&cluster, &job, &right);
    assert_eq!((cluster.certs().len(), voids(&cluster)), (1, 0));
    cluster.assert_unpunished(&["ann", "bob"]);
}

#[test]
fn newcomers_expose_two_proven_liars() {
    let mut cluster = cluster_with_liars();
    for name in LIARS {
        let _ = cluster
            .run_as_admin(&["node", "trust", &key(&cluster, name)])
            .ended(0);
    }
    let honest = ["ann", "bob", "joe"];
    cluster.add_volunteers(&honest);
    let (job, right) = post(&cluster, "whale", LARGE, &[]);
    assert_verified(&cluster, &job, &right);
    cluster.until_banned(&LIARS);
    cluster.assert_unpunished(&honest);
}

#[test]
fn a_finished_job_is_in_doubt_and_not_reused_once_its_liars_are_caught_and_is_then_repaired() {
    let mut cluster = cluster_with_liars();
    cluster.until_results_are_shared();
    let (first, right) = post(&cluster, "first", 3, &[]);
    assert_eq!(cluster.voted_result(&first), b"");

    // Ann takes only the second job, so that nobody repairs the first one yet.
    cluster.volunteer("ann", &["--max-wall", "100"]);
    let (second, second_right) = post(&cluster, "second", 1, &["--limit=wall=100"]);
    cluster.until_banned(&LIARS);
    cluster.until("all results are in doubt", |cluster| {
        let doubts = cluster.job(&first).doubts?;
        let found = (doubts.results, doubts.only_liars, doubts.obstacle);
        (found == (3, 3, Some(Obstacle::NoVolunteers))).then_some(())
    });
    cluster.restart_server();

    let refused = results(&cluster, &first, &[]).ended(7).stderr;
    assert_eq!(error(&refused)["cause"], "caught_liars");
    assert_eq!(error(&refused)["tasks"], json!([0, 1, 2]));
    assert!(refused.contains("--accept-doubt"), "{refused}");
    let anyway = results(&cluster, &first, &["--accept-doubt", "--verbose"]).ended(0);
    assert_eq!(anyway.json()["verified"], false);
    assert_eq!(anyway.json()["in_doubt"], 3);
    assert!(!anyway.stderr.contains("Verified"), "{}", anyway.stderr);
    let shown = cluster
        .user
        .run(&["job", "show", &first, "--url", &cluster.url()])
        .ended(0);
    assert!(shown.text().contains("Known to be wrong"), "{shown:?}");
    let (again, _) = post(&cluster, "first", 3, &[]);
    let reuse = cluster.until("the same job has begun again", |cluster| {
        cluster.job(&again).reuse
    });
    assert_eq!(reuse.taken, 0);
    // Its certificates would contradict the lies, and so repair them without a check.
    let _ = cluster.run(&["job", "cancel", &again]).ended(0);

    cluster.add_volunteers(&["bob", "joe"]);
    assert_verified(&cluster, &first, &right);
    assert_verified(&cluster, &second, &second_right);
    assert_eq!(voids(&cluster), 3);
    cluster.assert_unpunished(&["ann", "bob", "joe"]);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[tokio::test]
async fn a_stream_names_every_lie_that_it_has_printed_and_a_waiting_reader_gets_the_repair() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("eve", &LYING);
    let (job, right) = post(&cluster, "whale", 4, &[]);
    let start = |flag: &str, name: &str| {
        let url = cluster.url();
        let line = format!("job results {job} --wait --recompute 0 --json --url {url} {flag}");
        cluster
            .user
            .start_with_output(&words(&line), &format!("{name}.log"), name)
    };
    let (stream, reader) = (start("--stream", "stream"), start("--output=all", "reader"));
    let mut accomplice = join(&cluster, 1).await;
    lie_after_first_task(&mut accomplice, 4).await;
    accomplice.leave().await.unwrap();
    cluster.until("the lies are printed", |cluster| {
        (read(cluster, "stream").lines().count() == 3).then_some(())
    });

    cluster.volunteer("ann", &[]);
    cluster.until_banned(&["eve"]);
    cluster.volunteer("bob", &[]);
    stream.until_ended(7);
    let failure = error(&read(&cluster, "stream.log"));
    assert_eq!(failure["tasks"], json!([1, 2, 3]), "{failure}");
    reader.until_ended(0);
    assert_eq!(read(&cluster, "all").as_bytes(), right);
    assert_verified(&cluster, &job, &right);
    cluster.assert_unpunished(&["ann", "bob"]);
}

#[tokio::test]
async fn after_two_caught_keys_a_round_of_checks_finds_the_lie_of_two_others() {
    let mut cluster = Cluster::start(&[]);
    let (job, right) = post(&cluster, "whale", 2, &[]);
    // Nobody contradicts these two, and they share no task with the liars who are caught.
    let (mut one, mut other) = (join(&cluster, 1).await, join(&cluster, 2).await);
    tokio::join!(
        lie_after_first_task(&mut one, 2),
        lie_after_first_task(&mut other, 2)
    );
    let unnoticed = [one, other].map(|peer| peer.key.node_key());
    cluster.until_connected(0);

    cluster.volunteer("ann", &[]);
    for (name, address) in LIARS.into_iter().zip(["127.0.8.1", "127.0.9.1"]) {
        cluster.spawn_volunteer(name, address, &LYING);
        cluster.until_banned(&[name]);
    }
    assert_eq!(voids(&cluster), 0);
    cluster.volunteer("bob", &[]);
    assert_verified(&cluster, &job, &right);
    assert_eq!(voids(&cluster), 1);
    for key in unnoticed {
        cluster.until("the earlier liar is banned", |cluster| {
            cluster.node_of_key(key)?.reputation.banned_until_ms
        });
    }
    cluster.assert_unpunished(&["ann", "bob"]);
}
