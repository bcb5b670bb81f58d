//! Large blobs of storage nodes, as objects that are named by their hashes. The nodes inside a
//! coordinator share them: an object is deleted once none of their databases names it.

use super::Db;
use crate::error::{Result, StorageError};
use anyhow::bail;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use server::blob_store::{BlobStore, Claimant, Location};
use server::query::{Batch, Columns as _, Dialect, bind};
use shared::ids::{Digest, UnixMs};
use sqlx::SqlitePool;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock, Mutex as StdMutex, PoisonError};
use tokio::sync::{Mutex, RwLock, RwLockReadGuard};

/// Meta entry with the place of the objects, if the operator has named one.
const LOCATION: &str = "blob store";
/// Objects that are deleted while no other is written.
const AT_ONCE: usize = 256;
const ANY: &str = "SELECT 1 FROM blobs WHERE sums IS NOT NULL LIMIT 1";
static NAMED: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (sha256) AS (",
        1,
        ") SELECT b.sha256 FROM wanted w JOIN blobs b ON b.sha256 = w.sha256 WHERE b.sums IS NOT NULL",
    )
});

/// A further copy of blobs, for nodes that share their objects and so cannot repair each other.
pub trait Spare: std::fmt::Debug + Send + Sync {
    fn read(&self, sha256: Digest) -> BoxFuture<'_, Option<Vec<u8>>>;
}

#[derive(Debug)]
pub struct Objects {
    store: BlobStore,
    /// The place as databases record it. Empty for the default, which moves with its directory.
    label: String,
    /// The coordinator, if its nodes share the objects.
    claimant: Option<Claimant>,
    spare: Option<Box<dyn Spare>>,
    /// Set for an embedded node that runs without the others, whose objects it does not know.
    is_read_only: bool,
    /// The databases that name objects, by the names of their nodes.
    users: StdMutex<BTreeMap<String, SqlitePool>>,
    /// Read from before an object is written until its row is committed. Written while deleting.
    keeping: RwLock<()>,
    /// By the first byte of a hash, so that nodes that get a blob at once write it once.
    writing: [Mutex<()>; 256],
}

impl Objects {
    /// The objects of one node, at the operator's place or else at `default`.
    pub fn open(named: Option<&Location>, default: &Location) -> anyhow::Result<Self> {
        Ok(Self {
            store: BlobStore::open(named.unwrap_or(default))?,
            label: named.map_or_default(ToString::to_string),
            claimant: None,
            spare: None,
            is_read_only: false,
            users: StdMutex::default(),
            keeping: RwLock::default(),
            writing: std::array::from_fn(|_| Mutex::default()),
        })
    }

    /// Objects that are never written or deleted, in a store that is not claimed.
    pub(crate) fn read_only(location: &Location) -> anyhow::Result<Self> {
        Ok(Self {
            is_read_only: true,
            ..Self::open(None, location)?
        })
    }

    /// The same for all nodes inside the coordinator that `claimant` names. Open all of them
    /// before one of them deletes.
    #[must_use]
    pub fn shared(self, claimant: Claimant, spare: Box<dyn Spare>) -> Self {
        Self {
            claimant: Some(claimant),
            spare: Some(spare),
            ..self
        }
    }

    pub const fn store(&self) -> &BlobStore {
        &self.store
    }

    const fn check_writable(&self) -> Result<()> {
        if self.is_read_only {
            return Err(StorageError::Later("the storage node only serves reads"));
        }
        Ok(())
    }

    pub(crate) async fn spare(&self, sha256: Digest) -> Option<Vec<u8>> {
        self.spare.as_ref()?.read(sha256).await
    }

