//! Records new jobs with the blobs that they use: a small job in one transaction, a large one in
//! several.

use super::blobs::{self, BlobRole, BlobUse};
use super::{JobRecord, NewJob, begin};
use crate::store::column::text;
use crate::store::{INLINE_BYTES, Lease, Result, Store, StoreError, Tx, blob, event};
use server::query::{Columns as _, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::{JobState, TaskCounts};
use shared::ids::{Digest, SubmitterKey, UnixMs};
use shared::job::{read_job, standing_job_of};
use std::collections::BTreeMap;

/// A job is hidden in state `receiving` while its blobs are listed. After a crash it stays there.
/// The same submission then continues, and renews the job's age for garbage collection.
const ADD: &str = "INSERT INTO jobs (id, submitter_key, signed, title, program, state, task_count, leaves_sha256, \
     parent, source, created_at_ms, deadline_ms, lasts_ms, computation, order_id, priority, policy_module, \
     policy_manifest, accepted, stored, failed, votes, dissent, last_seq, blobs_deleted) \
     VALUES ($1, $2, $3, $4, $5, 'receiving', $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, \
     0, 0, 0, 0, 0, 0, 0) ON CONFLICT (id) DO UPDATE SET created_at_ms = excluded.created_at_ms \
     WHERE jobs.state = 'receiving' RETURNING num";
const RECEIVED: &str = "UPDATE jobs SET state = 'uploading', last_seq = last_seq + 1 \
     WHERE num = $1 AND state = 'receiving' RETURNING last_seq";
/// Blobs listed in one transaction. A job may have a million, and commits of certificates must not
/// wait for all of them.
const BLOBS_AT_ONCE: usize = 8192;
/// Blobs of a job that is recorded in one transaction.
const SMALL_JOB_BLOBS: usize = 2048;

/// Result of [`Store::job_add`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JobAdded {
    New,
    /// The job was recorded before.
    Existing(Box<JobRecord>),
}

/// Blobs that come in the same request as a job.
#[derive(Debug, Clone, Copy)]
pub struct Enclosed<'a> {
    /// The job's own leaf list; empty if it has none.
    pub leaves: &'a [u8],
    /// Uploads of the submitter by their hashes, each of at most [`INLINE_BYTES`].
    pub uploads: &'a BTreeMap<Digest, &'a [u8]>,
}

impl Store {
    /// Records a posted job with the blobs that it uses and those that it came with. A small job
    /// takes one transaction, which includes [`Store::job_begin`] if no input is missing and the
    /// job reads no shared data.
    ///
    /// Returns whether that has happened. If not, call [`Store::job_has_all_inputs`] next.
    pub async fn job_post(
        &self,
        lease: &Lease,
        job: &NewJob,
        blobs: &[BlobUse],
        enclosed: Enclosed<'_>,
        trusted_now: UnixMs,
    ) -> Result<bool> {
        if blobs.len() > SMALL_JOB_BLOBS || enclosed.leaves.len() > INLINE_BYTES {
            let owner = job.submitter_key;
            let now = job.created_at_ms;
            if !enclosed.leaves.is_empty() {
                self.blob_put(enclosed.leaves, now).await?;
            }
            if !enclosed.uploads.is_empty() {
                self.blobs_upload(owner, enclosed.uploads, now).await?;
            }
            self.job_add(job, blobs).await?;
            return Ok(false);
        }

        self.note_features(job).await?;
        let _turn = self.write_turns.take(job.submitter_key).await;
        loop {
            let mut tx = self.tx("job_post").await?;
            lease.check(&mut tx).await?;
            match post_small(&mut tx, job, blobs, enclosed, trusted_now).await {
                Ok(has_begun) => return self.commit_queued(tx).await.map(|()| has_begun),
                Err(error) if error.is_deadlock() => tracing::debug!(%error, "again"),
                Err(error) => return Err(error),
            }
        }
    }

    /// Records a job in state `uploading` with the blobs that it uses. Call
    /// [`Store::job_has_all_inputs`] next.
    pub async fn job_add(&self, job: &NewJob, blobs: &[BlobUse]) -> Result<JobAdded> {
        self.note_features(job).await?;
        let mut tx = self.tx("job_add").await?;
        let num = insert(&mut tx, job).await?;
        tx.commit().await?;

        if let Some(num) = num {
            for (role, digests) in by_role(blobs) {
                for chunk in digests.chunks(BLOBS_AT_ONCE) {
                    self.add_blobs(num, job.submitter_key, role, chunk).await?;
                }
            }
            let mut tx = self.tx("job_show").await?;
            if show(&mut tx, num, job).await? {
                tx.commit().await?;
                return Ok(JobAdded::New);
            }
        }

        let existing = self.job_get(job.id).await?;
        let existing = existing.ok_or(StoreError::Corrupt("jobs.state"))?;
        Ok(JobAdded::Existing(Box::new(existing)))
    }

