//! Verdicts: accepts an outcome or fails a task. Before an outcome is accepted, its bytes must be in
//! hand.

mod output;

pub(super) use output::OutputRequests;

use super::effect::{Decision, Effect, Failed, NodeFact};
use super::event::NodeId;
use super::jobs::{Job, OutputWait, Phase, SeatState, Task};
use super::seats::{Cancelled, Loss};
use super::settling::OUTVOTED;
use super::votes::{CountedVote, Holder};
use super::{Scheduler, bug};
use crate::index::TaskRef;
use output::{HadItsTime, OutputRequest, Search};
use shared::api::jobs::AttemptReason;
use shared::ids::{Digest, JobId};
use shared::volunteer::protocol::{RejectReason, Settlement, UnableReason};
use shared::vote::cert::RefereeVote;
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;

/// How long a cancelled seat can still dissent. A tab may freeze just before it sends its vote.
const DISSENT_MS: u64 = 3_600_000;

impl Scheduler {
    /// Voids the votes of keys that are banned, or refuted for the job's owner, and opens their
    /// seats again. Storage nodes refuse a decision that lists the vote of a banned key.
    pub(super) fn strike_excluded(&mut self, task_at: TaskRef) {
        if !self.reputations.has_bans() && self.refutations.is_empty() {
            return;
        }
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("votes are tallied without a job");
        };
        let Job {
            id,
            submitter_key: owner,
            ..
        } = *job;
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("votes are tallied without a task");
        };
        let is_banned = |vote: &CountedVote| self.reputations.is_banned(&vote.holder.key, self.now);
        // A vote against this task's own ruling cannot win. It stays, so that the task still ends
        // if no two nodes agree.
        let ruled = task.answer().map(|answer| answer.truth.outcome);
        let is_refuted = |vote: &CountedVote| {
            self.refutations.excludes(&vote.holder.key, &owner)
                && ruled.is_none_or(|truth| truth == vote.outcome)
        };
        let banned = task.strike_all(id, task_at.number, is_banned);
        let refuted = task.strike_all(id, task_at.number, is_refuted);
        for counted in &banned {
            self.settle(counted, OUTVOTED, None);
        }
        for counted in &refuted {
            self.settle(counted, Settlement::Superseded, None);
        }
    }

    /// Voids the votes for outcomes that the referee contradicts, if the task is open.
    pub(super) fn strike_votes(&mut self, task_at: TaskRef, is_wrong: impl Fn(Outcome) -> bool) {
        if let Some((id, task)) = self.jobs.open_task(task_at)
            && !matches!(task.phase, Phase::Decided(_))
        {
            for counted in task.strike_all(id, task_at.number, |vote| is_wrong(vote.outcome)) {
                self.settle(&counted, OUTVOTED, None);
            }
        }
    }

    /// Decides a task by the votes for an outcome, or by the vote of the referee.
    pub(super) fn certify(
        &mut self,
        task_at: TaskRef,
        outcome: Outcome,
        referee: Option<RefereeVote>,
    ) {
        let Some((job, task)) = self.jobs.open_task(task_at) else {
            return bug("a task is certified that is not open");
        };
        let accepted = Decision::Accepted(task.accept(job, task_at.number, outcome, referee));
        self.effects.push(Effect::Decided(accepted));
        self.close(task_at, Some(outcome));
    }

    pub(super) fn fail(&mut self, task_at: TaskRef, reason: FailReason) {
        // A voter may have been banned since the last tally.
        self.strike_excluded(task_at);
        let Some((job, task)) = self.jobs.open_task(task_at) else {
            return bug("a task fails that is not open");
        };
        if task.check.is_some() {
            return self.end_check(task_at, true);
        }
        let failed = Failed {
            job,
            task: task_at.number,
            attempt: task.attempt,
            reason,
            votes: task.split(None).1,
        };
        self.effects.push(Effect::Decided(Decision::Failed(failed)));
        self.close(task_at, None);
    }

    /// Marks a task as decided and cancels the runs that are still going.
    fn close(&mut self, task_at: TaskRef, verdict: Option<Outcome>) {
        let Some(task) = self.jobs.task_mut(task_at) else {
            return bug("a task is closed that is not open");
        };
        task.phase = Phase::Decided(verdict);
        for nonce in &task.cancelled {
            self.assignments.set_verdict(*nonce, verdict);
        }
        self.update_seal_order(task_at);
        self.call_back(task_at, verdict);
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("a task is closed whose job is gone");
        };
        job.decided(task_at.number);
        if !job.disputes.awaits_ruling(task_at.number) {
            self.resolve(task_at);
        }
    }

    /// Cancels the runs that can no longer change the verdict of a task.
    pub(super) fn call_back(&mut self, task_at: TaskRef, verdict: Option<Outcome>) {
        self.call_back_some(task_at, verdict, |_| true);
    }

    /// Takes the seats of a task from some of the nodes that have not voted.
    pub(super) fn call_back_some(
        &mut self,
        task_at: TaskRef,
        verdict: Option<Outcome>,
        is_chosen: impl Fn(&Holder) -> bool,
    ) {
        let Some(task) = self.jobs.task_mut(task_at) else {
            return bug("runs of a task are cancelled that is not open");
        };
        let mut runs = Vec::new();
        for seat in &mut task.seats {
            runs.extend(seat.late.extract_if(.., |holder| is_chosen(holder)));
            match seat.state {
                SeatState::Assigned(holder) if is_chosen(&holder) => runs.push(holder),
                SeatState::Drawn(holder) if is_chosen(&holder) => {}
                _ => continue,
            }
            seat.state = SeatState::Empty;
        }
        self.cancel_runs(task_at, verdict, &runs);
    }

    /// Cancels runs that have no seat any more, at no cost to their nodes. Their votes can still
    /// dissent.
    pub(super) fn cancel_runs(
        &mut self,
        task_at: TaskRef,
        verdict: Option<Outcome>,
        runs: &[Holder],
    ) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("runs are cancelled without a job");
        };
        let submitter = job.source();
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("runs of a task are cancelled that is not open");
        };
        let until = self.now.plus(self.config.late_credit_ms);
        for &Holder { node, nonce, .. } in runs {
            task.cancelled.push(nonce);
            let cancelled = Cancelled {
                until,
                kept_until: until.plus(DISSENT_MS),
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
    pub(super) fn want_output(&mut self, task_at: TaskRef, outcome: Outcome) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("an output is wanted without a job");
        };
        let Some(task) = job.task_mut(task_at.number) else {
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
            job.refile(task_at.number);
        }
        self.ask_absent_voter(task_at);
    }

    /// Looks again for a voter with the output that a task waits for: one more has voted, or has
    /// sent its vote again over a new connection.
    pub(super) fn ask_absent_voter(&mut self, task_at: TaskRef) {
        let task = self.jobs.task(task_at);
        if task.is_some_and(Task::awaits_absent_voter) {
            self.ask_next_voter(task_at);
        }
    }

    /// Asks the next agreeing voter that is connected, or waits for one that is away. If none is
    /// left, voids their votes.
    fn ask_next_voter(&mut self, task_at: TaskRef) {
        let resume_ms = self
            .jobs
            .get(task_at.job)
            .map_or(0, |job| job.needs.resume_ms());
        let Some((job, task)) = self.jobs.open_task(task_at) else {
            return bug("an output is requested without a task");
        };
        let wait_ms = self.config.output_wait_ms.saturating_add(resume_ms);

        match self
            .outputs
            .search(self.now, wait_ms, job, task_at.number, task, &self.roster)
        {
            Search::Ask(request) => self.effects.push(request),
            Search::Wait => {}
            Search::GiveUp(wait) => self.void_undelivered(task_at, wait),
        }
    }

    /// Voids the votes for an output that no voter delivered, and opens their seats again. Voters
    /// that were asked count as unable. The others count as away, and so do all if the store has
    /// failed during the wait.
    fn void_undelivered(&mut self, task_at: TaskRef, mut wait: OutputWait) {
        let wait_ms = self.config.output_wait_ms;
        // The wait began `wait_ms` before `patient_until`.
        if self
            .store_failed_at
            .is_some_and(|at| at.plus(wait_ms) >= wait.patient_until)
        {
            wait.asked = 0;
        }
        let reason = UnableReason::OutputMissing;
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("an output is missing without a job");
        };
        let (id, trust) = (job.id, job.trust);
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("an output is missing without a task");
        };
        let voided = task.void_undelivered(&wait);
        let has_failed = task.is_beyond_nodes(trust);
        self.effects.push(Effect::Attempt {
            job: id,
            task: task_at.number,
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
            let Some(job) = self.jobs.get_mut(task_at.job) else {
                return bug("a vote is returned whose job is gone");
            };
            self.pauses.begin(self.now, job, task_at.number, loss);
            self.settle(counted, settlement, Some(fact));
        }
        if has_failed {
            self.fail(task_at, FailReason::Unable);
        } else {
            self.tally_votes(task_at);
        }
    }

    /// Records that an output's bytes are in hand, and tallies the task again.
    pub(super) fn output_arrived(&mut self, id: JobId, number: u32, sha256: Digest) {
        if let Some(job_at) = self.jobs.find(id)
            && let Some(task) = self.jobs.task_mut(job_at.task(number))
        {
            task.output_arrived(sha256);
            self.tally_votes(job_at.task(number));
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
            && let Some(task) = self.jobs.task_mut(job_at.task(request.task))
            && task.end_request(self.now, request, had_its_time)
        {
            self.ask_next_voter(job_at.task(request.task));
        }
    }
}
