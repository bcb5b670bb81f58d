//! Verdicts: accepts an outcome or fails a task. Before an outcome is accepted, its bytes must be in
//! hand.

mod output;

pub(super) use output::OutputRequests;

use super::effect::{Decision, Effect, Failed, NodeFact};
use super::event::NodeId;
use super::jobs::{OutputWait, Phase, SeatState, Task};
use super::seats::{Cancelled, Loss};
use super::settling::OUTVOTED;
use super::votes::Holder;
use super::{Scheduler, bug};
use output::{HadItsTime, OutputRequest, Search};
use shared::api::jobs::AttemptReason;
use shared::ids::{Digest, JobId, NodeKey};
use shared::volunteer::protocol::{RejectReason, Settlement, UnableReason};
use shared::vote::cert::RefereeVote;
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;

/// How long a cancelled seat can still dissent. A tab may freeze just before it sends its vote.
const DISSENT_MS: u64 = 3_600_000;

impl Scheduler {
    /// Voids the votes of banned nodes and opens their seats again. Storage nodes refuse a decision
    /// that lists such a vote.
    pub(super) fn strike_banned(&mut self, job_at: usize, number: u32) {
        if !self.reputations.has_bans() {
            return;
        }
        let Some((id, task)) = self.jobs.open_task(job_at, number) else {
            return bug("votes are tallied without a task");
        };
        let is_banned = |key: &NodeKey| self.reputations.is_banned(key, self.now);
        let copy = task.void_copy(is_banned);
        let struck = task.strike_all((id, number), |vote| is_banned(&vote.holder.key));
        for counted in copy.iter().chain(&struck) {
            self.settle(counted, OUTVOTED, None);
        }
    }

    /// Voids the votes for outcomes that the referee contradicts, if the task is open.
    pub(super) fn strike_votes(
        &mut self,
        job_at: usize,
        number: u32,
        is_wrong: impl Fn(Outcome) -> bool,
    ) {
        if let Some((id, task)) = self.jobs.open_task(job_at, number)
            && !matches!(task.phase, Phase::Decided(_))
        {
            for counted in task.strike_all((id, number), |vote| is_wrong(vote.outcome)) {
                self.settle(&counted, OUTVOTED, None);
            }
        }
    }

    /// Decides a task by the votes for an outcome, or by the vote of the referee.
    pub(super) fn certify(
        &mut self,
        job_at: usize,
        number: u32,
        outcome: Outcome,
        referee: Option<RefereeVote>,
    ) {
        let Some((job, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a task is certified that is not open");
        };
        let accepted = Decision::Accepted(task.accept((job, number), outcome, referee));
        self.effects.push(Effect::Decided(accepted));
        self.close(job_at, number, Some(outcome));
    }

    pub(super) fn fail(&mut self, job_at: usize, number: u32, reason: FailReason) {
        // A voter may have been banned since the last tally.
        self.strike_banned(job_at, number);
        let Some((job, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a task fails that is not open");
        };
        if task.check.is_some() {
            return self.end_check(job_at, number, true);
        }
        let failed = Failed {
            job,
            task: number,
            attempt: task.attempt,
            reason,
            votes: task.split(None).1,
        };
        self.effects.push(Effect::Decided(Decision::Failed(failed)));
        self.close(job_at, number, None);
    }

    /// Marks a task as decided and cancels the runs that are still going.
    fn close(&mut self, job_at: usize, number: u32, verdict: Option<Outcome>) {
        let Some(task) = self.jobs.task_mut(job_at, number) else {
            return bug("a task is closed that is not open");
        };
        task.phase = Phase::Decided(verdict);
        if !self.config.is_released() {
            for nonce in &task.cancelled {
                self.assignments.set_verdict(*nonce, verdict);
            }
        }
        self.call_back(job_at, number, verdict);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a task is closed whose job is gone");
        };
        job.decided(number);
        if !job.disputes.awaits_ruling(number) {
            self.resolve(job_at, number);
        }
    }

    /// Cancels the runs that can no longer change the verdict of a task.
    pub(super) fn call_back(&mut self, job_at: usize, number: u32, verdict: Option<Outcome>) {
        if let Some(job) = self.jobs.get_mut(job_at) {
            job.withdraw_copy(number);
        }
        self.call_back_some(job_at, number, verdict, |_| true);
    }

    /// Cancels some runs of a task, at no cost to their nodes. Their votes can still dissent.
    pub(super) fn call_back_some(
        &mut self,
        job_at: usize,
        number: u32,
        verdict: Option<Outcome>,
        is_chosen: impl Fn(&Holder) -> bool,
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("runs are cancelled without a job");
        };
        let submitter = job.source();
        let Some(task) = job.task_mut(number) else {
            return bug("runs of a task are cancelled that is not open");
        };
        let until = self.now.plus(self.config.late_credit_ms);
        let mut called_back = Vec::new();
        for state in task.states_mut() {
            match state {
                SeatState::Assigned(holder) if is_chosen(holder) => called_back.push(*holder),
                SeatState::Drawn(holder) if is_chosen(holder) => {}
                _ => continue,
            }
            *state = SeatState::Empty;
        }
        task.cancelled
            .extend(called_back.iter().map(|holder| holder.nonce));
        for Holder { node, nonce, .. } in called_back {
            job.seat_returned(&self.roster, node);
            let cancelled = Cancelled {
                until,
                kept_until: until.plus(DISSENT_MS * u64::from(!self.config.is_released())),
                verdict,
                submitter,
                is_committed: false,
                late: None,
            };
            if let Some(at) = self.assignments.cancel(nonce, cancelled) {
                self.roster.returned(at, nonce, self.now);
            }
            self.effects.push(Effect::Cancel { node, nonce });
        }
    }

