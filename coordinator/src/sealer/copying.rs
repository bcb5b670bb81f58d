//! Copies the inputs of jobs and the chunks of sources to the storage nodes. A Job or Source is cut
//! only when a quorum holds them (LEDGER.md section 5). Only the entries that need it wait for it.
//!
//! Each entry is being copied, ready, or blocked by a lost input, which is reported to the sealer.
//! This state is only in memory. After a failure or a restart, each node is asked which blobs it
//! lacks, so blobs that have arrived are not sent again.

use super::Member;
use crate::store::{INLINE_BYTES, InputsOf, Store, StoreError, Waiting};
use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use storage_node::LinkError;
use storage_node::wire::WhichMissing;
use tokio::sync::{Semaphore, SemaphorePermit, mpsc};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Retry delay for a storage node that did not answer: the first one, which doubles each time, and
/// the longest.
const RETRY: (Duration, Duration) = (Duration::from_millis(500), Duration::from_secs(8));
/// Extra time for storage nodes that are slower than the quorum. Nothing waits for them.
const SLOWER: Duration = Duration::from_secs(30);
/// Inputs in one query.
const PAGE: u32 = 4096;
/// KiB on their way to one storage node at the same time. The largest input must fit.
const ON_THE_WAY_KIB: u32 = 128 << 10;
/// Small blobs are sent once they have this many bytes together. Twice as many fit into a message.
const BATCH_BYTES: usize = 4 << 20;
/// Large blobs of one job that are on their way to one storage node.
const LARGE_AT_ONCE: usize = 4;
/// Copied jobs and sources that may wait for the sealer.
const COPIED: usize = 256;

/// Jobs and sources whose inputs are being copied or are copied.
#[derive(Debug)]
pub(super) struct InputCopier {
    store: Store,
    lanes: Arc<[Lane]>,
    threshold: usize,
    /// Queue number of the last Job or Source that was seen.
    seen: i64,
    running: JoinSet<()>,
    tell: mpsc::Sender<Copied>,
    copied: mpsc::Receiver<Copied>,
    /// Queue numbers of the entries whose inputs a quorum holds.
    ready: BTreeSet<i64>,
    /// Inputs that keep an entry from being cut, because they are nowhere.
    lost: BTreeSet<Digest>,
}

/// The connection to one storage node. Each has its own limit, so that a storage node that hangs
/// delays no other.
#[derive(Debug)]
struct Lane {
    member: Arc<Member>,
    free_kib: Semaphore,
}

/// Result of copying the inputs of an entry.
#[derive(Debug, Clone, Copy)]
enum Copied {
    /// A quorum holds them. This is the entry's queue number.
    Ready(i64),
    /// No quorum can get this input.
    Lost(Digest),
}

impl InputCopier {
    pub(super) fn new(store: Store, members: &[Arc<Member>], threshold: usize) -> Self {
        let lanes = members.iter().map(|member| Lane {
            member: member.clone(),
            free_kib: Semaphore::new(ON_THE_WAY_KIB as usize),
        });
        let (tell, copied) = mpsc::channel(COPIED);
        Self {
            store,
            lanes: lanes.collect(),
            threshold,
            seen: 0,
            running: JoinSet::new(),
            tell,
            copied,
            ready: BTreeSet::new(),
            lost: BTreeSet::new(),
        }
    }

    /// Starts to copy the inputs of these entries, unless it knows them, and notes finished copies.
    pub(super) fn update(&mut self, entries: &[Waiting]) {
        while self.running.try_join_next().is_some() {}
        for entry in entries {
            let num = entry.num;
            let Some(of) = entry.inputs().filter(|_| num > self.seen) else {
                continue;
            };
            let work = Work {
                store: self.store.clone(),
                lanes: self.lanes.clone(),
                threshold: self.threshold,
                num,
                of,
                tell: self.tell.clone(),
                lacking: Mutex::default(),
            };
            self.running.spawn(work.run());
            self.seen = num;
        }
        while let Ok(copied) = self.copied.try_recv() {
            self.note(copied);
        }
    }

    /// Whether a quorum holds the inputs of the entry with this queue number.
    pub(super) fn is_ready(&self, num: i64) -> bool {
        self.ready.contains(&num)
    }

    /// Waits until the inputs of another job or source are copied, or one is lost.
    pub(super) async fn progress(&mut self) {
        if let Some(copied) = self.copied.recv().await {
            self.note(copied);
        }
    }

    /// An input that no quorum can get. It is reported again for as long as that holds.
    pub(super) fn take_lost(&mut self) -> Option<Digest> {
        self.lost.pop_first()
    }

    fn note(&mut self, copied: Copied) {
        match copied {
            Copied::Ready(num) => self.ready.extend([num]),
            Copied::Lost(sha256) => self.lost.extend([sha256]),
        }
    }

    /// Forgets entries that are stored.
    pub(super) fn forget(&mut self, nums: &[i64]) {
        for num in nums {
            self.ready.remove(num);
        }
    }

    /// Looks at the whole queue again, because some entries have left it or come back.
    pub(super) fn begin_again(&mut self) {
        let members: Vec<_> = self.lanes.iter().map(|lane| lane.member.clone()).collect();
        *self = Self::new(self.store.clone(), &members, self.threshold);
    }
}

