//! Errors of job verification. The text of each names the broken rule.

use crate::crypto::codec::DecodeError;
use crate::ids::{ChainId, Digest, JobId};
use crate::job::subset::SubsetError;
use crate::job::{NotReused, SignedError};
use crate::vote::counted::BrokenRule;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerifyError {
    #[error("rule job_signature: {0}")]
    Job(#[from] SignedError),
    #[error("rule job_id: the coordinator gave job {found} for {asked}")]
    JobId { asked: JobId, found: JobId },
    #[error("rule leaves_encoding: {0}")]
    LeavesEncoding(DecodeError),
    #[error("rule leaves_root: the leaf list is not the one that the job's input_root was made of")]
    LeavesRoot,
    /// A subset job cannot be verified without its parent.
    #[error("rule leaves_subset: this job runs tasks of job {parent} again; verify that one")]
    Subset { parent: JobId },
    #[error(
        "rule subset_parent: the coordinator gave job {id} as one that runs tasks of job {parent} again, which it is not"
    )]
    NotOfParent {
        id: JobId,
        /// The parent that the coordinator claimed.
        parent: JobId,
    },
    #[error("job {id}: {rule}")]
    SubsetRule { id: JobId, rule: SubsetError },
    #[error("task {task}: rule entry_encoding: {error}")]
    Encoding { task: u32, error: DecodeError },
    #[error("task {task}: rule entry_chain: the entry belongs to another ledger ({found})")]
    Chain { task: u32, found: ChainId },
    #[error("rule entry_task: the coordinator gave the entry of task {found} for task {asked}")]
    Task { asked: u32, found: u32 },
    #[error("rule entry_range: task {task} is not one of the job's {task_count}")]
    NoSuchTask { task: u32, task_count: u32 },
    #[error("task {task}: {rule}")]
    Rule { task: u32, rule: BrokenRule },
    #[error("task {task}: rule same_equal: its result is of another job: {}", .why.words())]
    NotTheSame { task: u32, why: NotReused },
    #[error("task {task}: rule output_hash: the output has SHA-256 {found}, the votes say {voted}")]
    OutputHash {
        task: u32,
        found: Digest,
        voted: Digest,
    },
    #[error("task {task}: rule output_length: the output has {found} bytes, the votes say {voted}")]
    OutputLength { task: u32, found: u64, voted: u64 },
}
