//! Files of jobs: fetches their lists and chunks once for all slots, into the cache on disk.

use super::cache::Cache;
use super::disk_cache::{BLOCK_BYTES, CachedFile, DiskCache};
use super::fetch::Fetcher;
use super::prepare::fetch_failed;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use shared::guest::files::{
    ChunkReader, FileChunk, FileList, JobFiles, MAX_LIST_BYTES, Unreadable,
};
use shared::ids::Digest;
use shared::volunteer::protocol::{MAX_FILE_LISTS, UnableReason};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;
use tokio::task::spawn_blocking;

/// Cache size, decoded lists.
const LISTS: usize = 4;
/// Chunks of one list that are downloaded at the same time.
const PARALLEL_CHUNKS: usize = 4;
/// Time between two looks for room, while the files of other tasks fill the cache.
const ROOM_RETRY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct FileStore {
    disk: DiskCache,
    fetcher: Fetcher,
    /// Hash of the coordinator's address. It is part of each name, so that no coordinator learns
    /// what another one has sent.
    source: Digest,
    /// Largest size of a job's files, bytes.
    pub(super) max_bytes: u64,
    /// Lists with the lengths of their encodings.
    lists: Cache<(Arc<FileList>, u64)>,
    /// The most recently used first.
    held: Mutex<Vec<HeldList>>,
}

/// A list whose chunks are all on disk, until the cache removes one.
#[derive(Debug)]
struct HeldList {
    sha256: Digest,
    chunks: Vec<Weak<CachedFile>>,
}

/// The chunks of a list, in its order. They stay in the cache until this is dropped.
#[derive(Debug)]
struct CachedChunks(Vec<Arc<CachedFile>>);

impl FileStore {
    pub(super) fn new(disk: DiskCache, fetcher: Fetcher, address: &str, max_bytes: u64) -> Self {
        let store = Self {
            max_bytes: max_bytes.min(disk.max_bytes.saturating_sub(MAX_LIST_BYTES as u64)),
            disk,
            fetcher,
            source: Digest::of(address.as_bytes()),
            lists: Cache::new(LISTS),
            held: Mutex::default(),
        };
        let names = store.disk.names(&store.list_ending());
        let newest = names.iter().take(MAX_FILE_LISTS);
        *store.held() = newest.filter_map(|name| store.find_held(name)).collect();
        store
    }

    /// Hashes of the lists that need no download, the most recently used first.
    pub(super) fn held_lists(&self) -> Vec<Digest> {
        self.held().iter().map(|list| list.sha256).collect()
    }

    /// The files of the list with this hash. Downloads what is missing or damaged.
    pub(super) async fn get(
        &self,
        sha256: Digest,
        token: &Arc<str>,
    ) -> Result<JobFiles, UnableReason> {
        let (list, list_len) = self
            .lists
            .get(sha256, self.load_list(sha256, token))
            .await?;
        let lengths = list
            .chunks()
            .iter()
            .map(|chunk| chunk.len.into())
            .chain([list_len]);
        let disk_bytes: u64 = lengths.map(|len| BLOCK_BYTES.max(len)).sum();
        if list.bytes() > self.max_bytes || disk_bytes > self.disk.max_bytes {
            return Err(UnableReason::Capability);
        }
        let (list_file, files) = loop {
            match self.reserve(sha256, list_len, &list) {
                Some(reserved) => break reserved,
                None => tokio::time::sleep(ROOM_RETRY).await,
            }
        };
        // A coordinator removes deleted files from the caches of its own volunteers, with their list.
        if !list_file.path.exists() {
            let all = files.iter().chain([&list_file]);
            all.filter(|file| !file.path.exists())
                .for_each(|file| file.distrust());
        }
        let mut unverified: Vec<_> = files.iter().cloned().zip(list.chunks().to_vec()).collect();
        unverified.retain(|(file, _)| !file.is_verified());
        let missing = missing_bytes(&unverified);
        if missing > self.fetcher.limit.left() {
            return Err(UnableReason::Stopped);
        }
        let total = unverified
            .iter()
            .map(|(_, chunk)| u64::from(chunk.len))
            .sum();
        let activity = &(missing > 0).then(|| self.fetcher.progress.begin_download(Some(total)));
        let fill_chunk = |(file, chunk): (Arc<CachedFile>, FileChunk)| async move {
            let (fetcher, token) = (self.fetcher.clone(), Arc::clone(token));
            fill(file, Digest(chunk.sha256), download(fetcher, chunk, token)).await?;
            if let Some(activity) = activity {
                activity.add_bytes(chunk.len.into());
            }
            Ok::<_, UnableReason>(())
        };
        stream::iter(unverified)
            .map(Ok)
            .try_for_each_concurrent(PARALLEL_CHUNKS, fill_chunk)
            .await?;
        let decoded = Arc::clone(&list);
        fill(list_file, sha256, async move { Ok(decoded.encode()) }).await?;
        self.note_held(sha256, &files);
        let chunks = Arc::new(CachedChunks(files));
        Ok(JobFiles { list, chunks })
    }

