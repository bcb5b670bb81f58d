//! One open task: its seats, the nodes that hold them, and how far its verdict is.

use super::pool::{PoolPlace, Wants};
use crate::bug;
use crate::checks::OpenCheck;
use crate::disputes::Answer;
use crate::event::SeatRef;
use crate::saved::SeatCounts;
use crate::seal_order::FirstVote;
use crate::seats::Former;
use crate::votes::{CountedVote, Holder, SeatedVote};
use shared::ids::{Digest, NodeKey, SeatNonce, UnixMs};
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use smallvec::SmallVec;

/// The fields that every vote reads come first, so that they share cache lines.
#[derive(Debug, Default)]
#[repr(C)]
pub(crate) struct Task {
    pub(crate) seats: SmallVec<Seat, 2>,
    /// From 1.
    pub(crate) attempt: u16,
    /// Number of seats in this attempt. `seats` has at most this many, and a seat's number is its
    /// index there.
    pub(crate) chosen: u8,
    pub(crate) seating: Seating,
    /// Whether the rules on networks and newcomers are off, because no connected node could take it
    /// otherwise.
    pub(crate) is_relaxed: bool,
    /// Whether one of its votes is or was a lone one.
    pub(crate) had_lone_vote: bool,
    /// Whether the job counts it as running.
    pub(crate) counted_running: bool,
    /// How many of its runs the job has counted.
    pub(crate) counted_assigned: usize,
    /// How many of its seats the job counts as waiting for their nodes.
    pub(crate) counted_drawn: usize,
    /// Kept up to date by [`super::job::Job::refile`].
    pub(crate) place: TaskQueue,
    /// `Some` if the task is committed, and its seats only check that result.
    pub(crate) check: Option<Box<OpenCheck>>,
    /// The last result of the referee.
    pub(crate) answer: Option<Box<Answer>>,
    pub(crate) phase: Phase,
    /// `None` unless its other seats are drawn.
    pub(crate) first_vote: Option<FirstVote>,
    pub(crate) former: Former,
    /// Votes that were removed because of a ban or a ruling.
    pub(crate) struck: Vec<SeatedVote>,
    /// Hashes of the outputs whose bytes are in hand.
    outputs: SmallVec<Digest, 1>,
    /// Number of different nodes that could not run it.
    unable: u8,
    /// Those of them on which it passed its wall-clock limit.
    pub(crate) timed_out: Vec<NodeKey>,
    /// When a node first failed to fetch the program or input.
    pub(crate) unfetched_since: Option<UnixMs>,
    /// The random number below 1000 that decides whether it gets an extra seat.
    pub(crate) shadow_draw: Option<usize>,
    /// Whether the referee could not run it.
    pub(crate) is_beyond_referee: bool,
    /// Assignments that were cancelled at the verdict.
    pub(crate) cancelled: Vec<SeatNonce>,
    /// `Some` if it was saved at a stop or restored. It is then saved again when this changes.
    pub(crate) saved_as: Option<SeatCounts>,
}

/// How the next seats of a task find their nodes (TRUST.md section 3).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Seating {
    /// Free nodes take all seats of a majority at once.
    Together,
    /// A free node takes one seat. The others wait for its vote.
    #[default]
    First,
    /// They are drawn among all nodes, busy or not.
    ByLot,
}

/// Where a task with seats to assign waits for nodes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum TaskQueue {
    /// It has no seat to assign.
    #[default]
    Nowhere,
    /// At this position in the job's pool.
    Pool(PoolPlace),
    /// No connected node may take it.
    Stuck,
}

#[derive(Debug)]
pub(crate) struct Seat {
    /// The attempt that opened it.
    pub(crate) attempt: u16,
    pub(crate) state: SeatState,
    /// Earlier holders that are late but still running. The first vote takes the seat.
    pub(crate) late: Vec<Holder>,
}

impl Seat {
    pub(crate) const fn new(attempt: u16, state: SeatState) -> Self {
        Self {
            attempt,
            state,
            late: Vec::new(),
        }
    }

    /// Whether this assignment holds the seat, and is not late.
    pub(crate) fn is_run_by(&self, nonce: SeatNonce) -> bool {
        matches!(self.state, SeatState::Assigned(holder) if holder.nonce == nonce)
    }

    /// The nodes that are computing it, late or not.
    pub(crate) fn runs(&self) -> impl Iterator<Item = &Holder> {
        let current = match &self.state {
            SeatState::Assigned(holder) => Some(holder),
            _ => None,
        };
        self.late.iter().chain(current)
    }

    /// Removes a run, and returns its node.
    pub(crate) fn take_run(&mut self, nonce: SeatNonce) -> Option<Holder> {
        let holder = *self.runs().find(|holder| holder.nonce == nonce)?;
        if self.is_run_by(nonce) {
            self.state = SeatState::Empty;
        }
        self.late.retain(|late| late.nonce != nonce);
        Some(holder)
    }
}

