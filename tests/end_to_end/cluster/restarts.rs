//! Long tasks go on while the coordinator is stopped, killed or replaced.

use futures_util::future::select_all;
use shared::crypto::SecretKey;
use shared::volunteer::protocol::{Assignment, Capacity, Settlement, ToCoordinator, ToNode};
use shared::vote::outcome::Outcome;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::time::Duration;
use tests::cluster::{Cluster, LongTask, get_with};
use tests::files::files_with;
use tests::peer::Peer;
use tests::postgres;
use tests::relay::Relay;
use tokio::time::timeout;

/// How long the coordinator may take to answer.
const TIMEOUT: Duration = Duration::from_mins(1);

/// Stops the coordinator as for an upgrade, and starts it again.
pub(crate) fn restart(cluster: &mut Cluster) {
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    cluster.start_server();
}

#[test]
fn a_long_task_runs_once_although_the_coordinator_is_stopped_and_killed() {
    let mut cluster = Cluster::start(&[]);
    LongTask::add_volunteers(&mut cluster, &[]);
    let task = LongTask::begin(&cluster);
    restart(&mut cluster);
    cluster.restart_server();
    task.finish(&cluster);
}

#[test]
fn a_long_task_runs_once_although_a_standby_takes_over_on_postgresql() {
    let database = postgres::new_database();
    let (mut cluster, _nodes) = Cluster::start_with_storage(3, &["--database", &database]);
    let mut second = cluster.coordinator.another(&cluster.user, "second");
    second.start(&cluster.user);
    cluster.until("the second one stands by", |_| {
        second.log().contains("standing by").then_some(())
    });
    let relay = Relay::before(cluster.address());
    LongTask::add_volunteers(&mut cluster, &["--url", &relay.url()]);
    let task = LongTask::begin(&cluster);
    // The volunteers get 503 until the lease has ended.
    relay.redirect(second.address());
    cluster.kill_server();
    std::mem::swap(&mut cluster.coordinator, &mut second);
    cluster.until_ready();
    task.finish(&cluster);
}

/// A volunteer that the test plays message by message, and its one assignment.
struct Played {
    peer: Peer,
    task: Assignment,
}

/// Joins with a key, and asks to resume the connection of a token if there is one.
pub(super) async fn join(cluster: &Cluster, key: &SecretKey, blob_token: Option<&str>) -> Peer {
    let peer = Peer::connect(cluster.address(), Ipv4Addr::LOCALHOST).await;
    let mut peer = peer.unwrap();
    peer.key = key.clone();
    if let Some(blob_token) = blob_token.map(str::to_owned) {
        let resume = ToCoordinator::Resume { blob_token };
        peer.send(&resume).await.unwrap();
    }
    peer.join(1).await.unwrap();
    peer
}

/// Reads messages until `find` returns something.
pub(super) async fn next<T>(peer: &mut Peer, find: impl Fn(ToNode) -> Option<T>) -> T {
    let reading = async {
        loop {
            if let Some(found) = find(peer.receive().await.unwrap()) {
                return found;
            }
        }
    };
    timeout(TIMEOUT, reading).await.unwrap()
}

pub(super) async fn next_assignment(peer: &mut Peer) -> Assignment {
    let assigned = next(peer, |message| match message {
        ToNode::Assign(mut tasks) => tasks.pop(),
        _ => None,
    });
    assigned.await
}

