//! The store for large blobs of coordinators and storage nodes: a folder or an S3 bucket (ADR 2).
//!
//! A database says which objects exist, and has a checksum of each piece. So the store is not
//! trusted: no wrong byte leaves this module. Every failure is an [`Outage`], which clients see as
//! 503.

mod incoming;
mod key_file;
mod location;
mod owner;
mod presence;
mod probe;
mod read_ahead;
#[cfg(test)]
mod tests;

pub use incoming::{Incoming, Received};
pub use location::{Bucket, Credentials, Location};
pub use owner::{Claimant, Ownership};
pub use presence::Presence;
pub use probe::NO_DELETIONS;
pub use read_ahead::ReadAhead;

use crate::database;
use crate::outage::Outage;
use crate::prometheus::Text;
use bytes::Bytes;
use futures_util::TryStreamExt as _;
use futures_util::future::try_join_all;
use object_store::path::Path as Key;
use object_store::{ObjectStore, ObjectStoreExt as _};
use owner::{Claim, RECENT};
use platform::private_file;
use probe::Probe;
use shared::ids::{Digest, UnixMs};
use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;

/// Largest blob that stays in a row of its database.
pub const INLINE_BYTES: usize = 64 << 10;
/// An object is read and checked in pieces of this size. Stored checksums depend on it.
const PIECE_BYTES: usize = 512 << 10;
/// Length of the checksum of a piece: the beginning of its SHA-256.
const SUM_BYTES: usize = 16;
/// A request may take this long, and a second more for each MiB.
const TIMEOUT: Duration = Duration::from_secs(20);
/// Damaged objects that are remembered until they are repaired.
const MAX_SUSPECTS: usize = 4096;
/// File in a folder that a backup locks. No object is deleted meanwhile.
const LOCK: &str = "lock";
/// Objects that are deleted at the same time.
const DELETED_AT_ONCE: usize = 64;

/// The store cannot do this now.
#[derive(Debug, thiserror::Error)]
#[error("the blob store {store} {what}")]
pub struct BlobStoreError {
    store: String,
    what: String,
    damaged: Option<Digest>,
    #[source]
    outage: Outage,
}

impl BlobStoreError {
    /// Whether the store has answered, but lacks the object or has other bytes.
    pub const fn is_damage(&self) -> bool {
        self.damaged.is_some()
    }

    /// The blob that is missing or wrong, if that is the error.
    pub const fn damaged_blob(&self) -> Option<Digest> {
        self.damaged
    }

    /// Whether only the owner of the store may do this, and this server is not the owner.
    pub fn is_not_owner(&self) -> bool {
        self.outage == Outage::NotOwner
    }
}

type Result<T, E = BlobStoreError> = std::result::Result<T, E>;

/// What a database knows of an object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Object {
    /// Hex digits.
    pub name: String,
    pub sha256: Digest,
    pub len: u64,
    /// The result of [`checksums`].
    pub sums: Vec<u8>,
}

/// A part of a blob.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Piece {
    /// Its offset in the blob.
    pub start: u64,
    pub bytes: Bytes,
}

/// The checksums of a blob's pieces, for [`Object::sums`].
pub fn checksums(bytes: &[u8]) -> Vec<u8> {
    let pieces = bytes.chunks(PIECE_BYTES);
    let sums = pieces.flat_map(|piece| Digest::of(piece).0.into_iter().take(SUM_BYTES));
    sums.collect()
}

/// Keeps all processes from deleting objects in this folder, until the file is dropped.
pub fn hold_folder(folder: &Path) -> io::Result<File> {
    let lock = private_file::open_lock(&folder.join(LOCK))?;
    lock.lock()?;
    Ok(lock)
}

/// Whether a backup needs the file of this name in a store's folder.
pub fn is_backed_up(name: &str) -> bool {
    // `object_store` writes to NAME#NUMBER first (`staged_upload_path` in its `local.rs`).
    // Probes and the owner's instance have a dot too.
    name != LOCK && !name.contains(['#', '.'])
}

