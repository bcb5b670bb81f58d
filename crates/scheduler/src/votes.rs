//! Votes: in time, repeated, late or invalid.

mod counted;

pub(super) use counted::{CountedVote, Holder, SeatedVote};

use super::effect::{DoubleVote, NodeFact};
use super::event::{NodeId, SeatRef};
use super::jobs::{SeatState, Task};
use super::nodes::Node;
use super::seats::{AssignmentState, LateVote, ReturnReason, SettledVote};
use super::{Scheduler, bug};
use crate::index::TaskRef;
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
    pub(super) const fn signed(self, node_key: NodeKey, seat: SeatRef) -> Dissent {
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
                let task = self.jobs.task(assignment.task_at());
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

    /// The seat of this key's vote, if that is counted and waits for its verdict.
    pub fn waiting_vote(&self, key: &NodeKey, nonce: SeatNonce) -> Option<SeatRef> {
        let assignment = self.assignments.get(nonce)?;
        let is_waiting = matches!(assignment.state, AssignmentState::Voted);
        (is_waiting && assignment.key == *key).then_some(assignment.seat)
    }

    /// Has the results of a node's earlier votes sent to its new connection.
    pub(super) fn voter_returned(&mut self, node: NodeId, votes: &[SeatNonce]) {
        let Some(key) = self.roster.by_id(node).map(|node| node.key) else {
            return; // it has left again
        };
        for nonce in votes {
            if let Some(seat) = self.waiting_vote(&key, *nonce)
                && let Some(job_at) = self.jobs.find(seat.job)
                && let Some(task) = self.jobs.task_mut(job_at.task(seat.task))
                && let Some(counted) = task.counted_mut(&seat)
            {
                counted.holder.node = node;
            }
        }
    }

    pub(super) fn voted(&mut self, id: NodeId, nonce: SeatNonce, vote: Vote) {
        self.cancel_if_outrun(nonce);
        let Some(node) = self.roster.by_id(id) else {
            return; // it has left, and its seats are assigned to others
        };
        let Node { key, key_hash, .. } = *node;
        let Some(assignment) = self.assignments.get_mut(nonce) else {
            return match node.settled(nonce) {
                Some(&settled) => self.voted_after_settling(id, key, settled, vote),
                None => self.tell_superseded(id, key, nonce, NodeFact::Superseded),
            };
        };
        if assignment.key != key {
            return self.tell_superseded(id, key, nonce, NodeFact::Replayed);
        }
        let task_at = assignment.task_at();
        let seat = assignment.seat;
        match &mut assignment.state {
            AssignmentState::Assigned(lease) => {
                let lease = *lease;
                assignment.state = AssignmentState::Voted;
                let is_proven = self.roster.get(lease.node).is_some_and(|node| node.proven);
                let begun = self.roster.returned(lease.node, nonce, self.now);
                let ran_ms = match begun {
                    Some(begun) if lease.is_timed => Some(self.now.since(begun)),
                    _ => None,
                };
                self.reputations.count_unsettled(&key, true);
                if let Some(job) = self.jobs.get_mut(task_at.job) {
                    job.leavers.voted(key_hash);
                    job.time_vote(self.now, key_hash, ran_ms);
                    job.clock.note_vote(self.now, is_proven);
                }
                self.count(task_at, seat, Vote { ran_ms, ..vote });
            }
            AssignmentState::Voted => self.voted_again(id, key, task_at, seat, vote),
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
                if is_new {
                    self.voted_late(seat, vote.signed(key, seat), verdict);
                }
            }
        }
    }

    fn voted_after_settling(&mut self, id: NodeId, key: NodeKey, settled: SettledVote, vote: Vote) {
        let (seat, is_double) = (settled.seat, settled.outcome != vote.outcome);
        if is_double {
            self.record(
                key,
                double_vote(seat, (settled.outcome, settled.signature), vote),
            );
        } else {
            self.record(key, NodeFact::Replayed);
        }
        self.tell_result(id, key, seat.nonce, settled.settlement);
        if is_double {
            self.ban_double_voter(key, seat);
        }
    }

    fn ban_double_voter(&mut self, key: NodeKey, seat: SeatRef) {
        if !self.reputations.is_caught(&key, self.now) {
            self.ban(&key);
            self.catch(key, seat.job);
        }
    }

    /// The node repeats a vote that waits for the verdict, or has signed a second, different one.
    fn voted_again(
        &mut self,
        id: NodeId,
        key: NodeKey,
        task_at: TaskRef,
        seat: SeatRef,
        vote: Vote,
    ) {
        let task = self.jobs.task_mut(task_at);
        let Some(counted) = task.and_then(|task| task.counted_mut(&seat)) else {
            return bug("a vote is counted that no seat has");
        };
        if counted.outcome != vote.outcome {
            let first = (counted.outcome, counted.signature);
            self.record(key, double_vote(seat, first, vote));
            self.ban_double_voter(key, seat);
            return;
        }
        // The output can now be requested over this connection.
        counted.holder.node = id;
        if vote.has_output {
            self.output_arrived(seat.job, seat.task, vote.outcome.output_sha256);
        } else {
            self.ask_absent_voter(task_at);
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

    /// Puts a vote into its seat, cancels the other runs of that seat, and tallies the task.
    fn count(&mut self, task_at: TaskRef, seat: SeatRef, vote: Vote) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("a seat votes without a job");
        };
        let is_lone = job.gets_lone_vote(task_at.number);
        let Some(place) = job
            .task_mut(task_at.number)
            .and_then(|task| task.seats.get_mut(usize::from(seat.seat)))
        else {
            return bug("a seat votes that does not exist");
        };
        let Some(holder) = place.take_run(seat.nonce) else {
            return bug("a seat votes that is not assigned");
        };
        let counted = CountedVote {
            is_lone,
            ..CountedVote::new(holder, vote)
        };
        let outrun = match std::mem::replace(&mut place.state, SeatState::Voted(counted)) {
            SeatState::Assigned(other) => Some(other),
            _ => None,
        };
        let mut losers = std::mem::take(&mut place.late);
        losers.extend(outrun);
        job.note_vote(task_at.number, &counted);
        // An outrun checker can still contradict the certificate after the check has ended.
        let check = job
            .task(task_at.number)
            .and_then(|task| task.check.as_ref());
        let verdict = check.map(|check| check.sealed.outcome);
        self.cancel_runs(task_at, verdict, &losers);
        if is_lone {
            self.limit_lone_votes();
        }
        self.tally_votes(task_at);
    }

    fn tell_superseded(&mut self, node: NodeId, key: NodeKey, nonce: SeatNonce, fact: NodeFact) {
        self.tell_result(node, key, nonce, Settlement::Superseded);
        self.record(key, fact);
    }
}

fn double_vote(seat: SeatRef, first: (Outcome, Signature), vote: Vote) -> NodeFact {
    NodeFact::DoubleVote(Box::new(DoubleVote {
        seat,
        first,
        second: (vote.outcome, vote.signature),
    }))
}