/// Two volunteers with the seats 0 and 1 of a long task whose input must be fetched. The first has
/// voted for `outcome`.
async fn seated(cluster: &Cluster, outcome: Outcome) -> [Played; 2] {
    let mut peers = Vec::new();
    for number in 1..=2 {
        let mut peer = join(cluster, &SecretKey::from_seed(&[number; 32]), None).await;
        let capacity = ToCoordinator::Capacity {
            capacity: Capacity::UNLIMITED,
            file_lists: Vec::new(),
        };
        peer.send(&capacity).await.unwrap();
        peer.send(&ToCoordinator::Slots { free: 1 }).await.unwrap();
        peers.push(peer);
    }
    cluster.text_file_of_few_words(70_000);
    cluster.count_words("lines:1MiB", &["--limit=wall=3600"]);
    let waiting = peers.iter_mut().map(|peer| Box::pin(next_assignment(peer)));
    let (task, at, _) = select_all(waiting).await;
    let mut first = Played {
        peer: peers.remove(at),
        task,
    };
    first.vote(outcome).await;
    let mut peer = peers.remove(0);
    let task = next_assignment(&mut peer).await;
    [first, Played { peer, task }]
}

impl Played {
    /// Votes for an output that is too large to be sent with the vote.
    async fn vote(&mut self, outcome: Outcome) {
        self.peer.vote(&self.task, outcome, &[]).await.unwrap();
    }

    /// Resumes its connection, and sends its vote.
    async fn return_with(&mut self, cluster: &Cluster, outcome: Outcome) {
        let token = self.peer.blob_token.clone();
        self.peer = join(cluster, &self.peer.key, Some(&token)).await;
        assert_eq!(self.peer.blob_token, token);
        self.vote(outcome).await;
        let running = Vec::new();
        let alive = ToCoordinator::Alive { running };
        self.peer.send(&alive).await.unwrap();
    }
}

fn may_fetch(cluster: &Cluster, peer: &Peer, task: &Assignment) -> bool {
    let path = format!("/api/v1/blobs/{}", task.input.sha256());
    let host = format!("Host: {}", cluster.address());
    let token = format!("Authorization: Bearer {}", peer.blob_token);
    get_with(cluster.address(), &path, &[&host, &token])
        .unwrap()
        .0
        == 200
}

#[tokio::test]
async fn seats_keep_their_nonces_tokens_and_large_outputs_through_two_restarts() {
    let mut cluster = Cluster::start(&[]);
    let output = vec![b'x'; 70_000];
    let outcome = Outcome::ok(&output, 5);
    let [mut first, mut second] = seated(&cluster, outcome).await;

    restart(&mut cluster);
    for played in [&mut first, &mut second] {
        // A refusal would make a volunteer give up its task.
        while let Ok(message) = played.peer.receive().await {
            assert!(!matches!(message, ToNode::Refuse { .. }), "{message:?}");
        }
    }
    cluster.kill_server();
    let token = second.peer.blob_token.clone();
    assert!(files_with(&cluster.coordinator.directory(), &token).is_empty());
    cluster.start_server();

    let stranger = join(&cluster, &SecretKey::from_seed(&[3; 32]), Some(&token)).await;
    assert_ne!(stranger.blob_token, token);
    assert!(!may_fetch(&cluster, &stranger, &second.task));
    assert!(may_fetch(&cluster, &second.peer, &second.task));

    second.return_with(&cluster, outcome).await;
    first.return_with(&cluster, outcome).await;
    let asked = next(&mut first.peer, |message| match message {
        ToNode::NeedOutput { sha256 } => Some(sha256),
        _ => None,
    });
    let sha256 = asked.await;
    for (offset, bytes) in [(0, output), (outcome.output_len, Vec::new())] {
        let piece = ToCoordinator::Output {
            sha256,
            offset,
            bytes,
        };
        first.peer.send(&piece).await.unwrap();
    }
    for played in [&mut first, &mut second] {
        let settled = next(&mut played.peer, |message| match message {
            ToNode::Settled { verdict, .. } => Some(verdict),
            _ => None,
        });
        assert!(matches!(settled.await, Settlement::Accepted { .. }));
    }
    let cert = cluster.until("the task has a certificate", |cluster| {
        cluster.certs().pop()
    });
    let nonces: BTreeSet<_> = cert.agree.iter().map(|vote| vote.nonce).collect();
    assert_eq!(
        nonces,
        BTreeSet::from([first.task.nonce, second.task.nonce])
    );
}
