//! Refused entries: takes back the fact behind an entry that the storage nodes refuse for good, and
//! what depends on it.

use super::{EntryKind, reuse, void};
use crate::store::column::text;
use crate::store::job::{record_job_state, returning_job_state};
use crate::store::names::named;
use crate::store::numbers::Numbered as _;
use crate::store::reuse::forget;
use crate::store::{Lease, Result, Store, StoreError, Tx, doubt, event, source, standing_job, sum};
use server::query::{Columns as _, bind, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::{AttemptReason, JobReason};
use shared::ids::{JobId, UnixMs};
use sqlx::any::AnyRow;

/// What was taken back with a refused entry. The hub is told after the commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Dropped {
    /// The decision on a task. The task runs again if its job still runs.
    Decision { job: JobId, task: u32 },
    /// Stopped jobs. The job of the refused Job or Done is first.
    Jobs(StoppedJobs),
    /// A program that is no longer offered.
    Program {
        name: String,
        version: String,
        /// Jobs that waited to run it, or had it as their selection policy.
        stopped: StoppedJobs,
    },
    /// Results that a job may not take. Load it from the store again.
    Taken { job: JobId },
    /// Only the entry.
    Entry(EntryKind),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoppedJobs {
    pub jobs: Vec<JobId>,
    /// Tasks whose Cert or Fail was deleted, because the Job before it never reaches the ledger.
    pub tasks: Vec<(JobId, u32)>,
}

/// Why an entry is dropped.
#[derive(Debug, Clone, Copy)]
pub(super) enum Cause<'a> {
    /// The storage nodes refuse it because of this rule.
    Refused(&'a str),
    /// A blob that it needs is lost.
    Lost,
}

impl<'a> Cause<'a> {
    const fn words(self) -> &'a str {
        match self {
            Self::Refused(rule) => rule,
            Self::Lost => "the server has lost its data",
        }
    }

    /// The reason of the jobs that stop because an entry of this kind is dropped.
    fn job_reason(self, kind: EntryKind) -> String {
        let Self::Refused(rule) = self else {
            return JobReason::Lost.words().to_owned();
        };
        let what = match kind {
            EntryKind::Prog => "its program",
            EntryKind::Done => "its end",
            _ => "the job",
        };
        text(&format!("the storage nodes refused {what}: {rule}"))
    }
}

const TAKE: &str = "DELETE FROM ledger_queue WHERE num = $1 AND height IS NULL \
     RETURNING kind, job, task, name, version, source, order_num, sum_num, body";
const TAKE_OF_JOB: &str = named!(
    "DELETE FROM ledger_queue WHERE job = $1 AND kind IN ({EntryKind::Job}, {EntryKind::Done}) AND height IS NULL"
);
const TAKE_RESULTS: &str = named!(
    "DELETE FROM ledger_queue WHERE job = $1 AND height IS NULL \
     AND kind IN ({EntryKind::Cert}, {EntryKind::Fail}, {EntryKind::Reuse}) RETURNING kind, job, task, body"
);
const TAKE_DONE: &str = named!(
    "DELETE FROM ledger_queue WHERE job = $1 AND kind = {EntryKind::Done} AND height IS NULL"
);
const IS_TAKEN: &str =
    "SELECT 1 AS yes FROM decisions WHERE job = $1 AND task = $2 AND of_job IS NOT NULL";
const DELETE_DECISION: &str = "DELETE FROM decisions WHERE job = $1 AND task = $2 \
     RETURNING kind, status, votes, dissent";
const DELETE_LOGS: &str = "DELETE FROM task_logs WHERE job = $1 AND task = $2";
const DELETE_DISPUTES: &str = "DELETE FROM disputes WHERE job = $1 AND task = $2";
const UNCOUNT: &str = "UPDATE jobs SET accepted = accepted - $2, failed = failed - $3, votes = votes - $4, \
     dissent = dissent - $5, last_seq = last_seq + 1, taken_back = taken_back + 1 \
     WHERE num = $1 RETURNING id, last_seq";
