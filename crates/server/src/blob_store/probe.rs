//! Finds out whether a store works, by writing, reading and deleting a small object.

use super::{BlobStore, Ownership, Result};
use crate::outage::Outage;
use object_store::ObjectStoreExt as _;
use object_store::path::Path as Key;
use platform::entropy::random_bytes;
use shared::ids::to_hex;
use std::time::Duration;
use tokio::time::Instant;

/// The fault of a store that takes writes and reads, so that jobs can go on.
pub const NO_DELETIONS: &str = "does not delete objects";
/// Shortest time between two probes.
const PAUSE: Duration = Duration::from_secs(1);
/// The same for a bucket while no request to it fails. Each request there may cost money, and
/// anybody can ask for the metrics.
const BUCKET_PAUSE: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(super) struct Probe {
    /// An object that may be left. The next probe uses it again, so that no more pile up.
    left: Option<Key>,
    last: Option<Answer>,
}

#[derive(Debug, Clone, Copy)]
struct Answer {
    at: Instant,
    /// Number of failed requests until then.
    errors: u64,
    result: Result<(), &'static str>,
}

impl BlobStore {
    /// Whether the store works, by the last probe unless another one is due. The error says in a few
    /// words what is wrong.
    pub async fn check(&self) -> Result<(), &'static str> {
        let is_folder = self.location().folder().is_some();
        self.check_within(if is_folder { PAUSE } else { BUCKET_PAUSE })
            .await
    }

    /// The same by a probe of the last second. For admins only.
    pub async fn check_now(&self) -> Result<(), &'static str> {
        self.check_within(PAUSE).await
    }

    async fn check_within(&self, age: Duration) -> Result<(), &'static str> {
        let mut probe = self.0.probe.lock().await;
        if let Some(last) = probe.last {
            let is_quiet = last.result.is_ok() && last.errors == self.errors();
            if last.at.elapsed() < if is_quiet { age } else { PAUSE } {
                return last.result;
            }
        }
        let result = self.probe(&mut probe.left).await;
        probe.last = Some(Answer {
            at: Instant::now(),
            errors: self.errors(),
            result,
        });
        result
    }

    async fn probe(&self, left: &mut Option<Key>) -> Result<(), &'static str> {
        const NO_WRITES: &str = "does not take writes";
        match in_words(self.ownership().await, NO_WRITES)? {
            Ownership::Owner => {}
            // The store has answered, and a copy could not delete its object.
            Ownership::Copy => return Ok(()),
            Ownership::Former => return Err("was handed over to another server"),
        }
        // Servers must not share a key: R2 takes one write a second for each ("Limits" in its
        // documentation).
        let new = || Key::from(format!("probe.{}", to_hex(&random_bytes::<8>())));
        let key = left.get_or_insert_with(new).clone();
        in_words(self.write_and_read(&key).await, NO_WRITES)?;
        let deleted = self.within(0, self.0.objects.delete(&key)).await;
        in_words(deleted, NO_DELETIONS)?;
        *left = None;
        Ok(())
    }

    async fn write_and_read(&self, key: &Key) -> Result<()> {
        let put = self.0.objects.put(key, random_bytes::<8>().to_vec().into());
        self.within(0, put).await?;
        match self.within(0, self.0.objects.get_range(key, 0..8)).await? {
            Some(_) => Ok(()),
            None => Err(self.failed("does not exist".to_owned(), Outage::BlobStore)),
        }
    }
}

/// Logs an error, and replaces it by these words.
fn in_words<T>(result: Result<T>, words: &'static str) -> Result<T, &'static str> {
    result.map_err(|error| {
        tracing::error!(%error, "a test of the blob store failed");
        if error.outage == Outage::FullDisk {
            "the disk is full"
        } else {
            words
        }
    })
}
