//! Repairs: the jobs with disputes and checks to be done, and their rounds of checks.

use super::{Review, ReviewState, load};
use crate::store::job::is_policy_offered;
use crate::store::names::named;
use crate::store::numbers::variant_or_null;
use crate::store::source::readers::{join_grant, may_read};
use crate::store::{Lease, Result, Store, Tx};
use platform::entropy::random_bytes;
use server::query::{Columns as _, sql};
use shared::api::doubts::Obstacle;
use shared::ids::{JobId, UnixMs};
use std::collections::HashSet;

/// Tasks that are read at once, or marked for a round.
const AT_ONCE: u32 = 4096;

/// How far the repair of a job's own certificates is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RepairRecord {
    job: i64,
    changes: u64,
    /// Number of different keys that were caught lying in the job.
    pub caught: u32,
    pub task_count: u32,
    /// Number of rounds that have begun.
    pub rounds: u32,
    /// Whether a certificate was declared void since the last round began.
    pub has_voided: bool,
    pub is_in_round: bool,
    /// The first task that the current round has not marked yet.
    round_task: Option<u32>,
    /// Why the tasks of a job that has ended may not run again.
    pub obstacle: Option<Obstacle>,
    /// Whether its own inputs are deleted. The jobs that have taken its results have some of them.
    pub borrows_inputs: bool,
}

/// The rows `b` of tasks that have taken results of the job `$job`, in jobs that still have their
/// inputs. `$which` adds a condition. A row of `lost` has taken a result that is void by now.
macro_rules! select_takers {
    ($columns:literal, $job:literal, $which:expr) => {
        concat!(
            select_takers!("decisions", $columns, $job, $which),
            " UNION ALL ",
            select_takers!("lost", $columns, $job, $which)
        )
    };
    ($table:literal, $columns:literal, $job:literal, $which:expr) => {
        concat!(
            "SELECT ",
            $columns,
            " FROM ",
            $table,
            " b CROSS JOIN jobs taker WHERE b.of_job = ",
            $job,
            " AND taker.num = b.job AND taker.blobs_deleted = 0",
            $which
        )
    };
}

/// Whether the input of the task in the row `t` is stored, for its own job or for one that has taken
/// its result.
macro_rules! has_input {
    () => {
        concat!(
            "(EXISTS (SELECT 1 FROM jobs o WHERE o.num = t.job AND o.blobs_deleted = 0) OR EXISTS (",
            select_takers!("1", "t.job", " AND b.of_task = t.task"),
            "))"
        )
    };
}

/// An ended job's obstacle at the time `$1`, or NULL. A job that was stopped for its failures, its
/// deletion or lost data is like a cancelled one. A deletion names its target in JSON, so all jobs
/// of its owner wait until it is carried out.
macro_rules! obstacle {
    () => {
        concat!(
            "CASE WHEN jobs.ended_at_ms IS NULL THEN NULL WHEN (jobs.blobs_deleted = 1 AND NOT EXISTS (",
            select_takers!("1", "jobs.num", ""),
            ")) OR EXISTS (SELECT 1 FROM source_versions v JOIN sources s ON s.num = v.source \
             WHERE v.id = jobs.source AND v.version <= s.deleted_version) THEN {Obstacle::InputsDeleted} \
             WHEN jobs.source IS NOT NULL \
             AND NOT EXISTS (SELECT 1 FROM source_versions v JOIN sources s ON s.num = v.source",
            join_grant!("jobs.submitter_key"),
            "WHERE v.id = jobs.source AND s.first_kept <= s.version AND ",
            may_read!("jobs.submitter_key", "$1"),
            ") THEN {Obstacle::GrantRevoked} WHEN jobs.program IN (SELECT w.name || '@' || w.version \
             FROM programs w WHERE w.withdrawn IS NOT NULL) OR NOT ",
            is_policy_offered!(),
            " THEN {Obstacle::ProgramWithdrawn} \
             WHEN jobs.state = 'stopped' AND COALESCE(jobs.reason, '') \
             NOT IN ('too many of its tasks have failed', 'its data was deleted', \
             'the server has lost data that it needs; post it again') THEN {Obstacle::JobStopped} \
             WHEN jobs.submitter_key IN (SELECT owner_key FROM deletions \
             WHERE log_size IS NULL) THEN {Obstacle::Held} END"
        )
    };
}

const NOTE: &str = "INSERT INTO repairs (job, computation, changes) SELECT num, computation, 1 FROM jobs WHERE num = $1 \
     ON CONFLICT (job) DO UPDATE SET changes = repairs.changes + 1";
