//! A coordinator that is stopped and started again discards no finished result and no credit, also
//! of short tasks and checks.

use super::restarts::{join, next, next_assignment, restart};
use futures_util::future::select_all;
use shared::api::jobs::JobState;
use shared::crypto::SecretKey;
use shared::volunteer::protocol::{Assignment, Settlement, ToCoordinator, ToNode};
use shared::vote::outcome::Outcome;
use tests::cluster::{Cluster, LongTask, SEATS_TOGETHER};
use tests::peer::Peer;
use tests::postgres;

const OUTPUT: &[u8] = b"whale\t1\n";

fn outcome() -> Outcome {
    Outcome::ok(OUTPUT, 5)
}

/// Joins volunteers with one free slot each.
async fn join_all(cluster: &Cluster, count: u8) -> Vec<Peer> {
    let mut peers = Vec::new();
    for number in 1..=count {
        let mut peer = join(cluster, &SecretKey::from_seed(&[number; 32]), None).await;
        peer.send(&ToCoordinator::Slots { free: 1 }).await.unwrap();
        peers.push(peer);
    }
    cluster.until_connected(count.into());
    peers
}

/// Takes the volunteer that gets a seat next.
async fn next_seated(peers: &mut Vec<Peer>) -> (Peer, Assignment) {
    let waiting = peers.iter_mut().map(|peer| Box::pin(next_assignment(peer)));
    let (task, at, _) = select_all(waiting).await;
    (peers.remove(at), task)
}

/// Votes, and waits until the coordinator has counted the vote.
async fn vote(cluster: &Cluster, peer: &mut Peer, task: &Assignment) {
    peer.vote(task, outcome(), OUTPUT).await.unwrap();
    cluster.until("the vote is counted", |cluster| {
        (cluster.node_of_key(peer.key.node_key())?.running == 0).then_some(())
    });
}

async fn assert_accepted(peer: &mut Peer) {
    let settled = next(peer, |message| match message {
        ToNode::Settled { verdict, .. } => Some(verdict),
        _ => None,
    });
    let verdict = settled.await;
    assert!(
        matches!(verdict, Settlement::Accepted { .. }),
        "{verdict:?}"
    );
}

fn assert_credited(cluster: &Cluster, key: &SecretKey) {
    let record = cluster.until("the vote has its credit", |cluster| {
        let record = cluster.node_of_key(key.node_key())?.record;
        (record.accepted == 1).then_some(record)
    });
    assert_eq!(record.superseded, 0);
}

#[test]
fn a_waiting_vote_and_a_task_that_ends_while_the_coordinator_is_down_both_count() {
    let database = postgres::new_database();
    for args in [&[][..], &["--database", &database]] {
        let mut cluster = Cluster::start(args);
        LongTask::add_volunteers(&mut cluster, &[]);
        let task = LongTask::begin_as_short(&cluster);

        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());
        task.let_run();
        cluster.set_serve_args(&[args, &["--event-log", "events.log"]].concat());
        cluster.start_server();
        task.assert_ran_once(&cluster);

        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());
        let _ = cluster
            .user
            .run(&["doctor", "replay", "events.log"])
            .ended(0);
    }
}

#[tokio::test]
async fn a_voter_hears_its_result_on_a_new_connection_whether_it_returns_before_or_after_the_verdict()
 {
    for returns_first in [true, false] {
        let mut cluster = Cluster::start(&[]);
        let mut peers = join_all(&cluster, 2).await;
        cluster.text_file(100);
        cluster.count_words("lines:1KiB", &[SEATS_TOGETHER]);
        let (mut voter, finished) = next_seated(&mut peers).await;
        let (runner, running) = next_seated(&mut peers).await;
        vote(&cluster, &mut voter, &finished).await;

        restart(&mut cluster);
        restart(&mut cluster);
        let mut voter = join(&cluster, &voter.key, None).await;
        if returns_first {
            voter.vote(&finished, outcome(), OUTPUT).await.unwrap();
        }
        let mut runner = join(&cluster, &runner.key, Some(&runner.blob_token)).await;
        runner.vote(&running, outcome(), OUTPUT).await.unwrap();
        assert_accepted(&mut runner).await;
        if !returns_first {
            // Another key learns nothing about this vote, and takes nothing from its voter.
            let mut stranger = join(&cluster, &SecretKey::from_seed(&[9; 32]), None).await;
            stranger.vote(&finished, outcome(), OUTPUT).await.unwrap();
            let told = next(&mut stranger, |message| match message {
                ToNode::Settled { verdict, .. } => Some(verdict),
                _ => None,
            });
            assert_eq!(told.await, Settlement::Superseded);
            voter.vote(&finished, outcome(), OUTPUT).await.unwrap();
        }

        assert_accepted(&mut voter).await;
        for peer in [&voter, &runner] {
            assert_credited(&cluster, &peer.key);
        }
    }
}

