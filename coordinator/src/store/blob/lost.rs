//! Lost blobs, and the jobs, sources and programs that need them.
//!
//! A lost blob keeps its row. It counts as not uploaded, no job takes it as a result, and storing
//! the same bytes again repairs it.

use super::repair::lock;
use crate::store::job::blobs::right_after;
use crate::store::names::named;
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::deletions::Holder;
use shared::ids::{Digest, JobId, UnixMs, to_hex};

/// Everything that has a lost blob. `name` is empty for those that `id` names.
macro_rules! select_holders {
    ($what:literal, $tail:literal) => {
        concat!(
            "WITH x AS (SELECT sha256 FROM blobs WHERE lost = 1) SELECT ",
            $what,
            " FROM (SELECT x.sha256 AS sha256, 'job' AS kind, j.id AS id, '' AS name FROM x \
             CROSS JOIN job_blobs b CROSS JOIN jobs j WHERE b.sha256 = x.sha256 AND j.num = b.job \
             UNION ALL SELECT x.sha256, 'standing job', o.id, '' FROM x JOIN order_blobs k ON k.sha256 = x.sha256 \
             JOIN orders o ON o.num = k.order_num WHERE o.state <> 'ended' \
             UNION ALL SELECT x.sha256, 'source', s.owner_key, s.name FROM x CROSS JOIN source_chunks c \
             CROSS JOIN sources s WHERE c.sha256 = x.sha256 AND s.num = c.source \
             UNION ALL SELECT x.sha256, 'source', s.owner_key, s.name FROM x \
             JOIN source_versions v ON v.leaves_sha256 = x.sha256 JOIN sources s ON s.num = v.source \
             WHERE v.version >= s.first_kept \
             UNION ALL SELECT x.sha256, 'program', p.publisher_key, p.name || '@' || p.version FROM x \
             JOIN programs p ON x.sha256 IN (p.original_sha256, p.module_sha256, p.manifest_sha256) \
             WHERE p.refused IS NULL AND p.withdrawn IS NULL) h ",
            $tail
        )
    };
}
const HOLDERS: &str = select_holders!(
    "DISTINCT h.kind, h.id, h.name",
    "WHERE h.sha256 = $1 OR $2 = 1 ORDER BY h.kind DESC, h.name, h.id LIMIT 100"
);
const COUNT: &str = select_holders!("COUNT(DISTINCT h.sha256) AS total", "");
const RECORD: &str = "UPDATE blobs SET lost = 1 WHERE sha256 = $1 AND lost = 0 \
     AND (COALESCE(upload_id, sha256) = $2 OR $3 = 1)";
const IS_LOST: &str = "SELECT 1 AS yes FROM blobs WHERE sha256 = $1 AND lost = 1";
const PAGE: &str =
    "SELECT sha256 FROM blobs WHERE lost = 1 AND sha256 >= $1 ORDER BY sha256 LIMIT $2";
/// The other large blobs of the jobs and sources that have the blob `$1`.
const NEIGHBOURS: &str = "SELECT x.sha256 FROM blobs x WHERE x.upload_id IS NOT NULL AND x.lost = 0 AND x.sha256 IN \
     (SELECT o.sha256 FROM job_blobs b JOIN job_blobs o ON o.job = b.job WHERE b.sha256 = $1 AND o.sha256 >= $2 \
     UNION SELECT o.sha256 FROM source_chunks c JOIN source_chunks o ON o.source = c.source \
     WHERE c.sha256 = $1 AND o.sha256 >= $2) ORDER BY x.sha256 LIMIT 4096";
const LARGE: &str = "SELECT sha256 FROM blobs WHERE sums IS NOT NULL AND lost = 0 AND sha256 >= $1 \
     ORDER BY sha256 LIMIT 4096";
/// The empty body never has the right hash, so a read finds the blob damaged.
const ADD_CHUNK: &str = "INSERT INTO blobs (sha256, len, stored_at_ms, body) \
     SELECT sha256, MAX(len), $2, $3 FROM source_chunks WHERE sha256 = $1 GROUP BY sha256 \
     ON CONFLICT (sha256) DO NOTHING";
/// New losses that may wait for [`Store::find_further_losses`].
const MAX_NEW_LOSSES: usize = 4096;
/// A job needs all its blobs but the outputs (role 3), its module, and the leaf list of its parent.
const BLOCKED_JOBS: &str = named!(
    "WITH x AS (SELECT sha256 FROM blobs WHERE lost = 1) \
     SELECT j.id, x.sha256 FROM x CROSS JOIN jobs j WHERE j.state = 'running' AND ( \
     EXISTS (SELECT 1 FROM job_blobs b WHERE b.job = j.num AND b.sha256 = x.sha256 AND b.role <> {BlobRole::Output}) \
     OR EXISTS (SELECT 1 FROM jobs o WHERE o.id = j.parent AND o.leaves_sha256 = x.sha256) \
     OR EXISTS (SELECT 1 FROM programs p WHERE p.module_sha256 = x.sha256 \
     AND p.name || '@' || p.version = j.program)) LIMIT 100"
);

