//! What the standard library can do with files on some systems only.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::{
    FileExt, allocate, changeable_by_users, disk_space, identity, make_readable, make_writable,
    mark_as_used, name_count,
};
#[cfg(windows)]
pub use windows::{
    FileExt, allocate, changeable_by_users, disk_space, identity, make_readable, make_writable,
    mark_as_used, name_count,
};

/// On every system, [`identity`] takes this path for the file that is standard output.
pub const STANDARD_OUTPUT: &str = "/dev/stdout";

/// Size and free space of a disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DiskSpace {
    /// Bytes that a user without privileges may still write.
    pub free: u64,
    pub total: u64,
}
