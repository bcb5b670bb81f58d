//! Volunteers that break the protocol: each is told why and disconnected, and the others do not
//! notice.

use crate::jobs::staged::hold_first_task;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, SeatNonce, Signature};
use shared::volunteer::protocol::{
    MAX_FRAME_BYTES, RefuseReason, Settlement, SignedVote, ToCoordinator, ToNode, encode,
};
use shared::vote::Vote;
use shared::vote::outcome::Outcome;
use std::net::Ipv4Addr;
use std::time::Duration;
use tests::cluster::{Cluster, SEATS_TOGETHER};
use tests::peer::Peer;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;

/// How long the coordinator may take to answer.
const TIMEOUT: Duration = Duration::from_mins(1);
/// Address from which the hostile clients connect.
const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(127, 9, 9, 9);

fn binary(bytes: impl Into<Vec<u8>>) -> Message {
    Message::Binary(bytes.into().into())
}

/// A correct message of a node that has joined. Each test changes something in it.
fn alive() -> Vec<u8> {
    encode(&ToCoordinator::Alive {
        running: vec![SeatNonce([7; SeatNonce::LEN]); 3],
    })
}

/// Frames that are wrong at any time.
fn broken() -> Vec<(&'static str, Message)> {
    let mut truncated = alive();
    truncated.truncate(truncated.len() - 5);
    let mut trailing = alive();
    trailing.push(0);
    // A list whose length field is far more than a frame can hold.
    let endless = vec![1, 4, 0xff, 0xff, 0xff, 0xff, 0x0f];
    let random: Vec<u8> = (0..200_u8).map(|byte| byte.wrapping_mul(167)).collect();
    vec![
        ("truncated", binary(truncated)),
        ("trailing", binary(trailing)),
        ("endless", binary(endless)),
        ("random", binary(random)),
        ("empty", binary(Vec::new())),
        ("text", Message::text("let me in")),
        ("oversized", binary(vec![1; MAX_FRAME_BYTES + 1])),
    ]
}

/// Correct messages at the wrong time.
fn out_of_order(peer: &Peer) -> Vec<(&'static str, Message)> {
    let again = peer.answer(1).expect("no work is asked on loopback");
    let output = ToCoordinator::Output {
        sha256: Digest::of(b"never asked for"),
        offset: 0,
        bytes: b"never asked for".to_vec(),
    };
    vec![
        ("joining twice", binary(encode(&again))),
        ("an output nobody asked for", binary(encode(&output))),
    ]
}

/// Reads until the connection ends. Returns the reason if the coordinator gave one.
async fn refusal(peer: &mut Peer) -> Option<RefuseReason> {
    let reading = async {
        let mut reason = None;
        while let Ok(message) = peer.receive().await {
            if let ToNode::Refuse { reason: told } = message {
                reason = Some(told);
            }
        }
        reason
    };
    timeout(TIMEOUT, reading)
        .await
        .expect("the connection ends")
}

async fn joined(cluster: &Cluster) -> Peer {
    let peer = Peer::connect(cluster.address(), ELSEWHERE).await;
    let mut peer = peer.expect("the coordinator challenges everybody");
    peer.join(1).await.expect("an honest beginning");
    peer
}

/// Sends a frame and checks that the connection ends: with a reason, unless the socket could not
/// take the frame.
async fn is_thrown_out(mut peer: Peer, name: &str, frame: Message) {
    // The coordinator may close before all of an oversized frame is sent.
    let _ = peer.send_raw(frame).await;
    let reason = refusal(&mut peer).await;
    let known = [RefuseReason::Protocol, RefuseReason::Version];
    let is_told = reason.is_some_and(|reason| known.contains(&reason));
    assert!(
        is_told || (reason.is_none() && matches!(name, "text" | "oversized")),
        "{name}: {reason:?}"
    );
}

#[tokio::test]
async fn frames_that_break_the_protocol_end_their_own_connection_and_disturb_nobody() {
    let mut cluster = Cluster::start_with_volunteers(&["ann"], 30_000);
    let job = cluster.count_words("lines:4KiB", &[SEATS_TOGETHER]);
    hold_first_task(&mut cluster, "bob", &job);
    for (name, frame) in broken() {
        let unknown = Peer::connect(cluster.address(), ELSEWHERE).await;
        is_thrown_out(unknown.expect("a challenge"), name, frame.clone()).await;
        is_thrown_out(joined(&cluster).await, name, frame).await;
    }
    let early = Peer::connect(cluster.address(), ELSEWHERE).await;
    is_thrown_out(
        early.expect("a challenge"),
        "before joining",
        binary(alive()),
    )
    .await;
    for at in 0..2 {
        let peer = joined(&cluster).await;
        let (name, frame) = out_of_order(&peer).swap_remove(at);
        is_thrown_out(peer, name, frame).await;
    }
    // It gets the late seat of the first task.
    cluster.volunteer("eve", &[]);
    cluster.assert_wordcount(&job);
    for name in ["ann", "bob", "eve"] {
        let record = cluster.node(name).expect("it is listed").record;
        assert_eq!(record.returned, 0, "{name} stayed connected");
    }
}

