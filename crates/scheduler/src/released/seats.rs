//! How the released versions found a seat for a node, and nodes for a task.

use super::disputes::TieBreaker;
use crate::jobs::{Offer, SearchResult, Turn, Wants};
use crate::nodes::Load;
use crate::seats::{find, pick};
use crate::votes::Holder;
use crate::{NodeFact, Scheduler, SeatRef, bug};
use shared::volunteer::protocol::Settlement;
use std::collections::BTreeSet;

impl Scheduler {
    /// `wants` says which nodes could have had the seat.
    pub(crate) fn released_assign(
        &mut self,
        (at, holder): (usize, Holder),
        job_at: usize,
        seat: SeatRef,
        wants: Wants,
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a seat is assigned without a job");
        };
        // No node checks its own vote.
        let own_copy = job
            .task_mut(seat.task)
            .and_then(|task| task.void_copy(|key| *key == holder.key));
        job.refile(seat.task);
        self.roster.count_recent_seat(at, job);
        if let Some(vote) = own_copy {
            self.settle(&vote, Settlement::Superseded, Some(NodeFact::Superseded));
        }
        self.assign(at, job_at, holder, seat);
        self.copy_seat(job_at, seat, wants);
    }

    /// Assigns a node one seat of the job whose turn it is.
    pub(crate) fn released_assign_next(&mut self, at: usize) -> bool {
        if self.assign_tie_break(at) {
            return true;
        }
        let (depth, rules) = (self.depth(), self.rules());
        let Some(node) = self.roster.able(at).filter(|node| node.free() > 0) else {
            return false;
        };
        let draw = &mut self.draw;
        let mut is_shadow = false;
        let found = self.jobs.offer_turn(|job_at, job, offer| {
            if offer == Offer::ShadowSeat {
                if job.shadows.is_empty() {
                    return Turn::NoWork;
                }
                let task = job.find_shadow(rules, node);
                let task = task.filter(|_| rules.admit(node, job));
                is_shadow = task.is_some();
                return task.map_or(Turn::NotForThisNode, |task| Turn::Taken((job_at, task)));
            }
            let found = if !rules.admit(node, job) {
                if job.has_work() {
                    SearchResult::NotForThisNode
                } else {
                    SearchResult::NoWork
                }
            } else if let Some(task) = job.find_shadow(rules, node) {
                is_shadow = true;
                SearchResult::Task(task)
            } else {
                find(job, node, (&mut *draw, depth, rules))
            };
            match found {
                SearchResult::Task(task) => Turn::Taken((job_at, task)),
                SearchResult::NotForThisNode => Turn::NotForThisNode,
                // Another node may still take a shadow seat.
                SearchResult::NoWork if !job.shadows.is_empty() => Turn::NotForThisNode,
                SearchResult::NoWork => Turn::NoWork,
            }
        });
        found.is_some_and(|(job, task)| {
            if is_shadow {
                self.assign_shadow(at, job, task)
            } else {
                self.assign_to_preferred(at, job, task)
            }
        })
    }

    /// Finds nodes for the open seats of one task.
    pub(crate) fn released_offer(&mut self, job_at: usize, number: u32) {
        while let Some(job) = self.jobs.get(job_at)
            && let Some(task) = job.task(number).filter(|task| task.wanted().is_some())
        {
            let rules = self.rules(); // each seat that is assigned changes the share of newcomers
            let world = (&self.roster, &mut self.draw, rules);
            let node = match TieBreaker::choose(world, (job, task)) {
                TieBreaker::Free(node) => node,
                TieBreaker::Busy(tie_break) => {
                    self.released
                        .tie_breaks
                        .wait(tie_break, (job.id, job_at, number));
                    self.set_tie_break(job_at, number, Some(tie_break));
                    break;
                }
                TieBreaker::Chosen => break,
                TieBreaker::Anyone => {
                    let world = (&self.roster, &mut self.draw, rules);
                    let Some(node) = pick(world, (job, task), &Load::ALL) else {
                        break;
                    };
                    node
                }
            };
            self.assign_seat(node, job_at, number);
        }
        self.jobs.enlist(job_at);
    }
}

/// Offers a turn to each of these jobs, and removes those without a shadow seat to assign.
pub(crate) fn offer_shadows<T>(
    with_shadows: &mut BTreeSet<usize>,
    visit: &mut impl FnMut(usize, Offer) -> Turn<T>,
    most: usize,
) -> Option<T> {
    let jobs: Vec<usize> = with_shadows.iter().copied().take(most).collect();
    for job in jobs {
        match visit(job, Offer::ShadowSeat) {
            Turn::Taken(value) => return Some(value),
            Turn::NotForThisNode => {}
            Turn::NoWork => {
                with_shadows.remove(&job);
            }
        }
    }
    None
}