/// Handle of a store; cheap to clone.
#[derive(Debug, Clone)]
pub struct BlobStore(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    objects: Arc<dyn ObjectStore>,
    location: Location,
    /// The file system on which a folder was at the start.
    device: Option<u64>,
    claim: Mutex<Option<Claim>>,
    probe: tokio::sync::Mutex<Probe>,
    errors: AtomicU64,
    /// Blobs of which a piece was wrong or missing, with the number of that piece.
    suspects: Mutex<BTreeMap<Digest, u64>>,
    suspected: Notify,
}

impl BlobStore {
    /// Sends no request yet. A folder is made if it does not exist.
    pub fn open(location: &Location) -> anyhow::Result<Self> {
        Ok(Self::of(location.connect()?, location.clone()))
    }

    fn of(objects: Arc<dyn ObjectStore>, location: Location) -> Self {
        Self(Arc::new(Shared {
            objects,
            device: presence::device_of(&location),
            location,
            claim: Mutex::default(),
            probe: tokio::sync::Mutex::default(),
            errors: AtomicU64::new(0),
            suspects: Mutex::default(),
            suspected: Notify::new(),
        }))
    }

    pub fn location(&self) -> &Location {
        &self.0.location
    }

    /// Returns once the object is durable. It is visible whole or not at all.
    pub async fn put(&self, name: &str, bytes: Bytes) -> Result<()> {
        let (len, key) = (bytes.len() as u64, key_of(name));
        let is_allowed = match self.ownership_within(RECENT).await? {
            Ownership::Owner => true,
            Ownership::Copy => self.within(0, self.0.objects.head(&key)).await?.is_none(),
            Ownership::Former => false,
        };
        if !is_allowed {
            return Err(self.not_owned());
        }
        let put = self.0.objects.put(&key, bytes.into());
        match self.within(len, put).await? {
            Some(_) => Ok(()),
            None => Err(self.failed("does not exist".to_owned(), Outage::BlobStore)),
        }
    }

    /// Whether an object of this name and length exists. Its bytes are not checked.
    pub async fn has(&self, name: &str, len: u64) -> Result<bool> {
        let key = key_of(name);
        let found = self.within(0, self.0.objects.head(&key)).await?;
        Ok(found.is_some_and(|found| found.size == len))
    }

    /// Reads a whole object.
    pub async fn read(&self, object: &Object) -> Result<Bytes> {
        let bytes = self.range(object, 0, object.len, None).await?;
        if Digest::of(&bytes) == object.sha256 {
            self.clear_suspicion(object.sha256);
            return Ok(bytes);
        }
        let sums = checksums(&bytes);
        let mut pairs = sums.chunks(SUM_BYTES).zip(object.sums.chunks(SUM_BYTES));
        let wrong = pairs.position(|(found, expected)| found != expected);
        Err(self.damaged(object, wrong.unwrap_or(0) as u64))
    }

    /// Reads the piece that has the byte at `offset`.
    pub async fn piece(&self, object: &Object, offset: u64) -> Result<Piece> {
        self.first_piece(object, offset..offset, &ReadAhead::default())
            .await
    }

    /// Reads the piece in which `wanted` begins. Read the others with the same `ahead`: a bucket
    /// then gets one request for all of them.
    ///
    /// Once a piece was wrong, all pieces fail until that one is right, so that the next download is
    /// refused before it begins.
    pub async fn first_piece(
        &self,
        object: &Object,
        wanted: Range<u64>,
        ahead: &ReadAhead,
    ) -> Result<Piece> {
        let suspect = self.lock_suspects().get(&object.sha256).copied();
        if let Some(number) = suspect {
            self.numbered_piece(object, number, None).await?;
            self.clear_suspicion(object.sha256);
        }
        let until = wanted.end.next_multiple_of(PIECE_BYTES as u64);
        let ahead = Some((ahead, until.min(object.len)));
        let ahead = ahead.filter(|_| self.location().folder().is_none());
        self.numbered_piece(object, wanted.start / PIECE_BYTES as u64, ahead)
            .await
    }

