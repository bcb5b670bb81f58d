//! Votes: in time, repeated, late or invalid.

mod counted;

pub(super) use counted::{CountedVote, Holder, SeatedVote};

use super::effect::{DoubleVote, NodeFact};
use super::event::{Network, NodeId, SeatRef};
use super::jobs::{SeatState, Task};
use super::seats::{AssignmentState, LateVote, ReturnReason, SettledVote};
use super::{Scheduler, bug};
use shared::ids::{NodeKey, SeatNonce, Signature};
use shared::volunteer::protocol::Settlement;
use shared::vote::cert::{Dissent, SeatVote};
use shared::vote::outcome::Outcome;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Vote {
    pub(super) outcome: Outcome,
    pub(super) signature: Signature,
    pub(super) has_output: bool,
    /// Time that the node spent on the task; `None` if the coordinator cannot tell.
    pub(super) ran_ms: Option<u64>,
}

impl Vote {
    const fn signed(self, node_key: NodeKey, seat: SeatRef) -> Dissent {
        let vote = SeatVote {
            node_key,
            attempt: seat.attempt,
            seat: seat.seat,
            nonce: seat.nonce,
            signature: self.signature,
        };
        Dissent {
            vote,
            outcome: self.outcome,
        }
    }
}

impl Scheduler {
    /// Whether the assignment still waits for its first vote.
    pub fn awaits_vote(&self, nonce: SeatNonce) -> bool {
        self.assignments.lease(nonce).is_some()
    }

    /// Whether an output sent with a vote on this assignment may still decide its task.
    pub fn awaits_output(&self, nonce: SeatNonce) -> bool {
        let Some(assignment) = self.assignments.get(nonce) else {
            return false;
        };
        match assignment.state {
            AssignmentState::Assigned(_) | AssignmentState::Voted => {
                let task = self.jobs.task(assignment.job, assignment.seat.task);
                // A lone first vote may wait for days, and the next voter sends the output too.
                let is_alone = self
                    .jobs
                    .get(assignment.job)
                    .is_some_and(|job| job.lone.are_collected);
                let waits = |task: &Task| is_alone && task.counted_votes().next().is_none();
                task.is_some_and(|task| task.is_undecided() && !waits(task))
            }
            AssignmentState::Cancelled(_) => false,
        }
    }

    pub(super) fn voted(&mut self, id: NodeId, nonce: SeatNonce, vote: Vote) {
        let Some(node) = self.roster.by_id(id) else {
            return; // it has left, and its seats are assigned to others
        };
        let (key, key_hash, network) = (node.key, node.key_hash, node.network);
        let Some(assignment) = self.assignments.get_mut(nonce) else {
            return match node.settled(nonce) {
                Some(&settled) => self.voted_after_settling(id, (key, network), settled, vote),
                None => self.tell_superseded((id, key, nonce), NodeFact::Superseded),
            };
        };
        if assignment.key != key {
            return self.tell_superseded((id, key, nonce), NodeFact::Replayed);
        }
        let (job_at, seat) = (assignment.job, assignment.seat);
        match &mut assignment.state {
            AssignmentState::Assigned(lease) => {
                let (node, is_timed) = (lease.node, lease.is_timed);
                assignment.state = AssignmentState::Voted;
                let begun = self.roster.returned(node, nonce, self.now);
                let ran_ms = begun
                    .filter(|_| is_timed)
                    .map(|begun| self.now.since(begun));
                self.voted_first((id, key, key_hash), (job_at, seat), Vote { ran_ms, ..vote });
            }
            AssignmentState::Voted => self.voted_again(id, (key, network), (job_at, seat), vote),
            AssignmentState::Cancelled(cancelled) => {
                let agrees = cancelled.verdict == Some(vote.outcome) && self.now <= cancelled.until;
                let (verdict, is_new) = (cancelled.verdict, cancelled.late.is_none());
                if cancelled.is_committed {
                    let late = LateVote {
                        node: id,
                        key,
                        nonce,
                        agrees,
                        credit: vote.outcome.fuel,
                        submitter: cancelled.submitter,
                    };
                    self.assignments.remove(nonce);
                    self.settle_late(late);
                } else {
                    // No voter is told a result before the commit.
                    cancelled.late.get_or_insert((id, agrees));
                }
                if is_new && !self.config.is_released() {
                    self.voted_late(seat, vote.signed(key, seat), verdict);
                }
            }
        }
    }

