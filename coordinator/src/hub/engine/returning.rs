//! Votes that a node repeats on a new connection, after a restart or a break in its network. Those
//! that still wait for their verdict move to that connection. For the others, the node learns the
//! result that it has missed.

use super::{Engine, Outgoing};
use crate::hub::connection::AssignedSeat;
use crate::hub::job_context::Seat;
use scheduler::{Event, NodeId};
use shared::ids::{NodeKey, SeatNonce};
use shared::volunteer::protocol::Settlement;
use std::collections::{HashMap, VecDeque};
use tokio::sync::oneshot;

/// Results that are kept for nodes that are away, at about 100 bytes each. If one is forgotten, its
/// credit stays, but the node is told that its vote came too late.
const MAX_MISSED: usize = 65_536;

/// A connection asks about votes that it has not assigned.
pub(in crate::hub) struct RepeatedVotes {
    pub(in crate::hub) node: NodeId,
    pub(in crate::hub) key: NodeKey,
    pub(in crate::hub) nonces: Vec<SeatNonce>,
    /// Gets those that are known.
    pub(in crate::hub) answer: oneshot::Sender<HashMap<SeatNonce, EarlierVote>>,
}

/// What has become of a vote from an earlier connection.
pub(in crate::hub) enum EarlierVote {
    /// It is counted. Its result will come on the new connection.
    Waiting(AssignedSeat),
    Settled(Settlement),
}

/// Results of votes that may not have reached their nodes.
#[derive(Default)]
pub(super) struct MissedResults {
    by_vote: HashMap<(NodeKey, SeatNonce), Settlement>,
    oldest_first: VecDeque<(NodeKey, SeatNonce)>,
}

impl MissedResults {
    fn keep(&mut self, key: NodeKey, nonce: SeatNonce, settlement: Settlement) {
        self.by_vote.insert((key, nonce), settlement);
        self.oldest_first.push_back((key, nonce));
        if self.oldest_first.len() > MAX_MISSED
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.by_vote.remove(&oldest);
        }
    }
}

impl Engine {
    /// Tells a node the result of its vote, and keeps the result if the node may not be listening.
    pub(super) fn settle(
        &mut self,
        node: NodeId,
        key: NodeKey,
        nonce: SeatNonce,
        settlement: Settlement,
    ) {
        let is_restored = self.restoring.without_log.remove(&nonce);
        if is_restored || !self.nodes.contains_key(&node) {
            self.missed.keep(key, nonce, settlement);
        }
        self.tell(node, Outgoing::Settled(nonce, settlement));
    }

    pub(super) fn on_repeated_votes(&mut self, repeated: RepeatedVotes) {
        if self.restoring.is_running() {
            return self.restoring.postponed.push(repeated);
        }
        let RepeatedVotes {
            node,
            key,
            nonces,
            answer,
        } = repeated;

        let mut known = HashMap::new();
        let mut votes = Vec::new();
        for nonce in nonces {
            if let Some(seat) = self.scheduler.waiting_vote(&key, nonce)
                && let Some(running) = self.jobs.get(&seat.job)
            {
                let job = running.context.clone();
                let seat = Seat::from(seat);
                known.insert(nonce, EarlierVote::Waiting(AssignedSeat { job, seat }));
                votes.push(nonce);
            } else if let Some(settlement) = self.missed.by_vote.remove(&(key, nonce)) {
                known.insert(nonce, EarlierVote::Settled(settlement));
            }
        }

        if !votes.is_empty() {
            self.event(Event::VoterReturned { node, votes });
        }
        // The connection may have ended.
        let _ = answer.send(known);
    }
}
