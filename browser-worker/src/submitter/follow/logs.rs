//! What the guests of the open job wrote, and why its tasks failed. Only the submitter may read
//! this, because it may quote inputs.

use crate::submitter::api::Api;
use crate::submitter::result_error::ResultError;
use shared::api::jobs::JobWarnings;
use shared::api::public::FailureGroup;
use shared::ids::JobId;
use submitter::following::FollowedJobs;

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
    fn of(jobs: &FollowedJobs) -> Self {
        let view = &jobs.view;
        Self {
            failed: view.tasks.failed.saturating_sub(view.answers),
            reruns: jobs.subsets().len(),
            has_ended: jobs.has_ended(),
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

impl Logs {
    /// Reads what is new about the job `id`.
    pub(super) async fn update(
        &mut self,
        api: &Api,
        id: JobId,
        jobs: &FollowedJobs,
    ) -> Result<(), ResultError> {
        if jobs.has_ended() && self.warnings.is_none() {
            // The result is complete without them.
            let warnings = api.job_warnings(id).await;
            self.warnings = Some(warnings.unwrap_or_default());
        }
        let now = Failures::of(jobs);
        if now.failed == 0 {
            self.failures.clear();
        } else if now.is_worth_reading(self.read) {
            self.failures = match api.failures(id).await {
                Ok(failures) => failures.groups,
                Err(error) if error.is_temporary() => return Err(error.into()),
                Err(_) => Vec::new(),
            };
            self.read = now;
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
