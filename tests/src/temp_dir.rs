//! A directory that is deleted when its owner is dropped.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};

static COUNT: AtomicU32 = AtomicU32::new(0);

/// Linux's file system in memory.
const MEMORY: &str = "/dev/shm";
/// Room that it must have, KiB. A container has only 64 MiB there by default.
const LEAST_ROOM: u64 = 4 << 20;

/// Where the directories are made. Syncing a disk takes a third of a coordinator's work, so tests
/// prefer memory. Benchmarks, which are optimised builds, must measure the disk.
static ROOT: LazyLock<PathBuf> = LazyLock::new(|| {
    let is_free_to_choose = cfg!(debug_assertions) && std::env::var_os("TMPDIR").is_none();
    if is_free_to_choose && memory_runs_programs() && room_in_memory() >= Some(LEAST_ROOM) {
        return MEMORY.into();
    }
    std::env::temp_dir()
});

/// The folder in memory that the directories are made in. `None` if they are on a disk.
pub(crate) fn in_memory() -> Option<&'static Path> {
    Some(ROOT.as_path()).filter(|root| *root == Path::new(MEMORY))
}

/// Whether programs in [`MEMORY`] may be started. Some tests put programs into their directories.
fn memory_runs_programs() -> bool {
    let mounts = std::fs::read_to_string("/proc/mounts").unwrap_or_default();
    let is_memory = |line: &&str| line.split(' ').nth(1) == Some(MEMORY);
    let mount = mounts.lines().rfind(is_memory);
    mount.is_some_and(|mount| !mount.contains("noexec"))
}

/// Free room in [`MEMORY`], KiB.
fn room_in_memory() -> Option<u64> {
    let told = Command::new("df").args(["-Pk", MEMORY]).output().ok()?;
    let table = String::from_utf8(told.stdout).ok()?;
    let available = table.lines().nth(1)?.split_whitespace().nth(3)?;
    available.parse().ok()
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
