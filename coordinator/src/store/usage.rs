//! What keys use, their own limits, and the copies that uploads will still cause.

use super::column::{concat, with_digests};
use super::names::named;
use super::page::{Page, one_more};
use super::{Result, Store};
use server::query::{Columns as _, big, bind, sql};
use shared::api::quotas::{Limit, Quota, SetQuota, Used};
use shared::ids::{DAY_MS, Digest, SubmitterKey, UnixMs};
use std::collections::BTreeSet;

/// A chunk of a source counts as an upload until an hour after it is published, and so does the
/// original of a module. The list of a job has 40 bytes for each task, and an Admission has 208.
/// A script counts by its manifest, because its module is that of a built-in program.
/// Reports do not count: strangers could use up the quota of an open study's owner.
const STORED: &str = "SELECT CAST((SELECT COALESCE(SUM(len), 0) FROM blob_owners WHERE owner = $1) \
     + (SELECT COALESCE(SUM(c.len), 0) FROM sources s JOIN source_chunks c ON c.source = s.num \
     WHERE s.owner_key = $1 AND c.version > 0 \
     AND NOT EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = $1 AND o.sha256 = c.sha256)) \
     + (SELECT COALESCE(SUM(output_bytes + CASE WHEN leaves_sha256 IS NOT NULL AND source IS NULL \
     THEN 40 * task_count ELSE 0 END), 0) FROM jobs WHERE submitter_key = $1 AND blobs_deleted = 0) \
     + (SELECT COALESCE(SUM(b.len), 0) FROM blobs b WHERE b.sha256 IN (SELECT module_sha256 FROM programs \
     WHERE publisher_key = $1 AND kind <> 'script' \
     UNION SELECT original_sha256 FROM programs WHERE publisher_key = $1 AND kind <> 'script') \
     AND NOT EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = $1 AND o.sha256 = b.sha256)) \
     + (SELECT COALESCE(SUM(LENGTH(manifest)), 0) FROM programs WHERE publisher_key = $1 AND kind = 'script') \
     + (SELECT COALESCE(SUM(LENGTH(entry) + 208 * admitted), 0) FROM studies WHERE owner_key = $1) \
     + (SELECT COALESCE(SUM(LENGTH(q.entry) + COALESCE(LENGTH(a.share), 2 * LENGTH(t.leader), 0)), 0) \
     FROM questions q LEFT JOIN aggregates a ON a.question = q.num LEFT JOIN total_shares t ON t.question = q.num \
     WHERE q.collector_key = $1) \
     AS BIGINT) AS bytes";
const OF_JOBS: &str = "SELECT CAST(COALESCE(SUM(CASE WHEN state IN ('uploading', 'recording', 'running') \
     THEN task_count - accepted - failed ELSE 0 END), 0) AS BIGINT) AS tasks, \
     CAST(COALESCE(SUM(CASE WHEN fuel_day = $2 THEN kilofuel ELSE 0 END), 0) AS BIGINT) AS kilofuel \
     FROM jobs WHERE submitter_key = $1";
const OWNED: &str = with_digests!(
    "SELECT d.sha256 FROM digests d WHERE EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = $3 AND o.sha256 = d.sha256) \
     OR EXISTS (SELECT 1 FROM source_chunks c JOIN sources s ON s.num = c.source \
     WHERE c.sha256 = d.sha256 AND c.version > 0 AND s.owner_key = $3)"
);
/// Uploads that storage nodes get once their job or version is complete.
const UNCOPIED: &str = named!(
    "SELECT CAST(COALESCE(SUM(CASE WHEN u.len > 65536 THEN u.len ELSE 0 END), 0) AS BIGINT) AS large, \
     CAST(COALESCE(SUM(CASE WHEN u.len > 65536 THEN 0 ELSE u.len END), 0) AS BIGINT) AS small FROM ( \
     SELECT sha256, len FROM blob_owners WHERE referenced = {Reference::None} \
     UNION SELECT o.sha256, o.len FROM jobs j CROSS JOIN job_blobs b CROSS JOIN blob_owners o \
     WHERE j.state IN ('uploading', 'recording') AND b.job = j.num AND o.owner = j.submitter_key \
     AND o.sha256 = b.sha256 \
     UNION SELECT o.sha256, o.len FROM blob_owners o WHERE o.referenced = {Reference::Source} \
     AND EXISTS (SELECT 1 FROM source_chunks c WHERE c.sha256 = o.sha256 AND c.waiting = 1)) u"
);
const QUOTA: &str =
    "SELECT stored_bytes, waiting_tasks, fuel_per_day FROM quotas WHERE submitter_key = $1";
/// -2 leaves a limit as it is.
const SET_QUOTA: &str = "UPDATE quotas SET stored_bytes = CASE WHEN $2 = -2 THEN stored_bytes ELSE $2 END, \
     waiting_tasks = CASE WHEN $3 = -2 THEN waiting_tasks ELSE $3 END, \
     fuel_per_day = CASE WHEN $4 = -2 THEN fuel_per_day ELSE $4 END WHERE submitter_key = $1";
const ADD_QUOTA: &str =
    "INSERT INTO quotas (submitter_key) VALUES ($1) ON CONFLICT (submitter_key) DO NOTHING";
const RUNNING: &str = "SELECT DISTINCT submitter_key FROM jobs WHERE state IN ('recording', 'running') \
     AND ($1 = 1 OR submitter_key IN (SELECT submitter_key FROM quotas))";
