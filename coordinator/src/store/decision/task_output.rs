//! Outputs of a job in the order in which its tasks were decided, for a picture that grows.

use crate::store::column::{Columns as _, big};
use crate::store::{Result, Store};
use futures_util::TryStreamExt as _;
use shared::ids::Digest;

/// The output of a decided task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskOutput {
    /// Number of the decision's event within the job.
    pub seq: u64,
    /// Length in bytes.
    pub len: u64,
    pub sha256: Digest,
    /// The bytes if they are few and still kept. Larger outputs are blobs.
    pub bytes: Option<Vec<u8>>,
}

const AFTER: &str = "SELECT seq, idx, output_len, output_sha256, output FROM decisions \
     WHERE job = $1 AND seq > $2 ORDER BY seq LIMIT 1000";

impl Store {
    /// Outputs of stored decisions after number `seq`, in the order of their numbers. `job` is the
    /// job's `num`. The list ends with the output that reaches `room` bytes, and after 1,000.
    ///
    /// As in [`Store::task_ends`], it ends before the first decision that is not stored.
    pub async fn task_outputs(&self, job: i64, seq: u64, room: u64) -> Result<Vec<TaskOutput>> {
        let query = sqlx::query(AFTER).bind(job).bind(big(seq));
        let mut rows = query.fetch(&self.reader);
        let mut outputs = Vec::new();
        let mut total = 0_u64;
        while total < room {
            let Some(row) = rows.try_next().await? else {
                break;
            };
            if row.signed_or_null("idx")?.is_none() {
                break;
            }
            let len = row.number("output_len")?;
            total = total.saturating_add(len);
            outputs.push(TaskOutput {
                seq: row.number("seq")?,
                len,
                sha256: row.digest("output_sha256")?,
                bytes: row.bytes_or_null("output")?,
            });
        }
        Ok(outputs)
    }
}
