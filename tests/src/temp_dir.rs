//! A directory that is deleted when its owner is dropped.

#[path = "../../xtask/src/memory_folder.rs"]
mod memory_folder;

use memory_folder::MEMORY;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};

static COUNT: AtomicU32 = AtomicU32::new(0);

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
#[derive(Debug)]
pub struct TempDir(PathBuf);

impl TempDir {
    /// Makes the directory.
    pub fn new() -> Self {
        let n = COUNT.fetch_add(1, Ordering::SeqCst);
        let name = format!("manyhands-test-{}-{n}", std::process::id());
        let path = ROOT.join(name);
        std::fs::create_dir_all(&path).expect("the directory for temporary files is writable");
        Self(path)
    }

    /// Its path.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Default for TempDir {
    fn default() -> Self {
        Self::new()
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        // The system deletes the rest some day. A test must not fail because of it.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
