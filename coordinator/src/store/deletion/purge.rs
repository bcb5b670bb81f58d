//! Deletes the coordinator's own copy of data. Every step can be repeated after a kill: the blobs
//! are listed before the rows that name them are deleted.

use super::DeletionRecord;
use crate::store::blob::needs::is_unneeded;
use crate::store::blob::upload::RETIRE;
use crate::store::column::{concat, with_digests};
use crate::store::names::named;
use crate::store::source::forgetting::{abandon, release};
use crate::store::{Result, Store, Tx};
use server::compaction;
use server::query::{Columns as _, Dialect, bind, sql};
use shared::api::deletions::Target;
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::job::read_job;
use sqlx::any::AnyRow;

/// Blobs in one transaction.
const AT_ONCE: u32 = 500;

/// With its reruns, its corrections, and the jobs for its single calls: their nonce, from byte 49,
/// begins with its id.
const JOB: &str = "WITH own AS (SELECT o.id FROM jobs j JOIN jobs o ON o.submitter_key = j.submitter_key \
     AND o.num >= j.num WHERE j.id = $1 AND (o.num = j.num OR substr(o.signed, 49, 12) = substr(j.id, 1, 12) \
     OR o.id IN (SELECT job_id FROM corrections WHERE original_id = $1))) \
     SELECT j.id FROM own CROSS JOIN jobs j WHERE (j.id = own.id OR j.parent = own.id) \
     AND j.deleted_at_ms IS NULL AND j.state <> 'receiving' GROUP BY j.id ORDER BY MIN(j.num)";
const JOBS_OF: &str = "SELECT id FROM jobs WHERE submitter_key = $1 AND deleted_at_ms IS NULL AND state <> 'receiving'";
const SOURCE: &str = named!(
    "SELECT name FROM sources s WHERE name = $1 AND (deleted_version < version \
     OR EXISTS (SELECT 1 FROM source_versions v WHERE v.source = s.num AND v.state < {VersionState::Stored}))"
);
const SOURCES_OF: &str = named!(
    "SELECT name FROM sources s WHERE owner_key = $1 AND (deleted_version < version \
     OR EXISTS (SELECT 1 FROM source_versions v WHERE v.source = s.num AND v.state < {VersionState::Stored}))"
);
const HAS_MORE: &str = "SELECT 1 AS yes FROM blob_owners WHERE owner = $1 \
     UNION ALL SELECT 1 AS yes FROM projects WHERE owner_key = $1 AND title <> '' \
     UNION ALL SELECT 1 AS yes FROM posting_requests WHERE submitter_key = $1 \
     UNION ALL SELECT 1 AS yes FROM source_wishes WHERE reader_key = $1 \
     UNION ALL SELECT 1 AS yes FROM granted_requests WHERE reader_key = $1 \
     UNION ALL SELECT 1 AS yes FROM orders WHERE submitter_key = $1 AND (state <> 'ended' OR title <> '') LIMIT 1";
const SOURCE_OWNER: &str = "SELECT owner_key FROM sources WHERE name = $1";
const OPEN_READERS: &str = "SELECT j.id FROM sources s JOIN source_versions v ON v.source = s.num \
     JOIN jobs j ON j.source = v.id WHERE s.name = $1 AND j.state IN ('uploading', 'recording', 'running', 'closing')";

const LIST: &str = with_digests!(
    "INSERT INTO deleted_blobs (deletion, sha256) SELECT $3, d.sha256 FROM digests d WHERE 1 = 1 \
     ON CONFLICT (deletion, sha256) DO NOTHING"
);
/// Each reads a page of the blobs of the job `$1`, behind the position `$2`. A leaf list has only
/// hashes, and a source keeps its own chunks. A job that is not on the ledger may name anybody's.
/// The outputs (role 3) include those that no decision names.
const USED_BY_JOB: &str = named!(
    "SELECT b.sha256 FROM jobs j CROSS JOIN job_blobs b WHERE j.num = $1 AND b.job = $1 \
     AND b.sha256 > $2 AND b.role IN ({BlobRole::Input}, {BlobRole::Common}, {BlobRole::Output}) \
     AND (j.idx IS NOT NULL \
     OR EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = j.submitter_key AND o.sha256 = b.sha256)) \
     ORDER BY b.sha256 LIMIT 4096"
);
const OUTPUTS: &str = "SELECT task, output_sha256, output_len FROM decisions WHERE job = $1 AND task > $2 \
     ORDER BY task LIMIT 4096";
