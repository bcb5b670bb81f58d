//! Blobs: inputs, modules, leaf lists and outputs, addressed by SHA-256.
//!
//! Small outputs are in the rows of their decisions. These functions find them there too.
//!
//! A job may use only blobs that its submitter has uploaded, or those of a source. `waits_for` is
//! the smallest blob that a job or version lacks. Uploads of other blobs cost it nothing, and over
//! all uploads each blob is checked once or twice.

mod instance;
mod lost;
pub(super) mod needs;
pub(super) mod objects;
mod output;
mod read;
pub(super) mod repair;
pub(super) mod upload;

use super::column::concat;
use super::names::named;
use super::{INLINE_BYTES, Result, Store, Tx};
use bytes::Bytes;
use server::query::{Batch, Columns as _, bind, sql};
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use upload::Purpose;

/// Size of the rows of a large blob that is in the database.
const ROW_BYTES: usize = 256 << 10;

/// Uploading known bytes again renews their age. A source uses an upload only if that is as long as
/// the version says.
static OWN: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH sent (owner, sha256, len, at_ms) AS (",
        4,
        named!(
            ") INSERT INTO blob_owners (owner, sha256, len, uploaded_at_ms, referenced) SELECT u.owner, u.sha256, \
             u.len, u.at_ms, \
             CASE WHEN EXISTS (SELECT 1 FROM job_blobs b CROSS JOIN jobs j \
             WHERE b.sha256 = u.sha256 AND j.num = b.job AND j.submitter_key = u.owner) THEN {Reference::Job} \
             WHEN EXISTS (SELECT 1 FROM order_blobs k \
             JOIN orders o ON o.num = k.order_num \
             WHERE k.sha256 = u.sha256 AND o.submitter_key = u.owner AND o.state <> 'ended') THEN {Reference::Job} \
             WHEN EXISTS (SELECT 1 FROM source_chunks c JOIN sources s ON s.num = c.source \
             WHERE c.sha256 = u.sha256 AND c.len = u.len AND c.waiting = 1 AND s.owner_key = u.owner) \
             THEN {Reference::Source} ELSE {Reference::None} END FROM sent u WHERE 1 = 1 \
             ON CONFLICT (owner, sha256) DO UPDATE SET uploaded_at_ms = excluded.uploaded_at_ms"
        ),
    )
});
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
const USAGE: &str = named!(
    "SELECT COUNT(*) AS count, CAST(COALESCE(SUM(len), 0) AS BIGINT) AS bytes \
     FROM blob_owners WHERE owner = $1 AND referenced = {Reference::None}"
);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlobInfo {
    pub sha256: Digest,
    /// Length in bytes.
    pub len: u64,
}

/// Storing known bytes again renews their age. The UPDATE also locks the row, so that garbage
/// collection does not delete it meanwhile.
static PUT: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO blobs (sha256, len, stored_at_ms, body)",
        4,
        "ON CONFLICT (sha256) DO UPDATE SET stored_at_ms = excluded.stored_at_ms, lost = 0, \
         body = CASE WHEN blobs.lost = 1 THEN excluded.body ELSE blobs.body END",
    )
});
const RENEW: &str = "UPDATE blobs SET stored_at_ms = $2 WHERE sha256 = $1 AND lost = 0";
const READABLE: &str = named!(
    "SELECT 1 AS yes FROM blob_owners WHERE owner = $1 AND sha256 = $2 \
     UNION ALL SELECT 1 AS yes FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND b.role IN ({BlobRole::Leaves}, {BlobRole::Output}) AND j.submitter_key = $1 \
     UNION ALL SELECT 1 AS yes FROM decisions d JOIN jobs j ON j.num = d.job \
     WHERE d.output_sha256 = $2 AND d.output IS NOT NULL AND j.submitter_key = $1 LIMIT 1"
);

impl Store {
    /// Stores a blob that is in memory. Use [`Store::blob_writer`] for one that still arrives. If
    /// the blob is known, only its age is renewed.
    pub async fn blob_put(&self, bytes: &[u8], now: UnixMs) -> Result<BlobInfo> {
        let sha256 = Digest::of(bytes);
        let len = bytes.len() as u64;
        let blob = BlobInfo { sha256, len };
        if bytes.len() <= INLINE_BYTES {
            let mut tx = self.tx("blob_put").await?;
            put_inline(&mut tx, &[(sha256, bytes)], now).await?;
            tx.commit().await?;
            return Ok(blob);
        }
        let is_suspect = self
            .blob_store()
            .is_some_and(|blobs| blobs.is_suspect(sha256));
        let renew = sql!(RENEW, sha256, now);
        if is_suspect || renew.execute(&self.writer).await?.rows_affected() == 0 {
            let bytes = Bytes::copy_from_slice(bytes);
            self.write_large(blob, bytes, Purpose::Store(None), now)
                .await?;
        }
        Ok(blob)
    }

    /// Stores blobs of at most [`INLINE_BYTES`] by their hashes, as uploads of `owner`, in one
    /// transaction.
    pub async fn blobs_upload(
        &self,
        owner: SubmitterKey,
        blobs: &BTreeMap<Digest, &[u8]>,
        now: UnixMs,
    ) -> Result<()> {
        let _turn = self.write_turns.take(owner).await;
        let mut tx = self.tx("blobs_upload").await?;
        put_uploads(&mut tx, owner, blobs, now).await?;
        tx.commit().await
    }

