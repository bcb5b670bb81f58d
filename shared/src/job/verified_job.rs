//! Verifies what a coordinator says about a job before its results are used. The job, its leaves
//! and every decided task must match what the submitter signed (LEDGER.md section 2).

mod error;

pub use error::VerifyError;

use crate::api::jobs::TaskResult;
use crate::crypto::Strict;
use crate::crypto::codec::Canonical;
use crate::guest::exit_codes::SuccessCodes;
use crate::ids::{ChainId, Digest, JobId};
use crate::job::leaf::{
    Leaf, RangeInput, decode_chunk_list, decode_subset_list, encode_list, input_root, range_line,
};
use crate::job::subset;
use crate::job::{Input, Job, NotReused, SignedJob};
use crate::vote::cert::Cert;
use crate::vote::fail::Fail;
use crate::vote::outcome::Status;

/// A job with verified signature and leaves.
#[derive(Debug)]
pub struct VerifiedJob {
    signed: SignedJob,
    id: JobId,
    leaves: Leaves,
}

/// Inputs of the job's tasks.
#[derive(Debug)]
enum Leaves {
    Chunks(Vec<Leaf>),
    /// Chunks of shared data that this reader of the job may not read.
    Hidden,
    Range(RangeInput),
    Subset {
        /// Task numbers in the parent.
        tasks: Vec<u32>,
        /// SHA-256 of each task's input. Empty if those of the parent are hidden.
        inputs: Vec<Digest>,
    },
}

/// A decided task whose entry was checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    /// More than half of the chosen volunteers signed this outcome.
    Accepted(Cert),
    /// No outcome could reach a majority, or too many volunteers were unable to run the task.
    Failed(Fail),
}

impl Decision {
    pub const fn task(&self) -> u32 {
        match self {
            Self::Accepted(cert) => cert.task,
            Self::Failed(fail) => fail.task,
        }
    }
}

impl VerifiedJob {
    /// Checks that `job` is the signed job `id` of ledger `chain` and was signed over `leaves`, the
    /// leaf list of a job over chunks or a source. `leaves` is ignored for a range. For a subset
    /// job this returns [`VerifyError::Subset`]: verify its parent and call
    /// [`subset`](Self::subset).
    pub fn new(chain: ChainId, id: JobId, job: &[u8], leaves: &[u8]) -> Result<Self, VerifyError> {
        let signed = signed(chain, id, job)?;
        let leaves = match signed.job().input {
            Input::Chunks | Input::Source { .. } => {
                Leaves::Chunks(decode_chunk_list(leaves).map_err(VerifyError::LeavesEncoding)?)
            }
            Input::Range(range) => Leaves::Range(range),
            Input::Subset { parent } => return Err(VerifyError::Subset { parent }),
        };
        Self { signed, id, leaves }.with_checked_root()
    }

    /// Like [`new`](Self::new), for a job that its submitter shows to others. `leaves` is `None` if
    /// the job is over shared data that this reader may not read. Which input belongs to which task
    /// is then the word of the storage nodes: they compare each certificate with the list, also
    /// those of earlier jobs whose results tasks took.
    pub fn shown(
        chain: ChainId,
        id: JobId,
        job: &[u8],
        leaves: Option<&[u8]>,
    ) -> Result<Self, VerifyError> {
        if let Some(leaves) = leaves {
            return Self::new(chain, id, job, leaves);
        }
        let signed = signed(chain, id, job)?;
        if signed.job().input.source().is_none() {
            return Err(VerifyError::LeavesRoot);
        }
        let leaves = Leaves::Hidden;
        Ok(Self { signed, id, leaves })
    }

    /// Checks that `job` is the subset job `id`, which runs tasks of this job again, and that it
    /// was signed over `leaves`.
    pub fn subset(&self, id: JobId, job: &[u8], leaves: &[u8]) -> Result<Self, VerifyError> {
        let signed = signed(self.signed.chain(), id, job)?;
        let parent = self.id;
        if signed.job().input != (Input::Subset { parent }) {
            return Err(VerifyError::NotOfParent { id, parent });
        }
        let tasks = decode_subset_list(leaves).map_err(VerifyError::LeavesEncoding)?;
        subset::check(signed.job(), parent, self.job(), &tasks)
            .map_err(|rule| VerifyError::SubsetRule { id, rule })?;
        let inputs = tasks.iter().filter_map(|task| self.input_sha256(*task));
        let leaves = Leaves::Subset {
            inputs: inputs.collect(),
            tasks,
        };
        Self { signed, id, leaves }.with_checked_root()
    }

