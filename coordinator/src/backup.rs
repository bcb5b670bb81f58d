//! Backups: one file with all databases of a data directory as of one moment, their blobs, and all
//! keys.
//!
//! `layout` says what is copied, `snapshot` freezes databases that are in use, `archive` is the
//! file format, `writing` and `restoring` are the two directions. By its `mark` a data directory
//! knows that it is a copy.

mod archive;
mod layout;
mod leftover;
pub mod mark;
mod restoring;
mod snapshot;
mod writing;

pub use restoring::{Next, NotEmpty, Restored, restore};
pub use writing::{Written, write};

/// Called with the number of bytes that are done, and of all bytes.
pub type Progress<'a> = &'a (dyn Fn(u64, u64) + Sync);
