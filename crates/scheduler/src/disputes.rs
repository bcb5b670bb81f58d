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
use super::jobs::Task;
use super::{Scheduler, bug};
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

    /// Number of jobs that begin no tasks, because too many of their disputes wait for the referee.
    pub fn jobs_behind_referee(&self) -> usize {
        self.jobs
            .iter()
            .filter(|job| job.disputes.is_backlogged())
            .count()
    }

    /// Adds the votes of an open task to its dispute, or begins one if they differ. `late` is a vote
    /// on a seat that was cancelled.
    pub(super) fn note_dissent(&mut self, job_at: usize, number: u32, late: Option<Dissent>) {
        let Some((job, task)) = self
            .jobs
            .get(job_at)
            .and_then(|job| Some((job, job.task(number)?)))
        else {
            return bug("votes are compared without a task");
        };
        let known = job.disputes.get(number);
        let shadow = task.shadow_cast(job.id, number).map(|cast| cast.dissent());
        let uncounted = late.into_iter().chain(shadow);
        let differs = |one: Dissent| task.counted_votes().any(|vote| vote.outcome != one.outcome);
        if known.is_none() && !task.is_contested() && !uncounted.clone().any(differs) {
            return;
        }
        if task.check.is_none() && (!self.config.defences.referee || task.is_beyond_referee) {
            return; // further volunteers decide
        }
        let (_, mut votes) = task.split(None);
        votes.extend(uncounted);
        votes.retain(|vote| known.is_none_or(|dispute| !dispute.has(vote)));
        if !votes.is_empty() {
            let sealed = task.check.as_ref().map(|check| check.sealed.clone());
            self.effects.push(Effect::Disputed {
                job: job.id,
                task: number,
                votes: votes.clone(),
            });
            self.add_to_dispute(job_at, number, votes, sealed.as_ref());
        }
    }

    /// Compares a vote on a cancelled seat with the other votes, or with the `verdict`.
    pub(super) fn voted_late(&mut self, seat: SeatRef, vote: Dissent, verdict: Option<Outcome>) {
        let SeatRef { job, task, .. } = seat;
        if self.reputations.is_banned(&vote.vote.node_key, self.now) {
            return;
        }
        let job_at = self.jobs.find(job);
        if let Some(job_at) =
            job_at.filter(|at| self.jobs.task(*at, task).is_some_and(Task::is_undecided))
        {
            self.note_dissent(job_at, task, Some(vote));
            self.to_tally.insert((job_at, task));
        } else if let Some(job_at) = job_at.filter(|at| self.dispute(*at, task).is_some()) {
            self.effects.push(Effect::Disputed {
                job,
                task,
                votes: vec![vote],
            });
            self.add_to_dispute(job_at, task, vec![vote], None);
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
        (id, number): (JobId, u32),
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
        let sealed = sealed.filter(|_| !job.task(number).is_some_and(Task::is_undecided));
        let is_appeal = votes.is_empty();
        self.add_to_dispute(job_at, number, votes, sealed);
        self.change_dispute(job_at, number, |dispute| dispute.is_appeal |= is_appeal);
        self.to_tally.insert((job_at, number));
    }

    fn add_to_dispute(
        &mut self,
        job_at: usize,
        number: u32,
        mut votes: Vec<Dissent>,
        sealed: Option<&Sealed>,
    ) {
        if let Some(Sealed { outcome, agree, .. }) = sealed {
            votes.extend(agree.iter().map(|vote| Dissent {
                vote: *vote,
                outcome: *outcome,
            }));
        }
        let is_new = self.dispute(job_at, number).is_none();
        let answer = self.jobs.task(job_at, number).and_then(Task::answer);
        self.update_dispute(job_at, number, |dispute| {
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
                (dispute.answer, dispute.is_appeal) = (answer, !dispute.has_dissent());
            }
        });
        self.forget_caught_votes(job_at, number);
        match self.dispute(job_at, number).map(|dispute| dispute.answer) {
            Some(Some(answer)) => self.apply_ruling(job_at, number, answer),
            Some(None) if !self.config.defences.referee => self.give_up(job_at, number),
            Some(None) if is_new => self.ask_referee(job_at, number),
            Some(None) | None => {}
        }
    }

    /// Removes the votes of caught liars from a dispute. If no other vote differs, it is over
    /// without a run of the referee.
    fn forget_caught_votes(&mut self, job_at: usize, number: u32) {
        let Some(dispute) = self.dispute(job_at, number) else {
            return;
        };
        let mut votes = dispute.votes.clone();
        votes.retain(|one| !self.reputations.is_caught(&one.vote.node_key, self.now));
        self.change_dispute(job_at, number, |dispute| dispute.votes = votes);
        let is_over = |dispute: &Dispute| {
            dispute.answer.is_none() && !dispute.is_appeal && !dispute.has_dissent()
        };
        if self.dispute(job_at, number).is_some_and(is_over) {
            self.resolve(job_at, number);
        }
    }

    /// Queues a dispute for the referee.
    pub(super) fn ask_referee(&mut self, job_at: usize, number: u32) {
        self.change_dispute(job_at, number, |dispute| dispute.answer = None);
        if let Some(job) = self.jobs.get(job_at) {
            self.referee.add(job, number);
        }
    }

    /// Gives the referee its next tasks.
    pub(super) fn call_referee(&mut self) {
        let attempt_of = |id: JobId, number: u32| {
            let job = self.jobs.by_id(id)?;
            let dispute = job
                .disputes
                .get(number)
                .filter(|dispute| dispute.answer.is_none())?;
            let sealed = dispute.sealed.map(|(attempt, _)| attempt);
            Some(
                sealed
                    .or(job.task(number).map(|task| task.attempt))
                    .unwrap_or(1),
            )
        };
        while let Some(case) = self.referee.start_next(attempt_of) {
            self.effects.push(Effect::Referee {
                job: case.job,
                task: case.task,
                attempt: case.attempt,
                case: case.id,
            });
        }
    }

    /// Ends the dispute about a task, if it has one.
    pub(super) fn resolve(&mut self, job_at: usize, task: u32) {
        if let Some(job) = self
            .jobs
            .get(job_at)
            .filter(|job| job.disputes.get(task).is_some())
        {
            self.effects.push(Effect::Resolved { job: job.id, task });
            self.update_dispute(job_at, task, |dispute| *dispute = None);
            self.to_tally.insert((job_at, task));
        }
    }

    /// Ends a dispute that the referee cannot settle. A committed result stays in doubt.
    fn give_up(&mut self, job_at: usize, number: u32) {
        if let Some(task) = self.jobs.task_mut(job_at, number) {
            task.is_beyond_referee = true;
        }
        let is_sealed = self
            .dispute(job_at, number)
            .is_some_and(|dispute| dispute.sealed.is_some());
        let Some(job) = self.jobs.get(job_at).filter(|_| is_sealed) else {
            return self.resolve(job_at, number);
        };
        self.effects.push(Effect::Unresolved {
            job: job.id,
            task: number,
        });
        self.update_dispute(job_at, number, |dispute| *dispute = None);
        self.end_check(job_at, number, false);
    }

    fn dispute(&self, job_at: usize, number: u32) -> Option<&Dispute> {
        self.jobs.get(job_at)?.disputes.get(number)
    }

    fn change_dispute(&mut self, job_at: usize, number: u32, change: impl FnOnce(&mut Dispute)) {
        self.update_dispute(job_at, number, |dispute| {
            if let Some(dispute) = dispute {
                change(dispute);
            }
        });
    }

    fn update_dispute(
        &mut self,
        job_at: usize,
        number: u32,
        change: impl FnOnce(&mut Option<Dispute>),
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a dispute has no job");
        };
        let released = job.disputes.update(number, change);
        self.to_tally
            .extend(released.into_iter().map(|task| (job_at, task)));
        self.note_throttled(job_at);
    }
}
