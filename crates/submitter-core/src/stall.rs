//! Stalled jobs: when a job counts as standing still, and after how long it gets a notice.

use shared::api::jobs::{Headline, TaskCounts, WaitingReason};

/// A job that is stalled for this long gets a notice, ms. Volunteers are back sooner after a restart
/// of the coordinator.
pub const LONG_STALL_MS: u32 = 10 * 60 * 1000;

/// Whether a job gets no further, although nobody has paused it. That includes a job whose
/// volunteers all work for other jobs.
pub const fn is_stalled(
    headline: Headline,
    waiting: Option<WaitingReason>,
    tasks: TaskCounts,
) -> bool {
    match (headline, waiting) {
        (Headline::Waiting, _) => true,
        (Headline::Running, Some(WaitingReason::AllBusy { held: None, .. })) => tasks.running == 0,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::Hold;

    #[test]
    fn a_job_is_stalled_if_nobody_works_on_it_and_nobody_has_paused_it() {
        let busy = WaitingReason::all_busy;
        let too_few = WaitingReason::TooFewNetworks {
            networks: 1,
            needed: 2,
            has_lone_votes: false,
        };
        for (reason, running, expected) in [
            (too_few, 0, true),
            (busy(None), 0, true),
            (busy(None), 1, false),
            (busy(Some(Hold::FuelQuota)), 0, true),
            (busy(Some(Hold::Paused)), 0, false),
        ] {
            let headline = Headline::Running.with_reason(Some(reason));
            let tasks = TaskCounts {
                running,
                ..TaskCounts::default()
            };
            let found = is_stalled(headline, Some(reason), tasks);
            assert_eq!(found, expected, "{reason:?}, {running} running");
        }
    }
}
