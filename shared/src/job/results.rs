//! Verified results of one job as they arrive: the state of each task, and which have no output.

use crate::job::verified_job::Decision;
use crate::text::plural::counted_as;
use crate::vote::fail::FailReason;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};
use std::fmt;

/// State of one task. `P` is the place where its output is kept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TaskFate<P> {
    /// Not decided yet, or not fetched.
    Open,
    /// Accepted, with an output that counts.
    Ok(P),
    /// Accepted, but the guest failed.
    NotOk(Outcome),
    /// No majority, or too many nodes were unable to run it.
    Failed(FailReason),
}

impl<P> TaskFate<P> {
    /// Converts a decision. `piece` is the place of its output, or `None` if the output does not
    /// count.
    pub fn of(decision: &Decision, piece: Option<P>) -> Self {
        match (decision, piece) {
            (Decision::Accepted(_), Some(piece)) => Self::Ok(piece),
            (Decision::Accepted(cert), None) => Self::NotOk(cert.outcome),
            (Decision::Failed(fail), _) => Self::Failed(fail.reason),
        }
    }

    /// Why the task has no output; `None` when it has one.
    const fn missing_reason(&self) -> Option<NoOutput> {
        match self {
            Self::Ok(_) => None,
            Self::Open => Some(NoOutput::Undecided),
            Self::NotOk(outcome) => Some(NoOutput::NotOk(*outcome)),
            Self::Failed(reason) => Some(NoOutput::Failed(*reason)),
        }
    }
}

/// Why a task has no output.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum NoOutput {
    /// The job ended before the task was decided.
    Undecided,
    /// The guest failed.
    NotOk(Outcome),
    /// No outcome was accepted.
    Failed(FailReason),
}

impl fmt::Display for NoOutput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Undecided => f.write_str("is not decided"),
            Self::NotOk(outcome) => f.write_str(&outcome.words()),
            Self::Failed(reason) => write!(f, "failed: {}", reason.words()),
        }
    }
}

/// Number of votes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Votes {
    /// Votes in all verified entries.
    pub counted: u64,
    /// Votes among these that were outvoted.
    pub outvoted: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{missing} of {} no output (task {first} {why}); --partial gives the result of the others",
    counted_as(*task_count, "task has", "tasks have")
)]
pub struct Incomplete {
    /// Number of tasks without an output.
    pub missing: u32,
    pub task_count: u32,
    /// The first of them.
    pub first: u32,
    pub why: NoOutput,
}

/// Checks that every task has an output; `None` if so.
#[must_use]
pub fn incomplete<P>(tasks: &[TaskFate<P>]) -> Option<Incomplete> {
    let without = tasks
        .iter()
        .zip(0_u32..)
        .filter_map(|(fate, task)| Some((task, fate.missing_reason()?)));
    let mut first = None;
    let mut missing = 0;
    for found in without {
        first.get_or_insert(found);
        missing += 1;
    }
    let (first, why) = first?;
    let task_count = u32::try_from(tasks.len()).unwrap_or(u32::MAX);
    Some(Incomplete {
        missing,
        task_count,
        first,
        why,
    })
}

/// State of each task of a job, with the ledger index of the entry that decided it.
#[derive(Debug)]
pub struct Decisions<'a, P> {
    pub fates: &'a [TaskFate<P>],
    /// 0 for open tasks, and where the index is unknown.
    pub indexes: &'a [u64],
}

/// Results of one job. Callers must verify a decision before they add it.
#[derive(Debug, Clone)]
pub struct JobResults<P> {
    tasks: Vec<TaskFate<P>>,
    indexes: Vec<u64>,
    /// Every task before this one is decided.
    frontier: usize,
    decided: u32,
    votes: Votes,
}

impl<P> JobResults<P> {
    /// Starts with `task_count` open tasks.
    pub fn new(task_count: u32) -> Self {
        let tasks: Vec<_> = (0..task_count).map(|_| TaskFate::Open).collect();
        Self {
            indexes: vec![0; tasks.len()],
            tasks,
            frontier: 0,
            decided: 0,
            votes: Votes::default(),
        }
    }

    /// State of each task, in task order.
    pub fn tasks(&self) -> &[TaskFate<P>] {
        &self.tasks
    }

