//! States of a job, and their names in the API and on the command line.

use serde::{Deserialize, Serialize};

/// State of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum JobState {
    /// Some inputs are not uploaded yet.
    Uploading,
    /// Tasks are waiting or running.
    Running,
    /// Every task is accepted or failed, and this is stored on the ledger.
    Complete,
    /// Cancelled by the submitter.
    Cancelled,
    /// The deadline passed.
    Expired,
    /// Ended by the operator.
    Stopped,
    /// A state that this version does not know. The job counts as open.
    #[serde(other)]
    Unknown,
}

impl JobState {
    pub const ALL: [Self; 6] = [
        Self::Uploading,
        Self::Running,
        Self::Complete,
        Self::Cancelled,
        Self::Expired,
        Self::Stopped,
    ];

    pub const fn has_ended(self) -> bool {
        !matches!(self, Self::Uploading | Self::Running | Self::Unknown)
    }

    /// Text form, as in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Uploading => "uploading",
            Self::Running => "running",
            Self::Complete => "complete",
            Self::Cancelled => "cancelled",
            Self::Expired => "expired",
            Self::Stopped => "stopped",
            Self::Unknown => "unknown",
        }
    }
}

impl std::str::FromStr for JobState {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::ALL
            .into_iter()
            .find(|state| state.as_str() == text)
            .ok_or_else(|| {
                let known = Self::ALL.map(Self::as_str).join(", ");
                format!("unknown state {text:?}; use one of {known}")
            })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_is_written_as_in_json() {
        for state in JobState::ALL {
            assert_eq!(serde_json::to_value(state).unwrap(), state.as_str());
            assert_eq!(state.as_str().parse::<JobState>(), Ok(state));
        }
        let refused = "sleeping".parse::<JobState>().unwrap_err();
        assert!(refused.contains("cancelled"), "{refused}");
    }
}
