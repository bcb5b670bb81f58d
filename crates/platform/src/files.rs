//! What the standard library can do with files on some systems only.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::{
    FileExt, changeable_by_users, free_bytes, identity, make_writable, mark_as_used, name_count,
};
#[cfg(windows)]
pub use windows::{
    FileExt, changeable_by_users, free_bytes, identity, make_writable, mark_as_used, name_count,
};

/// On every system, [`identity`] takes this path for the file that is standard output.
pub const STANDARD_OUTPUT: &str = "/dev/stdout";
