//! Large outputs: fetched after the tally, from one agreeing voter after another (TRUST.md section
//! 5).
//!
//! A voter that is away gets time to return. Its vote is void only if it does not.

use crate::effect::Effect;
use crate::event::NodeId;
use crate::jobs::{OutputWait, Phase, SeatState, Task};
use crate::nodes::Roster;
use crate::votes::CountedVote;
use shared::ids::{JobId, UnixMs};
use std::collections::VecDeque;

/// Open requests, by deadline.
#[derive(Debug, Default)]
pub(crate) struct OutputRequests(VecDeque<OutputRequest>);

#[derive(Debug, Clone, Copy)]
pub(super) struct OutputRequest {
    until: UnixMs,
    pub(super) job: JobId,
    pub(super) task: u32,
    /// The seat and the node that were asked; `None` while all voters that are left are away.
    seat: Option<(usize, NodeId)>,
}

/// Whether a node had the full time to send the output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum HadItsTime {
    Yes,
    /// It left.
    No,
}

/// Result of the search for a voter that can deliver an output.
#[derive(Debug)]
pub(super) enum Search {
    /// Ask this voter: an [`Effect::NeedOutput`].
    Ask(Effect),
    /// Only voters that are away are left. Wait for them.
    Wait,
    /// No voter is left.
    GiveUp(OutputWait),
}

/// Where a task's output can come from next.
enum Next {
    Voter(usize, NodeId),
    /// Only voters that are away are left.
    Absent,
    Nobody,
}

impl OutputRequests {
    /// Looks for the next voter of a task that waits for its output. `wait_ms` is how long a voter
    /// has to deliver.
    pub(super) fn search(
        &mut self,
        now: UnixMs,
        wait_ms: u64,
        job: JobId,
        number: u32,
        task: &mut Task,
        roster: &Roster,
    ) -> Search {
        let Phase::Output(mut wait) = task.phase else {
            return Search::Wait;
        };
        let asked = match task.next_to_ask(&wait, roster) {
            Next::Voter(seat, node) => Some((seat, node)),
            Next::Absent if now < wait.patient_until => None,
            Next::Absent | Next::Nobody => return Search::GiveUp(wait),
        };
        let until = now.plus(wait_ms);
        wait.asking = asked.map(|(seat, _)| seat);
        wait.until = until;
        task.phase = Phase::Output(wait);
        let at = self.0.partition_point(|other| other.until <= until);
        self.0.insert(
            at,
            OutputRequest {
                until,
                job,
                task: number,
                seat: asked,
            },
        );
        match asked {
            Some((_, node)) => Search::Ask(Effect::NeedOutput {
                node,
                job,
                task: number,
                sha256: wait.outcome.output_sha256,
                len: wait.outcome.output_len,
            }),
            None => Search::Wait,
        }
    }

    /// The next request that has timed out.
    pub(super) fn next_expired(&mut self, now: UnixMs) -> Option<OutputRequest> {
        if self.0.front()?.until > now {
            return None;
        }
        self.0.pop_front()
    }

    /// Removes and returns the requests to a node that left.
    pub(super) fn take_of(&mut self, node: NodeId) -> Vec<OutputRequest> {
        let is_gone = |asked: &OutputRequest| asked.seat.is_some_and(|(_, asked)| asked == node);
        let gone = self.0.iter().copied().filter(is_gone).collect();
        self.0.retain(|asked| !is_gone(asked));
        gone
    }
}

impl Task {
    /// The next agreeing voter that has not been asked.
    fn next_to_ask(&self, wait: &OutputWait, roster: &Roster) -> Next {
        let mut next = Next::Nobody;
        for (at, seat) in self.seats.iter().enumerate() {
            if let SeatState::Voted(counted) = &seat.state
                && wait.asked & (1 << at) == 0
                && counted.outcome == wait.outcome
            {
                let node = counted.holder.node;
                if roster.find(node).is_some() {
                    return Next::Voter(at, node);
                }
                next = Next::Absent;
            }
        }
        next
    }

    /// Whether the task waits for an output and no connected voter is asked for it.
    pub(super) const fn awaits_absent_voter(&self) -> bool {
        matches!(&self.phase, Phase::Output(wait) if wait.asking.is_none())
    }

    /// Ends a request without the output. Returns false if it is outdated.
    pub(super) fn end_request(
        &mut self,
        now: UnixMs,
        request: &OutputRequest,
        had_its_time: HadItsTime,
    ) -> bool {
        let Phase::Output(wait) = &mut self.phase else {
            return false;
        };
        if wait.until != request.until || wait.asking != request.seat.map(|(seat, _)| seat) {
            return false; // another voter has been asked since
        }
        // A node that left while it was asked may be asked again when it returns, a limited number
        // of times.
        if let Some(seat) = wait.asking
            && (had_its_time == HadItsTime::Yes || now >= wait.patient_until)
        {
            wait.asked |= 1 << seat;
        }
        true
    }

    /// Removes the votes for an output that no voter delivered. Returns them, and whether each
    /// voter was asked.
    pub(super) fn void_undelivered(&mut self, wait: &OutputWait) -> Vec<(CountedVote, bool)> {
        let mut voided = Vec::new();
        for at in 0..self.seats.len() {
            if let Some(SeatState::Voted(counted)) = self.seats.get(at).map(|seat| &seat.state)
                && counted.outcome == wait.outcome
            {
                let (counted, was_asked) = (*counted, wait.asked & (1 << at) != 0);
                voided.push((counted, was_asked));
                self.vacate(at);
                if was_asked {
                    self.count_unable(&counted.holder.key);
                }
            }
        }
        self.phase = Phase::Voting;
        voided
    }
}
