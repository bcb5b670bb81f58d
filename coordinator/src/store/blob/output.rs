//! Stores the outputs of tasks as blobs, so that the deletion of their job finds them.
//!
//! An output is stored before its task is decided, and the decision may never be committed. So the
//! job refers to the blob before it is written, and nothing is written once the job has stopped.

use crate::store::names::named;
use crate::store::{Result, Store};
use server::query::sql;
use shared::ids::{Digest, JobId, UnixMs};
use tokio::sync::RwLockReadGuard;

/// The UPDATE makes an existing row count as affected. A finished job still takes outputs, because
/// the referee may contradict a certificate and reopen it.
const REFER: &str = named!(
    "INSERT INTO job_blobs (job, sha256, role) SELECT num, $2, {BlobRole::Output} FROM jobs \
     WHERE id = $1 AND state IN ('running', 'closing', 'complete') AND blobs_deleted = 0 \
     ON CONFLICT (job, sha256) DO UPDATE SET role = job_blobs.role"
);

impl Store {
    /// Stores an output that is in memory, unless its job has stopped.
    pub async fn output_put(&self, job: JobId, output: &[u8], now: UnixMs) -> Result<()> {
        if let Some(_writing) = self.begin_output(&[job], Digest::of(output)).await? {
            self.blob_put(output, now).await?;
        }
        Ok(())
    }

    /// Waits for the outputs that are being written. Jobs that had stopped before this call get no
    /// further ones.
    pub async fn wait_for_outputs(&self) {
        drop(self.output_writes.write().await);
    }

    /// Makes those of `jobs` that have not stopped refer to an output. Returns a guard to hold while it is
    /// written, or `None` if all have stopped.
    ///
    /// Their submitters may then read the blob, so the caller must have checked its hash.
    pub(super) async fn begin_output(
        &self,
        jobs: &[JobId],
        sha256: Digest,
    ) -> Result<Option<RwLockReadGuard<'_, ()>>> {
        let writing = self.output_writes.read().await;
        let mut is_needed = false;
        for job in jobs {
            let refer = sql!(REFER, job, sha256);
            is_needed |= refer.execute(&self.writer).await?.rows_affected() > 0;
        }
        Ok(is_needed.then_some(writing))
    }
}
