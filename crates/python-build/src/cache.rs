//! Keeps what takes long to make: bytecode, linked programs and snapshots.
//!
//! The bytes lie in the cache of modules, which checks their hash and limits their size. A small
//! file for each key has that hash.

use anyhow::{Context as _, Result};
use guest_runner::ModuleCache;
use platform::private_file;
use shared::ids::Digest;
use std::fs;
use std::path::Path;

/// `key` must name all that the bytes depend on. Another process with the same key waits.
pub(super) fn get_or_make(
    cache: &Path,
    key: &str,
    make: impl FnOnce() -> Result<Vec<u8>>,
) -> Result<Vec<u8>> {
    let (folder, contents) = (cache.join("python-programs"), ModuleCache::new(cache));
    let unwritable = || format!("cannot write to {}", cache.display());
    private_file::make_folder(&folder).with_context(unwritable)?;
    let path = folder.join(Digest::of(key.as_bytes()).to_string());
    let lock = private_file::open_lock(&path.with_extension("lock")).with_context(unwritable)?;
    lock.lock()?;
    let hash = fs::read_to_string(&path).ok();
    if let Some(bytes) = hash.and_then(|hash| contents.read(hash.parse().ok()?)) {
        return Ok(bytes);
    }
    let bytes = make()?;
    let hash = Digest::of(&bytes);
    contents.store(hash, &bytes).with_context(unwritable)?;
    private_file::replace(&path, hash.to_string().as_bytes()).with_context(unwritable)?;
    Ok(bytes)
}
