//! Large modules are downloaded once, and then read from the user's cache directory.

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use guest_runner::ModuleCache;
use shared::ids::Digest;
use std::path::PathBuf;
use tokio::task::spawn_blocking;

/// A shorter module is downloaded each time, bytes.
const MIN_BYTES: usize = 4 << 20;

impl<T: Transport> Client<T> {
    /// Like [`module_of`](Self::module_of), with this cache directory.
    pub async fn cached_module(
        &self,
        sha256: Digest,
        cache: Option<PathBuf>,
    ) -> Result<Bytes, ClientError> {
        let Some(cache) = cache else {
            return self.module_of(sha256).await;
        };
        let modules = ModuleCache::new(&cache);
        if let Ok(Some(module)) = spawn_blocking(move || modules.read(sha256)).await {
            return Ok(module.into());
        }
        let module = self.module_of(sha256).await?;
        if module.len() >= MIN_BYTES {
            let (modules, copy) = (ModuleCache::new(&cache), module.clone());
            if let Ok(Err(error)) = spawn_blocking(move || modules.store(sha256, &copy)).await {
                self.transport.notice(&format!(
                    "cannot keep the program in {}: {error}. It is downloaded again each time; \
                     --cache names another directory",
                    cache.display()
                ));
            }
        }
        Ok(module)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::{Scripted, ScriptedAnswer};

    #[tokio::test]
    async fn a_large_module_is_downloaded_once() {
        let (folder, module) = (tempfile::tempdir().unwrap(), vec![7_u8; MIN_BYTES]);
        // The script has no second answer.
        let transport = Scripted::new([ScriptedAnswer::ok([module.clone()])]);
        let client = Client::open(transport).await.unwrap();
        for _ in 0..2 {
            let cache = Some(folder.path().to_owned());
            let found = client.cached_module(Digest::of(&module), cache).await;
            assert!(found.unwrap() == module);
        }
    }
}
