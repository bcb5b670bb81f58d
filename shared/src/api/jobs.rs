//! Jobs, their tasks and results: the `jobs` routes.

mod activity;
mod earlier_result;
mod headline;
mod lacking;
mod policy_wait;
mod priority;
mod reason;
mod reuse;
mod state;
mod waiting_reason;

pub use activity::Activity;
pub use earlier_result::{EarlierResult, MAX_EARLIER_RESULTS, outputs_root};
pub use headline::Headline;
pub use lacking::Lacking;
pub use policy_wait::PolicyWait;
pub use priority::{Priority, SetPriority};
pub use reason::JobReason;
pub use reuse::{Computed, ReusableJob, ReusableJobs, ReuseView};
pub use state::JobState;
pub use waiting_reason::WaitingReason;

use super::disputes::Dispute;
use super::doubts::Doubts;
use super::verdict::Verdict;
use super::{bytes64, json_text};
use crate::ids::{Digest, JobId, NodeKey, StandingJobId, SubmitterKey, UnixMs};
use crate::job::Limits;
use crate::volunteer::protocol::UnableReason;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::num::NonZeroU32;

/// Longest title, characters.
pub const MAX_TITLE_CHARS: usize = 200;

/// A job to submit. Submitting the same job again gives the same answer, with the blobs that are
/// still missing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SubmitJob {
    /// LEDGER.md's Job with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub job: Vec<u8>,
    /// The leaf list: 40 bytes a leaf for a job over chunks, 4 bytes a leaf for a job that reruns
    /// tasks of another job, empty for a range or a source.
    #[serde(with = "bytes64", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub leaves: Vec<u8>,
    /// Plain text of at most 200 characters, shown to volunteers.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_length = 200))]
    pub title: String,
    /// Its priority among the jobs of its key. If absent: that of the job whose tasks it reruns, or
    /// `normal`. As with the title, only the first submission counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub priority: Option<Priority>,
    /// The results of earlier jobs that the input was made from; at most 1,000. The job's verdict
    /// then includes theirs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(max_items = 1000))]
    pub input_from: Vec<EarlierResult>,
    /// With `false`, the job is refused if its source or an earlier result is known to be wrong.
    /// Otherwise it is admitted, and its verdict says so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accept_doubt: Option<bool>,
    /// The job whose tasks this one runs with a corrected program.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrects: Option<CorrectedTasks>,
    /// The job is stopped once so many of its tasks have failed. Exit codes that the program's notes
    /// call answers are no failures.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<u32>, minimum = 1))]
    pub max_failures: Option<NonZeroU32>,
    /// Small inputs, the common file, the file list and chunks of files, in the format of
    /// `POST blobs`. The job must name each of them. They are stored together with the job, so only
    /// the first submission counts.
    #[serde(with = "bytes64", default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub blobs: Vec<u8>,
    /// Whether the answer is to describe the job.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wants_view: bool,
}

/// The tasks of an earlier job of the same key that a correction runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CorrectedTasks {
    /// The earlier job. It is neither a rerun nor a correction.
    pub job_id: JobId,
    /// For each task of the correction, the number of the earlier task: 4 bytes, ascending, as in
    /// the leaf list of a rerun.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub tasks: Vec<u8>,
}

/// Answer to a submission.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobSubmitted {
    /// Id of the job.
    pub job_id: JobId,
    /// Blobs that this key must still upload before tasks are assigned; the first 10,000.
    /// They include all missing chunks of files.
    pub missing: Vec<Digest>,
    /// Number of missing blobs in all.
    pub missing_total: u64,
    /// The job, if the request `wants_view` and its sender may read the job.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub view: Option<Box<JobView>>,
}

/// Number of tasks in each state. The sum is the number of tasks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskCounts {
    /// No node holds a seat.
    pub waiting: u32,
    /// At least one node holds a seat.
    pub running: u32,
    /// Decided, not yet committed.
    pub voted: u32,
    /// Certified and committed, not yet stored.
    pub accepted: u32,
    /// Certified, in a block with its storage quorum. Only these tasks are done.
    pub stored: u32,
    /// Failed, stored or not.
    pub failed: u32,
}

