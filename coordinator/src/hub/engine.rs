//! Engine: the one task that owns the scheduler. Turns messages into events for the scheduler, and
//! the scheduler's effects into messages.
//!
//! New decisions collect in a batch while the previous batch is being committed. Volunteers and
//! submitters hear of a decision only after its commit.
//!
//! At most one commit runs at a time. While the database fails, the batch grows up to a limit, and
//! then the engine takes no more messages. On shutdown it commits the batch, saves all seats and
//! votes, and tells the nodes. A crash loses the uncommitted batch, and the seats and votes that
//! were not saved: those tasks run again.

mod commit_times;
mod contradictions;
mod effects;
mod holds;
mod jobs;
mod long_tasks;
mod nodes;
mod pace;
mod referee_questions;
mod repairs;
mod requests;
mod returning;
mod reviews;
mod stored;
#[cfg(test)]
mod tests;

pub(super) use returning::{EarlierVote, RepeatedVotes};

use super::commit::{Batch, CommitDone};
use super::connection::{AssignedSeat, Outgoing};
use super::contradiction::Refuted;
use super::event_file::EventFile;
use super::handshake::Joined;
use super::load::LoadedJob;
use super::outputs::Outputs;
use super::program_speed::Speeds;
use super::referee_run::Judged;
use super::saved_tasks::SavedConnection;
use super::verify::Verified;
use super::{HubContext, Totals};
use crate::store::{UnsealedJob, Voided};
use commit_times::CommitTimes;
use contradictions::Contradictions;
use holds::Holds;
use jobs::RunningJob;
use long_tasks::Restoring;
use nodes::NewBan;
use repairs::Repairs;
use returning::MissedResults;
use scheduler::{CaseId, Effect, Event, Network, NodeFact, NodeId, Reputation, Scheduler, bug};
use server::blob_store::BlobStore;
use shared::api::jobs::Priority;
use shared::ids::{Digest, JobId, NodeKey};
use shared::volunteer::protocol::RefuseReason;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use stored::Unsealed;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Messages that may wait for the engine. A full queue slows the senders down.
pub(super) const QUEUE: usize = 8192;
/// Maximum number of messages taken in one round. Their assignments are sent together.
const BATCH: usize = 256;
/// Number of uncommitted decisions at which the engine stops taking messages.
const MAX_UNCOMMITTED: usize = 10_000;
/// How often leases, deadlines and waiting reasons are checked.
const TICK: Duration = Duration::from_millis(500);
/// A commit that takes this long shows an outage of the store.
const STALLED: Duration = Duration::from_secs(3);
/// How long nodes get at a shutdown to read the results of their votes, and to close their sockets.
const FAREWELL: Duration = Duration::from_secs(2);

/// Messages to the engine.
pub(super) enum ToEngine {
    Joined(Box<NewNode>),
    Left {
        node: NodeId,
    },
    /// An event that only the scheduler handles.
    Event(Box<Event>),
    UnknownVote {
        node_key: NodeKey,
    },
    Repeated(RepeatedVotes),
    Verified(Vec<Verified>),
    /// A job was read from the store. `None` if it does not run.
    Loaded {
        id: JobId,
        /// Number of the loading.
        number: u64,
        job: Option<Box<LoadedJob>>,
    },
    /// The referee's answer; `None` when it could not run the task.
    Judged {
        job: JobId,
        task: u32,
        case: CaseId,
        judged: Option<Box<Judged>>,
    },
    /// A certificate no longer counts.
    Voided {
        job: JobId,
        task: u32,
        voided: Voided,
    },
    /// The referee has compared two certificates that contradict each other. Those that it
    /// contradicts are void.
    Settled {
        refuted: Vec<Refuted>,
        is_long: bool,
    },
    /// A request of the [`Hub`](super::Hub) handle.
    Request(Box<dyn FnOnce(&mut Engine) + Send>),
}

impl ToEngine {
    /// A message with an event that only the scheduler handles.
    pub(super) fn event(event: Event) -> Self {
        Self::Event(Box::new(event))
    }
}

/// A node that has joined.
#[derive(Debug)]
pub(super) struct NewNode {
    pub(super) node: NodeId,
    pub(super) joined: Joined,
    /// Hash of its blob token; `None` if it can never resume.
    pub(super) token_sha256: Option<Digest>,
    pub(super) network: Network,
    pub(super) reputation: Reputation,
    pub(super) pools: Vec<String>,
    pub(super) outgoing: mpsc::Sender<Outgoing>,
}

/// The engine's record of a connected node.
struct Node {
    key: NodeKey,
    outgoing: mpsc::Sender<Outgoing>,
    slots: u16,
    invalid_votes: u8,
    /// Assignments of this round, sent as one message at its end.
    unsent: Vec<AssignedSeat>,
    /// Saved with its seats.
    saved: Option<Box<SavedConnection>>,
}