    fn voted_after_settling(
        &mut self,
        id: NodeId,
        (key, network): (NodeKey, Network),
        settled: SettledVote,
        vote: Vote,
    ) {
        let (seat, is_double) = (settled.seat, settled.outcome != vote.outcome);
        if is_double {
            self.record(
                key,
                double_vote(seat, (settled.outcome, settled.signature), vote),
            );
        } else {
            self.record(key, NodeFact::Replayed);
        }
        self.tell_result((id, key, seat.nonce), settled.settlement);
        if is_double {
            self.ban_double_voter((key, network), seat);
        }
    }

    fn ban_double_voter(&mut self, (key, network): (NodeKey, Network), seat: SeatRef) {
        if self.config.is_released() {
            self.ban_and_watch(&key, network);
        } else if !self.reputations.is_caught(&key, self.now) {
            self.ban(&key);
            self.catch(key, seat.job);
        }
    }

    fn voted_first(
        &mut self,
        (id, key, key_hash): (NodeId, NodeKey, u64),
        (job_at, seat): (usize, SeatRef),
        vote: Vote,
    ) {
        self.reputations.count_unsettled(&key, true);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a vote is counted whose job is gone");
        };
        job.leavers.voted(key_hash);
        if let Some(ms) = vote.ran_ms {
            job.lots.add_run(ms.min(job.wall_ms.into()));
        }
        job.seat_returned(&self.roster, id);
        if seat.is_shadow {
            self.shadow_voted(job_at, seat.task, vote);
            if !self.config.is_released() {
                self.tally_votes(job_at, seat.task);
            }
        } else {
            self.count(job_at, seat, vote);
        }
    }

    /// The node repeats a vote that waits for the verdict, or has signed a second, different one.
    fn voted_again(
        &mut self,
        id: NodeId,
        (key, network): (NodeKey, Network),
        (job_at, seat): (usize, SeatRef),
        vote: Vote,
    ) {
        let task = self.jobs.task_mut(job_at, seat.task);
        let Some(counted) = task.and_then(|task| task.counted_mut(&seat)) else {
            return bug("a vote is counted that no seat has");
        };
        if counted.outcome != vote.outcome {
            let first = (counted.outcome, counted.signature);
            self.record(key, double_vote(seat, first, vote));
            self.ban_double_voter((key, network), seat);
            return;
        }
        // The output can now be requested over this connection.
        counted.holder.node = id;
        if vote.has_output {
            self.output_arrived(seat.job, seat.task, vote.outcome.output_sha256);
        } else {
            self.ask_absent_voter(job_at, seat.task);
        }
    }

    /// Takes the seat back after an invalid vote. If the node does not hold the seat, only records
    /// the vote.
    pub(super) fn invalid_vote(&mut self, id: NodeId, nonce: SeatNonce) {
        if self.is_assigned_to(nonce, id) {
            self.take_back(nonce, ReturnReason::Invalid);
        } else if let Some(node) = self.roster.by_id(id) {
            self.record(node.key, NodeFact::Invalid);
        }
    }

    /// Puts a vote into its seat and tallies the task.
    fn count(&mut self, job_at: usize, seat: SeatRef, vote: Vote) {
        let number = seat.task;
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a seat votes without a job");
        };
        let is_lone = job.gets_lone_vote(number);
        let place = job.task_mut(number).and_then(|task| {
            task.had_lone_vote |= is_lone;
            task.seats.get_mut(usize::from(seat.seat))
        });
        let Some(place) = place else {
            return bug("a seat votes that does not exist");
        };
        let SeatState::Assigned(holder) = place.state else {
            return bug("a seat votes that is not assigned");
        };
        place.state = SeatState::Voted(CountedVote {
            is_lone,
            ..CountedVote::new(holder, vote)
        });
        job.refile(number);
        if is_lone {
            self.limit_lone_votes();
        }
        self.tally_votes(job_at, number);
    }

    fn tell_superseded(&mut self, vote: (NodeId, NodeKey, SeatNonce), fact: NodeFact) {
        self.tell_result(vote, Settlement::Superseded);
        self.record(vote.1, fact);
    }
}

fn double_vote(seat: SeatRef, first: (Outcome, Signature), vote: Vote) -> NodeFact {
    NodeFact::DoubleVote(Box::new(DoubleVote {
        seat,
        first,
        second: (vote.outcome, vote.signature),
    }))
}
