//! Report of a trial run, which the page shows before a job is posted.

use super::{FunctionReport, TaskEstimate};
use serde::{Deserialize, Serialize};
use shared::submitter::lost_files::LostByStage;
use shared::vote::outcome::Outcome;

/// How a program has failed in a trial run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrialFailure {
    pub outcome: Outcome,
    /// Untrusted text.
    pub stderr: String,
}

/// Result of a trial run in this browser.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TryReport {
    /// How the last run ended.
    pub outcome: Outcome,
    /// Duration of all runs, ms.
    pub took_ms: u64,
    /// Maximum memory that a run had at its end, in pages of 64 KiB.
    pub memory_pages: u32,
    /// End of what each run wrote to stderr. Invalid UTF-8 is replaced.
    pub stderr: String,
    /// The first files that the task has written below `out/`.
    pub files: Vec<String>,
    /// Files that the runs have written in vain.
    pub lost_files: LostByStage,
    /// Estimated time for a task, now that its fuel is known.
    pub pace: TaskEstimate,
    /// More about the user's own function. Empty for other programs.
    pub function: FunctionReport,
}
