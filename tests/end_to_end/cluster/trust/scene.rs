//! What the tests with dishonest volunteers share: a cheap job, and liars who agree.

use crate::cluster::restarts::next;
use serde_json::Value;
use shared::volunteer::protocol::{Settlement, ToCoordinator, ToNode};
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};
use tests::peer::Peer;
use tests::programs;

pub(super) const LIARS: [&str; 2] = ["eve", "mallory"];
/// Flags of a volunteer that computes nothing, and votes for an empty output at once.
pub(super) const LYING: [&str; 2] = ["--misbehave", "copy"];

/// A coordinator with default settings and both [`LIARS`].
pub(super) fn cluster_with_liars() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers_with(&LIARS, &LYING);
    cluster
}

/// Posts a job whose tasks each copy a line that begins with `word`. Returns its id and its right
/// result.
pub(super) fn post(cluster: &Cluster, word: &str, tasks: u32, more: &[&str]) -> (String, Vec<u8>) {
    let lines = (0..tasks).flat_map(|task| format!("{word} {task}\n").into_bytes());
    let lines: Vec<u8> = lines.collect();
    cluster.user.file("lines.txt", &lines);
    cluster.user.file("copy.wasm", programs::hard_working());
    let job = words("--program copy.wasm --input lines.txt --split lines:count=1 --no-trial");
    (cluster.submit(&[&job, more].concat()), lines)
}

/// Runs `job results` without a sample, so that only the server can find a lie.
pub(super) fn results(cluster: &Cluster, job: &str, more: &[&str]) -> Ran {
    let results = ["job", "results", job, "--recompute=0", "--output=result"];
    cluster.run(&[&results, more].concat())
}

/// Waits for a job's result, which must be right and beyond doubt.
#[track_caller]
pub(super) fn assert_verified(cluster: &Cluster, job: &str, right: &[u8]) {
    let summary = results(cluster, job, &["--wait"]).ended(0).json();
    assert_eq!(read(cluster, "result"), String::from_utf8_lossy(right));
    assert_eq!(summary["verified"], true, "{summary}");
    assert_eq!(summary["in_doubt"], 0, "{summary}");
}

pub(super) fn read(cluster: &Cluster, file: &str) -> String {
    cluster.user.read_text(file)
}

/// The error in the messages of a command with `--json`.
pub(super) fn error(said: &str) -> Value {
    let last = said.lines().last().unwrap_or_default();
    serde_json::from_str::<Value>(last).expect(said)["error"].take()
}

/// Number of Voids on the ledger.
pub(super) fn voids(cluster: &Cluster) -> usize {
    cluster
        .entries()
        .filter(|entry| entry.kind == "Void")
        .count()
}

/// A volunteer that the test plays, with a slot for every task.
pub(crate) async fn join(cluster: &Cluster, network: u8) -> Peer {
    let from = Ipv4Addr::new(127, 1, network, 1);
    let mut peer = Peer::connect(cluster.address(), from).await.unwrap();
    let free = peer.join(16).await.unwrap().window;
    peer.send(&ToCoordinator::Slots { free }).await.unwrap();
    peer
}

/// Votes like the [`LIARS`] until its lies on all tasks but the first are accepted. It holds the
/// first task, so that the job goes on.
pub(super) async fn lie_after_first_task(peer: &mut Peer, tasks: usize) {
    vote_after_first_task(peer, tasks, Outcome::ok(b"", 0)).await;
}

/// The same with any outcome that has no output.
pub(crate) async fn vote_after_first_task(peer: &mut Peer, tasks: usize, lie: Outcome) {
    let (mut voted, mut accepted) = (BTreeMap::new(), BTreeSet::new());
    while accepted.len() + 1 < tasks {
        match next(peer, Some).await {
            ToNode::Assign(seats) => {
                for seat in seats.iter().filter(|seat| seat.task > 0) {
                    voted.insert(seat.nonce, seat.task);
                    peer.vote(seat, lie, b"").await.unwrap();
                }
            }
            ToNode::Settled {
                assignment,
                verdict: Settlement::Accepted { .. },
            } => {
                accepted.insert(voted[&assignment]);
            }
            _ => {}
        }
    }
}
