//! The files of a result, as the page of a job lists them.

use serde::{Deserialize, Serialize};

/// Number of files that are listed at once.
pub const FILES_PER_PAGE: usize = 12;

/// Some of the files, in the order of the zip.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilesPage {
    /// Number of files before these.
    pub first: usize,
    /// Number of files on all pages. The zip may have more.
    pub count: usize,
    pub files: Vec<ListedFile>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedFile {
    /// Its path in the zip.
    pub path: String,
    /// Input and parameters of the task that made it. Empty if the task has neither.
    pub input: String,
    pub size_bytes: u64,
    pub preview: FilePreview,
}

/// What may be shown of a file. Its bytes decide that, never its name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FilePreview {
    /// A raster picture.
    Picture {
        media_type: String,
    },
    /// The beginning of a text.
    Text(String),
    Nothing,
}
