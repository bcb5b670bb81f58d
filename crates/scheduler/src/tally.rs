//! Tally: what a task needs next. That is more seats, a ruling, an output or its verdict.

use super::effect::Effect;
use super::jobs::{Job, Phase, Seating};
use super::{Scheduler, bug};
use crate::index::TaskRef;
use shared::api::jobs::AttemptReason;
use shared::vote::cert::{RefereeVote, chosen_seats};
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;
use shared::vote::tally::{Tally, majority, tally};
use smallvec::SmallVec;

impl Scheduler {
    /// Tallies the votes on a task. Call it after every change that may let the task go on.
    pub(super) fn tally_votes(&mut self, task_at: TaskRef) {
        let task = self.jobs.task(task_at);
        if task.is_none_or(|task| matches!(task.phase, Phase::Decided(_))) {
            return;
        }

        self.strike_excluded(task_at);
        self.note_dissent(task_at, None);

        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("votes are tallied without a job");
        };
        let is_together = job.is_together;
        let awaits_ruling = job.disputes.awaits_ruling(task_at.number);
        let Some(task) = job.task_mut(task_at.number) else {
            return; // it was a check, and the dissent has ended it
        };

        if let Some(key) = self.devices.second_voter(task) {
            return self.revoke_vote(&key, task_at);
        }
        if task.check.is_some() {
            if awaits_ruling {
                return self.set_phase(task_at, Phase::Disputed);
            }
            return self.tally_check(task_at);
        }

        let outcomes: SmallVec<_, 3> = task.counted_votes().map(|vote| vote.outcome).collect();
        task.seating = if is_together && !task.is_contested() {
            Seating::Together
        } else if outcomes.is_empty() {
            Seating::First
        } else {
            Seating::ByLot
        };
        let is_first = task.seating == Seating::First;
        let had_lone_vote = task.had_lone_vote;
        let verdict = tally(&outcomes, task.chosen);

