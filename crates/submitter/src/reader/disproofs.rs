//! What this machine has proved wrong, kept for all of its later readers.
//!
//! A [`Disproof`] is about the outcome of a computation on one input, and names no certificate. So
//! it also applies if the same outcome is signed again, or is reused by another job. It outlasts
//! the replacement of the wrong result, which a restored backup can bring back.

#[cfg(test)]
mod tests;

use super::{Machine, Reader};
use crate::collection::Host;
use crate::error::ClientError;
use serde::{Deserialize, Serialize};
use shared::guest::argv::{Stage, argv};
use shared::ids::{Digest, JobId};
use shared::job::verified_job::VerifiedJob;
use shared::job::{Limits, ReuseMode};
use shared::vote::outcome::{Outcome, Status};
use std::collections::{BTreeMap, BTreeSet};

/// A run on this machine that ended differently from what volunteers had signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disproof {
    /// The job that had the wrong result.
    pub job: JobId,
    pub task: u32,
    pub input_sha256: Digest,
    /// The limits of the run.
    pub limits: Limits,
    pub computed: Outcome,
    pub signed: Outcome,
}

/// What a reader asks its machine to store.
#[derive(Debug, Default)]
pub struct DisproofChanges {
    /// Each replaces the one with the same [`id`](Disproof::id).
    pub added: Vec<Disproof>,
    /// These are removed first.
    pub removed: Vec<Disproof>,
}

#[derive(Debug)]
pub(super) struct Disproofs {
    /// The name under which they are stored.
    computation: Digest,
    /// Those that concern the reader's job, by its tasks.
    by_task: BTreeMap<u32, Vec<Disproof>>,
    pub(super) is_recalled: bool,
    unsaved: DisproofChanges,
    save_error: Option<ClientError>,
    /// Tasks whose disproofs were dropped because the referee agrees with the volunteers.
    overruled: BTreeSet<u32>,
}

impl Disproof {
    pub const fn id(&self) -> (JobId, u32, Outcome) {
        (self.job, self.task, self.signed)
    }

    /// Whether `outcome` is wrong for a run with these limits.
    fn contradicts(&self, limits: Limits, outcome: Outcome) -> bool {
        if self.would_repeat(limits) {
            outcome != self.computed
        } else {
            // A failure that was made up can be the true outcome under other limits.
            outcome == self.signed && has_ended_by_itself(outcome)
        }
    }

    /// Whether a run with these limits would have the computed outcome. Programs can observe the
    /// limit of their memory, but no other.
    fn would_repeat(&self, limits: Limits) -> bool {
        let fits = has_ended_by_itself(self.computed)
            && self.computed.fuel <= limits.fuel
            && self.computed.output_len <= limits.output_bytes.into();
        limits == self.limits || (fits && limits.memory_pages == self.limits.memory_pages)
    }
}

const fn has_ended_by_itself(outcome: Outcome) -> bool {
    matches!(outcome.status, Status::Ok | Status::Exit)
}

impl Disproofs {
    pub(super) fn new(job: &VerifiedJob) -> Self {
        Self {
            computation: computation_of(job),
            by_task: BTreeMap::new(),
            is_recalled: false,
            unsaved: DisproofChanges::default(),
            save_error: None,
            overruled: BTreeSet::new(),
        }
    }

    pub(super) fn tasks(&self) -> impl Iterator<Item = u32> {
        self.by_task.keys().copied()
    }

    /// Returns whether it is new.
    fn insert(&mut self, task: u32, disproof: Disproof) -> bool {
        let known = self.by_task.entry(task).or_default();
        if known.contains(&disproof) {
            return false;
        }
        known.retain(|other| other.id() != disproof.id());
        known.push(disproof);
        true
    }

    fn remove(&mut self, task: u32, disproof: Disproof) {
        if let Some(known) = self.by_task.get_mut(&task) {
            known.retain(|other| *other != disproof);
        }
        self.unsaved.added.retain(|other| *other != disproof);
        self.unsaved.removed.push(disproof);
    }
}

