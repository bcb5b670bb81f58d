//! Timeouts: fails a task that took too long on a majority of its seats, once no volunteer is left
//! to try it (TRUST.md section 2).

use super::Scheduler;
use super::config::Diversity;
use super::jobs::{Job, Phase, Task};
use super::nodes::Roster;
use super::seats::{LONGEST_PAUSE_MS, Rules, may_take};
use crate::index::{JobIndex, TaskRef};
use shared::ids::UnixMs;
use shared::vote::fail::FailReason;

/// How long such a task waits for a new volunteer. Long enough for a page to reload.
pub(super) const LAST_WAIT_MS: u64 = 10_000;

impl Scheduler {
    /// Begins or ends the last wait of a job's tasks that have timed out, and fails those whose
    /// wait is over.
    pub(super) fn check_timeouts(&mut self, job_at: JobIndex) {
        let (now, diversity) = (self.now, self.config.diversity);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return; // a free place
        };
        let mut overdue = Vec::new();
        for (number, since) in std::mem::take(&mut job.timed_out) {
            let is_open = |task: &&Task| !matches!(task.phase, Phase::Decided(_));
            let Some(task) = job.task(number).filter(is_open) else {
                continue;
            };
            let is_hopeless = task.has_timed_out()
                && task.wanted().is_some()
                && task.runs().next().is_none()
                && job.hold().is_none()
                && !job.awaits_weights()
                && !has_volunteer_left(&self.roster, job, task, diversity, now);
            let since = is_hopeless.then(|| since.unwrap_or(now));
            if since.is_some_and(|since| now.since(since) >= LAST_WAIT_MS) {
                overdue.push(number);
            } else {
                job.timed_out.insert(number, since);
            }
        }
        for number in overdue {
            self.fail_as_unable(job_at.task(number));
        }
    }

    /// Fails a task that too many nodes could not run. If a majority timed out, the task was at
    /// fault, so these nodes get their losses back. Otherwise a job with many such tasks would wait
    /// for pauses that grow to a day.
    pub(super) fn fail_as_unable(&mut self, task_at: TaskRef) {
        if let Some(job) = self.jobs.get_mut(task_at.job)
            && let Some(task) = job.task(task_at.number).filter(|task| task.has_timed_out())
        {
            for key in task.timed_out.clone() {
                self.pauses
                    .forgive(self.now, job, key, self.roster.hash_of(&key));
            }
        }
        self.fail(task_at, FailReason::Unable);
    }
}

/// Whether a node that works, or is ready to, may take a seat of the task soon.
pub(super) fn has_volunteer_left(
    roster: &Roster,
    job: &Job,
    task: &Task,
    diversity: Diversity,
    now: UnixMs,
) -> bool {
    let mut rules = Rules::lasting(diversity);
    if diversity == Diversity::Auto {
        rules = rules.relaxed();
    }
    let soon = Rules {
        now: now.plus(LONGEST_PAUSE_MS),
        ..rules
    };
    let mut nodes =
        (0..roster.candidates(job)).filter_map(|nth| roster.get(roster.candidate(job, nth)));
    nodes.any(|node| node.is_present() && soon.admit(node, job) && may_take(rules, node, job, task))
}