    /// Requests an output that a majority agrees on and whose bytes are missing.
    pub(super) fn want_output(&mut self, job_at: usize, number: u32, outcome: Outcome) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("an output is wanted without a job");
        };
        let Some(task) = job.task_mut(number) else {
            return bug("an output is wanted without a task");
        };
        if !matches!(task.phase, Phase::Output(_)) {
            task.phase = Phase::Output(OutputWait {
                outcome,
                asking: None,
                asked: 0,
                until: self.now,
                patient_until: self.now.plus(self.config.output_wait_ms),
            });
            job.refile(number);
        }
        self.ask_absent_voter(job_at, number);
    }

    /// Looks again for a voter with the output that a task waits for: one more has voted, or has
    /// sent its vote again over a new connection.
    pub(super) fn ask_absent_voter(&mut self, job_at: usize, number: u32) {
        let task = self.jobs.task(job_at, number);
        if task.is_some_and(Task::awaits_absent_voter) {
            self.ask_next_voter(job_at, number);
        }
    }

    /// Asks the next agreeing voter that is connected, or waits for one that is away. If none is
    /// left, voids their votes.
    fn ask_next_voter(&mut self, job_at: usize, number: u32) {
        let resume_ms = self.jobs.get(job_at).map_or(0, |job| job.needs.resume_ms());
        let Some((job, task)) = self.jobs.open_task(job_at, number) else {
            return bug("an output is requested without a task");
        };
        let wait_ms = self.config.output_wait_ms.saturating_add(resume_ms);
        let place = (job, number, task);
        match self.outputs.search(self.now, wait_ms, place, &self.roster) {
            Search::Ask(request) => self.effects.push(request),
            Search::Wait => {}
            Search::GiveUp(wait) => self.void_undelivered(job_at, number, wait),
        }
    }

    /// Voids the votes for an output that no voter delivered, and opens their seats again. Voters
    /// that were asked count as unable. The others count as away, and so do all if the store has
    /// failed during the wait.
    fn void_undelivered(&mut self, job_at: usize, number: u32, mut wait: OutputWait) {
        let wait_ms = self.config.output_wait_ms;
        // The wait began `wait_ms` before `patient_until`.
        if self
            .store_failed_at
            .is_some_and(|at| at.plus(wait_ms) >= wait.patient_until)
        {
            wait.asked = 0;
        }
        let reason = UnableReason::OutputMissing;
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("an output is missing without a job");
        };
        let (id, trust) = (job.id, job.trust);
        let Some(task) = job.task_mut(number) else {
            return bug("an output is missing without a task");
        };
        let voided = task.void_undelivered(&wait);
        let has_failed = task.is_beyond_nodes(trust);
        self.effects.push(Effect::Attempt {
            job: id,
            task: number,
            attempt: task.attempt,
            reason: AttemptReason::Unable { reason },
        });
        for (counted, was_asked) in &voided {
            let (settlement, fact) = if *was_asked {
                let rejected = Settlement::Rejected(RejectReason::BadOutput);
                (rejected, NodeFact::Unable(reason))
            } else {
                (Settlement::Superseded, NodeFact::Returned)
            };
            let loss = Loss {
                key: counted.holder.key,
                key_hash: self.roster.hash_of(&counted.holder.key),
                given_at: self.now,
                may_return: true,
            };
            let Some(job) = self.jobs.get_mut(job_at) else {
                return bug("a vote is returned whose job is gone");
            };
            self.pauses.begin(self.now, job, number, loss);
            self.settle(counted, settlement, Some(fact));
        }
        if has_failed {
            self.fail(job_at, number, FailReason::Unable);
        } else {
            self.tally_votes(job_at, number);
        }
    }

    /// Records that an output's bytes are in hand, and tallies the task again.
    pub(super) fn output_arrived(&mut self, id: JobId, number: u32, sha256: Digest) {
        if let Some(job_at) = self.jobs.find(id)
            && let Some(task) = self.jobs.task_mut(job_at, number)
        {
            task.output_arrived(sha256);
            self.tally_votes(job_at, number);
        }
    }

    /// Closes the requests for outputs to a node that left.
    pub(super) fn close_output_requests(&mut self, node: NodeId) {
        for request in self.outputs.take_of(node) {
            self.close_request(&request, HadItsTime::No);
        }
    }

    /// Asks other voters when a request has timed out.
    pub(super) fn expire_outputs(&mut self) {
        while let Some(request) = self.outputs.next_expired(self.now) {
            self.close_request(&request, HadItsTime::Yes);
        }
    }

    /// Asks another voter, unless the task no longer waits for this one.
    fn close_request(&mut self, request: &OutputRequest, had_its_time: HadItsTime) {
        if let Some(job_at) = self.jobs.find(request.job)
            && let Some(task) = self.jobs.task_mut(job_at, request.task)
            && task.end_request(self.now, request, had_its_time)
        {
            self.ask_next_voter(job_at, request.task);
        }
    }
}
