//! Disputes: when votes on a task differ, the referee runs it (TRUST.md section 5). The referee is
//! the coordinator itself.
//!
//! A dispute does not depend on its task being open. The caller stores it, and hands it back when
//! the job is scheduled again.

mod queue;
mod ruling;
mod table;

pub(super) use queue::RefereeQueue;
pub(super) use table::Disputes;

use super::effect::Effect;
use super::event::{Refereed, Sealed, SeatRef};
use super::jobs::{Job, Task};
use super::{Scheduler, bug};
use crate::index::TaskRef;
use shared::ids::JobId;
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;
use table::Dispute;

/// A result of the referee. Later votes for an outcome that it refutes cannot win either.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Answer {
    /// The attempt that the referee was asked about. Its vote names this attempt.
    pub(crate) attempt: u16,
    pub(crate) truth: Refereed,
}

impl Scheduler {
    /// Disputes of a job that have no ruling yet.
    pub fn open_cases(&self, job: JobId) -> usize {
        self.jobs.by_id(job).map_or(0, |job| job.disputes.unruled())
    }

    /// Certificates of a job that are being declared void. The job must not end before there are
    /// none.
    pub fn void_certificates(&self, job: JobId) -> usize {
        self.jobs
            .by_id(job)
            .map_or(0, |job| job.disputes.void_certificates())
    }

    /// Number of jobs with so many disputes waiting for the referee that they admit no new keys.
    pub fn jobs_behind_referee(&self) -> usize {
        self.jobs
            .iter()
            .filter(|job| job.disputes.is_backlogged())
            .count()
    }

    /// Adds the votes of an open task to its dispute, or begins one if they differ. `late` is a vote
    /// on a seat that was cancelled.
    pub(super) fn note_dissent(&mut self, task_at: TaskRef, late: Option<Dissent>) {
        let Some((job, task)) = self.jobs.job_and_task(task_at) else {
            return bug("votes are compared without a task");
        };

        let known = job.disputes.get(task_at.number);
        let differs = |one: Dissent| task.counted_votes().any(|vote| vote.outcome != one.outcome);
        if known.is_none() && !task.is_contested() && !late.is_some_and(differs) {
            return;
        }
        if task.check.is_none() && (!self.config.defences.referee || task.is_beyond_referee) {
            return; // further volunteers decide
        }

        let (_, mut votes) = task.split(None);
        votes.extend(late);
        votes.retain(|vote| known.is_none_or(|dispute| !dispute.has(vote)));
        if !votes.is_empty() {
            let sealed = task.check.as_ref().map(|check| check.sealed.clone());
            self.effects.push(Effect::Disputed {
                job: job.id,
                task: task_at.number,
                votes: votes.clone(),
            });
            self.add_to_dispute(task_at, votes, sealed.as_ref());
        }
    }

    /// Compares a vote on a cancelled seat with the other votes, or with the `verdict`.
    pub(super) fn voted_late(&mut self, seat: SeatRef, vote: Dissent, verdict: Option<Outcome>) {
        let SeatRef { job, task, .. } = seat;
        if self.reputations.is_banned(&vote.vote.node_key, self.now) {
            return;
        }

        let task_at = self.jobs.find(job).map(|job_at| job_at.task(task));
        if let Some(task_at) = task_at
            && self.jobs.task(task_at).is_some_and(Task::is_undecided)
        {
            self.note_dissent(task_at, Some(vote));
            self.to_tally.insert(task_at);
        } else if let Some(task_at) = task_at
            && self.dispute(task_at).is_some()
        {
            self.effects.push(Effect::Disputed {
                job,
                task,
                votes: vec![vote],
            });
            self.add_to_dispute(task_at, vec![vote], None);
        } else if verdict.is_some_and(|verdict| verdict != vote.outcome) {
            self.effects.push(Effect::LateDissent {
                job,
                task,
                vote: Box::new(vote),
            });
        }
    }

    /// Takes up a stored dispute. Its votes count in no new certificate, because their outputs and
    /// connections are gone.
    pub(super) fn restore_dispute(
        &mut self,
        id: JobId,
        number: u32,
        votes: Vec<Dissent>,
        sealed: Option<&Sealed>,
    ) {
        let Some(job_at) = self.jobs.find(id) else {
            return;
        };
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a job has an id but no place");
        };

        job.open_restored(number, job.new_task());
        // The certificate may have become void since it was read.
        let is_void = job.task(number).is_some_and(Task::is_undecided);
        let sealed = if is_void { None } else { sealed };

