//! Lone votes: a public job collects votes while too few nodes are connected for a majority, and
//! later visitors confirm them (TRUST.md section 3).
//!
//! A liar could return with a new key, so a lone vote adds nothing to other votes from its network.

use super::Scheduler;
use super::config::Diversity;
use super::event::Network;
use super::jobs::{Job, SeatState, Task};
use super::votes::CountedVote;
use crate::index::TaskRef;
use shared::ids::{JobId, NodeKey, SeatNonce};
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// Tasks that one job opens for lone votes. A node that joins is offered all of them at once.
pub(super) const TASKS_PER_JOB: usize = 1000;
/// Outputs of one job's lone votes. A connected voter keeps them until the verdict.
const BYTES_PER_JOB: u64 = 32 << 20;
/// All jobs together may have this many times as much. That is at most half of what a node can
/// keep, so it always has room for other work.
const FULL_JOBS: u8 = 8;

/// The lone votes of one job.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct LoneVotes {
    /// Whether the job is published.
    pub(crate) are_allowed: bool,
    /// Whether it is, and has some nodes but too few for a majority.
    pub(crate) are_collected: bool,
    /// Whether a task with a lone vote admits only nodes from other networks.
    pub(crate) need_other_network: bool,
    is_server_full: bool,
    /// For each undecided task with a lone vote, the number of its votes and their output bytes.
    pub(crate) tasks: BTreeMap<u32, (usize, u64)>,
    bytes: u64,
    /// The network of each key that has voted in the job since it was published and scheduled.
    pub(crate) networks: HashMap<NodeKey, Network>,
}

impl LoneVotes {
    /// Whether a job with so many open tasks may open one more for a lone vote.
    pub(crate) const fn have_room(&self, open: usize) -> bool {
        self.are_collected
            && !self.is_server_full
            && open < TASKS_PER_JOB
            && self.bytes < BYTES_PER_JOB
    }

    /// Counts a task again. Returns whether it must be saved again.
    pub(crate) fn update(&mut self, number: u32, task: &Task) -> bool {
        let lone = task
            .counted_votes()
            .filter(|vote| vote.is_lone && task.is_undecided());
        let bytes = lone.map(|vote| vote.outcome.output_len).max();
        let now = bytes.map(|bytes| (task.counted_votes().count(), bytes));
        let before = match now {
            Some(now) => self.tasks.insert(number, now),
            None => self.tasks.remove(&number),
        };
        self.bytes = self.bytes + bytes.unwrap_or(0) - before.map_or(0, |(_, bytes)| bytes);
        now != before
    }
}

impl Job {
    /// Call it after each census.
    pub(super) fn update_lone_rules(&mut self, diversity: Diversity) {
        let first_voters = match diversity {
            Diversity::Strict => self.census.proven,
            Diversity::Auto | Diversity::Off => self.census.eligible,
        };
        let are_too_few = !self.census.may_start;
        self.lone.are_collected = self.lone.are_allowed && are_too_few && first_voters > 0;
        self.lone.need_other_network = are_too_few && diversity != Diversity::Off;
    }

    /// Whether the next vote on a task would be a lone one.
    pub(super) fn gets_lone_vote(&self, number: u32) -> bool {
        let is_first = |task: &Task| task.is_undecided() && task.counted_votes().next().is_none();
        !self.census.may_start
            && (self.lone.tasks.contains_key(&number)
                || (self.lone.are_allowed && self.task(number).is_some_and(is_first)))
    }

    /// Call it after a vote has taken its seat.
    pub(super) fn note_vote(&mut self, number: u32, vote: &CountedVote) {
        if self.lone.are_allowed {
            self.lone
                .networks
                .insert(vote.holder.key, vote.holder.network);
        }
        if let Some(task) = self.task_mut(number) {
            task.had_lone_vote |= vote.is_lone;
        }
        self.refile(number);
    }

    /// All votes on its tasks that wait for confirmation.
    pub(super) fn unconfirmed_votes(&self) -> impl Iterator<Item = (u32, &CountedVote)> {
        let tasks = self
            .lone
            .tasks
            .keys()
            .filter_map(|number| Some((*number, self.task(*number)?)));
        tasks.flat_map(|(number, task)| task.counted_votes().map(move |vote| (number, vote)))
    }
}

