//! Simulated volunteers: they speak the protocol, sign, and answer each task with its input or
//! with a known outcome.

use super::latency::Latencies;
use super::process::http_client;
use ::tests::peer::Peer;
use anyhow::{Context as _, Result, bail, ensure};
use platform::entropy::random_bytes;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, SeatNonce};
use shared::volunteer::protocol::{
    AssignedInput, Assignment, Settlement, SignedVote, ToCoordinator, ToNode,
};
use shared::vote;
use shared::vote::outcome::Outcome;
use std::collections::{HashMap, VecDeque};
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// Timeout for an answer of the coordinator in the handshake.
const TIMEOUT: Duration = Duration::from_secs(30);
/// Slots that a node reports.
const SLOTS: u16 = 4;
/// Nodes of one network.
const NETWORK_SIZE: u32 = 100;
/// Number of nodes that connect at the same time. More would only wait in the listener's queue.
const CONNECT_AT_ONCE: usize = 64;

/// A loopback address to connect from, which stands for a network.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Network(Ipv4Addr);

/// A node that has joined.
#[derive(Debug)]
struct Node {
    peer: Peer,
    window: u16,
    /// Its vote on every task, without output. With `None` the output is the input.
    known: Option<Outcome>,
    server: SocketAddr,
    /// For large inputs, from the first one on.
    http: Option<reqwest::Client>,
}

/// Counters and latencies of nodes.
#[derive(Debug, Default)]
pub(super) struct Done {
    pub(super) assignments: u32,
    pub(super) votes: u32,
    /// Time from an assignment to the report of its certificate.
    pub(super) certified: Latencies,
    /// Time from then to the report of its place on the ledger.
    pub(super) stored: Latencies,
}

/// Last report of a vote, and its time.
#[derive(Debug, Clone, Copy)]
enum Vote {
    Cast(Instant),
    Certified(Instant),
}

/// Nodes that run tasks.
#[derive(Debug)]
pub(super) struct Volunteers {
    nodes: JoinSet<Result<Done>>,
    stop: CancellationToken,
}

impl Volunteers {
    /// Lets `count` nodes join and work. Each takes `pause` for the tasks that it gets together.
    pub(super) async fn start(server: SocketAddr, count: u32, pause: Duration) -> Result<Self> {
        let stop = CancellationToken::new();
        let mut nodes = JoinSet::new();
        let work = |node: Node| {
            nodes.spawn(node.work(pause, stop.clone()));
        };
        join_all(server, (count, CONNECT_AT_ONCE), work).await?;
        Ok(Self { nodes, stop })
    }

    /// Lets `count` nodes join that vote for `outcome` at once on every task. Its output must be
    /// empty.
    pub(super) async fn start_knowing(
        server: SocketAddr,
        count: u32,
        outcome: Outcome,
    ) -> Result<Self> {
        let stop = CancellationToken::new();
        let mut nodes = JoinSet::new();
        for number in 0..count {
            let key = SecretKey::from_seed(&random_bytes());
            let mut node = Node::join(server, key, number).await?;
            node.known = Some(outcome);
            nodes.spawn(node.work(Duration::ZERO, stop.clone()));
        }
        Ok(Self { nodes, stop })
    }

    /// Stops the nodes. Returns the sum of their counters.
    pub(super) async fn stop(mut self) -> Result<Done> {
        self.stop.cancel();
        let mut all = Done::default();
        while let Some(node) = self.nodes.join_next().await {
            let done = node.context("a simulated volunteer panicked")??;
            all.votes = all.votes.saturating_add(done.votes);
            all.assignments = all.assignments.saturating_add(done.assignments);
            all.certified.extend(done.certified);
            all.stored.extend(done.stored);
        }
        ensure!(all.votes > 0, "no vote was cast");
        Ok(all)
    }
}

/// Idle nodes.
#[derive(Debug)]
pub(super) struct Idlers {
    /// These tasks end only after an error.
    _nodes: JoinSet<Result<()>>,
}

impl Idlers {
    /// Lets `count` nodes join, and waits until the coordinator has told each that there is no
    /// work.
    pub(super) async fn start(server: SocketAddr, count: u32) -> Result<Self> {
        Self::start_with(server, count, CONNECT_AT_ONCE).await
    }

