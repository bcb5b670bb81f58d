//! Assignments by nonce: which node holds which seat, until when, and what became of its vote.

use crate::event::{NodeId, SeatRef};
use crate::index::{JobIndex, NodeIndex, TaskRef};
use crate::nodes::HeldSeat;
use rustc_hash::FxHashMap;
use shared::ids::{NodeKey, SeatNonce, Signature, SubmitterKey, UnixMs};
use shared::volunteer::protocol::Settlement;
use shared::vote::outcome::Outcome;
use slab::Slab;
use std::collections::VecDeque;

const MAX_CANCELLED: usize = 100_000;

/// An assignment, from its start until its vote is settled.
#[derive(Debug)]
pub(crate) struct Assignment {
    pub(crate) seat: SeatRef,
    /// The node that got the seat.
    pub(crate) key: NodeKey,
    /// May be outdated once the assignment is cancelled or settled.
    pub(crate) job: JobIndex,
    pub(crate) state: AssignmentState,
}

impl Assignment {
    pub(crate) const fn task_at(&self) -> TaskRef {
        self.job.task(self.seat.task)
    }
}

#[derive(Debug)]
pub(crate) enum AssignmentState {
    Assigned(Lease),
    /// The vote is counted and waits for the verdict.
    Voted,
    /// The run is no longer needed: the task is decided, or another run has its seat.
    Cancelled(Box<Cancelled>),
}

/// A seat stays assigned while its node sends heartbeats, up to a limit.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Lease {
    pub(crate) node: NodeIndex,
    pub(crate) given_at: UnixMs,
    pub(crate) until: UnixMs,
    /// Time from a heartbeat to the end of the lease.
    pub(crate) length_ms: u64,
    /// Heartbeats cannot extend the lease beyond this.
    pub(crate) hold_until: UnixMs,
    /// False from a restore until the next heartbeat. A vote that comes meanwhile may have waited
    /// for the coordinator, so it does not show how long the run took.
    pub(crate) is_timed: bool,
}

/// An assignment that was cancelled before its vote came.
#[derive(Debug)]
pub(crate) struct Cancelled {
    /// Until then an agreeing vote earns credit.
    pub(crate) until: UnixMs,
    /// Until then a vote that differs begins a dispute.
    pub(crate) kept_until: UnixMs,
    pub(crate) verdict: Option<Outcome>,
    /// The submitter for whom an agreeing vote counts in the node's reputation, if it counts. Kept
    /// because the job may have ended when the vote comes.
    pub(crate) submitter: Option<SubmitterKey>,
    pub(crate) is_committed: bool,
    /// A vote that came before the commit: its connection, and whether it agrees.
    pub(crate) late: Option<(NodeId, bool)>,
}

/// A settled vote, which is kept with its connection in case the node sends it again.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SettledVote {
    pub(crate) seat: SeatRef,
    pub(crate) outcome: Outcome,
    pub(crate) signature: Signature,
    pub(crate) settlement: Settlement,
}

/// A vote on a cancelled assignment, whose result its node may now be told.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LateVote {
    pub(crate) node: NodeId,
    pub(crate) key: NodeKey,
    pub(crate) nonce: SeatNonce,
    pub(crate) agrees: bool,
    /// Fuel that an agreeing vote earns.
    pub(crate) credit: u64,
    pub(crate) submitter: Option<SubmitterKey>,
}

#[derive(Debug, Default)]
pub(crate) struct Assignments {
    all: Slab<Assignment>,
    /// Indexes in `all`. With small entries, more of the table stays in the processor's cache.
    by_nonce: FxHashMap<SeatNonce, usize>,
    /// Cancelled assignments, by the time until which they are kept.
    cancelled: VecDeque<(UnixMs, SeatNonce)>,
}

impl Assignments {
    pub(crate) fn insert(&mut self, assignment: Assignment) {
        let nonce = assignment.seat.nonce;
        if let Some(replaced) = self.by_nonce.insert(nonce, self.all.insert(assignment)) {
            self.all.remove(replaced);
        }
    }

    pub(crate) fn get(&self, nonce: SeatNonce) -> Option<&Assignment> {
        self.all.get(*self.by_nonce.get(&nonce)?)
    }

