//! Stores blobs. A large one is visible only once its bytes are durable and its hash is right.
//!
//! Each upload has an object of its own, so that deleting an old one cannot hit a new one. Its row
//! in `uploads` is written before the object and deleted after it.

use super::{ROW_BYTES, own, put_inline};
use crate::store::names::named;
use crate::store::{BlobInfo, INLINE_BYTES, Result, Store, StoreError};
use bytes::Bytes;
use platform::entropy::random_bytes;
use server::blob_store::{Incoming, Object, checksums};
use server::query::{Columns as _, sql};
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs, to_hex};

pub(in crate::store) type UploadId = [u8; 16];

/// Why an upload failed.
#[derive(Debug, thiserror::Error)]
pub enum BlobError {
    #[error("the bytes have SHA-256 {found}, not {expected}")]
    HashMismatch { expected: Digest, found: Digest },
    #[error("more than {max} bytes")]
    TooLarge { max: u64 },
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// An upload that still arrives. Nothing is stored if it is dropped.
#[derive(Debug)]
pub struct BlobWriter {
    store: Store,
    max: u64,
    now: UnixMs,
    incoming: Incoming,
}

/// What the bytes of a large blob are written for.
#[derive(Debug, Clone, Copy)]
pub(super) enum Purpose {
    /// The blob is new, or its age is renewed. The key is that of its uploader.
    Store(Option<SubmitterKey>),
    /// They only replace those of a stored blob, and are read back first.
    Replace,
}

/// Bytes on their way to the store. If this is dropped unfinished, they will be deleted.
#[derive(Debug)]
struct Upload<'a> {
    store: &'a Store,
    id: UploadId,
    finished: bool,
}

const BEGIN: &str = named!(
    "INSERT INTO uploads (id, started_at_ms, finished) VALUES ($1, $2, {UploadState::Unfinished})"
);
const PIECE: &str = "INSERT INTO blob_pieces (upload_id, n, body) \
     SELECT $1, $2, $3 WHERE EXISTS (SELECT 1 FROM uploads WHERE id = $1)";
const FINISH: &str = named!(
    "UPDATE uploads SET finished = {UploadState::Finished} WHERE id = $1 AND finished = {UploadState::Unfinished}"
);
/// Both lock the row of a known blob and return the upload that has its bytes.
const PUBLISH: &str = "INSERT INTO blobs (sha256, len, upload_id, stored_at_ms) VALUES ($1, $2, $3, $4) \
     ON CONFLICT (sha256) DO UPDATE SET stored_at_ms = excluded.stored_at_ms RETURNING upload_id";
const LOCK: &str = "UPDATE blobs SET len = len WHERE sha256 = $1 RETURNING upload_id";
const POINT: &str =
    "UPDATE blobs SET upload_id = $2, sums = $3, body = NULL, lost = 0 WHERE sha256 = $1";
pub(in crate::store) const RETIRE: &str =
    named!("UPDATE uploads SET finished = {UploadState::Retired} WHERE id = $1");
const ABANDON: &str = named!(
    "UPDATE uploads SET finished = {UploadState::Retired} WHERE id = $1 AND finished = {UploadState::Unfinished}"
);
const RETIRED: &str =
    named!("SELECT id FROM uploads WHERE finished = {UploadState::Retired} LIMIT $1");
const DELETE: &str = "DELETE FROM uploads WHERE id = $1";

impl Store {
    /// Begins an upload of at most `max` bytes.
    pub fn blob_writer(&self, max: u64, now: UnixMs) -> BlobWriter {
        BlobWriter {
            store: self.clone(),
            max,
            now,
            incoming: Incoming::new(self.spool.to_path_buf()),
        }
    }

    /// Writes a blob of more than [`INLINE_BYTES`], also one that is known: the time that an upload
    /// takes must not tell that, and the old bytes may be damaged.
    pub(super) async fn write_large(
        &self,
        blob: BlobInfo,
        bytes: Bytes,
        purpose: Purpose,
        now: UnixMs,
    ) -> Result<()> {
        let mut upload = Upload::begin(self, now).await?;
        let sums = upload.write(blob, bytes, purpose).await?;
        let (id, sha256) = (upload.id, blob.sha256);
        let mut tx = self.tx("blob_finish").await?;
        let finish = sql!(FINISH, id).execute(tx.conn()).await?;
        if finish.rows_affected() != 1 {
            return Err(StoreError::UnfinishedBlobGone);
        }
        let lock = match purpose {
            Purpose::Replace => sql!(LOCK, sha256),
            Purpose::Store(_) => sql!(PUBLISH, sha256, blob.len, id, now),
        };
        let retired = match lock.fetch_optional(tx.conn()).await? {
            Some(row) => row.bytes_or_null("upload_id")?.filter(|old| *old != id),
            None => Some(id.to_vec()),
        };
        sql!(POINT, sha256, id, sums).execute(tx.conn()).await?;
        if let Some(retired) = &retired {
            sql!(RETIRE, retired).execute(tx.conn()).await?;
        }
        if let Purpose::Store(Some(owner)) = purpose {
            own(&mut tx, owner, &[blob], now).await?;
        }
        tx.commit().await?;
        upload.finished = true;
        if let Some(blobs) = &self.blobs {
            blobs.clear_suspicion(blob.sha256);
        }
        if retired.is_some()
            && let Err(error) = self.delete_retired().await
        {
            tracing::debug!(%error, "replaced bytes are deleted later");
        }
        Ok(())
    }

