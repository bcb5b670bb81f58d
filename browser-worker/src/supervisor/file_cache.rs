//! File cache: the lists and chunks of jobs with files, as blobs in IndexedDB.
//!
//! Browsers keep such blobs on disk (for Chromium, `content/browser/indexed_db/docs/README.md`).
//! What the database does not take stays a blob of this session, within the same bound.

use super::file_index::{FileIndex, FileLease};
use super::input_cache::Download;
use super::offer::Offer;
use crate::cache::Cache;
use crate::clock;
use crate::database::Database;
use crate::run_request::RequestFiles;
use futures_util::future::{join, join_all};
use js_sys::{Array, Uint8Array};
use shared::guest::files::{FileChunk, FileList, MAX_LIST_BYTES};
use shared::ids::Digest;
use shared::volunteer::protocol::UnableReason;
use std::cell::RefCell;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// A database apart from that of the keys, so that large writes never delay them.
const DATABASE: &str = "manyhands-files";
/// Name of the index. All other names are hashes.
const INDEX: &str = "index";
/// Chunks that are fetched at once.
const PARALLEL: usize = 4;

#[derive(Debug)]
pub(super) struct FileCache {
    offer: Offer,
    /// Has one entry, so that all tasks wait for one opening.
    database: Cache<Option<Database>>,
    index: RefCell<FileIndex>,
    /// The blobs that this session has verified, with their sizes. The index bounds them.
    verified: Cache<(Blob, u64)>,
}

impl FileCache {
    pub(super) fn new(offer: Offer) -> Self {
        Self {
            offer,
            database: Cache::new(u64::MAX),
            index: RefCell::default(),
            verified: Cache::new(u64::MAX),
        }
    }

    /// The lists whose files are here, newest first.
    pub(super) fn lists(&self) -> Vec<Digest> {
        self.index.borrow().complete()
    }

    /// Room that running tasks leave for further files, bytes.
    pub(super) fn room(&self) -> u64 {
        let taken = self.index.borrow().leased_bytes() + MAX_LIST_BYTES as u64;
        self.offer.file_cache_bytes.saturating_sub(taken)
    }

    /// Called when a blob could not be read, as after the user has cleared the site's data.
    pub(super) fn forget_verified(&self) {
        self.verified.retain(|_| false);
        self.index.borrow_mut().forget_verified();
    }

    /// Opens the database and loads its index, unless that is done. `None` if there is no storage.
    pub(super) async fn open(&self) -> Option<Database> {
        let open = || async {
            let database = Database::open_named(DATABASE).await.ok();
            if let Some(database) = &database {
                let text = database
                    .get(INDEX)
                    .await
                    .ok()
                    .and_then(|text| text.as_string());
                let index = text.and_then(|text| serde_json::from_str(&text).ok());
                let mut index: FileIndex = index.unwrap_or_default();
                index.evict(self.offer.file_cache_bytes, clock::now());
                self.index.replace(index);
                self.sync(Some(database)).await;
            }
            Ok::<_, ()>((database, 0))
        };
        self.database.get(Digest([0; 32]), open).await.ok()?
    }

    /// Fetches what is missing of a list and its chunks. The lease has the files.
    pub(super) async fn get(
        &self,
        download: &Download,
        sha256: Digest,
    ) -> Result<FileLease, UnableReason> {
        let database = self.open().await;
        let known = self.index.borrow_mut().lease(sha256, clock::now());
        if let Some(lease) = known.filter(|lease| lease.borrow().is_some()) {
            return Ok(lease);
        }
        let lease = self.fill(download, sha256).await;
        // A task that was given up says nothing about the files.
        if !matches!(lease, Err(UnableReason::Stopped)) {
            self.index.borrow_mut().set_complete(sha256, lease.is_ok());
        }
        self.sync(database.as_ref()).await;
        lease
    }

