//! Backups: one file with all databases of a data directory as of one moment, their blobs, and all
//! keys.
//!
//! `layout` says what is copied, `snapshot` freezes databases that are in use, `archive` is the
//! file format, `writing` and `restoring` are the two directions. By its `mark` a data directory
//! knows that it is a copy, and by `last` when it was saved. `rotation` keeps a folder of backups.

mod archive;
pub mod last;
mod layout;
pub mod mark;
mod restoring;
mod rotation;
mod snapshot;
mod writing;

pub use restoring::{ALSO_REVERTED, Next, NotEmpty, Restored, restore};
pub use rotation::{Rotated, Rotation};
use std::path::{Path, PathBuf};
pub use writing::{Written, write};

/// Called with the number of bytes that are done, and of all bytes.
pub type Progress<'a> = &'a (dyn Fn(u64, u64) + Sync);

/// Warns on drop if a temporary copy still exists, because it may hold private keys. `tempfile`
/// itself ignores errors on drop.
struct Leftover(PathBuf);

/// Bind both in one pattern: the temporary is then dropped first.
fn watch_leftover<T: AsRef<Path>>(temporary: T) -> (Leftover, T) {
    (Leftover(temporary.as_ref().to_owned()), temporary)
}

impl Drop for Leftover {
    fn drop(&mut self) {
        if self.0.exists() {
            tracing::warn!(path = %self.0.display(), "a temporary copy is left; delete it");
        }
    }
}
