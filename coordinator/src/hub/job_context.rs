//! Job context: the signed job, its leaves, and what volunteers are shown of it.

use scheduler::{NeededFiles, Needs, SeatRef};
use shared::crypto::codec::Reader;
use shared::guest::files::FileList;
use shared::guest::wasi::allows_loading;
use shared::ids::{Digest, JobId, NodeKey, SeatNonce};
use shared::job::Job;
use shared::job::leaf::{Leaf, RangeInput, range_line};
use shared::program::compiling::needs_webassembly;
use shared::volunteer::protocol::{AssignedInput, Assignment};
use shared::vote::Vote;
use shared::vote::outcome::Outcome;
use std::collections::HashMap;
use std::sync::Arc;

/// A running job, shared by the engine and the connections.
#[derive(Debug)]
pub(super) struct JobContext {
    pub(super) id: JobId,
    pub(super) job: Job,
    /// `name@version`.
    pub(super) program: String,
    pub(super) title: String,
    tasks: Tasks,
    /// Size of the rewritten module.
    module_bytes: u64,
    /// `None` unless it is a job with files.
    pub(super) files: Option<Arc<FileList>>,
}

/// What the tasks of a job read: its own leaves, or those of the job whose tasks it runs again.
#[derive(Debug)]
pub(super) struct Tasks {
    source: Source,
    /// For a subset job: the number that each task has in the parent.
    parent_tasks: Option<Vec<u32>>,
}

/// Leaves of a job that is not a subset job.
#[derive(Debug)]
pub(super) enum Source {
    /// The leaf list, 40 bytes a leaf.
    Chunks(Vec<u8>),
    /// The leaves are computed from the range.
    Range(RangeInput),
    /// The job's data is deleted. These are the leaves that other jobs still have, by task.
    Borrowed(HashMap<u32, Leaf>),
}

/// An assigned seat: which one it is, and the nonce of the assignment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Seat {
    pub(super) task: u32,
    pub(super) attempt: u16,
    /// Number of the seat within its task.
    pub(super) number: u8,
    pub(super) nonce: SeatNonce,
}

impl From<SeatRef> for Seat {
    fn from(seat: SeatRef) -> Self {
        Self {
            task: seat.task,
            attempt: seat.attempt,
            number: seat.seat,
            nonce: seat.nonce,
        }
    }
}

/// The input of a task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum TaskInput {
    /// The input itself.
    Line(String),
    /// A blob in the store.
    Blob { sha256: Digest, len: u64 },
}

impl Source {
    pub(super) fn leaf(&self, task: u32) -> Option<Leaf> {
        match self {
            Self::Borrowed(leaves) => leaves.get(&task).copied(),
            Self::Range(range) => range.leaf(task),
            Self::Chunks(leaves) => {
                let at = Leaf::CHUNK_LEN * task as usize;
                let bytes = leaves.get(at..at + Leaf::CHUNK_LEN)?;
                Leaf::decode_chunk(&mut Reader::new(bytes)).ok()
            }
        }
    }

    fn input(&self, task: u32) -> Option<TaskInput> {
        match self.leaf(task)? {
            Leaf::Chunk { sha256, len } => Some(TaskInput::Blob { sha256, len }),
            Leaf::Range { start, end } => Some(TaskInput::Line(range_line(start, end))),
            Leaf::Subset { .. } => None,
        }
    }
}

impl Tasks {
    /// Tasks of a job with its own leaves, which were checked when it was recorded.
    pub(super) const fn own(source: Source) -> Self {
        Self {
            source,
            parent_tasks: None,
        }
    }

    /// Tasks of a subset job: `parent_tasks` of the job that has the leaves in `source`.
    pub(super) const fn of_parent(source: Source, parent_tasks: Vec<u32>) -> Self {
        Self {
            source,
            parent_tasks: Some(parent_tasks),
        }
    }

    /// The number of a task in `source`: for a subset job, its number in the parent.
    fn number(&self, task: u32) -> Option<u32> {
        match &self.parent_tasks {
            None => Some(task),
            Some(tasks) => tasks.get(usize::try_from(task).ok()?).copied(),
        }
    }
}