const TAKE_DECISION: &str = named!(
    "DELETE FROM ledger_queue WHERE job = $1 AND task = $2 AND kind IN ({EntryKind::Cert}, {EntryKind::Fail}) \
     AND height IS NULL"
);
/// A job that was closed because every task was decided runs again. Its queued Done is then
/// deleted. No Done is queued if the ledger has one already (`done_idx`).
const REOPEN: &str = named!(
    "UPDATE jobs SET state = 'running', reason = NULL, end_reason = NULL \
     WHERE num = $1 AND state = 'closing' AND end_reason = {DoneReason::Complete} RETURNING done_idx"
);
const STOP: &str = returning_job_state!(
    "UPDATE jobs SET state = 'stopped', reason = $2, ended_at_ms = $3, waits_for = NULL, last_seq = last_seq + 1 \
     WHERE num = $1 AND state IN ('uploading', 'recording', 'running', 'closing')"
);
const SUBSETS: &str = "SELECT num FROM jobs WHERE parent = (SELECT id FROM jobs WHERE num = $1) \
     AND idx IS NULL AND state IN ('uploading', 'recording', 'running', 'closing') ORDER BY num";
const REFUSE_PROGRAM: &str = "UPDATE programs SET refused = $3 WHERE name = $1 AND version = $2";
/// A program takes jobs again if its withdrawal is refused.
const OFFER_AGAIN: &str = "UPDATE programs SET withdrawn = NULL WHERE name = $1 AND version = $2";
/// Jobs need not stop if another program offers the same module and manifest: the storage nodes
/// accept them because of that one.
const JOBS_OF_PROGRAM: &str = "SELECT j.num FROM jobs j JOIN programs p ON p.name = $1 AND p.version = $2 \
     WHERE (j.program = $3 OR (j.policy_module = p.module_sha256 AND j.policy_manifest = p.manifest_sha256)) \
     AND j.idx IS NULL AND j.state IN ('uploading', 'recording', 'running', 'closing') \
     AND NOT EXISTS (SELECT 1 FROM programs o \
     WHERE o.module_sha256 = p.module_sha256 AND o.manifest_sha256 = p.manifest_sha256 AND o.refused IS NULL \
     AND o.withdrawn IS NULL) \
     ORDER BY j.num";

impl Store {
    /// Drops the refused entry `num` with its fact. `rule` says why it was refused. Returns `None`
    /// if it is not queued, or is in a block ([`Store::ledger_uncut_block`] takes it out).
    ///
    /// - Cert, Fail: the decision is deleted and the task runs again, also if its job was complete.
    /// - Void: its certificate counts again. A newer decision on the task is deleted.
    /// - Job: the job and its waiting subset jobs are stopped, and lose their results.
    /// - Done: the job is stopped without a Done.
    /// - Prog: the program is not offered, and the Jobs that need it are dropped.
    /// - Withdraw: the program is offered again.
    /// - Source, Grant: the version is not published, and the permission does not count.
    /// - Reuse: the tasks are undecided again.
    /// - StandingJob, and its Done: the standing job has ended.
    /// - Study: it is deleted. Question, Total: the question has failed.
    ///
    /// Fails with [`StoreError::NotQueued`] if a decision is refused whose job has its Done in a
    /// block.
    pub async fn ledger_drop(
        &self,
        lease: &Lease,
        num: i64,
        rule: &str,
        now: UnixMs,
    ) -> Result<Option<Dropped>> {
        self.drop_entry(lease, num, Cause::Refused(rule), now).await
    }

