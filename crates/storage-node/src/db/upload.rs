//! Stores blobs: small ones as rows, large ones as objects. An object is durable before a row names
//! it.

use super::numbers::named;
use super::{Db, Tx};
use crate::error::{Result, StorageError};
use bytes::Bytes;
use server::blob_store::{INLINE_BYTES, Object, checksums};
use server::query::{Batch, Columns as _, Dialect, big, bind, sql};
use shared::ids::{Digest, UnixMs};
use std::sync::LazyLock;

/// A blob that was gone and comes back keeps the number of entries that name it.
const OBJECT: &str = named!(
    "INSERT INTO blobs (sha256, len, sums, stored_at_ms) VALUES (?, ?, ?, ?) \
     ON CONFLICT (sha256) DO UPDATE SET len = excluded.len, sums = excluded.sums, \
     stored_at_ms = excluded.stored_at_ms, body = NULL, gone = {BlobState::Present}"
);
const REPLACE: &str = named!(
    "UPDATE blobs SET len = ?2, sums = ?3, body = ?4 WHERE sha256 = ?1 AND gone = {BlobState::Present}"
);
const DROP_PIECES: &str =
    "DELETE FROM blob_pieces WHERE blob = (SELECT num FROM blobs WHERE sha256 = ?)";
/// Releases up to 0.2.0 made a row without a hash when an upload began.
const DELETE_UNFINISHED: &str = "DELETE FROM blobs WHERE sha256 IS NULL";
const IN_PIECES: &str = "SELECT num, sha256 FROM blobs WHERE num = \
     (SELECT blob FROM blob_pieces WHERE blob > ? ORDER BY blob LIMIT 1)";
static INLINE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO blobs (sha256, len, stored_at_ms, body)",
        4,
        named!(
            "ON CONFLICT (sha256) DO UPDATE SET len = excluded.len, stored_at_ms = excluded.stored_at_ms, \
         body = excluded.body, gone = {BlobState::Present} WHERE gone <> {BlobState::Present}"
        ),
    )
});

impl Db {
    /// Stores a blob whose hash the caller has checked. One that is stored already is kept longer.
    pub(crate) async fn put_blob(&self, sha256: Digest, bytes: Bytes, now: UnixMs) -> Result<()> {
        if bytes.len() <= INLINE_BYTES {
            let mut tx = self.tx("put_blob").await?;
            tx.put_small(&[(sha256, &bytes)], now).await?;
            return tx.commit().await;
        }
        let (len, sums) = (big(bytes.len() as u64), checksums(&bytes));
        let _kept = self.objects()?.put(sha256, bytes, false).await?;
        let mut tx = self.tx("put_blob").await?;
        let put = sql!(OBJECT, sha256, len, sums, now);
        put.execute(tx.conn()).await?;
        sql!(DROP_PIECES, sha256).execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Stores the large ones of these blobs, and returns the others for [`Tx::put_small`].
    pub(crate) async fn put_large<'a>(
        &self,
        mut blobs: Vec<(Digest, &'a [u8])>,
        now: UnixMs,
    ) -> Result<Vec<(Digest, &'a [u8])>> {
        let large = blobs.extract_if(.., |(_, bytes)| bytes.len() > INLINE_BYTES);
        for (sha256, bytes) in large.collect::<Vec<_>>() {
            self.put_blob(sha256, Bytes::copy_from_slice(bytes), now)
                .await?;
        }
        Ok(blobs)
    }

    /// Replaces the bytes of a stored blob, which the caller has checked. Rows that had it before
    /// are deleted only after the new object was read back.
    pub(crate) async fn replace_blob(&self, sha256: Digest, bytes: Bytes) -> Result<()> {
        let len = bytes.len() as u64;
        let replace = sql!(REPLACE, sha256, len);
        let (replace, _kept) = if bytes.len() <= INLINE_BYTES {
            (bind!(replace, None::<Vec<u8>>, bytes[..]), None)
        } else {
            let object = Object {
                name: sha256.to_string(),
                sha256,
                len,
                sums: checksums(&bytes),
            };
            let objects = self.objects()?;
            let is_right = objects.store().has(&object.name, len).await?
                && objects.store().read(&object).await.is_ok();
            let kept = objects.put(sha256, bytes, !is_right).await?;
            if !is_right {
                objects.store().read(&object).await?;
            }
            (bind!(replace, object.sums, None::<Vec<u8>>), Some(kept))
        };
        let mut tx = self.tx("replace_blob").await?;
        replace.execute(tx.conn()).await?;
        sql!(DROP_PIECES, sha256).execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Moves the large blobs of releases up to 0.2.0 to the blob store, one transaction for each.
    /// Returns their number. A damaged one stays until a scrub repairs it.
    pub(crate) async fn move_blobs(&self) -> Result<u64> {
        let (mut after, mut moved) = (0, 0);
        loop {
            let next = sql!(IN_PIECES, after);
            let Some(row) = next.fetch_optional(&self.reader).await? else {
                return Ok(moved);
            };
            after = row.signed("num")?;
            let sha256 = row.digest("sha256")?;
            match self.blob_bytes(sha256).await {
                Ok(bytes) if Digest::of(&bytes) == sha256 => {
                    self.replace_blob(sha256, bytes.into()).await?;
                    moved += 1;
                }
                Ok(_) | Err(StorageError::BlobGone(_)) => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Deletes uploads that an earlier release left unfinished.
    pub(crate) async fn delete_unfinished(&self) -> Result<()> {
        sqlx::query(DELETE_UNFINISHED).execute(&self.writer).await?;
        Ok(())
    }
}

impl Tx {
    /// Stores blobs of at most [`INLINE_BYTES`] as one row each. Those that are stored already are
    /// kept longer.
    pub(crate) async fn put_small(&mut self, blobs: &[(Digest, &[u8])], now: UnixMs) -> Result<()> {
        let blobs: Vec<_> = blobs
            .iter()
            .filter(|(_, bytes)| !bytes.is_empty())
            .collect();
        for (sql, blobs) in INLINE.cut(Dialect::Sqlite, &blobs) {
            let mut put = sqlx::query(sql);
            for (sha256, bytes) in blobs {
                put = bind!(put, sha256, bytes.len(), now, bytes);
            }
            let new = put.execute(self.conn()).await?.rows_affected();
            if new < blobs.len() as u64 {
                let blobs: Vec<Digest> = blobs.iter().map(|(sha256, _)| *sha256).collect();
                self.keep_blobs(&blobs, now).await?;
            }
        }
        Ok(())
    }
}