/// Identifies all that decides the outcome of a task, apart from its input and limits. It includes
/// the ledger, so that one server's referee cannot clear what was found on another server.
fn computation_of(verified: &VerifiedJob) -> Digest {
    let job = verified.job();
    let parts = (
        verified.signed().chain(),
        job.module_sha256,
        argv(job.argv_mode, Stage::Map, &job.args),
        job.common_sha256,
        job.files,
        job.seed.0,
        // The random numbers of such a job follow the number of a task, and not its input.
        (job.reuse == ReuseMode::Never).then_some(verified.id()),
    );
    Digest::of(&serde_json::to_vec(&parts).expect("plain fields serialise"))
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Why later readers will not know of a difference that this one has found.
    pub const fn save_error(&self) -> Option<&ClientError> {
        self.disproofs.save_error.as_ref()
    }

    /// The tasks that this machine had disproved earlier, and whose results the referee has upheld.
    pub const fn overruled_tasks(&self) -> &BTreeSet<u32> {
        &self.disproofs.overruled
    }

    /// Stores new differences, and removes those that no longer stand. Every step does so.
    pub async fn save_disproofs(&mut self) {
        self.update_disproofs();
        let Disproofs {
            computation,
            unsaved,
            ..
        } = &self.disproofs;
        if unsaved.added.is_empty() && unsaved.removed.is_empty() {
            return;
        }

        let has_new = !unsaved.added.is_empty();
        match self.machine().save_disproofs(*computation, unsaved).await {
            Ok(()) => {
                self.disproofs.unsaved = DisproofChanges::default();
                self.disproofs.save_error = None;
            }
            // The next step tries again. A disproof that stays stored is dropped by every reader.
            Err(error) => self.disproofs.save_error = has_new.then_some(error),
        }
    }

    /// Adds what other readers on this machine have stored.
    pub(super) async fn recall_disproofs(&mut self) -> Result<(), ClientError> {
        let computation = self.disproofs.computation;
        let stored = self.machine().load_disproofs(computation).await?;
        self.disproofs.is_recalled = true;

        let job = self.collection.job();
        let is_by_input = job.job().reuse != ReuseMode::Never && !job.lacks_list();
        let mut by_input = BTreeMap::<Digest, Vec<Disproof>>::new();
        for disproof in stored {
            if is_by_input {
                let same_input = by_input.entry(disproof.input_sha256).or_default();
                same_input.push(disproof);
            } else if disproof.job == job.id() {
                self.disproofs.insert(disproof.task, disproof);
            }
        }
        if by_input.is_empty() {
            return Ok(());
        }

        for task in 0..job.job().task_count {
            let input = job.input_sha256(task);
            let same_input = input.and_then(|input| by_input.get(&input));
            for disproof in same_input.into_iter().flatten() {
                self.disproofs.insert(task, *disproof);
            }
        }
        Ok(())
    }

    /// The known disproofs that contradict the volunteers' result for a task.
    pub(super) fn disproofs_against(&self, task: u32) -> Vec<Disproof> {
        let known = self.disproofs.by_task.get(&task);
        let (Some(known), Some(result)) = (known, self.collection.result_of(task)) else {
            return Vec::new();
        };

        let limits = result.job.job().limits;
        let mut against = known.clone();
        against.retain(|disproof| disproof.contradicts(limits, result.backing.outcome));
        against
    }

    fn update_disproofs(&mut self) {
        let comparison = self.compare();
        for task in comparison.different.union(&comparison.recalled) {
            if let Some(disproof) = self.disproof_of(*task)
                && self.disproofs.insert(*task, disproof)
            {
                self.disproofs.unsaved.added.push(disproof);
            }
        }

        // What is left was upheld by the referee, or has just been confirmed by another run here.
        let mut settled: BTreeSet<u32> = self.disproofs.tasks().collect();
        settled.retain(|task| {
            !comparison.different.contains(task) && !comparison.recalled.contains(task)
        });
        for task in settled {
            for disproof in self.disproofs_against(task) {
                self.disproofs.remove(task, disproof);
                if self.is_upheld(task) {
                    self.disproofs.overruled.insert(task);
                }
            }
        }
    }

    /// The disproof of a result that differs. One that was found in another job is copied, so that
    /// it outlasts the deletion of that job.
    fn disproof_of(&self, task: u32) -> Option<Disproof> {
        let job = self.collection.job();
        let result = self.collection.result_of(task)?;
        let own_run = self.runs.records().outcomes.get(&task).copied();
        match own_run.filter(|(limits, _)| *limits == result.job.job().limits) {
            Some((limits, computed)) => Some(Disproof {
                job: job.id(),
                task,
                input_sha256: job.input_sha256(task)?,
                limits,
                computed,
                signed: result.backing.outcome,
            }),
            None => Some(Disproof {
                job: job.id(),
                task,
                signed: result.backing.outcome,
                ..self.disproofs_against(task).pop()?
            }),
        }
    }
}