    /// Adds blobs that all tasks can read, for a job that was recorded without its file list.
    pub(crate) async fn job_add_common(&self, job: &JobRecord, blobs: &[Digest]) -> Result<()> {
        self.add_blobs(job.num, job.job.submitter_key, BlobRole::Common, blobs)
            .await
    }

    async fn note_features(&self, job: &NewJob) -> Result<()> {
        // The caller has checked the signed job. Some tests have none.
        if let Ok(signed) = read_job(&job.signed) {
            self.note_files_feature(&signed).await?;
            self.note_policies_feature(&signed).await?;
        }
        Ok(())
    }

    /// Lists blobs, and tries again after a deadlock: PostgreSQL aborts one of two transactions if
    /// jobs of one key list the same blobs at the same time.
    async fn add_blobs(
        &self,
        num: i64,
        submitter: SubmitterKey,
        role: BlobRole,
        digests: &[Digest],
    ) -> Result<()> {
        let _turn = self.write_turns.take(submitter).await;
        loop {
            let mut tx = self.tx("job_add_blobs").await?;
            match blobs::add(&mut tx, num, submitter, role, digests).await {
                Ok(()) => return tx.commit().await,
                Err(error) if error.is_deadlock() => tracing::debug!(%error, "again"),
                Err(error) => return Err(error),
            }
        }
    }
}

/// See [`Store::job_post`].
async fn post_small(
    tx: &mut Tx,
    job: &NewJob,
    blobs: &[BlobUse],
    enclosed: Enclosed<'_>,
    trusted_now: UnixMs,
) -> Result<bool> {
    let owner = job.submitter_key;
    let now = job.created_at_ms;
    if !enclosed.leaves.is_empty() {
        let list = (Digest::of(enclosed.leaves), enclosed.leaves);
        blob::put_inline(tx, &[list], now).await?;
    }
    blob::put_uploads(tx, owner, enclosed.uploads, now).await?;

    let Some(num) = insert(tx, job).await? else {
        return Ok(false);
    };
    for (role, digests) in by_role(blobs) {
        blobs::add(tx, num, owner, role, &digests).await?;
    }
    show(tx, num, job).await?;

    if job.source.is_some() || blobs::wait_for_missing(tx, job.id).await? {
        return Ok(false);
    }
    Ok(begin(tx, job.id, trusted_now).await?.is_some())
}

/// Inserts a hidden job and returns its number. `None` if the job is visible already.
async fn insert(tx: &mut Tx, job: &NewJob) -> Result<Option<i64>> {
    let signed = read_job(&job.signed).ok();
    let policy = signed.as_ref().and_then(|job| job.policy.program());
    let policy_module = policy.map(|policy| policy.module_sha256);
    let policy_manifest = policy.map(|policy| policy.manifest_sha256);
    let computation = signed.and_then(|job| job.computation());

    let add = sql!(
        ADD,
        job.id,
        job.submitter_key,
        job.signed,
        text(&job.title),
        text(&job.program),
        job.task_count,
        job.leaves_sha256,
        job.parent,
        job.source,
        job.created_at_ms,
        job.deadline_ms,
        job.lasts_ms,
        computation,
        standing_job_of(&job.signed),
        job.priority.as_str(),
        policy_module,
        policy_manifest
    );
    let row = add.fetch_optional(tx.conn()).await?;
    row.map(|row| row.signed("num")).transpose()
}

/// The distinct blobs of each role, in the order in which to list them. A blob keeps its first
/// role. As `Common` it is shown to those who get the files.
fn by_role(blobs: &[BlobUse]) -> [(BlobRole, Vec<Digest>); 5] {
    use BlobRole::{Common, Input, Leaves, OfSource, Output};
    [Common, Input, Leaves, Output, OfSource].map(|role| {
        let of_role = blobs.iter().filter(|one| one.role == role);
        let mut digests: Vec<Digest> = of_role.map(|one| one.sha256).collect();
        digests.sort_unstable();
        digests.dedup();
        (role, digests)
    })
}

/// Makes a job visible. Returns `false` if another submission of the same job did so first.
async fn show(tx: &mut Tx, num: i64, job: &NewJob) -> Result<bool> {
    let Some(row) = sql!(RECEIVED, num).fetch_optional(tx.conn()).await? else {
        return Ok(false);
    };

    let state = JobEvent::JobState {
        state: JobState::Uploading,
        tasks: TaskCounts {
            waiting: job.task_count,
            ..TaskCounts::default()
        },
        reason: None,
        program_withdrawn: None,
        program_newer: None,
    };
    let seq = row.number("last_seq")?;
    event::insert(tx, &[(num, seq, &state)], job.created_at_ms).await?;
    Ok(true)
}