    /// `ahead` has the offset up to which further pieces are going to be read.
    async fn numbered_piece(
        &self,
        object: &Object,
        number: u64,
        ahead: Option<(&ReadAhead, u64)>,
    ) -> Result<Piece> {
        let start = number * PIECE_BYTES as u64;
        let end = object.len.min(start + PIECE_BYTES as u64);
        let bytes = self.range(object, start, end, ahead).await?;
        let at = usize::try_from(number).unwrap_or(usize::MAX);
        if object.sums.chunks(SUM_BYTES).nth(at) != Some(&checksums(&bytes)) {
            return Err(self.damaged(object, number));
        }
        Ok(Piece { start, bytes })
    }

    async fn range(
        &self,
        object: &Object,
        start: u64,
        end: u64,
        ahead: Option<(&ReadAhead, u64)>,
    ) -> Result<Bytes> {
        let (objects, key) = (&*self.0.objects, key_of(&object.name));
        let reading = async {
            match ahead {
                Some((ahead, until)) => ahead.read(objects, &key, start..end, until.max(end)).await,
                None => self.0.objects.get_range(&key, start..end).await,
            }
        };
        let read = self.within(end.saturating_sub(start), reading).await;
        // A range behind the end of a shortened object fails like a store that is away.
        let is_whole = async || self.has(&object.name, object.len).await.unwrap_or(true);
        match read {
            Ok(Some(bytes)) => Ok(bytes),
            Err(error) if error.what == SLOW || is_whole().await => Err(error),
            Ok(None) | Err(_) => Err(self.damaged(object, start / PIECE_BYTES as u64)),
        }
    }

    /// Deletes objects, if they exist. Fails while a backup copies the folder, and unless this
    /// server owns the store.
    pub async fn delete(&self, names: &[String]) -> Result<()> {
        for names in names.chunks(DELETED_AT_ONCE) {
            self.ensure_owner().await?;
            let _no_backup = self.exclude_backup()?;
            try_join_all(names.iter().map(|name| self.delete_one(name))).await?;
        }
        Ok(())
    }

    async fn delete_one(&self, name: &str) -> Result<()> {
        let key = key_of(name);
        self.within(0, self.0.objects.delete(&key)).await.map(drop)
    }

    fn exclude_backup(&self) -> Result<Option<File>> {
        let Location::Folder(folder) = self.location() else {
            return Ok(None);
        };
        let failed = |what: String| self.failed(what, Outage::BlobStore);
        let lock = private_file::open_lock(&folder.join(LOCK));
        let lock = lock.map_err(|error| failed(format!("cannot be locked: {error}")))?;
        match lock.try_lock_shared() {
            Err(TryLockError::WouldBlock) => Err(self.error(BACKED_UP.to_owned())),
            // A backup cannot lock it either on a file system without locks.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(Some(lock)),
        }
    }

    /// Names of the objects that begin with the byte `first` and were written before this time. In
    /// a folder, this also removes the files of writes that were killed over an hour ago. Only the
    /// owner gets any names, as they are candidates for deletion.
    pub async fn list(&self, first: u8, written_before: UnixMs) -> Result<Vec<String>> {
        if self.ownership_within(RECENT).await? != Ownership::Owner {
            return Ok(Vec::new());
        }
        let prefix = format!("{first:02x}");
        if let Location::Folder(folder) = self.location() {
            let folder = folder.join(&prefix);
            let removing = tokio::task::spawn_blocking(move || remove_staged(&folder));
            if let Ok(Err(error)) = removing.await
                && error.kind() != io::ErrorKind::NotFound
            {
                tracing::warn!(%error, "the files of unfinished writes cannot be removed");
            }
        }
        let mut listed = self.0.objects.list(Some(&Key::from(prefix)));
        let mut names = Vec::new();
        while let Some(found) = self.within(0, listed.try_next()).await?.flatten() {
            let written = u64::try_from(found.last_modified.timestamp_millis()).unwrap_or(0);
            if written < written_before.0 {
                names.extend(found.location.filename().map(str::to_owned));
            }
        }
        Ok(names)
    }

