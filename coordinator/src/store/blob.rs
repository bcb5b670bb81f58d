//! Blobs: inputs, modules, leaf lists and outputs, addressed by SHA-256 and read in pieces.
//!
//! Small outputs are in the rows of their decisions. These functions find them there too.
//!
//! A job may use only blobs that its submitter has uploaded, or those of a source. `waits_for` is
//! the smallest blob that a job or version lacks. Uploads of other blobs cost it nothing, and over
//! all uploads each blob is checked once or twice.

pub(super) mod upload;

use super::column::{Columns as _, at, big};
use super::{Result, Store, StoreError, Tx};
use bytes::Bytes;
use futures_util::stream::{self, Stream};
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};
use std::collections::BTreeSet;

/// Largest blob that is stored as one row. Larger ones are cut into pieces of
/// [`PIECE_BYTES`](super::PIECE_BYTES).
pub const INLINE_BYTES: usize = 64 * 1024;

/// Uploading known bytes again renews their age. A source uses an upload only if that is as long as
/// the version says.
const OWN: &str = "INSERT INTO blob_owners (owner, sha256, len, uploaded_at_ms, referenced) VALUES ($1, $2, $3, $4, \
     CASE WHEN EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND j.submitter_key = $1) THEN 1 WHEN EXISTS (SELECT 1 FROM order_blobs k \
     JOIN orders o ON o.num = k.order_num WHERE k.sha256 = $2 AND o.submitter_key = $1 AND o.state <> 'ended') THEN 1 \
     WHEN EXISTS (SELECT 1 FROM source_chunks c \
     JOIN sources s ON s.num = c.source WHERE c.sha256 = $2 AND c.len = $3 AND c.waiting = 1 AND s.owner_key = $1) \
     THEN 2 ELSE 0 END) \
     ON CONFLICT (owner, sha256) DO UPDATE SET uploaded_at_ms = excluded.uploaded_at_ms";
/// Jobs do not say how long their inputs are. The number is the largest BIGINT.
const AWAITED: &str = "SELECT 9223372036854775807 AS len FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND j.submitter_key = $1 UNION ALL SELECT 9223372036854775807 AS len FROM order_blobs k \
     JOIN orders o ON o.num = k.order_num WHERE k.sha256 = $2 AND o.submitter_key = $1 AND o.state <> 'ended' \
     UNION ALL SELECT c.len AS len FROM source_chunks c \
     JOIN sources s ON s.num = c.source WHERE c.sha256 = $2 AND c.waiting = 1 AND s.owner_key = $1 \
     ORDER BY len DESC LIMIT 1";
const OWNED: &str = "SELECT 1 AS yes FROM blob_owners WHERE owner = $1 AND sha256 = $2";
/// The constant lets both databases use the index of large uploads.
const LARGER: &str =
    "SELECT sha256 FROM blob_owners WHERE owner = $1 AND len > 1048576 AND len > $2";
const USAGE: &str = "SELECT COUNT(*) AS count, CAST(COALESCE(SUM(len), 0) AS BIGINT) AS bytes \
     FROM blob_owners WHERE owner = $1 AND referenced = 0";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlobInfo {
    pub sha256: Digest,
    /// Length in bytes.
    pub len: u64,
}

/// Location of a blob's bytes.
enum BlobLocation {
    Row(Vec<u8>),
    /// Id of the upload that wrote the pieces, and the blob's length.
    Pieces(Vec<u8>, u64),
}

const INFO: &str = "SELECT len FROM blobs WHERE sha256 = $1 \
     UNION ALL SELECT output_len AS len FROM decisions WHERE output_sha256 = $1 AND output IS NOT NULL LIMIT 1";
const PLACE: &str = "SELECT body, upload_id, len FROM blobs WHERE sha256 = $1 \
     UNION ALL SELECT output AS body, NULL AS upload_id, output_len AS len FROM decisions \
     WHERE output_sha256 = $1 AND output IS NOT NULL LIMIT 1";
const PIECE: &str = "SELECT body FROM blob_pieces WHERE upload_id = $1 AND n = $2";
/// Storing known bytes again renews their age. The UPDATE also locks the row, so that garbage
/// collection does not delete it meanwhile.
const PUT: &str = "INSERT INTO blobs (sha256, len, upload_id, stored_at_ms, body) VALUES ($1, $2, NULL, $3, $4) \
     ON CONFLICT (sha256) DO UPDATE SET stored_at_ms = excluded.stored_at_ms";
