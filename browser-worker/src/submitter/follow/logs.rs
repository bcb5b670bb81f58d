//! What the guests of the open job wrote, and why its tasks failed. Only the submitter may read
//! this, because it may quote inputs.

use super::{FollowedJob, Follower};
use crate::submitter::result_error::ResultError;
use shared::api::jobs::JobWarnings;
use shared::api::public::FailureGroup;
use shared::page::submit::JobReader;

#[derive(Debug, Default)]
pub(super) struct Logs {
    /// Read when the job has ended.
    pub(super) warnings: Option<JobWarnings>,
    pub(super) failures: Vec<FailureGroup>,
    /// State of the job when the failures were last read.
    read: Failures,
}

/// Number of failed tasks, and what else decides whether their reasons are read again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Failures {
    failed: u32,
    reruns: usize,
    has_ended: bool,
}

impl Failures {
    fn of(known: &FollowedJob) -> Self {
        let view = &known.jobs.view;
        Self {
            failed: view.tasks.failed.saturating_sub(view.answers),
            reruns: known.jobs.subsets().len(),
            has_ended: known.jobs.has_ended(),
        }
    }

    /// Whether the reasons are worth reading. While the job runs, that is so when the number has
    /// doubled, because the coordinator looks at thousands of tasks for them.
    const fn is_worth_reading(self, last: Self) -> bool {
        let is_changed = self.failed != last.failed
            || self.reruns != last.reruns
            || self.has_ended != last.has_ended;
        let is_enough = self.has_ended || self.failed >= last.failed.saturating_mul(2);
        self.failed > 0 && is_changed && is_enough
    }
}

impl Follower {
    pub(super) async fn read_logs(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        // Storage nodes have none.
        if known.reader != JobReader::Owner || self.polling.progress().is_none() {
            return Ok(());
        }
        if known.jobs.has_ended() && known.logs.warnings.is_none() {
            // The result is complete without them.
            let warnings = self.api.job_warnings(self.open.id).await;
            known.logs.warnings = Some(warnings.unwrap_or_default());
        }
        let now = Failures::of(known);
        if now.failed == 0 {
            known.logs.failures.clear();
        } else if now.is_worth_reading(known.logs.read) {
            known.logs.failures = match self.api.failures(self.open.id).await {
                Ok(failures) => failures.groups,
                Err(error) if error.is_temporary() => return Err(error.into()),
                Err(_) => Vec::new(),
            };
            known.logs.read = now;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Failures;

    #[test]
    fn reasons_are_read_when_failures_double_and_at_the_end() {
        let failures = |failed, reruns, has_ended| Failures {
            failed,
            reruns,
            has_ended,
        };
        let last = failures(4, 0, false);
        for (now, is_worth) in [
            (failures(4, 0, false), false),
            (failures(7, 0, false), false),
            (failures(8, 0, false), true),
            (failures(5, 0, true), true),
            (failures(0, 0, true), false),
        ] {
            assert_eq!(now.is_worth_reading(last), is_worth, "{now:?}");
        }
        assert!(failures(1, 0, false).is_worth_reading(Failures::default()));
        // A rerun has ended, which may have answered some of them.
        let before = failures(4, 0, true);
        assert!(failures(4, 1, true).is_worth_reading(before));
        assert!(!before.is_worth_reading(before));
    }
}
