//! Modules are downloaded once. They are then kept in memory, and in the user's cache directory.

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use guest_runner::ModuleCache;
use shared::ids::Digest;
use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::task::spawn_blocking;

/// Modules in memory. One may have 256 MiB, and few commands use more than one.
const MAX_KEPT: usize = 2;
/// The user is not told if a shorter module cannot be kept on disk, bytes.
const NOTICEABLE_BYTES: usize = 4 << 20;

/// The modules that a client has used last, newest first. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct KeptModules(Arc<Mutex<VecDeque<(Digest, Bytes)>>>);

impl KeptModules {
    fn lock(&self) -> MutexGuard<'_, VecDeque<(Digest, Bytes)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn get(&self, sha256: Digest) -> Option<Bytes> {
        let kept = self.lock();
        let (_, module) = kept.iter().find(|(hash, _)| *hash == sha256)?;
        Some(module.clone())
    }

    fn keep(&self, sha256: Digest, module: Bytes) {
        let mut kept = self.lock();
        kept.retain(|(hash, _)| *hash != sha256);
        kept.push_front((sha256, module));
        kept.truncate(MAX_KEPT);
    }
}

impl<T: Transport> Client<T> {
    /// Like [`module_of`](Self::module_of), with this cache directory.
    pub async fn cached_module(
        &self,
        sha256: Digest,
        cache: Option<PathBuf>,
    ) -> Result<Bytes, ClientError> {
        let module = match (self.modules.get(sha256), cache) {
            (Some(module), _) => module,
            (None, Some(cache)) => self.module_on_disk(sha256, cache).await?,
            (None, None) => self.module_of(sha256).await?,
        };
        self.modules.keep(sha256, module.clone());
        Ok(module)
    }

    async fn module_on_disk(&self, sha256: Digest, cache: PathBuf) -> Result<Bytes, ClientError> {
        let modules = ModuleCache::new(&cache);
        if let Ok(Some(module)) = spawn_blocking(move || modules.read(sha256)).await {
            return Ok(module.into());
        }

        let module = self.module_of(sha256).await?;
        let (modules, copy) = (ModuleCache::new(&cache), module.clone());
        if let Ok(Err(error)) = spawn_blocking(move || modules.store(sha256, &copy)).await
            && module.len() >= NOTICEABLE_BYTES
        {
            self.transport.notice(&format!(
                "cannot keep the program in {}: {error}. It is downloaded again each time; \
                 --cache names another directory",
                cache.display()
            ));
        }
        Ok(module)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::{Scripted, ScriptedAnswer};

    #[tokio::test]
    async fn a_module_is_downloaded_once_and_then_found_in_memory_or_on_disk() {
        let (folder, module) = (tempfile::tempdir().unwrap(), b"a module".to_vec());
        let (sha256, cache) = (Digest::of(&module), Some(folder.path().to_owned()));
        // The scripts have no second download.
        let transport = Scripted::new([ScriptedAnswer::ok([module.clone()])]);
        let first = Client::open(transport).await.unwrap();
        let later = Client::open(Scripted::new([])).await.unwrap();

        for (client, cache) in [(&first, cache.clone()), (&first, None), (&later, cache)] {
            assert_eq!(client.cached_module(sha256, cache).await.unwrap(), module);
        }
    }
}
