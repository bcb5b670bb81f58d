//! Holds: which jobs begin no tasks, because they are paused, their key is over its quota, or the
//! disk is nearly full.

use super::Engine;
use scheduler::Event;
use shared::api::jobs::Hold;
use shared::ids::{JobId, SubmitterKey};
use std::collections::HashMap;

#[derive(Debug, Default)]
pub(super) struct Holds {
    /// Also of jobs that do not run yet.
    paused: HashMap<JobId, Hold>,
    keys: HashMap<SubmitterKey, Hold>,
    is_disk_full: bool,
}

impl Holds {
    pub(super) fn of(&self, job: JobId, key: SubmitterKey) -> Option<Hold> {
        let own = self.paused.get(&job).or_else(|| self.keys.get(&key));
        own.copied().or(self.is_disk_full.then_some(Hold::FullDisk))
    }

    pub(super) fn forget(&mut self, job: JobId) {
        self.paused.remove(&job);
    }
}

impl Engine {
    pub(super) fn on_pause(&mut self, job: JobId, paused: Option<Hold>) {
        match paused {
            Some(hold) => self.holds.paused.insert(job, hold),
            None => self.holds.paused.remove(&job),
        };
        self.apply_hold(job);
    }

    pub(super) fn on_holds(&mut self, keys: HashMap<SubmitterKey, Hold>, is_disk_full: bool) {
        if self.holds.keys != keys || self.holds.is_disk_full != is_disk_full {
            (self.holds.keys, self.holds.is_disk_full) = (keys, is_disk_full);
            for job in self.scheduler.jobs_by_priority() {
                self.apply_hold(job);
            }
        }
    }

    fn apply_hold(&mut self, job: JobId) {
        if let Some(running) = self.jobs.get(&job) {
            let hold = self.holds.of(job, running.context.job.submitter_key);
            self.event(Event::JobHeld { job, hold });
        }
    }
}
