//! What a submitter key uses, and how much it may: `keys/{key}/usage` and `admin/keys/{key}/quota`.

use crate::text::number::whole_number;
use serde::{Deserialize, Serialize};

/// What a key uses now.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Used {
    /// Bytes of its uploads, sources, programs and outputs that are kept. Copies do not count.
    pub stored_bytes: u64,
    /// Undecided tasks of its jobs that have not ended.
    pub waiting_tasks: u64,
    /// Fuel of its tasks since midnight UTC, once for each vote.
    pub fuel_today: u64,
}

/// What a key may use. An absent value has no limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Quota {
    /// Limit of `stored_bytes`.
    pub stored_bytes: Option<u64>,
    /// Limit of `waiting_tasks`.
    pub waiting_tasks: Option<u64>,
    /// Limit of `fuel_today`.
    pub fuel_per_day: Option<u64>,
}

/// Use and quota of a key.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct KeyUsage {
    /// What it uses.
    pub used: Used,
    /// Its own limits, and the server's where it has none.
    pub quota: Quota,
}

/// One limit of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Limit {
    /// That of the server.
    Default,
    /// No limit, whatever the server's is.
    Unlimited,
    /// This much.
    AtMost(u64),
}

/// Request to change the quota of a key. An absent limit stays as it is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetQuota {
    /// Limit of its stored bytes.
    pub stored_bytes: Option<Limit>,
    /// Limit of its waiting tasks.
    pub waiting_tasks: Option<Limit>,
    /// Limit of its fuel in one day.
    pub fuel_per_day: Option<Limit>,
}

/// What `admin/keys/{key}/cancel-jobs` has ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CancelledJobs {
    /// Number of jobs.
    pub jobs: u32,
    /// Number of standing jobs.
    pub standing_jobs: u32,
    /// Number of questions: those that the key has asked, and those of its studies.
    pub questions: u32,
}

impl Limit {
    /// Reads `default`, `none`, or what `number` reads.
    pub fn parse(text: &str, number: fn(&str) -> Result<u64, String>) -> Result<Self, String> {
        match text {
            "default" => Ok(Self::Default),
            "none" => Ok(Self::Unlimited),
            _ => number(text).map(Self::AtMost),
        }
    }

    /// Reads the number of a quota.
    pub fn count(text: &str) -> Result<u64, String> {
        let number = whole_number(text).filter(|number| i64::try_from(*number).is_ok());
        number.ok_or_else(|| "write a whole number below 9e18, such as 100000 or 5e14".to_owned())
    }
}