#[derive(Debug)]
pub(crate) enum SeatState {
    /// Neither held nor to be assigned.
    Empty,
    /// To be assigned.
    Wanted,
    /// The lot has chosen this node, which is busy. There is no nonce yet.
    Drawn(Holder),
    Assigned(Holder),
    Voted(CountedVote),
}

#[derive(Debug, Default)]
pub(crate) enum Phase {
    /// Votes are collected.
    #[default]
    Voting,
    /// An outcome has a majority. Its voters are asked for the bytes.
    Output(OutputWait),
    /// An outcome has a majority and its bytes are in hand. The task is held back, because some of
    /// these voters are in a dispute, or have earlier votes that wait for confirmation.
    Held,
    /// Further votes would not help. The task waits for the referee.
    Disputed,
    /// Decided but not committed; `None` if the task failed.
    Decided(Option<Outcome>),
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct OutputWait {
    pub(crate) outcome: Outcome,
    /// The seat that is asked now; `None` while all voters that are left are away.
    pub(crate) asking: Option<usize>,
    /// Seats that had the full time to deliver, one bit each.
    pub(crate) asked: u16,
    pub(crate) until: UnixMs,
    /// Voters that are away may return until then.
    pub(crate) patient_until: UnixMs,
}

impl Task {
    pub(crate) fn new(chosen: u8, seating: Seating) -> Self {
        let mut task = Self {
            attempt: 1,
            chosen,
            seating,
            ..Self::default()
        };
        task.want(match seating {
            Seating::Together => majority(chosen),
            Seating::First => 1,
            Seating::ByLot => 0,
        });
        task
    }

    /// Opens or closes seats so that `more` votes are on their way. Seats that are already assigned
    /// stay assigned. Returns the number of new seats.
    pub(crate) fn want(&mut self, more: u8) -> u8 {
        let mut underway = self.underway();
        for seat in &mut self.seats {
            if underway > more && matches!(seat.state, SeatState::Wanted) {
                seat.state = SeatState::Empty;
                underway -= 1;
            }
        }
        // A late run must share its seat with its replacement, or the two could confirm each other.
        while underway < more
            && let Some(seat) = self
                .seats
                .iter_mut()
                .filter(|seat| matches!(seat.state, SeatState::Empty))
                .min_by_key(|seat| seat.late.is_empty())
        {
            seat.state = SeatState::Wanted;
            underway += 1;
        }
        let mut opened = 0;
        while underway < more && self.seats.len() < usize::from(self.chosen) {
            self.seats.push(Seat::new(self.attempt, SeatState::Wanted));
            underway += 1;
            opened += 1;
        }
        opened
    }

    pub(crate) fn answer(&self) -> Option<Answer> {
        self.answer.as_deref().copied()
    }

    /// Number of votes that are on their way, and not late.
    pub(crate) fn underway(&self) -> u8 {
        let is_underway =
            |seat: &Seat| !matches!(seat.state, SeatState::Empty | SeatState::Voted(_));
        self.seats
            .iter()
            .map(|seat| u8::from(is_underway(seat)))
            .sum()
    }

    /// Number of seats that wait for their nodes.
    pub(crate) fn drawn(&self) -> usize {
        let is_drawn = |seat: &&Seat| matches!(seat.state, SeatState::Drawn(_));
        self.seats.iter().filter(is_drawn).count()
    }

    /// Index of the first seat that is to be assigned.
    pub(crate) fn wanted(&self) -> Option<usize> {
        if !matches!(self.phase, Phase::Voting) {
            return None;
        }
        let is_wanted = |seat: &Seat| matches!(seat.state, SeatState::Wanted);
        self.seats.iter().position(is_wanted)
    }

    /// Number of seats that have a vote, or a node that is not late.
    pub(crate) fn taken_seats(&self) -> usize {
        let is_taken = |seat: &&Seat| !matches!(seat.state, SeatState::Empty | SeatState::Wanted);
        self.seats.iter().filter(is_taken).count()
    }

    /// Frees the seat of a run that is late. The run goes on.
    pub(crate) fn mark_late(&mut self, nonce: SeatNonce) {
        for seat in &mut self.seats {
            if let Some(holder) = seat.take_run(nonce) {
                seat.late.push(holder);
            }
        }
    }

    /// Whether it is a check of a result that lacks no vote.
    pub(crate) fn is_round_check(&self) -> bool {
        self.check.as_ref().is_some_and(|check| check.missing == 0)
    }