    /// Like [`Store::delete_retired`], but a server that does not own the blob store leaves them
    /// for later.
    pub(in crate::store) async fn delete_retired_if_owner(&self) -> Result<()> {
        match self.delete_retired().await {
            Err(StoreError::Blobs(error)) if error.is_not_owner() => Ok(()),
            deleted => deleted,
        }
    }

    /// Deletes the bytes of uploads that no blob has any longer, or that were dropped.
    pub(in crate::store) async fn delete_retired(&self) -> Result<()> {
        while let Some(id) = self.abandoned.lock().ok().and_then(|mut ids| ids.pop()) {
            sql!(ABANDON, id).execute(&self.writer).await?;
        }
        // An upload in the database may have hundreds of large rows.
        let at_once: i64 = if self.blobs.is_some() { 64 } else { 8 };
        loop {
            let rows = sql!(RETIRED, at_once).fetch_all(&self.reader).await?;
            let ids: Vec<Vec<u8>> = rows
                .iter()
                .map(|row| row.bytes("id"))
                .collect::<Result<_>>()?;
            if ids.is_empty() {
                return Ok(());
            }
            if let Some(blobs) = &self.blobs {
                let names: Vec<String> = ids.iter().map(|id| to_hex(id)).collect();
                blobs.delete(&names).await?;
            }
            let mut tx = self.tx("delete_uploads").await?;
            for id in ids {
                sql!(DELETE, id).execute(tx.conn()).await?;
            }
            tx.commit().await?;
        }
    }
}

impl BlobWriter {
    /// Adds the next bytes. Drop the writer after an error.
    pub async fn push(&mut self, bytes: &[u8]) -> Result<(), BlobError> {
        if self.received().saturating_add(bytes.len() as u64) > self.max {
            return Err(BlobError::TooLarge { max: self.max });
        }
        Ok(self.incoming.push(bytes).await.map_err(StoreError::Spool)?)
    }

    /// Number of bytes so far.
    pub const fn received(&self) -> u64 {
        self.incoming.received()
    }

    /// Makes the blob visible if its hash is `expected`. Otherwise nothing is stored.
    pub async fn finish(self, expected: Digest) -> Result<BlobInfo, BlobError> {
        self.finish_for(None, expected).await
    }

    /// The same, and records in the same transaction that `owner` has uploaded the blob.
    pub async fn finish_for(
        self,
        owner: Option<SubmitterKey>,
        expected: Digest,
    ) -> Result<BlobInfo, BlobError> {
        let blob = self.check(expected)?;
        let received = self.incoming.finish().await.map_err(StoreError::Spool)?;
        let (store, bytes) = (&self.store, received.bytes.clone());
        if bytes.len() > INLINE_BYTES {
            let writing = store.write_large(blob, bytes, Purpose::Store(owner), self.now);
            writing.await?;
        } else {
            let mut tx = store.tx("blob_finish").await?;
            put_inline(&mut tx, &[(expected, &bytes)], self.now).await?;
            if let Some(owner) = owner {
                own(&mut tx, owner, &[blob], self.now).await?;
            }
            tx.commit().await?;
        }
        Ok(blob)
    }

    /// Like [`BlobWriter::finish`], for an output of `jobs`. Nothing is stored if all of them
    /// have stopped.
    pub async fn finish_output(self, jobs: &[JobId], expected: Digest) -> Result<(), BlobError> {
        self.check(expected)?;
        let store = self.store.clone();
        if let Some(_writing) = store.begin_output(jobs, expected).await? {
            self.finish(expected).await?;
        }
        Ok(())
    }

    fn check(&self, expected: Digest) -> Result<BlobInfo, BlobError> {
        let (found, len) = (self.incoming.sha256(), self.received());
        if found != expected {
            return Err(BlobError::HashMismatch { expected, found });
        }
        Ok(BlobInfo { sha256: found, len })
    }
}

impl<'a> Upload<'a> {
    async fn begin(store: &'a Store, now: UnixMs) -> Result<Self> {
        if store.abandoned.lock().is_ok_and(|ids| !ids.is_empty())
            && let Err(error) = store.delete_retired().await
        {
            tracing::debug!(%error, "dropped uploads are deleted later");
        }
        let upload = Self {
            id: random_bytes(),
            finished: false,
            store,
        };
        sql!(BEGIN, upload.id, now).execute(&store.writer).await?;
        Ok(upload)
    }

    /// Writes the object and returns its checksums. Without a blob store, it writes rows.
    async fn write(
        &self,
        blob: BlobInfo,
        bytes: Bytes,
        purpose: Purpose,
    ) -> Result<Option<Vec<u8>>> {
        let Some(blobs) = &self.store.blobs else {
            for (n, piece) in (0_i64..).zip(bytes.chunks(ROW_BYTES)) {
                let insert = sql!(PIECE, self.id, n, piece);
                insert.execute(&self.store.writer).await?;
            }
            return Ok(None);
        };
        let object = Object {
            name: to_hex(&self.id),
            sha256: blob.sha256,
            len: blob.len,
            sums: checksums(&bytes),
        };
        blobs.put(&object.name, bytes).await?;
        if matches!(purpose, Purpose::Replace) {
            blobs.read(&object).await?;
        }
        Ok(Some(object.sums))
    }
}

impl Drop for Upload<'_> {
    fn drop(&mut self) {
        if !self.finished
            && let Ok(mut abandoned) = self.store.abandoned.lock()
        {
            abandoned.push(self.id);
        }
    }
}
