//! Where the time of a running job goes.

use super::{Headline, WaitingReason, json_text};
use crate::text::plural::counted;
use crate::text::time_words::{rounded_range, time_words};
use serde::{Deserialize, Serialize};

/// Everything for the status line of a running job.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Activity {
    /// Connected volunteers that have voted on one of its tasks, or reported that they hold one, in
    /// the last 30 seconds. Absent while the job stands still or has no tasks to compute.
    pub volunteers: Option<u32>,
    /// Whole minutes since a task was last decided, not counting standstills.
    pub quiet_minutes: u64,
    /// Time left at the recent rate, seconds, lowest and highest.
    pub seconds_left: Option<[u64; 2]>,
    /// What the job waits for, or why it is slow.
    #[serde(with = "json_text", default)]
    pub waiting: Option<WaitingReason>,
    /// Tasks of a public job that a volunteer computed while too few others were connected, and
    /// that wait for confirmation.
    #[serde(default)]
    pub unconfirmed: u32,
}

impl Activity {
    /// Without any facts about volunteers.
    pub fn basic(waiting: Option<WaitingReason>, seconds_left: Option<[u64; 2]>) -> Self {
        Self {
            seconds_left,
            waiting,
            ..Self::default()
        }
    }

    /// The reason to show. A job that keeps its volunteers busy is not waiting, and volunteers
    /// that do not answer are not enough.
    pub fn reason(&self) -> Option<WaitingReason> {
        match (self.waiting?, self.volunteers) {
            (WaitingReason::OneMoreIfDisagree { .. }, Some(0)) => None,
            (reason, Some(1..)) if reason == WaitingReason::BUSY => None,
            (reason, _) => Some(reason),
        }
    }

    /// The headline that agrees with the status line. `of_state` is that of the job's state.
    pub fn headline(&self, of_state: Headline) -> Headline {
        let is_abandoned = self.volunteers == Some(0) && self.quiet_minutes > 0;
        match of_state.with_reason(self.waiting) {
            Headline::Running if is_abandoned => Headline::Waiting,
            headline => headline,
        }
    }

    /// The time without a result, if it is worth showing.
    pub fn quiet_ms(&self) -> Option<u64> {
        let is_shown = self.quiet_minutes > 0 && self.seconds_left.is_none();
        is_shown.then(|| self.quiet_minutes.saturating_mul(60_000))
    }

    /// Empty if nothing is known.
    pub fn line(&self) -> String {
        let parts = [
            self.volunteers.map(|count| match count {
                0 => "no volunteer is answering".to_owned(),
                _ => format!("{} answering", counted(count, "volunteer")),
            }),
            self.seconds_left
                .map(rounded_range)
                .map(|([from, to], unit)| format!("{from} to {to} {} left", unit.name())),
            self.quiet_ms()
                .map(|ms| format!("no result for {}", time_words(ms))),
            (self.unconfirmed > 0).then(|| {
                format!(
                    "{} waiting for confirmation",
                    counted(self.unconfirmed, "result")
                )
            }),
            self.reason().map(|reason| reason.to_string()),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn volunteers_that_do_not_answer_are_not_called_enough() {
        let enough = WaitingReason::OneMoreIfDisagree {
            eligible: 2,
            trust: 3,
        };
        let mut activity = Activity::basic(Some(enough), None);
        activity.volunteers = Some(2);
        assert_eq!(activity.reason(), Some(enough));
        assert_eq!(activity.headline(Headline::Running), Headline::Running);
        activity.volunteers = Some(0);
        activity.quiet_minutes = 1;
        assert_eq!(activity.reason(), None);
        assert_eq!(activity.headline(Headline::Running), Headline::Waiting);
    }

    #[test]
    fn the_status_line_names_a_wait_only_if_it_costs_time() {
        let mut activity = Activity::basic(Some(WaitingReason::BUSY), Some([130, 230]));
        activity.volunteers = Some(12);
        let running = "12 volunteers answering; 2 to 4 minutes left";
        assert_eq!(activity.line(), running);
        activity.waiting = Some(WaitingReason::FEW_PROVEN);
        assert_eq!(
            activity.line(),
            format!("{running}; {}", WaitingReason::FEW_PROVEN)
        );
        let stuck = Activity {
            volunteers: Some(0),
            quiet_minutes: 4,
            ..Activity::basic(Some(WaitingReason::BUSY), None)
        };
        assert_eq!(
            stuck.line(),
            "no volunteer is answering; no result for 4 minutes; waiting for a free volunteer"
        );
    }
}
