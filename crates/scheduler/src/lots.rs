//! Lots: after a task's first vote, its other seats are drawn among all nodes (TRUST.md, The lot).
//!
//! A seat waits for a node that is busy. If it went to a free node, liars would get most seats,
//! because a node that does not compute is always free.

use super::draw::Draw;
use super::event::NodeId;
use super::jobs::{Job, Seat, SeatState, Task};
use super::nodes::Node;
use super::seats::{Candidates, Rules, Search};
use super::votes::Holder;
use super::{Scheduler, bug};
use crate::bounds::{COMPARED, SEARCHED, TRIES};
use crate::clock::LEAST_PATIENCE_MS;
use crate::index::{NodeIndex, TaskRef};
use shared::ids::{SeatNonce, UnixMs};
use shared::job::Policy;
use smallvec::SmallVec;

/// Seats of a job that may wait, however few slots its nodes have.
const LEAST_WAITING: usize = 8;
/// Seats of a job that may wait for each slot of its nodes. With more, honest nodes would miss
/// their seats and quick liars would get them. With fewer, slow nodes would set the job's pace.
const WAITING_PER_SLOT: usize = 2;

/// A seat that waits for its node.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Lot {
    pub(super) task_at: TaskRef,
    pub(super) drawn_at: UnixMs,
}

/// How many seats of a job wait for their nodes.
#[derive(Debug, Default)]
pub(crate) struct JobLots {
    pub(crate) waiting: usize,
    /// Slots of the job's nodes.
    pub(crate) slots: usize,
}

impl JobLots {
    pub(crate) const fn is_full(&self) -> bool {
        self.waiting >= self.slots * WAITING_PER_SLOT && self.waiting >= LEAST_WAITING
    }
}

impl Scheduler {
    /// Draws a node for the next wanted seat of a task. Returns false if none was found.
    pub(super) fn draw_seat(&mut self, task_at: TaskRef) -> bool {
        let drawn = self
            .draw_node(task_at, Candidates::Reliable)
            .or_else(|| self.draw_node(task_at, Candidates::All));
        drawn.is_some_and(|at| self.reserve_seat(at, task_at))
    }

    /// Opens one seat more than the task needs, if it has room and a reliable node is found.
    pub(super) fn draw_extra_seat(&mut self, task_at: TaskRef) -> bool {
        let has_room = |task: &Task| task.taken_seats() < usize::from(task.chosen);
        if self.jobs.task(task_at).is_some_and(has_room)
            && let Some(at) = self.draw_node(task_at, Candidates::Reliable)
            && let Some(task) = self.jobs.task_mut(task_at)
        {
            task.want(task.underway() + 1);
            return self.reserve_seat(at, task_at);
        }
        false
    }

    fn draw_node(&mut self, task_at: TaskRef, among: Candidates) -> Option<NodeIndex> {
        let rules = self.rules();
        let (job, task) = self.jobs.job_and_task(task_at)?;
        let search = Search {
            roster: &self.roster,
            rules,
            job,
            task,
        };
        search.draw(&mut self.draw, among)
    }

    /// Assigns the next wanted seat to a node, or lets it wait for that node.
    fn reserve_seat(&mut self, at: NodeIndex, task_at: TaskRef) -> bool {
        let rules = self.rules();
        let (Some(node), Some(job)) = (self.roster.get_mut(at), self.jobs.get_mut(task_at.job))
        else {
            return bug("a seat is drawn without a node or job");
        };
        if node.free() > 0 && !rules.must_wait(node, job) {
            return self.assign_seat(at, task_at);
        }
        let seat = job.task_mut(task_at.number).and_then(|task| {
            let place = task.wanted()?;
            task.seats.get_mut(place)
        });
        let Some(seat) = seat else {
            return bug("a seat is drawn that is not wanted");
        };

        seat.state = SeatState::Drawn(Holder::new(node, SeatNonce([0; SeatNonce::LEN])));
        node.lots.push(Lot {
            task_at,
            drawn_at: self.now,
        });
        job.refile(task_at.number);
        self.note_throttled(task_at.job);
        true
    }

    /// Assigns a node the seats that wait for it, as far as it has room. Submitters take turns.
    ///
    /// While small jobs are around, seats that are not drawn take part too, because a node always has
    /// drawn seats while a large job runs. Among large jobs it would cost more runs, because drawn
    /// seats would wait longer.
    pub(super) fn serve_lots(&mut self, at: NodeIndex) {
        while let Some((nth, place)) = self.next_lot(at) {
            let is_ahead = |node: &Node, submitter| node.served.place_of(submitter) < place;
            if place.is_some() && self.rules().is_shared && self.assign_next(at, is_ahead) {
                continue;
            }

            let Some(node) = self.roster.get_mut(at) else {
                return bug("seats wait for an unknown node");
            };
            let lot = node.lots.remove(nth);
            let id = node.id;
            self.assign_drawn(at, id, lot.task_at);
        }
    }

    /// Has the seats drawn again that have waited too long for a node.
    pub(super) fn redraw_late_lots(&mut self, at: NodeIndex) {
        let Some(node) = self.roster.get_mut(at).filter(|node| !node.lots.is_empty()) else {
            return;
        };

        let id = node.id;
        let mut lots = std::mem::take(&mut node.lots);
        lots.retain(|lot| {
            let stays = self.drawn_seat(id, lot.task_at).is_some() && self.may_wait(at, *lot);
            if !stays {
                self.draw_again(id, lot.task_at);
            }
            stays
        });

        if let Some(node) = self.roster.get_mut(at) {
            node.lots = lots;
        }
    }

