//! Late seats: given out again, so that no node can hold a job up (TRUST.md, The clock).
//!
//! A late run goes on beside its replacement. Both have the same seat, so they never confirm each
//! other: the first vote takes the seat and cancels the other run.

use super::Scheduler;
use super::clock::LEAST_PATIENCE_MS;
use super::index::NodeIndex;
use super::jobs::{Phase, Seating, Task};
use super::nodes::{HeldSeat, Load};
use super::seats::Search;
use shared::ids::UnixMs;

impl Scheduler {
    /// The part of a tick that reads the clocks.
    pub(super) fn replace_late_seats(&mut self) {
        for at in self.roster.indexes() {
            self.serve_lots(at);
            self.redraw_late_lots(at);
            let node = self.roster.get(at);
            let is_proven = node.is_some_and(|node| node.proven);
            for held in node.map_or_default(|node| node.in_flight.clone()) {
                // A node needs a moment to return after a restart, and may have the result by then.
                let lease = self.assignments.lease(held.nonce);
                if !held.is_long && lease.is_some_and(|lease| !lease.is_timed) {
                    continue;
                }
                let since = held.begun.unwrap_or(held.given_at);
                if is_proven {
                    self.time_proven_nodes(held.task_at, since);
                }
                if self.config.tail {
                    self.time_seat(at, held, since);
                }
            }
        }
    }

    /// While a job has tasks left to begin, a slow node delays nothing, and a second run would only
    /// waste its work. But a round waits for its nodes, and so can stand still because of one.
    fn time_seat(&mut self, at: NodeIndex, held: HeldSeat, since: UnixMs) {
        let Some(job) = self.jobs.get(held.task_at.job) else {
            return;
        };
        if job.has_nothing_to_begin(self.config.max_open_tasks) {
            if !self.move_to_idle_slot(at, held) {
                self.replace_if_late(at, held, since);
            }
        } else if (job.task(held.task_at.number)).is_some_and(Task::is_round_check) {
            self.replace_if_late(at, held, since.max(job.clock.voted_at()));
        }
    }

    fn replace_if_late(&mut self, at: NodeIndex, held: HeldSeat, since: UnixMs) {
        let task = self.jobs.task(held.task_at);
        let task = task.filter(|task| matches!(task.phase, Phase::Voting));
        let Some(seat) =
            task.and_then(|task| task.seats.iter().find(|seat| seat.is_run_by(held.nonce)))
        else {
            return; // it has been replaced already
        };
        if !self.is_seat_late(held.task_at, since, seat.late.len()) {
            return;
        }
        if let Some(node) = self.roster.get(at)
            && let Some(job) = self.jobs.get_mut(held.task_at.job)
            && let Some(task) = job.task_mut(held.task_at.number)
        {
            task.mark_late(held.nonce);
            job.clock.note_late(node);
            self.counters.late_runs += 1;
            self.to_tally.insert(held.task_at);
        }
    }

    /// Moves a first seat from the queue of a busy node to an idle slot. Returns whether it did.
    /// A drawn seat never moves, because a liar is always idle.
    fn move_to_idle_slot(&mut self, from: NodeIndex, held: HeldSeat) -> bool {
        let rules = self.rules();
        let (Some(node), Some((job, task))) =
            (self.roster.get(from), self.jobs.job_and_task(held.task_at))
        else {
            return false;
        };
        let may_move = match task.seating {
            Seating::Together => true,
            // Seats that began together before a stranger joined must not all go to idle strangers.
            Seating::First => {
                task.underway() == 1 && self.now.since(held.given_at) >= LEAST_PATIENCE_MS
            }
            Seating::ByLot => false,
        };
        // A late node would fill the freed place with another seat.
        let is_queued = held.begun.is_none() && !job.is_node_late(self.now, node.moved_at);
        let is_current = task.seats.iter().any(|seat| seat.is_run_by(held.nonce));
        if !may_move || !is_queued || !is_current || !matches!(task.phase, Phase::Voting) {
            return false;
        }
        let search = Search {
            roster: &self.roster,
            rules,
            job,
            task,
        };
        let Some(to) = search.pick_reliable(&mut self.draw, &Load::WITH_SLOT) else {
            return false;
        };
        self.call_back_some(held.task_at, None, |holder| holder.nonce == held.nonce);
        if let Some(task) = self.jobs.task_mut(held.task_at) {
            task.want(task.underway() + 1);
        }
        self.assign_seat(to, held.task_at)
    }
}
