//! Garbage collection of blobs, uploads, logs and nonces. Recorded jobs, decisions and programs are
//! never deleted.
//!
//! Every DELETE repeats its whole condition, so a row that is referenced meanwhile stays.

use super::blob::needs::is_unneeded;
use super::blob::upload::RETIRE;
use super::column::{concat, with_digests};
use super::names::named;
use super::{Result, Store, commit_answer};
use server::query::{Columns as _, Dialect, big, sql};
use shared::crypto::http_auth::NONCE_MEMORY_MS;
use shared::ids::{DAY_MS, Digest, UnixMs};

/// Age at which unreferenced blobs and unfinished uploads are deleted, in ms.
const UNREFERENCED_MS: u64 = 3600 * 1000;
/// Rows deleted in one transaction. Few, so that commits of certificates do not wait for long.
const AT_ONCE: i64 = 500;
/// References to blobs deleted in one transaction. They are small, and a job may have a million.
const BLOBS_AT_ONCE: i64 = 8192;

pub(super) type Query = sqlx::query::Query<'static, sqlx::Any, sqlx::any::AnyArguments>;

/// Numbers of what was deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GcReport {
    /// Jobs that ended long ago and whose blobs were deleted.
    pub jobs: u64,
    pub blobs: u64,
    /// Unfinished uploads.
    pub uploads: u64,
    /// Nonces of signed requests.
    pub nonces: u64,
}

const NONCES: &str = "DELETE FROM http_nonces WHERE (submitter_key, nonce) IN \
     (SELECT submitter_key, nonce FROM http_nonces WHERE used_at_ms < $1 LIMIT $2)";
const UPLOADS: &str = named!(
    "UPDATE uploads SET finished = {UploadState::Retired} WHERE finished = {UploadState::Unfinished} AND id IN \
     (SELECT id FROM uploads WHERE finished = {UploadState::Unfinished} AND started_at_ms < $1 LIMIT $2)"
);
const UNRECEIVED_BLOBS: &str = "DELETE FROM job_blobs \
     WHERE job IN (SELECT num FROM jobs WHERE state = 'receiving' AND created_at_ms < $1) \
     AND (job, sha256) IN (SELECT b.job, b.sha256 FROM jobs j JOIN job_blobs b ON b.job = j.num \
     WHERE j.state = 'receiving' AND j.created_at_ms < $1 LIMIT $2)";
const UNRECEIVED: &str = "DELETE FROM jobs WHERE state = 'receiving' AND num IN \
     (SELECT num FROM jobs WHERE state = 'receiving' AND created_at_ms < $1 LIMIT $2)";

/// The results of a job and of its subset jobs belong together: the job keeps its blobs as long as
/// they keep theirs. A correction keeps its blobs as long as the job that it completes.
const ENDED_JOBS: &str = "SELECT num FROM jobs j WHERE ended_at_ms < $1 AND kept_at_ms < $1 AND blobs_deleted = 0 \
     AND NOT EXISTS (SELECT 1 FROM jobs s WHERE s.parent = j.id AND s.blobs_deleted = 0 \
     AND (s.ended_at_ms IS NULL OR s.ended_at_ms >= $1)) \
     AND NOT EXISTS (SELECT 1 FROM corrections k CROSS JOIN jobs o WHERE k.job_id = COALESCE(j.parent, j.id) \
     AND o.id = k.original_id AND o.blobs_deleted = 0) ORDER BY num LIMIT $2";
const FORGET_OUTPUTS: &str = "UPDATE decisions SET output = NULL WHERE job = $1 AND output IS NOT NULL AND task IN \
     (SELECT task FROM decisions WHERE job = $1 AND output IS NOT NULL ORDER BY task LIMIT $2)";
const FORGET_VOID_OUTPUTS: &str = "UPDATE void_certificates SET output = NULL WHERE job = $1";
const FORGET_DISPUTES: &str = "DELETE FROM disputes WHERE job = $1";
const FORGET_LOGS: &str = "DELETE FROM task_logs WHERE job = $1 AND task IN \
     (SELECT task FROM task_logs WHERE job = $1 ORDER BY task LIMIT $2)";
const JOB_BLOBS: &str =
    "SELECT sha256 FROM job_blobs WHERE job = $1 AND sha256 > $2 ORDER BY sha256 LIMIT $3";