    /// Whether its votes differ from each other, or from the result that they check.
    pub(crate) fn is_contested(&self) -> bool {
        let mut outcomes = self.counted_votes().map(|counted| &counted.outcome);
        let checked = self.check.as_ref().map(|check| &check.sealed.outcome);
        let first = checked.or_else(|| outcomes.next());
        outcomes.any(|outcome| Some(outcome) != first)
    }

    /// Which nodes it may still take, where newcomers must not be a majority.
    pub(crate) fn wants(&self) -> Wants {
        match self.seating {
            Seating::ByLot => Wants::Anyone,
            Seating::First if self.is_relaxed => Wants::Anyone,
            Seating::Together if self.has_room_for_newcomer() => Wants::Anyone,
            Seating::Together | Seating::First => Wants::Proven,
        }
    }

    /// Whether newcomers would still be no majority with one more.
    pub(crate) fn has_room_for_newcomer(&self) -> bool {
        let newcomers = self.holders().filter(|holder| !holder.proven).count();
        newcomers + 1 < usize::from(majority(self.chosen))
    }

    /// Number of seats that are to be assigned.
    pub(crate) fn to_assign(&self) -> usize {
        let is_wanted = |seat: &&Seat| matches!(seat.state, SeatState::Wanted);
        self.seats.iter().filter(is_wanted).count()
    }

    /// Whether its votes are for a verdict that it does not have yet.
    pub(crate) const fn is_undecided(&self) -> bool {
        self.check.is_none() && !matches!(self.phase, Phase::Decided(_))
    }

    /// Whether a node holds a seat or has voted.
    pub(crate) fn is_running(&self) -> bool {
        !matches!(self.phase, Phase::Decided(_)) && self.holders().next().is_some()
    }

    /// The nodes that are computing it.
    pub(crate) fn runs(&self) -> impl Iterator<Item = &Holder> {
        self.seats.iter().flat_map(Seat::runs)
    }

    pub(crate) fn counted_votes(&self) -> impl Iterator<Item = &CountedVote> + Clone {
        self.seats.iter().filter_map(|seat| match &seat.state {
            SeatState::Voted(counted) => Some(counted),
            _ => None,
        })
    }

    /// Nodes that were drawn for a seat, run one or have voted.
    pub(crate) fn holders(&self) -> impl Iterator<Item = &Holder> {
        self.seats.iter().flat_map(|seat| {
            let current = match &seat.state {
                SeatState::Voted(counted) => Some(&counted.holder),
                SeatState::Drawn(holder) | SeatState::Assigned(holder) => Some(holder),
                SeatState::Empty | SeatState::Wanted => None,
            };
            current.into_iter().chain(&seat.late)
        })
    }

    pub(crate) fn counted_mut(&mut self, seat: &SeatRef) -> Option<&mut CountedVote> {
        match &mut self.seats.get_mut(usize::from(seat.seat))?.state {
            SeatState::Voted(counted) => Some(counted),
            _ => None,
        }
    }

    pub(crate) fn is_held_by(&self, key: &NodeKey) -> bool {
        self.holders().any(|holder| holder.key == *key)
    }

    /// Empties a seat. `former` says whether its node may have another.
    pub(crate) fn vacate(&mut self, seat: usize) {
        let Some(seat) = self.seats.get_mut(seat) else {
            return bug("a seat is emptied that the task does not have");
        };
        seat.state = SeatState::Empty;
    }

    /// Records that a node could not run it. Each node counts once.
    pub(crate) fn count_unable(&mut self, key: &NodeKey) {
        if self.former.count_unable(key) {
            self.unable = self.unable.saturating_add(1);
        }
    }

    /// Records that it passed its wall-clock limit on a node. Each node counts once.
    pub(crate) fn count_timeout(&mut self, key: NodeKey) {
        if !self.timed_out.contains(&key) {
            self.timed_out.push(key);
        }
    }

    /// Whether it passed its wall-clock limit on as many nodes as a majority has.
    pub(crate) fn has_timed_out(&self) -> bool {
        self.timed_out.len() >= usize::from(majority(self.chosen))
    }

    /// Whether so many nodes could not run it that it fails. `trust` is that of its job.
    pub(crate) const fn is_beyond_nodes(&self, trust: u8) -> bool {
        self.unable >= trust.saturating_mul(2)
    }

    /// Records that an output's bytes are in hand. Only outputs that were requested arrive, so
    /// there are few.
    pub(crate) fn output_arrived(&mut self, sha256: Digest) {
        if !self.outputs.contains(&sha256) {
            self.outputs.push(sha256);
        }
    }

    /// Whether the bytes of an outcome that a node voted for are in hand.
    pub(crate) fn has_output(&self, outcome: &Outcome) -> bool {
        outcome.output_len == 0
            || self.outputs.contains(&outcome.output_sha256)
            || self
                .counted_votes()
                .any(|counted| counted.has_output && counted.outcome == *outcome)
    }
}
