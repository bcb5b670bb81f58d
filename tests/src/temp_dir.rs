//! A directory that is deleted when its owner is dropped.

#[path = "../../xtask/src/memory_folder.rs"]
mod memory_folder;

use memory_folder::MEMORY;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
pub use tempfile::TempDir;

/// Where the directories are made. Tests prefer memory. Benchmarks, which are optimised builds,
/// must measure the disk.
static ROOT: LazyLock<PathBuf> = LazyLock::new(|| {
    let memory = memory_folder::find().filter(|_| cfg!(debug_assertions));
    memory.map_or_else(std::env::temp_dir, Path::to_owned)
});

/// The folder in memory that the directories are made in. `None` if they are on a disk.
pub(crate) fn in_memory() -> Option<&'static Path> {
    Some(ROOT.as_path()).filter(|root| *root == Path::new(MEMORY))
}

/// A new, empty directory: in memory if there is room and `TMPDIR` names no other place.
pub fn temp_dir() -> TempDir {
    TempDir::with_prefix_in("manyhands-test-", &*ROOT)
        .expect("the directory for temporary files is writable")
}
