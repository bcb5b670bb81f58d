//! Tally: what a task needs next. That is more seats, a ruling, an output or its verdict.

use super::effect::Effect;
use super::jobs::{Phase, SeatState, Seating};
use super::{Scheduler, bug};
use shared::api::jobs::AttemptReason;
use shared::vote::cert::{RefereeVote, chosen_seats};
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;
use shared::vote::tally::{Verdict, majority, tally};
use smallvec::SmallVec;

impl Scheduler {
    /// Tallies the votes on a task. Call it after every change that may let the task go on.
    pub(super) fn tally_votes(&mut self, job_at: usize, number: u32) {
        if self.config.is_released() {
            return self.released_tally(job_at, number);
        }
        let task = self.jobs.task(job_at, number);
        if task.is_none_or(|task| matches!(task.phase, Phase::Decided(_))) {
            return;
        }
        self.strike_banned(job_at, number);
        self.note_dissent(job_at, number, None);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("votes are tallied without a job");
        };
        let (is_together, awaits_ruling) = (job.is_together, job.disputes.awaits_ruling(number));
        let Some(task) = job.task_mut(number) else {
            return; // it was a check, and the dissent has ended it
        };
        if let Some(key) = self.devices.second_voter(task) {
            return self.revoke_vote(&key, job_at, number);
        }
        if task.check.is_some() {
            return self.tally_check(job_at, number, awaits_ruling);
        }
        let outcomes: SmallVec<[_; 3]> = task.counted_votes().map(|vote| vote.outcome).collect();
        task.seating = if is_together && !task.is_contested() {
            Seating::Together
        } else if outcomes.is_empty() {
            Seating::First
        } else {
            Seating::ByLot
        };
        task.promote_spare();
        let (is_first, had_lone_vote) = (task.seating == Seating::First, task.had_lone_vote);
        let verdict = tally(&outcomes, task.chosen);
        // Neither of two first seats was drawn, so they must not confirm each other.
        if !outcomes.is_empty() && std::mem::take(&mut task.has_two_firsts) {
            self.call_back(job_at, number, None);
        }
        match verdict {
            Verdict::Ask { more } => {
                self.ask_for_votes(job_at, number, if is_first { 1 } else { more });
            }
            _ if awaits_ruling => self.set_phase(job_at, number, Phase::Disputed),
            Verdict::Accepted(outcome) => {
                if !(had_lone_vote && self.asks_for_confirmation(job_at, number, outcome)) {
                    self.accept(job_at, number, outcome);
                }
            }
            Verdict::Impossible => self.next_attempt(job_at, number),
        }
    }

    pub(super) fn set_phase(&mut self, job_at: usize, number: u32, phase: Phase) {
        if let Some(job) = self.jobs.get_mut(job_at)
            && let Some(task) = job.task_mut(number)
        {
            task.phase = phase;
            job.refile(number);
        }
    }

    /// Opens seats until `more` votes are on their way, and draws the task's extra seats.
    pub(super) fn ask_for_votes(&mut self, job_at: usize, number: u32, more: u8) {
        let Some((job, task)) = self.jobs.open_task(job_at, number) else {
            return bug("seats are opened without a task");
        };
        // A new attempt has been reported already.
        let is_same_attempt = task
            .seats
            .last()
            .is_some_and(|seat| seat.attempt == task.attempt);
        if task.want(more) > 0 && is_same_attempt && task.is_contested() {
            let (attempt, reason) = (task.attempt, AttemptReason::VotesDiffer);
            self.effects.push(Effect::Attempt {
                job,
                task: number,
                attempt,
                reason,
            });
        }
        self.set_phase(job_at, number, Phase::Voting);
        self.offer(job_at, number);
        let seats = self.seats_with_extras(job_at, number);
        while seats > 0
            && let Some(task) = self.jobs.task(job_at, number)
            && task.wanted().is_none()
            && task.holders().count() < seats
            && self.draw_extra_seat(job_at, number)
        {
            self.counters.check_runs += 1;
        }
    }

    /// Number of votes that a task collects if there are nodes for them; 0 if it has no extra seats.
    fn seats_with_extras(&mut self, job_at: usize, number: u32) -> usize {
        let defences = self.config.defences;
        let share = usize::from(defences.shadows) + usize::from(defences.audits);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("seats are opened without a job");
        };
        let (trust, fills_all) = (job.trust, job.is_small && !job.is_together);
        let Some(task) = job.task_mut(number) else {
            return bug("seats are opened without a task");
        };
        if task.check.is_some() {
            return 1;
        }
        let is_too_late = task.extra_until.is_some_and(|until| until <= self.now);
        if is_too_late || task.answer.is_some() || task.counted_votes().next().is_none() {
            0
        } else if fills_all {
            usize::from(trust)
        } else if task.seating == Seating::ByLot && task.has_spare_vote() {
            // It must not overtake the seat that was drawn before it.
            task.needed_seats() + 1
        } else if share > 0
            && *task
                .shadow_draw
                .get_or_insert_with(|| self.draw.below(1000))
                < share
        {
            usize::from(majority(trust)) + 1
        } else {
            0
        }
    }

    /// Lets a task with a majority wait for its extra seats, or quick liars would have them
    /// cancelled. Returns whether it waits.
    fn awaits_extra_seats(&mut self, job_at: usize, number: u32) -> bool {
        let seats = self.seats_with_extras(job_at, number);
        let Some(task) = self.jobs.task(job_at, number) else {
            return bug("an outcome is accepted without a task");
        };
        if matches!(task.early_copy(), Some(SeatState::Assigned(_))) {
            // Version 0.4.0 has saved this shadow seat. Its lease limits the wait.
            self.ask_for_votes(job_at, number, 0);
            return true;
        }
        if task.counted_votes().count() >= seats || matches!(task.phase, Phase::Output(_)) {
            return false;
        }
        self.ask_for_votes(job_at, number, 0);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("an outcome is accepted without a job");
        };
        let late_ms = job.lots.patience_ms();
        let (id, until) = (job.id, self.now.plus(late_ms.max(job.wall_ms.into())));
        let Some(task) = job.task_mut(number).filter(|task| task.underway() > 0) else {
            return false;
        };
        self.extra_waits
            .insert((*task.extra_until.get_or_insert(until), id, number));
        true
    }

    pub(super) fn expire_extra_waits(&mut self) {
        while let Some((until, id, number)) = self.extra_waits.first().copied()
            && until <= self.now
        {
            self.extra_waits.pop_first();
            self.to_tally
                .extend(self.jobs.find(id).map(|job_at| (job_at, number)));
        }
    }

    /// Accepts an outcome that has a majority, once nothing is missing and nothing speaks against it.
    fn accept(&mut self, job_at: usize, number: u32, outcome: Outcome) {
        if self.awaits_extra_seats(job_at, number) {
            return;
        }
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("an outcome is accepted without a job");
        };
        job.refile(number);
        let Some(task) = job.task(number) else {
            return bug("an outcome is accepted without a task");
        };
        if task
            .answer()
            .is_some_and(|answer| answer.truth.outcome != outcome)
        {
            self.strike_votes(job_at, number, |voted| voted == outcome);
            self.tally_votes(job_at, number);
        } else if !task.has_output(&outcome) {
            self.want_output(job_at, number, outcome);
        } else if let Some(key) = job.disputes.needed_by(task, outcome) {
            job.disputes.hold(key, number);
            self.set_phase(job_at, number, Phase::Held(outcome));
        } else {
            self.certify(job_at, number, outcome, None);
        }
    }

    /// Handles a task on which no outcome can reach a majority. It gets two more seats. After the
    /// last attempt the referee settles it, or it fails.
    fn next_attempt(&mut self, job_at: usize, number: u32) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("an attempt ends without a job");
        };
        let (id, trust, may_referee) = (job.id, job.trust, job.may_referee);
        let Some(task) = job.task_mut(number) else {
            return bug("an attempt ends without a task");
        };
        let attempt = task.attempt.saturating_add(1);
        if let Some(chosen) = chosen_seats(trust, attempt) {
            (task.attempt, task.chosen) = (attempt, chosen);
            let reason = AttemptReason::NoMajority;
            self.effects.push(Effect::Attempt {
                job: id,
                task: number,
                attempt,
                reason,
            });
            return self.tally_votes(job_at, number);
        }
        match task
            .answer()
            .filter(|_| may_referee && !task.is_beyond_referee)
        {
            None => self.fail(job_at, number, FailReason::NoMajority),
            Some(answer) if answer.attempt == task.attempt => {
                let (nonce, signature) = (answer.truth.nonce, answer.truth.signature);
                self.certify(
                    job_at,
                    number,
                    answer.truth.outcome,
                    Some(RefereeVote { nonce, signature }),
                );
            }
            // The referee's vote names an attempt, and can settle no other.
            Some(_) => {
                self.ask_referee(job_at, number);
                self.set_phase(job_at, number, Phase::Disputed);
            }
        }
    }
}