    fn may_wait(&mut self, at: NodeIndex, lot: Lot) -> bool {
        let (Some(node), Some(job)) = (self.roster.get(at), self.jobs.get(lot.task_at.job)) else {
            return false;
        };

        // The reserve never delays a liar that claims many slots, so it must cause no new draw.
        let is_reserved = self.rules().keep_last_slot(node, job) && !node.is_booked();
        is_worth_waiting_for(self.rules(), node, job)
            && (is_reserved || !self.is_seat_late(lot.task_at, lot.drawn_at, 0))
    }

    /// Of the waiting seats that a node can take now, the oldest of the submitter whose turn it is.
    /// Returns its position, and that submitter's place in the node's line.
    fn next_lot(&self, at: NodeIndex) -> Option<(usize, Option<usize>)> {
        let node = self
            .roster
            .get(at)
            .filter(|node| !node.lots.is_empty() && node.free() > 0)?;
        let rules = self.rules();
        let lots = node.lots.iter().enumerate();
        let ready = lots.filter_map(|(nth, lot)| match self.jobs.get(lot.task_at.job) {
            Some(job) if rules.must_wait(node, job) => None,
            Some(job) => Some((nth, node.served.place_of(job.submitter))),
            None => Some((nth, None)),
        });
        ready.min_by_key(|(_, place)| *place)
    }

    fn assign_drawn(&mut self, at: NodeIndex, id: NodeId, task_at: TaskRef) {
        let Some(seat) = self.drawn_seat(id, task_at) else {
            return;
        };
        seat.state = SeatState::Wanted;
        // The node or the task may have changed during the wait.
        if self
            .search(task_at)
            .is_some_and(|search| search.task.wanted().is_some() && search.admits(at))
        {
            self.assign_seat(at, task_at);
        } else {
            self.to_tally.insert(task_at);
        }
    }

    /// Takes a waiting seat from its node.
    pub(super) fn draw_again(&mut self, node: NodeId, task_at: TaskRef) {
        if let Some(seat) = self.drawn_seat(node, task_at) {
            seat.state = SeatState::Empty;
            self.to_tally.insert(task_at);
        }
    }

    /// `None` if the seat no longer waits for this node.
    fn drawn_seat(&mut self, node: NodeId, task_at: TaskRef) -> Option<&mut Seat> {
        let mut seats = self.jobs.task_mut(task_at)?.seats.iter_mut();
        seats.find(|seat| matches!(seat.state, SeatState::Drawn(holder) if holder.node == node))
    }
}

/// Whether a node is free, or can be expected to become free.
fn is_worth_waiting_for(rules: Rules, node: &Node, job: &Job) -> bool {
    let now = rules.now;
    if node.free() > 0 && !rules.keep_queue_short(node, job) {
        return true;
    }
    if !node.may_work() || (node.is_booked() && !job.needs.is_long()) {
        return false;
    }
    if node.in_flight.is_empty() {
        // It is about to report its free slots, or has paused.
        return now.since(node.moved_at) <= LEAST_PATIENCE_MS;
    }
    !job.is_node_late(now, node.moved_at)
}

impl Search<'_> {
    /// Draws one of the nodes that may have a seat, busy or not.
    fn draw(self, draw: &mut Draw, among: Candidates) -> Option<NodeIndex> {
        let Self { roster, job, .. } = self;
        let is_worth_it = |node: &Node| is_worth_waiting_for(self.rules, node, job);
        let fits = |at: &NodeIndex| {
            self.admits_among(*at, among) && roster.get(*at).is_some_and(is_worth_it)
        };

        if let Some(selection) = &job.selection {
            // Rejection sampling reads fewer nodes than the comparison below.
            for _ in 0..TRIES {
                let at = roster.candidate(job, draw.below(roster.candidates(job)));
                let weight = roster
                    .get(at)
                    .map_or(0, |node| selection.weights.of(node.class));
                // A node is kept with a probability in proportion to its weight.
                let is_kept = draw.below(selection.top_weight.into()) < weight.into();
                if is_kept && fits(&at) {
                    return Some(at);
                }
            }
        }

        if matches!(job.policy, Policy::Diverse | Policy::Program(_)) {
            let able = self.sample_all(draw, COMPARED, fits);
            return self.choose(draw, &able);
        }
        self.sample_all(draw, 1, fits).first().copied()
    }

    /// Nodes that fit, beginning with a random one. `enough` of them end the search.
    fn sample_all(
        self,
        draw: &mut Draw,
        enough: usize,
        fits: impl Fn(&NodeIndex) -> bool,
    ) -> SmallVec<NodeIndex, COMPARED> {
        let Self { roster, job, .. } = self;
        let places = roster.candidates(job);

        // Random tries are quick if many nodes fit.
        if places > TRIES || enough == 1 {
            let tried = (0..TRIES.min(places)).map(|_| roster.candidate(job, draw.below(places)));
            let found: SmallVec<_, _> = tried.filter(&fits).take(enough).collect();
            if !found.is_empty() {
                return found;
            }
        }

        // Otherwise walk through the nodes in order, from a random place.
        let group = match &job.policy {
            Policy::Pool(name) => roster.pool(name),
            Policy::Proven => Some(roster.proven_nodes()),
            _ => None,
        };
        let mut found: SmallVec<_, _> = if let Some(group) = group {
            let from = roster.random_index(draw);
            let members = group.range(from..).chain(group.range(..from));
            members.copied().take(SEARCHED).filter(fits).collect()
        } else {
            let from = draw.below(places);
            let row = (from..places).chain(0..from).take(SEARCHED);
            row.map(|nth| roster.candidate(job, nth))
                .filter(fits)
                .collect()
        };

        let first = draw.below(found.len());
        found.rotate_left(first);
        found
    }
}
