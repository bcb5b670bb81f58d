//! Assignments that a node holds, from their arrival to the signed vote, and the slots that run
//! them.

use crate::ids::{SeatNonce, UnixMs};
use crate::volunteer::protocol::Assignment;
use crate::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// Maximum number of assignments held at once, even if the coordinator allows more. This limits the
/// memory for their inputs.
pub const MAX_HELD: usize = 512;

/// Held assignments, in the order of their arrival.
#[derive(Debug)]
pub(super) struct Queue {
    slots: usize,
    held: BTreeMap<SeatNonce, HeldAssignment>,
    order: VecDeque<SeatNonce>,
    /// Assignments whose guests occupy a slot: running ones, and halted ones that have not ended
    /// yet.
    occupied: BTreeSet<SeatNonce>,
}

#[derive(Debug)]
pub(super) struct HeldAssignment {
    pub(super) assignment: Arc<Assignment>,
    pub(super) stage: Stage,
    /// How long its guest has been suspended in all, ms.
    suspended_ms: u64,
}

/// Stage of an assignment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Stage {
    /// Nothing has started.
    Waiting,
    /// Module and input are being fetched.
    Preparing,
    /// Module and input are ready.
    Ready,
    /// The guest is running.
    Running {
        since: UnixMs,
        /// When the wall-clock limit passes.
        until: UnixMs,
    },
    /// The vote is being signed.
    Signing {
        outcome: Outcome,
        stderr_tail: Vec<u8>,
    },
}

impl Stage {
    /// Whether the guest is running or has finished.
    pub(super) const fn has_begun(&self) -> bool {
        matches!(self, Self::Running { .. } | Self::Signing { .. })
    }
}

impl Queue {
    pub(super) fn new(slots: u16) -> Self {
        Self {
            slots: usize::from(slots.max(1)),
            held: BTreeMap::new(),
            order: VecDeque::new(),
            occupied: BTreeSet::new(),
        }
    }

    /// Adds an assignment. Returns false when it is held already or there is no room.
    pub(super) fn push(&mut self, assignment: Arc<Assignment>) -> bool {
        let nonce = assignment.nonce;
        if self.held.len() >= MAX_HELD || self.held.contains_key(&nonce) {
            return false;
        }
        let stage = Stage::Waiting;
        let held = HeldAssignment {
            assignment,
            stage,
            suspended_ms: 0,
        };
        self.held.insert(nonce, held);
        self.order.push_back(nonce);
        true
    }

    pub(super) fn get(&self, nonce: SeatNonce) -> Option<&HeldAssignment> {
        self.held.get(&nonce)
    }

    pub(super) fn set_stage(&mut self, nonce: SeatNonce, stage: Stage) {
        if let Some(held) = self.held.get_mut(&nonce) {
            held.stage = stage;
        }
    }

    /// Removes an assignment. Its guest occupies a slot until [`Queue::vacate`].
    pub(super) fn remove(&mut self, nonce: SeatNonce) -> Option<HeldAssignment> {
        let held = self.held.remove(&nonce)?;
        self.order.retain(|other| *other != nonce);
        Some(held)
    }

    /// Frees the slot of a guest that has ended.
    pub(super) fn vacate(&mut self, nonce: SeatNonce) {
        self.occupied.remove(&nonce);
    }

    /// Every held nonce, in the order of arrival.
    pub(super) fn nonces(&self) -> Vec<SeatNonce> {
        self.order.iter().copied().collect()
    }

    /// The nonces of all but the long tasks, in the order of arrival.
    pub(super) fn short_nonces(&self) -> Vec<SeatNonce> {
        let mut nonces = self.nonces();
        nonces.retain(|nonce| {
            self.get(*nonce)
                .is_some_and(|held| !held.assignment.is_long())
        });
        nonces
    }

    pub(super) fn is_empty(&self) -> bool {
        self.held.is_empty()
    }

    /// Number of assignments that still need a slot or occupy one.
    pub(super) fn unfinished(&self) -> usize {
        let signing = |held: &&HeldAssignment| matches!(held.stage, Stage::Signing { .. });
        let finished = self.held.values().filter(signing).count();
        self.held.len().saturating_sub(finished)
    }

    /// The next assignment to prepare. One per slot and one more are prepared ahead of the running
    /// ones: so no slot waits for the network, and not all inputs of a large window are in memory.
    pub(super) fn next_to_prepare(&self) -> Option<SeatNonce> {
        let ahead = self.count(|stage| matches!(stage, Stage::Preparing | Stage::Ready));
        let limit = self.slots.saturating_mul(2).saturating_add(1);
        if ahead.saturating_add(self.occupied.len()) >= limit {
            return None;
        }
        self.first(|stage| *stage == Stage::Waiting)
    }

    /// The next assignment to run, if a slot is free.
    pub(super) fn next_to_run(&self) -> Option<SeatNonce> {
        if self.occupied.len() >= self.slots {
            return None;
        }
        self.first(|stage| *stage == Stage::Ready)
    }

    /// Puts a ready assignment into a slot, where it runs until its wall-clock limit.
    pub(super) fn occupy(&mut self, nonce: SeatNonce, since: UnixMs, until: UnixMs) {
        self.occupied.insert(nonce);
        self.set_stage(nonce, Stage::Running { since, until });
    }

    /// Takes `ms` off the time that each guest has run, as far as it has run for so long.
    pub(super) fn postpone(&mut self, now: UnixMs, ms: u64) {
        for held in self.held.values_mut() {
            if let Stage::Running { since, until } = &mut held.stage {
                let lost_ms = ms.min(now.since(*since));
                *since = since.plus(lost_ms);
                *until = until.plus(lost_ms);
            }
        }
    }

    /// Notes that all guests have been suspended for the last `ms`. Returns those that have now
    /// been suspended for longer than their wall-clock limit.
    pub(super) fn add_suspension(&mut self, now: UnixMs, ms: u64) -> Vec<SeatNonce> {
        self.postpone(now, ms);
        let mut too_long = Vec::new();
        for (nonce, held) in &mut self.held {
            held.suspended_ms = held.suspended_ms.saturating_add(ms);
            let is_running = matches!(held.stage, Stage::Running { .. });
            if is_running && held.suspended_ms > u64::from(held.assignment.limits.wall_ms) {
                too_long.push(*nonce);
            }
        }
        too_long
    }

    /// An assignment whose wall-clock limit has passed.
    pub(super) fn overdue(&self, now: UnixMs) -> Option<SeatNonce> {
        self.first(|stage| matches!(stage, Stage::Running { until, .. } if *until <= now))
    }

    /// When the next wall-clock limit passes.
    pub(super) fn next_limit(&self) -> Option<UnixMs> {
        let until = |held: &HeldAssignment| match held.stage {
            Stage::Running { until, .. } => Some(until),
            _ => None,
        };
        self.held.values().filter_map(until).min()
    }

    fn first(&self, is_wanted: impl Fn(&Stage) -> bool) -> Option<SeatNonce> {
        let stage_of = |nonce: &SeatNonce| self.held.get(nonce).map(|held| &held.stage);
        self.order
            .iter()
            .find(|nonce| stage_of(nonce).is_some_and(&is_wanted))
            .copied()
    }

    pub(super) fn count(&self, is_wanted: impl Fn(&Stage) -> bool) -> usize {
        let wanted = |held: &&HeldAssignment| is_wanted(&held.stage);
        self.held.values().filter(wanted).count()
    }
}