/// A vote for the output `mine`.
fn signed(peer: &Peer, vote: &Vote) -> SignedVote {
    SignedVote {
        assignment: vote.nonce,
        outcome: vote.outcome,
        signature: peer.key.sign(&vote.encode(peer.chain)),
        output: b"mine".to_vec(),
        stderr_tail: Vec::new(),
    }
}

#[tokio::test]
async fn a_vote_nobody_asked_for_is_superseded_and_stands_in_the_record() {
    let cluster = Cluster::start(&[]);
    let mut peer = joined(&cluster).await;
    let node_key = peer.key.node_key();
    let outcome = Outcome::ok(b"mine", 0);
    let vote = Vote {
        job_id: JobId([1; 32]),
        task: 0,
        attempt: 1,
        seat: 0,
        nonce: SeatNonce([2; SeatNonce::LEN]),
        input_sha256: Digest::of(b"in"),
        module_sha256: Digest::of(b"module"),
        outcome,
        node_key,
    };
    peer.send(&ToCoordinator::Vote(vec![signed(&peer, &vote)]))
        .await
        .expect("the connection stands");
    let settled = async {
        loop {
            if let ToNode::Settled {
                assignment,
                verdict,
            } = peer.receive().await.expect("the connection stands")
            {
                return (assignment, verdict);
            }
        }
    };
    let settled = timeout(TIMEOUT, settled).await.expect("an answer");
    assert_eq!(settled, (vote.nonce, Settlement::Superseded));
    cluster.until("the record shows it", |cluster| {
        let node = cluster.node_of_key(node_key)?;
        (node.record.superseded == 1).then_some(())
    });
}

#[tokio::test]
async fn who_sends_one_vote_thousands_of_times_must_go_and_the_job_goes_on() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let mut peer = joined(&cluster).await;
    let slots = ToCoordinator::Slots { free: 1 };
    peer.send(&slots).await.expect("the connection stands");
    cluster.text_file(60_000);
    let job = cluster.count_words("lines:16KiB", &[SEATS_TOGETHER]);
    let assigned = async {
        loop {
            if let ToNode::Assign(assigned) = peer.receive().await.expect("the connection stands") {
                return assigned.into_iter().next().expect("an assignment");
            }
        }
    };
    let assigned = timeout(TIMEOUT, assigned).await.expect("an assignment");
    let vote = Vote {
        job_id: assigned.job_id,
        task: assigned.task,
        attempt: assigned.attempt,
        seat: assigned.seat,
        nonce: assigned.nonce,
        input_sha256: assigned.input.sha256(),
        module_sha256: assigned.module_sha256,
        outcome: Outcome::ok(b"mine", 0),
        node_key: peer.key.node_key(),
    };
    let votes = ToCoordinator::Vote(vec![signed(&peer, &vote); 1000]);
    for _ in 0..10 {
        // The coordinator may have closed already.
        let _ = peer.send(&votes).await;
    }
    assert_eq!(refusal(&mut peer).await, Some(RefuseReason::Protocol));
    cluster.add_volunteers(&["bob", "joe"]);
    cluster.assert_wordcount(&job);
}

#[tokio::test]
async fn three_invalid_votes_close_the_socket_and_the_job_goes_on() {
    let mut cluster = Cluster::start(&[]);
    // With a second one, the tasks of the peer could be decided before it votes.
    cluster.volunteer("ann", &[]);
    let peer = Peer::connect(cluster.address(), ELSEWHERE).await;
    let mut peer = peer.expect("the coordinator challenges everybody");
    let free = peer.join(8).await.expect("an honest beginning").window;
    let slots = ToCoordinator::Slots { free };
    peer.send(&slots).await.expect("the connection stands");
    cluster.text_file(10_000);
    let job = cluster.count_words("lines:2KiB", &[SEATS_TOGETHER]);
    let assigned = async {
        let mut assigned = Vec::new();
        while assigned.len() < 3 {
            if let ToNode::Assign(tasks) = peer.receive().await.expect("the connection stands") {
                assigned.extend(tasks.into_iter().map(|task| task.nonce));
            }
        }
        assigned
    };
    let mut assigned = timeout(TIMEOUT, assigned).await.expect("it gets tasks");
    assigned.truncate(3);
    let unsigned = |assignment| SignedVote {
        assignment,
        outcome: Outcome::ok(b"", 0),
        signature: Signature([0; Signature::LEN]),
        output: Vec::new(),
        stderr_tail: Vec::new(),
    };
    for nonce in assigned {
        let vote = ToCoordinator::Vote(vec![unsigned(nonce)]);
        peer.send(&vote).await.expect("two are forgiven");
    }
    assert_eq!(refusal(&mut peer).await, Some(RefuseReason::InvalidVotes));
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&job);
    let node = cluster.node_of_key(peer.key.node_key());
    assert_eq!(node.expect("it is listed").record.invalid, 3);
}
