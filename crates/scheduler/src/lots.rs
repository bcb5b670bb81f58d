//! Lots: after a task's first vote, its other seats are drawn among all nodes (TRUST.md section 3).
//!
//! A seat waits for a node that is busy. If it went to a free node, liars would get most seats,
//! because a node that does not compute is always free.

use super::draw::Draw;
use super::event::NodeId;
use super::jobs::{Job, Seat, SeatState, Task};
use super::nodes::{Node, Roster};
use super::seats::{LATE_AFTER_RUNS, Rules, choose, may_take};
use super::votes::Holder;
use super::{Scheduler, bug};
use shared::ids::{SeatNonce, UnixMs};
use shared::job::Policy;
use smallvec::SmallVec;

/// Random nodes that are tried before a search.
const TRIES: usize = 32;
/// Nodes that a search examines.
const SEARCHED: usize = 1024;
/// Nodes among which `diverse` and policy programs choose.
const COMPARED: usize = 8;
/// Seats of a job that may wait, however few slots its nodes have.
const LEAST_WAITING: usize = 8;
/// Seats of a job that may wait for each slot of its nodes. With more, honest nodes would miss
/// their seats and quick liars would get them. With fewer, slow nodes would set the job's pace.
const WAITING_PER_SLOT: usize = 2;
/// While many nodes are late, a new job's limit begins here and grows with each tick. Quick liars
/// win lots until the limit is reached, and each of those lies costs a run of the referee.
const FIRST_WAITING: usize = 64;
const GROWTH_PER_TICK: usize = 4;
/// Shortest wait, because very short runs say nothing about the network's delay.
const LEAST_PATIENCE_MS: u64 = 100;
/// A full node is stuck if it has returned no seat for this long. The job's runs alone cannot tell:
/// at first, only liars may have answered.
const STUCK_MS: u64 = 15_000;
/// If one node in this many is late, the late ones may be the only ones that compute.
const MANY_LATE: usize = 4;
/// Time that a node has to report a slot as free after its vote.
const REPORT_MS: u64 = 2_000;

/// A seat that waits for its node.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Lot {
    /// Index of the job.
    pub(super) job: usize,
    task: u32,
    pub(super) drawn_at: UnixMs,
}

/// How many seats of a job wait for their nodes, and for how long they may.
#[derive(Debug, Default)]
pub(crate) struct JobLots {
    pub(crate) waiting: usize,
    /// Slots of the job's nodes.
    pub(crate) slots: usize,
    /// Whether the last tick found few nodes late. Otherwise lots wait up to the wall-clock limit,
    /// and no early seat opens meanwhile, or quick liars would finish the job alone.
    pub(crate) are_few_late: bool,
    /// Seats that may wait beyond [`FIRST_WAITING`].
    growth: usize,
    sum_ms: u128,
    sum_of_squares: u128,
}

impl JobLots {
    pub(crate) const fn is_full(&self) -> bool {
        (self.waiting >= self.slots * WAITING_PER_SLOT && self.waiting >= LEAST_WAITING)
            || (!self.are_few_late && self.waiting >= FIRST_WAITING + self.growth)
    }

    pub(crate) fn add_run(&mut self, ms: u64) {
        let ms = u128::from(ms.max(1));
        self.sum_ms += ms;
        self.sum_of_squares += ms * ms;
    }

    /// Mean length of the runs, each weighted by its length, so that many instant answers hardly
    /// lower it. `None` before the first vote.
    pub(crate) fn usual_run_ms(&self) -> Option<u64> {
        u64::try_from(self.sum_of_squares.checked_div(self.sum_ms)?).ok()
    }

    pub(crate) fn patience_ms(&self) -> u64 {
        let usual_ms = self.usual_run_ms().unwrap_or(0);
        usual_ms
            .saturating_mul(LATE_AFTER_RUNS)
            .max(LEAST_PATIENCE_MS)
    }
}

impl Scheduler {
    /// Draws a node for the next wanted seat of a task. Nodes that lost a seat of it come last.
    /// Returns false if no node was found.
    pub(super) fn draw_seat(&mut self, job_at: usize, number: u32) -> bool {
        let has_former = |task: &Task| !task.former.is_empty();
        let mut drawn = self.draw_node(job_at, number, false);
        if drawn.is_none() && self.jobs.task(job_at, number).is_some_and(has_former) {
            drawn = self.draw_node(job_at, number, true);
        }
        drawn.is_some_and(|at| self.reserve_seat(at, job_at, number))
    }