    async fn fill(&self, download: &Download, sha256: Digest) -> Result<FileLease, UnableReason> {
        let (blob, len) = self.blob(download, sha256, MAX_LIST_BYTES as u64).await?;
        let Some(encoded) = read(&blob).await else {
            self.forget_verified();
            return Err(UnableReason::Fetch);
        };
        let list = FileList::decode(&encoded.to_vec()).map_err(|_| UnableReason::Fetch)?;
        if list.bytes() > self.offer.most.files_bytes && !self.lists().contains(&sha256) {
            return Err(UnableReason::Capability);
        }
        let blobs = list
            .chunks()
            .iter()
            .map(|chunk| (Digest(chunk.sha256), chunk.len.into()));
        let (blobs, budget) = (
            blobs.chain([(sha256, len)]).collect(),
            self.offer.file_cache_bytes,
        );
        let lease = self
            .index
            .borrow_mut()
            .admit(sha256, blobs, budget, clock::now());
        let lease = lease.ok_or(UnableReason::Stopped)?;
        self.sync(self.open().await.as_ref()).await;
        let mut chunks = Vec::new();
        let is_missing = !self.lists().contains(&sha256);
        let activity = is_missing.then(|| download.progress.begin_download(Some(list.bytes())));
        for group in list.chunks().chunks(PARALLEL) {
            if !download.is_wanted() {
                return Err(UnableReason::Stopped);
            }
            // Other tasks may wait for these downloads, so an error cancels none of them.
            for chunk in join_all(group.iter().map(|chunk| self.chunk(download, chunk))).await {
                chunks.push(chunk?);
            }
            if let Some(activity) = &activity {
                activity.add_bytes(group.iter().map(|chunk| u64::from(chunk.len)).sum());
            }
        }
        lease.replace(Some(RequestFiles {
            list: encoded,
            chunks,
        }));
        Ok(lease)
    }

    async fn chunk(&self, download: &Download, chunk: &FileChunk) -> Result<Blob, UnableReason> {
        let expected = chunk.len.into();
        let (blob, len) = self.blob(download, Digest(chunk.sha256), expected).await?;
        (len == expected).then_some(blob).ok_or(UnableReason::Fetch)
    }

    /// A verified blob and its size, from the database or else from the coordinator.
    async fn blob(
        &self,
        download: &Download,
        sha256: Digest,
        limit: u64,
    ) -> Result<(Blob, u64), UnableReason> {
        let make = || async {
            let (database, name) = (self.open().await, sha256.to_string());
            if let Some(database) = &database
                && let Some(blob) = load(database, &name).await
                && let Some(bytes) = read(&blob).await
                && Digest::of(&bytes.to_vec()) == sha256
            {
                return Ok(((blob, bytes.length().into()), 0));
            }
            let bytes = Uint8Array::from(download.blob(sha256, limit).await?.as_slice());
            let blob = Blob::new_with_u8_array_sequence(&Array::of1(&bytes));
            let mut blob = blob.map_err(|_| UnableReason::HostMemory)?;
            if let Some(database) = &database
                && database.replace(&name, &blob).await.is_ok()
                && let Some(on_disk) = load(database, &name).await
            {
                blob = on_disk;
            }
            Ok(((blob, bytes.length().into()), 0))
        };
        self.verified.get(sha256, make).await
    }

    /// Saves the index, and removes the blobs that it does not name. What fails is done next time.
    async fn sync(&self, database: Option<&Database>) {
        let names = match database {
            Some(database) => database.names().await.unwrap_or_default(),
            None => Vec::new(),
        };
        let kept = self.index.borrow().blobs();
        self.verified.retain(|sha256| kept.contains(&sha256));
        let text = serde_json::to_string(&*self.index.borrow());
        let (Some(database), Ok(text)) = (database, text) else {
            return;
        };
        let unused = names.iter().filter(|name| {
            name.parse::<Digest>()
                .is_ok_and(|sha256| !kept.contains(&sha256))
        });
        // All removals begin now, before a task can add a list that needs one of these blobs.
        let removals = join_all(unused.map(|name| database.remove(name)));
        let _ = join(removals, database.put(INDEX, &text.into())).await;
    }
}

async fn load(database: &Database, name: &str) -> Option<Blob> {
    database.get(name).await.ok()?.dyn_into().ok()
}

async fn read(blob: &Blob) -> Option<Uint8Array> {
    let buffer = JsFuture::from(blob.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&buffer))
}
