//! Outputs that are handed out before they are found on the ledger ([`Release::BeforeBlock`]).
//!
//! The reader remembers each of them until a proof bundle has the same outcome. Until then it does
//! not settle, so nothing else that it hands out depends on them.
//!
//! [`Release::BeforeBlock`]: shared::api::feed::Release::BeforeBlock

#[cfg(test)]
mod tests;

use super::{Machine, ReadError, Reader, Stage};
use crate::collection::Host;
use crate::log::error::LedgerError;
use shared::job::results::TaskFate;
use shared::ledger::bundle::{UNKNOWN_ENTRY_RULE, VOID_CERT_RULE};
use shared::vote::outcome::{Outcome, Status};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Time in which an output that was handed out must be found on the ledger.
const BLOCK_TIME: Duration = Duration::from_mins(1);
/// Least time for a step, also when it is overdue. This process may have been suspended.
const LAST_TRY: Duration = Duration::from_secs(10);
/// Outputs are looked up once they are this old. A quick job ends earlier, and needs only the proof
/// that its feed brings.
const PROOF_AFTER: Duration = Duration::from_secs(2);

/// Outputs were handed out, and the ledger does not confirm them.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{cause}")]
pub struct Unconfirmed {
    /// Ascending.
    pub tasks: Vec<u32>,
    pub cause: UnconfirmedCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnconfirmedCause {
    #[error("the ledger does not have the results that the server sent before their block")]
    Differs,
    #[error(
        "results that the server sent before their block have not reached the ledger in a minute"
    )]
    NoBlock,
}

/// The outputs that were handed out and are not confirmed yet, by task. They outlive a restart.
#[derive(Debug, Default)]
pub(super) struct HandedOut(BTreeMap<u32, Output>);

#[derive(Debug)]
struct Output {
    outcome: Outcome,
    handed_at: Duration,
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// The tasks whose outputs were released, and are not found on the ledger yet.
    pub fn unconfirmed(&self) -> Vec<u32> {
        self.handed_out.0.keys().copied().collect()
    }

    /// Whether the task's output may be released although it is not found on the ledger yet.
    pub(super) fn may_release_early(&self, task: u32) -> bool {
        let own = self.collection.job().id();
        self.collection.takes_unsealed()
            && self.collection.result_of(task).is_some_and(|result| {
                result.job.id() == own && result.backing.outcome.status == Status::Ok
            })
    }

    /// Whether every task has an output, although the job may not have ended.
    pub(super) fn has_all_early(&self) -> bool {
        let collection = &self.collection;
        collection.takes_unsealed()
            && collection.jobs().count() == 1
            && collection.checked().good == collection.job().job().task_count
    }

    /// Takes the sample while the block is still to come. The outputs cannot change any more: the
    /// reader fails if the ledger has others.
    pub(super) async fn sample_early(&mut self) -> Result<Stage, ReadError<M::Error>> {
        if let Some(recomputing) = self.recompute()? {
            return Ok(recomputing);
        }
        Box::pin(self.recall_disproofs()).await?;
        self.judge();

        let is_released = self.withheld().is_some_and(|tasks| tasks.is_empty());
        if is_released && self.is_accepted() && !self.holds_back_doubt() {
            return Ok(Stage::Confirming);
        }
        Ok(Stage::Collecting)
    }

    /// Whether results are looked up now. That costs requests, during which no output is released.
    pub(super) fn is_proof_due(&self) -> bool {
        let used = self.collection.used();
        if !self.collection.takes_unsealed() {
            return true;
        }
        if used.next(1).is_none() {
            return false;
        }
        let is_held_back = |task: u32| !self.may_release_early(task);
        self.longest_wait().is_some_and(|wait| wait >= PROOF_AFTER)
            || self.has_contradiction()
            || used.open_tasks().into_iter().any(is_held_back)
    }

    /// Time until an output that was handed out is overdue. `None` if all are confirmed.
    pub(super) fn time_for_block(&self) -> Option<Duration> {
        Some(BLOCK_TIME.saturating_sub(self.longest_wait()?))
    }

