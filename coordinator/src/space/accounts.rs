//! The bytes that each key stores, checked against its quota.

use super::meter::{Meter, Reservation};
use crate::store::{BlobBytes, Store};
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::ids::SubmitterKey;
use shared::text::size_words::bytes as in_words;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

/// Accounts that are kept although nobody uses them.
const MAX_IDLE: usize = 1024;

/// The keys with a quota that were checked lately.
#[derive(Debug, Default)]
pub(crate) struct Accounts(Mutex<HashMap<SubmitterKey, Account>>);

#[derive(Debug, Clone, Default)]
struct Account {
    stored: Arc<Meter>,
    /// Locked while a job is checked and recorded.
    posting: Arc<AsyncMutex<()>>,
}

impl Accounts {
    fn of(&self, key: SubmitterKey) -> Account {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() > MAX_IDLE {
            all.retain(|_, one| {
                Arc::strong_count(&one.stored) + Arc::strong_count(&one.posting) > 2
            });
        }
        all.entry(key).or_default().clone()
    }

    /// Call this after data of the key was deleted.
    pub(crate) fn expire(&self, key: SubmitterKey) {
        self.of(key).stored.expire();
    }

    /// Waits until no other job of this key is being checked and recorded.
    pub(crate) async fn lock_posting(&self, key: SubmitterKey) -> OwnedMutexGuard<()> {
        self.of(key).posting.lock_owned().await
    }

    /// Keeps room in the key's quota of `limit` bytes until the result is dropped.
    pub(crate) async fn reserve(
        &self,
        store: &Store,
        key: SubmitterKey,
        limit: u64,
        bytes: BlobBytes,
    ) -> Result<Reservation, ApiError> {
        let measure = || async { Ok(BlobBytes::of([store.stored_bytes(key).await?])) };
        let check = |stored: BlobBytes, pending: BlobBytes| {
            let (stored, pending) = (stored.total(), pending.total());
            if stored.saturating_add(pending) <= limit {
                return Ok(());
            }
            let more = match pending {
                0 => String::new(),
                _ => format!(", and this needs {} more", in_words(pending)),
            };
            let detail = format!(
                "this key stores {} of its quota of {}{more}; free space with `manyhands job delete` or `manyhands source delete`, or ask an admin for more",
                in_words(stored),
                in_words(limit),
            );
            Err(ApiError::new(ProblemCode::QuotaExceeded, detail))
        };
        self.of(key).stored.reserve(bytes, measure, check).await
    }

    /// Fails if the key stores more than `limit`.
    pub(crate) async fn check_stored(
        &self,
        store: &Store,
        key: SubmitterKey,
        limit: u64,
    ) -> Result<(), ApiError> {
        let nothing = BlobBytes::default();
        self.reserve(store, key, limit, nothing).await.map(drop)
    }
}
