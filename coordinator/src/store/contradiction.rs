//! Contradictions: a new certificate has another outcome than an earlier one for the same
//! computation and input. Each is kept until the referee has compared the two, so that a crash does
//! not let a wrong result stand (docs/spec/TRUST.md section 6). Both are in doubt meanwhile.

use super::names::named;
use super::{Lease, Result, ReviewState, Store, Tx, doubt};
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

const ADD: &str =
    "INSERT INTO contradictions (job, task, earlier_job, earlier_task) VALUES ($1, $2, $3, $4)";
const COUNTS: &str = "SELECT j.id, COUNT(*) AS tasks FROM contradictions c JOIN jobs j ON j.num = c.job \
     GROUP BY j.num, j.id ORDER BY j.num";
const FIRST: &str = "SELECT j.id AS job, c.task, e.id AS earlier_job, c.earlier_task FROM contradictions c \
     JOIN jobs j ON j.num = c.job JOIN jobs e ON e.num = c.earlier_job WHERE j.id = $1 ORDER BY c.task LIMIT 1";
const NUM: &str = "SELECT num FROM jobs WHERE id = $1";
const DELETE: &str =
    "DELETE FROM contradictions WHERE job = $1 AND task = $2 RETURNING earlier_job, earlier_task";
const COMPARED: &str = named!(
    "UPDATE reviews SET state = CASE WHEN missing > 0 THEN {ReviewState::LacksVotes} \
     WHEN is_disproved = 1 THEN {ReviewState::Disproved} ELSE {ReviewState::Settled} END \
     WHERE job = $1 AND task = $2 AND state = {ReviewState::Comparing}"
);

impl Store {
    /// Jobs whose new certificates contradict earlier ones, oldest first, with the number of these.
    pub async fn contradictions(&self) -> Result<Vec<(JobId, u32)>> {
        let rows = sqlx::query(COUNTS).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.id("id")?, row.number("tasks")?)))
            .collect()
    }

    pub async fn contradiction_first(&self, job: JobId) -> Result<Option<ContradictionRecord>> {
        let row = sql!(FIRST, job).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Forgets the contradiction of this new certificate. Unless the referee has compared the two,
    /// each becomes a dispute in its own job.
    pub async fn contradiction_end(
        &self,
        lease: &Lease,
        (job, task): (JobId, u32),
        is_compared: bool,
    ) -> Result<()> {
        let mut tx = self.tx("contradiction_end").await?;
        lease.check(&mut tx).await?;
        let job = sql!(NUM, job).fetch_one(tx.conn()).await?.signed("num")?;
        end(&mut tx, (job, task), is_compared).await?;
        tx.commit().await
    }
}

async fn end(tx: &mut Tx, new: (i64, u32), is_compared: bool) -> Result<()> {
    let Some(row) = sql!(DELETE, new.0, new.1).fetch_optional(tx.conn()).await? else {
        return Ok(());
    };
    for (job, task) in [
        new,
        (row.signed("earlier_job")?, row.number("earlier_task")?),
    ] {
        if is_compared {
            sql!(COMPARED, job, task).execute(tx.conn()).await?;
            doubt::repair::note_change(tx, job).await?;
        } else {
            doubt::contradict(tx, (job, task), ReviewState::Disputed).await?;
        }
    }
    Ok(())
}

/// Records that the certificate of a task contradicts an earlier one. Both are named by the job's
/// `num` and the task.
pub(super) async fn add(tx: &mut Tx, new: (i64, u32), earlier: (i64, u32)) -> Result<()> {
    // An earlier certificate of the task is void by now, and contradicts nothing.
    end(tx, new, true).await?;
    for certificate in [new, earlier] {
        doubt::contradict(tx, certificate, ReviewState::Comparing).await?;
    }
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