    /// State of each task, with the index of its entry.
    pub fn decisions(&self) -> Decisions<'_, P> {
        Decisions {
            fates: &self.tasks,
            indexes: &self.indexes,
        }
    }

    pub const fn decided(&self) -> u32 {
        self.decided
    }

    pub const fn votes(&self) -> Votes {
        self.votes
    }

    /// Whether the task is not decided yet. Also true for a task that the job does not have, so
    /// that verification can name that fault.
    pub fn is_open(&self, task: u32) -> bool {
        let fate = usize::try_from(task).ok().and_then(|at| self.tasks.get(at));
        fate.is_none_or(|fate| matches!(fate, TaskFate::Open))
    }

    /// The last task before the first open one. The next request asks for results after it.
    pub fn asked_after(&self) -> Option<u32> {
        let last = self.frontier.checked_sub(1)?;
        u32::try_from(last).ok()
    }

    /// Adds a verified decision. `piece` is the place of its output, and `None` if the output does
    /// not count. `index` is that of its entry on the ledger, if known. A task that is already
    /// decided stays as it is.
    pub fn keep(&mut self, decision: &Decision, piece: Option<P>, index: Option<u64>) {
        let at = usize::try_from(decision.task()).unwrap_or(usize::MAX);
        let Some(slot @ TaskFate::Open) = self.tasks.get_mut(at) else {
            return;
        };
        *slot = TaskFate::of(decision, piece);
        if let Some(known) = self.indexes.get_mut(at) {
            *known = index.unwrap_or_default();
        }
        self.decided += 1;
        self.count_votes(decision);
        let is_decided = |fate: &TaskFate<P>| !matches!(fate, TaskFate::Open);
        while self.tasks.get(self.frontier).is_some_and(is_decided) {
            self.frontier += 1;
        }
    }

    /// Sets the index of a decision that was added before its block.
    pub fn set_index(&mut self, task: u32, index: u64) {
        if let Some(known) = self.indexes.get_mut(task as usize) {
            *known = index;
        }
    }

    fn count_votes(&mut self, decision: &Decision) {
        match decision {
            Decision::Accepted(cert) => {
                self.votes.counted += (cert.agree.len() + cert.dissent.len()) as u64;
                self.votes.outvoted += cert.dissent.len() as u64;
            }
            Decision::Failed(fail) => self.votes.counted += fail.votes.len() as u64,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Digest, JobId};
    use crate::vote::fail::Fail;

    fn failed(task: u32) -> Decision {
        Decision::Failed(Fail {
            job_id: JobId([1; 32]),
            task,
            attempt: 1,
            reason: FailReason::Unable,
            input_sha256: Digest::NONE,
            module_sha256: Digest::NONE,
            votes: Vec::new(),
        })
    }

    #[test]
    fn results_are_asked_for_from_the_first_open_task_on() {
        let mut collected = JobResults::<()>::new(3);
        assert_eq!(collected.asked_after(), None);
        collected.keep(&failed(1), None, None);
        assert_eq!(collected.asked_after(), None);
        collected.keep(&failed(0), None, None);
        assert_eq!(collected.asked_after(), Some(1));
        assert_eq!(collected.decided(), 2);
        assert!(collected.is_open(2));
        assert!(collected.is_open(9));
    }

    #[test]
    fn a_task_is_decided_once() {
        let mut collected = JobResults::<()>::new(1);
        collected.keep(&failed(0), None, None);
        collected.keep(&failed(0), Some(()), None);
        collected.keep(&failed(7), None, None);
        assert_eq!(collected.decided(), 1);
        assert_eq!(collected.tasks(), [TaskFate::Failed(FailReason::Unable)]);
    }

    #[test]
    fn what_is_missing_is_counted_and_the_first_is_named() {
        let tasks = [
            TaskFate::Ok(()),
            TaskFate::Failed(FailReason::NoMajority),
            TaskFate::Open,
        ];
        let found = incomplete(&tasks).unwrap();
        assert_eq!((found.missing, found.task_count, found.first), (2, 3, 1));
        assert_eq!(found.why, NoOutput::Failed(FailReason::NoMajority));
        assert_eq!(incomplete(&[TaskFate::Ok(())]), None);
    }
}