/// A job as its submitter sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobView {
    /// Id of the job.
    pub job_id: JobId,
    /// Key of the submitter.
    pub submitter_key: SubmitterKey,
    /// Title of the job, plain text.
    pub title: String,
    /// Title in the job's latest listing, even if that shows nothing. Only its submitter and admins
    /// are told.
    #[serde(default)]
    pub listing_title: Option<String>,
    /// The program as `name@version`.
    pub program: String,
    /// Why this version of the program was withdrawn. Absent while it takes new jobs.
    #[serde(default)]
    pub program_withdrawn: Option<String>,
    /// The highest version of the program that takes jobs, if the job has a lower one.
    #[serde(default)]
    pub program_newer: Option<String>,
    /// Arguments of the program. Invalid UTF-8 is replaced.
    #[serde(default)]
    pub args: Vec<String>,
    /// State of the job.
    pub state: JobState,
    /// Why the job ended, in words, if the state does not say it.
    pub reason: Option<String>,
    /// Why the job is waiting.
    #[serde(with = "json_text", default)]
    pub waiting: Option<WaitingReason>,
    /// Number of tasks in each state.
    pub tasks: TaskCounts,
    /// Number of tasks.
    pub task_count: u32,
    /// Number of failed tasks whose exit code is an answer, by the program's notes.
    #[serde(default)]
    pub answers: u32,
    /// The trust level.
    pub trust: u8,
    /// The selection policy. A program is `program:MODULE_SHA256:MANIFEST_SHA256`.
    pub policy: String,
    /// The selection policy as `name@version`, if it is a program.
    #[serde(default)]
    pub policy_program: Option<String>,
    /// Its priority among the jobs of its key.
    #[serde(default, deserialize_with = "crate::api::unknown::priority")]
    pub priority: Priority,
    /// Limits of each task.
    pub limits: Limits,
    /// Votes counted in certificates so far.
    pub votes: u64,
    /// Votes that were outvoted.
    pub dissent: u64,
    /// When the job was recorded.
    pub created_at_ms: UnixMs,
    /// When the job ended.
    pub ended_at_ms: Option<UnixMs>,
    /// When the job expires.
    pub deadline_ms: UnixMs,
    /// Outputs are kept until this time. Known once the job has ended. It moves on while the job's
    /// project has open work or shows its result.
    pub kept_until_ms: Option<UnixMs>,
    /// Whether the outputs were deleted. Their hashes stay on the ledger, in the certificates.
    pub outputs_expired: bool,
    /// Whether the submitter shares the inputs with the caller. False for the submitter.
    #[serde(default)]
    pub inputs_shared: bool,
    /// When its data was deleted on request.
    #[serde(default)]
    pub deleted_at_ms: Option<UnixMs>,
    /// Estimated time left, seconds, lowest and highest. Absent while there is too little data, and
    /// while nobody can compute the job.
    pub seconds_left: Option<[u64; 2]>,
    /// Where its time goes. Absent once it has ended.
    #[serde(default)]
    pub activity: Option<Activity>,
    /// LEDGER.md's Job with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub job: Vec<u8>,
    /// SHA-256 of the leaf list, a blob that the submitter may read. Absent for a range.
    pub leaves_sha256: Option<Digest>,
    /// The job of which this one reruns tasks. Results count for that job.
    pub parent: Option<JobId>,
    /// Jobs that rerun tasks of this one, oldest first.
    pub subsets: Vec<JobId>,
    /// Results that were there already. Absent until that is known, and if the job shares none.
    #[serde(default)]
    pub reuse: Option<ReuseView>,
    /// The standing job of which this one is a run.
    #[serde(rename = "order", default)]
    pub standing: Option<StandingJobId>,
    /// Results in doubt. Absent if there is nothing to report.
    #[serde(default)]
    pub doubts: Option<Doubts>,
    /// The server's verdict on the result of the job and its reruns. Storage nodes give none.
    #[serde(default)]
    pub verdict: Option<Verdict>,
    /// Name of the project that the job belongs to.
    #[serde(default)]
    pub project: Option<String>,
    /// The job whose tasks this one runs with a corrected program. Only its submitter is told.
    #[serde(default)]
    pub corrects: Option<JobId>,
    /// Jobs that run tasks of this one with a corrected program, oldest first. Other readers are
    /// told of those whose results they may see.
    #[serde(default)]
    pub corrections: Vec<JobId>,
}

impl JobView {
    /// The title that its submitter has chosen last. It may be empty.
    pub fn latest_title(&self) -> &str {
        self.listing_title.as_deref().unwrap_or(&self.title)
    }

    pub fn verdict(&self) -> Verdict {
        Verdict::reported(self.verdict.as_ref(), self.doubts)
    }
}

/// State of one task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum TaskState {
    /// No node holds a seat.
    Waiting,
    /// At least one node holds a seat.
    Running,
    /// Decided, not yet committed.
    Voted,
    /// Certified and committed.
    Accepted,
    /// In a block with its storage quorum.
    Stored,
    /// Failed: no outcome was accepted.
    Failed,
    /// A state that this version does not know.
    #[serde(other)]
    Unknown,
}

/// One task of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskView {
    /// Index of the task.
    pub task: u32,
    /// State of the task.
    pub state: TaskState,
    /// The current attempt, from 1.
    pub attempt: u16,
    /// Seats in this attempt.
    pub chosen: u8,
    /// The accepted outcome.
    pub outcome: Option<Outcome>,
    /// The bits of `relaxed` in LEDGER.md.
    pub relaxed: u8,
    /// Seats that are held or have voted.
    pub seats: Vec<SeatView>,
    /// When the oldest seat that has not voted yet was assigned.
    #[serde(default)]
    pub running_since_ms: Option<UnixMs>,
    /// Why the task failed, in words.
    pub failure: Option<String>,
    /// Decisions with disagreeing votes, or that were found wrong later, oldest first. Only in
    /// `GET jobs/{id}/tasks/{task}`.
    #[serde(default)]
    pub disputes: Vec<Dispute>,
}