    async fn load_list(
        &self,
        sha256: Digest,
        token: &str,
    ) -> Result<(Arc<FileList>, u64), UnableReason> {
        let file = self.disk.get(&self.list_name(sha256));
        let bytes = if let Ok(Some(bytes)) = spawn_blocking(move || file?.verify(sha256)).await {
            bytes
        } else {
            let fetched = self
                .fetcher
                .blob(sha256, token, MAX_LIST_BYTES as u64)
                .await;
            fetched.map_err(|error| fetch_failed(&error))?
        };
        let list = FileList::decode(&bytes).map_err(|error| {
            tracing::warn!(%error, "cannot read the file list of a job");
            UnableReason::Fetch
        })?;
        Ok((Arc::new(list), bytes.len() as u64))
    }

    /// Makes room for a list and for its chunks. `None` while other tasks use too much.
    fn reserve(
        &self,
        sha256: Digest,
        list_len: u64,
        list: &FileList,
    ) -> Option<(Arc<CachedFile>, Vec<Arc<CachedFile>>)> {
        let chunks = list.chunks().iter();
        let chunks = chunks.map(|chunk| (self.chunk_name(chunk), chunk.len.into()));
        let wanted = chunks.chain([(self.list_name(sha256), list_len)]);
        let mut files = self.disk.reserve(wanted)?;
        let is_whole = |list: &HeldList| list.chunks.iter().all(|file| file.strong_count() > 0);
        self.held().retain(is_whole);
        Some((files.pop()?, files))
    }

    /// A list that an earlier process has left, if its chunks are there too.
    fn find_held(&self, name: &str) -> Option<HeldList> {
        let sha256 = name.split_once('-')?.0.parse().ok()?;
        let list = FileList::decode(&self.disk.get(name)?.verify(sha256)?).ok()?;
        let find = |chunk| Some(Arc::downgrade(&self.disk.get(&self.chunk_name(chunk))?));
        let chunks = list.chunks().iter().map(find).collect::<Option<_>>()?;
        (list.bytes() <= self.max_bytes).then_some(HeldList { sha256, chunks })
    }

    fn note_held(&self, sha256: Digest, files: &[Arc<CachedFile>]) {
        let chunks = files.iter().map(Arc::downgrade).collect();
        let mut held = self.held();
        held.retain(|list| list.sha256 != sha256);
        held.insert(0, HeldList { sha256, chunks });
        held.truncate(MAX_FILE_LISTS);
    }

    /// Has the length too, so that a list with a wrong one cannot use the chunk of another list.
    fn chunk_name(&self, chunk: &FileChunk) -> String {
        format!("{}-{}-{}", Digest(chunk.sha256), chunk.len, self.source)
    }

    fn list_name(&self, sha256: Digest) -> String {
        format!("{sha256}{}", self.list_ending())
    }

    fn list_ending(&self) -> String {
        format!("-list-{}", self.source)
    }

    fn held(&self) -> MutexGuard<'_, Vec<HeldList>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn missing_bytes(chunks: &[(Arc<CachedFile>, FileChunk)]) -> u64 {
    let missing = chunks.iter().filter(|(file, _)| !file.path.exists());
    missing.map(|(_, chunk)| u64::from(chunk.len)).sum()
}

async fn download(
    fetcher: Fetcher,
    chunk: FileChunk,
    token: Arc<str>,
) -> Result<Vec<u8>, UnableReason> {
    let sha256 = Digest(chunk.sha256);
    let bytes = fetcher.blob(sha256, &token, chunk.len.into()).await;
    let bytes = bytes.map_err(|error| fetch_failed(&error))?;
    if bytes.len() != chunk.len as usize {
        tracing::warn!(%sha256, "a chunk is shorter than its list says");
        return Err(UnableReason::Fetch);
    }
    Ok(bytes)
}

/// Writes `content` to a file, unless that has the hash already. This goes on when the caller's
/// task is cancelled, because the next task needs the same file.
async fn fill(
    file: Arc<CachedFile>,
    sha256: Digest,
    content: impl Future<Output = Result<Vec<u8>, UnableReason>> + Send + 'static,
) -> Result<(), UnableReason> {
    let filled = tokio::spawn(async move {
        let _turn = file.filling.lock().await;
        let (old, new) = (Arc::clone(&file), Arc::clone(&file));
        let verify = move || old.verify(sha256).is_some();
        if file.is_verified() || spawn_blocking(verify).await.unwrap_or(false) {
            return Ok(());
        }
        let bytes = content.await?;
        let written = spawn_blocking(move || new.write(&bytes)).await;
        written
            .unwrap_or_else(|error| Err(error.into()))
            .map_err(|error| {
                tracing::warn!(%error, "cannot keep the files of a job on disk");
                UnableReason::HostMemory
            })
    });
    filled.await.unwrap_or(Err(UnableReason::Fetch))
}

impl ChunkReader for CachedChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let file = self.0.get(chunk).ok_or(Unreadable)?;
        file.read_at(offset, into).map_err(|error| {
            tracing::warn!(%error, "cannot read the files of a job: they are fetched again");
            for file in &self.0 {
                file.distrust();
            }
            Unreadable
        })
    }
}
