//! What holds for the assignments of any scheduler, whatever its rules.

use crate::record::{Fact, Record, Seat};
use shared::ids::{JobId, NodeKey, SeatNonce, SubmitterKey, UnixMs};
use std::collections::{HashMap, HashSet};

/// A seat that the node must not have got.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("node {} got task {} of job {}, although {reason}", .seat.node, .seat.task, .seat.job)]
pub struct Violation {
    seat: Seat,
    reason: Reason,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
enum Reason {
    #[error("the job was not scheduled")]
    NoJob,
    #[error("it was not connected")]
    NotConnected,
    #[error("it was banned")]
    Banned,
    #[error("it belongs to the job's submitter")]
    OwnJob,
    #[error("it already had a seat of that task")]
    SecondSeat,
    #[error("another seat had the same nonce")]
    SameNonce,
}

/// Follows a log. Keeps the bans, and only the current jobs, nodes and seats.
#[derive(Debug, Default)]
pub struct Invariants {
    now: UnixMs,
    submitters: HashMap<JobId, SubmitterKey>,
    connected: HashMap<NodeKey, Connected>,
    banned_until: HashMap<NodeKey, UnixMs>,
    /// Seats that are running, or whose votes are not settled.
    seats: HashMap<SeatNonce, Seat>,
    /// The same seats, by node, job and task.
    held: HashSet<(NodeKey, JobId, u32)>,
}

#[derive(Debug)]
struct Connected {
    owners: Vec<SubmitterKey>,
    /// Its seats without a vote.
    running: HashSet<SeatNonce>,
}

impl Invariants {
    /// Checks the next record of a log.
    pub fn check(&mut self, record: &Record) -> Result<(), Box<Violation>> {
        let facts = match record {
            Record::Event { at, facts, .. } => {
                self.now = *at;
                facts
            }
            Record::Effects { facts, .. } => facts,
            Record::End => return Ok(()),
        };
        facts.iter().try_for_each(|fact| self.apply(fact))
    }

    fn apply(&mut self, fact: &Fact) -> Result<(), Box<Violation>> {
        match *fact {
            Fact::JobAdded { job, submitter } => {
                self.submitters.insert(job, submitter);
            }
            Fact::JobEnded { job } => {
                self.submitters.remove(&job);
            }
            Fact::NodeJoined { node, ref owners } => {
                let joined = Connected {
                    owners: owners.clone(),
                    running: HashSet::new(),
                };
                self.connected.insert(node, joined);
            }
            Fact::NodeLeft { node } => {
                let left = self.connected.remove(&node);
                for nonce in left.into_iter().flat_map(|left| left.running) {
                    self.free_seat(nonce);
                }
            }
            Fact::BannedUntil { node, until } => {
                self.banned_until.insert(node, until);
            }
            Fact::Assigned(seat) => {
                let assigned = self.assign(seat);
                assigned.map_err(|reason| Violation { seat, reason })?;
            }
            Fact::Voted { node, nonce } => {
                self.stop_run(node, nonce);
            }
            Fact::Returned { node, nonce } => {
                if self.stop_run(node, nonce) {
                    self.free_seat(nonce);
                }
            }
            Fact::Settled { node, nonce } => {
                if self.seats.get(&nonce).is_some_and(|seat| seat.node == node) {
                    self.stop_run(node, nonce);
                    self.free_seat(nonce);
                }
            }
        }
        Ok(())
    }

    fn assign(&mut self, seat: Seat) -> Result<(), Reason> {
        let submitter = self.submitters.get(&seat.job).ok_or(Reason::NoJob)?;
        let node = self.connected.get_mut(&seat.node);
        let node = node.ok_or(Reason::NotConnected)?;
        let banned_until = self.banned_until.get(&seat.node);
        if banned_until.is_some_and(|until| *until > self.now) {
            return Err(Reason::Banned);
        }
        if node.owners.contains(submitter) {
            return Err(Reason::OwnJob);
        }
        if !self.held.insert((seat.node, seat.job, seat.task)) {
            return Err(Reason::SecondSeat);
        }
        if self.seats.insert(seat.nonce, seat).is_some() {
            return Err(Reason::SameNonce);
        }
        node.running.insert(seat.nonce);
        Ok(())
    }

    /// Returns whether the node was running that seat.
    fn stop_run(&mut self, node: NodeKey, nonce: SeatNonce) -> bool {
        let node = self.connected.get_mut(&node);
        node.is_some_and(|node| node.running.remove(&nonce))
    }

    fn free_seat(&mut self, nonce: SeatNonce) {
        if let Some(seat) = self.seats.remove(&nonce) {
            self.held.remove(&(seat.node, seat.job, seat.task));
        }
    }
}
