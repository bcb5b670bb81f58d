//! Blobs that a key has still to upload for a job or for a version of a source.
//!
//! `waits_for` is the smallest missing one. Uploads of other blobs cost the job or version nothing,
//! and over all uploads each blob is checked once or twice.

use crate::store::column::Columns as _;
use crate::store::{Result, Store};
use shared::ids::{Digest, SubmitterKey};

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

impl Store {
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
}