        let is_appeal = votes.is_empty();
        self.add_to_dispute(job_at.task(number), votes, sealed);
        self.change_dispute(job_at.task(number), |dispute| {
            dispute.is_appeal |= is_appeal;
        });
        self.to_tally.insert(job_at.task(number));
    }

    fn add_to_dispute(
        &mut self,
        task_at: TaskRef,
        mut votes: Vec<Dissent>,
        sealed: Option<&Sealed>,
    ) {
        if let Some(Sealed { outcome, agree, .. }) = sealed {
            votes.extend(agree.iter().map(|vote| Dissent {
                vote: *vote,
                outcome: *outcome,
            }));
        }

        let is_new = self.dispute(task_at).is_none();
        let answer = self.jobs.task(task_at).and_then(Task::answer);
        self.update_dispute(task_at, |dispute| {
            let dispute = dispute.get_or_insert_default();
            for vote in votes {
                if !dispute.has(&vote) {
                    dispute.votes.push(vote);
                }
            }
            dispute.sealed = dispute
                .sealed
                .or(sealed.map(|one| (one.attempt, one.outcome)));
            if is_new {
                dispute.answer = answer;
                dispute.is_appeal = !dispute.has_dissent();
            }
        });

        self.forget_caught_votes(task_at);
        let Some(dispute) = self.dispute(task_at) else {
            return; // it has ended without those votes
        };
        match dispute.answer {
            Some(answer) => self.apply_ruling(task_at, answer),
            None if !self.config.defences.referee => self.give_up(task_at),
            None if is_new => self.ask_referee(task_at),
            None => {}
        }
    }

    /// Removes the votes of caught liars from a dispute. If no other vote differs, it is over
    /// without a run of the referee.
    fn forget_caught_votes(&mut self, task_at: TaskRef) {
        let Some(dispute) = self.dispute(task_at) else {
            return;
        };
        let mut votes = dispute.votes.clone();
        votes.retain(|one| !self.reputations.is_caught(&one.vote.node_key, self.now));
        self.change_dispute(task_at, |dispute| dispute.votes = votes);

        let is_over = |dispute: &Dispute| {
            dispute.answer.is_none() && !dispute.is_appeal && !dispute.has_dissent()
        };
        if self.dispute(task_at).is_some_and(is_over) {
            self.resolve(task_at);
        }
    }

    /// Queues a dispute for the referee.
    pub(super) fn ask_referee(&mut self, task_at: TaskRef) {
        self.change_dispute(task_at, |dispute| dispute.answer = None);
        if let Some(job) = self.jobs.get(task_at.job) {
            self.referee.add(job, task_at.number);
        }
    }

    /// Gives the referee its next tasks.
    pub(super) fn call_referee(&mut self) {
        while let Some(case) = self
            .referee
            .start_next(self.now, self.config.referee, &self.jobs)
        {
            self.effects.push(Effect::Referee {
                job: case.job,
                task: case.task,
                attempt: case.attempt,
                case: case.id,
            });
        }
    }

    /// Ends the dispute about a task, if it has one.
    pub(super) fn resolve(&mut self, task_at: TaskRef) {
        if let Some(job) = self.jobs.get(task_at.job)
            && job.disputes.get(task_at.number).is_some()
        {
            self.effects.push(Effect::Resolved {
                job: job.id,
                task: task_at.number,
            });
            self.update_dispute(task_at, |dispute| *dispute = None);
            self.to_tally.insert(task_at);
        }
    }

    /// Ends a dispute that the referee cannot settle. A committed result stays in doubt.
    fn give_up(&mut self, task_at: TaskRef) {
        if let Some(task) = self.jobs.task_mut(task_at) {
            task.is_beyond_referee = true;
        }
        let is_sealed = self
            .dispute(task_at)
            .is_some_and(|dispute| dispute.sealed.is_some());
        if !is_sealed {
            return self.resolve(task_at);
        }

        let Some(job) = self.jobs.get(task_at.job) else {
            return bug("a dispute has no job");
        };
        self.effects.push(Effect::Unresolved {
            job: job.id,
            task: task_at.number,
        });
        self.update_dispute(task_at, |dispute| *dispute = None);
        self.end_check(task_at, false);
    }

    fn dispute(&self, task_at: TaskRef) -> Option<&Dispute> {
        self.jobs.get(task_at.job)?.disputes.get(task_at.number)
    }

    fn change_dispute(&mut self, task_at: TaskRef, change: impl FnOnce(&mut Dispute)) {
        self.update_dispute(task_at, |dispute| {
            if let Some(dispute) = dispute {
                change(dispute);
            }
        });
    }

    fn update_dispute(&mut self, task_at: TaskRef, change: impl FnOnce(&mut Option<Dispute>)) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("a dispute has no job");
        };
        let released = job.disputes.update(self.now, task_at.number, change);
        self.to_tally
            .extend(released.into_iter().map(|task| task_at.job.task(task)));
    }
}

impl Job {
    /// The attempt that the referee is to name for a task; `None` if it need not run the task.
    fn attempt_for_referee(&self, number: u32) -> Option<u16> {
        let dispute = self.disputes.get(number);
        if !self.disputes.awaits_ruling(number) && !self.clock.awaits_referee() {
            return None;
        }
        let sealed = dispute.and_then(|dispute| dispute.sealed);
        let open = self.task(number).map(|task| task.attempt);
        Some(sealed.map(|(attempt, _)| attempt).or(open).unwrap_or(1))
    }
}
