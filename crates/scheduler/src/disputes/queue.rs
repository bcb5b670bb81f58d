//! The referee's queue. Submitters take turns, and cases run side by side as far as the referee has
//! cores and memory. Long tasks and others have a lane each, in which one case may always run, so
//! that cases of hours do not hold up the jobs with short tasks.

use crate::config::RefereeBudget;
use crate::event::CaseId;
use crate::jobs::{Job, Jobs};
use shared::ids::{JobId, SubmitterKey, UnixMs};
use std::collections::VecDeque;

#[derive(Debug, Default)]
pub(crate) struct RefereeQueue {
    short: Lane,
    long: Lane,
    last_id: u64,
}

#[derive(Debug, Default)]
struct Lane {
    turns: VecDeque<Turn>,
    running: Vec<Case>,
}

/// The waiting tasks of one submitter.
#[derive(Debug)]
struct Turn {
    submitter: SubmitterKey,
    tasks: VecDeque<(JobId, u32)>,
}

/// A task that the referee runs.
#[derive(Debug, Clone, Copy)]
pub(super) struct Case {
    pub(super) id: CaseId,
    pub(super) job: JobId,
    pub(super) task: u32,
    pub(super) attempt: u16,
    pub(super) began_at: UnixMs,
    submitter: SubmitterKey,
    memory_bytes: u64,
}

impl RefereeQueue {
    pub(super) fn add(&mut self, job: &Job, task: u32) {
        self.waiting_of(job).push_back((job.id, task));
    }

    /// Queues a task before the submitter's others.
    pub(crate) fn add_first(&mut self, job: &Job, task: u32) {
        self.waiting_of(job).push_front((job.id, task));
    }

    fn waiting_of(&mut self, job: &Job) -> &mut VecDeque<(JobId, u32)> {
        let lane = if job.needs.is_long() {
            &mut self.long
        } else {
            &mut self.short
        };
        let submitter = job.submitter_key;
        if lane.turns.iter().all(|turn| turn.submitter != submitter) {
            let tasks = VecDeque::new();
            lane.turns.push_back(Turn { submitter, tasks });
        }
        let turn = lane
            .turns
            .iter_mut()
            .find(|turn| turn.submitter == submitter);
        &mut turn.expect("it was found or added").tasks
    }

    /// Starts the next case for which the referee has room.
    pub(super) fn start_next(
        &mut self,
        now: UnixMs,
        budget: RefereeBudget,
        jobs: &Jobs,
    ) -> Option<Case> {
        let running = || self.short.running.iter().chain(&self.long.running);
        let has_core = running().count() < usize::from(budget.cores);
        let used_bytes: u64 = running().map(|case| case.memory_bytes).sum();
        for lane in [&mut self.short, &mut self.long] {
            let is_idle = lane.running.is_empty();
            if !is_idle && !has_core {
                continue;
            }
            let Some((turn, job, task, attempt)) = lane.next(jobs) else {
                continue;
            };
            let memory_bytes = job.referee_memory_bytes();
            if !is_idle && used_bytes.saturating_add(memory_bytes) > budget.memory_bytes {
                continue;
            }
            lane.turns.get_mut(turn)?.tasks.pop_front();
            self.last_id += 1;
            let case = Case {
                id: CaseId(self.last_id),
                job: job.id,
                task,
                attempt,
                began_at: now,
                submitter: job.submitter_key,
                memory_bytes,
            };
            lane.running.push(case);
            return Some(case);
        }
        None
    }

    /// Ends a running case. Its submitter goes to the end of the line.
    pub(super) fn end(&mut self, id: CaseId) -> Option<Case> {
        [&mut self.short, &mut self.long]
            .into_iter()
            .find_map(|lane| {
                let at = lane.running.iter().position(|case| case.id == id)?;
                let case = lane.running.remove(at);
                let turns = lane.turns.make_contiguous();
                turns.sort_by_key(|turn| turn.submitter == case.submitter);
                Some(case)
            })
    }

    pub(crate) fn drop_job(&mut self, job: JobId) {
        let running = self.short.running.iter().chain(&self.long.running);
        let of_job = running.filter(|case| case.job == job).map(|case| case.id);
        for id in of_job.collect::<Vec<_>>() {
            self.end(id);
        }
    }
}

impl Lane {
    /// The index of the turn that has the fewest cases running, and its next job, task and attempt.
    /// Drops tasks that no longer need the referee.
    fn next<'a>(&mut self, jobs: &'a Jobs) -> Option<(usize, &'a Job, u32, u16)> {
        loop {
            let running = |turn: &Turn| {
                let cases = self.running.iter();
                cases
                    .filter(|case| case.submitter == turn.submitter)
                    .count()
            };
            let turns = self.turns.iter_mut().enumerate();
            let (at, turn) = turns.min_by_key(|(_, turn)| running(turn))?;
            let Some(&(id, task)) = turn.tasks.front() else {
                self.turns.remove(at);
                continue;
            };
            if let Some(job) = jobs.by_id(id)
                && let Some(attempt) = job.attempt_for_referee(task)
            {
                return Some((at, job, task, attempt));
            }
            turn.tasks.pop_front();
        }
    }
}
