//! How the decided tasks of a job ended, without their certificates and outputs.

use crate::store::column::{Columns as _, big};
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store, StoreError};
use futures_util::TryStreamExt as _;
use shared::ids::{Digest, JobId};
use shared::vote::outcome::Status;
use sqlx::any::AnyRow;

/// How a task ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TaskEnd {
    pub task: u32,
    /// Number of the decision's event within the job.
    pub seq: u64,
    /// Status of the accepted outcome; `None` if there is no certificate.
    pub status: Option<Status>,
    /// The exit code, if that is the status.
    pub code: u32,
}

const AFTER: &str = "SELECT task, seq, kind, status, code, idx FROM decisions \
     WHERE job = $1 AND seq > $2 ORDER BY seq LIMIT $3";
/// The first condition lets SQLite use the index on failed tasks.
const EXIT_CODES: &str = "SELECT code, COUNT(*) AS tasks FROM decisions \
     WHERE job = $1 AND (kind = 1 OR status <> 0) AND kind = 0 AND status = 1 GROUP BY code";
const HAS_OUTPUT: &str = "SELECT 1 AS yes FROM decisions WHERE job = (SELECT num FROM jobs WHERE id = $1) \
     AND output_sha256 = $2 AND output_len > 65536 LIMIT 1";

impl Store {
    /// Stored decisions after number `seq`, in the order of their numbers. `job` is the job's
    /// `num`.
    ///
    /// The ledger stores decisions in this order, so the list ends before the first one that is
    /// not stored. The next call finds it.
    pub async fn task_ends(&self, job: i64, seq: u64, limit: u32) -> Result<Page<TaskEnd, u64>> {
        let query = sqlx::query(AFTER)
            .bind(job)
            .bind(big(seq))
            .bind(one_more(limit));
        let mut rows = query.fetch(&self.reader);
        let mut ends = Vec::new();
        while let Some(row) = rows.try_next().await? {
            if row.signed_or_null("idx")?.is_none() {
                break;
            }
            ends.push(end(&row)?);
        }
        Ok(Page::cut(ends, limit, |last: &TaskEnd| last.seq))
    }

    /// Exit codes other than 0, each with the number of tasks that ended with it. `job` is the
    /// job's `num`.
    pub async fn exit_codes(&self, job: i64) -> Result<Vec<(u32, u32)>> {
        let query = sqlx::query(EXIT_CODES).bind(job);
        let rows = query.fetch_all(&self.reader).await?;
        let codes = rows
            .iter()
            .map(|row| Ok((row.number("code")?, row.number("tasks")?)));
        codes.collect()
    }

    /// Whether a task of the job has this output, which is larger than
    /// [`crate::store::INLINE_BYTES`].
    pub async fn job_has_large_output(&self, job: JobId, sha256: Digest) -> Result<bool> {
        let query = sqlx::query(HAS_OUTPUT).bind(&job.0[..]).bind(&sha256.0[..]);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }
}

fn end(row: &AnyRow) -> Result<TaskEnd> {
    let status = Status::from_number(row.number("status")?);
    let status = status.ok_or(StoreError::Corrupt("decisions.status"))?;
    let failed = row.flag("kind")?;
    Ok(TaskEnd {
        task: row.number("task")?,
        seq: row.number("seq")?,
        status: (!failed).then_some(status),
        code: row.number("code")?,
    })
}