#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Engine {
    hub: Arc<HubContext>,
    scheduler: Scheduler,
    nodes: HashMap<NodeId, Node>,
    by_key: HashMap<NodeKey, NodeId>,
    jobs: HashMap<JobId, RunningJob>,
    /// Jobs that are being loaded, each with the number of its last loading.
    loading: HashMap<JobId, u64>,
    last_load: u64,
    /// Priorities that have changed while their jobs are being loaded.
    newer_priorities: HashMap<JobId, Priority>,
    watchers: HashMap<JobId, watch::Sender<u64>>,
    outputs: Outputs,
    effects: Vec<Effect>,
    /// Nodes with something in `unsent`.
    to_send: Vec<NodeId>,
    batch: Batch,
    commit_times: CommitTimes,
    commits: mpsc::Sender<Batch>,
    /// When the running commit began.
    committing: Option<Instant>,
    /// Whether it changes reviews or caught keys.
    is_committing_reviews: bool,
    draining: bool,
    unsealed: Unsealed,
    /// Blocks are waiting for a storage quorum.
    quorum_missing: bool,
    blob_store_down: bool,
    /// New bans, applied after all other effects of the round: a later effect may change the
    /// reason.
    bans: BTreeMap<NodeKey, NewBan>,
    speeds: Speeds,
    holds: Holds,
    /// Number of errors of the blob store when it was last looked at.
    blob_errors: u64,
    /// Cached totals, and when they were counted.
    totals: Option<(Instant, Totals)>,
    contradictions: Contradictions,
    repairs: Repairs,
    restoring: Restoring,
    missed: MissedResults,
    event_file: Option<EventFile>,
}

impl Engine {
    pub(super) fn new(
        hub: Arc<HubContext>,
        scheduler: Scheduler,
        commits: mpsc::Sender<Batch>,
        unsealed: &[UnsealedJob],
        event_file: Option<EventFile>,
    ) -> Self {
        Self {
            hub,
            scheduler,
            nodes: HashMap::new(),
            by_key: HashMap::new(),
            jobs: HashMap::new(),
            loading: HashMap::new(),
            last_load: 0,
            newer_priorities: HashMap::new(),
            watchers: HashMap::new(),
            outputs: Outputs::default(),
            effects: Vec::new(),
            to_send: Vec::new(),
            batch: Batch::default(),
            commit_times: CommitTimes::default(),
            commits,
            committing: None,
            is_committing_reviews: false,
            draining: false,
            unsealed: Unsealed::new(unsealed),
            quorum_missing: false,
            blob_store_down: false,
            bans: BTreeMap::new(),
            speeds: Speeds::default(),
            holds: Holds::default(),
            blob_errors: 0,
            totals: None,
            contradictions: Contradictions::default(),
            repairs: Repairs::default(),
            restoring: Restoring::default(),
            missed: MissedResults::default(),
            event_file,
        }
    }

    /// Runs until `stop` is cancelled, then commits what is decided, tells every node, and returns.
    pub(super) async fn run(
        mut self,
        mut inbox: mpsc::Receiver<ToEngine>,
        mut committed: mpsc::Receiver<CommitDone>,
        stop: CancellationToken,
    ) {
        self.hold_new_tasks();
        let mut messages = Vec::with_capacity(BATCH);
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        while !stop.is_cancelled() {
            let may_take = self.batch.decisions() < MAX_UNCOMMITTED;
            let commit_at = self.commit_if_due();
            // Biased: a busy inbox must delay neither commits nor ticks.
            tokio::select! {
                biased;
                () = stop.cancelled() => break,
                done = committed.recv() => match done {
                    Some(done) => self.on_committed(done),
                    None => break,
                },
                _ = tick.tick() => self.on_tick(),
                () = tokio::time::sleep_until(commit_at.unwrap_or_else(Instant::now)), if commit_at.is_some() => {}
                count = inbox.recv_many(&mut messages, BATCH), if may_take => {
                    if count == 0 {
                        break;
                    }
                    self.note_blob_errors();
                    for message in messages.drain(..) {
                        self.on_message(message);
                    }
                }
            }
            self.apply_effects();
            self.send_assignments();
        }
        self.stop(&mut inbox, &mut committed).await;
    }

    /// Commits what is decided, saves what is not, and tells every node that the coordinator shuts
    /// down.
    async fn stop(
        &mut self,
        inbox: &mut mpsc::Receiver<ToEngine>,
        committed: &mut mpsc::Receiver<CommitDone>,
    ) {
        self.draining = true;
        // A node that has left will not repeat its last votes.
        for _ in 0..inbox.len() {
            if let Ok(message) = inbox.try_recv() {
                self.on_message(message);
            }
        }

        // The decisions come first, in case there is no time for the rest.
        self.commit_all(committed).await;
        self.scheduler.save_all();
        self.commit_all(committed).await;

        if let Some(file) = self.event_file.take() {
            file.end();
        }
        for node in self.nodes.values() {
            // A node whose queue is full notices the closed socket instead.
            let _ = node
                .outgoing
                .try_send(Outgoing::Refuse(RefuseReason::ShuttingDown));
        }
        // Connections must not wait for room in the inbox. The nodes repeat what is dropped here.
        let dropping = async { while inbox.recv().await.is_some() {} };
        tokio::select! {
            () = self.hub.sockets_closed() => {}
            () = dropping => {}
            () = tokio::time::sleep(FAREWELL) => {}
        }
    }

