//! Refutations: votes that only the referee contradicts so far (TRUST.md, Refuted keys).
//!
//! The referee may be at fault, so such a key is not banned (ADR 16). It is only kept out of the
//! jobs of the owner whose task it got wrong.

use super::Scheduler;
use super::effect::Effect;
use super::jobs::{Job, Phase, Task};
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, NodeKey, SubmitterKey};
use std::collections::HashMap;

/// The first refuted vote of a key in the jobs of one owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refutation {
    pub key: NodeKey,
    pub owner: SubmitterKey,
    pub job: JobId,
    pub task: u32,
}

#[derive(Debug, Default)]
pub(super) struct Refutations(HashMap<NodeKey, Vec<Refutation>>);

impl Refutations {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn of(&self, key: &NodeKey) -> &[Refutation] {
        self.0.get(key).map_or(&[], Vec::as_slice)
    }

    /// The owners in whose jobs the key's votes do not count.
    pub(super) fn owners(&self, key: &NodeKey) -> Vec<SubmitterKey> {
        self.of(key).iter().map(|one| one.owner).collect()
    }

    pub(super) fn excludes(&self, key: &NodeKey, owner: &SubmitterKey) -> bool {
        self.of(key).iter().any(|one| one.owner == *owner)
    }

    /// Returns whether the key was not yet refuted for this owner.
    fn add(&mut self, refutation: Refutation) -> bool {
        let is_new = !self.excludes(&refutation.key, &refutation.owner);
        if is_new {
            self.0.entry(refutation.key).or_default().push(refutation);
        }
        is_new
    }

    fn remove(&mut self, key: &NodeKey, is_meant: impl Fn(&Refutation) -> bool) -> Vec<Refutation> {
        let all = self.0.remove(key).unwrap_or_default();
        let (removed, kept): (Vec<_>, Vec<_>) = all.into_iter().partition(is_meant);
        if !kept.is_empty() {
            self.0.insert(*key, kept);
        }
        removed
    }
}

impl Scheduler {
    /// Keeps a key out of an owner's jobs, and has that stored.
    pub(super) fn refute(&mut self, refutation: Refutation) {
        let is_caught = self.reputations.is_caught(&refutation.key, self.now);
        if !is_caught && self.refutations.add(refutation) {
            self.effects.push(Effect::Refuted(refutation));
            self.refutations_changed(&refutation.key);
        }
    }

    pub(super) fn restore_refutations(&mut self, stored: Vec<Refutation>) {
        for refutation in stored {
            self.refutations.add(refutation);
            self.refutations_changed(&refutation.key);
        }
    }

    /// Lifts all refutations of a key. If it is banned, that ends next, so its open votes go now.
    pub(super) fn unbanned(&mut self, key: &NodeKey) {
        self.lift_refutations(key, |_| true);
        for job_at in self.jobs.indexes() {
            let open = self.jobs.get(job_at).map(Job::open_tasks);
            for task_at in open.into_iter().flatten().map(|task| job_at.task(task)) {
                let is_its_task =
                    |task: &Task| !matches!(task.phase, Phase::Decided(_)) && task.is_held_by(key);
                if self.jobs.task(task_at).is_some_and(is_its_task) {
                    self.to_tally.insert(task_at);
                }
            }
        }
    }

    /// The referee agrees with a key's vote on this task. If it had refuted that vote, the key
    /// stays refuted only by other rulings.
    pub(super) fn uphold(&mut self, key: NodeKey, job: JobId, task: u32) {
        if !self.lift_refutations(&key, |one| (one.job, one.task) == (job, task)) {
            return;
        }
        let mut others = Vec::new();
        for (_, job) in self.jobs.iter_mut() {
            others.extend(job.disputes.ruled_against(key).map(|task| Refutation {
                key,
                owner: job.submitter_key,
                job: job.id,
                task,
            }));
        }
        for refutation in others {
            self.refute(refutation);
        }
    }

    /// Lets a key's votes count again where one of these refutations had stopped them. Returns
    /// whether there was one.
    fn lift_refutations(&mut self, key: &NodeKey, is_meant: impl Fn(&Refutation) -> bool) -> bool {
        let lifted = self.refutations.remove(key, is_meant);
        for refutation in &lifted {
            self.effects.push(Effect::Lifted(*refutation));
            self.refutations_changed(key);
            self.withdraw_checks(&refutation.owner);
        }
        !lifted.is_empty()
    }

    /// Drops the refutations of a key that is caught. Its ban takes their place.
    pub(super) fn forget_refutations(&mut self, key: &NodeKey) {
        if !self.refutations.remove(key, |_| true).is_empty() {
            self.refutations_changed(key);
        }
    }

    fn refutations_changed(&mut self, key: &NodeKey) {
        if let Some(at) = self.roster.find_key(key) {
            self.roster.set_refuted(at, self.refutations.owners(key));
        }
        self.tally_unconfirmed(key);
    }
}
