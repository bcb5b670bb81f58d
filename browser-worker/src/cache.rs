//! In-memory cache by hash. A value that several tasks want at the same time is made only once.

use js_sys::{Function, Promise};
use shared::ids::Digest;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// Least recently used (LRU) cache with a size limit in bytes. Newest entry last.
#[derive(Debug)]
pub struct Cache<T> {
    budget_bytes: u64,
    entries: RefCell<Vec<Entry<Rc<Slot<T>>>>>,
}

#[derive(Debug)]
struct Entry<S> {
    key: Digest,
    /// Size of the value. `None` while it is being made.
    bytes: Option<u64>,
    slot: S,
}

/// A value that is ready or being made.
#[derive(Debug)]
struct Slot<T> {
    value: OnceCell<T>,
    /// Resolves when `produce` has ended, also when it failed.
    finished: Promise,
}

impl<T: Clone> Cache<T> {
    /// An empty cache for at most this many bytes. The newest value stays even if it is larger.
    pub const fn new(budget_bytes: u64) -> Self {
        Self {
            budget_bytes,
            entries: RefCell::new(Vec::new()),
        }
    }

    /// Returns the value with this hash. If it is missing, `produce` makes it and returns it with
    /// its size in bytes. Failures are not cached: each caller that waited for a failed value tries
    /// again.
    pub async fn get<E, F: Future<Output = Result<(T, u64), E>>>(
        &self,
        key: Digest,
        produce: impl FnOnce() -> F,
    ) -> Result<T, E> {
        while let Some(slot) = self.touch(key) {
            if let Some(value) = slot.value.get() {
                return Ok(value.clone());
            }
            // This promise is never rejected.
            let _ = JsFuture::from(slot.finished.clone()).await;
            if let Some(value) = slot.value.get() {
                return Ok(value.clone());
            }
        }
        let mut end = None;
        let slot = Rc::new(Slot {
            value: OnceCell::new(),
            finished: Promise::new(&mut |resolve: Function, _| end = Some(resolve)),
        });
        self.entries.borrow_mut().push(Entry {
            key,
            bytes: None,
            slot: Rc::clone(&slot),
        });
        let outcome = produce().await;
        match &outcome {
            Ok((value, bytes)) => {
                // It was never set before: only the call that added the entry sets it.
                let _ = slot.value.set(value.clone());
                self.set_size(key, *bytes);
            }
            Err(_) => self.remove(&slot),
        }
        if let Some(end) = end {
            let _ = end.call0(&JsValue::UNDEFINED);
        }
        outcome.map(|(value, _)| value)
    }

    /// Drops the finished values whose hashes `keep` refuses.
    pub fn retain(&self, keep: impl Fn(Digest) -> bool) {
        let mut entries = self.entries.borrow_mut();
        entries.retain(|entry| entry.bytes.is_none() || keep(entry.key));
    }

    /// Finds an entry and makes it the newest.
    fn touch(&self, key: Digest) -> Option<Rc<Slot<T>>> {
        let mut entries = self.entries.borrow_mut();
        let at = entries.iter().position(|entry| entry.key == key)?;
        let entry = entries.remove(at);
        let slot = Rc::clone(&entry.slot);
        entries.push(entry);
        Some(slot)
    }

    /// Records the size of a value, then drops the oldest values until the rest fits.
    fn set_size(&self, key: Digest, bytes: u64) {
        let mut entries = self.entries.borrow_mut();
        if let Some(entry) = entries.iter_mut().find(|entry| entry.key == key) {
            entry.bytes = Some(bytes);
        }
        evict(&mut entries, self.budget_bytes);
    }

    fn remove(&self, slot: &Rc<Slot<T>>) {
        self.entries
            .borrow_mut()
            .retain(|entry| !Rc::ptr_eq(&entry.slot, slot));
    }
}

/// Drops the oldest values until the rest fits. The newest one stays, and so do entries whose value
/// is still being made: without its entry, the next caller would make the value once more.
fn evict<S>(entries: &mut Vec<Entry<S>>, budget_bytes: u64) {
    let mut sum: u64 = entries.iter().filter_map(|entry| entry.bytes).sum();
    let mut values = entries.iter().filter(|entry| entry.bytes.is_some()).count();
    entries.retain(|entry| match entry.bytes {
        Some(bytes) if sum > budget_bytes && values > 1 => {
            sum = sum.saturating_sub(bytes);
            values -= 1;
            false
        }
        _ => true,
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is left of entries with these sizes, oldest first.
    fn left(sizes: &[Option<u64>], budget_bytes: u64) -> Vec<Option<u64>> {
        let entries = sizes.iter().map(|bytes| Entry {
            key: Digest([0; 32]),
            bytes: *bytes,
            slot: (),
        });
        let mut entries: Vec<_> = entries.collect();
        evict(&mut entries, budget_bytes);
        entries.iter().map(|entry| entry.bytes).collect()
    }

    #[test]
    fn the_oldest_values_go_until_the_rest_fits_and_the_newest_stays() {
        assert_eq!(left(&[Some(3), Some(4), Some(5)], 9), [Some(4), Some(5)]);
        assert_eq!(left(&[Some(3), Some(20)], 9), [Some(20)]);
    }

    #[test]
    fn a_value_that_is_being_made_keeps_its_entry() {
        let sizes = [None, Some(6), None, Some(6)];
        assert_eq!(left(&sizes, 9), [None, None, Some(6)]);
        assert_eq!(left(&[None, Some(20), None], 9), [None, Some(20), None]);
    }
}
