//! Saved tasks: the seats and votes that the next coordinator restores (DESIGN.md section 5,
//! Restart). Long tasks and lone votes are saved as they change, and all other tasks and checks when
//! the coordinator stops.
//!
//! Saving changes no decision, so it has no events or effects. A restored task begins in the
//! voting phase. Its tally then asks again for whatever it waited for: seats, output, referee.

use super::checks::OpenCheck;
use super::event::{Network, NodeId, SeatRef};
use super::jobs::{Job, Phase, Seat, SeatState, Seating, Task};
use super::seats::{Assignment, AssignmentState};
use super::votes::{CountedVote, Holder, Vote};
use super::{Scheduler, bug};
use crate::index::{JobIndex, TaskRef};
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, UnixMs};
use shared::volunteer::protocol::Capacity;
use shared::vote::cert::chosen_seats;
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::collections::{BTreeSet, HashMap};

/// An undecided task or a check on which a node runs or has voted. Later versions read it from the
/// database, so new fields need a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedTask {
    pub task: u32,
    attempt: u16,
    /// For each seat, the attempt that opened it. Empty seats are included.
    opened_in: Vec<u16>,
    /// The votes and runs. Several of them can have the same seat.
    pub seats: Vec<SavedSeat>,
    shadow_draw: Option<usize>,
    #[serde(default)]
    check: Option<OpenCheck>,
    /// Hash of the output, if it is in hand and has a majority: no further voter will bring it. The
    /// hub keeps its bytes, and clears this before a restore if it has lost them.
    #[serde(default)]
    pub output: Option<Digest>,
}

/// A seat, and its node as it was when it got the seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedSeat {
    pub seat: SeatRef,
    /// Before a restore, the hub replaces this by a connection of the new scheduler.
    pub node: NodeId,
    pub key: NodeKey,
    pub network: Network,
    engines: u8,
    machine: u8,
    proven: bool,
    state: SavedState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum SavedState {
    Running {
        given_at: UnixMs,
    },
    /// The node keeps the output until its vote is settled.
    Voted {
        outcome: Outcome,
        signature: Signature,
        ran_ms: Option<u64>,
    },
    VotedAlone {
        outcome: Outcome,
        signature: Signature,
        ran_ms: Option<u64>,
    },
}

/// What shows cheaply that the seats of a task have changed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct SeatCounts {
    votes: usize,
    runs: usize,
}

/// Saved tasks of jobs that are not scheduled.
#[derive(Debug, Default)]
pub(super) struct Unscheduled {
    /// Restored when their job is added.
    to_restore: HashMap<JobId, Vec<SavedTask>>,
    /// Tasks of ended jobs that may still be saved.
    to_delete: Vec<(JobId, u32)>,
}

impl Scheduler {
    /// Has all seats and votes saved, as the coordinator is about to stop.
    pub fn save_all(&mut self) {
        for (_, job) in self.jobs.iter_mut() {
            for number in job.open_tasks() {
                if let Some(task) = job.task_mut(number)
                    && task.seat_counts() != SeatCounts::default()
                {
                    task.saved_as = Some(task.seat_counts());
                    job.unsaved.insert(number);
                }
            }
        }
    }

    /// The tasks that have changed since the last call. `None` means that the task has nothing
    /// to save any more. If a task is listed twice, its last entry counts.
    #[must_use]
    pub fn take_unsaved(&mut self) -> Vec<(JobId, u32, Option<SavedTask>)> {
        let mut changed = std::mem::take(&mut self.unscheduled.to_delete);
        for (_, job) in self.jobs.iter_mut() {
            while let Some(number) = job.unsaved.pop_first() {
                changed.push((job.id, number));
            }
        }
        let save = |(id, number): (JobId, u32)| {
            let job = self.jobs.by_id(id);
            (id, number, job.and_then(|job| self.save_task(job, number)))
        };
        changed.into_iter().map(save).collect()
    }

    /// Whether a vote on this nonce can still count or earn credit.
    pub fn knows_assignment(&self, nonce: SeatNonce) -> bool {
        self.assignments.get(nonce).is_some()
    }

    /// Which tasks a node takes, if it has said so.
    pub fn capacity(&self, node: NodeId) -> Option<Capacity> {
        self.roster.by_id(node)?.capacity
    }

    fn save_task(&self, job: &Job, number: u32) -> Option<SavedTask> {
        let task = job.task(number)?;
        let is_whole = job.needs.is_long() || task.saved_as.is_some();
        let mut seats: Vec<SavedSeat> = Vec::new();
        if is_whole || job.lone.tasks.contains_key(&number) {
            seats.extend(task.counted_votes().filter_map(|vote| self.save_vote(vote)));
        }
        if is_whole {
            seats.extend(task.runs().filter_map(|holder| self.save_run(holder)));
        }
        if seats.is_empty() || matches!(task.phase, Phase::Decided(_)) {
            return None;
        }

        Some(SavedTask {
            task: number,
            attempt: task.attempt,
            opened_in: task.seats.iter().map(|seat| seat.attempt).collect(),
            seats,
            shadow_draw: task.shadow_draw,
            check: task.check.as_deref().cloned(),
            output: task.output_of_majority(),
        })
    }

