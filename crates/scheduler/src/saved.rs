//! Saved tasks: the seats and votes of long tasks, and lone votes, which the next coordinator
//! restores (DESIGN.md section 5, Restart).
//!
//! Saving only reads the scheduler, so it has no events or effects. A restored task begins in the
//! voting phase. Its tally then asks again for whatever it waited for: seats, output, referee.

use super::event::{Network, NodeId, SeatRef};
use super::jobs::{Job, Seat, SeatState, Seating, Task};
use super::released::{Shadow, ShadowKind};
use super::seats::{Assignment, AssignmentState};
use super::votes::{CountedVote, Holder};
use super::{Scheduler, bug};
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, NodeKey, SeatNonce, Signature, UnixMs};
use shared::volunteer::protocol::Capacity;
use shared::vote::cert::chosen_seats;
use shared::vote::outcome::Outcome;
use std::collections::HashMap;

/// An undecided task on which a node runs or has voted. Later versions read it from the
/// database, so new fields need a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedTask {
    pub task: u32,
    attempt: u16,
    /// For each seat, the attempt that opened it. Empty seats are included.
    opened_in: Vec<u16>,
    /// The seats that are held or have voted, including the shadow seat.
    pub seats: Vec<SavedSeat>,
    shadow_draw: Option<usize>,
    shadow: Option<ShadowKind>,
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
    /// The output is not saved. The node keeps it until its vote is settled.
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

/// Saved tasks of jobs that are not scheduled.
#[derive(Debug, Default)]
pub(super) struct Unscheduled {
    /// Restored when their job is added.
    to_restore: HashMap<JobId, Vec<SavedTask>>,
    /// Tasks of ended jobs that may still be saved.
    to_delete: Vec<(JobId, u32)>,
}

impl Scheduler {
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
        let seats = task.states().filter_map(|state| self.save_seat(state));
        let is_unconfirmed = job.lone.tasks.contains_key(&number);
        let seats = seats.filter(|seat| job.needs.is_long() || (is_unconfirmed && seat.has_vote()));
        // A restored spare seat would count like one that was drawn in its turn.
        let seats: Vec<SavedSeat> = seats.filter(|seat| Some(seat.key) != task.spare).collect();
        if seats.is_empty() || !task.is_undecided() {
            return None;
        }
        Some(SavedTask {
            task: number,
            attempt: task.attempt,
            opened_in: task.seats.iter().map(|seat| seat.attempt).collect(),
            seats,
            shadow_draw: task.shadow_draw,
            shadow: task.shadow.as_ref().map(|shadow| shadow.kind),
        })
    }

    fn save_seat(&self, state: &SeatState) -> Option<SavedSeat> {
        let (holder, state) = match state {
            SeatState::Empty | SeatState::Wanted | SeatState::Drawn(_) => return None,
            SeatState::Assigned(holder) => {
                let given_at = self.assignments.lease(holder.nonce)?.given_at;
                (*holder, SavedState::Running { given_at })
            }
            SeatState::Voted(counted) => {
                let (outcome, signature, ran_ms) =
                    (counted.outcome, counted.signature, counted.ran_ms);
                let vote = if counted.is_lone {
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
                (counted.holder, vote)
            }
        };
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
        let mut numbers: Vec<u32> = waiting.iter().map(|saved| saved.task).collect();
        if let Some(job) = self.jobs.by_id(id) {
            if job.needs.is_long() {
                numbers.extend(job.open_tasks());
            }
            numbers.extend(job.lone.tasks.keys());
            numbers.extend(&job.unsaved);
        }
        let tasks = numbers.into_iter().map(|number| (id, number));
        self.unscheduled.to_delete.extend(tasks);
    }

    /// Opens the saved tasks of a job that was just added, before any of its seats is assigned.
    pub(super) fn restore_tasks(&mut self, job_at: usize) {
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
        for number in opened {
            self.tally_votes(job_at, number);
        }
    }

    /// Returns the number of the task; `None` if it is decided or has no seat left.
    fn restore_task(&mut self, job_at: usize, mut saved: SavedTask) -> Option<u32> {
        // A vote counts without its node, but a running seat is free once its node has left.
        let is_kept = |seat: &SavedSeat| seat.has_vote() || self.roster.find(seat.node).is_some();
        saved.seats.retain(is_kept);
        let policy = &self.jobs.get(job_at)?.policy;
        saved
            .seats
            .retain(|seat| !self.has_left_group(&seat.key, policy));
        let job = self.jobs.get_mut(job_at)?;
        let task = saved.to_task(job.trust)?;
        if !job.open_restored(saved.task, task) {
            return None;
        }
        for SavedSeat {
            seat,
            node,
            key,
            state,
            ..
        } in saved.seats
        {
            if let SavedState::Running { given_at } = state {
                let at = self.roster.find(node)?;
                self.begin_lease((at, key), job_at, seat, Some(given_at));
            } else {
                self.reputations.count_unsettled(&key, true);
                self.assignments.insert(Assignment {
                    seat,
                    key,
                    job: job_at,
                    state: AssignmentState::Voted,
                });
            }
        }
        Some(saved.task)
    }
}

impl SavedTask {
    /// `None` if it has no seats, or seats that a task of this trust level cannot have.
    fn to_task(&self, trust: u8) -> Option<Task> {
        let chosen = chosen_seats(trust, self.attempt)?;
        if self.seats.is_empty() || self.opened_in.len() > usize::from(chosen) {
            return None;
        }
        let mut task = Task::new(chosen, Seating::Together);
        task.attempt = self.attempt;
        task.shadow_draw = self.shadow_draw;
        task.had_lone_vote = self.seats.iter().any(SavedSeat::is_lone);
        let empty = |attempt: &u16| Seat {
            attempt: *attempt,
            state: SeatState::Empty,
        };
        task.seats = self.opened_in.iter().map(empty).collect();
        for saved in &self.seats {
            let SeatRef { attempt, seat, .. } = saved.seat;
            if saved.seat.is_shadow {
                // If the task was held back for this seat, it is held back again.
                let mut shadow = Shadow::new(self.shadow?, (attempt, seat));
                shadow.state = saved.seat_state();
                task.shadow = Some(Box::new(shadow));
            } else {
                task.seats.get_mut(usize::from(seat))?.state = saved.seat_state();
            }
        }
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

    fn seat_state(&self) -> SeatState {
        let holder = Holder {
            node: self.node,
            key: self.key,
            nonce: self.seat.nonce,
            network: self.network,
            engines: self.engines,
            machine: self.machine,
            proven: self.proven,
        };
        match self.state {
            SavedState::Running { .. } => SeatState::Assigned(holder),
            SavedState::Voted {
                outcome,
                signature,
                ran_ms,
            }
            | SavedState::VotedAlone {
                outcome,
                signature,
                ran_ms,
            } => SeatState::Voted(CountedVote {
                holder,
                outcome,
                signature,
                has_output: false,
                is_lone: self.is_lone(),
                ran_ms,
            }),
        }
    }
}
