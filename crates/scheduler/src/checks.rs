//! Checks: nodes that are drawn by lot run a committed task again (TRUST.md section 5).
//!
//! A check is an open task with ordinary seats. Its votes are compared with the committed result.

mod rounds;

pub use rounds::Rounds;

use super::effect::{Checked, Effect, NodeFact};
use super::event::{Check, Network, Sealed};
use super::jobs::{Job, Seating, Task};
use super::reputation::Source;
use super::timeouts::has_volunteer_left;
use super::{Scheduler, bug};
use crate::index::{JobIndex, TaskRef};
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, SubmitterKey};
use shared::volunteer::protocol::Settlement;
use shared::vote::cert::chosen_seats;

/// A [`Check`] that has begun. It is part of a saved task, so new fields need a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OpenCheck {
    pub(crate) sealed: Sealed,
    pub(crate) missing: u8,
    /// Networks of the earlier voters, as far as they are known.
    pub(crate) networks: Vec<Network>,
}

impl Scheduler {
    /// Checks of a job that have not ended.
    pub fn open_checks(&self, job: JobId) -> usize {
        self.jobs.by_id(job).map_or(0, Job::open_checks)
    }

    pub(super) fn add_checks(&mut self, id: JobId, checks: Vec<Check>) {
        if let Some(job_at) = self.jobs.find(id)
            && let Some(job) = self.jobs.get_mut(job_at)
        {
            for check in checks {
                if job
                    .task(check.task)
                    .is_some_and(|task| task.check.is_some())
                {
                    continue; // it was restored, and its end answers this request
                }
                if check.missing > 0 {
                    job.checks.push_front(check);
                } else {
                    job.checks.push_back(check);
                }
            }
            self.jobs.enlist(job_at);
            self.assign_job(job_at);
        }
    }

    /// Begins the next check of a job. Returns false if there is none.
    pub(super) fn begin_check(&mut self, job_at: JobIndex) -> bool {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a check begins without a job");
        };
        let Some(check) = job.checks.pop_front() else {
            return false;
        };
        if !job.is_at_rest(check.task) || job.disputes.is_void(check.task) {
            self.effects.push(skipped(job.id, &check));
            return true;
        }
        let Check {
            task: number,
            sealed,
            missing,
        } = check;
        let chosen = chosen_seats(job.trust, sealed.attempt).unwrap_or(job.trust);
        let mut task = Task::new(chosen, Seating::ByLot);
        task.attempt = sealed.attempt;
        let mut networks = Vec::new();
        for key in &sealed.signers {
            let connected = self.roster.find_key(key).and_then(|at| self.roster.get(at));
            networks.extend(connected.map(|node| node.network));
            networks.extend(job.lone.networks.get(key));
        }
        task.check = Some(Box::new(OpenCheck {
            sealed,
            missing,
            networks,
        }));
        job.insert_check(number, task);
        self.counters.check_runs += u64::from(missing.max(1));
        self.tally_votes(job_at.task(number));
        true
    }

    /// All votes of the check agree with the result.
    pub(super) fn tally_check(&mut self, task_at: TaskRef) {
        let Some((job, task)) = self.jobs.job_and_task(task_at) else {
            return bug("a check is tallied that is not open");
        };
        let missing = task.check.as_ref().map_or(0, |check| check.missing);
        let votes = u8::try_from(task.counted_votes().count()).unwrap_or(u8::MAX);
        if votes < missing.max(1) {
            // A round waits for busy nodes and for the next visitor. Otherwise a liar who is free,
            // or alone, could have its checks skipped.
            let waits = missing == 0
                && (!job.census.may_start
                    || has_volunteer_left(
                        &self.roster,
                        job,
                        task,
                        self.config.diversity,
                        self.now,
                    ));
            self.ask_for_votes(task_at, missing - votes + u8::from(waits));
            if self
                .jobs
                .task(task_at)
                .is_some_and(|task| task.underway() > 0)
            {
                return;
            }
        }
        self.end_check(task_at, false);
    }

    /// Ends the check of a task if one has begun, and tells its voters.
    pub(super) fn end_check(&mut self, task_at: TaskRef, is_beyond_nodes: bool) {
        let Some((
            id,
            Task {
                check: Some(check),
                answer,
                ..
            },
        )) = self.jobs.open_task(task_at)
        else {
            return;
        };
        let outcome = check.sealed.outcome;
        let right = answer.as_ref().map_or(outcome, |ruled| ruled.truth.outcome);
        self.call_back(task_at, Some(right));
        let job = self.jobs.get_mut(task_at.job);
        let Some((submitter, task)) =
            job.and_then(|job| Some((job.source(), job.remove_check(task_at.number)?)))
        else {
            return bug("a check ends that is not open");
        };
        let (mut agree, _) = task.split(Some(&outcome));
        agree.retain(|_| outcome == right);
        self.effects.push(Effect::Checked(Box::new(Checked {
            job: id,
            task: task_at.number,
            outcome,
            agree,
            is_beyond_nodes,
        })));
        for vote in task.counted_votes() {
            if vote.outcome == right {
                self.settle_agreeing(task_at.job, submitter.and(Some(Source::Canary)), vote);
            } else {
                self.settle(vote, Settlement::Superseded, Some(NodeFact::Superseded));
            }
        }
        self.settle_cancelled(&task);
        self.jobs.enlist(task_at.job);
    }

    /// Ends the checks that replace missing votes in an owner's jobs, because those votes may count
    /// again. The caller sends the ones that are still needed anew.
    pub(super) fn withdraw_checks(&mut self, owner: &SubmitterKey) {
        let mut begun = Vec::new();
        for (job_at, job) in self.jobs.iter_mut() {
            if job.submitter_key != *owner {
                continue;
            }
            for check in job.checks.iter().filter(|check| check.missing > 0) {
                self.effects.push(skipped(job.id, check));
            }
            job.checks.retain(|check| check.missing == 0);
            for number in job.open_tasks() {
                let lacks_votes = |task: &Task| task.check.is_some() && !task.is_round_check();
                if job.task(number).is_some_and(lacks_votes) && !job.disputes.awaits_ruling(number)
                {
                    begun.push(job_at.task(number));
                }
            }
        }
        for task_at in begun {
            self.end_check(task_at, false);
        }
    }

    /// Ends all checks of a task whose certificate is void.
    pub(super) fn drop_checks(&mut self, task_at: TaskRef) {
        self.end_check(task_at, false);
        if let Some(job) = self.jobs.get_mut(task_at.job) {
            let of_task = job
                .checks
                .iter()
                .filter(|check| check.task == task_at.number);
            self.effects
                .extend(of_task.map(|check| skipped(job.id, check)));
            job.checks.retain(|check| check.task != task_at.number);
        }
    }
}

fn skipped(job: JobId, check: &Check) -> Effect {
    Effect::Checked(Box::new(Checked {
        job,
        task: check.task,
        outcome: check.sealed.outcome,
        agree: Vec::new(),
        is_beyond_nodes: false,
    }))
}