const VOID_OUTPUTS: &str = "SELECT output_sha256 AS sha256 FROM void_certificates WHERE job = $1 AND output_len > 0 \
     UNION SELECT d.output_sha256 AS sha256 FROM lost l JOIN void_certificates d ON d.job = l.of_job AND d.task = l.of_task \
     WHERE l.job = $1 AND d.output_len > 0";
const UPLOADS: &str =
    "SELECT sha256 FROM blob_owners WHERE owner = $1 AND sha256 > $2 ORDER BY sha256 LIMIT 4096";
const LISTS: &str = "SELECT DISTINCT v.leaves_sha256 AS sha256 FROM source_versions v \
     WHERE v.source = $1 AND v.leaves_sha256 IS NOT NULL AND v.idx IS NOT NULL";
/// A version that is not on the ledger may name anybody's chunks.
const WAITING_CHUNKS: &str = "SELECT c.sha256 FROM sources s CROSS JOIN source_chunks c WHERE s.num = $1 \
     AND c.source = $1 AND c.sha256 > $2 AND c.version = 0 \
     AND EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = s.owner_key AND o.sha256 = c.sha256) \
     ORDER BY c.sha256 LIMIT 4096";

/// The first one leaves the job and its reruns in the progress and credit of their project.
const FORGET_JOB: [&str; 5] = [
    "UPDATE jobs SET former_project = (SELECT project FROM job_faces WHERE job = $1) \
     WHERE (num = $1 OR parent = (SELECT id FROM jobs WHERE num = $1)) \
     AND EXISTS (SELECT 1 FROM job_faces WHERE job = $1 AND hidden = 0 AND project <> '')",
    "DELETE FROM job_faces WHERE job = $1",
    "DELETE FROM job_links WHERE job = $1",
    "DELETE FROM job_shared_inputs WHERE job = $1",
    "DELETE FROM lost WHERE job = $1",
];
const JOB_DELETED: &str = "UPDATE jobs SET title = '', deleted_at_ms = $2 WHERE num = $1";
const FORGET_TITLES: &str = "UPDATE orders SET title = '' WHERE submitter_key = $1";
const SOURCE_NUM: &str = "SELECT num FROM sources WHERE name = $1";
/// Fails if another version was published or queued since the source was taken down.
const IS_DOWN: &str = named!(
    "UPDATE sources SET version = version WHERE num = $1 AND first_kept > version \
     AND NOT EXISTS (SELECT 1 FROM source_versions v WHERE v.source = $1 AND v.state = {VersionState::Queued}) \
     RETURNING version"
);
const FORGET_READS: &str = named!(
    "DELETE FROM job_blobs WHERE (job, sha256) IN (SELECT b.job, b.sha256 FROM source_versions v \
     JOIN jobs j ON j.source = v.id JOIN job_blobs b ON b.job = j.num \
     WHERE v.source = $1 AND b.role = {BlobRole::OfSource} \
     AND j.ended_at_ms IS NOT NULL LIMIT 8192)"
);
const FORGET_REQUESTS: &str = "DELETE FROM source_wishes WHERE source = $1";
const FORGET_NOTES: [&str; 3] = [
    "DELETE FROM posting_requests WHERE submitter_key = $1",
    "DELETE FROM source_wishes WHERE reader_key = $1",
    "DELETE FROM granted_requests WHERE reader_key = $1",
];
const FORGET_GRANTED: &str = "DELETE FROM granted_requests WHERE source = $1";
const SOURCE_DELETED: &str = "UPDATE sources SET deleted_version = version WHERE num = $1";

