//! Progress of uploads and tasks on stderr: bars on a terminal, otherwise a line for each change.

use super::doubt::RepairProgress;
use super::reuse::reuse_words;
use crate::console::Console;
use indicatif::ProgressBar;
use shared::api::jobs::{JobView, WaitingReason};
use std::sync::OnceLock;
use submitter::submission::Progress;
use terminal::progress::{byte_bar, task_bar};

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
    /// The last printed reason why the job waits.
    waiting: String,
    /// What was said about results that were there already.
    reuse: Option<String>,
    /// Whether the warning about a task's time limit was printed.
    has_warned: bool,
    has_named_referee: bool,
    doubt: RepairProgress,
}

impl TaskBar {
    pub(super) fn new(console: &Console, task_count: u32) -> Self {
        Self {
            console: console.clone(),
            bar: task_bar(console, "computing", task_count),
            waiting: String::new(),
            reuse: None,
            has_warned: false,
            has_named_referee: false,
            doubt: RepairProgress::default(),
        }
    }

    pub(super) fn show(&mut self, job: &JobView) {
        let tasks = &job.tasks;
        let done = tasks.stored.saturating_add(tasks.failed);
        self.bar.set_position(done.into());
        if self.reuse.is_none() {
            self.reuse = reuse_words(job);
            if let Some(words) = &self.reuse {
                self.console.say(words);
            }
        }
        self.doubt.show(
            job.job_id,
            job.doubts.filter(|_| !job.state.has_ended()),
            &self.console,
        );
        if let Some(reason) = job.waiting.filter(WaitingReason::is_timeout) {
            // Once is enough: it comes back for each such task.
            if !std::mem::replace(&mut self.has_warned, true) {
                self.console.say(&format!("Warning: {reason}"));
            }
            return;
        }
        let waiting = match &job.waiting {
            Some(reason) if !job.state.has_ended() => reason.to_string(),
            _ => String::new(),
        };
        if waiting != self.waiting {
            // The number changes with each ruling, and there can be thousands.
            let is_referee = matches!(job.waiting, Some(WaitingReason::Referee { .. }));
            let is_repeated = is_referee && std::mem::replace(&mut self.has_named_referee, true);
            if !waiting.is_empty() && !is_repeated {
                self.console.say(&format!("Job {}: {waiting}", job.job_id));
            }
            self.waiting = waiting;
        }
    }

    pub(super) fn say(&self, message: &'static str) {
        self.bar.set_message(message);
    }

    pub(super) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}
