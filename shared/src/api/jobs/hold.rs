//! Why a running job begins no tasks, although volunteers could take them.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Why a job begins no more tasks for now. Tasks that have begun go on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Hold {
    /// Its submitter has paused it.
    Paused,
    /// An admin has paused it. Only an admin can resume it.
    PausedByAdmin,
    /// Its key has used up the fuel of this day.
    FuelQuota,
    /// Its key stores more than its quota.
    StorageQuota,
    /// The coordinator's disk is nearly full.
    FullDisk,
}

impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Paused => "paused; `manyhands job resume` lets it go on",
            Self::PausedByAdmin => "paused by an admin",
            Self::FuelQuota => {
                "its key has used up its fuel for today (`manyhands key usage`); it goes on at midnight UTC"
            }
            Self::StorageQuota => {
                "its key stores more than its quota (`manyhands key usage`); `manyhands job delete` makes room"
            }
            Self::FullDisk => "the coordinator's disk is nearly full; its operator must make room",
        })
    }
}

/// Request to pause a job, or to resume it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PauseJob {
    /// `false` resumes it.
    pub paused: bool,
}
