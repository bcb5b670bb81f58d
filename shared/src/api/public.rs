//! What everybody may see: the public list of jobs, their progress, links to share them, and names
//! of volunteers. Also why the tasks of a job failed, which only its submitter sees.

use super::doubts::Doubts;
use super::jobs::{Activity, JobState, TaskCounts, WaitingReason};
use super::verdict::Verdict;
use super::{bytes64, json_text, routes, whole_number};
use crate::ids::{JobId, UnixMs};
use crate::job::Shown;
use crate::program::picture::PictureShape;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};

/// Maximum number of squares that stand for the tasks of a job. With more tasks, a square is
/// several.
pub const MAX_SQUARES: u32 = 10_000;

/// A job in the public list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PublicJob {
    /// Id of the job.
    pub job_id: JobId,
    /// Number of the job: the index of its ledger entry. Absent until it is on the ledger.
    pub number: Option<u64>,
    /// Title of the job, plain text.
    pub title: String,
    /// Who posted it, in their own words: plain text.
    pub by: String,
    /// What it is for: plain text and line feeds.
    pub purpose: String,
    /// The program as `name@version`.
    pub program: String,
    /// What everybody may see of it.
    #[serde(deserialize_with = "crate::api::unknown::shown")]
    pub shown: Shown,
    /// State of the job.
    pub state: JobState,
    /// Why the job is waiting.
    #[serde(with = "json_text", default)]
    pub waiting: Option<WaitingReason>,
    /// Number of tasks in each state. Tasks whose exit code is an answer, by the program's notes,
    /// count as stored.
    pub tasks: TaskCounts,
    /// Number of tasks.
    pub task_count: u32,
    /// Number of volunteers whose votes counted.
    pub helpers: u32,
    /// Estimated time left, seconds, lowest and highest. Absent while there is too little data, and
    /// while nobody can compute the job.
    pub seconds_left: Option<[u64; 2]>,
    /// When the job was recorded.
    pub created_at_ms: UnixMs,
    /// When the job ended.
    pub ended_at_ms: Option<UnixMs>,
    /// The picture that its outputs are tiles of, if they are and everybody may read them.
    pub picture: Option<PictureShape>,
    /// Results in doubt. Absent if there is nothing to report.
    #[serde(default)]
    pub doubts: Option<Doubts>,
    /// The server's verdict on the result of the job and its reruns.
    #[serde(default)]
    pub verdict: Option<Verdict>,
}

impl PublicJob {
    pub fn verdict(&self) -> Verdict {
        Verdict::reported(self.verdict.as_ref(), self.doubts)
    }

    /// Path and query of its public picture, which change with the picture. `None` while that is
    /// empty or in doubt.
    pub fn picture_address(&self) -> Option<String> {
        let verdict = self.verdict();
        if self.picture.is_none() || self.tasks.stored == 0 || verdict.is_doubted() {
            return None;
        }

        let path = routes::picture(self.job_id).target;
        let (done, replaced) = (self.tasks.stored, verdict.evidence.replaced);
        Some(format!("{path}?version={done}.{replaced}"))
    }
}

/// Progress of one job. It is the same for all who may see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobProgress {
    /// The job as in the public list.
    pub job: PublicJob,
    /// Why the job ended, in words, if the state does not say it.
    pub reason: Option<String>,
    /// Why the job is waiting.
    #[serde(with = "json_text", default)]
    pub waiting: Option<WaitingReason>,
    /// Number of jobs that run tasks of this one again.
    pub reruns: u32,
    /// Where the time goes, for the job or else for its oldest unfinished rerun.
    #[serde(default)]
    pub activity: Option<Activity>,
    /// How long the job and its reruns took, ms. Absent until all have ended.
    #[serde(default)]
    pub took_ms: Option<u64>,
    /// When the job expires, or else its oldest unfinished rerun. Absent once all have ended.
    #[serde(default)]
    pub deadline_ms: Option<UnixMs>,
    /// The tasks in order, one character for each square: `0` to `9` say how many tenths of its
    /// tasks are done, `+` that all are, and `x` that one or more failed. A square of one task is
    /// `r` while that runs, and until its result is on the ledger.
    pub squares: String,
    /// Number of tasks in a square. The last square may have fewer.
    pub tasks_per_square: u32,
    /// Volunteers with a name, most results first; at most 100.
    pub helpers: Vec<Helper>,
    /// LEDGER.md's Face with its signature. Absent if there is none, or if the operator has hidden
    /// it.
    #[serde(rename = "face", with = "bytes64::option", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub listing: Option<Vec<u8>>,
    /// Name of the project that the job belongs to.
    #[serde(default)]
    pub project: Option<String>,
    /// Whether the job shows its result, but its reduce stage may read files that are not public.
    /// Visitors may then be unable to build the result.
    #[serde(default)]
    pub has_private_files: bool,
}