    pub(crate) fn get_mut(&mut self, nonce: SeatNonce) -> Option<&mut Assignment> {
        self.all.get_mut(*self.by_nonce.get(&nonce)?)
    }

    pub(crate) fn remove(&mut self, nonce: SeatNonce) -> Option<Assignment> {
        self.all.try_remove(self.by_nonce.remove(&nonce)?)
    }

    /// The lease of a seat that is assigned and has no vote yet.
    pub(crate) fn lease(&self, nonce: SeatNonce) -> Option<Lease> {
        match self.get(nonce)?.state {
            AssignmentState::Assigned(lease) => Some(lease),
            _ => None,
        }
    }

    /// Removes an assignment that waits for its vote.
    pub(crate) fn take_assigned(&mut self, nonce: SeatNonce) -> Option<(Assignment, Lease)> {
        let lease = self.lease(nonce)?;
        Some((self.remove(nonce)?, lease))
    }

    /// Extends the lease of an assignment that a node still holds.
    pub(crate) fn renew(&mut self, node: NodeIndex, nonce: SeatNonce, now: UnixMs) {
        if let Some(assignment) = self.get_mut(nonce)
            && let AssignmentState::Assigned(lease) = &mut assignment.state
            && lease.node == node
        {
            lease.until = now.plus(lease.length_ms).min(lease.hold_until);
            lease.is_timed = true;
        }
    }

    /// Those of a node's assignments whose leases have expired, and when the next one will.
    pub(crate) fn expired(&self, now: UnixMs, held: &[HeldSeat]) -> (Vec<SeatNonce>, UnixMs) {
        let (mut expired, mut next) = (Vec::new(), UnixMs(u64::MAX));
        for held in held {
            match self.lease(held.nonce) {
                Some(lease) if lease.until > now => next = next.min(lease.until),
                _ => expired.push(held.nonce),
            }
        }
        (expired, next)
    }

    /// Cancels an assignment that waits for its vote. Returns the index of its node.
    pub(crate) fn cancel(&mut self, nonce: SeatNonce, cancelled: Cancelled) -> Option<NodeIndex> {
        self.cancelled.push_back((cancelled.kept_until, nonce));
        let assignment = self.get_mut(nonce)?;
        let cancelled = AssignmentState::Cancelled(Box::new(cancelled));
        match std::mem::replace(&mut assignment.state, cancelled) {
            AssignmentState::Assigned(lease) => Some(lease.node),
            _ => None,
        }
    }

    /// Gives an assignment that was cancelled before the verdict that verdict.
    pub(crate) fn set_verdict(&mut self, nonce: SeatNonce, verdict: Option<Outcome>) {
        if let Some(AssignmentState::Cancelled(cancelled)) =
            self.get_mut(nonce).map(|one| &mut one.state)
        {
            cancelled.verdict = verdict;
        }
    }

    /// Records that the verdict on a cancelled assignment is committed. Returns the vote that came
    /// meanwhile, if any.
    pub(crate) fn commit_cancelled(&mut self, now: UnixMs, nonce: SeatNonce) -> Option<LateVote> {
        let assignment = self.get_mut(nonce)?;
        let AssignmentState::Cancelled(cancelled) = &mut assignment.state else {
            return None;
        };
        cancelled.is_committed = true;
        let late = cancelled.late.map(|(node, agrees)| LateVote {
            node,
            key: assignment.key,
            nonce,
            agrees,
            credit: cancelled.verdict.map_or(0, |outcome| outcome.fuel),
            submitter: cancelled.submitter,
        });
        if late.is_some() || cancelled.kept_until < now {
            self.remove(nonce);
        }
        late
    }

    /// Forgets cancelled assignments whose time is over, unless a vote on them awaits the commit.
    pub(crate) fn forget_cancelled(&mut self, now: UnixMs) {
        while let Some((until, nonce)) = self.cancelled.front().copied()
            && (until < now || self.cancelled.len() > MAX_CANCELLED)
        {
            self.cancelled.pop_front();
            let is_over = self.get(nonce).is_some_and(|assignment| {
                matches!(&assignment.state, AssignmentState::Cancelled(one) if one.late.is_none())
            });
            if is_over {
                self.remove(nonce);
            }
        }
    }
}
