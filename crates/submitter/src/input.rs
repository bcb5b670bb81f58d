//! Turns the input of a job into the inputs of its tasks, which the submitter signs.
//!
//! The command line and the browser make the same tasks from the same input, because both choose
//! the split with [`choose_split`] or [`choose_range`] and read with [`TaskReader`]. They differ
//! only in how they open an [`InputFile`], and in how they word errors.

mod choice;
mod labels;
mod reader;
#[cfg(test)]
mod round_trip;
pub mod secrets;
mod survey;
#[cfg(test)]
pub(crate) mod tests;
pub mod workbook;

pub use choice::{ChoiceError, choose_range, choose_split, default_split};
pub use labels::Labels;
pub use reader::TaskReader;
pub use survey::{Beginning, read_source, survey_source, survey_source_ends, survey_split};

use shared::guest::files::TaskLabel;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use std::io::{self, Read};
use submitter_core::input::{ChunkPlace, InputProblem};

/// A file on a disk, a pipe, or a file that a browser's user has chosen.
pub trait InputFile {
    /// Its name in notes and errors.
    fn name(&self) -> String;

    /// Its path in the labels of tasks.
    fn task_path(&self) -> String;

    /// Opens it at its beginning. An input is read twice: to hash it, and to upload it.
    fn open(&self) -> io::Result<Box<dyn Read>>;
}

/// The input of one task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskInput {
    /// What is hashed and uploaded: a chunk, after its label if the job has labels.
    pub bytes: Vec<u8>,
    /// Where the chunk is in the user's files, if the split keeps lines whole.
    pub place: Option<ChunkPlace>,
    is_labelled: bool,
}

/// Why the inputs of tasks cannot be made.
#[derive(Debug)]
pub enum ReadError {
    NotOpened {
        file: String,
        error: io::Error,
    },
    /// The content does not suit the split. `file` is `None` for the input as a whole.
    Unfit {
        file: Option<String>,
        problem: InputProblem,
    },
    /// The chunks times the `points` of the sweep are more tasks than a job can have.
    TooManyTasks {
        points: u32,
    },
    /// With its label, a chunk of the file at `path` has `len` bytes, which is more than `limit`.
    TooLong {
        path: String,
        len: u64,
        limit: u64,
    },
}

impl TaskInput {
    pub const fn unlabelled(bytes: Vec<u8>, place: Option<ChunkPlace>) -> Self {
        Self {
            bytes,
            place,
            is_labelled: false,
        }
    }

    /// The label, if the job has labels, and the data that the program reads.
    pub fn parts(&self) -> (Option<TaskLabel>, &[u8]) {
        match TaskLabel::split(&self.bytes) {
            Ok((label, data)) if self.is_labelled => (Some(label), data),
            _ => (None, &self.bytes),
        }
    }
}

/// What a job signs for a task with this input.
pub fn leaf_of(input: &[u8]) -> Leaf {
    Leaf::Chunk {
        sha256: Digest::of(input),
        len: input.len() as u64,
    }
}
