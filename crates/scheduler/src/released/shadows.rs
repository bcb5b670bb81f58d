//! Shadow seats and audits: one more node runs some tasks before they are committed.
//!
//! A shadow seat is assigned right after a real seat and has its number, so its node cannot tell
//! the two apart (ADR 15). A task with a majority is held back until that node has voted.

mod seat;

pub(crate) use seat::{HeldBack, Shadow, ShadowKind};

use crate::event::SeatRef;
use crate::jobs::{Phase, SeatState, Task, Wants};
use crate::seats::limits_newcomers;
use crate::votes::{CountedVote, Holder, Vote};
use crate::{Scheduler, bug};
use shared::vote::outcome::Outcome;

impl Scheduler {
    /// At random, gives one more node a copy of the seat that was just assigned. `wants` says which
    /// nodes could have had that seat.
    pub(crate) fn copy_seat(&mut self, job_at: usize, seat: SeatRef, wants: Wants) {
        let (number, rules) = (seat.task, self.rules());
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a seat is copied without a job");
        };
        let Some(task) = job.task(number) else {
            return bug("a seat is copied without a task");
        };
        // A copy of an earlier seat could take the node that the next seat needs. A newcomer is no
        // such node once the task takes only proven ones.
        let is_last = task.wanted().is_none();
        let is_last_for_newcomers =
            task.wants() != wants && limits_newcomers(rules.diversity, job, task.chosen);
        if self.config.only_late_shadows() || !(is_last || is_last_for_newcomers) {
            return;
        }
        let world = (&self.roster, &mut self.draw, &self.released.watched);
        let drawn = job.draw_shadow(number, self.now, self.config.defences, world);
        if drawn.is_none_or(|kind| kind == ShadowKind::Audit) {
            return;
        }
        let shadow = Shadow::new(ShadowKind::Copy(wants), (seat.attempt, seat.seat));
        if !job.add_shadow(number, shadow, &self.roster, rules.diversity) {
            return;
        }
        self.offer_shadow(job_at, number);
        // Later, progress would show the node of a first seat that its task had begun before.
        if !is_last && let Some(job) = self.jobs.get_mut(job_at) {
            job.withdraw_copy(number);
        }
    }

    /// Holds a task with a majority back for its shadow seat, or for the referee if that has voted
    /// otherwise. Returns whether it did.
    pub(crate) fn hold_back(&mut self, job_at: usize, number: u32, outcome: Outcome) -> bool {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a task is held back without a job");
        };
        job.withdraw_copy(number);
        let world = (&self.roster, &mut self.draw, &self.released.watched);
        if let Some(kind) = job.draw_shadow(number, self.now, self.config.defences, world)
            && let Some(agreeing) = job.task(number).map(|task| task.agreeing(&outcome))
            && let Some(seat) = agreeing.get(self.draw.below(agreeing.len()))
        {
            let shadow = Shadow::new(kind, *seat);
            job.add_shadow(number, shadow, &self.roster, self.config.diversity);
        }
        let until = self.now.plus(job.longest_hold_back_ms(number));
        let (id, may_wait) = (job.id, job.may_hold_back());
        let Some(task) = job.task_mut(number) else {
            return bug("a task is held back that is not open");
        };
        let Some(shadow) = task.shadow.as_mut().filter(|shadow| !shadow.has_held_task) else {
            return false;
        };
        let (is_wanted, differs) = match &shadow.state {
            SeatState::Wanted => (true, false),
            SeatState::Assigned(_) if may_wait => (false, false),
            SeatState::Voted(vote) if vote.outcome != outcome && self.config.defences.referee => {
                (false, true)
            }
            _ => return false,
        };
        shadow.has_held_task = true;
        task.phase = Phase::Held(outcome);
        job.refile(number);
        if differs {
            return self.ask_about_shadow(job_at, number);
        }
        self.released.held_back.add(until, id, number);
        if is_wanted {
            self.offer_shadow(job_at, number);
        }
        true
    }

    /// Assigns the shadow seat to a free node. If there is none, a node that asks for work gets it
    /// later.
    fn offer_shadow(&mut self, job_at: usize, number: u32) {
        let rules = self.rules();
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a shadow seat is offered without a job");
        };
        job.shadows.push_back(number);
        let Some(task) = job.task(number) else {
            return bug("a shadow seat is offered without a task");
        };
        let world = (&self.roster, &mut self.draw, rules);
        if let Some(at) = job.find_for_shadow(task, world) {
            self.assign_shadow(at, job_at, number);
        }
        self.jobs.enlist(job_at);
    }

    pub(crate) fn assign_shadow(&mut self, at: usize, job_at: usize, number: u32) -> bool {
        let (Some(node), Some(job)) = (self.roster.get(at), self.jobs.get_mut(job_at)) else {
            return bug("a shadow seat is assigned without a node or job");
        };
        let id = job.id;
        job.shadows.retain(|other| *other != number);
        let shadow = job.task_mut(number).and_then(|task| task.shadow.as_mut());
        let Some(shadow) = shadow else {
            return bug("a shadow seat is assigned that does not exist");
        };
        let holder = Holder::new(node, self.draw.nonce());
        shadow.state = SeatState::Assigned(holder);
        let seat = SeatRef {
            nonce: holder.nonce,
            job: id,
            task: number,
            attempt: shadow.attempt,
            seat: shadow.seat,
            is_shadow: true,
        };
        job.refile(number);
        self.roster.count_recent_seat(at, job);
        self.assign(at, job_at, holder, seat);
        true
    }

    /// Records the vote of the shadow seat. If it differs, the referee is asked.
    pub(crate) fn shadow_voted(&mut self, job_at: usize, number: u32, vote: Vote) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a shadow seat votes without a job");
        };
        let Some(task) = job.task_mut(number) else {
            return bug("a shadow seat votes without a task");
        };
        let held = match task.phase {
            Phase::Held(outcome) => Some(outcome),
            _ => None,
        };
        let Some(shadow) = &mut task.shadow else {
            return bug("a shadow seat votes that does not exist");
        };
        let SeatState::Assigned(holder) = shadow.state else {
            return bug("a shadow seat votes that is not assigned");
        };
        shadow.state = SeatState::Voted(CountedVote::new(holder, vote));
        let is_before_majority = !shadow.has_held_task;
        job.refile(number);
        if is_before_majority {
            // Its node may now take a seat that no other node has taken.
            return self.offer(job_at, number);
        }
        let Some(held) = held else {
            return; // the task went on without it
        };
        if vote.outcome == held || !self.ask_about_shadow(job_at, number) {
            self.release(job_at, number);
        }
    }

    /// Assigns a shadow seat that came back to another node, if its task is still held back.
    pub(crate) fn shadow_returned(&mut self, job_at: usize, number: u32) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a shadow seat comes back without a job");
        };
        let Some(task) = job.task_mut(number) else {
            return bug("a shadow seat comes back without a task");
        };
        if let Some(shadow) = &mut task.shadow {
            shadow.state = SeatState::Wanted;
            if shadow.is_copy() {
                shadow.kind = ShadowKind::Late;
            }
        }
        let is_held = matches!(task.phase, Phase::Held(_));
        job.refile(number);
        if is_held {
            self.offer_shadow(job_at, number);
        }
    }

    /// Stops holding a task back and lets its votes decide.
    pub(crate) fn release(&mut self, job_at: usize, number: u32) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a task is released without a job");
        };
        job.shadows.retain(|other| *other != number);
        let Some(task) = job.task_mut(number) else {
            return bug("a task is released that is not open");
        };
        task.phase = Phase::Voting;
        self.tally_votes(job_at, number);
    }

    /// Releases tasks whose shadow seat has not voted in time.
    pub(crate) fn expire_held_back(&mut self) {
        while let Some((id, number)) = self.released.held_back.next_expired(self.now) {
            let Some(job_at) = self.jobs.find(id) else {
                continue; // the job has ended
            };
            let task = self.jobs.task(job_at, number);
            let is_without_vote =
                |task: &Task| matches!(task.phase, Phase::Held(_)) && task.shadow_vote().is_none();
            if task.is_some_and(is_without_vote) {
                self.release(job_at, number);
            }
        }
    }
}
