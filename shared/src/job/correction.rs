//! Corrections: ordinary jobs that run some tasks of an earlier job with another program.
//!
//! The ledger's rules do not link the two, and the coordinator's word is not trusted. So the owner
//! signs the link: a correction has the nonce of its original, except for one byte. A reader checks
//! that, and matches the tasks by the hashes of their inputs.

use crate::ids::{JobId, JobNonce};
use crate::job::leaf::{Leaf, input_root};
use crate::job::split::SplitSpec;
use crate::job::whole_lines;
use crate::job::{Input, Job, ReuseMode};

/// Maximum number of corrections of one job, because each view of the job lists them all.
pub const MAX_CORRECTIONS: usize = 100;

/// The byte of a nonce that says nothing about the input (LEDGER.md section 2, Job).
const FREE_NONCE_BYTE: usize = 8;

/// Why a job cannot correct another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CorrectionError {
    #[error("it is a rerun of job {0}; correct that job instead")]
    OfRerun(JobId),
    #[error("it reads shared data; post a new job over that data instead")]
    OfSource,
    #[error(
        "its random numbers depend on the numbers of its tasks, which a correction would change"
    )]
    RandomByTask,
    #[error("its owner has not signed the new job as its correction")]
    NotSigned,
    #[error("the correction has other {0}")]
    Differs(&'static str),
}

/// Builds a job like `original` over these `chunks`. The caller then sets its program. `number`
/// counts the corrections of `original` from 1, so that no two are the same job.
pub fn job(original: &Job, chunks: &[Leaf], number: u8) -> Job {
    Job {
        nonce: nonce(original, number),
        input: Input::Chunks,
        task_count: u32::try_from(chunks.len()).unwrap_or(u32::MAX),
        input_root: input_root(chunks.iter().copied()),
        ..original.clone()
    }
}

fn nonce(original: &Job, number: u8) -> JobNonce {
    let mut nonce = original.nonce;
    nonce.0[FREE_NONCE_BYTE] = nonce.0[FREE_NONCE_BYTE].wrapping_add(number);
    match original.input {
        // Each task of a range reads one whole line.
        Input::Range(_) => whole_lines::nonce(nonce, &SplitSpec::Files),
        _ => nonce,
    }
}

/// Checks that a task of `correction` is the same work as a task of `original` with the same input.
pub fn check(correction: &Job, original: &Job) -> Result<(), CorrectionError> {
    match original.input {
        Input::Subset { parent } => return Err(CorrectionError::OfRerun(parent)),
        Input::Source { .. } => return Err(CorrectionError::OfSource),
        Input::Chunks | Input::Range(_) => {}
    }
    if original.reuse == ReuseMode::Never {
        return Err(CorrectionError::RandomByTask);
    }
    let (new, old) = (correction, original);
    let number = new.nonce.0[FREE_NONCE_BYTE].wrapping_sub(old.nonce.0[FREE_NONCE_BYTE]);
    if new.nonce != nonce(old, number) {
        return Err(CorrectionError::NotSigned);
    }
    let equal = [
        ("owners", new.submitter_key == old.submitter_key),
        ("inputs", new.input == Input::Chunks),
        (
            "arguments",
            (new.argv_mode, &new.args) == (old.argv_mode, &old.args),
        ),
        (
            "files",
            (new.files, new.common_sha256) == (old.files, old.common_sha256),
        ),
        (
            "random numbers",
            new.seed == old.seed && new.reuse != ReuseMode::Never,
        ),
    ];
    match equal.into_iter().find(|(_, is_equal)| !is_equal) {
        Some((what, _)) => Err(CorrectionError::Differs(what)),
        None => Ok(()),
    }
}