    /// Opens one seat more than the task needs, if it has room and a new node is found.
    pub(super) fn draw_extra_seat(&mut self, job_at: usize, number: u32) -> bool {
        let has_room = |task: &Task| task.holders().count() < usize::from(task.chosen);
        if self.jobs.task(job_at, number).is_some_and(has_room)
            && let Some(at) = self.draw_node(job_at, number, false)
            && let Some(task) = self.jobs.task_mut(job_at, number)
        {
            task.want(task.underway() + 1);
            return self.reserve_seat(at, job_at, number);
        }
        false
    }

    pub(super) fn draw_node(
        &mut self,
        job_at: usize,
        number: u32,
        with_former: bool,
    ) -> Option<usize> {
        let (roster, rules) = (&self.roster, self.rules());
        let job = self.jobs.get(job_at)?;
        let task = job.task(number)?;
        let fits = |at: &usize| {
            roster.able(*at).is_some_and(|node| {
                may_have(rules, node, job, task) && (with_former || !task.former.has(&node.key))
            })
        };
        if let Some(selection) = &job.selection {
            // Rejection sampling reads fewer nodes than the comparison below.
            for _ in 0..TRIES {
                let at = roster.candidate(job, self.draw.below(roster.candidates(job)));
                let weight = roster
                    .get(at)
                    .map_or(0, |node| selection.weights.of(node.class));
                if self.draw.below(selection.top_weight.into()) < weight.into() && fits(&at) {
                    return Some(at);
                }
            }
        }
        if matches!(job.policy, Policy::Diverse | Policy::Program(_)) {
            let able = sample_all(roster, &mut self.draw, job, COMPARED, fits);
            return choose(roster, &mut self.draw, job, Some(task), &able);
        }
        let found = sample_all(roster, &mut self.draw, job, 1, fits);
        found.first().copied()
    }

    /// Assigns the next wanted seat to a node, or lets it wait for that node.
    pub(super) fn reserve_seat(&mut self, at: usize, job_at: usize, number: u32) -> bool {
        let rules = self.rules();
        let (Some(node), Some(job)) = (self.roster.get_mut(at), self.jobs.get_mut(job_at)) else {
            return bug("a seat is drawn without a node or job");
        };
        if node.free() > 0 && !rules.keep_last_slot(node, job) {
            return self.assign_seat(at, job_at, number);
        }
        let seat = job.task_mut(number).and_then(|task| {
            let place = task.wanted()?;
            task.seats.get_mut(place)
        });
        let Some(seat) = seat else {
            return bug("a seat is drawn that is not wanted");
        };
        seat.state = SeatState::Drawn(Holder::new(node, SeatNonce([0; SeatNonce::LEN])));
        node.lots.push(Lot {
            job: job_at,
            task: number,
            drawn_at: self.now,
        });
        job.refile(number);
        self.note_throttled(job_at);
        true
    }

    /// Assigns a node the seats that wait for it, and has those drawn again that are overdue.
    pub(super) fn serve_lots(&mut self, at: usize) {
        while let Some(nth) = self.next_lot(at)
            && let Some(node) = self.roster.get_mut(at)
        {
            let (id, lot) = (node.id, node.lots.remove(nth));
            self.assign_drawn((at, id), lot);
        }
        let rules = self.rules();
        let Some(node) = self.roster.get_mut(at).filter(|node| !node.lots.is_empty()) else {
            return;
        };
        let (id, mut lots, mut overdue) = (node.id, std::mem::take(&mut node.lots), Vec::new());
        lots.retain(|lot| {
            let job = self.jobs.get(lot.job);
            let waits = job.is_some_and(|job| !lot.is_overdue(rules, node, job));
            overdue.extend((!waits).then_some(*lot));
            waits
        });
        node.lots = lots;
        for lot in overdue {
            self.draw_again(id, lot);
        }
    }

    /// The oldest of a node's waiting seats that it can take now.
    fn next_lot(&self, at: usize) -> Option<usize> {
        let node = self
            .roster
            .get(at)
            .filter(|node| !node.lots.is_empty() && node.free() > 0)?;
        let must_wait = |job: &Job| self.rules().keep_last_slot(node, job);
        let mut lots = node.lots.iter();
        lots.position(|lot| !self.jobs.get(lot.job).is_some_and(must_wait))
    }

    fn assign_drawn(&mut self, (at, id): (usize, NodeId), lot: Lot) {
        let Some(seat) = self.drawn_seat(id, lot) else {
            return;
        };
        seat.state = SeatState::Wanted;
        // The node or the task may have changed during the wait.
        if let (Some(node), Some(job)) = (self.roster.able(at), self.jobs.get(lot.job))
            && let Some(task) = job.task(lot.task).filter(|task| task.wanted().is_some())
            && may_have(self.rules(), node, job, task)
        {
            self.assign_seat(at, lot.job, lot.task);
        } else {
            self.to_tally.insert((lot.job, lot.task));
        }
    }

