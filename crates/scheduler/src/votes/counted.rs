//! Counted votes with their voters, and how certificates list them.

use super::Vote;
use crate::effect::Accepted;
use crate::event::{Network, NodeId, SeatRef};
use crate::jobs::{SeatState, Seating, Task};
use crate::nodes::Node;
use shared::ids::{JobId, NodeKey, SeatNonce, Signature};
use shared::job::MAX_TRUST;
use shared::vote::cert::{Dissent, RefereeVote, Relaxed, SeatVote};
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use smallvec::SmallVec;

/// The node that holds a seat. `proven` is as of the time when the seat was assigned.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Holder {
    pub(crate) node: NodeId,
    pub(crate) key: NodeKey,
    pub(crate) nonce: SeatNonce,
    pub(crate) network: Network,
    pub(crate) engines: u8,
    pub(crate) machine: u8,
    pub(crate) proven: bool,
}

impl Holder {
    pub(crate) const fn new(node: &Node, nonce: SeatNonce) -> Self {
        Self {
            node: node.id,
            key: node.key,
            nonce,
            network: node.network,
            engines: node.engines,
            machine: node.machine,
            proven: node.proven,
        }
    }
}

/// A counted vote.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CountedVote {
    pub(crate) holder: Holder,
    pub(crate) outcome: Outcome,
    pub(crate) signature: Signature,
    pub(crate) has_output: bool,
    /// Whether it was cast while too few nodes were connected for a majority.
    pub(crate) is_lone: bool,
    /// Time that the node spent on the task; `None` if the coordinator cannot tell.
    pub(crate) ran_ms: Option<u64>,
}

impl CountedVote {
    const fn in_seat(&self, attempt: u16, seat: u8) -> Dissent {
        let vote = SeatVote {
            node_key: self.holder.key,
            attempt,
            seat,
            nonce: self.holder.nonce,
            signature: self.signature,
        };
        let outcome = self.outcome;
        Dissent { vote, outcome }
    }

    pub(crate) const fn new(holder: Holder, vote: Vote) -> Self {
        Self {
            holder,
            outcome: vote.outcome,
            signature: vote.signature,
            has_output: vote.has_output,
            is_lone: false,
            ran_ms: vote.ran_ms,
        }
    }
}

/// A counted vote and its seat.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeatedVote {
    pub(crate) seat: SeatRef,
    pub(crate) counted: CountedVote,
}

impl Task {
    /// The counted votes with their seats.
    pub(crate) fn casts(&self, job: JobId, task: u32) -> Vec<SeatedVote> {
        let seats = self.seats.iter().zip(0..);
        let casts = seats.filter_map(|(seat, number)| match &seat.state {
            SeatState::Voted(counted) => Some(SeatedVote {
                seat: SeatRef {
                    nonce: counted.holder.nonce,
                    job,
                    task,
                    attempt: seat.attempt,
                    seat: number,
                },
                counted: *counted,
            }),
            _ => None,
        });
        casts.collect()
    }

    /// Removes the votes that must not count, and returns them.
    pub(crate) fn strike_all(
        &mut self,
        job: JobId,
        number: u32,
        is_void: impl Fn(&CountedVote) -> bool,
    ) -> Vec<CountedVote> {
        if !self.counted_votes().any(&is_void) {
            return Vec::new();
        }
        let mut votes = self.casts(job, number);
        votes.retain(|vote| is_void(&vote.counted));
        for vote in &votes {
            self.vacate(usize::from(vote.seat.seat));
        }
        self.struck.extend(&votes);
        self.struck.truncate(MAX_TRUST.into());
        votes.iter().map(|vote| vote.counted).collect()
    }

    /// Which seat rules did not hold among the counted votes. 0x01: two of them, agreeing or not,
    /// come from one network. 0x02: unproven nodes alone are a majority for `outcome`.
    pub(crate) fn relaxed(&self, outcome: &Outcome) -> Relaxed {
        let mut networks: SmallVec<Network, 3> =
            self.counted_votes().map(|one| one.holder.network).collect();
        networks.sort_unstable();
        let counted = networks.len();
        networks.dedup();
        let unproven = self
            .counted_votes()
            .filter(|one| one.outcome == *outcome && !one.holder.proven)
            .count();
        let mut relaxed = Relaxed::NONE;
        if networks.len() < counted {
            relaxed = relaxed.with(Relaxed::NETWORK);
        }
        // The lot may fill all other seats with newcomers, as long as a proven node agrees.
        let is_vouched_for = self.seating == Seating::ByLot
            && self
                .counted_votes()
                .any(|one| one.outcome == *outcome && one.holder.proven);
        if unproven >= usize::from(majority(self.chosen)) && !is_vouched_for {
            relaxed = relaxed.with(Relaxed::UNPROVEN);
        }
        relaxed
    }

    /// The certificate for an outcome that has a majority, or that the `referee` has settled.
    pub(crate) fn accept(
        &self,
        job: JobId,
        task: u32,
        outcome: Outcome,
        referee: Option<RefereeVote>,
    ) -> Accepted {
        let (agree, dissent) = self.split(Some(&outcome));
        let relaxed = self.relaxed(&outcome);
        Accepted {
            job,
            task,
            attempt: self.attempt,
            chosen: self.chosen,
            relaxed: match referee {
                Some(_) => relaxed.with(Relaxed::REFEREE),
                None => relaxed,
            },
            outcome,
            agree,
            dissent,
            referee,
        }
    }

    /// Splits the counted votes into those for `outcome` and those against it, each sorted by node
    /// key.
    pub(crate) fn split(&self, outcome: Option<&Outcome>) -> (Vec<SeatVote>, Vec<Dissent>) {
        let (mut agree, mut dissent) = (Vec::new(), Vec::new());
        for (seat, number) in self.seats.iter().zip(0..) {
            if let SeatState::Voted(counted) = &seat.state {
                let cast = counted.in_seat(seat.attempt, number);
                if outcome == Some(&cast.outcome) {
                    agree.push(cast.vote);
                } else {
                    dissent.push(cast);
                }
            }
        }
        agree.sort_unstable_by_key(|vote| vote.node_key);
        dissent.sort_unstable_by_key(|one| one.vote.node_key);
        (agree, dissent)
    }
}