const KNOWN: &str = "SELECT submitter_key FROM (SELECT submitter_key FROM approved_keys \
     WHERE approved_at_ms > 0 OR note <> '' \
     UNION SELECT submitter_key FROM jobs UNION SELECT owner_key FROM sources UNION SELECT submitter_key FROM quotas \
     UNION SELECT owner_key FROM studies UNION SELECT collector_key FROM questions \
     UNION SELECT submitter_key FROM stolen_keys WHERE is_stolen = 1) k \
     WHERE submitter_key > $1 ORDER BY submitter_key LIMIT $2";
/// Digests in one statement.
const AT_ONCE: usize = 4096;

/// Bytes of blobs, apart by whether they go to a blob store or stay in a database.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct BlobBytes {
    pub large: u64,
    pub small: u64,
}

impl BlobBytes {
    pub fn of(lengths: impl IntoIterator<Item = u64>) -> Self {
        let mut all = Self::default();
        for len in lengths {
            let is_large = len > super::INLINE_BYTES as u64;
            let sum = if is_large {
                &mut all.large
            } else {
                &mut all.small
            };
            *sum = sum.saturating_add(len);
        }
        all
    }

    pub const fn total(self) -> u64 {
        self.large.saturating_add(self.small)
    }
}

impl Store {
    /// Bytes of the uploads, sources, programs, outputs and private sums of a key. This reads a row
    /// for each upload.
    pub async fn stored_bytes(&self, key: SubmitterKey) -> Result<u64> {
        let query = sql!(STORED, key);
        query.fetch_one(&self.reader).await?.number("bytes")
    }

    /// What the jobs of a key use. `stored_bytes` is left at 0.
    pub async fn used_by_jobs(&self, key: SubmitterKey, now: UnixMs) -> Result<Used> {
        let query = sql!(OF_JOBS, key, now.0 / DAY_MS);
        let row = query.fetch_one(&self.reader).await?;
        Ok(Used {
            stored_bytes: 0,
            waiting_tasks: row.number("tasks")?,
            fuel_today: row.number::<u64>("kilofuel")?.saturating_mul(1000),
        })
    }

    /// Those of these blobs that count for the key already.
    pub async fn blobs_owned(
        &self,
        key: SubmitterKey,
        blobs: &[Digest],
    ) -> Result<BTreeSet<Digest>> {
        let mut owned = BTreeSet::new();
        for blobs in blobs.chunks(AT_ONCE) {
            let query = sql!(OWNED, concat(blobs), blobs.len(), key);
            for row in query.fetch_all(&self.reader).await? {
                owned.insert(row.digest("sha256")?);
            }
        }
        Ok(owned)
    }

    /// Uploads that the storage nodes do not have yet.
    pub async fn uncopied_bytes(&self) -> Result<BlobBytes> {
        let row = sqlx::query(UNCOPIED).fetch_one(&self.reader).await?;
        Ok(BlobBytes {
            large: row.number("large")?,
            small: row.number("small")?,
        })
    }

    /// The own limits of a key, and those of `default` where it has none.
    pub async fn quota(&self, key: SubmitterKey, default: Quota) -> Result<Quota> {
        let query = sql!(QUOTA, key);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(default);
        };
        let limit = |name, default| {
            let own = row.signed_or_null(name);
            own.map(|own| own.map_or(default, |own| u64::try_from(own).ok()))
        };
        Ok(Quota {
            stored_bytes: limit("stored_bytes", default.stored_bytes)?,
            waiting_tasks: limit("waiting_tasks", default.waiting_tasks)?,
            fuel_per_day: limit("fuel_per_day", default.fuel_per_day)?,
        })
    }

    pub async fn set_quota(&self, key: SubmitterKey, change: &SetQuota) -> Result<()> {
        let mut set = sql!(SET_QUOTA, key);
        for limit in [
            change.stored_bytes,
            change.waiting_tasks,
            change.fuel_per_day,
        ] {
            set = bind!(
                set,
                match limit {
                    None => Some(-2),
                    Some(Limit::Default) => None,
                    Some(Limit::Unlimited) => Some(-1),
                    Some(Limit::AtMost(most)) => Some(big(most)),
                }
            );
        }
        let mut tx = self.tx("set_quota").await?;
        sql!(ADD_QUOTA, key).execute(tx.conn()).await?;
        set.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Keys with a job that runs or is about to: all, or only those with limits of their own.
    pub async fn keys_running(&self, all: bool) -> Result<Vec<SubmitterKey>> {
        let rows = sql!(RUNNING, all).fetch_all(&self.reader).await?;
        let keys = rows.iter().map(|row| row.id("submitter_key"));
        keys.collect()
    }

    /// Keys that are approved or stolen, or have a job, a source or a quota, in byte order.
    pub async fn known_keys(
        &self,
        after: Option<SubmitterKey>,
        limit: u32,
    ) -> Result<Page<SubmitterKey, SubmitterKey>> {
        let after = after.map_or_else(Vec::new, |key| key.0.to_vec());
        let query = sql!(KNOWN, after, one_more(limit));
        let rows = query.fetch_all(&self.reader).await?;
        let keys = rows.iter().map(|row| row.id("submitter_key"));
        Ok(Page::cut(keys.collect::<Result<_>>()?, limit, |last| *last))
    }
}