    /// Writes an object, unless it exists and is not to be overwritten. It is not deleted while the
    /// result lives.
    pub(super) async fn put(
        &self,
        sha256: Digest,
        bytes: Bytes,
        overwrites: bool,
    ) -> Result<RwLockReadGuard<'_, ()>> {
        self.check_writable()?;
        let kept = self.keeping.read().await;
        let lock = self.writing.get(usize::from(sha256.0[0]));
        let _writing = lock.expect("a lock for each byte").lock().await;
        let (name, len) = (sha256.to_string(), bytes.len() as u64);
        if overwrites || self.store.is_suspect(sha256) || !self.store.has(&name, len).await? {
            self.store.put(&name, bytes).await?;
            self.store.clear_suspicion(sha256);
        }
        Ok(kept)
    }

    /// Deletes those of these objects that no database names.
    pub(crate) async fn release(&self, blobs: &[Digest]) -> Result<()> {
        self.check_writable()?;
        for blobs in blobs.chunks(AT_ONCE) {
            // Most calls find all objects in use, and need not keep writers waiting.
            if self.unnamed(blobs).await?.is_empty() {
                continue;
            }
            let _deleting = self.keeping.write().await;
            let unnamed = self.unnamed(blobs).await?;
            let names: Vec<String> = unnamed.iter().map(ToString::to_string).collect();
            self.store.delete(&names).await?;
            for sha256 in unnamed {
                self.store.clear_suspicion(sha256);
            }
        }
        Ok(())
    }

    /// Like [`Objects::release`], but a server that does not own the store leaves the objects. The
    /// owner's sweep deletes them.
    pub(crate) async fn release_if_owner(&self, blobs: &[Digest]) -> Result<()> {
        match self.release(blobs).await {
            Err(StorageError::Blobs(error)) if error.is_not_owner() => Ok(()),
            released => released,
        }
    }

    async fn unnamed(&self, blobs: &[Digest]) -> Result<BTreeSet<Digest>> {
        let users = self
            .users
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone();
        let mut unnamed: BTreeSet<Digest> = blobs.iter().copied().collect();
        for user in users.values() {
            for (sql, blobs) in NAMED.cut(Dialect::Sqlite, blobs) {
                let mut query = sqlx::query(sql);
                for sha256 in blobs {
                    query = bind!(query, sha256);
                }
                // The damage of another node's database must not count as that of the caller's.
                let rows = query.fetch_all(user).await.map_err(|error| {
                    tracing::debug!(%error, "a database that names objects cannot be read");
                    StorageError::Later("the database of a storage node cannot be read")
                });
                for row in rows? {
                    unnamed.remove(&row.digest("sha256")?);
                }
            }
        }
        Ok(unnamed)
    }

    /// Deletes objects from before this time that no database names. A kill leaves such.
    pub(crate) async fn sweep(&self, written_before: UnixMs) -> Result<()> {
        for first in 0..=u8::MAX {
            let names = self.store.list(first, written_before).await?;
            let blobs = names.iter().filter_map(|name| name.parse().ok());
            self.release(&blobs.collect::<Vec<Digest>>()).await?;
        }
        Ok(())
    }
}

impl Db {
    /// Gives the database of the node `name` its objects. Fails if they are at another place.
    /// `alone` gives the node's own claim, for objects that it does not share.
    pub(crate) async fn attach(
        &mut self,
        objects: Arc<Objects>,
        name: &str,
        alone: impl FnOnce(&Location) -> anyhow::Result<Claimant>,
    ) -> anyhow::Result<()> {
        if objects.is_read_only {
            self.objects = Some(objects);
            return Ok(());
        }

        let store = &objects.store;
        let claimant = match &objects.claimant {
            Some(claimant) => claimant.clone(),
            None => alone(store.location())?,
        };
        let before = self.named_blob_store().await?;
        let has_moved = before.as_deref().unwrap_or_default() != objects.label;
        if !store.is_claimed_by(&claimant.owner).await? {
            let has_objects = self.has_objects().await?;
            if has_objects && has_moved {
                let before = before.as_deref().unwrap_or("its data directory");
                bail!(
                    "its blobs are in {before}, and not in {}: give --blobs as before, or copy them there first",
                    store.location()
                );
            }
            if has_objects {
                tracing::warn!(store = %store.location(), "the blob store is empty: the next scrub fetches the blobs again");
            }
        }
        store.claim(&claimant).await?;
        if has_moved {
            self.keep_meta(LOCATION, objects.label.as_bytes()).await?;
        }
        let mut users = objects.users.lock().unwrap_or_else(PoisonError::into_inner);
        users.insert(name.to_owned(), self.reader.clone());
        drop(users);
        self.objects = Some(objects);
        Ok(())
    }

    /// Where the objects were at the last start, unless that was the default place.
    pub(crate) async fn named_blob_store(&self) -> Result<Option<String>> {
        let label = self.meta(LOCATION).await?.filter(|label| !label.is_empty());
        Ok(label.map(|label| String::from_utf8_lossy(&label).into_owned()))
    }

    pub(crate) async fn has_objects(&self) -> Result<bool> {
        let any = sqlx::query(ANY).fetch_optional(&self.reader).await?;
        Ok(any.is_some())
    }

    pub(crate) fn objects(&self) -> Result<&Objects> {
        let objects = self.objects.as_deref();
        objects.ok_or(StorageError::Later("the blob store is not open"))
    }
}
