//! What the submitter finds out about a job, for the command line and the pages to show.

use serde::{Deserialize, Serialize};
use shared::ids::NodeKey;
use shared::vote::outcome::Outcome;

/// Maximum number of dissents in the list. All of them are counted.
pub const MAX_DISSENTS: usize = 100;

/// Results verified here. Every number counts only entries whose rules and signatures were checked
/// on this machine.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    /// Tasks with an accepted good answer.
    pub good: u32,
    /// Tasks among these whose exit code is not 0 but counts as success.
    pub answers: u32,
    /// Tasks whose accepted answer is that the guest failed.
    pub not_good: u32,
    /// Tasks without an accepted answer.
    pub failed: u32,
    /// Number of votes.
    pub votes: u64,
    /// Votes among these that were outvoted.
    pub outvoted: u64,
    /// Different node keys among the agreeing votes.
    pub keys: u32,
    /// Fewest agreeing votes of an accepted task.
    pub least_agree: u8,
    /// Tasks in which one network held two seats, as the coordinator states.
    pub one_network: u32,
    /// Tasks decided by a majority of unproven volunteers, as the coordinator states.
    pub unproven: u32,
    /// The first dissents, at most [`MAX_DISSENTS`].
    pub dissents: Vec<DissentLine>,
    /// Tasks whose outputs are already reduced.
    pub folded: u32,
}

/// An outvoted vote, or a vote on a task without a majority.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DissentLine {
    pub task: u32,
    pub node_key: NodeKey,
    /// The outcome that the node signed.
    pub said: Outcome,
    /// The outcome that the majority signed; `None` when there was no majority.
    pub accepted: Option<Outcome>,
}

/// What the readers of a job's inputs get, besides its result.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputList {
    /// Size of the inputs of all tasks. `None` for a range and for shared data.
    pub data_bytes: Option<u64>,
    /// Whether the tasks read shared data, which keeps its own readers.
    pub is_over_source: bool,
    /// Whether there is a function or another common file.
    pub has_common: bool,
    /// The first of the other files that every task reads.
    pub files: Vec<FileFacts>,
    /// Number of those that are not listed.
    pub more_files: usize,
}

/// A file that the user chose.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileFacts {
    pub name: String,
    /// Length in bytes.
    pub bytes: u64,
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

/// A sign that a function has a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LikelyFault {
    /// It returned nothing at all.
    Nothing,
    /// `NaN`.
    NotANumber,
    /// `[object Object]`.
    ObjectAsText,
    /// `undefined` in JavaScript, `None` in Python.
    MissingValue,
    /// The same lines give another result if they are cut into two tasks.
    DependsOnCut,
    /// Equal rows in different tasks would get the same random numbers.
    EqualRows,
    /// A number of the input twice in a row, as multiplying its text gives in Python.
    RepeatedNumber,
}

impl LikelyFault {
    /// Whether the result would look right and be wrong. The other faults show in the result.
    pub const fn is_error(self) -> bool {
        matches!(
            self,
            Self::DependsOnCut | Self::EqualRows | Self::RepeatedNumber
        )
    }
}
