//! Hashes of rewritten modules. Rewriting takes a second for a large program, and the same module
//! always becomes the same bytes.

use shared::guest::rewrite::{RewriteError, rewrite_by};
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// Modules remembered at once. Then all are forgotten.
const MODULES: usize = 1024;

/// Version of the rewriter, and hash of the original.
type Key = (u16, Digest);
/// Set once the module is rewritten.
type Rewritten = OnceLock<Result<Digest, RewriteError>>;

/// The modules that this process has rewritten.
#[derive(Debug, Default)]
pub(super) struct RewrittenModules(Mutex<BTreeMap<Key, Arc<Rewritten>>>);

impl RewrittenModules {
    pub(super) const fn new() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }

    /// Hash of what this version of the rewriter makes of `original`. A second caller for the same
    /// module waits for the result.
    pub(super) fn of(&self, version: u16, original: &[u8]) -> Result<Digest, RewriteError> {
        let cell = self.cell((version, Digest::of(original)));
        let rewrite = || rewrite_by(version, original).map(|made| Digest::of(&made.module));
        cell.get_or_init(rewrite).clone()
    }

    /// The result of [`Self::of`] for the original with this hash, if it is known already.
    pub(super) fn known(
        &self,
        version: u16,
        original: Digest,
    ) -> Option<Result<Digest, RewriteError>> {
        let known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.get(&(version, original))?.get().cloned()
    }

    /// Remembers a module that the caller has rewritten.
    pub(super) fn remember(&self, version: u16, original: Digest, module: Digest) {
        // If the hash is set already, it has the same value.
        let _ = self.cell((version, original)).set(Ok(module));
    }

    fn cell(&self, key: Key) -> Arc<Rewritten> {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if known.len() >= MODULES && !known.contains_key(&key) {
            known.clear();
        }
        known.entry(key).or_default().clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::guest::rewrite::{FIRST_REWRITER, REWRITER};

    /// `(module (memory (export "memory") 1) (func (export "_start")))`
    const MODULE: &[u8] = b"\0asm\x01\0\0\0\x01\x04\x01\x60\0\0\x03\x02\x01\0\x05\x03\x01\0\x01\
        \x07\x13\x02\x06memory\x02\0\x06_start\0\0\x0a\x04\x01\x02\0\x0b";

    #[test]
    fn a_module_is_rewritten_once_for_each_version() {
        let modules = RewrittenModules::new();
        for version in [FIRST_REWRITER, REWRITER] {
            let right = Digest::of(&rewrite_by(version, MODULE).unwrap().module);
            assert_eq!(modules.of(version, MODULE), Ok(right));
        }
        let (remembered, original) = (Digest([7; 32]), Digest::of(b"seen before"));
        assert_eq!(modules.known(REWRITER, original), None);
        modules.remember(REWRITER, original, remembered);
        assert_eq!(modules.of(REWRITER, b"seen before"), Ok(remembered));
        assert_eq!(modules.known(REWRITER, original), Some(Ok(remembered)));
        modules.of(REWRITER, b"no module").unwrap_err();
    }
}
