//! Standing jobs: the `orders` routes (docs/spec/SOURCES.md section 8).

use super::jobs::{JobState, Priority};
use super::{bytes64, json_text};
use crate::ids::{Digest, JobId, StandingJobId, SubmitterKey, UnixMs};
use crate::text::plural::counted;
use serde::{Deserialize, Serialize};

/// Maximum number of runs in one answer. The other ones are in the list of jobs.
pub const MAX_SHOWN_RUNS: usize = 20;

/// Request to begin a standing job. The same request again gives the same answer, with the common
/// file if it is still missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = PostOrder))]
#[serde(deny_unknown_fields)]
pub struct PostStandingJob {
    /// LEDGER.md's Order with its signature.
    #[serde(rename = "order", with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub standing: Vec<u8>,
    /// Title of its runs: plain text of at most 200 characters, shown to volunteers.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_length = 200))]
    pub title: String,
    /// Priority of its runs among the jobs of its key. If absent: `normal`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub priority: Option<Priority>,
    /// With `false`, it starts no run over a version that is known to be wrong, and publishes no
    /// outputs of such a run. Otherwise their verdicts say so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accept_doubt: Option<bool>,
}

/// Answer to a new standing job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderPosted))]
pub struct StandingJobPosted {
    /// Id of the standing job.
    #[serde(rename = "order_id")]
    pub standing_id: StandingJobId,
    /// The common file, if this key must still upload it before the first run.
    #[serde(default)]
    pub missing: Option<Digest>,
    /// Of a job with files: all chunks that its key must still upload. `missing` is the first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_chunks: Vec<Digest>,
    /// An older standing job that publishes the same source and has not ended. It begins no more
    /// runs, unless the new one is cancelled.
    #[serde(default)]
    pub replaces: Option<StandingJobId>,
}

/// State of a standing job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderState))]
#[serde(rename_all = "snake_case")]
pub enum StandingJobState {
    /// Its entry waits for the storage quorum, or for the common file.
    Recording,
    /// It waits for a new version.
    Waiting,
    /// A run is going on, or its outputs are being published.
    Running,
    /// The newest version cannot be run. `problem` says why.
    Blocked,
    /// No run follows.
    Ended,
    /// A state that this version does not know.
    #[serde(skip_deserializing)]
    Unknown,
}

impl StandingJobState {
    /// The word in answers and messages.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Recording => "recording",
            Self::Waiting => "waiting",
            Self::Running => "running",
            Self::Blocked => "blocked",
            Self::Ended => "ended",
            Self::Unknown => "unknown",
        }
    }
}

/// Why a standing job does not run, or does not publish.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderProblem))]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum StandingJobProblem {
    /// The newest version has more chunks than a run may have tasks.
    TooManyTasks {
        /// Number of chunks.
        found: u32,
        /// Maximum number of tasks of a run.
        most: u32,
    },
    /// The version of the program was withdrawn.
    ProgramWithdrawn,
    /// The source was taken down, or no version is kept that may be run.
    NoVersion,
    /// The submitter may no longer read the source.
    MayNotRead,
    /// The submitter may not post jobs now, or has too many.
    Submitter {
        /// The server's words.
        detail: String,
    },
    /// Tasks of the newest run failed, so its outputs are not published.
    Failed {
        /// Number of these tasks.
        tasks: u32,
    },
    /// The newest run has expired, or was cancelled or stopped.
    RunUnfinished,
    /// All outputs of the newest run are empty. Only older releases publish nothing then.
    NoOutputs,
    /// The outputs could not be published.
    NotPublished {
        /// The server's words.
        detail: String,
    },
    /// A problem that this version does not know.
    #[serde(other)]
    Unknown,
}

impl std::fmt::Display for StandingJobProblem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::TooManyTasks { found, most } => write!(
                f,
                "the newest version has {found} chunks, a run may have {most} tasks: renew the standing job with a higher number"
            ),
            Self::ProgramWithdrawn => f.write_str("its version of the program was withdrawn"),
            Self::NoVersion => f.write_str("the source has no version that it may run"),
            Self::MayNotRead => f.write_str("its submitter may no longer read the source"),
            Self::Submitter { detail } => f.write_str(detail),
            Self::Failed { tasks } => write!(
                f,
                "{} of its newest run failed, so nothing was published",
                counted(*tasks, "task")
            ),
            Self::RunUnfinished => {
                f.write_str("its newest run expired, or was cancelled or stopped")
            }
            Self::NoOutputs => {
                f.write_str("all outputs of its newest run are empty, so nothing was published")
            }
            Self::NotPublished { detail } => write!(f, "its outputs were not published: {detail}"),
            Self::Unknown => f.write_str("it has a problem that this version does not know"),
        }
    }
}

