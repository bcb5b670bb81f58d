//! Blob owners: which key has uploaded which blob. A job may use only blobs of its submitter, or
//! those of a source.

use crate::store::column::{Columns as _, at, big};
use crate::store::{Result, Store};
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};

/// Blobs that a key has uploaded and that none of its jobs and sources uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub count: u64,
    pub bytes: u64,
}

/// Uploading known bytes again renews their age. A source uses an upload only if that is as long as
/// the version says.
const OWN: &str = "INSERT INTO blob_owners (owner, sha256, len, uploaded_at_ms, referenced) VALUES ($1, $2, $3, $4, \
     CASE WHEN EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND j.submitter_key = $1) THEN 1 WHEN EXISTS (SELECT 1 FROM orders o \
     WHERE o.common_sha256 = $2 AND o.submitter_key = $1 AND o.state <> 'ended') THEN 1 \
     WHEN EXISTS (SELECT 1 FROM source_chunks c \
     JOIN sources s ON s.num = c.source WHERE c.sha256 = $2 AND c.len = $3 AND c.waiting = 1 AND s.owner_key = $1) \
     THEN 2 ELSE 0 END) \
     ON CONFLICT (owner, sha256) DO UPDATE SET uploaded_at_ms = excluded.uploaded_at_ms";
/// Jobs do not say how long their inputs are. The number is the largest BIGINT.
const AWAITED: &str = "SELECT 9223372036854775807 AS len FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = $2 AND j.submitter_key = $1 UNION ALL SELECT 9223372036854775807 AS len FROM orders o \
     WHERE o.common_sha256 = $2 AND o.submitter_key = $1 AND o.state <> 'ended' UNION ALL SELECT c.len AS len FROM source_chunks c \
     JOIN sources s ON s.num = c.source WHERE c.sha256 = $2 AND c.waiting = 1 AND s.owner_key = $1 \
     ORDER BY len DESC LIMIT 1";
const OWNED: &str = "SELECT 1 AS yes FROM blob_owners WHERE owner = $1 AND sha256 = $2";
const USAGE: &str = "SELECT COUNT(*) AS count, CAST(COALESCE(SUM(len), 0) AS BIGINT) AS bytes \
     FROM blob_owners WHERE owner = $1 AND referenced = 0";

impl Store {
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