const VOIDED: &str = "UPDATE repairs SET has_voided = 1 WHERE job = $1";
const GET: &str = named!(
    "SELECT r.job, r.changes, r.rounds, r.has_voided, r.round_task, jobs.task_count, jobs.blobs_deleted, \
     (SELECT COUNT(DISTINCT c.node_key) FROM caught_keys c WHERE c.job = r.job AND c.owner_key IS NULL) AS caught, \
     CASE WHEN r.round_task IS NOT NULL OR EXISTS (SELECT 1 FROM reviews t \
     WHERE t.job = r.job AND t.state = {ReviewState::InRound} AND ",
    has_input!(),
    ") THEN 1 ELSE 0 END AS is_in_round, ",
    obstacle!(),
    " AS obstacle FROM jobs JOIN repairs r ON r.job = jobs.num WHERE jobs.id = $2"
);
const DUE: &str = named!(
    "SELECT jobs.id FROM repairs r CROSS JOIN jobs WHERE r.changes > 0 AND jobs.num = r.job \
     AND jobs.ended_at_ms IS NOT NULL AND ",
    obstacle!(),
    " IS NULL ORDER BY r.job DESC"
);
const OPEN: &str = named!(
    "SELECT task FROM reviews t WHERE job = (SELECT num FROM jobs WHERE id = $1) \
     AND state BETWEEN {ReviewState::Disputed} AND $2 AND ",
    has_input!(),
    " ORDER BY state, task LIMIT $3"
);
const TAKERS: &str = concat!(
    "SELECT DISTINCT id FROM (",
    select_takers!("taker.id", "$1", ""),
    ") takers"
);
const TAKEN: &str = select_takers!("b.of_task, b.task", "$1", " AND taker.id = $2");
const DONE: &str = "UPDATE repairs SET changes = 0 WHERE job = $1 AND changes = $2";
/// The second round of a pair keeps what the first has found.
const BEGIN_ROUND: &str = "UPDATE repairs SET rounds = rounds + 1, round_task = 0, changes = changes + 1, \
     has_voided = CASE WHEN rounds > 0 AND rounds % 2 = 0 THEN has_voided ELSE 0 END \
     WHERE job = $1 AND rounds = $2";
const ADVANCE_ROUND: &str = "UPDATE repairs SET round_task = CASE WHEN $3 < (SELECT task_count FROM jobs WHERE num = $1) THEN $3 END \
     WHERE job = $1 AND round_task = $2";
const MARK_ROUND: &str = named!(
    "INSERT INTO reviews (job, task, state) SELECT job, task, {ReviewState::InRound} FROM decisions \
     WHERE job = $1 AND task >= $2 AND task < $3 AND (task + $5) % $4 = 0 AND kind = {DecisionKind::Cert} \
     AND of_job IS NULL \
     ON CONFLICT (job, task) DO UPDATE SET state = {ReviewState::InRound} \
     WHERE reviews.state = {ReviewState::Settled}"
);
const RETRY: [&str; 2] = [
    named!(
        "UPDATE repairs SET changes = changes + 1 WHERE EXISTS \
         (SELECT 1 FROM reviews r WHERE r.job = repairs.job \
         AND r.state IN ({ReviewState::BeyondReferee}, {ReviewState::BeyondVolunteers}, {ReviewState::Disputed}))"
    ),
    named!(
        "UPDATE reviews SET state = CASE WHEN state = {ReviewState::BeyondReferee} THEN {ReviewState::Disputed} \
         ELSE {ReviewState::LacksVotes} END \
         WHERE job IN (SELECT job FROM repairs) \
         AND state IN ({ReviewState::BeyondReferee}, {ReviewState::BeyondVolunteers})"
    ),
];

impl Store {
    /// `None` if the job never had anything to repair.
    pub async fn repair_get(&self, job: JobId, now: UnixMs) -> Result<Option<RepairRecord>> {
        let Some(row) = sql!(GET, now, job).fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        Ok(Some(RepairRecord {
            job: row.signed("job")?,
            changes: row.number("changes")?,
            caught: row.number("caught")?,
            task_count: row.number("task_count")?,
            rounds: row.number("rounds")?,
            has_voided: row.flag("has_voided")?,
            is_in_round: row.flag("is_in_round")?,
            round_task: row.number_or_null("round_task")?,
            obstacle: variant_or_null(&row, "obstacle")?,
            borrows_inputs: row.flag("blobs_deleted")?,
        }))
    }