/// Why a standing job has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderEnd))]
#[serde(rename_all = "snake_case")]
pub enum StandingJobEnd {
    /// It has had all of its runs.
    Runs,
    /// Its time is over.
    Until,
    /// By its submitter.
    Cancelled,
    /// By the operator.
    Stopped,
    /// A reason that this version does not know.
    #[serde(other)]
    Unknown,
}

impl StandingJobEnd {
    /// Text for people.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Runs => "it has had all of its runs",
            Self::Until => "its time is over",
            Self::Cancelled => "cancelled by its submitter",
            Self::Stopped => "ended by the operator",
            Self::Unknown => "for a reason that this version does not know",
        }
    }
}

/// A run of a standing job, as everybody sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RunView {
    /// Id of the job.
    pub job_id: JobId,
    /// Number of the version that it reads.
    pub version: u64,
    /// State of the job.
    pub state: JobState,
    /// Number of tasks.
    pub task_count: u32,
    /// Number of tasks that took the result of an earlier job.
    pub taken: u32,
    /// Number of failed tasks.
    pub failed: u32,
    /// When it began.
    pub created_at_ms: UnixMs,
    /// When it ended.
    #[serde(default)]
    pub ended_at_ms: Option<UnixMs>,
    /// Number of the version that has its outputs, the newest one if there are several.
    #[serde(default)]
    pub published: Option<u64>,
}

/// A standing job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderView))]
pub struct StandingJobView {
    /// Id of the standing job.
    #[serde(rename = "order_id")]
    pub standing_id: StandingJobId,
    /// Key of its submitter.
    pub submitter_key: SubmitterKey,
    /// The program as `name@version`.
    pub program: String,
    /// Name of the source that it reads.
    pub reads: String,
    /// Name of the source that gets its outputs.
    #[serde(default)]
    pub publishes: Option<String>,
    /// State of the standing job.
    #[serde(deserialize_with = "crate::api::unknown::standing_state")]
    pub state: StandingJobState,
    /// Why it does not run, or did not publish.
    #[serde(with = "json_text", default)]
    pub problem: Option<StandingJobProblem>,
    /// Why it has ended.
    #[serde(default)]
    pub end: Option<StandingJobEnd>,
    /// Number of runs so far.
    pub runs: u32,
    /// Maximum number of runs.
    pub most_runs: u32,
    /// No run begins at this time or later.
    pub until_ms: UnixMs,
    /// When it was posted.
    pub created_at_ms: UnixMs,
    /// The priority with which its runs begin.
    #[serde(default, deserialize_with = "crate::api::unknown::priority")]
    pub priority: Priority,
    /// Whether it waits while its input is known to be wrong.
    #[serde(default)]
    pub refuses_wrong_input: bool,
    /// Its newest runs, the newest first; the first 20.
    pub newest_runs: Vec<RunView>,
    /// LEDGER.md's Order with its signature.
    #[serde(rename = "order", with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub standing: Vec<u8>,
}

impl StandingJobView {
    pub fn status(&self) -> StandingJobStatus {
        StandingJobStatus {
            standing_id: self.standing_id,
            state: self.state,
            problem: self.problem.clone(),
            end: self.end,
        }
    }

    /// Whether its submitter or the operator has ended it. One that has only used up its runs or
    /// its time may still publish corrected outputs.
    pub const fn is_revoked(&self) -> bool {
        matches!(
            self.end,
            Some(StandingJobEnd::Cancelled | StandingJobEnd::Stopped)
        )
    }
}

/// What a standing job does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = OrderStatus))]
pub struct StandingJobStatus {
    /// Id of the standing job.
    #[serde(rename = "order_id")]
    pub standing_id: StandingJobId,
    /// State of the standing job.
    #[serde(deserialize_with = "crate::api::unknown::standing_state")]
    pub state: StandingJobState,
    /// Why it does not run, or did not publish.
    #[serde(with = "json_text", default)]
    pub problem: Option<StandingJobProblem>,
    /// Why it has ended.
    #[serde(default)]
    pub end: Option<StandingJobEnd>,
}

/// The state, with the reason for it.
impl std::fmt::Display for StandingJobStatus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let state = self.state.as_str();
        match (&self.end, &self.problem) {
            (Some(end), Some(problem)) => write!(f, "{state}: {}; {problem}", end.words()),
            (Some(end), None) => write!(f, "{state}: {}", end.words()),
            (None, Some(problem)) => write!(f, "{state}: {problem}"),
            (None, None) => f.write_str(state),
        }
    }
}
