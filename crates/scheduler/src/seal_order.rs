//! Sealing in order: a result waits while one of its signers has an earlier first vote that nobody
//! has confirmed yet (TRUST.md, Sealing in order).
//!
//! Liars who answer at once could otherwise have thousands of lies sealed before the first honest
//! vote arrives, and each would cost a run of the referee.

use super::Scheduler;
use super::jobs::{Job, Seating, Task};
use crate::index::{JobIndex, TaskRef};
use shared::ids::{NodeKey, UnixMs};
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The place of a task's first vote in the order of its job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FirstVote {
    cast_at: UnixMs,
    task: u32,
}

/// The first votes of one job that wait for confirmation.
#[derive(Debug, Default)]
pub(crate) struct SealOrder {
    waiting: BTreeMap<FirstVote, NodeKey>,
    by_key: HashMap<NodeKey, Voter>,
}

#[derive(Debug, Default)]
struct Voter {
    waiting: BTreeSet<FirstVote>,
    /// Later tasks that it has signed, and that are held for these votes.
    held: BTreeSet<FirstVote>,
}

impl SealOrder {
    /// A voter of the task that has an earlier first vote waiting.
    fn earlier_voter(&self, task: &Task, own: FirstVote) -> Option<NodeKey> {
        let has_earlier = |key: &NodeKey| {
            let oldest = self.by_key.get(key).and_then(|voter| voter.waiting.first());
            oldest.is_some_and(|oldest| *oldest < own)
        };
        task.counted_votes()
            .map(|vote| vote.holder.key)
            .find(has_earlier)
    }

    fn add(&mut self, vote: FirstVote, key: NodeKey) {
        self.waiting.insert(vote, key);
        self.by_key.entry(key).or_default().waiting.insert(vote);
    }

    /// Returns the held tasks that no longer wait for this vote's key.
    fn remove(&mut self, vote: FirstVote) -> Option<BTreeSet<FirstVote>> {
        let key = self.waiting.remove(&vote)?;
        let voter = self.by_key.get_mut(&key)?;
        voter.waiting.remove(&vote);
        let Some(oldest) = voter.waiting.first() else {
            return self.by_key.remove(&key).map(|voter| voter.held);
        };
        let still_held = voter.held.split_off(oldest);
        Some(std::mem::replace(&mut voter.held, still_held))
    }
}

impl Job {
    /// Holds a task with a majority back if it is not its turn. Returns whether it does.
    pub(super) fn hold_for_earlier_votes(&mut self, number: u32) -> bool {
        if let Some(task) = self.task(number)
            // An outcome that the referee has confirmed does not rest on its voters.
            && task.answer.is_none()
            && let Some(own) = task.first_vote
            && let Some(key) = self.seal_order.earlier_voter(task, own)
        {
            self.seal_order
                .by_key
                .entry(key)
                .or_default()
                .held
                .insert(own);
            return true;
        }
        false
    }
}

impl Scheduler {
    /// Notes a task's first vote, and that it no longer waits once the task has a majority, a
    /// dispute or a verdict.
    pub(super) fn update_seal_order(&mut self, task_at: TaskRef) -> Option<()> {
        let job = self.jobs.get_mut(task_at.job)?;
        let task = job.task_mut(task_at.number)?;
        let voter = task.counted_votes().next().map(|vote| vote.holder.key);
        let is_waiting = task.is_undecided()
            && task.seating == Seating::ByLot
            && task.counted_votes().count() < usize::from(majority(task.chosen))
            && !task.is_contested()
            // It may wait for days.
            && !task.had_lone_vote;
        match task.first_vote {
            None if is_waiting => {
                let vote = FirstVote {
                    cast_at: self.now,
                    task: task_at.number,
                };
                task.first_vote = Some(vote);
                job.seal_order.add(vote, voter?);
            }
            Some(vote) if !is_waiting => {
                if voter.is_none() {
                    task.first_vote = None; // it was struck
                }
                self.stop_waiting_for(task_at.job, vote);
            }
            _ => {}
        }
        Some(())
    }

    /// Stops waiting for the first votes whose confirmation is late.
    pub(super) fn expire_seal_order(&mut self) {
        for job_at in self.jobs.indexes() {
            while let Some(job) = self.jobs.get(job_at)
                && let Some((&vote, _)) = job.seal_order.waiting.first_key_value()
                // The next seat may both wait and run.
                && self.is_seat_late(job_at.task(vote.task), vote.cast_at, 1)
            {
                self.stop_waiting_for(job_at, vote);
            }
        }
    }

    fn stop_waiting_for(&mut self, job_at: JobIndex, vote: FirstVote) {
        let released = self
            .jobs
            .get_mut(job_at)
            .and_then(|job| job.seal_order.remove(vote));
        for held in released.unwrap_or_default() {
            self.to_tally.insert(job_at.task(held.task));
        }
    }
}