impl JobContext {
    /// Expects a job that was checked when it was recorded.
    pub(super) fn new(
        id: JobId,
        job: Job,
        program: String,
        title: String,
        tasks: Tasks,
        module_bytes: u64,
        files: Option<Arc<FileList>>,
    ) -> Self {
        Self {
            id,
            job,
            program,
            title,
            tasks,
            module_bytes,
            files,
        }
    }

    /// What a node must offer to take its tasks.
    pub(super) fn needs(&self) -> Needs {
        Needs {
            memory_pages: self.job.limits.memory_pages,
            module_bytes: self.module_bytes,
            files: self.files.as_ref().map(|files| NeededFiles {
                list: self.job.common_sha256,
                bytes: files.bytes(),
            }),
            wall_ms: self.job.limits.wall_ms,
            loads_code: allows_loading(&self.job.args),
            webassembly: needs_webassembly(&self.job.args),
            // The engine learns of listings later, because they can change.
            is_private: true,
            project: None,
        }
    }

    /// The input of a task of this job; `None` when there is no such task.
    pub(super) fn input(&self, task: u32) -> Option<TaskInput> {
        self.tasks.source.input(self.tasks.number(task)?)
    }

    /// Size of a task's input: bytes of data, or numbers of a range.
    pub(super) fn parts(&self, task: u32) -> Option<u64> {
        match self.tasks.source.leaf(self.tasks.number(task)?)? {
            Leaf::Chunk { len, .. } => Some(len),
            Leaf::Range { start, end } => Some(end.abs_diff(start)),
            Leaf::Subset { .. } => None,
        }
    }

    /// SHA-256 of the bytes that a task's guest reads.
    pub(super) fn input_sha256(&self, task: u32) -> Option<Digest> {
        Some(match self.input(task)? {
            TaskInput::Line(line) => Digest::of(line.as_bytes()),
            TaskInput::Blob { sha256, .. } => sha256,
        })
    }

    /// The assignment as it is sent; `None` when there is no such task.
    pub(super) fn assignment(&self, seat: Seat, input: AssignedInput) -> Option<Assignment> {
        let number = self.tasks.number(seat.task)?;
        let input_sha256 = self.input_sha256(seat.task)?;
        let (seed, random_task) = self.job.randomness(number, input_sha256);
        Some(Assignment {
            nonce: seat.nonce,
            job_id: self.id,
            task: seat.task,
            attempt: seat.attempt,
            seat: seat.number,
            program: self.program.clone(),
            title: self.title.clone(),
            module_sha256: self.job.module_sha256,
            argv_mode: self.job.argv_mode,
            args: self.job.args.clone(),
            common_sha256: self.job.common_sha256,
            input,
            limits: self.job.limits,
            seed,
            random_task,
            files: self.job.files,
        })
    }

    /// The Vote that `node_key` signs for `seat`.
    pub(super) fn vote(
        &self,
        seat: Seat,
        input_sha256: Digest,
        outcome: Outcome,
        node_key: NodeKey,
    ) -> Vote {
        Vote {
            job_id: self.id,
            task: seat.task,
            attempt: seat.attempt,
            seat: seat.number,
            nonce: seat.nonce,
            input_sha256,
            module_sha256: self.job.module_sha256,
            outcome,
            node_key,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hub::fixture::{context, sharing};
    use shared::ids::JobSeed;
    use shared::job::ReuseMode;

    /// Seed and task number with which volunteers draw random numbers for a task.
    fn randomness(job: &JobContext, task: u32) -> (JobSeed, u32) {
        let seat = Seat {
            task,
            attempt: 1,
            number: 0,
            nonce: SeatNonce([0; 16]),
        };
        let input = AssignedInput::Inline(Vec::new());
        let assignment = job.assignment(seat, input).unwrap();
        (assignment.seed, assignment.random_task)
    }

    #[test]
    fn random_numbers_of_jobs_that_share_results_follow_the_input() {
        let first = context(&sharing(1, 0, 10, ReuseMode::Full));
        let second = context(&sharing(2, 3, 10, ReuseMode::Fresh));
        assert_eq!(randomness(&first, 7), randomness(&second, 4));
        assert_ne!(randomness(&first, 7), randomness(&second, 7));
    }

    #[test]
    fn random_numbers_of_other_jobs_follow_the_number_of_the_task() {
        let job = context(&sharing(1, 0, 10, ReuseMode::Never));
        assert_eq!(randomness(&job, 7), (job.job.seed, 7));
    }
}
