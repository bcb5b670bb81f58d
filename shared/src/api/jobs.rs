//! Jobs, their tasks and results: the `jobs` routes.

mod activity;
mod headline;
mod lacking;
mod policy_wait;
mod priority;
mod reason;
mod reuse;
mod state;

pub use activity::Activity;
pub use headline::Headline;
pub use lacking::Lacking;
pub use policy_wait::PolicyWait;
pub use priority::{Priority, SetPriority};
pub use reason::JobReason;
pub use reuse::{Computed, ReuseView};
pub use state::JobState;

use super::disputes::Dispute;
use super::doubts::Doubts;
use super::{bytes64, json_text};
use crate::ids::{Digest, JobId, NodeKey, StandingJobId, SubmitterKey, UnixMs};
use crate::job::Limits;
use crate::text::plural::counted;
use crate::volunteer::protocol::UnableReason;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Longest title, characters.
pub const MAX_TITLE_CHARS: usize = 200;

/// A job to submit. Submitting the same job again gives the same answer, with the blobs that are
/// still missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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

/// Why a job is waiting, or is not running faster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum WaitingReason {
    /// Some inputs are not uploaded yet.
    Inputs {
        /// Number of missing inputs.
        missing: u64,
    },
    /// Fewer eligible volunteers than a majority are connected, so no task can start.
    TooFewVolunteers {
        /// Connected volunteers that may take this job's tasks.
        eligible: u32,
        /// Volunteers needed to start a task: the majority.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
        /// Whether a task has passed its wall-clock limit on a majority of its seats, and no
        /// volunteer is left to try it. It fails in ten seconds unless another one joins.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        timed_out: bool,
        /// Set if the job's policy program keeps volunteers from taking it. Released clients could
        /// not read a reason of its own.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        policy: Option<PolicyWait>,
    },
    /// Tasks run, but one more volunteer is needed if the first votes differ.
    OneMoreIfDisagree {
        /// Connected volunteers that may take this job's tasks.
        eligible: u32,
        /// The trust level.
        trust: u32,
    },
    /// Too few different networks are connected (`--diversity strict`).
    TooFewNetworks {
        /// Connected networks.
        networks: u32,
        /// Networks needed to start a task.
        needed: u32,
    },
    /// Too few proven volunteers are connected (`--diversity strict`).
    TooFewProven {
        /// Connected proven volunteers.
        proven: u32,
        /// Proven volunteers needed to start a task.
        needed: u32,
    },
    /// The job's policy is `proven`, and too few proven volunteers are connected.
    ProvenOnly {
        /// Connected proven volunteers that may take this job's tasks.
        proven: u32,
        /// Proven volunteers needed to start a task.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
    },
    /// The job's policy is `pool`, and too few members of its group are connected.
    PoolOnly {
        /// Connected members that may take this job's tasks.
        members: u32,
        /// Members needed to start a task.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
    },
    /// No eligible volunteer is free. Each is busy, or lost the open tasks without a vote and must
    /// wait before it gets them again. With `held`, the job itself begins no tasks.
    AllBusy {
        /// Why the job is held back. Releases up to 0.2.0 could not read a reason of its own.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        held: Option<Hold>,
        /// Set if the job runs slowly because each task needs one of a few proven volunteers, while
        /// other volunteers are idle. Released clients could not read a reason of its own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        few_proven: bool,
    },
    /// Volunteers disagree on some tasks, and the coordinator runs these itself.
    Referee {
        /// Number of these tasks.
        tasks: u32,
    },
    /// The job's own ledger entry, or too many certificates, wait for the storage quorum.
    StorageQuorum {
        /// Whether this takes longer than it should because too few storage nodes answer.
        #[serde(default = "late_when_omitted")]
        late: bool,
        /// Set if the cause is not the storage nodes, but an outage of the blob store. Releases up
        /// to 0.3.0 could not read a reason of its own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        blob_store: bool,
    },
    /// The coordinator is stopping.
    Draining,
}

/// Coordinators that omit `late` do not tell the two cases apart.
const fn late_when_omitted() -> bool {
    true
}

impl WaitingReason {
    /// The job waits for the end of an outage of the blob store.
    pub const BLOB_STORE: Self = Self::StorageQuorum {
        late: true,
        blob_store: true,
    };

    /// The job waits for a free volunteer.
    pub const BUSY: Self = Self::all_busy(None);

    /// The job runs, but is slowed by too few proven volunteers.
    pub const FEW_PROVEN: Self = Self::AllBusy {
        held: None,
        few_proven: true,
    };

    /// The job is held back, or else waits for a free volunteer.
    pub const fn all_busy(held: Option<Hold>) -> Self {
        let few_proven = false;
        Self::AllBusy { held, few_proven }
    }

    /// Whether the job would run, or run faster, if an admin trusted the connected volunteers.
    pub const fn lacks_proven(&self) -> bool {
        matches!(
            *self,
            Self::FEW_PROVEN | Self::TooFewProven { .. } | Self::ProvenOnly { .. }
        )
    }

    /// The job waits for the storage nodes.
    pub const fn storage_quorum(late: bool) -> Self {
        let blob_store = false;
        Self::StorageQuorum { late, blob_store }
    }

