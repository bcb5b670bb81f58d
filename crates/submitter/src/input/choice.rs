//! Chooses how an input is cut: as the user says, or else as the program does by default.

use shared::job::ArgvMode;
use shared::job::leaf::RangeInput;
use shared::job::split::SplitSpec;
use shared::program::manifest::{AcceptedSplits, DefaultSplit, Manifest};
use submitter_core::function::FunctionNeeds;
use submitter_core::job_request::RangeArg;

/// Why a program cannot run on an input that is cut like this.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChoiceError {
    /// The program computes a range by default.
    #[error("say how the input is cut")]
    NoSplit,
    #[error("the program does not take the split {0}")]
    SplitRefused(SplitSpec),
    /// The program reads data by default.
    #[error("say how many numbers a task gets")]
    NoChunk,
    #[error("the program does not take a range")]
    RangeRefused,
    #[error("it comes to more than {limit} tasks: give each more numbers")]
    TooManyTasks { range: RangeInput, limit: u32 },
}

/// The default of a job. It is that of the program, except that a function over rows gets a table,
/// and a tool with `{}` in its arguments gets whole files. `has_paths`: whether the labels of tasks
/// have the paths of input files, which replace these braces.
pub fn default_split(
    manifest: &Manifest,
    needs: FunctionNeeds,
    args: &[Vec<u8>],
    has_paths: bool,
) -> DefaultSplit {
    let has_braces = |arg: &Vec<u8>| arg.windows(2).any(|pair| pair == b"{}");
    let names_input = manifest.argv_mode == ArgvMode::Plain && args.iter().any(has_braces);
    if has_paths && names_input && manifest.splits.takes(&SplitSpec::Files) {
        return DefaultSplit::Data(SplitSpec::Files);
    }
    needs.default_split(manifest)
}

/// The split for data. `named` is the user's choice.
pub fn choose_split(
    splits: &AcceptedSplits,
    named: Option<SplitSpec>,
) -> Result<SplitSpec, ChoiceError> {
    let split = match (named, &splits.default) {
        (Some(split), _) => split,
        (None, DefaultSplit::Data(split)) => split.clone(),
        (None, DefaultSplit::Range { .. }) => return Err(ChoiceError::NoSplit),
    };
    if !splits.takes(&split) {
        return Err(ChoiceError::SplitRefused(split));
    }
    Ok(split)
}

/// Cuts a range into at most `limit` tasks. `named` is the user's choice of numbers for each task.
pub fn choose_range(
    splits: &AcceptedSplits,
    RangeArg { start, end }: RangeArg,
    named: Option<u64>,
    limit: u32,
) -> Result<RangeInput, ChoiceError> {
    if !splits.takes_range() {
        return Err(ChoiceError::RangeRefused);
    }
    let chunk = match (named, &splits.default) {
        (Some(chunk), _) => chunk,
        (None, DefaultSplit::Range { chunk }) => *chunk,
        (None, DefaultSplit::Data(_)) => return Err(ChoiceError::NoChunk),
    };
    let range = RangeInput { start, end, chunk };
    if range.task_count().is_none_or(|tasks| tasks > limit) {
        return Err(ChoiceError::TooManyTasks { range, limit });
    }
    Ok(range)
}