impl JobProgress {
    /// Empty once the job and its reruns have ended.
    pub fn activity(&self) -> Activity {
        self.activity.unwrap_or_default()
    }
}

/// The character in [`JobProgress::squares`] for so many `tasks`, of which some are `done`.
pub fn square(done: usize, tasks: usize, has_failed: bool) -> char {
    if has_failed {
        return 'x';
    }
    let tenths = done * 10 / tasks.max(1);
    "0123456789".chars().nth(tenths).unwrap_or('+')
}

/// A volunteer that helped with a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Helper {
    /// Its name. Others may have the same one.
    pub name: String,
    /// Number of its results that counted.
    pub results: u32,
}

/// Request to say what everybody may see of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = SetFace))]
#[serde(deny_unknown_fields)]
pub struct SetListing {
    /// LEDGER.md's Face with the submitter's signature.
    #[serde(rename = "face", with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub listing: Vec<u8>,
    /// Name of the submitter's project that the job belongs to from now on; empty for none. If
    /// absent, the job stays in its project, unless it shows nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
}

/// Request to make a link with which others see a job and its result, or to take it back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ShareJob {
    /// Whether there is a link from now on.
    pub shared: bool,
    /// Days from now until the link expires. If absent, an existing link keeps its expiry time, and
    /// a new one has none.
    #[serde(
        default,
        deserialize_with = "whole_number::option",
        skip_serializing_if = "Option::is_none"
    )]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 36525))]
    pub expires_in_days: Option<u32>,
}

/// The link of a job.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobLink {
    /// `mhl_` and 32 hex digits. Absent if the job has no link.
    pub link: Option<String>,
    /// When the link expires. Absent if it never does.
    #[serde(default)]
    pub expires_at_ms: Option<UnixMs>,
}

/// Who may read the inputs of a job, besides its submitter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum InputReaders {
    #[default]
    Nobody,
    /// Those who have the link in [`SharedInputs`].
    Link,
    Everybody,
}

/// Request to share the inputs of a job, or to stop that.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ShareInputs {
    /// Who may read them from now on.
    pub readers: InputReaders,
    /// Days from now until the sharing ends. If absent, inputs that are shared keep their expiry
    /// time, and others get none.
    #[serde(
        default,
        deserialize_with = "whole_number::option",
        skip_serializing_if = "Option::is_none"
    )]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 36525))]
    pub expires_in_days: Option<u32>,
}

/// With whom the inputs of a job are shared.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SharedInputs {
    /// Who may read them.
    #[serde(deserialize_with = "crate::api::unknown::input_readers")]
    pub readers: InputReaders,
    /// The link that shows the job with its inputs. Absent unless `readers` is `link`.
    pub link: Option<String>,
    /// When the sharing ends. Absent if it never does.
    #[serde(default)]
    pub expires_at_ms: Option<UnixMs>,
}

/// Why tasks of a job failed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobFailures {
    /// Groups of tasks that failed for the same reason, the largest first; at most 20.
    pub groups: Vec<FailureGroup>,
}

/// Tasks that failed for the same reason.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FailureGroup {
    /// The outcome of the first of them. Absent if no outcome was accepted.
    pub outcome: Option<Outcome>,
    /// The reason in English.
    pub reason: String,
    /// Number of tasks.
    pub tasks: u32,
    /// The first of them.
    pub first: u32,
    /// End of what the program wrote to stderr, if a majority of a task's volunteers sent the same;
    /// at most 4 KiB, unverified.
    pub words: String,
}

/// Request to name a volunteer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NameNode {
    /// LEDGER.md's Name with the node's signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub statement: Vec<u8>,
}

/// Request of an operator to hide what somebody else wrote, or to show it again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Hide {
    /// Whether it is hidden from now on.
    pub hidden: bool,
}
