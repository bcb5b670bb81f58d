//! Taken results whose certificate is void: their tasks are open again, also in jobs that were
//! complete.
//!
//! They go from `decisions` to `lost`, and back if the storage nodes refuse the Void. A row of
//! `lost` stays until a new decision on the task is stored, as the ledger counts it until then.

use super::refused::drop_newer;
use super::void::reopen;
use crate::store::names::named;
use crate::store::reuse::mark_void;
use crate::store::{Result, Tx, doubt, event};
use server::query::{Columns as _, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::AttemptReason;
use shared::ids::{JobId, UnixMs};
use std::collections::BTreeMap;

/// The ledger counts a task as accepted if any Reuse entry about it is stored, also an earlier one.
const LOSE: &str = "INSERT INTO lost (job, task, seq, of_job, of_task, idx, output) \
     SELECT job, task, seq, of_job, of_task, idx, output FROM decisions WHERE of_job = $1 AND of_task = $2 \
     ON CONFLICT (job, task) DO UPDATE SET seq = excluded.seq, of_job = excluded.of_job, of_task = excluded.of_task, \
     idx = COALESCE(excluded.idx, lost.idx), output = excluded.output";
const DELETE: &str =
    "DELETE FROM decisions WHERE of_job = $1 AND of_task = $2 RETURNING job, task, idx";
const UNCOUNT: &str = "UPDATE jobs SET accepted = accepted - $2, stored = stored - $3, last_seq = last_seq + $2, \
     taken_back = taken_back + 1 WHERE num = $1 RETURNING id, last_seq, state";

const UNMARK: &str = named!(
    "UPDATE results SET problem = NULL WHERE job = $1 AND task = $2 AND problem = {ResultProblem::Void}"
);
const TAKERS: &str =
    "SELECT job, task, idx FROM lost WHERE of_job = $1 AND of_task = $2 ORDER BY job, task";
const COUNT: &str = "UPDATE jobs SET accepted = accepted + 1, stored = stored + $2, last_seq = last_seq + 1, \
     taken_back = taken_back + 1 WHERE num = $1 RETURNING last_seq";
const RESTORE: &str = named!(
    "INSERT INTO decisions (job, task, seq, kind, attempt, status, code, fuel, relaxed, reason, \
     output_len, output_sha256, decided_at_ms, votes, dissent, idx, entry, output, of_job, of_task) \
     SELECT l.job, l.task, $3, {DecisionKind::Cert}, d.attempt, d.status, d.code, d.fuel, d.relaxed, 0, \
     d.output_len, d.output_sha256, $4, \
     0, 0, l.idx, substr(d.entry, 1, 0), l.output, l.of_job, l.of_task \
     FROM lost l JOIN decisions d ON d.job = l.of_job AND d.task = l.of_task WHERE l.job = $1 AND l.task = $2"
);
const FORGET: &str = "DELETE FROM lost WHERE job = $1 AND task = $2";

const HAS_LOST: &str = "SELECT 1 AS yes FROM lost l WHERE l.job = $1 \
     AND NOT EXISTS (SELECT 1 FROM decisions d WHERE d.job = l.job AND d.task = l.task) LIMIT 1";
const FORGET_DECIDED: &str = "DELETE FROM lost WHERE EXISTS \
     (SELECT 1 FROM decisions d WHERE d.job = lost.job AND d.task = lost.task AND d.idx IS NOT NULL)";

/// Takes a void certificate from all tasks that took its result. Returns the jobs that run with
/// these tasks open, ended ones among them. A job that is ending runs again once its Done is
/// stored.
pub(super) async fn revoke(tx: &mut Tx, job: i64, task: u32, now: UnixMs) -> Result<Vec<JobId>> {
    mark_void(tx, job, task).await?;
    sql!(LOSE, job, task).execute(tx.conn()).await?;
    let delete = sql!(DELETE, job, task);
    let mut takers: BTreeMap<i64, Vec<(u32, bool)>> = BTreeMap::new();
    for row in delete.fetch_all(tx.conn()).await? {
        let is_stored = row.signed_or_null("idx")?.is_some();
        let tasks = takers.entry(row.signed("job")?).or_default();
        tasks.push((row.number("task")?, is_stored));
    }
    let mut again = Vec::new();
    for (taker, mut tasks) in takers {
        tasks.sort_unstable();
        for (task, is_stored) in &tasks {
            doubt::reset(tx, taker, *task).await?;
            if *is_stored {
                doubt::set_void(tx, taker, *task, true).await?;
            }
        }
        let stored = tasks.iter().filter(|(_, is_stored)| *is_stored).count();
        let uncount = sql!(UNCOUNT, taker, tasks.len(), stored);
        let row = uncount.fetch_one(tx.conn()).await?;
        let last: u64 = row.number("last_seq")?;
        let first = last.saturating_sub(tasks.len() as u64).saturating_add(1);
        let events = tasks.iter().map(|(task, _)| JobEvent::TaskAttempt {
            task: *task,
            attempt: 1,
            reason: AttemptReason::Void,
        });
        let events: Vec<JobEvent> = events.collect();
        let numbered = (first..)
            .zip(&events)
            .map(|(seq, event)| (taker, seq, event));
        event::insert(tx, &numbered.collect::<Vec<_>>(), now).await?;
        if reopen(tx, taker, now).await? || row.string("state")? == "running" {
            again.push(row.id("id")?);
        }
    }
    Ok(again)
}

/// Gives a certificate back to the tasks that took its result, because its Void was refused. Newer
/// decisions on them are deleted.
pub(super) async fn restore(tx: &mut Tx, job: i64, task: u32, now: UnixMs) -> Result<()> {
    sql!(UNMARK, job, task).execute(tx.conn()).await?;
    let takers = sql!(TAKERS, job, task);
    for row in takers.fetch_all(tx.conn()).await? {
        drop_newer(tx, &row, now).await?;
        let (taker, task) = (row.signed("job")?, row.signed("task")?);
        let is_stored = row.signed_or_null("idx")?.is_some();
        let counted = sql!(COUNT, taker, is_stored).fetch_one(tx.conn()).await?;
        let restore = sql!(RESTORE, taker, task, counted.signed("last_seq")?, now);
        restore.execute(tx.conn()).await?;
        sql!(FORGET, taker, task).execute(tx.conn()).await?;
        doubt::set_void(tx, taker, row.number("task")?, false).await?;
    }
    Ok(())
}

/// Lets a job that has just become complete run again if results that it took are void. Returns
/// whether it does.
pub(super) async fn reopen_if_lost(tx: &mut Tx, job: i64, now: UnixMs) -> Result<bool> {
    let lost = sql!(HAS_LOST, job);
    let has_lost = lost.fetch_optional(tx.conn()).await?.is_some();
    Ok(has_lost && reopen(tx, job, now).await?)
}

/// Forgets void results of tasks with a new decision that is stored.
pub(super) async fn forget_decided(tx: &mut Tx) -> Result<()> {
    sqlx::query(FORGET_DECIDED).execute(tx.conn()).await?;
    Ok(())
}
