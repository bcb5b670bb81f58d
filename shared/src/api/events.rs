//! Job events: `GET jobs/{id}/events`, server-sent events with `Last-Event-ID`.

use super::bytes64;
use super::jobs::{AttemptReason, JobState, TaskCounts, WaitingReason};
use crate::ids::NodeKey;
use serde::{Deserialize, Serialize};

/// One event. Its SSE name is the tag. Its SSE id is a number that grows within the job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "event")]
pub enum JobEvent {
    /// The job's state changed. Also sent at the beginning of a stream, with the current counts,
    /// and when the job's program was withdrawn or has a newer version.
    #[serde(rename = "job.state")]
    JobState {
        /// State of the job.
        state: JobState,
        /// Number of tasks in each state.
        tasks: TaskCounts,
        /// Why the job ended, in words.
        reason: Option<String>,
        /// Why the version of the program was withdrawn. Only in events without an id.
        #[serde(default)]
        program_withdrawn: Option<String>,
        /// The highest version of the program that takes jobs, if it is newer than the job's. Only
        /// in events without an id.
        #[serde(default)]
        program_newer: Option<String>,
    },
    /// Why the job is waiting; null when it continues.
    #[serde(rename = "job.waiting")]
    JobWaiting {
        /// The reason.
        reason: Option<WaitingReason>,
    },
    /// A task gets more seats, or a seat was returned.
    #[serde(rename = "task.attempt")]
    TaskAttempt {
        /// The task.
        task: u32,
        /// The current attempt.
        attempt: u16,
        /// Why the seats changed.
        #[serde(deserialize_with = "crate::api::unknown::attempt_reason")]
        reason: AttemptReason,
    },
    /// The certificate of a task is committed.
    #[serde(rename = "task.accepted")]
    TaskAccepted {
        /// The task.
        task: u32,
        /// LEDGER.md's Cert.
        #[serde(with = "bytes64")]
        #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
        cert: Vec<u8>,
    },
    /// Tasks took results of earlier jobs.
    #[serde(rename = "task.reused")]
    TaskReused {
        /// Number of these tasks.
        tasks: u32,
    },
    /// A block with certificates or failures of the job has its storage quorum.
    #[serde(rename = "task.stored")]
    TaskStored {
        /// The tasks in the block, ascending.
        tasks: Vec<u32>,
    },
    /// A counted vote differs from the verdict.
    #[serde(rename = "task.dissent")]
    TaskDissent {
        /// The task.
        task: u32,
        /// The nodes that were outvoted.
        nodes: Vec<NodeKey>,
    },
    /// A task failed.
    #[serde(rename = "task.failed")]
    TaskFailed {
        /// The task.
        task: u32,
        /// Why it failed, in words.
        reason: String,
    },
    /// An event that this version does not know. Clients skip it.
    #[serde(rename = "unknown", other)]
    Unknown,
}

impl JobEvent {
    /// The SSE event name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::JobState { .. } => "job.state",
            Self::JobWaiting { .. } => "job.waiting",
            Self::TaskAttempt { .. } => "task.attempt",
            Self::TaskAccepted { .. } => "task.accepted",
            Self::TaskReused { .. } => "task.reused",
            Self::TaskStored { .. } => "task.stored",
            Self::TaskDissent { .. } => "task.dissent",
            Self::TaskFailed { .. } => "task.failed",
            Self::Unknown => "unknown",
        }
    }
}
