//! What a session remembers for its next steps and commands, so that it need not ask the server again.

use shared::api::jobs::JobView;
use shared::api::programs::ProgramView;
use shared::ids::JobId;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use submitter::ledger::session::SessionPin;
use submitter::reader::LoadedJob;

/// A program may get a newer version or other notes, so nothing is used for longer.
const MAX_AGE: Duration = Duration::from_mins(1);
/// Number of programs, and of jobs. Older ones are asked for again.
const MAX_ITEMS: usize = 32;

/// Clones share their contents.
#[derive(Debug, Clone, Default)]
pub(crate) struct SessionMemory {
    pub(crate) pin: SessionPin,
    /// By the name that was asked for.
    pub(crate) programs: Recent<String, ProgramView>,
    /// Small jobs that were posted and are not being read yet.
    pub(crate) posted: Recent<JobId, (JobView, LoadedJob)>,
}

/// The newest values, each with its key.
#[derive(Debug)]
pub(crate) struct Recent<K, V>(Arc<Mutex<VecDeque<Item<K, V>>>>);

#[derive(Debug)]
struct Item<K, V> {
    key: K,
    value: V,
    kept_at: Instant,
}

impl<K: PartialEq, V> Recent<K, V> {
    pub(crate) fn keep(&self, key: K, value: V) {
        let kept_at = Instant::now();
        let mut items = self.lock();
        items.push_front(Item {
            key,
            value,
            kept_at,
        });
        items.truncate(MAX_ITEMS);
    }

    pub(crate) fn get(&self, key: &K) -> Option<V>
    where
        V: Clone,
    {
        let items = self.lock();
        let item = items.iter().find(|item| item.key == *key)?;
        Some(item.value.clone())
    }

    pub(crate) fn take(&self, key: &K) -> Option<V> {
        let mut items = self.lock();
        let at = items.iter().position(|item| item.key == *key)?;
        Some(items.remove(at)?.value)
    }

    /// Also drops the values that are too old.
    fn lock(&self) -> MutexGuard<'_, VecDeque<Item<K, V>>> {
        let mut items = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        items.retain(|item| item.kept_at.elapsed() < MAX_AGE);
        items
    }
}

impl<K, V> Clone for Recent<K, V> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<K, V> Default for Recent<K, V> {
    fn default() -> Self {
        Self(Arc::default())
    }
}
