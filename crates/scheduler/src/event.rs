//! Events: everything that the hub tells the scheduler.

use super::effect::Lie;
use super::jobs::{JobPlan, Needs};
use super::projects::ProjectId;
use super::refutations::Refutation;
use super::reputation::Reputation;
use super::saved::SavedTask;
use serde::{Deserialize, Serialize};
use shared::api::jobs::{Hold, Priority};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, SubmitterKey};
use shared::ledger::entry::void::RefereeOutcome;
use shared::selection::Weights;
use shared::volunteer::protocol::{Capacity, UnableReason};
use shared::vote::cert::{Dissent, SeatVote};
use shared::vote::outcome::Outcome;

/// One connection of a node. The hub never reuses a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NodeId(pub u64);

/// Network of a connection: /24 of IPv4 or /48 of IPv6. The scheduler only compares networks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Network(pub [u8; 8]);

/// One question to the referee. A scheduler never reuses a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CaseId(pub u64);

/// Result of the referee's own run of a task, signed with its key.
pub type Refereed = RefereeOutcome;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NodeInfo {
    pub id: NodeId,
    /// One key has one connection: the hub sends [`Event::NodeLeft`] for an older one first.
    pub key: NodeKey,
    /// Submitter keys of the node's owner. The node may not vote on their jobs.
    pub owners: Vec<SubmitterKey>,
    pub network: Network,
    /// Tasks that it runs at the same time.
    pub slots: u16,
    /// Maximum memory that a task may use on it, in pages of 64 KiB.
    pub memory_pages: u32,
    /// Engines that may run its programs, a bit for each.
    pub engines: u8,
    /// Class of machine. Equal numbers mean the same class.
    pub machine: u8,
    /// Private groups that it belongs to.
    pub pools: Vec<String>,
    /// Its stored reputation. The scheduler prefers its own data if that is newer.
    pub reputation: Reputation,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Event {
    /// [`Event::JobAddedWithNeeds`] with the default needs.
    JobAdded(JobPlan),
    /// The job is complete, cancelled or expired. Its open tasks are dropped.
    JobEnded { job: JobId },
    /// A node has joined. It gets no work before its first [`Event::Slots`].
    NodeJoined(NodeInfo),
    /// A connection is closed. Its seats are assigned to other nodes at once.
    NodeLeft { node: NodeId },
    /// How many more assignments the node can take. Replaces the earlier number.
    Slots { node: NodeId, free: u16 },
    /// Heartbeat: the node still holds these assignments. Their leases are renewed.
    Alive {
        node: NodeId,
        running: Vec<SeatNonce>,
    },
    /// A vote. Its signature over the Vote of assignment `nonce` verifies with the key of `node`.
    Voted {
        node: NodeId,
        nonce: SeatNonce,
        outcome: Outcome,
        signature: Signature,
        /// Whether the output's bytes are in hand. An empty output always is.
        has_output: bool,
    },
    /// A vote with a bad signature, outcome or output. The hub tells the node.
    InvalidVote { node: NodeId, nonce: SeatNonce },
    /// The node could not run the task.
    Unable {
        node: NodeId,
        nonce: SeatNonce,
        reason: UnableReason,
    },
    /// The bytes of an output are in hand and match their hash.
    OutputArrived {
        job: JobId,
        task: u32,
        sha256: Digest,
    },
    /// The certificate or Fail of a decided task is stored, so the voters may be told.
    Committed { job: JobId, task: u32 },
    /// The answer to [`super::Effect::Referee`].
    Refereed {
        case: CaseId,
        /// `None` if the referee could not run the task.
        result: Option<Refereed>,
    },
    /// The certificate of [`super::Effect::Void`] is declared void in the store. The task must be
    /// decided again.
    Voided { job: JobId, task: u32 },
    /// An admin has changed a node's reputation: trusted it, banned it or lifted a ban.
    SetReputation {
        key: NodeKey,
        reputation: Reputation,
    },
    /// An admin has changed the private groups of a node.
    Pools {
        key: NodeKey,
        /// All its groups, not only the new ones.
        pools: Vec<String>,
    },
    /// Whether too many decided tasks wait for the storage quorum. While they do, no new task
    /// starts. Tasks that have started go on.
    Held(bool),
    /// Time has passed. A few ticks a second are enough for leases, timeouts and waiting reasons.
    Tick,
    /// The referee has contradicted a key's vote after comparing its certificate with that of
    /// another job, and no volunteer agrees with the referee.
    Refuted(Refutation),
    /// The refutations that an earlier coordinator has stored.
    RefutationsStored(Vec<Refutation>),
    /// An admin has lifted the ban of a key. That lifts its refutations too.
    Unbanned { key: NodeKey },
    /// The store fails at present. Inputs and outputs that do not arrive meanwhile count against no
    /// task.
    StoreFailed,
    /// A job can be scheduled. A job that is already known changes nothing.
    JobAddedWithNeeds(JobPlan, Needs),
    /// Which tasks the node takes from now on, and the file lists that it claims to hold.
    Capacity {
        node: NodeId,
        capacity: Capacity,
        file_lists: Vec<Digest>,
    },
    /// The guests of a node can load side modules.
    LoadsCode { node: NodeId },
    /// Why a job begins no tasks from now on; `None` lets it go on. Tasks that have begun go on. A
    /// hold for an unknown job applies to the next job that is added, if that is the one.
    JobHeld { job: JobId, hold: Option<Hold> },
    /// A job has left the public list, or has come into it.
    JobListed { job: JobId, is_private: bool },
    /// A job's priority among the jobs of its key from now on. A job is added with normal priority.
    JobPrioritised { job: JobId, priority: Priority },
    /// Tasks that an earlier coordinator has saved. They are restored when their job is added. The
    /// nodes of their seats must have joined before that. A job can have several such events.
    TasksSaved { job: JobId, tasks: Vec<SavedTask> },
    /// The policy program of a job has run. Until its weights have arrived, the job admits no node.
    /// Ignored for a job that is unknown, has no policy program or already has weights.
    PolicyRun {
        job: JobId,
        /// `None` if the run failed.
        weights: Option<Weights>,
    },
    /// Other nodes are to run these committed tasks again. Each check is answered by one
    /// [`super::Effect::Checked`], unless the job is unknown or ends first.
    Checks { job: JobId, checks: Vec<Check> },
    /// A dispute from the store: a late dissent, an appeal, or one that was open when the job was
    /// last scheduled. The referee runs the task even if no vote differs. Ignored if the job is
    /// unknown.
    Dispute {
        job: JobId,
        task: u32,
        /// Without the votes of caught liars.
        votes: Vec<Dissent>,
        /// `None` if the task has no certificate.
        sealed: Option<Sealed>,
    },
    /// The referee and the certificate of another job both contradict this node's vote.
    Lied { key: NodeKey, lie: Box<Lie> },
    /// A job is in the public list, and in this project. Unlike [`Event::JobListed`], this lets it
    /// collect lone votes.
    JobPublished {
        job: JobId,
        project: Option<ProjectId>,
        /// Of the jobs of a project, those with a lower position get volunteers first.
        #[serde(default)]
        position: u64,
    },
    /// The project that a node helps from now on. It keeps the seats that it has.
    ProjectChosen {
        node: NodeId,
        project: Option<ProjectId>,
        /// Whether it takes other jobs while the project has no work for it.
        helps_others: bool,
    },
    /// These are all keys of one person, connected or not. A single key has left its group.
    DevicesJoined { keys: Vec<NodeKey> },
    /// This connection waits for the results of these votes, which its key cast on earlier ones.
    VoterReturned { node: NodeId, votes: Vec<SeatNonce> },
    /// [`Event::Held`] for the jobs of one submitter, including those that are added later.
    KeyHeld { key: SubmitterKey, held: bool },
}

/// The committed result of a task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sealed {
    /// The attempt of its certificate.
    pub attempt: u16,
    pub outcome: Outcome,
    /// The votes for it in the certificate and in earlier checks, without those of banned keys.
    pub agree: Vec<SeatVote>,
    /// All keys that have ever voted for it. None of them may check it.
    pub signers: Vec<NodeKey>,
}

/// A request for further votes on a committed task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    pub task: u32,
    pub sealed: Sealed,
    /// Votes that the result lacks for a majority. The check waits for volunteers until it has
    /// them. With 0 it collects one vote, or none if no other volunteer can run the task.
    pub missing: u8,
}

/// A seat that is assigned to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatRef {
    /// Identifies the assignment.
    pub nonce: SeatNonce,
    pub job: JobId,
    pub task: u32,
    /// The attempt that opened the seat, from 1.
    pub attempt: u16,
    pub seat: u8,
}
