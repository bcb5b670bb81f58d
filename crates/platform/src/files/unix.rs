//! Files on Linux and macOS.

pub use std::os::unix::fs::FileExt;

use super::DiskSpace;
use rustix::fs::{FallocateFlags, Timespec, Timestamps, UTIME_NOW, fallocate, futimens, statvfs};
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

/// Two numbers that are equal for all paths of a file or folder, and for no other.
pub fn identity(path: &Path) -> io::Result<(u64, u64)> {
    fs::metadata(path).map(|about| (about.dev(), about.ino()))
}

/// Number of hard links of a file.
pub fn name_count(path: &Path) -> io::Result<u64> {
    fs::metadata(path).map(|about| about.nlink())
}

/// The file or a folder above it, if a user other than root can change that one. The path must be
/// absolute. Links are checked where they are and where they lead. On Linux, the group's bits also
/// cover access control lists (acl(5)).
pub fn changeable_by_users(path: &Path) -> io::Result<Option<PathBuf>> {
    let real = fs::canonicalize(path)?;
    for part in real.ancestors().chain(path.ancestors()) {
        let about = fs::metadata(part)?;
        if about.uid() != 0 || about.mode() & 0o022 != 0 {
            return Ok(Some(part.to_owned()));
        }
    }
    Ok(None)
}

/// Lets the owner write to a write-protected file.
pub fn make_writable(path: &Path) -> io::Result<()> {
    fs::set_permissions(path, Permissions::from_mode(0o600))
}

/// Sets the time of modification to now. `file` is the file at the path, open for reading.
pub fn mark_as_used(file: &File, _path: &Path) -> io::Result<()> {
    let now = Timespec {
        tv_sec: 0,
        tv_nsec: UTIME_NOW,
    };
    let used = Timestamps {
        last_access: now,
        last_modification: now,
    };
    Ok(futimens(file, &used)?)
}

/// Lets every user read a file.
pub fn make_readable(file: &File) -> io::Result<()> {
    file.set_permissions(Permissions::from_mode(0o644))
}

/// The space on the disk of a folder.
pub fn disk_space(folder: &Path) -> io::Result<DiskSpace> {
    let disk = statvfs(folder)?;
    Ok(DiskSpace {
        free: disk.f_bavail.saturating_mul(disk.f_frsize),
        total: disk.f_blocks.saturating_mul(disk.f_frsize),
    })
}

/// Extends a file to `len` bytes, for which the disk really sets space aside.
pub fn allocate(file: &File, len: u64) -> io::Result<()> {
    Ok(fallocate(file, FallocateFlags::empty(), 0, len)?)
}
