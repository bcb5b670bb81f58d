//! Finds a folder in memory for the files of tests. Syncing a disk takes a third of a coordinator's
//! work. `tests/src/temp_dir.rs` includes this file too.

use std::path::Path;
use std::process::Command;

/// Linux's file system in memory.
pub(crate) const MEMORY: &str = "/dev/shm";
/// Room that it must have, KiB. A container has only 64 MiB there by default.
const LEAST_ROOM: u64 = 4 << 20;

/// The folder, if tests can use it and `TMPDIR` names no other place.
pub(crate) fn find() -> Option<&'static Path> {
    let is_free_to_choose = std::env::var_os("TMPDIR").is_none();
    let is_usable = is_free_to_choose && runs_programs() && room() >= Some(LEAST_ROOM);
    is_usable.then(|| Path::new(MEMORY))
}

/// Whether programs in [`MEMORY`] may be started. Some tests put programs into their directories.
fn runs_programs() -> bool {
    let mounts = std::fs::read_to_string("/proc/mounts").unwrap_or_default();
    let is_memory = |line: &&str| line.split(' ').nth(1) == Some(MEMORY);
    let mount = mounts.lines().rfind(is_memory);
    mount.is_some_and(|mount| !mount.contains("noexec"))
}

/// Free room in [`MEMORY`], KiB.
fn room() -> Option<u64> {
    let told = Command::new("df").args(["-Pk", MEMORY]).output().ok()?;
    let table = String::from_utf8(told.stdout).ok()?;
    let available = table.lines().nth(1)?.split_whitespace().nth(3)?;
    available.parse().ok()
}
