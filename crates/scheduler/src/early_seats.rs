//! Early seats: keep one slow node from delaying the end of a job (TRUST.md section 2).

use super::jobs::{Job, Phase, Seating, Task};
use super::nodes::Load;
use super::seats::{LATE_AFTER_RUNS, pick};
use super::{Scheduler, bug};

/// Tasks that one tick examines.
const TAIL_PER_TICK: usize = 256;
/// No seat of a light job is late before this.
const LEAST_PATIENCE_MS: u64 = 1_000;
/// When a seat of a light job is late, as long as the job has no vote.
const FIRST_PATIENCE_MS: u64 = 5_000;

impl Scheduler {
    /// Opens further seats of the last tasks of jobs, while nodes are idle. The verdict cancels those
    /// that have not voted.
    pub(super) fn run_tail(&mut self) {
        if !self.config.tail || self.roster.free().len(Load::Nothing, false) == 0 {
            return;
        }
        let mut left = TAIL_PER_TICK;
        for at in 0..self.jobs.places() {
            let Some(job) = self.jobs.get(at).filter(|job| job.is_at_its_end()) else {
                continue;
            };
            let is_heavy = job.needs.is_heavy();
            for number in job.open_tasks().into_iter().take(left) {
                // The tasks of a heavy job stay open for hours, and must not hide later jobs.
                left -= usize::from(!is_heavy);
                while self.open_early(at, number) {}
            }
        }
    }

    /// The agreeing votes of a task, and its seats that are not late.
    pub(super) fn seats_in_time(&self, job: &Job, task: &Task) -> usize {
        let patience_ms = if job.needs.is_heavy() {
            let known = task.longest_run_ms().or(job.runs.longest_ms);
            // Before a lot, the time of the task's own voter would let a quick liar draw twice.
            let usual = job
                .runs
                .longest_ms
                .or(Some(u64::from(job.wall_ms) / LATE_AFTER_RUNS));
            let known = known.max(usual.filter(|_| task.seating == Seating::ByLot));
            known.map_or(u64::from(job.wall_ms), |ms| {
                ms.saturating_mul(LATE_AFTER_RUNS)
            })
        } else {
            job.lots.usual_run_ms().map_or(FIRST_PATIENCE_MS, |ms| {
                ms.saturating_mul(LATE_AFTER_RUNS).max(LEAST_PATIENCE_MS)
            })
        };
        let leases = task
            .holders()
            .filter_map(|holder| self.assignments.lease(holder.nonce));
        let in_time = leases.filter(|lease| self.now.since(lease.given_at) <= patience_ms);
        let agreeing = task
            .counted_votes()
            .map(|vote| task.agreeing(&vote.outcome).len());
        agreeing.max().unwrap_or(0) + in_time.count() + task.drawn()
    }

    fn open_early(&mut self, job_at: usize, number: u32) -> bool {
        let rules = self.rules();
        let Some(job) = self.jobs.get(job_at) else {
            return bug("a job at its end is gone");
        };
        let Some(task) = job.task(number).filter(|task| task.may_open_early()) else {
            return false;
        };
        let is_at_once = task.seating == Seating::Together && !job.needs.is_heavy();
        let is_risky = job.lots.waiting > 0 && !job.lots.are_few_late;
        if !is_at_once && (is_risky || self.seats_in_time(job, task) >= task.needed_seats()) {
            return false;
        }
        if task.seating == Seating::ByLot {
            let has_node = self.draw_extra_seat(job_at, number);
            self.counters.early_runs += u64::from(has_node);
            return has_node;
        }
        let world = (&self.roster, &mut self.draw, rules);
        let Some(node) = pick(world, (job, task), &[Load::Nothing]) else {
            return false;
        };
        let Some(task) = self.jobs.task_mut(job_at, number) else {
            return bug("a task that was just found is gone");
        };
        if task.seating == Seating::First {
            task.has_two_firsts = true;
            task.spare = task.spare.or(self.roster.get(node).map(|node| node.key));
            task.want(task.underway() + 1);
        } else {
            task.open_early();
        }
        self.counters.early_runs += 1;
        self.assign_seat(node, job_at, number)
    }
}

impl Task {
    /// Whether all needed seats are taken, and the attempt has more.
    pub(super) fn may_open_early(&self) -> bool {
        let used = match self.seating {
            Seating::Together => self.seats.len(),
            Seating::First | Seating::ByLot => self.holders().count(),
        };
        matches!(self.phase, Phase::Voting)
            && self.wanted().is_none()
            && used < usize::from(self.chosen)
    }
}
