//! The referee's queue. Submitters take turns. The referee runs one long task and one other at a
//! time, so that a case of hours does not hold up the jobs with short tasks.

use crate::event::CaseId;
use crate::jobs::Job;
use shared::ids::{JobId, SubmitterKey};
use std::collections::VecDeque;

#[derive(Debug, Default)]
pub(crate) struct RefereeQueue {
    /// For short tasks, and for long ones.
    lanes: [Lane; 2],
    last_id: u64,
}

#[derive(Debug, Default)]
struct Lane {
    /// The tasks of each submitter. The first submitter has the turn until its case is answered.
    turns: VecDeque<(SubmitterKey, VecDeque<(JobId, u32)>)>,
    running: Option<Case>,
}

/// A task that the referee runs.
#[derive(Debug, Clone, Copy)]
pub(super) struct Case {
    pub(super) id: CaseId,
    pub(super) job: JobId,
    pub(super) task: u32,
    pub(super) attempt: u16,
}

impl RefereeQueue {
    pub(super) fn add(&mut self, job: &Job, task: u32) {
        let [short, long] = &mut self.lanes;
        let lane = if job.needs.is_long() { long } else { short };
        match lane
            .turns
            .iter_mut()
            .find(|(key, _)| *key == job.submitter_key)
        {
            Some((_, tasks)) => tasks.push_back((job.id, task)),
            None => lane
                .turns
                .push_back((job.submitter_key, [(job.id, task)].into())),
        }
    }

    /// Starts a case in a free lane. `attempt_of` returns `None` for a task that no longer needs a
    /// ruling.
    pub(super) fn start_next(
        &mut self,
        attempt_of: impl Fn(JobId, u32) -> Option<u16>,
    ) -> Option<Case> {
        for lane in self.lanes.iter_mut().filter(|lane| lane.running.is_none()) {
            while let Some((_, tasks)) = lane.turns.front_mut() {
                let Some((job, task)) = tasks.pop_front() else {
                    lane.turns.pop_front();
                    continue;
                };
                if let Some(attempt) = attempt_of(job, task) {
                    self.last_id += 1;
                    lane.running = Some(Case {
                        id: CaseId(self.last_id),
                        job,
                        task,
                        attempt,
                    });
                    return lane.running;
                }
            }
        }
        None
    }

    /// Ends a running case, and passes the turn on.
    pub(super) fn end(&mut self, is_meant: impl Fn(&Case) -> bool) -> Option<Case> {
        self.lanes.iter_mut().find_map(|lane| {
            let case = lane.running.take_if(|case| is_meant(case))?;
            lane.turns.rotate_left(1);
            Some(case)
        })
    }

    pub(crate) fn drop_job(&mut self, job: JobId) {
        self.end(|case| case.job == job);
    }
}
