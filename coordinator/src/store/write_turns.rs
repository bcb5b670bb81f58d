//! Turns of submitters at the database. Its connections serve writes in the order of arrival, so a
//! key may have only few large writes among them. Its other ones wait here, behind no other key.

use shared::ids::SubmitterKey;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

#[derive(Debug)]
pub(super) struct WriteTurns {
    per_key: usize,
    keys: Mutex<HashMap<SubmitterKey, Weak<Semaphore>>>,
}

impl WriteTurns {
    pub(super) fn new(per_key: usize) -> Self {
        Self {
            per_key,
            keys: Mutex::default(),
        }
    }

    /// Waits until the key may write. Hold the result until the transaction has ended.
    pub(super) async fn take(&self, key: SubmitterKey) -> OwnedSemaphorePermit {
        let turn = self.turns_of(key).acquire_owned().await;
        turn.expect("the semaphore is never closed")
    }

    fn turns_of(&self, key: SubmitterKey) -> Arc<Semaphore> {
        let mut keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(turns) = keys.get(&key).and_then(Weak::upgrade) {
            return turns;
        }

        keys.retain(|_, turns| turns.strong_count() > 0);
        let turns = Arc::new(Semaphore::new(self.per_key));
        keys.insert(key, Arc::downgrade(&turns));
        turns
    }
}

#[cfg(test)]
mod tests {
    use crate::store::fixture::TestStore;
    use futures_util::stream::FuturesUnordered;
    use futures_util::{StreamExt as _, poll};
    use shared::ids::{Digest, SubmitterKey};
    use shared::ledger::fixture::BEGAN;
    use std::collections::BTreeMap;

    #[tokio::test]
    async fn an_upload_waits_for_one_batch_of_a_key_that_has_sent_six() {
        let db = TestStore::new().await;
        let upload = async |key: u8, byte: u8| {
            let bytes = [byte];
            let blobs = BTreeMap::from([(Digest::of(&bytes), bytes.as_slice())]);
            let stored = db
                .store
                .blobs_upload(SubmitterKey([key; 32]), &blobs, BEGAN);
            stored.await.unwrap();
            key
        };

        let busy = db.store.tx("busy").await.unwrap();
        let mut uploads = FuturesUnordered::new();
        for (byte, key) in (0..).zip([1, 1, 1, 1, 1, 1, 2]) {
            uploads.push(upload(key, byte));
            assert!(poll!(uploads.next()).is_pending());
        }
        drop(busy);

        assert_eq!(uploads.collect::<Vec<_>>().await, [1, 2, 1, 1, 1, 1, 1]);
    }
}
