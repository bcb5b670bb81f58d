//! Idle slots: they get the seats that are queued on busy nodes, and spare seats of long tasks
//! (TRUST.md section 2). A liar is always idle, so neither changes who wins a lot.

use super::Scheduler;
use super::jobs::{Job, Phase, Seating, Task};
use super::nodes::{Load, Node};
use super::seats::pick;
use super::votes::Holder;
use shared::vote::tally::majority;

const WITH_SLOT: [Load; 2] = [Load::Nothing, Load::Slot];
/// A first seat moves after it has been queued for this long, because the idle node may be a liar.
const QUEUED_MS: u64 = 1_000;
/// A task gets a spare seat after running for this long. A high limit alone does not make it long.
const SPARE_AFTER_MS: u64 = 30_000;
/// Nodes whose queues one tick examines, and tasks of each job.
const EXAMINED: usize = 1024;
/// Jobs that are examined to see whether a node has better things to do.
const JOBS_ASKED: usize = 64;

impl Scheduler {
    pub(super) fn use_idle_slots(&mut self) {
        if !self.config.tail || self.config.is_released() {
            return;
        }
        for at in in_turn(self.roster.places(), self.ticks) {
            while self.nodes_with_slot() > 0 && self.move_queued_seat(at).is_some() {}
        }
        for at in 0..self.jobs.places() {
            let is_due = |job: &&Job| job.needs.is_long() && job.is_all_open();
            let open = self.jobs.get(at).filter(is_due).map(Job::open_tasks);
            let open = open.unwrap_or_default();
            for number in in_turn(open.len(), self.ticks).filter_map(|nth| open.get(nth)) {
                self.open_spare_seat(at, *number);
                self.review_spare_seat(at, *number);
            }
        }
        self.ticks += 1;
    }

    fn nodes_with_slot(&self) -> usize {
        let free = self.roster.free();
        WITH_SLOT.iter().map(|load| free.len(*load, false)).sum()
    }

    /// Moves one seat from a node's queue to an idle slot; `None` if there is none that can move.
    fn move_queued_seat(&mut self, from: usize) -> Option<()> {
        let (node, rules) = (self.roster.get(from)?, self.rules());
        let mut queued = node.in_flight.iter().skip(node.slots.into());
        let (job_at, seat, to) = queued.find_map(|held| {
            let lease = self.assignments.lease(held.nonce)?;
            let assignment = self.assignments.get(held.nonce)?;
            let job = self.jobs.get(assignment.job)?;
            let task = job.task(assignment.seat.task)?;
            // A late node would fill the freed place with a drawn seat, which cannot move.
            let is_late = job.lots.usual_run_ms().is_some()
                && self.now.since(node.moved_at) > job.lots.patience_ms();
            let has_waited = self.now.since(lease.given_at) >= QUEUED_MS;
            let may_move = (has_waited || task.seating == Seating::Together)
                && !is_late
                // Until then, slots are idle because the job is holding back quick liars.
                && job.is_all_open()
                && task.seating != Seating::ByLot
                && task.holders().count() == task.needed_seats()
                && !assignment.seat.is_shadow
                && job.hold().is_none();
            let world = (&self.roster, &mut self.draw, rules);
            let to = may_move.then(|| pick(world, (job, task), &WITH_SLOT))??;
            Some((assignment.job, assignment.seat, to))
        })?;
        self.call_back_some(job_at, seat.task, None, |holder| holder.nonce == seat.nonce);
        let task = self.jobs.task_mut(job_at, seat.task)?;
        task.want(task.underway() + 1);
        self.assign_seat(to, job_at, seat.task).then_some(())
    }

    /// Opens one seat more than a long task needs, in case one of its nodes leaves.
    fn open_spare_seat(&mut self, job_at: usize, number: u32) -> Option<()> {
        let (job, rules) = (self.jobs.get(job_at)?, self.rules());
        let task = job.task(number)?;
        let is_long = |holder: &Holder| {
            let lease = self.assignments.lease(holder.nonce);
            lease.is_some_and(|lease| self.now.since(lease.given_at) >= SPARE_AFTER_MS)
        };
        let is_due = job.lots.waiting < self.nodes_with_slot()
            && job.hold().is_none()
            && task.is_undecided()
            && matches!(task.phase, Phase::Voting)
            && task.wanted().is_none()
            && task.needed_seats() < usize::from(task.chosen)
            && !task.is_contested()
            && task.holders().count() == task.needed_seats()
            && task.holders().any(is_long);
        let world = (&self.roster, &mut self.draw, rules);
        let idle = is_due.then(|| pick(world, (job, task), &WITH_SLOT))??;
        if self.is_in_demand(self.roster.get(idle)?) {
            return None;
        }
        let at = match task.seating {
            Seating::ByLot => self.draw_node(job_at, number, false)?,
            Seating::First | Seating::Together => idle,
        };
        let task = self.jobs.task_mut(job_at, number)?;
        task.spare = Some(self.roster.get(at)?.key);
        task.has_two_firsts = task.seating == Seating::First;
        task.want(task.underway() + 1);
        self.counters.early_runs += 1;
        self.reserve_seat(at, job_at, number).then_some(())
    }

    /// A spare seat gives way to work that needs its slot. One that was drawn does not, because it
    /// would end up with a node that is always idle. It replaces a seat that is late.
    fn review_spare_seat(&mut self, job_at: usize, number: u32) -> Option<()> {
        let job = self.jobs.get(job_at)?;
        let task = job.task(number).filter(|task| task.is_undecided())?;
        let key = task.spare?;
        if task.seating == Seating::ByLot {
            if self.seats_in_time(job, task) > task.needed_seats() {
                return None;
            }
        } else {
            let node = self.roster.get(self.roster.find_key(&key)?)?;
            if task.has_spare_vote() || !node.is_booked() || !self.is_in_demand(node) {
                return None;
            }
            self.call_back_some(job_at, number, None, |holder| holder.key == key);
        }
        self.jobs.task_mut(job_at, number)?.spare = None;
        self.tally_votes(job_at, number);
        Some(())
    }

    /// Whether a seat waits for this node, or a job has work that it may take.
    fn is_in_demand(&self, node: &Node) -> bool {
        let wants = |job: &Job| job.has_work() && self.rules().admit(node, job);
        !node.lots.is_empty() || self.jobs.iter().take(JOBS_ASKED).any(wants)
    }
}

/// The indexes below `len` that a tick examines.
fn in_turn(len: usize, tick: usize) -> impl Iterator<Item = usize> {
    (0..len.min(EXAMINED)).map(move |nth| (tick % len * EXAMINED + nth) % len)
}

impl Task {
    /// Seats that it needs now if all votes agree, including those that have voted.
    pub(super) fn needed_seats(&self) -> usize {
        usize::from(match (&self.check, self.seating) {
            (Some(check), _) => check.missing.max(1),
            (None, Seating::First) => 1,
            (None, _) => majority(self.chosen),
        })
    }

    pub(super) fn has_spare_vote(&self) -> bool {
        self.spare
            .is_some_and(|key| self.counted_votes().any(|vote| vote.holder.key == key))
    }

    /// Turns the spare seat into an ordinary one once the task needs it.
    pub(super) fn promote_spare(&mut self) {
        if self.spare.is_some()
            && (self.is_contested() || self.holders().count() <= self.needed_seats())
        {
            self.spare = None;
        }
    }
}
