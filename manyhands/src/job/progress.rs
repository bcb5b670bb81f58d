//! Progress of uploads and tasks on stderr: bars on a terminal, otherwise a line for each change.

use super::reuse::say_reuse;
use super::verdict::{VerdictLog, compute_here};
use crate::console::Console;
use indicatif::ProgressBar;
use shared::api::jobs::{Activity, JobView, WaitingReason};
use std::sync::OnceLock;
use std::time::{Duration, Instant};
use submitter::submission::Progress;
use terminal::event::{Code, TaskProgress};
use terminal::progress::{byte_bar, task_bar};

/// Without a terminal, new numbers are printed after a tenth of the wait so far, within these bounds.
const LOG_EVERY: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(30)];
/// A shorter standstill gets no advice. Many end by themselves, for example while volunteers join.
const ADVICE_AFTER: Duration = Duration::from_secs(10);

/// Progress of hashing and uploading the input.
#[derive(Debug)]
pub(crate) struct UploadBars {
    console: Console,
    hashing: ProgressBar,
    uploading: OnceLock<ProgressBar>,
}

impl UploadBars {
    pub(crate) fn new(console: &Console, total_bytes: u64) -> Self {
        Self {
            console: console.clone(),
            hashing: byte_bar(console, "hashing", total_bytes),
            uploading: OnceLock::new(),
        }
    }

    pub(crate) fn finish(&self) {
        self.hashing.finish_and_clear();
        if let Some(bar) = self.uploading.get() {
            bar.finish_and_clear();
        }
    }
}

impl Progress for UploadBars {
    fn hashed(&self, bytes: u64) {
        self.hashing.inc(bytes);
    }

    fn to_upload(&self, bytes: u64) {
        self.hashing.finish_and_clear();
        let new = || byte_bar(&self.console, "uploading", bytes);
        let bar = self.uploading.get_or_init(new);
        bar.set_length(bytes);
        bar.set_position(0);
    }

    fn uploaded(&self, bytes: u64) {
        if let Some(bar) = self.uploading.get() {
            bar.inc(bytes);
        }
    }
}

/// Progress of a job's tasks.
#[derive(Debug)]
pub(super) struct TaskBar {
    console: Console,
    bar: ProgressBar,
    began: Instant,
    log: StatusLog,
    /// Address of the coordinator.
    url: String,
    /// Whether the results that were there already have been mentioned.
    has_told_reuse: bool,
    /// Whether the warning about a task's time limit was printed.
    has_warned: bool,
    /// Whether the user is still to be told how to get out of a standstill.
    advises: bool,
    verdicts: VerdictLog,
    stands_still_since: Option<Instant>,
    /// What a client has last been told.
    reported: Option<TaskProgress>,
}

impl TaskBar {
    pub(super) fn new(console: &Console, url: String, task_count: u32, advises: bool) -> Self {
        Self {
            console: console.clone(),
            bar: task_bar(console, "computing", task_count),
            began: Instant::now(),
            log: StatusLog::default(),
            url,
            has_told_reuse: false,
            has_warned: false,
            advises,
            verdicts: VerdictLog::default(),
            stands_still_since: None,
            reported: None,
        }
    }

    pub(super) fn show(&mut self, job: &JobView) {
        let tasks = &job.tasks;
        let done = tasks.stored.saturating_add(tasks.failed);
        self.bar.set_position(done.into());
        let progress = TaskProgress {
            done: done.saturating_add(tasks.accepted),
            total: job.task_count,
        };
        if self.reported.replace(progress) != Some(progress) {
            self.console.report_progress(job.job_id, progress);
        }
        if !self.has_told_reuse {
            self.has_told_reuse = say_reuse(job, &self.console);
        }
        // The result of a rerun is part of its parent's.
        let whole = job.parent.unwrap_or(job.job_id);
        if !job.state.has_ended() {
            self.verdicts.show(whole, &job.verdict(), &self.console);
        }
        let mut activity = match job.activity {
            _ if job.state.has_ended() => Activity::default(),
            Some(activity) => activity,
            None => Activity::basic(job.waiting, job.seconds_left),
        };
        if let Some(reason) = job.waiting.filter(WaitingReason::is_timeout) {
            // Once is enough: it comes back for each such task.
            if !std::mem::replace(&mut self.has_warned, true) {
                self.console.say(&format!("Warning: {reason}"));
            }
            activity.waiting = None;
        }
        if !self.bar.is_hidden() {
            self.bar.set_prefix(activity.line());
        } else if let Some(line) = self.log.line_if_due(&activity, self.began.elapsed()) {
            let lacks_proven = activity
                .reason()
                .is_some_and(|reason| reason.lacks_proven());
            let code = if lacks_proven {
                Code::FewProven
            } else {
                Code::State
            };
            self.console.report_on(job.job_id, code, line);
        }
        let standstill = job.waiting.filter(WaitingReason::can_be_finished_here);
        let since = self.stands_still_since.unwrap_or_else(Instant::now);
        self.stands_still_since = standstill.map(|_| since);
        if self.advises && standstill.is_some() && since.elapsed() >= ADVICE_AFTER {
            self.advises = false;
            if matches!(standstill, Some(WaitingReason::TooFewVolunteers { .. })) {
                let url = &self.url;
                self.console.say(&format!(
                    "To add a volunteer: manyhands volunteer --url {url}"
                ));
            }
            self.console.report(Code::Standstill, &compute_here(whole));
        }
    }

    pub(super) fn say(&self, message: &'static str) {
        self.bar.set_message(message);
    }
}

impl Drop for TaskBar {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

/// The last status line that was printed without a terminal.
#[derive(Debug, Default)]
struct StatusLog {
    line: String,
    reason: Option<WaitingReason>,
    at: Duration,
    has_named_referee: bool,
}

impl StatusLog {
    /// A new reason is due at once.
    fn line_if_due(&mut self, activity: &Activity, now: Duration) -> Option<&str> {
        let (line, reason, [least, most]) = (activity.line(), activity.reason(), LOG_EVERY);
        // The number changes with each ruling, and there can be thousands.
        let is_referee = matches!(reason, Some(WaitingReason::Referee { .. }));
        let is_repeated = is_referee && std::mem::replace(&mut self.has_named_referee, true);
        let is_urgent = reason.is_some() && reason != self.reason && !is_repeated;
        let is_due = is_urgent || now >= self.at + (now / 10).clamp(least, most);
        if !is_due || line == self.line {
            return None;
        }
        (self.line, self.reason, self.at) = (line, reason, now);
        (!self.line.is_empty()).then_some(self.line.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_gets_new_numbers_now_and_then_and_a_new_reason_at_once() {
        let mut log = StatusLog::default();
        let mut prints = |second, volunteers, waiting| {
            let activity = Activity {
                volunteers: Some(volunteers),
                ..Activity::basic(waiting, None)
            };
            log.line_if_due(&activity, Duration::from_secs(second))
                .is_some()
        };
        assert!(!prints(1, 2, None) && prints(2, 2, None));
        assert!(!prints(600, 2, None) && prints(601, 3, None));
        assert!(!prints(630, 4, None) && prints(631, 4, None));
        assert!(prints(632, 4, Some(WaitingReason::FEW_PROVEN)));
        assert!(!prints(633, 5, Some(WaitingReason::FEW_PROVEN)));
    }
}
