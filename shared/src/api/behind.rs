//! Why a published result is not that of the newest data and the present function
//! (docs/spec/SOURCES.md section 7).

use super::standing_jobs::StandingJobStatus;
use crate::source::Source;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A step of a chain that is not up to date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Behind {
    /// The version that is not up to date.
    pub step: VersionName,
    /// What has changed since it was made.
    pub cause: BehindCause,
    /// The version that it is behind, for the causes `version` and `data`.
    #[serde(default)]
    pub newest: Option<VersionName>,
    /// The standing job of this step, if it has one. Its state says why nothing newer is there.
    #[serde(rename = "order", default)]
    pub standing: Option<StandingJobStatus>,
}

/// Names a version of a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct VersionName {
    /// Name of the source.
    pub name: String,
    /// Number of the version.
    pub version: u64,
}

/// What has changed since a version was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum BehindCause {
    /// Its own source has a newer version.
    Version,
    /// Its input has other data by now.
    Data,
    /// The present standing job has another program, arguments, common file or seed.
    Function,
    /// One of its outputs has turned out to be wrong.
    Correction,
    /// The chain is too long to check. Clients treat causes that they do not know in the same way.
    #[serde(other)]
    Unknown,
}

impl VersionName {
    pub fn of(version: &Source) -> Self {
        Self {
            name: version.name.clone(),
            version: version.version,
        }
    }
}

impl fmt::Display for VersionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.name, self.version)
    }
}