const RENEW: &str = "UPDATE blobs SET stored_at_ms = $2 WHERE sha256 = $1";
const READABLE: &str = "SELECT 1 AS yes FROM blob_owners WHERE owner = $1 AND sha256 = $2 \
     UNION ALL SELECT 1 AS yes FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND b.role IN (2, 3) AND j.submitter_key = $1 \
     UNION ALL SELECT 1 AS yes FROM decisions d JOIN jobs j ON j.num = d.job \
     WHERE d.output_sha256 = $2 AND d.output IS NOT NULL AND j.submitter_key = $1 LIMIT 1";

impl Store {
    /// Stores a blob that is in memory. Use [`Store::blob_writer`] for one that still arrives. If
    /// the blob is known, only its age is renewed.
    pub async fn blob_put(&self, bytes: &[u8], now: UnixMs) -> Result<BlobInfo> {
        let sha256 = Digest::of(bytes);
        let len = bytes.len() as u64;
        if bytes.len() <= INLINE_BYTES {
            let mut tx = self.tx("blob_put").await?;
            put_inline(&mut tx, sha256, bytes, now).await?;
            tx.commit().await?;
            return Ok(BlobInfo { sha256, len });
        }
        let renew = sqlx::query(RENEW).bind(&sha256.0[..]).bind(at(now));
        if renew.execute(&self.writer).await?.rows_affected() == 1 {
            return Ok(BlobInfo { sha256, len });
        }
        let mut writer = self.blob_writer(u64::MAX, now);
        let stored = match writer.push(bytes).await {
            Ok(()) => writer.finish(sha256).await,
            Err(error) => Err(error),
        };
        stored.map_err(|error| match error {
            super::BlobError::Store(error) => error,
            // Neither hash nor size can be wrong here.
            _ => StoreError::UnfinishedBlobGone,
        })
    }

    /// A blob's length, or `None` if it is not stored. The empty blob always exists.
    pub async fn blob_info(&self, sha256: Digest) -> Result<Option<BlobInfo>> {
        if sha256 == Digest::of(&[]) {
            return Ok(Some(BlobInfo { sha256, len: 0 }));
        }
        let query = sqlx::query(INFO).bind(&sha256.0[..]);
        let row = query.fetch_optional(&self.reader).await?;
        let info = |row: sqlx::any::AnyRow| {
            let len = row.number("len")?;
            Ok(BlobInfo { sha256, len })
        };
        row.map(info).transpose()
    }

    /// Streams a blob piece by piece. No connection is held between two pieces.
    ///
    /// The stream fails if the blob is not stored or is deleted meanwhile, so call
    /// [`Store::blob_info`] first.
    pub fn blob_read(&self, sha256: Digest) -> impl Stream<Item = Result<Bytes>> + Send + use<> {
        let store = self.clone();
        let begin = Reading::Begin(sha256);
        stream::try_unfold((store, begin), async |(store, reading)| {
            let next = reading.next(&store).await?;
            Ok(next.map(|(bytes, reading)| (bytes, (store, reading))))
        })
    }

    /// Reads a whole blob. Returns `None` if it is not stored or longer than `max` bytes.
    pub async fn blob_bytes(&self, sha256: Digest, max: u64) -> Result<Option<Vec<u8>>> {
        let Some(info) = self.blob_info(sha256).await?.filter(|info| info.len <= max) else {
            return Ok(None);
        };
        let mut bytes = Vec::with_capacity(usize::try_from(info.len).unwrap_or(0));
        let mut reading = Reading::Begin(sha256);
        while let Some((piece, next)) = reading.next(self).await? {
            bytes.extend_from_slice(&piece);
            reading = next;
        }
        Ok(Some(bytes))
    }

    /// Whether `key` may read the blob: it uploaded it, or the blob is the leaf list or an output
    /// of one of its jobs.
    pub async fn blob_is_readable(&self, key: SubmitterKey, sha256: Digest) -> Result<bool> {
        let query = sqlx::query(READABLE).bind(&key.0[..]).bind(&sha256.0[..]);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    async fn place(&self, sha256: Digest) -> Result<BlobLocation> {
        if sha256 == Digest::of(&[]) {
            return Ok(BlobLocation::Row(Vec::new()));
        }
        let query = sqlx::query(PLACE).bind(&sha256.0[..]);
        let row = query.fetch_optional(&self.reader).await?;
        let row = row.ok_or(StoreError::BlobGone(sha256))?;
        match (row.bytes_or_null("body")?, row.bytes_or_null("upload_id")?) {
            (Some(body), _) => Ok(BlobLocation::Row(body)),
            (None, Some(upload)) => Ok(BlobLocation::Pieces(upload, row.number("len")?)),
            (None, None) => Err(StoreError::Corrupt("blobs.body")),
        }
    }

    async fn piece(&self, upload: &[u8], n: u64) -> Result<Option<Vec<u8>>> {
        let query = sqlx::query(PIECE).bind(upload).bind(big(n));
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| row.bytes("body")).transpose()
    }

