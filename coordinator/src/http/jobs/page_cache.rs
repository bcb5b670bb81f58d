//! Cache of encoded pages of results and of proof bundles. All visitors of a job ask for the same
//! ones. Callers check first whether the visitor may see the job.

use super::super::recent::{RecentAnswers, Slot};
use crate::store::JobRecord;
use axum::body::Bytes;
use shared::ids::JobId;
use tokio::sync::OwnedMutexGuard;

/// How long a page is used, ms. Open pages ask within seconds of each other.
const KEPT_MS: u64 = 60_000;
/// Least weight of a page, bytes. It limits their number.
const LEAST_BYTES: u64 = 64 * 1024;

/// Pages by job and by `K`, which says what was asked for.
#[derive(Debug)]
pub(in super::super) struct PageCache<K>(RecentAnswers<(JobVersion, K), CachedPage>);

/// A job, with everything that changes when a stored result does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct JobVersion {
    id: JobId,
    taken_back: u64,
    blobs_deleted: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct CachedPage {
    pub(super) bytes: Bytes,
    /// For a proof bundle: the number of entries under its checkpoint.
    pub(super) log_size: u64,
}

/// The place of one page. Others that want the same page wait until this is dropped.
#[derive(Debug)]
pub(super) struct PagePlace<'a, K> {
    cache: &'a PageCache<K>,
    key: (JobVersion, K),
    slot: OwnedMutexGuard<Slot<CachedPage>>,
    now: u64,
}

impl JobVersion {
    /// The record must be read before the page.
    pub(super) const fn of(record: &JobRecord) -> Self {
        Self {
            id: record.job.id,
            taken_back: record.taken_back,
            blobs_deleted: record.blobs_deleted,
        }
    }
}

impl<K: Ord + Copy> PageCache<K> {
    pub(in super::super) const fn new(most_bytes: u64) -> Self {
        Self(RecentAnswers::new(most_bytes))
    }

    /// `now` is that of [`platform::clock::Clock::steady_ms`].
    pub(super) async fn place(&self, job: JobVersion, asked: K, now: u64) -> PagePlace<'_, K> {
        let key = (job, asked);
        PagePlace {
            cache: self,
            key,
            slot: self.0.slot(key, LEAST_BYTES, now).await,
            now,
        }
    }
}

impl<K: Ord + Copy> PagePlace<'_, K> {
    /// The page, if it was made in the last minute.
    pub(super) fn get(&self) -> Option<&CachedPage> {
        let is_kept = self.slot.is_younger(self.now, KEPT_MS);
        is_kept.then_some(&self.slot.value)
    }

    /// Whether the page was made in the last second.
    pub(super) fn is_recent(&self) -> bool {
        self.slot.is_recent(self.now)
    }

    pub(super) fn keep(mut self, page: CachedPage) {
        let weight = LEAST_BYTES.max(page.bytes.len() as u64);
        self.cache.0.set_weight(&self.key, weight);
        self.slot.value = page;
        self.slot.set_made(self.now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;
    use std::pin::pin;

    const JOB: JobVersion = JobVersion {
        id: JobId([7; 32]),
        taken_back: 0,
        blobs_deleted: false,
    };

    fn page(kib: usize) -> CachedPage {
        CachedPage {
            bytes: vec![0; kib * 1024].into(),
            log_size: 0,
        }
    }

    #[tokio::test]
    async fn a_second_visitor_waits_for_the_page_of_the_first() {
        let cache = PageCache::new(1 << 20);
        let first = cache.place(JOB, 0_u32, 0).await;
        let mut second = pin!(cache.place(JOB, 0, 0));
        assert!(second.as_mut().now_or_never().is_none());
        first.keep(page(1));
        assert_eq!(second.await.get(), Some(&page(1)));
        assert_eq!(cache.place(JOB, 0, KEPT_MS).await.get(), None);
    }

    #[tokio::test]
    async fn pages_that_nobody_asked_for_longest_make_room() {
        let cache = PageCache::new(1 << 20);
        for at in 0..3_u64 {
            cache.place(JOB, at, at).await.keep(page(400));
        }
        for (at, is_kept) in [(2, true), (1, true), (0, false)] {
            assert_eq!(cache.place(JOB, at, 3).await.get().is_some(), is_kept);
        }
    }
}
