//! Headline of a job: its status for lists, pages and the command line. The state alone would show
//! a job as complete even if all its tasks have failed.

use super::{Hold, JobState, WaitingReason};
use serde::{Deserialize, Serialize};

/// State of a job in the words of people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Headline {
    /// Some inputs are not uploaded yet.
    Uploading,
    /// Tasks are running, or about to.
    Running,
    /// No task can be finished until something changes.
    Waiting,
    /// Its submitter or an admin has paused it.
    Paused,
    /// Every task has a result.
    Done,
    /// Some tasks failed, and the others have a result.
    SomeFailed {
        /// Number of failed tasks.
        failed: u32,
    },
    /// Every task failed.
    Failed,
    /// Cancelled by the submitter.
    Cancelled,
    /// The deadline passed.
    Expired,
    /// Ended by the operator.
    Stopped,
}

impl Headline {
    /// What a job with this state and so many failed tasks is called.
    pub const fn of(state: JobState, failed: u32, task_count: u32) -> Self {
        match state {
            JobState::Uploading => Self::Uploading,
            JobState::Running | JobState::Unknown => Self::Running,
            JobState::Complete if failed == 0 => Self::Done,
            JobState::Complete if failed < task_count => Self::SomeFailed { failed },
            JobState::Complete => Self::Failed,
            JobState::Cancelled => Self::Cancelled,
            JobState::Expired => Self::Expired,
            JobState::Stopped => Self::Stopped,
        }
    }

    /// What a job is called that has this reason to wait.
    #[must_use]
    pub const fn with_reason(self, waiting: Option<WaitingReason>) -> Self {
        match (self, waiting) {
            (
                Self::Running,
                Some(WaitingReason::AllBusy {
                    held: Some(Hold::Paused | Hold::PausedByAdmin),
                    ..
                }),
            ) => Self::Paused,
            (Self::Running, Some(reason)) if reason.is_standstill() => Self::Waiting,
            _ => self,
        }
    }

    /// Text for the command line.
    pub fn words(self) -> String {
        let words = match self {
            Self::SomeFailed { failed } => return format!("done, {failed} failed"),
            Self::Uploading => "uploading",
            Self::Running => "running",
            Self::Waiting => "waiting",
            Self::Paused => "paused",
            Self::Done => "done",
            Self::Failed => "failed",
            Self::Cancelled => "cancelled",
            Self::Expired => "expired",
            Self::Stopped => "stopped",
        };
        words.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_whose_tasks_failed_is_not_called_done() {
        for (failed, words) in [(0, "done"), (1, "done, 1 failed"), (3, "failed")] {
            let headline = Headline::of(JobState::Complete, failed, 3);
            assert_eq!(headline.words(), words);
        }
    }

    #[test]
    fn a_job_that_did_not_complete_is_called_by_its_state() {
        let others = JobState::ALL.into_iter();
        for state in others.filter(|state| *state != JobState::Complete) {
            assert_eq!(Headline::of(state, 1, 3).words(), state.as_str());
        }
    }

    #[test]
    fn a_job_that_stands_still_is_not_called_running() {
        let words = |reason| Headline::Running.with_reason(Some(reason)).words();
        let busy = WaitingReason::all_busy;
        assert_eq!(words(busy(None)), "running");
        assert_eq!(words(busy(Some(Hold::Paused))), "paused");
        assert_eq!(words(busy(Some(Hold::FuelQuota))), "waiting");
        let ended = Headline::Cancelled.with_reason(Some(WaitingReason::Draining));
        assert_eq!(ended, Headline::Cancelled);
    }
}
