//! Contradictions: a new certificate has another outcome than an earlier one for the same
//! computation and input. Each is kept until the referee has compared the two, so that a crash does
//! not let a wrong result stand (docs/spec/TRUST.md section 6).

use super::{Lease, Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::ids::JobId;
use sqlx::any::AnyRow;

/// Two certificates with different outcomes, by job and task.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ContradictionRecord {
    /// The new certificate.
    pub job: JobId,
    pub task: u32,
    pub earlier: (JobId, u32),
}

const ADD: &str = "INSERT INTO contradictions (job, task, earlier_job, earlier_task) VALUES ($1, $2, $3, $4) \
     ON CONFLICT (job, task) DO UPDATE SET earlier_job = excluded.earlier_job, earlier_task = excluded.earlier_task";
const OPEN: &str = "SELECT j.id AS job, c.task, e.id AS earlier_job, c.earlier_task FROM contradictions c \
     JOIN jobs j ON j.num = c.job JOIN jobs e ON e.num = c.earlier_job \
     ORDER BY j.policy_module IS NOT NULL, c.job, c.task LIMIT $1";
const SETTLED: &str =
    "DELETE FROM contradictions WHERE job = (SELECT num FROM jobs WHERE id = $1) AND task = $2";

impl Store {
    /// Contradictions that are not settled, those of the oldest jobs first. Those under a policy
    /// program come last, because accomplices can make any number of them.
    pub async fn contradictions(&self, limit: u32) -> Result<Vec<ContradictionRecord>> {
        let rows = sql!(OPEN, limit).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Forgets the contradiction of this new certificate, once the referee has compared the two.
    pub async fn contradiction_settled(&self, lease: &Lease, job: JobId, task: u32) -> Result<()> {
        let mut tx = self.tx("contradiction_settled").await?;
        lease.check(&mut tx).await?;
        sql!(SETTLED, job, task).execute(tx.conn()).await?;
        tx.commit().await
    }
}

/// Records that the certificate of a task contradicts an earlier one. Both are named by the job's
/// `num` and the task.
pub(super) async fn add(tx: &mut Tx, new: (i64, u32), earlier: (i64, u32)) -> Result<()> {
    let add = sql!(ADD, new.0, new.1, earlier.0, earlier.1);
    add.execute(tx.conn()).await?;
    Ok(())
}

fn record(row: &AnyRow) -> Result<ContradictionRecord> {
    Ok(ContradictionRecord {
        job: row.id("job")?,
        task: row.number("task")?,
        earlier: (row.id("earlier_job")?, row.number("earlier_task")?),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::NewJob;
    use crate::store::fixture::{TestStore, job};
    use shared::job::{Job, Policy};
    use shared::ledger::fixture;

    #[tokio::test]
    async fn contradictions_under_a_policy_program_take_no_room_from_those_of_newer_jobs() {
        let db = TestStore::new().await;
        let with_policy = Job {
            policy: Policy::Program(db.publish_policy().await),
            ..fixture::job()
        };
        let older = NewJob {
            signed: fixture::job_entry(&with_policy),
            ..job(1)
        };
        let newer = job(2);
        for new in [&older, &newer] {
            db.store.job_add(new, &[]).await.unwrap();
        }
        let mut tx = db.store.tx("test").await.unwrap();
        for num in [1, 2] {
            add(&mut tx, (num, 0), (num, 1)).await.unwrap();
        }
        tx.commit().await.unwrap();

        let open = db.store.contradictions(2).await.unwrap();
        let jobs: Vec<JobId> = open.iter().map(|one| one.job).collect();
        assert_eq!(jobs, [newer.id, older.id]);
    }
}
