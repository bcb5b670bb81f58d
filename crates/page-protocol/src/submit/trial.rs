//! Report of a trial run, which the page shows before a job is posted.

use super::TaskEstimate;
use crate::submitter::lost_files::LostByStage;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};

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

/// What a trial run shows about the user's own function.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FunctionReport {
    /// Beginning of what `map` returned and `reduce` read. `None` if `reduce` did not run, or if it
    /// changed nothing, as without a function `reduce`.
    pub mapped: Option<String>,
    /// Probable faults in what `map` returned.
    pub map_faults: Vec<LikelyFault>,
    /// Probable faults in what `reduce` returned.
    pub reduce_faults: Vec<LikelyFault>,
}

/// A sign that a function has a fault. It can be wrong, so pages show it as a hint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LikelyFault {
    /// It returned nothing at all.
    Nothing,
    /// Numbers were joined as texts: `"1" + "2"` is `"12"`.
    JoinedNumbers,
    /// `NaN`.
    NotANumber,
    /// `[object Object]`.
    ObjectAsText,
    /// `undefined` in JavaScript, `None` in Python.
    MissingValue,
    /// The same lines give another result, or none, if they are cut into two tasks.
    DependsOnCut,
}
