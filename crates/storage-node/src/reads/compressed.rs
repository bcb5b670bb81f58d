//! Compressed entry bundles, which tlog-tiles recommends. A full bundle never changes, so it is
//! compressed once and cached. Readers cannot occupy more than one processor with compressing.

use axum::body::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::collections::VecDeque;
use std::io::Write as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

/// Name of the coding. Every client of tlog-tiles should accept this one.
pub(super) const GZIP: &str = "gzip";
/// Size of the cache, bytes. A bundle of certificates has about 100 KiB.
const MAX_BYTES: usize = 16 << 20;

/// Compressed full bundles of one ledger.
#[derive(Debug)]
pub(super) struct CompressedBundles {
    /// Bundles by number, the last used one at the end.
    cached: Mutex<VecDeque<(u64, Bytes)>>,
    compressing: Arc<Semaphore>,
}

impl Default for CompressedBundles {
    fn default() -> Self {
        Self {
            cached: Mutex::default(),
            compressing: Arc::new(Semaphore::new(1)),
        }
    }
}

impl CompressedBundles {
    pub(super) fn get(&self, n: u64) -> Option<Bytes> {
        let mut cached = self.lock();
        let at = cached.iter().position(|(number, _)| *number == n)?;
        let (_, found) = cached.remove(at)?;
        cached.push_back((n, found.clone()));
        Some(found)
    }

    /// Compresses the bundle `n` and caches it. `None` while another one is being compressed: send
    /// the bundle as it is then.
    pub(super) async fn add(self: &Arc<Self>, n: u64, bundle: Bytes) -> Option<Bytes> {
        let permit = self.compressing.clone().try_acquire_owned().ok()?;
        let this = Arc::clone(self);
        // The work goes on if the reader leaves, so its permit and its result belong to it.
        let compressing = spawn_blocking(move || {
            let compressed = compress(&bundle);
            this.keep(n, compressed.clone());
            drop(permit);
            compressed
        });
        compressing.await.ok()
    }

    fn keep(&self, n: u64, compressed: Bytes) {
        let mut cached = self.lock();
        cached.retain(|(number, _)| *number != n);
        cached.push_back((n, compressed));
        let mut bytes: usize = cached.iter().map(|(_, bundle)| bundle.len()).sum();
        while bytes > MAX_BYTES
            && let Some((_, oldest)) = cached.pop_front()
        {
            bytes -= oldest.len();
        }
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<(u64, Bytes)>> {
        self.cached.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn compress(bundle: &[u8]) -> Bytes {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    let written = encoder.write_all(bundle);
    let compressed = written.and_then(|()| encoder.finish());
    compressed.expect("writing to a Vec cannot fail").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bundles_that_were_not_used_for_longest_make_room() {
        let bundles = CompressedBundles::default();
        let third = Bytes::from(vec![0; MAX_BYTES / 3]);
        for n in 0..3 {
            bundles.keep(n, third.clone());
        }
        assert!(bundles.get(0).is_some());
        bundles.keep(3, third);
        let cached = [0, 1, 2, 3].map(|n| bundles.get(n).is_some());
        assert_eq!(cached, [true, false, true, true]);
    }

    #[tokio::test]
    async fn only_one_bundle_is_compressed_at_a_time() {
        let bundles = Arc::new(CompressedBundles::default());
        let other = bundles.compressing.clone().try_acquire_owned().unwrap();
        let bundle = Bytes::from_static(b"entries");
        assert_eq!(bundles.add(7, bundle.clone()).await, None);
        drop(other);
        let added = bundles.add(7, bundle).await;
        assert!(added.is_some());
        assert_eq!(bundles.get(7), added);
    }
}