    fn with_checked_root(self) -> Result<Self, VerifyError> {
        let (count, root) = match &self.leaves {
            Leaves::Chunks(chunks) => (chunks.len(), input_root(chunks.iter().copied())),
            // There is nothing to compare.
            Leaves::Hidden => return Ok(self),
            Leaves::Range(range) => (self.job().task_count as usize, input_root(range.leaves())),
            Leaves::Subset { tasks, .. } => (tasks.len(), input_root(subset::leaves(tasks))),
        };
        if count != self.job().task_count as usize || root != self.job().input_root {
            return Err(VerifyError::LeavesRoot);
        }
        Ok(self)
    }

    pub const fn job(&self) -> &Job {
        self.signed.job()
    }

    pub const fn signed(&self) -> &SignedJob {
        &self.signed
    }

    pub const fn id(&self) -> JobId {
        self.id
    }

    /// Whether the list of the job's inputs is missing, because this reader may not read the data.
    pub fn lacks_list(&self) -> bool {
        match &self.leaves {
            Leaves::Hidden => true,
            Leaves::Subset { inputs, .. } => inputs.is_empty(),
            Leaves::Chunks(_) | Leaves::Range(_) => false,
        }
    }

    /// Encoded leaf list; empty for a range, and if the list is missing.
    pub fn leaf_list(&self) -> Vec<u8> {
        match &self.leaves {
            Leaves::Chunks(chunks) => encode_list(chunks),
            Leaves::Range(_) | Leaves::Hidden => Vec::new(),
            Leaves::Subset { tasks, .. } => encode_list(&subset::leaves(tasks).collect::<Vec<_>>()),
        }
    }

    /// The parent's tasks that a subset job runs again, in the order of its own tasks. Empty for
    /// other jobs.
    pub fn parent_tasks(&self) -> &[u32] {
        match &self.leaves {
            Leaves::Subset { tasks, .. } => tasks,
            Leaves::Chunks(_) | Leaves::Range(_) | Leaves::Hidden => &[],
        }
    }

    /// SHA-256 of the task's input; `None` if there is no such task, or if the list is missing.
    pub fn input_sha256(&self, task: u32) -> Option<Digest> {
        let at = usize::try_from(task).ok()?;
        let leaf = match &self.leaves {
            Leaves::Chunks(chunks) => *chunks.get(at)?,
            Leaves::Hidden => return None,
            Leaves::Range(range) => range.leaf(task)?,
            Leaves::Subset { inputs, .. } => return inputs.get(at).copied(),
        };
        match leaf {
            Leaf::Chunk { sha256, .. } => Some(sha256),
            Leaf::Range { start, end } => Some(Digest::of(range_line(start, end).as_bytes())),
            Leaf::Subset { .. } => None,
        }
    }

    /// The input of a task as the leaf of a job over chunks. `None` for a rerun, if there is no such
    /// task, and if the list is missing.
    pub fn chunk_of(&self, task: u32) -> Option<Leaf> {
        if let Leaves::Chunks(chunks) = &self.leaves {
            return chunks.get(usize::try_from(task).ok()?).copied();
        }
        let line = self.range_input(task)?;
        Some(Leaf::Chunk {
            sha256: Digest::of(&line),
            len: line.len() as u64,
        })
    }

    /// The input of a task, if the job is over a range.
    pub fn range_input(&self, task: u32) -> Option<Vec<u8>> {
        if let Leaves::Range(range) = &self.leaves
            && let Some(Leaf::Range { start, end }) = range.leaf(task)
        {
            return Some(range_line(start, end).into_bytes());
        }
        None
    }