/// Blobs that another job of the same key uses stay referenced, and so do those of standing jobs.
const UNREFER: &str = named!(with_digests!(
    "UPDATE blob_owners SET referenced = {Reference::None} \
     WHERE owner = (SELECT submitter_key FROM jobs WHERE num = $3) AND sha256 IN (SELECT d.sha256 FROM digests d) \
     AND NOT EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = blob_owners.sha256 AND j.submitter_key = blob_owners.owner AND b.job <> $3) \
     AND NOT EXISTS (SELECT 1 FROM order_blobs k JOIN orders o ON o.num = k.order_num \
     WHERE k.sha256 = blob_owners.sha256 AND o.submitter_key = blob_owners.owner AND o.state <> 'ended')"
));
const FORGET_JOB_BLOBS: &str = with_digests!(
    "DELETE FROM job_blobs WHERE job = $3 AND sha256 IN (SELECT d.sha256 FROM digests d)"
);
const BLOBS_DELETED: &str = "UPDATE jobs SET blobs_deleted = 1 WHERE num = $1";

/// Uploads for a version of a source, which has them once it is published.
const DISOWN_PUBLISHED: &str = named!(
    "DELETE FROM blob_owners WHERE referenced = {Reference::Source} AND uploaded_at_ms < $1 \
     AND (owner, sha256) IN (SELECT o.owner, o.sha256 FROM blob_owners o \
     WHERE o.referenced = {Reference::Source} AND o.uploaded_at_ms < $1 \
     AND NOT EXISTS (SELECT 1 FROM source_chunks c WHERE c.sha256 = o.sha256 AND c.waiting = 1) LIMIT $2)"
);
const DISOWN: &str = named!(
    "DELETE FROM blob_owners WHERE referenced = {Reference::None} AND uploaded_at_ms < $1 \
     AND NOT EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = blob_owners.sha256 AND j.submitter_key = blob_owners.owner) \
     AND (owner, sha256) IN (SELECT o.owner, o.sha256 FROM blob_owners o \
     WHERE o.referenced = {Reference::None} AND o.uploaded_at_ms < $1 \
     AND NOT EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = o.sha256 AND j.submitter_key = o.owner) \
     AND NOT EXISTS (SELECT 1 FROM source_chunks c WHERE c.sha256 = o.sha256 AND c.waiting = 1) LIMIT $2)"
);
const OLD_BLOBS: &str = concat!(
    "SELECT sha256 FROM blobs WHERE sha256 > $1 AND stored_at_ms < $2 AND ",
    is_unneeded!(),
    " ORDER BY sha256 LIMIT $3"
);
const DELETE_BLOB: &str = concat!(
    "DELETE FROM blobs WHERE sha256 = $1 AND stored_at_ms < $2 AND ",
    is_unneeded!(),
    " RETURNING upload_id"
);
/// Age at which events of sources and requests to read them are deleted, in ms.
const EVENTS_MS: u64 = 30 * DAY_MS;
const SOURCE_EVENTS: &str = "DELETE FROM source_events WHERE at_ms < $1 AND num IN \
     (SELECT num FROM source_events WHERE at_ms < $1 LIMIT $2)";
const POSTING_REQUESTS: &str = "DELETE FROM posting_requests WHERE submitter_key IN \
     (SELECT submitter_key FROM posting_requests WHERE asked_at_ms < $1 LIMIT $2)";
const ACCESS_REQUESTS: &str = "DELETE FROM source_wishes WHERE asked_at_ms < $1 AND (source, reader_key) IN \
     (SELECT source, reader_key FROM source_wishes WHERE asked_at_ms < $1 LIMIT $2)";