    /// Ended jobs that may have work for the scheduler and have no obstacle, newest first.
    pub async fn repairs_due(&self, now: UnixMs) -> Result<Vec<JobId>> {
        let rows = sql!(DUE, now).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.id("id")).collect()
    }

    /// A job's first 4,096 tasks in the states from `Disputed` to `last`, except the `known` ones and
    /// those whose input is deleted.
    pub async fn open_reviews(
        &self,
        job: JobId,
        last: ReviewState,
        known: &HashSet<u32>,
    ) -> Result<Vec<Review>> {
        let mut tasks = Vec::new();
        for row in sql!(OPEN, job, last as u8, AT_ONCE)
            .fetch_all(&self.reader)
            .await?
        {
            tasks.push((job, row.number("task")?));
        }
        tasks.retain(|(_, task)| !known.contains(task));
        if tasks.is_empty() {
            return Ok(Vec::new());
        }
        let mut tx = self.tx("open_reviews").await?;
        Ok(load(&mut tx, &tasks).await?.into_values().collect())
    }

    /// The jobs that have taken results of a job, and still have their inputs. `job` is the `num` of
    /// its record.
    pub async fn takers(&self, job: i64) -> Result<Vec<JobId>> {
        let rows = sql!(TAKERS, job).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.id("id")).collect()
    }

    /// The tasks of a job whose results `taker` has taken, each with its number in `taker`.
    pub async fn taken_tasks(&self, job: i64, taker: JobId) -> Result<Vec<(u32, u32)>> {
        let rows = sql!(TAKEN, job, taker).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.number("of_task")?, row.number("task")?)))
            .collect()
    }

    /// Takes a job off the list of due repairs, unless it has changed since `seen` was read.
    pub async fn repair_done(&self, lease: &Lease, seen: &RepairRecord) -> Result<()> {
        if seen.changes == 0 {
            return Ok(());
        }
        let mut tx = self.tx("repair_done").await?;
        lease.check(&mut tx).await?;
        sql!(DONE, seen.job, seen.changes)
            .execute(tx.conn())
            .await?;
        tx.commit().await
    }

    /// Marks the next certificates for the current round. Begins a round if `seen` is in none.
    /// Only one task in `one_in` is marked, by a choice that volunteers cannot predict.
    pub async fn round_advance(
        &self,
        lease: &Lease,
        seen: &RepairRecord,
        one_in: u32,
    ) -> Result<()> {
        let Some(from) = seen.round_task.or((!seen.is_in_round).then_some(0)) else {
            return Ok(());
        };
        let until = from.saturating_add(AT_ONCE);
        let mut tx = self.tx("round_advance").await?;
        lease.check(&mut tx).await?;
        if !seen.is_in_round {
            sql!(BEGIN_ROUND, seen.job, seen.rounds)
                .execute(tx.conn())
                .await?;
        }
        let advance = sql!(ADVANCE_ROUND, seen.job, from, until);
        if advance.execute(tx.conn()).await?.rows_affected() == 1 {
            let offset = u32::from_le_bytes(random_bytes());
            sql!(MARK_ROUND, seen.job, from, until, one_in, offset)
                .execute(tx.conn())
                .await?;
        }
        tx.commit().await
    }

    /// Reopens what the referee or the volunteers could not run. A coordinator calls this when it
    /// starts, because its settings may have changed.
    pub async fn repairs_retry(&self, lease: &Lease) -> Result<()> {
        let mut tx = self.tx("repairs_retry").await?;
        lease.check(&mut tx).await?;
        for sql in RETRY {
            sqlx::query(sql).execute(tx.conn()).await?;
        }
        tx.commit().await
    }
}

/// Puts a job on the list of due repairs.
pub(in crate::store) async fn note_change(tx: &mut Tx, job: i64) -> Result<()> {
    sql!(NOTE, job).execute(tx.conn()).await?;
    Ok(())
}

/// Records that the referee has overturned one of the job's certificates.
pub(in crate::store) async fn note_void(tx: &mut Tx, job: i64) -> Result<()> {
    for sql in [NOTE, VOIDED] {
        sql!(sql, job).execute(tx.conn()).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::GET;
    use shared::api::jobs::JobReason;

    #[test]
    fn the_reasons_that_allow_a_repair_are_those_that_jobs_have() {
        for reason in [
            JobReason::TooManyFailures,
            JobReason::Deleted,
            JobReason::Lost,
        ] {
            assert!(GET.contains(&format!("'{}'", reason.words())));
        }
    }
}
