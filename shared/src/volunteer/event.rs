//! Events and effects of a volunteer: the inputs and outputs of its state machine.

use crate::ids::{ChainId, ChallengeNonce, Digest, SeatNonce, Signature};
use crate::volunteer::protocol::{
    Assignment, Capacity, FrameError, IdleReason, NodeLimits, OwnerProof, ProjectChoice,
    RefuseReason, Settlement, SignedVote, ToCoordinator, ToNode, UnableReason,
};
use crate::vote::Vote;
use crate::vote::outcome::Outcome;
use std::sync::Arc;

/// An event that the shell reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// The user starts the node.
    Start,
    /// The user stops the node.
    Stop,
    /// How much work to take from now on, connected or not.
    SetMode(WorkMode),
    /// Whether the node pauses because its machine runs on battery. Submitters are told.
    OnBattery(bool),
    /// Which tasks to take from now on, connected or not. Assignments that are held go on.
    Capacity(Capacity),
    /// Which project to help from now on, connected or not. Assignments that are held go on.
    Project(Option<ProjectChoice>),
    /// Hashes of all file lists whose files the shell holds, most recently used first. The
    /// coordinator hears them, so name only those that came from its address.
    FileLists(Vec<Digest>),
    /// Reconnect now: the user asks for it, or the network is back.
    Retry,
    Opened,
    /// The socket is closed or could not be opened. Also the answer to [`Effect::Close`].
    Closed {
        /// Why, in words.
        why: String,
        /// A random number, which spreads the reconnections of many volunteers.
        jitter: u16,
    },
    Received(ToNode),
    /// A frame arrived that is not a message.
    Garbled(FrameError),
    /// A ping arrived, so the coordinator is alive.
    Pinged,
    /// Answer to [`Effect::Prove`].
    Proved(Proof),
    /// Answer to [`Effect::Prepare`]: module and input are ready.
    Prepared(SeatNonce),
    /// Answer to [`Effect::Prepare`]: module or input is not available.
    Unprepared(SeatNonce, UnableReason),
    /// A run waits until its program is compiled or loaded. It has no wall-clock limit meanwhile,
    /// so the shell must limit the wait.
    Delayed(SeatNonce),
    /// The guest of a delayed run begins, and its wall-clock limit begins anew.
    Began(SeatNonce),
    /// The owner's programs have kept each running guest from the processor for this time. It
    /// counts neither for wall-clock limits nor for the node's speed.
    Preempted {
        ms: u64,
    },
    /// Answer to [`Effect::Run`]: exactly one for each, even after [`Effect::Halt`].
    Ran(SeatNonce, RunEnd),
    /// Answer to [`Effect::Sign`].
    Signed(SeatNonce, Signature),
    /// The time that [`super::Volunteer::next_wake`] returned has come.
    Tick,
}

/// How much work a volunteer takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WorkMode {
    /// As much as it has room for.
    Active,
    /// Nothing new. Running guests finish, and assignments that have not started are given back.
    Draining,
    /// Nothing at all. Running guests are halted, and their assignments are given back too.
    Paused,
    /// As `Paused`, but long tasks that have begun are kept, and the shell suspends their guests. A
    /// task is given back once it has been suspended for as long as its wall-clock limit in all.
    Suspended,
}

/// How a guest's run ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunEnd {
    /// It has an outcome. The shell keeps its output under the output's hash.
    Done {
        /// The outcome to vote for.
        outcome: Outcome,
        /// End of the guest's stderr.
        stderr_tail: Vec<u8>,
    },
    /// It could not run to its end.
    Unable(UnableReason),
    Halted,
}

/// Signed answer to a challenge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proof {
    /// Nonce of the challenge.
    pub nonce: ChallengeNonce,
    /// The node's signature over Auth.
    pub signature: Signature,
    /// Answer to the Work puzzle.
    pub work: u64,
    /// The owners' signatures over OwnerAuth.
    pub owners: Vec<OwnerProof>,
}

/// Something that the shell must do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Open a socket; answer [`Event::Opened`] or [`Event::Closed`].
    Open,
    /// Close the socket, even while it opens; answer [`Event::Closed`].
    Close,
    /// Sign Auth and OwnerAuth and find the Work answer; answer [`Event::Proved`].
    Prove {
        nonce: ChallengeNonce,
        chain_id: ChainId,
        /// Number of zero bits that the Work hash must have.
        work_bits: u8,
    },
    /// Store the name of the ledger that this address has.
    Remember {
        origin: String,
    },
    /// The node has joined. Use this token for inputs, and these limits, from now on.
    Admit {
        /// Bearer token for assigned inputs.
        blob_token: String,
        limits: NodeLimits,
    },
    Send(ToCoordinator),
    /// Send these votes in one frame. The outputs are empty here: add each one that has at most
    /// [`crate::volunteer::protocol::MAX_INLINE_BYTES`].
    SendVotes(Vec<SignedVote>),
    /// Fetch module, input and common file; answer [`Event::Prepared`] or [`Event::Unprepared`].
    Prepare(Arc<Assignment>),
    /// Delete what was prepared, or stop preparing it. There is no answer.
    Discard(SeatNonce),
    /// Run the prepared guest; answer [`Event::Ran`].
    Run(SeatNonce),
    /// Stop a running guest. [`Event::Ran`] still follows.
    Halt(SeatNonce),
    /// Sign this vote; answer [`Event::Signed`].
    Sign {
        chain_id: ChainId,
        vote: Vote,
    },
    /// Send this output in pieces, one output after the other. Send nothing if it is lost.
    SendOutput(Digest),
    /// Delete this output, because no vote needs it. After later events, ask
    /// [`super::Volunteer::needs_output`] first.
    Forget(Digest),
    /// Tell the user.
    Report(Report),
    /// The volunteer has ended. No effect follows until it is started again.
    End(End),
}

/// Information for the user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Report {
    Joined {
        /// Name of the ledger.
        origin: String,
    },
    /// This address had another ledger before.
    OtherLedger { before: String, now: String },
    /// The node runs another program, or for another job, than before.
    Computing(Arc<Assignment>),
    /// There is no work, for this reason.
    Idle(IdleReason),
    /// A message from the coordinator.
    Notice(String),
    /// The connection is lost. The node will reconnect.
    Offline {
        /// Why, in words.
        why: String,
        /// The coordinator's reason, if it refused the node.
        refused: Option<RefuseReason>,
        /// Time until the next try, ms.
        retry_ms: u64,
    },
    /// A vote was settled.
    Settled {
        assignment: SeatNonce,
        verdict: Settlement,
    },
    /// The certificate of an accepted vote is stored on the ledger. Reported once, after
    /// [`Report::Settled`].
    Stored {
        assignment: SeatNonce,
        /// Index of the certificate on the ledger.
        index: u64,
    },
    /// The node could not run a task.
    Unable {
        assignment: Arc<Assignment>,
        reason: UnableReason,
    },
}

/// Why a volunteer has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The user stopped it.
    Stopped,
    /// The coordinator refused it, and a retry would not help.
    Refused(RefuseReason),
    /// The coordinator's chain id does not belong to its origin.
    FalseChain { origin: String },
    /// The coordinator is older than version 0.5.0, and would not understand this volunteer.
    OldCoordinator,
}
