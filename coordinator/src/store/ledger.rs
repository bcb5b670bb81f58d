//! Ledger queue. Each fact queues its entry in its own transaction. Once the entry's block has a
//! storage quorum, the entry is *stored* and leaves the queue.
//!
//! Each entry is queued after those that it needs, because only the holder of the lease writes here,
//! one transaction after the other. The sealer decides which entries may overtake others.

mod block;
mod lost;
mod policy;
pub(super) mod queue;
mod read;
pub(super) mod readers;
mod refused;
mod reuse;
mod stored;
mod taken;
mod unsealed;
pub(super) mod void;
mod waiting;

pub use block::{BlockRecord, CutEntry, NewBlock};
pub use policy::PolicyRecord;
pub use read::{NamedBlob, Queued, QueuedFact, UnsealedJob};
pub use refused::{Dropped, StoppedJobs};
pub use stored::{Stored, StoredTask};
pub use void::{Contradicted, Voided};
pub use waiting::{InputsOf, Waiting, WaitingFact, WaitingJob};

/// Kind of a ledger entry (LEDGER.md section 2). Do not reorder: `ledger_queue.kind` has the
/// positions of the variants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum EntryKind {
    Job,
    /// A certificate.
    Cert,
    /// A failure.
    Fail,
    /// The end of a job.
    Done,
    /// A publication.
    Prog,
    /// The withdrawal of a program.
    Withdraw,
    /// A ban of a node, or its end.
    Ban,
    /// Evidence against a node or the leader.
    Evidence,
    /// A policy, which is in force from the next block on.
    Policy,
    /// Declares a certificate void.
    Void,
    /// A version of a source.
    Source,
    /// Lets keys read a source.
    Grant,
    /// Tasks that take the results of an earlier job.
    Reuse,
    /// A standing job.
    StandingJob,
    /// The end of a standing job.
    StandingJobDone,
    /// The rules of private sums.
    Study,
    Question,
    Total,
}

impl EntryKind {
    const fn number(self) -> i64 {
        self as i64
    }
}