    /// Takes a waiting seat from its node.
    pub(super) fn draw_again(&mut self, node: NodeId, lot: Lot) {
        if let Some(seat) = self.drawn_seat(node, lot) {
            seat.state = SeatState::Empty;
            self.to_tally.insert((lot.job, lot.task));
        }
    }

    /// `None` if the seat no longer waits for this node.
    fn drawn_seat(&mut self, node: NodeId, lot: Lot) -> Option<&mut Seat> {
        let mut seats = self.jobs.task_mut(lot.job, lot.task)?.seats.iter_mut();
        seats.find(|seat| matches!(seat.state, SeatState::Drawn(holder) if holder.node == node))
    }

    pub(super) fn expire_lots(&mut self) {
        let has_lots = |job: &Job| !job.is_together || job.lots.waiting > 0;
        let is_needed = self.jobs.iter().any(has_lots);
        let places = if is_needed { self.roster.places() } else { 0 };
        let (mut quiet_ms, mut with_lots) = (Vec::new(), Vec::new());
        for (at, node) in (0..places).filter_map(|at| Some((at, self.roster.get(at)?))) {
            let may_be_late = !node.in_flight.is_empty() && !node.is_booked();
            quiet_ms.extend(may_be_late.then(|| self.now.since(node.moved_at)));
            with_lots.extend((!node.lots.is_empty()).then_some(at));
        }
        quiet_ms.sort_unstable();
        for (at, job) in self.jobs.iter_mut() {
            let in_time = quiet_ms.partition_point(|ms| *ms <= job.lots.patience_ms());
            job.lots.are_few_late = (quiet_ms.len() - in_time) * MANY_LATE < job.census.eligible;
            job.lots.growth += GROWTH_PER_TICK * usize::from(job.lots.waiting > 0);
            self.throttled.extend(job.is_throttled().then_some(at));
        }
        for at in with_lots {
            self.serve_lots(at);
        }
    }
}

impl Lot {
    /// While the node is in its first task, or many are late, only liars may have set the usual run.
    fn is_overdue(self, rules: Rules, node: &Node, job: &Job) -> bool {
        let now = rules.now;
        // The reserve never delays a liar that claims many slots, so it must cause no new draw.
        let is_reserved = rules.keep_last_slot(node, job) && !node.is_booked();
        let is_usual_known = node.moved_at > self.drawn_at && job.lots.are_few_late;
        !is_worth_waiting_for(now, node, job)
            || (is_usual_known && !is_reserved && now.since(self.drawn_at) > job.lots.patience_ms())
    }
}

fn may_have(rules: Rules, node: &Node, job: &Job, task: &Task) -> bool {
    rules.admit(node, job)
        && may_take(rules, node, job, task)
        && is_worth_waiting_for(rules.now, node, job)
}

/// Whether a node is free, or can be expected to become free.
fn is_worth_waiting_for(now: UnixMs, node: &Node, job: &Job) -> bool {
    if node.free() > 0 {
        return true;
    }
    let (quiet_ms, is_long) = (now.since(node.moved_at), job.needs.is_long());
    if !node.may_work() || (node.is_booked() && !is_long) {
        return false;
    }
    if node.in_flight.is_empty() {
        return quiet_ms < REPORT_MS;
    }
    let stuck_ms = if is_long || !job.lots.are_few_late {
        u64::from(job.wall_ms).max(STUCK_MS)
    } else {
        STUCK_MS
    };
    quiet_ms < stuck_ms || quiet_ms < job.lots.patience_ms()
}

/// Nodes that fit, busy or not, beginning with a random one. `enough` of them end the search.
fn sample_all(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    enough: usize,
    fits: impl Fn(&usize) -> bool,
) -> SmallVec<[usize; COMPARED]> {
    let places = roster.candidates(job);
    if places > TRIES || enough == 1 {
        let tried = (0..TRIES.min(places)).map(|_| roster.candidate(job, draw.below(places)));
        let found: SmallVec<[usize; COMPARED]> = tried.filter(&fits).take(enough).collect();
        if !found.is_empty() {
            return found;
        }
    }
    let group = match &job.policy {
        Policy::Pool(name) => roster.pool(name),
        Policy::Proven => Some(roster.proven_nodes()),
        _ => None,
    };
    let from = draw.below(places);
    let mut found: SmallVec<[usize; COMPARED]> = if let Some(group) = group {
        let members = group.range(from..).chain(group.range(..from));
        members.copied().take(SEARCHED).filter(fits).collect()
    } else {
        let row = (from..places).chain(0..from).take(SEARCHED);
        row.map(|nth| roster.candidate(job, nth))
            .filter(fits)
            .collect()
    };
    let first = draw.below(found.len());
    found.rotate_left(first);
    found
}