        self.update_seal_order(task_at);
        match verdict {
            Tally::Ask { more } => {
                self.ask_for_votes(task_at, if is_first { 1 } else { more });
            }
            _ if awaits_ruling => self.set_phase(task_at, Phase::Disputed),
            Tally::Accepted(outcome) => {
                let awaits_confirmation =
                    had_lone_vote && self.asks_for_confirmation(task_at, outcome);
                if !awaits_confirmation {
                    self.accept(task_at, outcome);
                }
            }
            Tally::Impossible => self.next_attempt(task_at),
        }
    }

    pub(super) fn set_phase(&mut self, task_at: TaskRef, phase: Phase) {
        if let Some(job) = self.jobs.get_mut(task_at.job)
            && let Some(task) = job.task_mut(task_at.number)
        {
            task.phase = phase;
            job.refile(task_at.number);
        }
    }

    /// Opens seats until `more` votes are on their way, and draws the task's extra seats.
    pub(super) fn ask_for_votes(&mut self, task_at: TaskRef, more: u8) {
        let Some((job, task)) = self.jobs.open_task(task_at) else {
            return bug("seats are opened without a task");
        };

        // A new attempt has been reported already.
        let is_same_attempt = task
            .seats
            .last()
            .is_some_and(|seat| seat.attempt == task.attempt);
        if task.want(more) > 0 && is_same_attempt && task.is_contested() {
            self.effects.push(Effect::Attempt {
                job,
                task: task_at.number,
                attempt: task.attempt,
                reason: AttemptReason::VotesDiffer,
            });
        }

        self.set_phase(task_at, Phase::Voting);
        self.offer(task_at);

        let seats = self.seats_with_extras(task_at);
        while seats > 0
            && let Some(task) = self.jobs.task(task_at)
            && task.wanted().is_none()
            && task.taken_seats() < seats
            && self.draw_extra_seat(task_at)
        {
            self.counters.check_runs += 1;
        }
    }

    /// Number of votes that a task collects if there are nodes for them; 0 if it has no extra seats.
    fn seats_with_extras(&mut self, task_at: TaskRef) -> usize {
        let defences = self.config.defences;
        // Thousandths of the tasks that get one more seat than a majority.
        let share = usize::from(defences.shadows) + usize::from(defences.audits);

        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("seats are opened without a job");
        };
        let trust = job.trust;
        let fills_all = job.is_small && !job.is_together;
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("seats are opened without a task");
        };

        if task.check.is_some() {
            return 1;
        }
        if task.answer.is_some() || task.counted_votes().next().is_none() {
            return 0;
        }
        if fills_all {
            return usize::from(trust);
        }
        if share == 0 {
            return 0;
        }

        // Drawn once for each task.
        let drawn = *task
            .shadow_draw
            .get_or_insert_with(|| self.draw.below(1000));
        if drawn < share {
            usize::from(majority(trust)) + 1
        } else {
            0
        }
    }

    /// Lets a task with a majority wait for its extra seats until they are late, or quick liars
    /// would have them cancelled. Returns whether it waits.
    fn awaits_extra_seats(&mut self, task_at: TaskRef) -> bool {
        let seats = self.seats_with_extras(task_at);
        let Some(task) = self.jobs.task(task_at) else {
            return bug("an outcome is accepted without a task");
        };
        if task.counted_votes().count() >= seats || matches!(task.phase, Phase::Output(_)) {
            return false;
        }

        self.ask_for_votes(task_at, 0);
        self.jobs
            .task(task_at)
            .is_some_and(|task| task.underway() > 0)
    }

    /// Accepts an outcome that has a majority, once nothing is missing and nothing speaks against it.
    fn accept(&mut self, task_at: TaskRef, outcome: Outcome) {
        if self.awaits_extra_seats(task_at) {
            return;
        }
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("an outcome is accepted without a job");
        };
        job.refile(task_at.number);
        let Some(task) = job.task(task_at.number) else {
            return bug("an outcome is accepted without a task");
        };

        if task
            .answer()
            .is_some_and(|answer| answer.truth.outcome != outcome)
        {
            self.strike_votes(task_at, |voted| voted == outcome);
            self.tally_votes(task_at);
        } else if !task.has_output(&outcome) {
            self.want_output(task_at, outcome);
        } else if let Some(key) = job.disputes.needed_by(task, outcome) {
            job.disputes.hold(key, task_at.number);
            self.set_phase(task_at, Phase::Held);
        } else if job.hold_for_earlier_votes(task_at.number) {
            self.set_phase(task_at, Phase::Held);
        } else {
            self.certify(task_at, outcome, None);
        }
    }

    /// Handles a task on which no outcome can reach a majority. It gets two more seats. After the
    /// last attempt the referee settles it, or it fails.
    fn next_attempt(&mut self, task_at: TaskRef) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("an attempt ends without a job");
        };
        let Job {
            id,
            trust,
            may_referee,
            ..
        } = *job;
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("an attempt ends without a task");
        };

        let attempt = task.attempt.saturating_add(1);
        if let Some(chosen) = chosen_seats(trust, attempt) {
            task.attempt = attempt;
            task.chosen = chosen;
            let reason = AttemptReason::NoMajority;
            self.effects.push(Effect::Attempt {
                job: id,
                task: task_at.number,
                attempt,
                reason,
            });
            return self.tally_votes(task_at);
        }

        if !may_referee || task.is_beyond_referee {
            return self.fail(task_at, FailReason::NoMajority);
        }
        match task.answer() {
            None => self.fail(task_at, FailReason::NoMajority),
            Some(answer) if answer.attempt == task.attempt => {
                let vote = RefereeVote {
                    nonce: answer.truth.nonce,
                    signature: answer.truth.signature,
                };
                self.certify(task_at, answer.truth.outcome, Some(vote));
            }
            // The referee's vote names an attempt, and can settle no other.
            Some(_) => {
                self.ask_referee(task_at);
                self.set_phase(task_at, Phase::Disputed);
            }
        }
    }
}