const DISOWN: &str = with_digests!(
    "DELETE FROM blob_owners WHERE owner = $3 AND sha256 IN (SELECT d.sha256 FROM digests d) \
     AND NOT EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = blob_owners.sha256 AND j.submitter_key = $3) \
     AND NOT EXISTS (SELECT 1 FROM order_blobs k JOIN orders o ON o.num = k.order_num \
     WHERE k.sha256 = blob_owners.sha256 AND o.submitter_key = $3 AND o.state <> 'ended') \
     AND NOT EXISTS (SELECT 1 FROM source_chunks c JOIN sources s ON s.num = c.source \
     WHERE c.sha256 = blob_owners.sha256 AND c.waiting = 1 AND s.owner_key = $3)"
);
/// SQLite has only one writer, and so needs no locks.
const PRESENT: &str =
    with_digests!("SELECT sha256 FROM blobs WHERE sha256 IN (SELECT d.sha256 FROM digests d)");
/// An upload of the same bytes locks the row too. So the next statement sees its owner, or the
/// upload stores the blob anew. Rows are locked after they are sorted ("The Locking Clause" in
/// PostgreSQL's page on SELECT), so in the same order as by uploads.
const LOCK: &str = with_digests!(
    "SELECT sha256 FROM blobs WHERE sha256 IN (SELECT d.sha256 FROM digests d) \
     ORDER BY sha256 FOR UPDATE OF blobs"
);
/// As in garbage collection, but a job or version of another key than `$3` holds nothing by only
/// naming it: that key must upload it anyway.
const DELETE_BLOBS: &str = named!(with_digests!(
    "DELETE FROM blobs WHERE sha256 IN (SELECT d.sha256 FROM digests d) AND ",
    is_unneeded!(
        " AND (u.role NOT IN ({BlobRole::UPLOADED}) OR EXISTS (SELECT 1 FROM jobs j WHERE j.num = u.job \
         AND (j.idx IS NOT NULL OR j.state IN ('recording', 'running', 'closing') OR j.submitter_key = $3)))",
        " AND (c.version > 0 OR EXISTS (SELECT 1 FROM sources s WHERE s.num = c.source AND s.owner_key = $3) \
         OR EXISTS (SELECT 1 FROM source_versions v WHERE v.source = c.source AND v.state = {VersionState::Queued}))"
    ),
    " RETURNING upload_id"
));
const MARK_KEPT: &str = with_digests!(
    "UPDATE deleted_blobs SET kept = CASE WHEN EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = deleted_blobs.sha256) \
     OR EXISTS (SELECT 1 FROM decisions e WHERE e.output_sha256 = deleted_blobs.sha256 AND e.output IS NOT NULL) \
     THEN 1 ELSE 0 END WHERE deletion = $3 AND sha256 IN (SELECT d.sha256 FROM digests d)"
);
const STORED: &str = with_digests!(
    "SELECT d.sha256 FROM digests d WHERE EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = d.sha256) \
     OR EXISTS (SELECT 1 FROM decisions e WHERE e.output_sha256 = d.sha256 AND e.output IS NOT NULL)"
);
const PURGED: &str = "UPDATE deletions SET log_size = $2 WHERE num = $1 AND asked_at_ms = $3";

/// What a deletion has still to delete.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Scope {
    pub jobs: Vec<JobId>,
    pub sources: Vec<String>,
    /// Whether the key of [`Target::Key`] has uploads, standing jobs or private sums.
    pub has_more: bool,
}

impl Scope {
    pub const fn is_empty(&self) -> bool {
        self.jobs.is_empty() && self.sources.is_empty() && !self.has_more
    }
}