#[tokio::test]
async fn a_majority_that_waits_for_a_shadow_seat_counts_although_its_voters_have_left() {
    let mut cluster = Cluster::start(&["--referee", "off"]);
    let mut peers = join_all(&cluster, 3).await;
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &["--limit=wall=120"]);
    let (mut first, task) = next_seated(&mut peers).await;
    vote(&cluster, &mut first, &task).await;
    let (mut second, task) = next_seated(&mut peers).await;
    let (shadow, _) = next_seated(&mut peers).await;
    vote(&cluster, &mut second, &task).await;
    assert_eq!(cluster.decided(&job), 0);

    restart(&mut cluster);
    let shadow = join(&cluster, &shadow.key, None).await;
    shadow.leave().await.unwrap();

    assert_eq!(cluster.voted_result(&job), OUTPUT);
    for voter in [first, second] {
        assert_credited(&cluster, &voter.key);
    }
}

#[tokio::test]
async fn a_large_output_that_was_being_uploaded_is_asked_for_again() {
    let mut cluster = Cluster::start(&[]);
    let mut peers = join_all(&cluster, 2).await;
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &[SEATS_TOGETHER]);
    let output = vec![b'x'; 70_000];
    let outcome = Outcome::ok(&output, 5);
    let mut voters = Vec::new();
    while !peers.is_empty() {
        let (mut voter, task) = next_seated(&mut peers).await;
        voter.vote(&task, outcome, &[]).await.unwrap();
        voters.push((voter, task));
    }
    let piece = |offset, bytes: &[u8]| ToCoordinator::Output {
        sha256: outcome.output_sha256,
        offset,
        bytes: bytes.to_vec(),
    };
    let uploader = asked_for_output(&mut voters).await;
    uploader.send(&piece(0, &output)).await.unwrap();

    restart(&mut cluster);
    for (voter, task) in &mut voters {
        *voter = join(&cluster, &voter.key, Some(&voter.blob_token)).await;
        voter.vote(task, outcome, &[]).await.unwrap();
    }
    let uploader = asked_for_output(&mut voters).await;
    for piece in [piece(0, &output), piece(outcome.output_len, &[])] {
        uploader.send(&piece).await.unwrap();
    }

    cluster.until("the task is decided", |cluster| {
        (cluster.decided(&job) == 1).then_some(())
    });
    for (voter, _) in &voters {
        assert_credited(&cluster, &voter.key);
    }
}

async fn asked_for_output(voters: &mut [(Peer, Assignment)]) -> &mut Peer {
    let is_request = |message| matches!(message, ToNode::NeedOutput { .. }).then_some(());
    let waiting = voters
        .iter_mut()
        .map(|(voter, _)| Box::pin(next(voter, is_request)));
    let ((), at, _) = select_all(waiting).await;
    &mut voters[at].0
}

#[tokio::test]
async fn a_check_of_a_finished_job_keeps_its_seat() {
    let mut cluster = Cluster::start(&[]);
    let mut peers = join_all(&cluster, 2).await;
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &[SEATS_TOGETHER]);
    let mut voters = Vec::new();
    while !peers.is_empty() {
        let (mut voter, task) = next_seated(&mut peers).await;
        vote(&cluster, &mut voter, &task).await;
        voters.push(voter);
    }
    cluster.until("the job is complete", |cluster| {
        (cluster.job(&job).state == JobState::Complete).then_some(())
    });

    let mut checker = join(&cluster, &SecretKey::from_seed(&[3; 32]), None).await;
    let slots = ToCoordinator::Slots { free: 1 };
    checker.send(&slots).await.unwrap();
    let cheat = voters[0].key.node_key().to_string();
    let ban = ["node", "ban", &cheat, "--doubt", "--reason", "it cheats"];
    let _ = cluster.run_as_admin(&ban).ended(0);
    let task = next_assignment(&mut checker).await;

    restart(&mut cluster);
    let mut checker = join(&cluster, &checker.key, Some(&checker.blob_token)).await;
    checker.vote(&task, outcome(), OUTPUT).await.unwrap();
    assert_accepted(&mut checker).await;
    assert_credited(&cluster, &checker.key);
    cluster.until("the result is no longer in doubt", |cluster| {
        cluster.job(&job).doubts.is_none().then_some(())
    });
}
