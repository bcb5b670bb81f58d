//! Guests' stderr over a whole job.

use crate::store::column::Columns as _;
use crate::store::{Result, Store};
use shared::ids::JobId;

/// Maximum number of logs that are read as examples. Each has at most 4 KiB.
const FIRST_LOGS: i64 = 512;

const COUNT: &str = "SELECT COUNT(*) AS tasks FROM (SELECT task FROM task_logs \
     WHERE job = (SELECT num FROM jobs WHERE id = $1) GROUP BY task HAVING COUNT(*) >= $2) AS logged";
const FIRST: &str = "SELECT task, stderr FROM task_logs \
     WHERE job = (SELECT num FROM jobs WHERE id = $1) ORDER BY task, node_key LIMIT $2";

impl Store {
    /// Number of decided tasks with logs of at least `volunteers` volunteers.
    pub async fn tasks_with_logs(&self, job: JobId, volunteers: u8) -> Result<u32> {
        let query = sqlx::query(COUNT)
            .bind(&job.0[..])
            .bind(i64::from(volunteers));
        query.fetch_one(&self.reader).await?.number("tasks")
    }

    /// Logs of the first tasks that have any, each with its task.
    pub async fn first_logs(&self, job: JobId) -> Result<Vec<(u32, Vec<u8>)>> {
        let query = sqlx::query(FIRST).bind(&job.0[..]).bind(FIRST_LOGS);
        let rows = query.fetch_all(&self.reader).await?;
        let logs = rows
            .iter()
            .map(|row| Ok((row.number("task")?, row.bytes("stderr")?)));
        logs.collect()
    }
}
