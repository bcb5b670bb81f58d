//! Formats of jobs with files (GUEST.md section 1): the list of the read-only files, the label of a
//! task's input, and the output of a task.

mod chunks;
mod encoding;
mod label;
mod list;
mod output;
mod path;

#[cfg(test)]
mod tests;

pub use chunks::{ChunkReader, JobFiles, Unreadable, chunk_lengths};
pub use label::TaskLabel;
pub use list::{FileChunk, FileEntry, FileList};
pub use output::TaskOutput;
pub use path::check_path;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Maximum number of files in a list or an output, and of the folders that they are in.
pub const MAX_FILES: usize = 20_000;
/// Maximum size of all files of a list together, bytes.
pub const MAX_FILES_BYTES: u64 = 1 << 30;
/// Maximum size of a chunk of files, bytes.
pub const MAX_CHUNK_BYTES: u32 = 4 << 20;
/// Maximum number of chunks in a list. [`chunk_lengths`] makes at most about half as many.
pub const MAX_CHUNKS: usize = 8192;
/// Maximum size of an encoded list, bytes. It travels like a chunk.
pub const MAX_LIST_BYTES: usize = MAX_CHUNK_BYTES as usize;
/// Maximum length of a path, bytes.
pub const MAX_PATH_BYTES: usize = 1024;
/// Maximum length of one name in a path, bytes.
pub const MAX_NAME_BYTES: usize = 255;
/// Maximum number of parameters in a label.
pub const MAX_PARAMETERS: usize = 1024;

/// Path of the job's common file in a list.
pub const COMMON_PATH: &str = "common";
/// The folder whose files are a task's output.
pub const OUTPUT_FOLDER: &str = "out";
/// The folder for a task's temporary files.
pub const TEMPORARY_FOLDER: &str = "tmp";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FilesError {
    #[error("the path {path:?} {problem}")]
    Path { path: String, problem: &'static str },
    #[error("there are more than {MAX_FILES} files")]
    TooManyFiles,
    #[error("the files are in more than {MAX_FILES} folders")]
    TooManyFolders,
    #[error("the files have more than {} MiB together", MAX_FILES_BYTES >> 20)]
    TooLarge,
    #[error("the paths of the files have more than {} MiB together", MAX_LIST_BYTES >> 20)]
    ListTooLarge,
    #[error("the chunks do not match the sizes of the files")]
    Chunks,
    #[error("there are more than {MAX_PARAMETERS} parameters")]
    TooManyParameters,
    #[error("a value of the parameter {0:?} contains a NUL byte")]
    NulInParameter(String),
    #[error("the encoding is not valid")]
    Encoding,
}

/// So many paths are kept for a warning.
const NAMED_FILES: usize = 5;

/// Files that a run wrote outside its output, for a warning to the submitter. Keeps the first paths
/// in sorted order. This list is not signed, and volunteers do not send it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostFiles {
    paths: BTreeSet<String>,
    has_more: bool,
}

impl LostFiles {
    pub fn is_empty(&self) -> bool {
        self.paths.is_empty()
    }

    pub fn add(&mut self, path: &str) {
        self.paths.insert(path.to_owned());
        if self.paths.len() > NAMED_FILES {
            self.paths.pop_last();
            self.has_more = true;
        }
    }

    /// Adds those of another run.
    pub fn merge(&mut self, other: &Self) {
        self.has_more |= other.has_more;
        for path in &other.paths {
            self.add(path);
        }
    }

    /// The paths with commas between them. A guest has chosen them, so this is untrusted text.
    pub fn list(&self) -> String {
        let paths = self.paths.iter().map(String::as_str);
        let paths: Vec<_> = paths.chain(self.has_more.then_some("…")).collect();
        paths.join(", ")
    }
}