    pub(super) async fn drop_entry(
        &self,
        lease: &Lease,
        num: i64,
        cause: Cause<'_>,
        now: UnixMs,
    ) -> Result<Option<Dropped>> {
        let rule = cause.words();
        let mut tx = self.tx("ledger_drop").await?;
        lease.check(&mut tx).await?;
        let take = sql!(TAKE, num);
        let Some(row) = take.fetch_optional(tx.conn()).await? else {
            return Ok(None);
        };
        let kind = EntryKind::from_column(row.signed("kind")?);
        let kind = kind.ok_or(StoreError::Corrupt("ledger_queue.kind"))?;
        let dropped = match kind {
            EntryKind::Cert | EntryKind::Fail => {
                drop_decision(&mut tx, &row, AttemptReason::Refused, now).await?
            }
            EntryKind::Void => void::refused(&mut tx, &row, now).await?,
            EntryKind::Job => {
                let mut nums = vec![row.signed("job")?];
                nums.extend(subsets(&mut tx, &row).await?);
                Dropped::Jobs(drop_jobs(&mut tx, &nums, &cause.job_reason(kind), now).await?)
            }
            EntryKind::Done => {
                let reason = cause.job_reason(kind);
                let stopped = stop(&mut tx, row.signed("job")?, &reason, now).await?;
                Dropped::Jobs(StoppedJobs {
                    jobs: Vec::from_iter(stopped),
                    tasks: Vec::new(),
                })
            }
            EntryKind::Prog => drop_program(&mut tx, &row, cause, now).await?,
            EntryKind::Withdraw => {
                let offer = sqlx::query(OFFER_AGAIN);
                let offer = bind!(offer, row.string("name")?, row.string("version")?);
                offer.execute(tx.conn()).await?;
                Dropped::Entry(kind)
            }
            EntryKind::Source => {
                let is_lost = matches!(cause, Cause::Lost);
                source::recording::refused(&mut tx, row.signed("source")?, is_lost).await?;
                Dropped::Entry(kind)
            }
            EntryKind::Reuse => reuse::refused(&mut tx, &row, now).await?,
            EntryKind::StandingJob | EntryKind::StandingJobDone => {
                standing_job::recording::refused(&mut tx, row.signed("order_num")?, rule).await?;
                Dropped::Entry(kind)
            }
            EntryKind::Study | EntryKind::Question | EntryKind::Total => {
                sum::recording::refused(&mut tx, kind, row.signed("sum_num")?, rule, now).await?;
                Dropped::Entry(kind)
            }
            EntryKind::Grant => {
                let number = row.string("version")?.parse::<u64>();
                let number = number.map_err(|_| StoreError::Corrupt("ledger_queue.version"))?;
                source::recording::grant_refused(&mut tx, &row.string("name")?, number).await?;
                Dropped::Entry(kind)
            }
            other => {
                if other == EntryKind::Policy {
                    super::policy::forget_proposal(&mut tx).await?;
                }
                Dropped::Entry(other)
            }
        };
        self.commit_queued(tx).await?;
        Ok(Some(dropped))
    }
}

/// Deletes the decision on a task from the queue. Returns `false` if it is not there or is in a
/// block.
pub(super) async fn take_decision(tx: &mut Tx, row: &AnyRow) -> Result<bool> {
    let take = sqlx::query(TAKE_DECISION);
    let take = bind!(take, row.signed("job")?, row.signed("task")?);
    Ok(take.execute(tx.conn()).await?.rows_affected() > 0)
}

/// Deletes a decision that is newer than a restored one and that the storage nodes would refuse.
/// Returns `None` if there is none.
pub(super) async fn drop_newer(tx: &mut Tx, row: &AnyRow, now: UnixMs) -> Result<Option<Dropped>> {
    // A result that was taken is queued with others, and stays there.
    let taken = sqlx::query(IS_TAKEN);
    let taken = bind!(taken, row.signed("job")?, row.signed("task")?);
    let is_taken = taken.fetch_optional(tx.conn()).await?.is_some();
    if !is_taken && !take_decision(tx, row).await? {
        return Ok(None);
    }
    let dropped = drop_decision(tx, row, AttemptReason::Refused, now).await?;
    Ok(Some(match dropped {
        Dropped::Decision { job, .. } if is_taken => Dropped::Taken { job },
        other => other,
    }))
}

