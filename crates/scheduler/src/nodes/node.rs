//! One connected node: what it offers, what it holds, and how much more it may take.

use super::free::{FreeIndex, Load};
use super::served::Served;
use super::speed::{Pace, Speeds};
use crate::devices::Siblings;
use crate::event::{Network, NodeId};
use crate::index::TaskRef;
use crate::lots::Lot;
use crate::projects::ProjectId;
use crate::seats::SettledVote;
use shared::ids::{Digest, NodeKey, SeatNonce, SubmitterKey, UnixMs};
use shared::selection::Class;
use shared::volunteer::protocol::{Capacity, IdleReason};
use smallvec::SmallVec;
use std::collections::VecDeque;

/// Settled assignments remembered for each node, so that a repeated vote gets the same answer.
const REMEMBERED: usize = 8;

/// Its short lists are inline, because each separate allocation costs a cache miss for every vote.
/// For the same reason, the fields that a draw reads come first.
#[derive(Debug)]
#[repr(C)]
pub(crate) struct Node {
    /// Submitter keys of its owner.
    pub(crate) owners: Vec<SubmitterKey>,
    /// Submitters in whose jobs the referee has refuted it.
    pub(crate) refuted_for: Vec<SubmitterKey>,
    /// Maximum memory that a task may use on it, in pages of 64 KiB.
    pub(crate) memory_pages: u32,
    pub(crate) slots: u16,
    /// As of the last update from its reputation, like `streak` and `quota`.
    pub(crate) proven: bool,
    pub(crate) trusted: bool,
    pub(super) quota: u16,
    pub(super) window: u16,
    /// Free slots that the node reported, less its assignments since.
    pub(super) told_free: u16,
    /// How many of these are long tasks.
    pub(crate) long_seats: u16,
    /// When it last gave a seat back, or got one while it was idle.
    pub(crate) moved_at: UnixMs,
    pub(crate) network: Network,
    /// Stands for the key in tables that are read for every seat. The hash has a secret seed, so
    /// nobody can choose keys that collide.
    pub(crate) key_hash: u64,
    pub(crate) key: NodeKey,
    pub(crate) id: NodeId,
    /// `None` for versions 0.1.0 and 0.2.0, which do not say it.
    pub(crate) capacity: Option<Capacity>,
    /// Whether its guests can load side modules.
    pub(crate) loads_code: bool,
    /// The only project whose jobs it takes at present.
    pub(crate) only_project: Option<ProjectId>,
    pub(crate) siblings: Option<Siblings>,
    /// Seats that were drawn for it while it was busy, oldest first. Some may no longer be needed.
    pub(crate) lots: SmallVec<Lot, 2>,
    /// In the order in which the node got them.
    pub(crate) in_flight: SmallVec<HeldSeat, 6>,
    pub(crate) served: Served,
    pub(super) place: Option<FreeIndex>,
    /// Index of its network in the roster's `crowds`, where `counted_held` of its assignments
    /// count.
    pub(super) crowd: usize,
    pub(super) counted_held: usize,
    /// No lease of its assignments ends before this.
    pub(crate) leases_until: UnixMs,
    /// The reason it was told for having no work, since its last assignment.
    pub(crate) idle: Option<IdleReason>,
    /// The class of its facts. The roster keeps it up to date.
    pub(crate) class: Class,
    pub(crate) engines: u8,
    pub(crate) machine: u8,
    /// Whether it has reported slots. Until then its capacity may still come.
    pub(crate) has_reported: bool,
    /// Whether the roster counts it as booked.
    pub(super) counted_booked: bool,
    pub(crate) streak: u32,
    /// Oldest first.
    pub(super) settled: VecDeque<SettledVote>,
    pub(super) pace: Pace,
    pub(crate) speeds: Speeds,
    /// File lists whose files it claims to hold.
    pub(crate) file_lists: Vec<Digest>,
    /// Private groups that it belongs to.
    pub(crate) pools: Vec<String>,
    pub(crate) joined_at: UnixMs,
    /// When its key had its first vote accepted, or else when it joined.
    pub(crate) known_since: UnixMs,
}

/// An assignment that a node holds.
#[derive(Debug, Clone, Copy)]
pub(crate) struct HeldSeat {
    pub(crate) nonce: SeatNonce,
    pub(crate) task_at: TaskRef,
    pub(crate) given_at: UnixMs,
    /// When it had a free slot for it, as far as the coordinator can tell; `None` while it is
    /// queued.
    pub(crate) begun: Option<UnixMs>,
    pub(crate) is_long: bool,
}

impl Node {
    /// Maximum number of assignments that it can hold.
    pub(crate) const fn window(&self) -> u16 {
        self.window
    }

    /// What its reputation allows it to hold, if that is less than its window.
    pub(crate) fn quota(&self) -> Option<u16> {
        (self.quota < self.window).then_some(self.quota)
    }

    /// Whether it may get tasks at all. Resting and banned nodes may not.
    pub(crate) fn may_work(&self) -> bool {
        self.quota > 0
    }

    /// Whether it is working, or could be.
    pub(crate) fn is_present(&self) -> bool {
        self.may_work() && (self.free() > 0 || !self.in_flight.is_empty())
    }

    /// Whether it holds as many long tasks as it can run. One more task could wait for hours.
    pub(crate) fn is_booked(&self) -> bool {
        self.long_seats >= self.usable_slots()
    }

    /// Tasks that it may run at once.
    pub(crate) fn usable_slots(&self) -> u16 {
        self.slots.min(self.quota).max(1)
    }

    /// How many more assignments it can take.
    pub(crate) fn free(&self) -> u16 {
        if self.is_booked() {
            return 0;
        }
        let held = u16::try_from(self.in_flight.len()).unwrap_or(u16::MAX);
        self.told_free
            .min(self.window.min(self.quota).saturating_sub(held))
    }

    /// Whether it holds nothing and has free slots, even if it may not work.
    pub(crate) fn is_idle(&self) -> bool {
        self.in_flight.is_empty() && self.told_free > 0
    }

    /// `None` if it can take nothing.
    pub(crate) fn load(&self) -> Option<Load> {
        match (self.free(), self.in_flight.len()) {
            (0, _) => None,
            (_, 0) => Some(Load::Nothing),
            (_, held) if held < usize::from(self.slots) => Some(Load::Slot),
            _ => Some(Load::Ahead),
        }
    }

    pub(crate) fn settled(&self, nonce: SeatNonce) -> Option<&SettledVote> {
        self.settled.iter().find(|vote| vote.seat.nonce == nonce)
    }

    pub(crate) fn remember(&mut self, vote: SettledVote) {
        if self.settled.len() == REMEMBERED {
            self.settled.pop_front();
        }
        self.settled.reserve_exact(REMEMBERED - self.settled.len());
        self.settled.push_back(vote);
    }
}
