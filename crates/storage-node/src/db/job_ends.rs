//! The leader's notes on ends of jobs that the ledger does not record. The node only keeps them, for
//! a coordinator that has lost its database.

use super::Db;
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::JobId;

/// Notes in one answer.
const AT_ONCE: u32 = 1000;

const ADD: &str = "INSERT INTO job_ends (job, note) VALUES (?, ?) ON CONFLICT DO NOTHING";
const PAGE: &str = "SELECT note FROM job_ends WHERE job > ? ORDER BY job LIMIT ?";

impl Db {
    /// The first note on a job stays, because a rebuilt leader may know less than its predecessor.
    pub(crate) async fn keep_job_ends(&self, notes: &[(JobId, Vec<u8>)]) -> Result<()> {
        let mut tx = self.tx("keep_job_ends").await?;
        for (job, note) in notes {
            sql!(ADD, job, note.as_slice()).execute(tx.conn()).await?;
        }
        tx.commit().await
    }

    /// The next notes, in the order of their jobs' ids.
    pub(crate) async fn job_ends(&self, after: JobId) -> Result<Vec<Vec<u8>>> {
        let rows = sql!(PAGE, after, AT_ONCE).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.bytes("note")).collect()
    }
}
