//! How a job's policy program keeps volunteers from taking it.

use crate::text::plural::counted;
use serde::{Deserialize, Serialize};

/// Why the policy program of a job admits too few volunteers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PolicyWait {
    /// The coordinator is running the policy.
    Starting,
    /// Its run failed. The coordinator tries again, and its log has the cause.
    Failed,
    /// It gives the weight 0 to connected volunteers.
    Excludes {
        /// Number of these volunteers.
        volunteers: u32,
    },
}

impl std::fmt::Display for PolicyWait {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Starting => f.write_str("the coordinator is running the job's selection policy"),
            Self::Failed => f.write_str(
                "the job's selection policy failed; the coordinator tries again, and its log has \
                 the cause",
            ),
            Self::Excludes { volunteers } => write!(
                f,
                "its selection policy excludes {}",
                counted(*volunteers, "connected volunteer")
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::jobs::WaitingReason;

    fn reason(wait: PolicyWait) -> WaitingReason {
        let reason = WaitingReason::TooFewVolunteers {
            eligible: 0,
            needed: 2,
            lacking: None,
            timed_out: false,
            policy: Some(wait),
            has_lone_votes: false,
        };
        let json = serde_json::to_string(&reason).unwrap();
        serde_json::from_str(&json).unwrap()
    }

    #[test]
    fn a_job_says_how_many_volunteers_its_policy_excludes() {
        let reason = reason(PolicyWait::Excludes { volunteers: 3 });
        assert_eq!(
            reason.to_string(),
            "waiting for volunteers: 0 connected that may take this job, 2 are needed; its \
             selection policy excludes 3 connected volunteers"
        );
        assert_eq!(reason.missing_volunteers(), Some(2));
    }

    #[test]
    fn more_volunteers_do_not_help_a_job_whose_policy_has_not_run() {
        for (wait, is_standstill) in [(PolicyWait::Starting, false), (PolicyWait::Failed, true)] {
            let reason = reason(wait);
            assert_eq!(reason.to_string(), wait.to_string());
            assert_eq!(reason.missing_volunteers(), None);
            assert_eq!(reason.is_standstill(), is_standstill);
        }
    }
}
