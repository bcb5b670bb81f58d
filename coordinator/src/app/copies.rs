//! Compares copies of sources with their originals, and tells readers about those that differ for
//! too long.

use crate::store::{DifferentCopy, Lease, Store, StoreError};
use anyhow::Result;
use platform::clock::TrustedTime;
use shared::api::sources::{CopyDifference, MAX_NAMED_CHUNKS};
use shared::crypto::codec::DecodeError;
use shared::ids::{Digest, UnixMs};
use shared::job::leaf::decode_chunk_list;
use shared::source::difference::Difference;
use std::time::Duration;
use tokio::time::timeout;

/// Longest time until it is noticed that the grace time of a copy is over.
const LOOK_EVERY: Duration = Duration::from_mins(1);
/// Shortest time between two looks while nothing changes, for a short grace time.
const PAUSE: Duration = Duration::from_secs(1);

/// Compares copies with their originals, and tells readers once they have differed for longer than
/// `grace`. Never returns. A failure is logged, and the next round tries again.
pub(super) async fn compare(store: &Store, lease: &Lease, time: &TrustedTime, grace: Duration) {
    let mut changes = store.source_changes();
    let every = grace.clamp(PAUSE, LOOK_EVERY);
    loop {
        if let Err(error) = compare_once(store, lease, time.now(), grace).await {
            tracing::error!(%error, "copies of shared data cannot be compared; trying again");
        }
        // Both outcomes mean to look again. The store keeps the channel open.
        let _ = timeout(every, changes.changed()).await;
    }
}

async fn compare_once(store: &Store, lease: &Lease, now: UnixMs, grace: Duration) -> Result<()> {
    for copy in store.source_copies_to_compare().await? {
        match difference(store, &copy).await {
            Ok(difference) => store.source_copy_compared(&copy, &difference).await?,
            // The other copies need not wait for this one.
            Err(error) => tracing::error!(%error, "a copy of shared data cannot be compared"),
        }
    }
    let grace_ms = u64::try_from(grace.as_millis()).unwrap_or(u64::MAX);
    let since = UnixMs(now.0.saturating_sub(grace_ms));
    Ok(store.source_copies_tell(lease, since, now).await?)
}

/// Compares the lists of chunks of a copy and its original.
async fn difference(store: &Store, copy: &DifferentCopy) -> Result<CopyDifference> {
    let original = list(store, copy.original_list).await?;
    let copied = list(store, copy.copy_list).await?;
    let comparing = tokio::task::spawn_blocking(move || {
        let (original, copied) = (decode_chunk_list(&original)?, decode_chunk_list(&copied)?);
        Ok::<_, DecodeError>(Difference::between(&original, &copied))
    });
    let Difference { first, second, .. } = comparing.await??;
    let count = |chunks: &[u32]| u32::try_from(chunks.len()).unwrap_or(u32::MAX);
    Ok(CopyDifference {
        since_ms: copy.since_ms,
        chunks_total: count(&first),
        other_chunks: count(&second),
        chunks: first.into_iter().take(MAX_NAMED_CHUNKS).collect(),
    })
}

async fn list(store: &Store, sha256: Digest) -> Result<Vec<u8>, StoreError> {
    let list = store.blob_bytes(sha256, u64::MAX).await?;
    list.ok_or(StoreError::BlobGone(sha256))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::fixture::{TestStore, with_chunks};
    use shared::ledger::fixture::{self, BEGAN};
    use shared::source::Source;

    const GRACE: Duration = Duration::from_mins(1);

    #[tokio::test]
    async fn readers_hear_of_a_copy_that_differs_for_longer_than_the_grace_time() {
        let db = TestStore::new().await;
        let original = fixture::source(1);
        db.publish(&original, &fixture::chunks(1), BEGAN).await;
        let copied = &fixture::chunks(2)[1..];
        let copy = Source {
            name: "logs-copy".to_owned(),
            copy_of: Some(original.id(fixture::chain())),
            ..with_chunks(original, copied)
        };
        db.publish(&copy, copied, BEGAN).await;

        let store = &db.store;
        let heard_after = async |ms: u64| {
            let compared = compare_once(store, &db.lease, BEGAN.plus(ms), GRACE).await;
            compared.unwrap();
            let events = store.source_events_after("logs", 0, false, 10).await;
            let events = events.unwrap().events.into_iter();
            let events = events.map(|one| one.event.name());
            events.collect::<Vec<_>>()
        };
        assert_eq!(heard_after(59_999).await, ["source.version"]);
        let listed = store.source_copies("logs", 10).await.unwrap();
        let difference = CopyDifference {
            since_ms: BEGAN,
            chunks: vec![0],
            chunks_total: 1,
            other_chunks: 1,
        };
        assert_eq!(listed[0].view.difference, Some(difference));
        assert!(!listed[0].view.told);
        let told = ["source.version", "source.differs"];
        assert_eq!(heard_after(60_000).await, told);
        assert_eq!(heard_after(60_001).await, told, "they hear it once");
        let listed = store.source_copies("logs", 10).await.unwrap();
        assert!(listed[0].view.told);
    }
}