struct Work {
    store: Store,
    lanes: Arc<[Lane]>,
    threshold: usize,
    /// Queue number of the entry.
    num: i64,
    of: InputsOf,
    tell: mpsc::Sender<Copied>,
    /// Names of the storage nodes that lack an input which is nowhere.
    lacking: Mutex<BTreeSet<String>>,
}

impl Work {
    /// Copies the inputs until a quorum has them, and reports that. The other storage nodes get
    /// some more time.
    async fn run(self) {
        let copies = self.lanes.iter().map(|lane| self.copy_to(lane));
        let mut copies: FuturesUnordered<_> = copies.collect();
        for _ in 0..self.threshold {
            copies.next().await;
        }
        // This fails only if the sealer has stopped.
        let _ = self.tell.send(Copied::Ready(self.num)).await;
        let others = copies.for_each(|()| std::future::ready(()));
        if timeout(SLOWER, others).await.is_err() {
            tracing::debug!(of = ?self.of, "a storage node is too slow for these inputs");
        }
    }

    /// Copies all inputs to one storage node, and retries until it has them.
    async fn copy_to(&self, lane: &Lane) {
        let (mut after, mut wait) = (None, RETRY.0);
        loop {
            let copied = self.copy_page(lane, after).await;
            self.note_lacking(lane, copied.as_ref().err());
            match copied {
                Ok(None) => return,
                Ok(last) => (after, wait) = (last, RETRY.0),
                Err(error) => {
                    if wait == RETRY.0 {
                        tracing::warn!(
                            of = ?self.of,
                            storage.node = lane.member.name,
                            %error,
                            "inputs cannot be copied to a storage node yet"
                        );
                    }
                    sleep(wait).await;
                    wait = (wait * 2).min(RETRY.1);
                }
            }
        }
    }

    /// Notes how the last try for a storage node ended. Reports an input that is nowhere once the
    /// other nodes are too few for a quorum.
    fn note_lacking(&self, lane: &Lane, error: Option<&CopyError>) {
        let mut lacking = self.lacking.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(CopyError::Nowhere(sha256)) = error else {
            lacking.remove(&lane.member.name);
            return;
        };
        lacking.insert(lane.member.name.clone());
        if self.lanes.len() - lacking.len() < self.threshold {
            // If the queue is full, the next try reports it again.
            let _ = self.tell.try_send(Copied::Lost(*sha256));
        }
    }

    /// Copies one page of inputs, those after `after`. Returns the last one, or `None` if there are
    /// no more.
    async fn copy_page(
        &self,
        lane: &Lane,
        after: Option<Digest>,
    ) -> Result<Option<Digest>, CopyError> {
        let blobs = match self.of {
            InputsOf::Job(id) => self.store.job_inputs(id, after, PAGE).await?,
            InputsOf::Source(id) => self.store.source_chunks(id, after, PAGE).await?,
        };
        let Some(last) = blobs.last().copied() else {
            return Ok(None);
        };
        let has_more = blobs.len() == PAGE as usize;
        let question = WhichMissing { blobs };
        let missing = lane.member.link.which_missing(&question).await?.blobs;
        let large = self.copy_small(lane, &missing).await?;
        let copies = stream::iter(large).map(|sha256| self.copy_large(lane, sha256));
        copies
            .buffer_unordered(LARGE_AT_ONCE)
            .try_collect::<()>()
            .await?;
        Ok(has_more.then_some(last))
    }

    /// Copies the small ones of these blobs, many in one request. Returns the others.
    async fn copy_small(
        &self,
        lane: &Lane,
        blobs: &[Digest],
    ) -> Result<BTreeSet<Digest>, CopyError> {
        let _on_the_way = lane.room_for(2 * BATCH_BYTES as u64).await;
        let mut others: BTreeSet<Digest> = blobs.iter().copied().collect();
        let (mut batch, mut bytes) = (Vec::new(), 0);
        for blobs in blobs.chunks(BATCH_BYTES / INLINE_BYTES) {
            for (sha256, blob) in self.store.blobs_small(blobs).await? {
                others.remove(&sha256);
                bytes += blob.len();
                batch.push(blob);
            }
            if bytes >= BATCH_BYTES {
                lane.member
                    .link
                    .put_blobs(std::mem::take(&mut batch))
                    .await?;
                bytes = 0;
            }
        }
        if !batch.is_empty() {
            lane.member.link.put_blobs(batch).await?;
        }
        Ok(others)
    }

    async fn copy_large(&self, lane: &Lane, sha256: Digest) -> Result<(), CopyError> {
        let info = self.store.blob_info(sha256).await?;
        let _on_the_way = lane.room_for(info.map_or(0, |info| info.len)).await;
        let bytes = match self.store.blob_find(sha256).await {
            Err(error) if error.is_nowhere() => return Err(CopyError::Nowhere(sha256)),
            found => found?,
        };
        Ok(lane.member.link.put_blob(sha256, bytes).await?)
    }
}

impl Lane {
    async fn room_for(&self, bytes: u64) -> Option<SemaphorePermit<'_>> {
        let kib = u32::try_from(bytes.div_ceil(1024)).unwrap_or(u32::MAX);
        // This cannot fail, as the semaphore is never closed.
        self.free_kib
            .acquire_many(kib.min(ON_THE_WAY_KIB))
            .await
            .ok()
    }
}

#[derive(Debug, thiserror::Error)]
enum CopyError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("the blob {0} cannot be found")]
    Nowhere(Digest),
}