    fn save_run(&self, holder: &Holder) -> Option<SavedSeat> {
        let given_at = self.assignments.lease(holder.nonce)?.given_at;
        self.save_seat(holder, SavedState::Running { given_at })
    }

    fn save_vote(&self, vote: &CountedVote) -> Option<SavedSeat> {
        let CountedVote {
            outcome,
            signature,
            ran_ms,
            ..
        } = *vote;
        let state = if vote.is_lone {
            SavedState::VotedAlone {
                outcome,
                signature,
                ran_ms,
            }
        } else {
            SavedState::Voted {
                outcome,
                signature,
                ran_ms,
            }
        };
        self.save_seat(&vote.holder, state)
    }

    fn save_seat(&self, holder: &Holder, state: SavedState) -> Option<SavedSeat> {
        Some(SavedSeat {
            seat: self.assignments.get(holder.nonce)?.seat,
            node: holder.node,
            key: holder.key,
            network: holder.network,
            engines: holder.engines,
            machine: holder.machine,
            proven: holder.proven,
            state,
        })
    }

    pub(super) fn restore_later(&mut self, job: JobId, tasks: Vec<SavedTask>) {
        let waiting = self.unscheduled.to_restore.entry(job).or_default();
        waiting.extend(tasks);
    }

    /// Has all saved tasks of a job deleted. Call this before the job is removed.
    pub(super) fn delete_saved(&mut self, id: JobId) {
        let waiting = self.unscheduled.to_restore.remove(&id).unwrap_or_default();
        let mut numbers: BTreeSet<u32> = waiting.iter().map(|saved| saved.task).collect();
        if let Some(job) = self.jobs.by_id(id) {
            let is_saved = |number: &u32| {
                job.needs.is_long()
                    || job
                        .task(*number)
                        .is_some_and(|task| task.saved_as.is_some())
            };
            numbers.extend(job.open_tasks().into_iter().filter(is_saved));
            numbers.extend(job.lone.tasks.keys());
            numbers.extend(&job.unsaved);
        }
        let tasks = numbers.into_iter().map(|number| (id, number));
        self.unscheduled.to_delete.extend(tasks);
    }

    /// Opens the saved tasks of a job that was just added, before any of its seats is assigned.
    pub(super) fn restore_tasks(&mut self, job_at: JobIndex) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("tasks are restored without a job");
        };
        let Some(tasks) = self.unscheduled.to_restore.remove(&job.id) else {
            return;
        };
        // This also deletes those that cannot be restored.
        job.unsaved.extend(tasks.iter().map(|saved| saved.task));
        let mut opened = Vec::new();
        for saved in tasks {
            opened.extend(self.restore_task(job_at, saved));
        }

        // Disputes come first, because they hold back the other tasks of their voters.
        opened.sort_by_key(|number| {
            let task = self.jobs.task(job_at.task(*number));
            !task.is_some_and(Task::is_contested)
        });
        for number in opened {
            self.tally_votes(job_at.task(number));
        }
    }

    /// Returns the number of the task; `None` if it has no seat left, or is no longer in the state
    /// in which it was saved.
    fn restore_task(&mut self, job_at: JobIndex, mut saved: SavedTask) -> Option<u32> {
        // A vote counts without its node, but a running seat is free once its node has left.
        let is_kept = |seat: &SavedSeat| seat.has_vote() || self.roster.find(seat.node).is_some();
        saved.seats.retain(is_kept);
        let policy = &self.jobs.get(job_at)?.policy;
        saved
            .seats
            .retain(|seat| !self.has_left_group(&seat.key, policy));
        let job = self.jobs.get_mut(job_at)?;
        let task = saved.without_holders(job.trust)?;
        if task.check.is_some() {
            if !job.is_at_rest(saved.task) {
                return None;
            }
            job.insert_check(saved.task, task);
        } else if !job.open_restored(saved.task, task) {
            return None;
        }

        // Votes come first, so that they cancel no run.
        saved.seats.sort_by_key(|seat| !seat.has_vote());
        for seat in &saved.seats {
            self.restore_seat(job_at.task(saved.task), seat);
        }
        Some(saved.task)
    }

    fn restore_seat(&mut self, task_at: TaskRef, saved: &SavedSeat) -> Option<()> {
        let job = self.jobs.get_mut(task_at.job)?;
        let place = job
            .task_mut(task_at.number)?
            .seats
            .get_mut(usize::from(saved.seat.seat))?;
        let holder = saved.holder();
        let (outcome, signature, ran_ms) = match saved.state {
            SavedState::Running { given_at } => {
                let at = self.roster.find(saved.node)?;
                if let SeatState::Voted(_) = place.state {
                    place.late.push(holder);
                } else {
                    place.late = place.runs().copied().collect();
                    place.state = SeatState::Assigned(holder);
                }
                job.refile(task_at.number);
                self.begin_lease(at, saved.key, task_at.job, saved.seat, Some(given_at));
                return Some(());
            }
            SavedState::Voted {
                outcome,
                signature,
                ran_ms,
            }
            | SavedState::VotedAlone {
                outcome,
                signature,
                ran_ms,
            } => (outcome, signature, ran_ms),
        };
        let vote = Vote {
            outcome,
            signature,
            has_output: false,
            ran_ms,
        };
        self.assignments.insert(Assignment {
            seat: saved.seat,
            key: saved.key,
            job: task_at.job,
            state: AssignmentState::Voted,
        });
        if matches!(place.state, SeatState::Voted(_)) {
            self.cancel_runs(task_at, None, &[holder]);
            self.voted_late(saved.seat, vote.signed(saved.key, saved.seat), None);
            return Some(());
        }
        let counted = CountedVote {
            is_lone: saved.is_lone(),
            ..CountedVote::new(holder, vote)
        };
        place.state = SeatState::Voted(counted);
        job.note_vote(task_at.number, &counted);
        job.time_vote(self.now, self.roster.hash_of(&saved.key), ran_ms);
        self.reputations.count_unsettled(&saved.key, true);
        Some(())
    }

    /// Cancels a restored run whose seat has a vote already. Its own vote can then still dissent.
    /// Version 0.4.0 has saved its shadow seats like that.
    pub(super) fn cancel_if_outrun(&mut self, nonce: SeatNonce) {
        let Some(task_at) = self.assignments.get(nonce).map(Assignment::task_at) else {
            return;
        };
        let is_outrun = |seat: &Seat| {
            matches!(seat.state, SeatState::Voted(_)) && seat.runs().any(|run| run.nonce == nonce)
        };
        if self
            .jobs
            .task(task_at)
            .is_some_and(|task| task.seats.iter().any(is_outrun))
        {
            self.call_back_some(task_at, None, |holder| holder.nonce == nonce);
        }
    }
}

