//! The feed of a job: `GET jobs/{id}/feed`, server-sent events with all that a waiting reader needs.
//!
//! Other routes serve every part of an update too. A reader checks it in the same way, and asks
//! those routes for whatever the feed leaves out.

use super::bytes64;
use super::doubts::DoubtsPage;
use super::jobs::{JobView, JobWarnings, TaskResult};
use super::public::JobProgress;
use serde::{Deserialize, Serialize};

/// The feed of a job with more tasks has no results. They are cheaper to fetch in large pages.
pub const MAX_FEED_TASKS: u32 = 2_000;

/// When a result is handed out.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Release {
    /// Once its block is on the ledger.
    #[default]
    OnLedger,
    /// An output with status 0 as soon as its certificate is committed. Other results wait for their
    /// block.
    BeforeBlock,
}

impl Release {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::OnLedger => "on_ledger",
            Self::BeforeBlock => "before_block",
        }
    }
}

/// One event of a feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobUpdate {
    /// Time from the request until the server began to make this update, ms. It tells a reader
    /// whether the update has waited in a buffer.
    pub after_ms: u64,
    /// The job. Its verdict is newer than `results`.
    pub job: JobView,
    /// The answer of `GET jobs/{id}/progress`, if the reader has asked for it.
    #[serde(default)]
    pub progress: Option<JobProgress>,
    /// New results. One that comes before its block has no `index`, and comes again with it.
    #[serde(default)]
    pub results: Vec<TaskResult>,
    /// The only page of `GET jobs/{id}/doubts`, once the reader has a result for every task.
    #[serde(default)]
    pub doubts: Option<DoubtsPage>,
    /// The answer of `GET jobs/{id}/warnings`, once the job has ended.
    #[serde(default)]
    pub warnings: Option<JobWarnings>,
    /// The proof of a small job that has ended.
    #[serde(default)]
    pub proof: Option<FeedProof>,
}

impl JobUpdate {
    /// An update with nothing but the job.
    pub const fn of(job: JobView) -> Self {
        Self {
            after_ms: 0,
            job,
            progress: None,
            results: Vec::new(),
            doubts: None,
            warnings: None,
            proof: None,
        }
    }
}

/// A proof bundle, with what a reader needs to accept its checkpoint.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FeedProof {
    /// The answer of `GET jobs/{id}/proof` for all tasks.
    pub bundle: String,
    /// The tiles that lead from `known_size` to the bundle's checkpoint, and `restored`.
    #[serde(default)]
    pub parts: Vec<LedgerPart>,
}

/// The answer of a route of the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LedgerPart {
    /// Its path below `ledger/`, such as `tile/0/000.p/35`.
    pub path: String,
    /// The body of the answer.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub bytes: Vec<u8>,
}