/// Deletes a decision that is no longer queued, so that its task runs again.
pub(super) async fn drop_decision(
    tx: &mut Tx,
    row: &AnyRow,
    reason: AttemptReason,
    now: UnixMs,
) -> Result<Dropped> {
    let (job, task) = (row.signed("job")?, row.number::<u32>("task")?);
    let delete = sql!(DELETE_DECISION, job, task);
    let decision = delete.fetch_one(tx.conn()).await?;
    forget(tx, job, task).await?;
    doubt::reset(tx, job, task).await?;
    sql!(DELETE_LOGS, job, task).execute(tx.conn()).await?;
    // Users can still see what the referee contradicted.
    if reason != AttemptReason::Void {
        sql!(DELETE_DISPUTES, job, task).execute(tx.conn()).await?;
    }
    let failed = i64::from(decision.flag("kind")? || decision.signed("status")? != 0);
    let uncount = sql!(
        UNCOUNT,
        job,
        1 - failed,
        failed,
        decision.signed("votes")?,
        decision.signed("dissent")?
    );
    let counted = uncount.fetch_one(tx.conn()).await?;
    let again = JobEvent::TaskAttempt {
        task,
        attempt: 1,
        reason,
    };
    let seq = counted.number("last_seq")?;
    event::insert(tx, &[(job, seq, &again)], now).await?;
    go_on(tx, job).await?;
    let job = counted.id("id")?;
    Ok(Dropped::Decision { job, task })
}

/// Lets a job run on that was closed because every task was decided.
pub(super) async fn go_on(tx: &mut Tx, job: i64) -> Result<()> {
    let reopened = sql!(REOPEN, job).fetch_optional(tx.conn()).await?;
    if let Some(reopened) = reopened
        && reopened.signed_or_null("done_idx")?.is_none()
    {
        let take = sql!(TAKE_DONE, job);
        if take.execute(tx.conn()).await?.rows_affected() != 1 {
            return Err(StoreError::NotQueued);
        }
    }
    Ok(())
}

/// Subset jobs of the refused job that are not on the ledger.
async fn subsets(tx: &mut Tx, row: &AnyRow) -> Result<Vec<i64>> {
    let subsets = sql!(SUBSETS, row.signed("job")?);
    let subsets = subsets.fetch_all(tx.conn()).await?;
    subsets.iter().map(|row| row.signed("num")).collect()
}

/// Stops jobs that are not on the ledger, and takes back their entries and results.
async fn drop_jobs(tx: &mut Tx, nums: &[i64], reason: &str, now: UnixMs) -> Result<StoppedJobs> {
    let mut stopped = StoppedJobs::default();
    for num in nums {
        for row in sql!(TAKE_RESULTS, num).fetch_all(tx.conn()).await? {
            if EntryKind::from_column(row.signed("kind")?) == Some(EntryKind::Reuse) {
                reuse::refused(tx, &row, now).await?;
            } else if let Dropped::Decision { job, task } =
                drop_decision(tx, &row, AttemptReason::Refused, now).await?
            {
                stopped.tasks.push((job, task));
            }
        }

        sql!(TAKE_OF_JOB, num).execute(tx.conn()).await?;
        stopped.jobs.extend(stop(tx, *num, reason, now).await?);
    }
    Ok(stopped)
}

/// Ends a job without a Done. Returns its id, unless it had ended before.
async fn stop(tx: &mut Tx, num: i64, reason: &str, now: UnixMs) -> Result<Option<JobId>> {
    let stop = sql!(STOP, num, reason, now);
    let Some(row) = stop.fetch_optional(tx.conn()).await? else {
        return Ok(None);
    };
    record_job_state(tx, &row, now).await?;
    Ok(Some(row.id("id")?))
}

async fn drop_program(tx: &mut Tx, row: &AnyRow, cause: Cause<'_>, now: UnixMs) -> Result<Dropped> {
    let (name, version) = (row.string("name")?, row.string("version")?);
    let refuse = sql!(REFUSE_PROGRAM, name, version, text(cause.words()));
    refuse.execute(tx.conn()).await?;
    let jobs = sql!(JOBS_OF_PROGRAM, name, version, format!("{name}@{version}"));
    let jobs = jobs.fetch_all(tx.conn()).await?;
    let nums = jobs.iter().map(|row| row.signed("num"));
    let nums: Vec<i64> = nums.collect::<Result<_>>()?;
    let stopped = drop_jobs(tx, &nums, &cause.job_reason(EntryKind::Prog), now).await?;
    Ok(Dropped::Program {
        name,
        version,
        stopped,
    })
}
