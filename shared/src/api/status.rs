//! Public status of the coordinator: `GET status`.

use super::jobs::{TaskCounts, WaitingReason};
use crate::guest::files::MAX_FILES_BYTES;
use crate::guest::module_check::MAX_MODULE_BYTES;
use crate::guest::rewrite::FIRST_REWRITER;
use crate::ids::{ChainId, JobId, LeaderKey, UnixMs};
use crate::job::{BASE_MEMORY_PAGES, Limits, MAX_MEMORY_PAGES, MAX_WALL_MS};
use serde::{Deserialize, Serialize};

/// Status of the coordinator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Status {
    /// Version of the coordinator's software.
    pub version: String,
    /// Name of the ledger.
    pub origin: String,
    /// SHA-256 of the origin.
    pub chain_id: ChainId,
    /// The leader's key.
    pub leader_key: LeaderKey,
    /// The coordinator's clock.
    pub server_time_ms: UnixMs,
    /// Whether this coordinator leads. A standby answers 503 to requests that only the leader can
    /// serve.
    pub leading: bool,
    /// Who may post jobs.
    #[serde(deserialize_with = "crate::api::unknown::submitters")]
    pub submitters: Submitters,
    /// Connected volunteers.
    pub nodes: NodeCounts,
    /// Number of different networks among the connected volunteers.
    pub networks: u32,
    /// Number of unfinished jobs.
    pub jobs_open: u32,
    /// Tasks of unfinished jobs, by state.
    pub tasks: TaskCounts,
    /// Limits of this coordinator.
    pub limits: ServerLimits,
    /// Unfinished jobs that are waiting, and why; at most 100.
    pub waiting: Vec<JobWaits>,
    /// Newest version of the rewriter that a publication may name. Storage nodes of the first
    /// release omit it, which means 1.
    #[serde(default = "first_rewriter")]
    pub rewriter: u16,
    /// Features of the ledger that the first release does not know and that are in use here: of a
    /// coordinator, those that all its storage nodes know.
    #[serde(default)]
    pub ledger_features: Vec<String>,
    /// Addresses of the pages for other machines, such as `https://192.0.2.2:8080`, the best one
    /// first. Empty if only this machine can open them, if the server does not know its own, or if
    /// the request does not come from its operator.
    #[serde(default)]
    pub addresses: Vec<String>,
    /// What volunteers have done in the last 24 hours.
    #[serde(default)]
    pub last_day: DayCounts,
    /// Number of volunteers that run inside the coordinator (`serve --volunteers`). Their votes are
    /// not independent of each other, or of the coordinator.
    #[serde(default)]
    pub own_volunteers: u16,
}

const fn first_rewriter() -> u16 {
    FIRST_REWRITER
}

/// A job that is waiting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobWaits {
    /// Id of the job.
    pub job_id: JobId,
    /// Why it is waiting.
    pub reason: WaitingReason,
}

/// Connected volunteers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeCounts {
    /// Number of connected volunteers.
    pub connected: u32,
    /// Volunteers with assignments.
    pub computing: u32,
    /// Volunteers that are paused. Those older than version 0.3.0 do not say it.
    #[serde(default)]
    pub paused: u32,
    /// How many of these pause because they run on battery.
    #[serde(default)]
    pub on_battery: u32,
    /// Number of tasks they can run at once.
    pub slots: u64,
}

/// Who runs a coordinator: `GET operator`. A text is empty if the operator has not set it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Operator {
    /// Name of the person or organisation, plain text.
    pub name: String,
    /// How to reach them, plain text.
    pub contact: String,
    /// Their statement on privacy: plain text and line feeds.
    pub privacy: String,
    /// Whether they offer the command line for download: `GET downloads`.
    #[serde(default)]
    pub offers_downloads: bool,
}

/// What volunteers have done in the last 24 hours, of which the present one has just begun.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DayCounts {
    /// Number of volunteers whose results counted.
    pub volunteers: u32,
    /// Number of jobs that were complete, with a result.
    pub jobs: u32,
    /// Number of tasks with a result in each hour, the present one last. Empty where nobody counts
    /// them.
    pub results: Vec<u32>,
}

/// Who may post jobs and programs (DESIGN.md section 6).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Submitters {
    /// Any key, but only from this machine.
    Open,
    /// A token or an approved key.
    Approved,
}

