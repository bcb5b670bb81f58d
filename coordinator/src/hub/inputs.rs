//! Cache of small inputs that are sent inside Assign frames. It avoids reading an input again for
//! the other seats of its task, which are usually assigned soon after.

use super::job_context::{JobContext, TaskInput};
use crate::store::{Store, StoreError};
use shared::ids::Digest;
use shared::volunteer::protocol::MAX_INLINE_BYTES;
use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

/// Maximum size of the cache, bytes.
const CAPACITY_BYTES: usize = 32 << 20;
/// What an entry takes beside its input, bytes.
const ENTRY_BYTES: usize = 160;
/// Tasks begin in their order, so one query reads the inputs of this many, or about this many bytes.
const AHEAD_TASKS: u32 = 128;
const AHEAD_BYTES: u64 = 256 << 10;

/// Inputs read from the store. The oldest are dropped first.
#[derive(Debug)]
pub(super) struct Inputs {
    store: Store,
    memory: Mutex<Memory>,
}

#[derive(Debug, Default)]
struct Memory {
    blobs: HashMap<Digest, Arc<[u8]>>,
    order: VecDeque<Digest>,
    bytes: usize,
}

impl Memory {
    fn remember(&mut self, sha256: Digest, bytes: &Arc<[u8]>) {
        if self.blobs.insert(sha256, bytes.clone()).is_some() {
            return;
        }
        self.bytes += ENTRY_BYTES + bytes.len();
        self.order.push_back(sha256);
        while self.bytes > CAPACITY_BYTES {
            let Some(oldest) = self.order.pop_front() else {
                return;
            };
            if let Some(forgotten) = self.blobs.remove(&oldest) {
                self.bytes -= ENTRY_BYTES + forgotten.len();
            }
        }
    }
}

impl Inputs {
    pub(super) fn new(store: Store) -> Self {
        Self {
            store,
            memory: Mutex::default(),
        }
    }

    /// The small input of a task, which has this hash. `None` when the store does not hold it or
    /// cannot be read.
    pub(super) async fn get(
        &self,
        job: &JobContext,
        task: u32,
        sha256: Digest,
    ) -> Option<Arc<[u8]>> {
        if let Some(remembered) = self.lock().blobs.get(&sha256) {
            return Some(remembered.clone());
        }
        let read = async {
            let mut blobs = self.store.blobs_small(&self.around(job, task)).await?;
            // The output of a job that became the chunk of a source may be stored only as that.
            if blobs.iter().all(|(found, _)| *found != sha256) {
                let bytes = self
                    .store
                    .blob_bytes(sha256, MAX_INLINE_BYTES as u64)
                    .await?;
                blobs.extend(bytes.map(|bytes| (sha256, bytes)));
            }
            Ok::<_, StoreError>(blobs)
        };
        let blobs = read.await.inspect_err(|error| {
            tracing::error!(%error, blob = %sha256, "an input cannot be read from the store");
        });
        let (mut memory, mut wanted) = (self.lock(), None);
        for (found, bytes) in blobs.ok()? {
            let bytes: Arc<[u8]> = bytes.into();
            memory.remember(found, &bytes);
            wanted = wanted.or((found == sha256).then_some(bytes));
        }
        wanted
    }

    /// The input of a task, and those of the next tasks that are small and not here yet.
    fn around(&self, job: &JobContext, first: u32) -> Vec<Digest> {
        let (memory, mut blobs, mut bytes) = (self.lock(), Vec::new(), 0);
        for task in first..first.saturating_add(AHEAD_TASKS).min(job.job.task_count) {
            if let Some(TaskInput::Blob { sha256, len }) = job.input(task)
                && len <= MAX_INLINE_BYTES as u64
                && bytes < AHEAD_BYTES
                && !memory.blobs.contains_key(&sha256)
            {
                bytes += len;
                blobs.push(sha256);
            }
        }
        blobs
    }

    /// Ignores poisoning: no code here can panic between two changes that belong together.
    fn lock(&self) -> std::sync::MutexGuard<'_, Memory> {
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