impl Store {
    /// Deletes used nonces, unfinished uploads, unreferenced blobs, idle nodes, versions of sources
    /// that were never complete, and the blobs, outputs and logs of jobs that ended more than
    /// `keep_days` ago, unless a project or a correction needs them. No job takes results of these any
    /// longer.
    ///
    /// Call this at start and every few minutes. `now` must come from
    /// [`platform::clock::TrustedTime`]: with a clock that is ahead, too much would be deleted.
    /// After an error, the next call continues.
    pub async fn gc(&self, now: UnixMs, keep_days: u32) -> Result<GcReport> {
        self.forget_idle_nodes(now).await?;
        let ago = |ms: u64| UnixMs(now.0.saturating_sub(ms));
        let hour = ago(UNREFERENCED_MS);
        let used = ago(NONCE_MEMORY_MS);
        let nonces = self.delete_before(NONCES, used, AT_ONCE).await?;
        let uploads = self.delete_before(UPLOADS, hour, AT_ONCE).await?;
        self.delete_before(UNRECEIVED_BLOBS, hour, BLOBS_AT_ONCE)
            .await?;
        self.delete_before(UNRECEIVED, hour, AT_ONCE).await?;
        let kept = ago(DAY_MS.saturating_mul(u64::from(keep_days)));
        self.keep_needed_jobs(now).await?;
        let jobs = self.forget_blobs_of_jobs_ended_before(kept).await?;
        self.forget_results(now, keep_days).await?;
        for sql in super::sum::FORGET {
            self.delete_before(sql, kept, AT_ONCE).await?;
        }
        self.forget_waiting_sources(ago(DAY_MS)).await?;
        for sql in [SOURCE_EVENTS, ACCESS_REQUESTS, POSTING_REQUESTS] {
            self.delete_before(sql, ago(EVENTS_MS), AT_ONCE).await?;
        }
        for sql in [DISOWN_PUBLISHED, DISOWN] {
            self.delete_before(sql, hour, AT_ONCE).await?;
        }
        let blobs = self.delete_blobs_stored_before(hour).await?;
        if self.dialect == Dialect::Postgres {
            self.repeat(|| sqlx::query(commit_answer::FORGET), AT_ONCE)
                .await?;
        }
        self.delete_retired_if_owner().await?;
        Ok(GcReport {
            jobs,
            blobs,
            uploads,
            nonces,
        })
    }

    async fn delete_before(&self, sql: &'static str, time: UnixMs, at_once: i64) -> Result<u64> {
        let query = || sql!(sql, time, at_once);
        self.repeat(query, at_once).await
    }

    /// Repeats a statement until it changes fewer than `at_once` rows. Each run is a transaction.
    pub(super) async fn repeat(&self, query: impl Fn() -> Query, at_once: i64) -> Result<u64> {
        let mut all = 0;
        loop {
            let done = query().execute(&self.writer).await?.rows_affected();
            all += done;
            if big(done) < at_once {
                return Ok(all);
            }
        }
    }

    async fn forget_blobs_of_jobs_ended_before(&self, time: UnixMs) -> Result<u64> {
        let mut jobs = 0;
        loop {
            let ended = sql!(ENDED_JOBS, time, AT_ONCE);
            let ended = ended.fetch_all(&self.reader).await?;
            if ended.is_empty() {
                return Ok(jobs);
            }
            for row in ended {
                self.forget_blobs_of(row.signed("num")?).await?;
                jobs += 1;
            }
        }
    }

    pub(super) async fn forget_blobs_of(&self, job: i64) -> Result<()> {
        for sql in [FORGET_OUTPUTS, FORGET_LOGS] {
            self.repeat(|| sql!(sql, job, AT_ONCE), AT_ONCE).await?;
        }
        let mut after = Vec::new();
        loop {
            let page = sql!(JOB_BLOBS, job, after, AT_ONCE);
            let page = page.fetch_all(&self.reader).await?;
            let digests = page.iter().map(|row| row.digest("sha256"));
            let digests: Vec<Digest> = digests.collect::<Result<_>>()?;
            let Some(last) = digests.last() else { break };
            after = last.0.to_vec();
            let (all, count) = (concat(&digests), big(digests.len() as u64));
            let mut tx = self.tx("gc_job_blobs").await?;
            for sql in [UNREFER, FORGET_JOB_BLOBS] {
                sql!(sql, all, count, job).execute(tx.conn()).await?;
            }
            tx.commit().await?;
        }
        // `blobs_deleted` is set last, so that the next call continues with this job after a crash.
        let mut tx = self.tx("gc_job").await?;
        for sql in [FORGET_VOID_OUTPUTS, FORGET_DISPUTES, BLOBS_DELETED] {
            sql!(sql, job).execute(tx.conn()).await?;
        }
        tx.commit().await
    }

    async fn delete_blobs_stored_before(&self, time: UnixMs) -> Result<u64> {
        let mut deleted = 0;
        let mut after = Vec::new();
        loop {
            let query = sql!(OLD_BLOBS, after, time, AT_ONCE);
            let page = query.fetch_all(&self.reader).await?;
            let Some(last) = page.last() else {
                return Ok(deleted);
            };
            after = last.bytes("sha256")?;
            let mut tx = self.tx("gc_blobs").await?;
            for row in &page {
                let delete = sql!(DELETE_BLOB, row.bytes("sha256")?, time);
                let Some(gone) = delete.fetch_optional(tx.conn()).await? else {
                    continue;
                };
                deleted += 1;
                if let Some(upload) = gone.bytes_or_null("upload_id")? {
                    sql!(RETIRE, upload).execute(tx.conn()).await?;
                }
            }
            tx.commit().await?;
        }
    }
}
