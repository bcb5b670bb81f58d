//! Checks: nodes that are drawn by lot run a committed task again (TRUST.md section 5).
//!
//! A check is an open task with ordinary seats. Its votes are compared with the committed result.

mod rounds;

pub use rounds::Rounds;

use super::effect::{Checked, Effect, NodeFact};
use super::event::{Check, Network, Sealed};
use super::jobs::{Job, Phase, Seating, Task};
use super::reputation::Source;
use super::timeouts::has_volunteer_left;
use super::{Scheduler, bug};
use shared::ids::JobId;
use shared::volunteer::protocol::Settlement;
use shared::vote::cert::chosen_seats;

/// A [`Check`] that has begun.
#[derive(Debug)]
pub(crate) struct OpenCheck {
    pub(crate) sealed: Sealed,
    pub(crate) missing: u8,
    /// Networks of those of the earlier voters that are connected.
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
    pub(super) fn begin_check(&mut self, job_at: usize) -> bool {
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
        for vote in &sealed.agree {
            task.former.bar(&vote.node_key);
            let node = self
                .roster
                .find_key(&vote.node_key)
                .and_then(|at| self.roster.get(at));
            networks.extend(node.map(|node| node.network));
        }
        task.check = Some(Box::new(OpenCheck {
            sealed,
            missing,
            networks,
        }));
        job.insert_check(number, task);
        self.counters.check_runs += u64::from(missing.max(1));
        self.tally_votes(job_at, number);
        true
    }

    /// Unless the check `awaits_ruling`, all its votes agree with the result.
    pub(super) fn tally_check(&mut self, job_at: usize, number: u32, awaits_ruling: bool) {
        let (Some(job), Some(task)) = (self.jobs.get(job_at), self.jobs.task(job_at, number))
        else {
            return bug("a check is tallied that is not open");
        };
        if awaits_ruling {
            return self.set_phase(job_at, number, Phase::Disputed);
        }
        let missing = task.check.as_ref().map_or(0, |check| check.missing);
        let votes = u8::try_from(task.counted_votes().count()).unwrap_or(u8::MAX);
        if votes < missing.max(1) {
            // A round waits for busy nodes, or free liars could have its checks skipped.
            let waits = missing == 0
                && has_volunteer_left(&self.roster, (job, task), self.config.diversity, self.now);
            self.ask_for_votes(job_at, number, missing - votes + u8::from(waits));
            if self
                .jobs
                .task(job_at, number)
                .is_some_and(|task| task.underway() > 0)
            {
                return;
            }
        }
        self.end_check(job_at, number, false);
    }

    /// Ends the check of a task if one has begun, and tells its voters.
    pub(super) fn end_check(&mut self, job_at: usize, number: u32, is_beyond_nodes: bool) {
        let Some((
            id,
            Task {
                check: Some(check),
                answer,
                ..
            },
        )) = self.jobs.open_task(job_at, number)
        else {
            return;
        };
        let outcome = check.sealed.outcome;
        let right = answer.as_ref().map_or(outcome, |ruled| ruled.truth.outcome);
        self.call_back(job_at, number, Some(right));
        let job = self.jobs.get_mut(job_at);
        let Some((submitter, task)) =
            job.and_then(|job| Some((job.source(), job.remove_check(number)?)))
        else {
            return bug("a check ends that is not open");
        };
        let (mut agree, _) = task.split(Some(&outcome));
        agree.retain(|_| outcome == right);
        self.effects.push(Effect::Checked(Box::new(Checked {
            job: id,
            task: number,
            outcome,
            agree,
            is_beyond_nodes,
        })));
        for vote in task.counted_votes() {
            if vote.outcome == right {
                self.settle_agreeing(job_at, submitter.and(Some(Source::Canary)), vote);
            } else {
                self.settle(vote, Settlement::Superseded, Some(NodeFact::Superseded));
            }
        }
        self.settle_cancelled(&task);
        self.jobs.enlist(job_at);
    }

    /// Ends all checks of a task whose certificate is void.
    pub(super) fn drop_checks(&mut self, job_at: usize, number: u32) {
        self.end_check(job_at, number, false);
        if let Some(job) = self.jobs.get_mut(job_at) {
            let of_task = job.checks.iter().filter(|check| check.task == number);
            self.effects
                .extend(of_task.map(|check| skipped(job.id, check)));
            job.checks.retain(|check| check.task != number);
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