    /// Missing blobs in byte order, beginning with the digest `from`.
    pub(in crate::store) async fn missing_from(
        &self,
        blobs: &MissingBlobs,
        id: [u8; 32],
        from: Vec<u8>,
        limit: i64,
    ) -> Result<Vec<Digest>> {
        let query = sqlx::query(blobs.missing)
            .bind(id.to_vec())
            .bind(from)
            .bind(limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    pub(in crate::store) async fn missing_total(
        &self,
        blobs: &MissingBlobs,
        id: [u8; 32],
    ) -> Result<u64> {
        let query = sqlx::query(blobs.total).bind(id.to_vec());
        query.fetch_one(&self.reader).await?.number("total")
    }

    /// Finds the first missing blob, beginning with the digest `from`, and makes the job or version
    /// wait for it. Returns `true` if none is missing.
    pub(in crate::store) async fn has_all_from(
        &self,
        blobs: &MissingBlobs,
        id: [u8; 32],
        from: Vec<u8>,
    ) -> Result<bool> {
        let mut next = self.missing_from(blobs, id, from, 1).await?;
        while let Some(&missing) = next.first() {
            let from = missing.0.to_vec();
            let wait = sqlx::query(blobs.wait_for)
                .bind(id.to_vec())
                .bind(from.clone());
            wait.execute(&self.writer).await?;
            // It may have been uploaded before the statement above was committed: check again.
            next = self.missing_from(blobs, id, from, 1).await?;
            if next.first() == Some(&missing) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Ids of the jobs or versions of `owner` that waited for `sha256` and have everything now.
    ///
    /// An upload is committed before this looks for jobs and versions. These are committed before
    /// their uploads are looked for. The later of the two sees the other, so nothing waits for a
    /// blob that is there.
    pub(in crate::store) async fn completed_by(
        &self,
        blobs: &MissingBlobs,
        owner: SubmitterKey,
        sha256: Digest,
    ) -> Result<Vec<[u8; 32]>> {
        let query = sqlx::query(blobs.waiting_for)
            .bind(&owner.0[..])
            .bind(&sha256.0[..]);
        let mut complete = Vec::new();
        for row in query.fetch_all(&self.reader).await? {
            let id = row.array("id")?;
            // The upload may not count: a version says how long its chunks are.
            if self.has_all_from(blobs, id, sha256.0.to_vec()).await? {
                complete.push(id);
            }
        }
        Ok(complete)
    }

    /// Records that `owner` has uploaded the whole blob. Returns the jobs whose inputs are complete
    /// now.
    pub async fn blob_own(
        &self,
        owner: SubmitterKey,
        sha256: Digest,
        len: u64,
        now: UnixMs,
    ) -> Result<Vec<JobId>> {
        let own = sqlx::query(OWN)
            .bind(&owner.0[..])
            .bind(&sha256.0[..])
            .bind(big(len))
            .bind(at(now));
        own.execute(&self.writer).await?;
        self.jobs_completed_by(owner, sha256).await
    }

    pub async fn blob_is_owned(&self, owner: SubmitterKey, sha256: Digest) -> Result<bool> {
        let query = sqlx::query(OWNED).bind(&owner.0[..]).bind(&sha256.0[..]);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Uploads of `owner` that have more than `bytes`, and more than 1 MiB.
    pub async fn blobs_larger_than(
        &self,
        owner: SubmitterKey,
        bytes: u64,
    ) -> Result<BTreeSet<Digest>> {
        let query = sqlx::query(LARGER).bind(&owner.0[..]).bind(big(bytes));
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// How many bytes the blob may have that a job, a standing job or a waiting source of `owner`
    /// uses, uploaded or not. `None` if none of them uses it. Such a blob does not count towards
    /// the quota.
    pub async fn blob_awaited_bytes(
        &self,
        owner: SubmitterKey,
        sha256: Digest,
    ) -> Result<Option<u64>> {
        let query = sqlx::query(AWAITED).bind(&owner.0[..]).bind(&sha256.0[..]);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| row.number("len")).transpose()
    }

    /// Uploads of a key that none of its jobs and sources uses. The quota limits these.
    pub async fn blob_unreferenced_usage(&self, owner: SubmitterKey) -> Result<Usage> {
        let query = sqlx::query(USAGE).bind(&owner.0[..]);
        let row = query.fetch_one(&self.reader).await?;
        Ok(Usage {
            count: row.number("count")?,
            bytes: row.number("bytes")?,
        })
    }
}

/// Position of a read.
enum Reading {
    Begin(Digest),
    Piece(Pieces),
    End,
}

/// The part of a blob that is still to be read.
struct Pieces {
    sha256: Digest,
    upload: Vec<u8>,
    n: u64,
    left: u64,
}

impl Reading {
    async fn next(self, store: &Store) -> Result<Option<(Bytes, Self)>> {
        let pieces = match self {
            Self::End => return Ok(None),
            Self::Piece(pieces) => pieces,
            Self::Begin(sha256) => match store.place(sha256).await? {
                BlobLocation::Row(body) => return Ok(Some((body.into(), Self::End))),
                BlobLocation::Pieces(upload, left) => Pieces {
                    sha256,
                    upload,
                    n: 0,
                    left,
                },
            },
        };
        let piece = store.piece(&pieces.upload, pieces.n).await?;
        let piece = piece.ok_or(StoreError::BlobGone(pieces.sha256))?;
        let left = pieces.left.saturating_sub(piece.len() as u64);
        let rest = if left == 0 {
            Self::End
        } else {
            let n = pieces.n.saturating_add(1);
            Self::Piece(Pieces { n, left, ..pieces })
        };
        Ok(Some((piece.into(), rest)))
    }
}

/// Stores a blob of at most [`INLINE_BYTES`] as one row.
pub(super) async fn put_inline(
    tx: &mut Tx,
    sha256: Digest,
    bytes: &[u8],
    now: UnixMs,
) -> Result<()> {
    let put = sqlx::query(PUT)
        .bind(&sha256.0[..])
        .bind(big(bytes.len() as u64))
        .bind(at(now))
        .bind(bytes);
    put.execute(tx.conn()).await?;
    Ok(())
}

/// Renews a blob's age and locks its row, so that garbage collection does not delete it. Returns
/// `false` if it is not stored.
///
/// Call this in the order of the digests, as garbage collection deletes blobs. The two can then not
/// deadlock.
pub(super) async fn renew(tx: &mut Tx, sha256: Digest, now: UnixMs) -> Result<bool> {
    let renew = sqlx::query(RENEW).bind(&sha256.0[..]).bind(at(now));
    Ok(renew.execute(tx.conn()).await?.rows_affected() == 1)
}

/// Statements about jobs or about versions of sources, for the functions below.
pub(in crate::store) struct MissingBlobs {
    /// Missing blobs of the one with the id `$1`, from `$2` on, in byte order, at most `$3`.
    pub(in crate::store) missing: &'static str,
    /// Number of missing blobs of the one with the id `$1`.
    pub(in crate::store) total: &'static str,
    /// Makes the one with the id `$1` wait for the blob `$2`.
    pub(in crate::store) wait_for: &'static str,
    /// Ids of those of the key `$1` that wait for the blob `$2`.
    pub(in crate::store) waiting_for: &'static str,
}

/// Blobs that a key has uploaded and that none of its jobs and sources uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub count: u64,
    pub bytes: u64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::fixture::TestStore;
    use shared::ledger::fixture::BEGAN;

    #[tokio::test]
    async fn known_bytes_are_not_written_again() {
        let db = TestStore::new().await;
        let changes = async || {
            let query = sqlx::query("SELECT total_changes() AS total");
            let row = query.fetch_one(&db.store.writer).await.unwrap();
            row.signed("total").unwrap()
        };
        let bytes = vec![7_u8; INLINE_BYTES + 1];
        let stored = db.store.blob_put(&bytes, BEGAN).await.unwrap();
        let before = changes().await;
        let again = db.store.blob_put(&bytes, BEGAN.plus(1)).await.unwrap();
        assert_eq!(again, stored);
        assert_eq!(changes().await, before + 1, "only its age is renewed");
    }
}