    /// Whether `key` may read the blob: it uploaded it, or the blob is the leaf list or an output
    /// of one of its jobs.
    pub async fn blob_is_readable(&self, key: SubmitterKey, sha256: Digest) -> Result<bool> {
        let query = sql!(READABLE, key, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Missing blobs in byte order, beginning with the digest `from`.
    pub(in crate::store) async fn missing_from(
        &self,
        blobs: &MissingBlobs,
        id: [u8; 32],
        from: Vec<u8>,
        limit: i64,
    ) -> Result<Vec<Digest>> {
        let query = sql!(blobs.missing, id, from, limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    pub(in crate::store) async fn missing_total(
        &self,
        blobs: &MissingBlobs,
        id: [u8; 32],
    ) -> Result<u64> {
        let query = sql!(blobs.total, id);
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
            sql!(blobs.wait_for, id, from).execute(&self.writer).await?;
            // It may have been uploaded before the statement above was committed: check again.
            next = self.missing_from(blobs, id, from, 1).await?;
            if next.first() == Some(&missing) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Ids of the jobs or versions of `owner` that waited for one of `uploaded` and have
    /// everything now.
    ///
    /// An upload is committed before this looks for jobs and versions. These are committed before
    /// their uploads are looked for. The later of the two sees the other, so nothing waits for a
    /// blob that is there.
    pub(in crate::store) async fn completed_by(
        &self,
        blobs: &MissingBlobs,
        owner: SubmitterKey,
        uploaded: &[Digest],
    ) -> Result<Vec<[u8; 32]>> {
        if uploaded.is_empty() {
            return Ok(Vec::new());
        }
        let query = sql!(blobs.waiting_for, concat(uploaded), uploaded.len(), owner);
        let mut complete = Vec::new();
        for row in query.fetch_all(&self.reader).await? {
            let id = row.array("id")?;
            // The upload may not count: a version says how long its chunks are.
            if self
                .has_all_from(blobs, id, row.bytes("waits_for")?)
                .await?
            {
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
        let mut tx = self.tx("blob_own").await?;
        own(&mut tx, owner, &[BlobInfo { sha256, len }], now).await?;
        tx.commit().await?;
        self.jobs_completed_by(owner, &[sha256]).await
    }

    pub async fn blob_is_owned(&self, owner: SubmitterKey, sha256: Digest) -> Result<bool> {
        let query = sql!(OWNED, owner, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Uploads of `owner` that have more than `bytes`, and more than 1 MiB.
    pub async fn blobs_larger_than(
        &self,
        owner: SubmitterKey,
        bytes: u64,
    ) -> Result<BTreeSet<Digest>> {
        let rows = sql!(LARGER, owner, bytes).fetch_all(&self.reader).await?;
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
        let query = sql!(AWAITED, owner, sha256);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| row.number("len")).transpose()
    }

    /// Uploads of a key that none of its jobs and sources uses. The quota limits these.
    pub async fn blob_unreferenced_usage(&self, owner: SubmitterKey) -> Result<Usage> {
        let row = sql!(USAGE, owner).fetch_one(&self.reader).await?;
        Ok(Usage {
            count: row.number("count")?,
            bytes: row.number("bytes")?,
        })
    }
}

/// Stores blobs of at most [`INLINE_BYTES`] as one row each. They are in the order of their digests,
/// for the reason that [`renew`] gives.
pub(super) async fn put_inline(tx: &mut Tx, blobs: &[(Digest, &[u8])], now: UnixMs) -> Result<()> {
    for (sql, blobs) in PUT.cut(tx.dialect, blobs) {
        let mut put = sqlx::query(sql);
        for (sha256, bytes) in blobs {
            put = bind!(put, sha256, bytes.len());
            put = bind!(put, now, bytes);
        }
        put.execute(tx.conn()).await?;
    }
    Ok(())
}

/// Stores blobs of at most [`INLINE_BYTES`] as uploads of `owner`.
pub(super) async fn put_uploads(
    tx: &mut Tx,
    owner: SubmitterKey,
    blobs: &BTreeMap<Digest, &[u8]>,
    now: UnixMs,
) -> Result<()> {
    let blobs: Vec<(Digest, &[u8])> = blobs
        .iter()
        .map(|(sha256, bytes)| (*sha256, *bytes))
        .collect();
    put_inline(tx, &blobs, now).await?;

    let info = |&(sha256, bytes): &(Digest, &[u8])| BlobInfo {
        sha256,
        len: bytes.len() as u64,
    };
    let infos: Vec<BlobInfo> = blobs.iter().map(info).collect();
    own(tx, owner, &infos, now).await
}

/// Records that `owner` has uploaded these blobs.
async fn own(tx: &mut Tx, owner: SubmitterKey, blobs: &[BlobInfo], now: UnixMs) -> Result<()> {
    for (sql, blobs) in OWN.cut(tx.dialect, blobs) {
        let mut own = sqlx::query(sql);
        for blob in blobs {
            own = bind!(own, owner, blob.sha256);
            own = bind!(own, blob.len, now);
        }
        own.execute(tx.conn()).await?;
    }
    Ok(())
}

/// Renews a blob's age and locks its row, so that garbage collection does not delete it. Returns
/// `false` if it is not stored, or is lost.
///
/// Call this in the order of the digests, as garbage collection deletes blobs. The two can then not
/// deadlock.
pub(super) async fn renew(tx: &mut Tx, sha256: Digest, now: UnixMs) -> Result<bool> {
    let renew = sql!(RENEW, sha256, now);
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
    /// `id` and `waits_for` of those of the key `$3` that wait for one of the digests.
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