    /// Number of failed requests since the start.
    pub fn errors(&self) -> u64 {
        self.0.errors.load(Ordering::Relaxed)
    }

    /// Blobs that were found damaged, and were not read or written well since.
    pub fn suspects(&self) -> Vec<Digest> {
        self.lock_suspects().keys().copied().collect()
    }

    pub fn is_suspect(&self, sha256: Digest) -> bool {
        self.lock_suspects().contains_key(&sha256)
    }

    /// Call this when a blob was replaced or deleted.
    pub fn clear_suspicion(&self, sha256: Digest) {
        self.lock_suspects().remove(&sha256);
    }

    /// Waits until a read finds a damaged object.
    pub async fn wait_for_suspect(&self) {
        self.0.suspected.notified().await;
    }

    pub async fn write_metrics(&self, text: &mut Text) {
        let works = u8::from(self.check().await.is_ok());
        let help = "1 while the blob store takes writes, reads and deletions.";
        text.gauge("manyhands_blob_store_up", help, works);
        let name = "manyhands_blob_store_errors_total";
        text.family(name, "counter", "Failed requests to the blob store.");
        text.sample(name, "", self.errors());
        let help = "Blobs that were found damaged and are not repaired yet.";
        text.gauge("manyhands_blobs_damaged", help, self.lock_suspects().len());
    }

    /// Runs a request about `bytes` with its timeout. `None` if there is no such object.
    async fn within<T>(
        &self,
        bytes: u64,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<Option<T>> {
        let limit = TIMEOUT + Duration::from_secs(bytes >> 20);
        match tokio::time::timeout(limit, request).await {
            Ok(Ok(answer)) => Ok(Some(answer)),
            Ok(Err(object_store::Error::NotFound { .. })) => Ok(None),
            Ok(Err(error)) if database::is_full(&error) => {
                Err(self.failed("is full".to_owned(), Outage::FullDisk))
            }
            Ok(Err(error)) => Err(self.failed(format!("failed: {error}"), Outage::BlobStore)),
            Err(_) => Err(self.failed(SLOW.to_owned(), Outage::BlobStore)),
        }
    }

    fn damaged(&self, object: &Object, piece: u64) -> BlobStoreError {
        let mut suspects = self.lock_suspects();
        if suspects.len() < MAX_SUSPECTS && suspects.insert(object.sha256, piece).is_none() {
            self.0.suspected.notify_one();
        }
        let what = format!("lacks the blob {} or has wrong bytes", object.sha256);
        BlobStoreError {
            damaged: Some(object.sha256),
            ..self.failed(what, Outage::BlobStore)
        }
    }

    /// An error that the metrics count.
    fn failed(&self, what: String, outage: Outage) -> BlobStoreError {
        self.0.errors.fetch_add(1, Ordering::Relaxed);
        BlobStoreError {
            outage,
            ..self.error(what)
        }
    }

    fn error(&self, what: String) -> BlobStoreError {
        BlobStoreError {
            store: self.location().to_string(),
            what,
            damaged: None,
            outage: Outage::BlobStore,
        }
    }

    /// Ignores poisoning: each change is one call.
    fn lock_suspects(&self) -> MutexGuard<'_, BTreeMap<Digest, u64>> {
        let suspects = self.0.suspects.lock();
        suspects.unwrap_or_else(PoisonError::into_inner)
    }
}

const SLOW: &str = "does not answer in time";
const BACKED_UP: &str = "deletes nothing while a backup copies it";

/// 256 folders keep each one small.
fn key_of(name: &str) -> Key {
    Key::from_iter([name.get(..2).unwrap_or(name), name])
}

/// `object_store` neither lists nor removes the files that it was writing when it was killed.
fn remove_staged(folder: &Path) -> io::Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().contains('#') {
            let age = entry.metadata()?.modified()?.elapsed();
            if age.is_ok_and(|age| age > Duration::from_hours(1)) {
                std::fs::remove_file(entry.path())?;
            }
        }
    }
    Ok(())
}
