//! Warns of a temporary copy that could not be removed, because it may hold private keys.

use std::path::{Path, PathBuf};

/// Warns on drop if its path still exists. `tempfile` itself ignores errors on drop.
pub(super) struct Leftover(PathBuf);

/// Bind both in one pattern: the temporary is then dropped first.
pub(super) fn watch<T: AsRef<Path>>(temporary: T) -> (Leftover, T) {
    (Leftover(temporary.as_ref().to_owned()), temporary)
}

impl Drop for Leftover {
    fn drop(&mut self) {
        if self.0.exists() {
            tracing::warn!(path = %self.0.display(), "a temporary copy is left; delete it");
        }
    }
}