/// Limits of a coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ServerLimits {
    /// Largest module as it is uploaded, bytes. Rewritten, it may be twice as large.
    pub module_bytes: u64,
    /// Largest input chunk or common file, bytes.
    pub chunk_bytes: u64,
    /// Largest output of one task, bytes.
    pub output_bytes: u32,
    /// Longest wall-clock limit, ms.
    pub wall_ms: u32,
    /// Maximum number of tasks of a job.
    pub tasks: u32,
    /// Maximum number of bytes of unreferenced blobs per key.
    pub unreferenced_bytes: u64,
    /// Maximum number of unreferenced blobs per key.
    pub unreferenced_blobs: u64,
    /// Number of days that blobs are kept after a job's end.
    pub keep_days: u32,
    /// Maximum number of chunks of a source.
    #[serde(default = "source_chunks")]
    pub source_chunks: u32,
    /// Maximum number of bytes of the sources of one key, over all versions that are kept.
    #[serde(default = "source_bytes")]
    pub source_bytes: u64,
    /// Highest memory limit, in pages of 64 KiB.
    #[serde(default = "base_memory_pages")]
    pub memory_pages: u32,
    /// Maximum size of the files of a job together, bytes.
    #[serde(default)]
    pub files_bytes: u64,
    /// Always true: the server takes small blobs in batches (`POST blobs`).
    #[serde(default)]
    pub takes_batches: bool,
    /// Always true: the server gives verdicts.
    #[serde(default)]
    pub gives_verdicts: bool,
    /// Always true: the server takes `corrects` and `max_failures` with a job.
    #[serde(default)]
    pub runs_campaigns: bool,
}

/// A job or program asks for more than the operator allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "{what} is {asked} {unit}: this coordinator takes at most {offered} {unit}; its operator sets that with `manyhands serve {flag}`"
)]
pub struct OverLimit {
    what: &'static str,
    asked: u64,
    offered: u64,
    unit: &'static str,
    flag: &'static str,
}

/// A unit for people, and how many bytes or milliseconds it has.
type Unit = (&'static str, u64);

fn check_limit(
    what: &'static str,
    asked: u64,
    offered: u64,
    (unit, size): Unit,
    flag: &'static str,
) -> Result<(), OverLimit> {
    if asked <= offered {
        return Ok(());
    }
    Err(OverLimit {
        what,
        asked: asked.div_ceil(size),
        offered: offered / size,
        unit,
        flag,
    })
}

fn check_size(
    what: &'static str,
    asked: u64,
    offered: u64,
    flag: &'static str,
) -> Result<(), OverLimit> {
    let unit = if offered < 1 << 20 {
        ("bytes", 1)
    } else {
        ("MiB", 1 << 20)
    };
    check_limit(what, asked, offered, unit, flag)
}

const fn base_memory_pages() -> u32 {
    BASE_MEMORY_PAGES
}

const fn source_chunks() -> u32 {
    65_536
}

const fn source_bytes() -> u64 {
    10 << 30
}

impl ServerLimits {
    /// Checks the limits that a job asks for.
    pub fn check_limits(&self, asked: &Limits) -> Result<(), OverLimit> {
        let [memory, most] =
            [asked.memory_pages, self.memory_pages].map(|pages| u64::from(pages) << 16);
        check_size("the limit `memory`", memory, most, "--max-memory")?;
        let [output, most] = [asked.output_bytes, self.output_bytes].map(u64::from);
        check_size("the limit `output`", output, most, "--max-output")?;
        let [wall, most] = [asked.wall_ms, self.wall_ms].map(u64::from);
        check_limit("the limit `wall`", wall, most, ("s", 1000), "--max-wall")
    }

    /// Checks the size of all files of a job together.
    pub fn check_files(&self, bytes: u64) -> Result<(), OverLimit> {
        check_size(
            "the size of the files",
            bytes,
            self.files_bytes,
            "--max-files",
        )
    }

    /// Largest rewritten module, bytes.
    pub const fn rewritten_bytes(&self) -> u64 {
        self.module_bytes.saturating_mul(2)
    }

    /// Checks the size of a module as it is uploaded.
    pub fn check_module(&self, bytes: u64) -> Result<(), OverLimit> {
        check_size(
            "the size of the module",
            bytes,
            self.module_bytes,
            "--max-module",
        )
    }
}

impl Default for ServerLimits {
    /// The defaults of docs/operations/limits.md.
    fn default() -> Self {
        Self {
            module_bytes: MAX_MODULE_BYTES as u64,
            chunk_bytes: 16 << 20,
            output_bytes: 16 << 20,
            wall_ms: MAX_WALL_MS,
            tasks: crate::job::MAX_TASKS,
            unreferenced_bytes: 1 << 30,
            unreferenced_blobs: 10_000,
            keep_days: 30,
            source_chunks: source_chunks(),
            source_bytes: source_bytes(),
            memory_pages: MAX_MEMORY_PAGES,
            files_bytes: MAX_FILES_BYTES,
            takes_batches: true,
            gives_verdicts: true,
            runs_campaigns: true,
        }
    }
}