    /// Checks a decided task: encoding, ledger, task, and every rule of its certificate or failure.
    /// A result that was taken from an earlier job comes back as a Cert with the task's number.
    pub fn check(&self, result: &TaskResult) -> Result<Decision, VerifyError> {
        if let Some(earlier) = &result.earlier_job {
            return self.taken(result, earlier);
        }
        let task = result.task;
        let task_count = self.job().task_count;
        let input = self.input_sha256(task);
        if task >= task_count || (input.is_none() && !self.lacks_list()) {
            return Err(VerifyError::NoSuchTask { task, task_count });
        }
        let chain = self.signed.chain();
        let broken = |rule| VerifyError::Rule { task, rule };
        let verdict = if result.failed {
            let fail: Fail = self.decode(result)?;
            let input = input.unwrap_or(fail.input_sha256);
            fail.check(chain, self.id, self.job(), input)
                .map_err(broken)?;
            Decision::Failed(fail)
        } else {
            let cert: Cert = self.decode(result)?;
            let input = input.unwrap_or(cert.input_sha256);
            cert.check_before_ledger(chain, self.id, self.job(), input, &Strict)
                .map_err(broken)?;
            Decision::Accepted(cert)
        };
        if verdict.task() != task {
            return Err(VerifyError::Task {
                asked: task,
                found: verdict.task(),
            });
        }
        Ok(verdict)
    }

    /// Checks a result of an earlier job. Its signature is not needed: the Cert names the job, and
    /// everything that matters must equal what the submitter has signed for this one. If the list
    /// of inputs is missing, only the ledger says that the task took this result.
    fn taken(&self, result: &TaskResult, earlier: &[u8]) -> Result<Decision, VerifyError> {
        let (task, task_count) = (result.task, self.job().task_count);
        let input = self.input_sha256(task);
        if task >= task_count || (input.is_none() && !self.lacks_list()) {
            return Err(VerifyError::NoSuchTask { task, task_count });
        }
        let chain = self.signed.chain();
        let (found, job) =
            Job::decode(earlier).map_err(|error| VerifyError::Encoding { task, error })?;
        if found != chain {
            return Err(VerifyError::Chain { task, found });
        }
        if let Some(why) = self.job().difference(&job) {
            return Err(VerifyError::NotTheSame { task, why });
        }
        let cert: Cert = self.decode(result)?;
        let id = JobId(Digest::of(earlier).0);
        let input = input.unwrap_or(cert.input_sha256);
        cert.check_before_ledger(chain, id, &job, input, &Strict)
            .map_err(|rule| VerifyError::Rule { task, rule })?;
        if cert.outcome.status != Status::Ok {
            let why = NotReused::Failed;
            return Err(VerifyError::NotTheSame { task, why });
        }
        Ok(Decision::Accepted(Cert { task, ..cert }))
    }

    fn decode<T: Canonical>(&self, result: &TaskResult) -> Result<T, VerifyError> {
        let task = result.task;
        let (found, entry) =
            T::decode(&result.entry).map_err(|error| VerifyError::Encoding { task, error })?;
        if found != self.signed.chain() {
            return Err(VerifyError::Chain { task, found });
        }
        Ok(entry)
    }
}

/// Reads a job and checks its ledger, signature and id.
fn signed(chain: ChainId, id: JobId, job: &[u8]) -> Result<SignedJob, VerifyError> {
    let signed = SignedJob::decode(chain, job)?;
    match signed.id() {
        found if found == id => Ok(signed),
        found => Err(VerifyError::JobId { asked: id, found }),
    }
}

/// Whether to fetch the output of a task: only if it counts and is not empty.
pub fn must_fetch_output(cert: &Cert, success: &SuccessCodes) -> bool {
    success.accept(&cert.outcome) && cert.outcome.output_len > 0
}

/// Checks the output that came for a task. It may be missing if it was not wanted.
pub fn check_received(
    cert: &Cert,
    output: Option<&[u8]>,
    success: &SuccessCodes,
) -> Result<(), VerifyError> {
    match output {
        Some(output) => check_output(cert, output),
        None if must_fetch_output(cert, success) => check_output(cert, &[]),
        None => Ok(()),
    }
}

/// Checks that `output` has the length and hash that the volunteers signed.
pub fn check_output(cert: &Cert, output: &[u8]) -> Result<(), VerifyError> {
    let task = cert.task;
    let voted = cert.outcome.output_len;
    let found = output.len() as u64;
    if found != voted {
        return Err(VerifyError::OutputLength { task, found, voted });
    }
    let voted = cert.outcome.output_sha256;
    let found = Digest::of(output);
    if found != voted {
        return Err(VerifyError::OutputHash { task, found, voted });
    }
    Ok(())
}

#[cfg(test)]
mod tests;