    /// Like [`start`](Self::start), with the same keys. All connect at the same moment.
    pub(super) async fn start_at_once(server: SocketAddr, count: u32) -> Result<Self> {
        Self::start_with(server, count, usize::MAX).await
    }

    async fn start_with(server: SocketAddr, count: u32, at_once: usize) -> Result<Self> {
        let mut nodes = JoinSet::new();
        let (told, mut events) = mpsc::channel(usize::try_from(count)?.max(1));
        let idle = |node: Node| {
            nodes.spawn(node.idle(told.clone()));
        };
        join_all(server, (count, at_once), idle).await?;
        for _ in 0..count {
            if timeout(TIMEOUT, events.recv()).await.is_err() {
                while let Some(ended) = nodes.try_join_next() {
                    ended??;
                }
                bail!("a volunteer was not told in time that there is nothing to do");
            }
        }
        Ok(Self { _nodes: nodes })
    }
}

/// Lets nodes join, each with its own key, on networks of 100 nodes each. `then` gets each node as
/// soon as it has joined, because the coordinator drops a connection that nobody reads.
async fn join_all(
    server: SocketAddr,
    (count, at_once): (u32, usize),
    mut then: impl FnMut(Node),
) -> Result<()> {
    let mut joining = JoinSet::new();
    for number in 0..count {
        if joining.len() >= at_once
            && let Some(node) = joining.join_next().await
        {
            then(node??);
        }
        let key = SecretKey::from_seed(&Digest::of(&number.to_be_bytes()).0);
        joining.spawn(Node::join(server, key, number));
    }
    while let Some(node) = joining.join_next().await {
        then(node??);
    }
    Ok(())
}

impl Network {
    /// Address number `number` from 127.1.0.1 on. Volunteers are spread over /24 networks.
    fn of(number: u32) -> Self {
        let network = (number / NETWORK_SIZE).wrapping_add(256);
        let [_, _, high, low] = network.to_be_bytes();
        Self(Ipv4Addr::new(127, high, low, 1))
    }
}

impl Node {
    /// Connects and joins. It tries again after a refusal, as volunteers do.
    async fn join(server: SocketAddr, key: SecretKey, number: u32) -> Result<Self> {
        let began = Instant::now();
        loop {
            let joining = Self::join_now(server, key.clone(), Network::of(number));
            match timeout(TIMEOUT, joining)
                .await
                .unwrap_or_else(|late| Err(late.into()))
            {
                Err(_) if began.elapsed() < TIMEOUT * 4 => {
                    tokio::time::sleep(Duration::from_secs(1)).await;
                }
                joined => return joined.with_context(|| format!("volunteer {number} cannot join")),
            }
        }
    }

    async fn join_now(server: SocketAddr, key: SecretKey, network: Network) -> Result<Self> {
        let mut peer = Peer::connect(server, network.0).await?;
        peer.key = key;
        let window = peer.join(SLOTS).await?.window;
        Ok(Self {
            peer,
            window,
            known: None,
            server,
            http: None,
        })
    }

    /// Reports free slots. Then sends to `told` each time the coordinator says that there is no
    /// work. Heartbeats may come at any time.
    async fn idle(mut self, told: mpsc::Sender<()>) -> Result<()> {
        let free = self.window;
        self.peer.send(&ToCoordinator::Slots { free }).await?;
        loop {
            match self.peer.receive().await? {
                ToNode::Idle { .. } => told.send(()).await?,
                ToNode::Beat | ToNode::Notice { .. } => {}
                other => bail!("expected nothing to do, found {other:?}"),
            }
        }
    }