impl Task {
    /// Notes a change of a task that is saved because of a restart. Returns whether it must be
    /// saved again.
    pub(crate) fn update_saved(&mut self) -> bool {
        let Some(before) = self.saved_as else {
            return false;
        };
        let now = self.seat_counts();
        self.saved_as = Some(now);
        now != before
    }

    fn seat_counts(&self) -> SeatCounts {
        if matches!(self.phase, Phase::Decided(_)) {
            return SeatCounts::default();
        }
        SeatCounts {
            votes: self.counted_votes().count(),
            runs: self.runs().count(),
        }
    }

    fn output_of_majority(&self) -> Option<Digest> {
        let mut outcomes = self.counted_votes().map(|vote| vote.outcome);
        let outcome = outcomes.find(|outcome| {
            let agreeing = self.counted_votes().filter(|vote| vote.outcome == *outcome);
            agreeing.count() >= usize::from(majority(self.chosen))
        })?;
        let is_needed = self.check.is_none() && outcome.output_len > 0;
        (is_needed && self.has_output(&outcome)).then_some(outcome.output_sha256)
    }
}

impl SavedTask {
    /// The committed outcome, if the seats only check it.
    pub fn checked_outcome(&self) -> Option<Outcome> {
        self.check.as_ref().map(|check| check.sealed.outcome)
    }

    /// `None` if it has no seats, or seats that a task of this trust level cannot have.
    fn without_holders(&self, trust: u8) -> Option<Task> {
        let chosen = chosen_seats(trust, self.attempt)?;
        let is_opened = |saved: &SavedSeat| usize::from(saved.seat.seat) < self.opened_in.len();
        if self.seats.is_empty()
            || self.opened_in.len() > usize::from(chosen)
            || !self.seats.iter().all(is_opened)
        {
            return None;
        }
        let mut task = Task::new(chosen, Seating::Together);
        task.attempt = self.attempt;
        task.shadow_draw = self.shadow_draw;
        task.saved_as = Some(SeatCounts::default());
        if let Some(check) = &self.check {
            task.seating = Seating::ByLot;
            task.check = Some(Box::new(check.clone()));
        }
        if let Some(sha256) = self.output {
            task.output_arrived(sha256);
        }
        let empty = |attempt: &u16| Seat::new(*attempt, SeatState::Empty);
        task.seats = self.opened_in.iter().map(empty).collect();
        Some(task)
    }
}

impl SavedSeat {
    pub const fn has_vote(&self) -> bool {
        !matches!(self.state, SavedState::Running { .. })
    }

    const fn is_lone(&self) -> bool {
        matches!(self.state, SavedState::VotedAlone { .. })
    }

    const fn holder(&self) -> Holder {
        Holder {
            node: self.node,
            key: self.key,
            nonce: self.seat.nonce,
            network: self.network,
            engines: self.engines,
            machine: self.machine,
            proven: self.proven,
        }
    }
}
