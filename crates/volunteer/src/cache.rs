//! In-memory cache by hash. A value that several tasks want at the same time is made only once.

use shared::ids::Digest;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::OnceCell;

/// Least recently used (LRU) cache. Newest entry last.
#[derive(Debug)]
pub(super) struct Cache<T> {
    capacity: usize,
    entries: Mutex<Vec<(Digest, Arc<OnceCell<T>>)>>,
}

impl<T: Clone> Cache<T> {
    pub(super) const fn new(capacity: usize) -> Self {
        Self {
            capacity,
            entries: Mutex::new(Vec::new()),
        }
    }

    /// Returns the value with this hash. If it is missing, `make` makes it. Failures are not
    /// cached.
    pub(super) async fn get<E>(
        &self,
        key: Digest,
        make: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let cell = self.cell(key);
        cell.get_or_try_init(|| make).await.cloned()
    }

    /// Drops the oldest values until the rest has at most `most_bytes`. The newest one stays, and so
    /// do those that are being made.
    pub(super) fn shrink_to(&self, most_bytes: usize, bytes_of: impl Fn(&T) -> usize) {
        let mut entries = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        let mut sum = 0_usize;
        entries.reverse();
        entries.retain(|(_, cell)| {
            cell.get().is_none_or(|value| {
                let is_newest = sum == 0;
                sum = sum.saturating_add(bytes_of(value));
                is_newest || sum <= most_bytes
            })
        });
        entries.reverse();
    }

    fn cell(&self, key: Digest) -> Arc<OnceCell<T>> {
        let mut entries = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        let found = entries.iter().position(|(other, _)| *other == key);
        let entry = match found {
            Some(at) => entries.remove(at),
            None => (key, Arc::default()),
        };
        let cell = Arc::clone(&entry.1);
        if entries.len() >= self.capacity {
            entries.remove(0);
        }
        entries.push(entry);
        cell
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    async fn get(cache: &Cache<u32>, key: u8, count: &Cell<u32>) -> u32 {
        let make = async {
            count.set(count.get() + 1);
            Ok::<_, ()>(u32::from(key))
        };
        cache.get(Digest([key; 32]), make).await.unwrap()
    }

    #[tokio::test]
    async fn a_value_is_made_once_until_newer_ones_push_it_out() {
        let cache = Cache::new(2);
        let made = Cell::new(0);
        for key in [1, 2, 1, 3, 1] {
            assert_eq!(get(&cache, key, &made).await, u32::from(key));
        }
        assert_eq!(made.get(), 3);
        get(&cache, 2, &made).await;
        assert_eq!(made.get(), 4);
    }

    #[tokio::test]
    async fn two_who_want_the_same_value_wait_for_one_making() {
        let cache = Cache::new(2);
        let made = Cell::new(0);
        tokio::join!(get(&cache, 1, &made), get(&cache, 1, &made));
        assert_eq!(made.get(), 1);
    }

    #[tokio::test]
    async fn a_failure_is_not_kept() {
        let cache = Cache::new(2);
        let key = Digest([1; 32]);
        assert_eq!(cache.get(key, async { Err("no") }).await, Err("no"));
        assert_eq!(cache.get(key, async { Ok::<_, ()>(7) }).await, Ok(7));
    }

    #[tokio::test]
    async fn the_oldest_values_go_until_the_rest_fits_and_the_newest_stays() {
        let cache = Cache::new(8);
        let made = Cell::new(0);
        for (key, count) in [(3, 1), (4, 2), (5, 3), (4, 3), (3, 4), (20, 5), (20, 5)] {
            get(&cache, key, &made).await;
            cache.shrink_to(9, |value| *value as usize);
            assert_eq!(made.get(), count, "{key}");
        }
    }
}
