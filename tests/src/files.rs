//! Searches and measures what servers have written.

use std::fs;
use std::path::{Path, PathBuf};

/// All files in a folder and below it. A running server may delete some of them at any time.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let below = |path: PathBuf| {
        if path.is_dir() {
            files_below(&path)
        } else {
            vec![path]
        }
    };
    entries.flat_map(|entry| below(entry.path())).collect()
}

/// The size of those files together.
pub fn bytes_below(folder: &Path) -> u64 {
    let files = files_below(folder).into_iter();
    files
        .filter_map(|file| Some(file.metadata().ok()?.len()))
        .sum()
}

/// Those of them that contain this text.
pub fn files_with(folder: &Path, text: &str) -> Vec<PathBuf> {
    files_with_bytes(folder, text.as_bytes())
}

/// Those of them that contain these bytes.
pub fn files_with_bytes(folder: &Path, bytes: &[u8]) -> Vec<PathBuf> {
    let has_them = |file: &PathBuf| {
        let content = fs::read(file).unwrap_or_default();
        memchr::memmem::find(&content, bytes).is_some()
    };
    files_below(folder).into_iter().filter(has_them).collect()
}
