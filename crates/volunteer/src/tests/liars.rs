//! Misbehaving volunteers over real sockets.

use super::*;
use shared::volunteer::protocol::ALIVE_MS;
use shared::vote::outcome::Status;
use std::time::Duration;

/// Joins one liar and gives it one task.
async fn lie(coordinator: &mut Coordinator, kind: &str) -> (Running, Node) {
    let module = wasm(coordinator, ECHO);
    let running = start(VolunteerConfig {
        misbehave: Some(kind.parse().unwrap()),
        ..config(coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    let input = AssignedInput::Inline(b"x".to_vec());
    assign(&mut node, vec![assignment(1, module, input)]).await;
    (running, node)
}

#[tokio::test]
async fn wrong_answers_need_no_guest() {
    for (kind, status) in [
        ("wrong-status", Status::Trap),
        ("wrong-output", Status::Ok),
        ("copy", Status::Ok),
    ] {
        let mut coordinator = Coordinator::start().await;
        let (running, mut node) = lie(&mut coordinator, kind).await;
        let vote = next_votes(&mut node).await.remove(0);
        assert_eq!(vote.outcome.status, status, "{kind}");
        assert_ne!(vote.output, b"x", "{kind}");
        running.stop().await.unwrap();
    }
}

#[tokio::test]
async fn a_late_one_renews_nothing_and_votes_after_its_seat_was_taken_back() {
    let mut coordinator = Coordinator::start().await;
    let module = wasm(&coordinator, ECHO);
    let tasks =
        [1, 2].map(|number| assignment(number, module, AssignedInput::Inline(b"x".to_vec())));
    let job = tasks[0].job_id;
    let misbehave = (0..1000)
        .map(|seed| format!("late:{seed}@50").parse().unwrap())
        .find(|how: &Misbehaviour| !how.applies(job, 1) && how.applies(job, 2));
    let config = VolunteerConfig {
        misbehave,
        slots: 2,
        ..config(&coordinator)
    };
    let clock = Clock::manual(Clock::System.now());
    let running = start_with(clock.clone(), tempfile::tempdir().unwrap(), config);
    let mut node = coordinator.welcome(LIMITS).await;
    assign(&mut node, tasks.into()).await;
    // The honest vote shows that the tasks have begun.
    assert_eq!(next_votes(&mut node).await[0].assignment, nonce(1));
    let advance = async |ms| {
        clock.advance(ms);
        tokio::time::pause();
        tokio::time::advance(Duration::from_millis(ms)).await;
        tokio::time::resume();
    };
    let renewed = |message| match message {
        ToCoordinator::Alive { running } => Some(running),
        ToCoordinator::Vote(_) => panic!("it votes while its lease runs"),
        _ => None,
    };
    let assignment = nonce(2);
    for message in [ToNode::Cancel { assignment }, ToNode::Beat, ToNode::Beat] {
        advance(ALIVE_MS).await;
        assert_eq!(node.next(renewed).await, []);
        node.send(&message).await;
        // Otherwise the clock may jump first, and the node gives a silent coordinator up.
        node.until_read().await;
    }
    advance(ALIVE_MS + 2_000).await;
    assert_eq!(next_votes(&mut node).await.remove(0).output, b"x");
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_double_voter_votes_twice_on_one_nonce() {
    let mut coordinator = Coordinator::start().await;
    let (running, mut node) = lie(&mut coordinator, "double").await;
    let first = next_votes(&mut node).await.remove(0);
    let second = next_votes(&mut node).await.remove(0);
    assert_eq!(first.assignment, second.assignment);
    assert_ne!(first.outcome, second.outcome);
    running.stop().await.unwrap();
}
