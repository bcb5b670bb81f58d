//! Checks of a submitted job: every rule that needs no database.

use super::super::{ApiConfig, ApiError};
use shared::api::jobs::{MAX_TITLE_CHARS, SubmitJob};
use shared::api::problem::ProblemCode;
use shared::api::status::ServerLimits;
use shared::ids::{ChainId, Digest, JobId, SourceId, UnixMs};
use shared::job::leaf::{Leaf, decode_chunk_list, decode_subset_list, input_root};
use shared::job::subset;
use shared::job::{Input, Job, MAX_LASTS_MS, SignedJob};
use shared::text::plain::hidden_in;

/// Maximum size of all inputs of a job together, bytes. Each is stored four times.
const MAX_INPUT_BYTES: u64 = 1 << 40;

/// A job whose signature, limits and leaves are valid.
#[derive(Debug)]
pub(super) struct Checked {
    pub(super) signed: SignedJob,
    pub(super) leaves: CheckedLeaves,
}

/// Inputs of the tasks, in task order.
#[derive(Debug)]
pub(in super::super) enum CheckedLeaves {
    /// Blobs.
    Chunks(Vec<Digest>),
    /// Lines that are computed from a range.
    Range,
    /// The inputs of these tasks of the parent. Whether the parent has such tasks is not checked
    /// yet.
    Subset { parent: JobId, tasks: Vec<u32> },
    /// The chunks of this version of a source. Whether there is one that the submitter may read is
    /// not checked yet.
    Source(SourceId),
}

/// Checks a submission. The error names the first broken rule. Hashes up to a million leaves, so
/// call it on a blocking thread.
pub(super) fn check(
    chain: ChainId,
    config: &ApiConfig,
    body: &SubmitJob,
    now: UnixMs,
) -> Result<Checked, ApiError> {
    let signed = SignedJob::decode(chain, &body.job).map_err(|error| invalid(error.to_string()))?;
    if signed.run().is_some() {
        return Err(invalid("only the server runs standing jobs"));
    }
    let job = signed.job();
    check_title(&body.title)?;
    check_limits(job, &config.limits)?;
    check_deadline(job, now)?;
    let leaves = check_leaves(job, &body.leaves, &config.limits)?;
    Ok(Checked { signed, leaves })
}

pub(super) fn not_offered(detail: String) -> ApiError {
    ApiError::field(ProblemCode::NotOffered, "/job", detail)
}

pub(super) fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::JobInvalid, "/job", detail)
}

pub(in super::super) fn check_title(title: &str) -> Result<(), ApiError> {
    let refused = |detail: String| Err(ApiError::field(ProblemCode::JobInvalid, "/title", detail));
    let chars = title.chars().count();
    if chars > MAX_TITLE_CHARS {
        return refused(format!(
            "the title has {chars} characters: at most {MAX_TITLE_CHARS}"
        ));
    }
    if let Some(hidden) = hidden_in(title) {
        return refused(format!(
            "the title has {hidden}, which cannot be seen: plain text only"
        ));
    }
    Ok(())
}

/// Checks that the coordinator takes jobs with these limits.
pub(in super::super) fn check_limits(job: &Job, limits: &ServerLimits) -> Result<(), ApiError> {
    let (tasks, most) = (job.task_count, limits.tasks);
    if tasks > most {
        return Err(not_offered(format!(
            "task_count is {tasks}: this coordinator takes at most {most}"
        )));
    }
    limits
        .check_limits(&job.limits)
        .map_err(|over| not_offered(over.to_string()))?;
    if job.limits.wall_ms == 0 {
        return Err(invalid("wall_ms is 0: a task needs at least 1 ms"));
    }
    Ok(())
}

fn check_deadline(job: &Job, now: UnixMs) -> Result<(), ApiError> {
    let deadline = job.deadline_ms;
    // 0 means the default deadline.
    if deadline == UnixMs(0) {
        return Ok(());
    }
    if deadline <= now {
        return Err(invalid(format!(
            "deadline_ms is {}, which has passed: the server's time is {}",
            deadline.0, now.0
        )));
    }
    if deadline > now.plus(MAX_LASTS_MS) {
        return Err(invalid(format!(
            "deadline_ms is {}, more than a year from now: the server's time is {}",
            deadline.0, now.0
        )));
    }
    Ok(())
}

fn check_leaves(
    job: &Job,
    leaves: &[u8],
    limits: &ServerLimits,
) -> Result<CheckedLeaves, ApiError> {
    match job.input {
        Input::Range(range) => {
            if !leaves.is_empty() {
                return Err(mismatch(
                    "a range has no list of leaves: leave it empty".into(),
                ));
            }
            check_root(job, input_root(range.leaves()))?;
            Ok(CheckedLeaves::Range)
        }
        Input::Chunks => {
            check_length(job, leaves, Leaf::CHUNK_LEN)?;
            let leaves = decode_chunk_list(leaves).map_err(|error| mismatch(error.to_string()))?;
            check_root(job, input_root(leaves.iter().copied()))?;
            Ok(CheckedLeaves::Chunks(chunks(&leaves, limits)?))
        }
        Input::Source { source } => {
            if !leaves.is_empty() {
                return Err(mismatch(
                    "a source has its own list of leaves: leave it empty".into(),
                ));
            }
            Ok(CheckedLeaves::Source(source))
        }
        Input::Subset { parent } => {
            check_length(job, leaves, Leaf::SUBSET_LEN)?;
            let tasks = decode_subset_list(leaves).map_err(|error| mismatch(error.to_string()))?;
            check_root(job, input_root(subset::leaves(&tasks)))?;
            Ok(CheckedLeaves::Subset { parent, tasks })
        }
    }
}

fn check_length(job: &Job, leaves: &[u8], each: usize) -> Result<(), ApiError> {
    let tasks = usize::try_from(job.task_count).unwrap_or(usize::MAX);
    if leaves.len() == tasks.saturating_mul(each) {
        return Ok(());
    }
    Err(mismatch(format!(
        "the list of leaves has {} bytes: {tasks} tasks need {each} each",
        leaves.len()
    )))
}

fn check_root(job: &Job, found: Digest) -> Result<(), ApiError> {
    if found == job.input_root {
        return Ok(());
    }
    Err(mismatch(format!(
        "the leaves have the tree hash {found}, the job's input_root is {}",
        job.input_root
    )))
}

fn chunks(leaves: &[Leaf], limits: &ServerLimits) -> Result<Vec<Digest>, ApiError> {
    let mut chunks = Vec::with_capacity(leaves.len());
    let mut total = 0_u64;
    for (task, leaf) in leaves.iter().enumerate() {
        let Leaf::Chunk { sha256, len } = *leaf else {
            return Err(mismatch(format!("leaf {task} is not a chunk")));
        };
        if len == 0 {
            return Err(mismatch(format!(
                "the chunk of task {task} is empty: a task reads at least one byte"
            )));
        }
        if len > limits.chunk_bytes {
            return Err(mismatch(format!(
                "the chunk of task {task} has {len} bytes: at most {} (`manyhands serve --max-chunk`)",
                limits.chunk_bytes
            )));
        }
        total = total.saturating_add(len);
        chunks.push(sha256);
    }
    if total > MAX_INPUT_BYTES {
        return Err(mismatch(format!(
            "the chunks have {total} bytes together: a job has at most {MAX_INPUT_BYTES}; post several jobs"
        )));
    }
    Ok(chunks)
}

fn mismatch(detail: String) -> ApiError {
    ApiError::field(ProblemCode::LeavesMismatch, "/leaves", detail)
}
