//! Share of newcomers: limits those that got more recent seats than usual.
//!
//! A node that answers without computing is free again at once. While no node is proven, such nodes
//! would get most seats, and a few that agree on a lie would win most votes.

use crate::Scheduler;
use crate::event::NodeId;
use crate::jobs::Job;
use crate::nodes::{Node, Roster};
use crate::seats::Rules;
use rustc_hash::FxHashMap;

/// Seats for each connected node after which the earlier ones count half.
const LATELY: u64 = 16;
/// Limit of a newcomer's seats, in percent of the usual number. Above 100 because machines differ.
const MOST: u64 = 125;
/// With fewer newcomers at work there is no limit: the machines of a few may differ more than that.
const FEW: u64 = 8;
/// One seat in fixed point.
const ONE: u64 = 1 << 20;

/// Recent seats of one newcomer. Older ones count less.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct RecentSeats {
    seats: u64,
    /// How often all seats had been halved when `seats` was updated.
    halvings: u32,
}

impl RecentSeats {
    fn seats(&self, halvings: u32) -> u64 {
        let since = halvings.saturating_sub(self.halvings);
        self.seats.checked_shr(since).unwrap_or(0)
    }
}

/// Recent seats of all newcomers.
#[derive(Debug, Default)]
pub(crate) struct Seats {
    lately: u64,
    halvings: u32,
    /// Newcomers that hold an assignment.
    at_work: u64,
}

impl Seats {
    /// Records how many assignments a node holds as a newcomer.
    pub(crate) fn note_held(&mut self, node: &mut Node, held: usize) {
        // A booked node gets no seat for hours. Beside it, all others would seem to get too many.
        let is_at_work = held > 0 && !node.is_booked();
        if is_at_work != std::mem::replace(&mut node.counted_at_work, is_at_work) {
            self.count_at_work(is_at_work);
        }
    }

    /// Counts one more seat for a newcomer among `connected` nodes.
    pub(crate) fn given(&mut self, to: &mut RecentSeats, connected: usize) {
        if self.lately > LATELY * ONE * (connected as u64) {
            self.lately /= 2;
            self.halvings += 1;
        }
        self.lately += ONE;
        *to = RecentSeats {
            seats: to.seats(self.halvings) + ONE,
            halvings: self.halvings,
        };
    }

    /// Whether a newcomer had more recent seats than the mean of those at work.
    pub(crate) fn is_above_usual(&self, lately: &RecentSeats) -> bool {
        lately.seats(self.halvings) > self.lately / self.at_work.max(1)
    }

    /// Counts a newcomer that has begun or stopped to hold assignments.
    pub(crate) const fn count_at_work(&mut self, does: bool) {
        if does {
            self.at_work += 1;
        } else {
            self.at_work -= 1;
        }
    }

    pub(crate) const fn share(&self) -> Share {
        let most = if self.at_work < FEW {
            u64::MAX
        } else {
            self.lately * MOST / (self.at_work * 100)
        };
        Share {
            most,
            halvings: self.halvings,
        }
    }
}

/// Recent seats of the newcomers in one job with a policy program. Such seats count only in part
/// among those of all jobs, so the job has a limit of its own.
#[derive(Debug, Default)]
pub(crate) struct JobSeats {
    all: Seats,
    /// The recent seats of each newcomer, and how many of them it holds, by [`Node::key_hash`].
    nodes: FxHashMap<u64, (RecentSeats, u16)>,
}

impl JobSeats {
    /// Counts one more seat for a newcomer among the `eligible` nodes of the job.
    pub(crate) fn given(&mut self, node: &Node, eligible: usize) {
        let before = self.all.halvings;
        let (lately, held) = self.nodes.entry(node.key_hash).or_default();
        self.all.given(lately, eligible.max(1));
        if *held == 0 {
            self.all.count_at_work(true);
        }
        *held += 1;
        let halvings = self.all.halvings;
        if halvings != before {
            // Forgets the nodes that have left.
            self.nodes
                .retain(|_, (lately, held)| *held > 0 || lately.seats(halvings) >= ONE);
        }
    }

    /// Records that a node, newcomer or not, holds one seat less.
    pub(crate) fn returned(&mut self, node: &Node) {
        if let Some((_, held)) = self.nodes.get_mut(&node.key_hash)
            && *held > 0
        {
            *held -= 1;
            if *held == 0 {
                self.all.count_at_work(false);
            }
        }
    }

    pub(crate) fn is_exceeded_by(&self, node: &Node) -> bool {
        let known = self.nodes.get(&node.key_hash);
        known.is_some_and(|(lately, _)| self.all.share().is_exceeded_by(lately))
    }
}

/// Limit of a newcomer's recent seats, as of now.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Share {
    most: u64,
    halvings: u32,
}

impl Share {
    /// No limit.
    pub(crate) const ANY: Self = Self {
        most: u64::MAX,
        halvings: 0,
    };

    /// The limit in a job that only `takers` nodes can take, or all (`None`).
    pub(crate) fn among(self, takers: Option<usize>) -> Self {
        if takers.is_some_and(|takers| (takers as u64) < FEW) {
            Self::ANY
        } else {
            self
        }
    }

    /// Whether it limits no newcomer.
    pub(crate) const fn is_any(&self) -> bool {
        self.most == u64::MAX
    }

    pub(crate) fn is_exceeded_by(&self, lately: &RecentSeats) -> bool {
        !self.is_any() && lately.seats(self.halvings) > self.most
    }
}

impl Roster {
    /// Counts a new seat of a job among the recent seats of a newcomer.
    pub(crate) fn count_recent_seat(&mut self, at: usize, job: &mut Job) {
        let connected = self.len();
        let Some(node) = self.get(at).filter(|node| !node.proven) else {
            return;
        };
        if let Some(selection) = &mut job.selection {
            selection.seats.given(node, job.census.eligible);
            // If all such seats counted, accomplices could raise the limit by working for each
            // other. If none did, the nodes left for other jobs would all seem to get too many.
            if self.seats.is_above_usual(&node.lately) {
                return;
            }
        }
        let mut lately = node.lately;
        self.seats.given(&mut lately, connected);
        if let Some(node) = self.get_mut(at) {
            node.lately = lately;
        }
    }
}

impl Scheduler {
    pub(crate) fn share(&self) -> Share {
        if self.config.is_released() {
            self.roster.seats.share()
        } else {
            Share::ANY
        }
    }
}

impl Rules {
    /// Whether a newcomer had too many recent seats.
    pub(crate) fn exceeds_share(self, node: &Node, job: &Job) -> bool {
        let share = self.share.among(job.census.takers);
        // `Share::ANY` lifts the limit within a job too.
        let in_job = job.selection.as_ref().filter(|_| !self.share.is_any());
        share.is_exceeded_by(&node.lately)
            || in_job.is_some_and(|selection| selection.seats.is_exceeded_by(node))
    }
}

impl Job {
    /// Records that a node no longer holds one of the job's seats.
    pub(crate) fn seat_returned(&mut self, roster: &Roster, node: NodeId) {
        if let Some(selection) = &mut self.selection
            && let Some(node) = roster.by_id(node)
        {
            selection.seats.returned(node);
        }
    }
}
