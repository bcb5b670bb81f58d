//! Results that later jobs of the same submitter take (LEDGER.md section 2, Same): what is known
//! about a computation, and which tasks took what.
//!
//! A taken result is a row of `decisions` like any other, with the certificate of the earlier job.

pub(super) mod forgetting;
mod taking;

use super::column::{Columns as _, at, big, concat, with_digests};
use super::{Lease, Result, Store, StoreError};
use shared::api::jobs::ReuseView;
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};
use shared::job::NotReused;
use sqlx::any::AnyRow;
use std::collections::BTreeMap;

/// What is known about a computation for one input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeptResult {
    pub input_sha256: Digest,
    /// The job and its task that have the certificate.
    pub job: JobId,
    pub task: u32,
    /// Why it cannot be taken: `Failed`, `Void` or `OutputDeleted`.
    pub problem: Option<NotReused>,
}

/// Storage nodes keep an output for as long as the last job needs it that has taken it.
const RESULTS: &str = with_digests!(
    "SELECT r.input_sha256, r.task, r.problem, j.id AS job, \
     CASE WHEN h.blobs_deleted = 0 AND (h.ended_at_ms IS NULL OR h.ended_at_ms >= $4) \
     AND EXISTS (SELECT 1 FROM decisions d WHERE d.job = r.job AND d.task = r.task AND d.idx IS NOT NULL) \
     THEN 1 ELSE 0 END AS is_kept \
     FROM results r JOIN jobs j ON j.num = r.job JOIN jobs h ON h.num = r.holder \
     WHERE r.computation = $3 AND r.input_sha256 IN (SELECT d.sha256 FROM digests d)"
);
/// Reads one row of the index `results_input` for each input, however many jobs had that input.
const WITH_INPUTS: &str = with_digests!(
    "SELECT d.sha256 AS input_sha256, (SELECT j.id FROM jobs j WHERE j.num = \
     (SELECT r.job FROM results r WHERE r.submitter_key = $3 AND r.input_sha256 = d.sha256 \
     ORDER BY r.job DESC LIMIT 1)) AS job FROM digests d"
);
const SET_REUSE: &str = "UPDATE jobs SET reuse = $2 WHERE id = $1";
const LOST: &str = "SELECT l.task FROM lost l WHERE l.job = (SELECT num FROM jobs WHERE id = $1) \
     AND NOT EXISTS (SELECT 1 FROM decisions d WHERE d.job = l.job AND d.task = l.task) ORDER BY l.task";
const ANY: &str = "SELECT 1 AS yes FROM jobs WHERE computation IS NOT NULL AND idx IS NOT NULL \
     UNION ALL SELECT 1 AS yes FROM orders WHERE idx IS NOT NULL LIMIT 1";

impl Store {
    /// What is known about a computation for these inputs. Inputs that were never computed are left
    /// out. Results whose last holder ended before `kept_since` count as deleted, and so do those
    /// whose certificate is not on the ledger yet.
    pub async fn results_of(
        &self,
        computation: i64,
        inputs: &[Digest],
        kept_since: UnixMs,
    ) -> Result<Vec<KeptResult>> {
        if inputs.is_empty() {
            return Ok(Vec::new());
        }
        let query = sqlx::query(RESULTS)
            .bind(concat(inputs))
            .bind(big(inputs.len() as u64))
            .bind(computation)
            .bind(at(kept_since));
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(kept_result).collect()
    }

    /// For each of these inputs the newest job of the key that has computed it, whatever it
    /// computed. Jobs that do not share their results are not known here.
    pub async fn jobs_with_inputs(
        &self,
        key: SubmitterKey,
        inputs: &[Digest],
    ) -> Result<BTreeMap<Digest, JobId>> {
        if inputs.is_empty() {
            return Ok(BTreeMap::new());
        }
        let query = sqlx::query(WITH_INPUTS)
            .bind(concat(inputs))
            .bind(big(inputs.len() as u64))
            .bind(key.0.to_vec());
        let rows = query.fetch_all(&self.reader).await?;
        let mut jobs = BTreeMap::new();
        for row in &rows {
            if let Some(job) = row.array_or_null("job")? {
                jobs.insert(row.digest("input_sha256")?, JobId(job));
            }
        }
        Ok(jobs)
    }

    /// Records what [`Store::results_of`] led to, so that it is not looked up again.
    pub async fn job_set_reuse(&self, lease: &Lease, job: JobId, reuse: &ReuseView) -> Result<()> {
        let body = serde_json::to_string(reuse).expect("it has no map keys or floats");
        let mut tx = self.tx("job_set_reuse").await?;
        lease.check(&mut tx).await?;
        let set = sqlx::query(SET_REUSE).bind(&job.0[..]).bind(body);
        set.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Tasks whose taken result became void and that are undecided, ascending.
    pub async fn lost_tasks(&self, job: JobId) -> Result<Vec<u32>> {
        let query = sqlx::query(LOST).bind(&job.0[..]);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.number("task")).collect()
    }

    /// Whether the ledger has a job that shares results, or a standing job.
    pub async fn has_reuse(&self) -> Result<bool> {
        let any = sqlx::query(ANY).fetch_optional(&self.reader).await?;
        Ok(any.is_some())
    }
}

fn kept_result(row: &AnyRow) -> Result<KeptResult> {
    let is_kept = row.flag("is_kept")?;
    Ok(KeptResult {
        input_sha256: row.digest("input_sha256")?,
        job: row.job_id("job")?,
        task: row.number("task")?,
        problem: match row.signed_or_null("problem")? {
            None if is_kept => None,
            Some(1) => Some(NotReused::Failed),
            Some(2) => Some(NotReused::Void),
            None | Some(3) => Some(NotReused::OutputDeleted),
            Some(_) => return Err(StoreError::Corrupt("results.problem")),
        },
    })
}
