//! Causes of errors that users can fix. The pages have a text with advice for each, in every
//! language.

use crate::input::{DoubtfulLine, InputProblem, TypeError};
use crate::sweep::SweepError;
use serde::{Deserialize, Serialize};
use shared::guest::module_check::ModuleRefusal;
use shared::guest::rewrite::RewriteError;
use shared::job::split::SplitError;
use shared::program::local::LocalProgramError;
use shared::vote::outcome::Outcome;

/// What is wrong. Lines are counted from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Cause {
    /// The input has nothing to make a task of.
    NoData,
    /// A part that must not be cut is too long for a task.
    LongPart {
        /// Line in which it begins.
        line: u64,
    },
    /// A CSV record has a quoted field that is never closed.
    OpenQuote {
        /// Line in which the record begins.
        line: u64,
    },
    NotFasta {
        line: u64,
    },
    /// An archive, a document or an image, and the split needs text.
    NotText,
    /// A compressed file that cannot be unpacked.
    NotUnpacked,
    TooManyTasks,
    /// The split has no known form, or the program does not take it.
    Split,
    /// The data is cut in a way that the program or the function does not take.
    OtherSplit {
        found: String,
        /// A split that it takes.
        needed: String,
    },
    /// A range that is not given by whole numbers, or that is empty.
    Range,
    /// A range that goes on after the last number that the args allow.
    LongRange {
        /// First number that is not allowed.
        end: i64,
    },
    LargeFile {
        /// Its length, bytes.
        found: u64,
        /// Greatest length that is allowed, bytes.
        most: u64,
    },
    /// A line of a sweep is not `NAME=VALUES`.
    SweepForm,
    TooManyPoints,
    /// No argument of a tool has this parameter.
    UnusedParameter(String),
    /// A sweep is combined with an input that cannot have one.
    SweepWithData,
    /// The draft names this file or folder, and the browser has not kept it.
    NotKept(String),
    /// The wheel of this package has native code.
    NativeWheel(String),
    /// The reduce stage reads files that this reader does not get.
    PrivateFiles,
    /// A job with files is copied, and neither this browser nor the server can give them.
    PostedElsewhere,
    /// A job with files cannot become this standing job.
    NotRepeatable,
    NotAModule,
    /// This version of the program that runs functions takes no seed and no table.
    OldProgram,
    /// A text that is no key file, or the file of another kind of key.
    KeyFile,
    /// A trial run was stopped at its time limit.
    LongRun {
        limit_ms: u32,
    },
    /// The reduce stage failed. The error's details are what it wrote to stderr.
    Reduce(Box<Outcome>),
    /// The input is JSON or JSON Lines, and the split needs a table.
    JsonAsTable,
    /// The header row is not a filled row of a table.
    HeaderRow,
    /// A function on values cannot get its input with these types.
    Types(Box<TypeError>),
    /// A line of the input needs a choice of the user.
    Doubtful(Box<DoubtfulLine>),
    /// The work is too heavy to check whether smaller tasks give the same result.
    UncheckedCut,
}

impl Cause {
    pub const fn of_split(error: &SplitError) -> Self {
        match error {
            SplitError::Size { .. }
            | SplitError::Overlap { .. }
            | SplitError::CountTooHigh { .. } => Self::Split,
            SplitError::TooLong { at, .. } => Self::LongPart { line: at.line },
            SplitError::OpenQuote { at } => Self::OpenQuote { line: at.line },
            SplitError::NotFasta { at, .. } => Self::NotFasta { line: at.line },
            SplitError::TooManyTasks => Self::TooManyTasks,
            SplitError::Empty { .. } => Self::NoData,
        }
    }

    pub fn of_sweep(error: SweepError) -> Option<Self> {
        match error {
            SweepError::Form => Some(Self::SweepForm),
            SweepError::TooManyPoints => Some(Self::TooManyPoints),
            SweepError::Unused(name) => Some(Self::UnusedParameter(name)),
            SweepError::FunctionWithInput => Some(Self::SweepWithData),
            SweepError::Doubtful(line) => Some(Self::Doubtful(Box::new(line))),
            SweepError::Types(error) => Some(Self::Types(error)),
            _ => None,
        }
    }

    /// `None` if the file or its characters cannot be read at all.
    pub fn of_input(problem: &InputProblem) -> Option<Self> {
        match problem {
            InputProblem::Unreadable(_) | InputProblem::InvalidCharacters => None,
            InputProblem::Doubtful(line) => Some(Self::Doubtful(Box::new(line.clone()))),
            InputProblem::Damaged { .. } => Some(Self::NotUnpacked),
            InputProblem::NotText { .. } => Some(Self::NotText),
            InputProblem::Json => Some(Self::JsonAsTable),
            InputProblem::NoHeader(_) | InputProblem::Lists => Some(Self::HeaderRow),
            InputProblem::Split(error) => Some(Self::of_split(error)),
        }
    }

    /// `None` for modules that only their authors can mend.
    pub const fn of_program(error: &LocalProgramError) -> Option<Self> {
        match error {
            LocalProgramError::Module(RewriteError::Refused(ModuleRefusal::NotWasm)) => {
                Some(Self::NotAModule)
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::InputCutter;
    use shared::program::local::LocalProgram;

    /// Why this text cannot be cut by a split.
    fn cause(split: &str, text: &str) -> Option<Cause> {
        let mut cutter = InputCutter::new(&split.parse().unwrap(), 16).unwrap();
        let opened = cutter.open("file", text.as_bytes());
        if let Err(problem) = opened {
            return Cause::of_input(&problem);
        }
        loop {
            match cutter.read_on(drop) {
                Err(problem) => return Cause::of_input(&problem),
                Ok(false) => break,
                Ok(true) => {}
            }
        }
        cutter.finish().err().map(|error| Cause::of_split(&error))
    }

    #[test]
    fn an_input_that_cannot_be_cut_has_a_cause_and_a_line() {
        let long = "a\n".to_owned() + &"b".repeat(20);
        for (split, text, expected) in [
            ("lines:8", "a\nb\n", None),
            ("lines:8", "", Some(Cause::NoData)),
            ("lines:8", long.as_str(), Some(Cause::LongPart { line: 2 })),
            ("lines:8", "%PDF-1.7\n", Some(Cause::NotText)),
            ("csv:8", "a\n\"b\n", Some(Cause::OpenQuote { line: 2 })),
            ("fasta:8", "ACGT\n", Some(Cause::NotFasta { line: 1 })),
        ] {
            assert_eq!(cause(split, text), expected, "{split}: {text}");
        }
    }

    #[test]
    fn a_text_is_no_module() {
        let refused = LocalProgram::new(b"print(1)".to_vec(), None).unwrap_err();
        assert_eq!(Cause::of_program(&refused), Some(Cause::NotAModule));
    }
}