/// One seat of a task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SeatView {
    /// Number of the seat.
    pub seat: u8,
    /// The attempt in which it was opened.
    pub attempt: u16,
    /// The node that holds it.
    pub node_key: NodeKey,
    /// Whether the node has voted.
    pub voted: bool,
    /// The outcome that the node voted for. Hidden until the verdict.
    pub outcome: Option<Outcome>,
    /// Whether the vote agrees with the verdict.
    pub agrees: Option<bool>,
    /// Whether this is a test vote, which is not counted: the coordinator had a decided task run
    /// once more. This field and the next ones are set only in disputes.
    #[serde(default)]
    pub is_test: bool,
    /// The engine that the node says it uses.
    #[serde(default)]
    pub engine: String,
    /// Time that the node needed for the task, ms, as measured by the coordinator.
    #[serde(default)]
    pub ran_ms: Option<u64>,
}

/// Log of one task: what its guests wrote to stderr, unverified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskLog {
    /// The task.
    pub task: u32,
    /// One entry for each vote that came with text.
    pub entries: Vec<TaskLogEntry>,
}

/// What the guest of one volunteer wrote.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskLogEntry {
    /// The node that voted.
    pub node_key: NodeKey,
    /// The attempt.
    pub attempt: u16,
    /// The seat.
    pub seat: u8,
    /// The outcome that it voted for.
    pub outcome: Outcome,
    /// The last 4 KiB of stderr. Invalid UTF-8 is replaced.
    pub stderr: String,
}

/// Summary of what the guests of a job wrote to stderr, unverified. Only texts that a majority of a
/// task's volunteers sent are listed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobWarnings {
    /// Number of decided tasks whose guests wrote something.
    pub tasks: u32,
    /// Texts from the first of these tasks, the most frequent first.
    pub texts: Vec<Warning>,
}

/// A text that guests wrote to stderr.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Warning {
    /// The first task with this text.
    pub task: u32,
    /// At most the last 4 KiB. Invalid UTF-8 is replaced.
    pub text: String,
}

/// Maximum number of tasks in a proof bundle that the coordinator makes once for all visitors.
pub const MAX_SHARED_BUNDLE_TASKS: u32 = 2_000;

/// A page of `GET jobs/{id}/results?after=`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ResultsPage {
    /// Decided tasks in task order, stored or not. Undecided tasks are left out; request the page
    /// again later to get them.
    pub results: Vec<TaskResult>,
    /// The last task in this page. Pass it as `after` to get the next page. Absent when the page is
    /// empty.
    pub last_task: Option<u32>,
    /// Whether more tasks after `last_task` are decided already.
    pub more: bool,
}

/// One decided task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskResult {
    /// Index of the task.
    pub task: u32,
    /// LEDGER.md's Cert, or Fail when `failed`.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub entry: Vec<u8>,
    /// Whether the entry is a Fail.
    pub failed: bool,
    /// Index of the entry on the ledger. Absent until its block has its storage quorum: until then
    /// the task is not done, as storage nodes may refuse the entry, and the task is decided again.
    /// With `earlier_job`, it is the index of the Same with which the result was taken.
    #[serde(default)]
    pub index: Option<u64>,
    /// The earlier job from which the result was taken, as LEDGER.md's Job without its signature.
    /// `entry` is the Cert of that job then.
    #[serde(with = "bytes64::option", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub earlier_job: Option<Vec<u8>>,
    /// The output, if it fits into this page. Otherwise use `GET blobs/{output_sha256}`.
    #[serde(with = "bytes64::option", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub output: Option<Vec<u8>>,
}

/// Request to cancel a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CancelJob {
    /// LEDGER.md's cancel with the submitter's signature; absent when an admin cancels.
    #[serde(with = "bytes64::option", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub cancel: Option<Vec<u8>>,
}

/// Why a task got more seats, or a seat was returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum AttemptReason {
    /// No outcome can reach a majority of the seats, so two more are opened.
    NoMajority,
    /// The first votes differ, so more of the chosen seats are opened.
    VotesDiffer,
    /// A node was unable to run the task.
    Unable {
        /// The node's reason.
        reason: UnableReason,
    },
    /// A node left, or its lease expired.
    Returned,
    /// Storage nodes refused the certificate or failure, and the task runs again.
    Refused,
    /// The referee contradicted the certificate, which is now void. The task is decided again.
    Void,
    /// A reason that this version does not know.
    #[serde(other)]
    Unknown,
}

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
    /// A reason that this version does not know.
    #[serde(other)]
    Unknown,
}

impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Paused => "paused; `manyhands job resume` resumes it",
            Self::PausedByAdmin => "paused by an admin",
            Self::FuelQuota => {
                "its key has used up its fuel for today (`manyhands key usage`); it continues at midnight UTC"
            }
            Self::StorageQuota => {
                "its key stores more than its quota (`manyhands key usage`); `manyhands job delete` frees space"
            }
            Self::FullDisk => "the coordinator's disk is nearly full; its operator must free disk space",
            Self::Unknown => "held back for a reason that this version does not know",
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