impl Store {
    pub async fn deletion_scope(&self, target: &Target) -> Result<Scope> {
        let jobs = async |sql: &'static str, id: &[u8]| {
            let rows = sql!(sql, id).fetch_all(&self.reader).await?;
            rows.iter().map(|row| row.id("id")).collect::<Result<_>>()
        };
        let names = |rows: Vec<AnyRow>| -> Result<_> {
            rows.iter().map(|row| row.string("name")).collect()
        };
        let mut scope = Scope::default();
        match target {
            Target::Job(id) => scope.jobs = jobs(JOB, &id.0).await?,
            Target::Source(name) => {
                let query = sql!(SOURCE, name);
                scope.sources = names(query.fetch_all(&self.reader).await?)?;
            }
            Target::Key(key) => {
                scope.jobs = jobs(JOBS_OF, &key.0).await?;
                let query = sql!(SOURCES_OF, key);
                scope.sources = names(query.fetch_all(&self.reader).await?)?;
                let more = sql!(HAS_MORE, key);
                scope.has_more = more.fetch_optional(&self.reader).await?.is_some()
                    || self.has_sums_to_delete(*key).await?;
            }
        }
        Ok(scope)
    }

    /// The key to which a name belongs, also while its first version waits.
    pub async fn source_owner(&self, name: &str) -> Result<Option<SubmitterKey>> {
        let query = sql!(SOURCE_OWNER, name);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| row.id("owner_key")).transpose()
    }

    /// Jobs over any version of a source that have not ended.
    pub async fn open_jobs_over(&self, name: &str) -> Result<Vec<JobId>> {
        let rows = sql!(OPEN_READERS, name).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.id("id")).collect()
    }

    /// Lists the blobs of a job that has ended, and forgets its rows that have the user's data.
    pub async fn purge_job(&self, deletion: i64, id: JobId, now: UnixMs) -> Result<()> {
        let Some(record) = self.job_get(id).await? else {
            return Ok(());
        };
        let job = record.num;
        let page = |after: Vec<u8>| sql!(USED_BY_JOB, job, after);
        self.list_pages(deletion, page).await?;
        let mut after = -1_i64;
        loop {
            let rows = sql!(OUTPUTS, job, after).fetch_all(&self.reader).await?;
            let Some(last) = rows.last() else { break };
            after = last.signed("task")?;
            let mut outputs = Vec::new();
            for row in &rows {
                if row.flag("output_len")? {
                    outputs.push(row.digest("output_sha256")?);
                }
            }
            self.list(deletion, &outputs).await?;
        }
        let void = sql!(VOID_OUTPUTS, job).fetch_all(&self.reader);
        let mut others = digests(&void.await?)?;
        // Storage nodes may have the file after it has expired here.
        let common = read_job(&record.job.signed).map(|job| job.common_sha256);
        others.extend(
            common
                .ok()
                .filter(|common| !common.is_none() && record.index.is_some()),
        );
        self.list(deletion, &others).await?;
        self.forget_blobs_of(job).await?;
        for sql in FORGET_JOB {
            self.change_audience(sql!(sql, job)).await?;
        }
        sql!(JOB_DELETED, job, now).execute(&self.writer).await?;
        Ok(())
    }

    /// Lists the chunks of all versions of a source that is taken down, and makes jobs that have
    /// ended let go of them. Returns `false` if it is not down.
    pub async fn purge_source(&self, deletion: i64, name: &str) -> Result<bool> {
        let row = sql!(SOURCE_NUM, name);
        let Some(row) = row.fetch_optional(&self.reader).await? else {
            return Ok(true);
        };
        let source = row.signed("num")?;
        let lists = sql!(LISTS, source).fetch_all(&self.reader);
        for list in digests(&lists.await?)? {
            let list = match self.blob_bytes(list, u64::MAX).await {
                Err(crate::store::StoreError::BlobLost(_)) => Vec::new(),
                read => read?.unwrap_or_default(),
            };
            let chunks = decode_chunk_list(&list).unwrap_or_default();
            let chunks: Vec<Digest> = chunks.iter().filter_map(Leaf::input_sha256).collect();
            self.list(deletion, &chunks).await?;
        }
        let page = |after: Vec<u8>| sql!(WAITING_CHUNKS, source, after);
        self.list_pages(deletion, page).await?;
        self.repeat(|| sql!(FORGET_READS, source), 8192).await?;
        let mut tx = self.tx("purge_source").await?;
        let is_down = sql!(IS_DOWN, source);
        if is_down.fetch_optional(tx.conn()).await?.is_none() {
            return Ok(false);
        }
        abandon(&mut tx, source).await?;
        for sql in [FORGET_REQUESTS, FORGET_GRANTED, SOURCE_DELETED] {
            sql!(sql, source).execute(tx.conn()).await?;
        }
        release(&mut tx, source).await?;
        tx.commit().await?;
        Ok(true)
    }

    /// Lists all uploads of a key. Forgets the titles of its standing jobs, its requests and its
    /// private sums.
    pub async fn purge_key(&self, deletion: i64, key: SubmitterKey) -> Result<()> {
        let page = |after: Vec<u8>| sql!(UPLOADS, key, after);
        self.list_pages(deletion, page).await?;
        for sql in [FORGET_TITLES].into_iter().chain(FORGET_NOTES) {
            sql!(sql, key).execute(&self.writer).await?;
        }
        self.projects_delete(key, None).await?;
        self.purge_sums(key).await
    }

    /// Deletes the listed blobs that nothing else needs, whatever their age. The storage nodes may
    /// then be asked.
    pub async fn purge_blobs(&self, deletion: &DeletionRecord) -> Result<()> {
        let mut after = None;
        loop {
            let blobs = self.deletion_blobs(deletion.num, after, AT_ONCE).await?;
            let Some(last) = blobs.last() else { break };
            after = Some(*last);
            let with_blobs = |sql| sql!(sql, concat(&blobs), blobs.len());
            let mut tx = self.tx("purge_blobs").await?;
            let disown = bind!(with_blobs(DISOWN), deletion.owner);
            disown.execute(tx.conn()).await?;

            let lock = match self.dialect {
                Dialect::Sqlite => PRESENT,
                Dialect::Postgres => LOCK,
            };
            let locked = digests(&with_blobs(lock).fetch_all(tx.conn()).await?)?;
            delete_unneeded(&mut tx, &locked, deletion.owner).await?;

            let kept = bind!(with_blobs(MARK_KEPT), deletion.num);
            kept.execute(tx.conn()).await?;
            tx.commit().await?;
        }
        let last = self.ledger_last_stored().await?;
        let purged = sql!(
            PURGED,
            deletion.num,
            last.map_or(0, |last| last.block.size),
            deletion.asked_at_ms
        );
        purged.execute(&self.writer).await?;
        Ok(())
    }

    /// Deletes the objects of deleted blobs, and what is left of them in the caches of own
    /// volunteers and in the database's files. Returns `false` if fragments may remain there.
    pub async fn erase_deleted(&self) -> Result<bool> {
        self.clean_volunteer_caches().await?;
        self.delete_retired().await?;
        match self.sqlite_file() {
            Some(file) => Ok(compaction::erase_deleted(file).await?),
            None => Ok(false),
        }
    }

    /// Those of these blobs that are stored, also as outputs.
    pub async fn blobs_stored(&self, blobs: &[Digest]) -> Result<Vec<Digest>> {
        let mut stored = Vec::new();
        for blobs in blobs.chunks(4096) {
            let query = sql!(STORED, concat(blobs), blobs.len());
            let rows = query.fetch_all(&self.reader);
            stored.extend(digests(&rows.await?)?);
        }
        Ok(stored)
    }

    async fn list_pages(
        &self,
        deletion: i64,
        page: impl Fn(Vec<u8>) -> crate::store::gc::Query,
    ) -> Result<()> {
        let mut after = Vec::new();
        loop {
            let blobs = digests(&page(after).fetch_all(&self.reader).await?)?;
            let Some(last) = blobs.last() else {
                return Ok(());
            };
            after = last.0.to_vec();
            self.list(deletion, &blobs).await?;
        }
    }

    async fn list(&self, deletion: i64, blobs: &[Digest]) -> Result<()> {
        for blobs in blobs.chunks(4096) {
            let list = sql!(LIST, concat(blobs), blobs.len(), deletion);
            list.execute(&self.writer).await?;
        }
        Ok(())
    }
}

async fn delete_unneeded(tx: &mut Tx, blobs: &[Digest], owner: SubmitterKey) -> Result<()> {
    if blobs.is_empty() {
        return Ok(());
    }
    let delete = sql!(DELETE_BLOBS, concat(blobs), blobs.len(), owner);
    for row in delete.fetch_all(tx.conn()).await? {
        if let Some(upload) = row.bytes_or_null("upload_id")? {
            sql!(RETIRE, upload).execute(tx.conn()).await?;
        }
    }
    Ok(())
}

fn digests(rows: &[AnyRow]) -> Result<Vec<Digest>> {
    rows.iter().map(|row| row.digest("sha256")).collect()
}
