//! Long tasks: the seats and votes of those that are undecided, for the next leader. The hub knows
//! what a row's text means.

use super::{JobStage, Result, Store, Tx};
use server::query::{Batch, Columns as _, bind};
use shared::ids::JobId;
use sqlx::any::AnyRow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// New texts of tasks, by job and task. `None` deletes the row.
pub type LongTaskChanges = BTreeMap<(JobId, u32), Option<String>>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LongTaskRecord {
    pub job: JobId,
    pub task: u32,
    pub body: String,
    /// False if the leader stopped between the end of the job and the deletion of this row.
    pub is_job_running: bool,
}

static SAVE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO long_tasks (job_id, task, body)",
        3,
        "ON CONFLICT (job_id, task) DO UPDATE SET body = excluded.body",
    )
});
static DELETE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "DELETE FROM long_tasks WHERE (job_id, task) IN (SELECT column1, column2 FROM (",
        2,
        ") AS ended)",
    )
});
const ALL: &str = "SELECT t.job_id, t.task, t.body, j.state FROM long_tasks t \
     JOIN jobs j ON j.id = t.job_id ORDER BY j.num, t.task";

impl Store {
    /// All saved long tasks, those of the oldest jobs first.
    pub async fn long_tasks(&self) -> Result<Vec<LongTaskRecord>> {
        let rows = sqlx::query(ALL).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }
}

/// Without changes it sends no statement.
pub(super) async fn apply(tx: &mut Tx, changes: &LongTaskChanges) -> Result<()> {
    let (mut saved, mut ended) = (Vec::new(), Vec::new());
    for (&(job, task), body) in changes {
        match body {
            Some(body) => saved.push((job, task, body.as_str())),
            None => ended.push((job, task)),
        }
    }
    for (sql, chunk) in SAVE.cut(tx.dialect, &saved) {
        let mut query = sqlx::query(sql);
        for (job, task, body) in chunk {
            query = bind!(query, job, task, body);
        }
        query.execute(tx.conn()).await?;
    }
    for (sql, chunk) in DELETE.cut(tx.dialect, &ended) {
        let mut query = sqlx::query(sql);
        for (job, task) in chunk {
            query = bind!(query, job, task);
        }
        query.execute(tx.conn()).await?;
    }
    Ok(())
}

fn record(row: &AnyRow) -> Result<LongTaskRecord> {
    Ok(LongTaskRecord {
        job: row.id("job_id")?,
        task: row.number("task")?,
        body: row.string("body")?,
        is_job_running: row.string("state")? == JobStage::Running.word(),
    })
}
