//! Index of the file cache: which lists it has, and which of them go when a new one needs room.

use crate::run_request::RequestFiles;
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, UnixMs};
use shared::volunteer::protocol::MAX_FILE_LISTS;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

/// A list that no task has used for so long is removed, ms: a week.
const KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// The files of a list, once this session has verified them. The list stays in the cache while a
/// task holds a clone.
pub(super) type FileLease = Rc<RefCell<Option<RequestFiles>>>;

/// Least recently used first.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct FileIndex(Vec<CachedList>);

#[derive(Debug, Serialize, Deserialize)]
struct CachedList {
    sha256: Digest,
    /// Hashes and sizes of the list itself and of its chunks. Lists may share chunks.
    blobs: Vec<(Digest, u64)>,
    is_complete: bool,
    used_at: UnixMs,
    #[serde(skip)]
    lease: FileLease,
}

impl CachedList {
    fn is_leased(&self) -> bool {
        Rc::strong_count(&self.lease) > 1
    }
}

impl FileIndex {
    /// Finds a list and makes it the newest.
    pub(super) fn lease(&mut self, sha256: Digest, now: UnixMs) -> Option<FileLease> {
        let at = self.0.iter().position(|list| list.sha256 == sha256)?;
        let mut list = self.0.remove(at);
        list.used_at = now;
        let lease = Rc::clone(&list.lease);
        self.0.push(list);
        Some(lease)
    }

    /// Adds a list if it is new, and makes room for it. `None` if the leased ones leave none.
    pub(super) fn admit(
        &mut self,
        sha256: Digest,
        blobs: Vec<(Digest, u64)>,
        budget_bytes: u64,
        now: UnixMs,
    ) -> Option<FileLease> {
        if let Some(lease) = self.lease(sha256, now) {
            return Some(lease);
        }
        let lease = FileLease::default();
        self.0.push(CachedList {
            sha256,
            blobs,
            is_complete: false,
            used_at: now,
            lease: Rc::clone(&lease),
        });
        if stored_bytes(self.leased()) > budget_bytes {
            self.0.pop();
            return None;
        }
        self.evict(budget_bytes, now);
        Some(lease)
    }

    /// Removes old lists, then the least recently used ones until the rest fits.
    pub(super) fn evict(&mut self, budget_bytes: u64, now: UnixMs) {
        self.0
            .retain(|list| list.is_leased() || now.since(list.used_at) < KEPT_MS);
        while (self.0.len() > MAX_FILE_LISTS || stored_bytes(self.0.iter()) > budget_bytes)
            && let Some(at) = self.0.iter().position(|list| !list.is_leased())
        {
            self.0.remove(at);
        }
    }

    pub(super) fn set_complete(&mut self, sha256: Digest, is_complete: bool) {
        if let Some(list) = self.0.iter_mut().find(|list| list.sha256 == sha256) {
            list.is_complete = is_complete;
        }
    }

    /// The lists that have all their chunks, newest first.
    pub(super) fn complete(&self) -> Vec<Digest> {
        let complete = self.0.iter().rev().filter(|list| list.is_complete);
        complete.map(|list| list.sha256).collect()
    }

    /// Hashes of everything that the cache may keep.
    pub(super) fn blobs(&self) -> BTreeSet<Digest> {
        self.0
            .iter()
            .flat_map(|list| &list.blobs)
            .map(|(sha256, _)| *sha256)
            .collect()
    }

    /// Size of the leased lists. A shared chunk counts for each of them.
    pub(super) fn leased_bytes(&self) -> u64 {
        self.leased()
            .flat_map(|list| &list.blobs)
            .map(|(_, len)| len)
            .sum()
    }

    /// Makes the next task of each list verify it again. Present leases keep their files.
    pub(super) fn forget_verified(&mut self) {
        for list in &mut self.0 {
            list.lease = FileLease::default();
        }
    }

    fn leased(&self) -> impl Iterator<Item = &CachedList> {
        self.0.iter().filter(|list| list.is_leased())
    }
}

fn stored_bytes<'a>(lists: impl Iterator<Item = &'a CachedList>) -> u64 {
    let blobs: BTreeSet<_> = lists.flat_map(|list| &list.blobs).collect();
    blobs.iter().map(|(_, len)| len).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Adds a complete list to a cache with room for three chunks.
    fn add(index: &mut FileIndex, list: u8, chunks: &[u8]) -> Option<FileLease> {
        let blobs = chunks.iter().map(|chunk| (Digest([*chunk; 32]), 10));
        let lease = index.admit(Digest([list; 32]), blobs.collect(), 30, UnixMs(0));
        index.set_complete(Digest([list; 32]), true);
        lease
    }

    fn lists(index: &FileIndex) -> Vec<u8> {
        index.complete().iter().map(|sha256| sha256.0[0]).collect()
    }

    #[test]
    fn the_least_recently_used_list_goes_and_shared_chunks_count_once() {
        let mut index = FileIndex::default();
        for (list, chunks) in [(1, b"ab"), (2, b"ac"), (1, b"ab"), (3, b"ad")] {
            add(&mut index, list, chunks);
        }
        assert_eq!(lists(&index), [3, 1]);
        assert_eq!(
            index.blobs(),
            b"abd".map(|chunk| Digest([chunk; 32])).into()
        );
        index.evict(30, UnixMs(KEPT_MS));
        assert!(index.blobs().is_empty());
    }

    #[test]
    fn a_list_stays_while_a_task_uses_it() {
        let mut index = FileIndex::default();
        let lease = add(&mut index, 1, b"ab");
        add(&mut index, 2, b"c");
        add(&mut index, 3, b"d");
        assert!(add(&mut index, 4, b"ef").is_none());
        assert_eq!((lists(&index), index.leased_bytes()), (vec![3, 1], 20));
        drop(lease);
        add(&mut index, 4, b"ef");
        assert_eq!(lists(&index), [4, 3]);
    }
}