impl Store {
    pub async fn blob_is_lost(&self, sha256: Digest) -> Result<bool> {
        let query = sql!(IS_LOST, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// The first `limit` lost blobs after `after`, in byte order.
    pub async fn blobs_lost(&self, after: Option<Digest>, limit: u32) -> Result<Vec<Digest>> {
        let query = sql!(PAGE, after.map_or_default(right_after), limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Number of lost blobs that something has.
    pub(in crate::store) async fn lost_total(&self) -> Result<u64> {
        let row = sqlx::query(COUNT).fetch_one(&self.reader).await?;
        row.number("total")
    }

    /// The first 100 holders of this lost blob, or of any.
    pub async fn lost_holders(&self, of: Option<Digest>) -> Result<Vec<Holder>> {
        let query = sql!(HOLDERS, of.unwrap_or(Digest::NONE), of.is_none());
        let mut holders = Vec::new();
        for row in query.fetch_all(&self.reader).await? {
            let (kind, mut name) = (row.string("kind")?, row.string("name")?);
            if name.is_empty() {
                name = to_hex(&row.bytes("id")?);
            }
            holders.push(Holder {
                kind,
                name,
                used_as: Vec::new(),
            });
        }
        Ok(holders)
    }

    /// Some of the running jobs that cannot finish, each with a lost blob that it needs.
    pub async fn jobs_with_lost_inputs(&self) -> Result<Vec<(JobId, Digest)>> {
        let rows = sqlx::query(BLOCKED_JOBS).fetch_all(&self.reader).await?;
        let job = |row: &sqlx::any::AnyRow| Ok((row.id("id")?, row.digest("sha256")?));
        rows.iter().map(job).collect()
    }

    /// Reads all large blobs of the jobs and sources that a new loss has hit. Losses come in groups,
    /// and a job that is posted again must learn of all at once.
    pub async fn find_further_losses(&self) -> Result<()> {
        let next = || lock(&self.repairs.new_losses).pop_first();
        while let Some(lost) = next() {
            let mut from = Vec::new();
            loop {
                let rows = sql!(NEIGHBOURS, lost, from).fetch_all(&self.reader).await?;
                let Some(last) = rows.last() else { break };
                from = right_after(last.digest("sha256")?);
                for row in &rows {
                    let sha256 = row.digest("sha256")?;
                    // The read records a loss.
                    if self.blob_bytes(sha256, u64::MAX).await.is_err() {
                        lock(&self.repairs.new_losses).remove(&sha256);
                    }
                }
            }
        }
        Ok(())
    }

    /// Waits until the blob store turns out to be wiped, and then reads all large blobs. That
    /// repairs those that a storage node has, and records the others as lost.
    pub async fn read_all_after_wipe(&self) -> Result<()> {
        self.repairs.wiped.notified().await;
        tracing::error!("the blob store was wiped: all large blobs are looked for elsewhere");
        let mut from = Vec::new();
        loop {
            let rows = sql!(LARGE, from).fetch_all(&self.reader).await?;
            let Some(last) = rows.last() else {
                return Ok(());
            };
            from = right_after(last.digest("sha256")?);
            for row in &rows {
                // A failed read records a loss, or leaves a suspect that is tried again.
                let _ = self.blob_bytes(row.digest("sha256")?, u64::MAX).await;
            }
        }
    }

    /// Records the loss of a source's chunk that a rebuilt database has never had.
    pub async fn record_lost_chunk(&self, sha256: Digest, now: UnixMs) -> Result<()> {
        let add = sql!(ADD_CHUNK, sha256, now, Vec::<u8>::new());
        add.execute(&self.writer).await?;
        self.record_loss(sha256, None).await.map(drop)
    }

    /// Records that a blob is lost, and logs whose it is. With a `version`, only if its bytes were
    /// not written again since. Returns whether this call has recorded it.
    pub(in crate::store) async fn record_loss(
        &self,
        sha256: Digest,
        version: Option<&[u8]>,
    ) -> Result<bool> {
        let record = sql!(
            RECORD,
            sha256,
            version.unwrap_or_default(),
            version.is_none()
        );
        if record.execute(&self.writer).await?.rows_affected() == 0 {
            return Ok(false);
        }
        {
            let mut new_losses = lock(&self.repairs.new_losses);
            if new_losses.len() < MAX_NEW_LOSSES {
                new_losses.insert(sha256);
            }
        }
        let holders = self.lost_holders(Some(sha256)).await?.into_iter();
        let affected: Vec<String> = holders
            .map(|Holder { kind, name, .. }| format!("{kind} {name}"))
            .collect();
        tracing::error!(
            %sha256,
            affected = affected.join(", "),
            "a blob is lost: no intact copy was found here or at a storage node"
        );
        Ok(true)
    }
}