    /// Commits until nothing is left, or the committer has ended.
    async fn commit_all(&mut self, committed: &mut mpsc::Receiver<CommitDone>) {
        self.save_tasks();
        while self.committing.is_some() || !self.batch.is_empty() {
            self.start_commit();
            let Some(done) = committed.recv().await else {
                return;
            };
            self.on_committed(done);
            self.apply_effects();
            self.save_tasks();
        }
    }

    fn event(&mut self, event: Event) {
        if let Event::Alive { node, running } = &event {
            self.note_answers(*node, running);
        }
        let now = self.hub.clock.now();
        if let Some(file) = &mut self.event_file {
            file.event(now, &event);
        }
        self.scheduler.on_event(now, event);
        let effects = self.scheduler.drain_effects();
        if let Some(file) = &mut self.event_file {
            file.effects(now, effects.as_slice());
        }
        self.effects.extend(effects);
    }

    fn on_message(&mut self, message: ToEngine) {
        match message {
            ToEngine::Joined(node) => self.on_joined(*node),
            ToEngine::Left { node } => self.on_left(node),
            ToEngine::Event(event) => self.event(*event),
            ToEngine::UnknownVote { node_key } => self.record(node_key, &NodeFact::Superseded),
            ToEngine::Repeated(votes) => self.on_repeated_votes(votes),
            ToEngine::Verified(votes) => {
                for vote in votes {
                    self.on_vote(vote);
                }
            }
            ToEngine::Loaded { id, number, job } => {
                self.on_loaded(id, number, job.map(|job| *job));
                self.hand_out_restored(id);
            }
            ToEngine::Judged {
                job,
                task,
                case,
                judged,
            } => self.on_judged(job, task, case, judged.map(|judged| *judged)),
            ToEngine::Voided { job, task, voided } => self.on_voided(job, task, voided),
            ToEngine::Settled { refuted, is_long } => self.on_settled(refuted, is_long),
            ToEngine::Request(request) => request(self),
        }
        self.apply_effects();
    }

    /// Every seat that is assigned or returned causes a commit, so an outage that affects nodes
    /// shows here.
    fn is_commit_stalled(&self) -> bool {
        self.committing
            .is_some_and(|began| began.elapsed() > STALLED)
    }

    /// Tells the scheduler if the blob store has failed since the last call.
    fn note_blob_errors(&mut self) {
        let errors = self.hub.store.blob_store().map_or(0, BlobStore::errors);
        if std::mem::replace(&mut self.blob_errors, errors) != errors {
            self.event(Event::StoreFailed);
        }
    }

    fn on_tick(&mut self) {
        if self.is_commit_stalled() {
            self.event(Event::StoreFailed);
        }
        self.hold_new_tasks();
        self.event(Event::Tick);
        if let Some(file) = &mut self.event_file {
            file.flush();
        }
        self.apply_effects();
        self.expire_jobs();
        self.poll_due_reviews();
        if self.restoring.has_begun {
            self.tend_repairs();
        }
        self.note_pace();
        // A vote that decides nothing causes no commit by itself.
        self.save_tasks();
    }

    fn record(&mut self, key: NodeKey, fact: &NodeFact) {
        if let NodeFact::DoubleVote(votes) = fact {
            self.queue_double_vote(key, votes);
        }
        nodes::add_fact(self.batch.node(key), fact);
    }

    /// Starts a commit if it is due and none runs. Otherwise returns the time to wait for, if any.
    fn commit_if_due(&mut self) -> Option<Instant> {
        let now = Instant::now();
        let due_at = self.commit_times.due_at(self.batch.haste()?, now);
        if due_at > now {
            return Some(due_at);
        }
        self.start_commit();
        None
    }

    fn start_commit(&mut self) {
        let (None, Some(haste)) = (self.committing, self.batch.haste()) else {
            return;
        };
        self.save_tasks();
        let batch = std::mem::take(&mut self.batch);
        self.is_committing_reviews = batch.has_reviews();
        self.commit_times.note_commit(haste, Instant::now());
        match self.commits.try_send(batch) {
            Ok(()) => self.committing = Some(Instant::now()),
            Err(TrySendError::Full(_)) => bug("two batches are committed at once"),
            Err(TrySendError::Closed(_)) => {} // the committer has ended, and this task ends too
        }
    }
}