    /// What keeps connected volunteers from taking the job, if it waits because of that.
    pub const fn lacking(&self) -> Option<Lacking> {
        match self {
            Self::TooFewVolunteers { lacking, .. }
            | Self::ProvenOnly { lacking, .. }
            | Self::PoolOnly { lacking, .. } => *lacking,
            _ => None,
        }
    }

    /// How the job's policy program keeps volunteers from taking it, if it does.
    pub const fn policy(&self) -> Option<PolicyWait> {
        match self {
            Self::TooFewVolunteers { policy, .. } => *policy,
            _ => None,
        }
    }

    /// Whether a task is about to fail because it takes longer than its limit.
    pub const fn is_timeout(&self) -> bool {
        matches!(
            self,
            Self::TooFewVolunteers {
                timed_out: true,
                ..
            }
        )
    }

    /// How many more suitable volunteers it takes to end a standstill; `None` if they would not.
    pub const fn missing_volunteers(&self) -> Option<u32> {
        match *self {
            Self::TooFewVolunteers {
                eligible: there,
                needed,
                timed_out: false,
                policy: None | Some(PolicyWait::Excludes { .. }),
                ..
            }
            | Self::TooFewNetworks {
                networks: there,
                needed,
            }
            | Self::TooFewProven {
                proven: there,
                needed,
            }
            | Self::ProvenOnly {
                proven: there,
                needed,
                ..
            }
            | Self::PoolOnly {
                members: there,
                needed,
                ..
            } => Some(needed.saturating_sub(there)),
            _ => None,
        }
    }

    /// Whether no task can be finished until this changes. Nobody can say then when the job will
    /// be done.
    pub const fn is_standstill(&self) -> bool {
        match self {
            Self::TooFewVolunteers {
                timed_out, policy, ..
            } => !*timed_out && !matches!(policy, Some(PolicyWait::Starting)),
            Self::Inputs { .. }
            | Self::TooFewNetworks { .. }
            | Self::TooFewProven { .. }
            | Self::ProvenOnly { .. }
            | Self::PoolOnly { .. }
            | Self::StorageQuorum { late: true, .. }
            | Self::AllBusy { held: Some(_), .. }
            | Self::Draining => true,
            Self::OneMoreIfDisagree { .. }
            | Self::AllBusy { held: None, .. }
            | Self::Referee { .. }
            | Self::StorageQuorum { late: false, .. } => false,
        }
    }
}

impl std::fmt::Display for WaitingReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Inputs { missing } => write!(
                f,
                "waiting for {} to be uploaded",
                counted(*missing, "input")
            ),
            Self::TooFewVolunteers { timed_out: true, .. } => f.write_str(
                "a task took longer than its time limit (wall), and no volunteer is left to try it. It fails unless another one joins now",
            ),
            Self::TooFewVolunteers {
                policy: Some(wait @ (PolicyWait::Starting | PolicyWait::Failed)),
                ..
            } => return write!(f, "{wait}"),
            Self::TooFewVolunteers {
                eligible, needed, ..
            } => write!(
                f,
                "waiting for volunteers: {eligible} connected that may take this job, {needed} are needed"
            ),
            Self::OneMoreIfDisagree { eligible, trust } => write!(
                f,
                "{eligible} of {trust} volunteers are there: one more is needed if the first ones disagree"
            ),
            Self::TooFewNetworks { networks, needed } => write!(
                f,
                "waiting for volunteers on other networks: {networks} connected, {needed} are needed (--diversity strict)"
            ),
            Self::TooFewProven { proven, needed } => write!(
                f,
                "waiting for proven volunteers: {proven} connected, {needed} are needed (--diversity strict)"
            ),
            Self::ProvenOnly { proven, needed, .. } => write!(
                f,
                "waiting for proven volunteers, which alone may run this job (--policy proven): {proven} connected, {needed} are needed"
            ),
            Self::PoolOnly {
                members, needed, ..
            } => write!(
                f,
                "waiting for members of its group, which alone may run this job (--policy pool): {members} connected, {needed} are needed"
            ),
            Self::Referee { tasks } => write!(
                f,
                "volunteers disagree on {}, which the coordinator runs itself to find out who is right",
                counted(*tasks, "task")
            ),
            Self::AllBusy { held: Some(hold), .. } => hold.fmt(f),
            &Self::FEW_PROVEN => f.write_str("slowed by too few proven volunteers, while others are idle"),
            &Self::BUSY => f.write_str("waiting for a free volunteer"),
            Self::StorageQuorum {
                blob_store: true, ..
            } => f.write_str("waiting for the blob store"),
            Self::StorageQuorum { late: false, .. } => f.write_str("being recorded"),
            Self::StorageQuorum { late: true, .. } => f.write_str("waiting for storage quorum"),
            Self::Draining => {
                f.write_str("the coordinator is stopping; the job continues when it is back")
            }
        }?;
        if let Some(wait) = self.policy() {
            write!(f, "; {wait}")?;
        }
        if self.lacks_proven() {
            f.write_str("; an operator who knows the volunteers can run `manyhands node trust-room --hours 3`")?;
        }
        match self.lacking() {
            Some(lacking) => write!(f, "; {lacking}"),
            None => Ok(()),
        }
    }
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
    #[serde(default)]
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
    /// Outputs are kept until this time. Known once the job has ended.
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
