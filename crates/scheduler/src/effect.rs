//! Effects: what the scheduler wants done after an event.

use super::event::{CaseId, NodeId, Refereed, SeatRef};
use super::refutations::Refutation;
use super::reputation::Reputation;
use serde::{Deserialize, Serialize};
use shared::api::jobs::{AttemptReason, WaitingReason};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, UnixMs};
use shared::ledger::entry::void::VoidReason;
use shared::volunteer::protocol::{IdleReason, Settlement, UnableReason};
use shared::vote::cert::{Dissent, RefereeVote, Relaxed, SeatVote};
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;

/// Something that the caller must do. Effects are carried out in order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum Effect {
    /// Send the task to the node.
    Assign { node: NodeId, seat: SeatRef },
    /// Tell the node to stop: its vote can no longer change a verdict, or its lease expired.
    Cancel { node: NodeId, nonce: SeatNonce },
    /// Ask the node for the bytes of an output that it voted for.
    NeedOutput {
        node: NodeId,
        job: JobId,
        task: u32,
        sha256: Digest,
        /// In bytes.
        len: u64,
    },
    /// Commit this, then send [`super::Event::Committed`].
    Decided(Decision),
    /// Tell the node the result of its vote. The connection that voted may be closed.
    Settled {
        node: NodeId,
        key: NodeKey,
        nonce: SeatNonce,
        settlement: Settlement,
    },
    /// Tell the node why it has no work.
    Idle { node: NodeId, reason: IdleReason },
    /// Add a fact to the node's record.
    Record { key: NodeKey, what: NodeFact },
    /// Store the node's new reputation in the same commit as the facts that changed it.
    Reputation {
        key: NodeKey,
        reputation: Box<Reputation>,
    },
    /// Run this task on the coordinator and answer with [`super::Event::Refereed`], even if it
    /// cannot be run. The open questions keep within [`super::RefereeBudget`]. The bytes of the
    /// output must be in hand by then.
    Referee {
        job: JobId,
        task: u32,
        /// The referee's Vote names this attempt, and seat 255.
        attempt: u16,
        /// Repeat this in the answer.
        case: CaseId,
    },
    /// The referee has refuted a vote: write the evidence and a ban to the ledger.
    Lied {
        key: NodeKey,
        /// End of the ban.
        until: UnixMs,
        lie: Box<Lie>,
    },
    /// The referee contradicts a committed certificate: declare it void, then send
    /// [`super::Event::Voided`]. If the certificate is not stored yet, it may be dropped instead.
    Void(Box<Contradicted>),
    /// The reason for which a job waits has changed; `None` if it goes on.
    JobWaiting {
        job: JobId,
        reason: Option<WaitingReason>,
    },
    /// A task needs more seats, or a seat came back.
    Attempt {
        job: JobId,
        task: u32,
        attempt: u16,
        reason: AttemptReason,
    },
    /// Add these votes to the stored dispute about a task, and keep it until [`Effect::Resolved`].
    Disputed {
        job: JobId,
        task: u32,
        votes: Vec<Dissent>,
    },
    /// A vote contradicts a task that is already decided. Store it as for [`Effect::Disputed`], then
    /// send [`super::Event::Dispute`]. The job may have ended.
    LateDissent {
        job: JobId,
        task: u32,
        vote: Box<Dissent>,
    },
    /// The dispute about a task is over: delete it.
    Resolved { job: JobId, task: u32 },
    /// The referee is off, or cannot run a committed task that is in dispute. The result stays in
    /// doubt.
    Unresolved { job: JobId, task: u32 },
    /// A node has lied in this job. None of its votes counts any longer, in any job: send
    /// [`super::Event::Checks`] for the results that lose their majority.
    Caught { key: NodeKey, job: JobId },
    /// Only the referee contradicts a key's vote so far. Store that, and treat the key as for
    /// [`Effect::Caught`], but only in the jobs of this owner.
    Refuted(Refutation),
    /// A refutation no longer holds: the key's votes in the jobs of this owner count again.
    Lifted(Refutation),
    /// A check has ended. Store its votes if the task still has this outcome.
    Checked(Box<Checked>),
}

/// What a check has collected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Checked {
    pub job: JobId,
    pub task: u32,
    /// The outcome that was checked.
    pub outcome: Outcome,
    /// New votes for it. Fewer than were missing if the result is void or stays in dispute.
    pub agree: Vec<SeatVote>,
    /// Whether the check ended because too many nodes could not run the task.
    pub is_beyond_nodes: bool,
}

/// A vote that the referee's run refutes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lie {
    pub seat: SeatRef,
    /// The outcome that the node claimed.
    pub outcome: Outcome,
    /// The node's signature of the vote.
    pub signature: Signature,
    /// The referee's Vote names this attempt.
    pub attempt: u16,
    pub truth: Refereed,
}

/// A committed certificate that the referee contradicts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Contradicted {
    pub job: JobId,
    pub task: u32,
    pub reason: VoidReason,
    /// Votes against the certificate, sorted by node key.
    pub votes: Vec<Dissent>,
    pub truth: Refereed,
}

/// The verdict on a task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum Decision {
    /// An outcome has a majority, or the referee has settled the task.
    Accepted(Accepted),
    /// No outcome can be accepted.
    Failed(Failed),
}

/// Content of a certificate, except for what the job adds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Accepted {
    pub job: JobId,
    pub task: u32,
    /// The attempt that decided the task.
    pub attempt: u16,
    /// Number of seats in that attempt.
    pub chosen: u8,
    /// Seat rules that did not hold among the counted votes.
    pub relaxed: Relaxed,
    pub outcome: Outcome,
    /// Votes for the outcome, sorted by node key.
    pub agree: Vec<SeatVote>,
    /// Counted votes against it, sorted by node key.
    pub dissent: Vec<Dissent>,
    /// The referee's vote, if it settled the task.
    pub referee: Option<RefereeVote>,
}

/// Content of a Fail, except for what the job adds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Failed {
    pub job: JobId,
    pub task: u32,
    /// The last attempt.
    pub attempt: u16,
    pub reason: FailReason,
    /// All counted votes, sorted by node key.
    pub votes: Vec<Dissent>,
}

/// A fact for a node's record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum NodeFact {
    /// It got a seat.
    Assigned,
    /// Its vote agrees with a committed certificate.
    Accepted {
        /// Agreed fuel that the vote earns.
        credit: u64,
    },
    /// Its vote was counted and outvoted.
    Outvoted,
    /// Its vote has a bad signature, outcome or output and cannot count.
    Invalid,
    /// Its vote came after its seat was assigned again, its task was decided or its job had ended.
    Superseded,
    /// It sent two different votes on one nonce. The first one counts.
    DoubleVote(Box<DoubleVote>),
    /// It voted on another node's nonce, or repeated a vote on the connection that was told the
    /// result.
    Replayed,
    /// It could not run a task, or did not deliver an output.
    Unable(UnableReason),
    /// It left, and its assignment came back.
    Returned,
    /// Its lease expired, and its assignment came back.
    Expired,
}

/// Evidence of a double vote: both votes with their signatures.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DoubleVote {
    pub seat: SeatRef,
    pub first: (Outcome, Signature),
    pub second: (Outcome, Signature),
}