    /// How long a step may wait for the server. `None` if all outputs are confirmed.
    pub(super) fn time_for_step(&self) -> Option<Duration> {
        Some(self.time_for_block()?.max(LAST_TRY))
    }

    pub(super) fn is_block_overdue(&self) -> bool {
        self.time_for_block() == Some(Duration::ZERO)
    }

    fn longest_wait(&self) -> Option<Duration> {
        let first = self.handed_out.0.values().map(|one| one.handed_at).min()?;
        Some(self.machine().elapsed().saturating_sub(first))
    }

    /// Whether the ledger lacks an output that was taken before its block.
    pub(super) fn has_contradiction(&self) -> bool {
        !self.collection.used().contradicted.is_empty() || !self.differing().is_empty()
    }

    /// Has the job read again if the ledger contradicts only outputs that nobody has got.
    pub(super) fn check_withheld(&self) -> Result<(), LedgerError> {
        match self.collection.used().contradicted.first() {
            Some(task) if self.differing().is_empty() => {
                let words = format!("task {task} was decided again before its block: try again");
                Err(LedgerError::broken(VOID_CERT_RULE, words))
            }
            _ => Ok(()),
        }
    }

    /// The tasks that were handed out with another outcome than the ledger has.
    fn differing(&self) -> BTreeSet<u32> {
        let collection = &self.collection;
        let differs = |task: u32, handed: &Output| match collection.tasks().get(task as usize) {
            _ if collection.used().contradicted.contains(&task) => true,
            // The job is being read again.
            Some(TaskFate::Open) => false,
            _ => collection.outcome_of(task) != Some(handed.outcome),
        };
        let all = self.handed_out.0.iter();
        let differing = all.filter(|(task, handed)| differs(**task, handed));
        differing.map(|(task, _)| *task).collect()
    }

    /// Ends a step: forgets the outputs that are confirmed, and remembers those that are released
    /// now. `was_overdue` says whether the step began after their time was up.
    pub(super) fn track_released(&mut self, was_overdue: bool) -> Result<(), Unconfirmed> {
        if self.handed_out.0.is_empty() && !self.collection.takes_unsealed() {
            return Ok(());
        }

        let open = self.collection.used().open_tasks();
        let differing = self.differing();
        let collection = &self.collection;
        self.handed_out.0.retain(|task, _| {
            open.contains(task) || differing.contains(task) || collection.result_of(*task).is_none()
        });

        // A difference is reported once the other outputs are confirmed, so that it names only
        // those that must be discarded.
        if !differing.is_empty() && differing.len() == self.handed_out.0.len() {
            return Err(self.give_up());
        }
        if was_overdue && self.is_block_overdue() {
            return Err(self.give_up());
        }

        let Some(withheld) = self.withheld() else {
            return Ok(());
        };
        let handed_at = self.machine().elapsed();
        for task in open.difference(&withheld) {
            if let Some(result) = self.collection.result_of(*task) {
                let outcome = result.backing.outcome;
                let output = Output { outcome, handed_at };
                self.handed_out.0.entry(*task).or_insert(output);
            }
        }
        Ok(())
    }

    /// The error for all outputs that are not confirmed yet.
    pub(super) fn give_up(&self) -> Unconfirmed {
        let cause = if self.differing().is_empty() {
            UnconfirmedCause::NoBlock
        } else {
            UnconfirmedCause::Differs
        };
        let tasks = self.unconfirmed();
        Unconfirmed { tasks, cause }
    }

    /// If a bundle lacks an entry that the server says is on the ledger, its word on the other
    /// outputs is worth nothing either.
    pub(super) fn name_unconfirmed(&self, error: ReadError<M::Error>) -> ReadError<M::Error> {
        match error {
            ReadError::Ledger(LedgerError::Broken { rule, .. })
                if rule == UNKNOWN_ENTRY_RULE && !self.handed_out.0.is_empty() =>
            {
                ReadError::Unconfirmed(Unconfirmed {
                    tasks: self.unconfirmed(),
                    cause: UnconfirmedCause::Differs,
                })
            }
            error => error,
        }
    }
}