impl Scheduler {
    /// Number of a job's tasks with a lone vote that waits for confirmation.
    pub fn unconfirmed_tasks(&self, job: JobId) -> u32 {
        let tasks = self.jobs.by_id(job).map_or(0, |job| job.lone.tasks.len());
        u32::try_from(tasks).unwrap_or(u32::MAX)
    }

    /// The votes of these keys on such tasks, in all jobs.
    pub fn unconfirmed_votes(&self, keys: &[NodeKey]) -> Vec<SeatNonce> {
        let votes = self.jobs.iter().flat_map(Job::unconfirmed_votes);
        let own = votes.filter(|(_, vote)| keys.contains(&vote.holder.key));
        own.map(|(_, vote)| vote.holder.nonce).collect()
    }

    /// Has the unconfirmed votes of a key tallied again, which strikes those that must not count.
    pub(super) fn tally_unconfirmed(&mut self, key: &NodeKey) {
        for (at, job) in self.jobs.iter_mut() {
            let own = job
                .unconfirmed_votes()
                .filter(|(_, vote)| vote.holder.key == *key);
            self.to_tally.extend(own.map(|(number, _)| at.task(number)));
        }
    }

    /// Applies the limit for all jobs together.
    pub(super) fn limit_lone_votes(&mut self) {
        let tasks: usize = self.jobs.iter().map(|job| job.lone.tasks.len()).sum();
        let bytes: u64 = self.jobs.iter().map(|job| job.lone.bytes).sum();
        let is_full = tasks >= TASKS_PER_JOB * usize::from(FULL_JOBS)
            || bytes >= BYTES_PER_JOB * u64::from(FULL_JOBS);
        for at in self.jobs.indexes() {
            if let Some(job) = self.jobs.get_mut(at).filter(|job| job.lone.are_allowed)
                && std::mem::replace(&mut job.lone.is_server_full, is_full)
            {
                self.jobs.enlist(at);
            }
        }
    }

    /// Tallies the tasks that need no further vote if their lone voter has come back.
    pub(super) fn review_lone_votes(&mut self) {
        let mut was_full = false;
        for (at, job) in self.jobs.iter_mut() {
            was_full |= job.lone.is_server_full;
            if job.census.may_start {
                let needed = usize::from(majority(job.trust));
                let tasks = job
                    .lone
                    .tasks
                    .iter()
                    .filter(|(_, (votes, _))| *votes >= needed);
                self.to_tally
                    .extend(tasks.map(|(number, _)| at.task(*number)));
            }
        }
        if was_full {
            self.limit_lone_votes();
        }
    }

    /// Asks for further votes if the majority for `outcome` needs a lone vote that shares its
    /// network with another. Returns whether it did.
    pub(super) fn asks_for_confirmation(&mut self, task_at: TaskRef, outcome: Outcome) -> bool {
        let are_enough = self
            .jobs
            .get(task_at.job)
            .is_some_and(|job| job.census.may_start);
        if self.config.diversity == Diversity::Off {
            return false;
        }
        let Some(task) = self.jobs.task_mut(task_at) else {
            return false;
        };
        // A voter that is connected together with enough others could cast an ordinary vote now.
        for seat in &mut task.seats {
            if are_enough && let SeatState::Voted(vote) = &mut seat.state {
                vote.is_lone &= !self.devices.is_any_present(&vote.holder.key, &self.roster);
            }
        }
        let agreeing = task.counted_votes().filter(|vote| vote.outcome == outcome);
        let ordinary = agreeing.clone().filter(|vote| !vote.is_lone);
        let mut networks: BTreeSet<_> = ordinary.map(|vote| vote.holder.network).collect();
        let (mut missing, mut uncounted) = (majority(task.chosen), None);
        for vote in agreeing {
            if !vote.is_lone || networks.insert(vote.holder.network) {
                missing = missing.saturating_sub(1);
            } else {
                uncounted = Some(vote.holder.key);
            }
        }
        let Some(uncounted) = uncounted.filter(|_| missing > 0) else {
            return false;
        };
        if task.counted_votes().count() + usize::from(missing) <= usize::from(task.chosen) {
            self.ask_for_votes(task_at, missing);
        } else {
            // Its seat is needed.
            self.revoke_vote(&uncounted, task_at);
        }
        true
    }
}