    /// Answers tasks until it is stopped, then sends Goodbye.
    async fn work(mut self, pause: Duration, stop: CancellationToken) -> Result<Done> {
        let free = self.window;
        self.peer.send(&ToCoordinator::Slots { free }).await?;
        let mut done = Done::default();
        let mut open: HashMap<SeatNonce, Vote> = HashMap::new();
        // The current tasks, and the time at which they are done. Messages are read meanwhile.
        let mut running: VecDeque<(tokio::time::Instant, Vec<Assignment>)> = VecDeque::new();
        loop {
            let next = running.front().map(|(until, _)| *until);
            let message = tokio::select! {
                message = self.peer.receive() => message?,
                () = until(next) => {
                    if let Some((_, assignments)) = running.pop_front() {
                        self.answer(&assignments).await?;
                    }
                    continue;
                }
                () = stop.cancelled() => break,
            };
            match message {
                ToNode::Assign(assignments) => {
                    let now = Instant::now();
                    let count = u32::try_from(assignments.len())?;
                    done.assignments = done.assignments.saturating_add(count);
                    done.votes = done.votes.saturating_add(count);
                    let cast = assignments.iter().map(|task| (task.nonce, Vote::Cast(now)));
                    open.extend(cast);
                    if pause.is_zero() {
                        self.answer(&assignments).await?;
                    } else {
                        running.push_back((tokio::time::Instant::now() + pause, assignments));
                    }
                }
                ToNode::Settled {
                    assignment,
                    verdict,
                } => {
                    let now = Instant::now();
                    let Settlement::Accepted { ledger_index } = verdict else {
                        open.remove(&assignment);
                        continue;
                    };
                    match open.remove(&assignment) {
                        Some(Vote::Cast(at)) => done.certified.push(now.duration_since(at)),
                        Some(Vote::Certified(at)) => done.stored.push(now.duration_since(at)),
                        None => {}
                    }
                    if ledger_index.is_none() {
                        open.insert(assignment, Vote::Certified(now));
                    }
                }
                ToNode::Refuse { reason } => bail!("a volunteer was refused: {reason:?}"),
                _ => {}
            }
        }
        self.peer.leave().await?;
        Ok(done)
    }

    async fn answer(&mut self, assignments: &[Assignment]) -> Result<()> {
        for assignment in assignments {
            if let AssignedInput::Fetch { sha256, len } = assignment.input
                && self.known.is_none()
            {
                self.download(sha256, len).await?;
            }
        }
        let votes = assignments.iter().map(|task| self.vote(task)).collect();
        self.peer.send(&ToCoordinator::Vote(votes)).await?;
        let free = self.window;
        self.peer.send(&ToCoordinator::Slots { free }).await
    }

    async fn download(&mut self, sha256: Digest, len: u64) -> Result<()> {
        let http = match &self.http {
            Some(http) => http,
            None => self.http.insert(http_client()?),
        };
        let request = http.get(format!("http://{}/api/v1/blobs/{sha256}", self.server));
        let answer = request.bearer_auth(&self.peer.blob_token).send().await?;
        // The task may have been decided meanwhile.
        if answer.status() != reqwest::StatusCode::NOT_FOUND {
            let bytes = answer.error_for_status()?.bytes().await?;
            ensure!(bytes.len() as u64 == len, "the input {sha256} is cut short");
        }
        Ok(())
    }

    fn vote(&self, assignment: &Assignment) -> SignedVote {
        let output = match &assignment.input {
            AssignedInput::Inline(input) if self.known.is_none() => input.clone(),
            AssignedInput::Inline(_) | AssignedInput::Fetch { .. } => Vec::new(),
        };
        let outcome = self.known.unwrap_or_else(|| Outcome::ok(&output, 0));
        let vote = vote::Vote {
            job_id: assignment.job_id,
            task: assignment.task,
            attempt: assignment.attempt,
            seat: assignment.seat,
            nonce: assignment.nonce,
            input_sha256: assignment.input.sha256(),
            module_sha256: assignment.module_sha256,
            outcome,
            node_key: self.peer.key.node_key(),
        };
        SignedVote {
            assignment: assignment.nonce,
            outcome,
            signature: self.peer.key.sign(&vote.encode(self.peer.chain)),
            output,
            stderr_tail: Vec::new(),
        }
    }
}

/// Waits until this time. With `None` it never returns.
pub(super) async fn until(time: Option<tokio::time::Instant>) {
    match time {
        Some(time) => tokio::time::sleep_until(time).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn volunteers_are_spread_over_networks_of_a_hundred() {
        assert_eq!(Network::of(99), Network::of(0));
        assert_ne!(
            Network::of(100).0.octets()[..3],
            Network::of(0).0.octets()[..3]
        );
        assert!(Network::of(u32::from(u16::MAX)).0.is_loopback());
    }
}
