//! Handles a block that has its storage quorum: facts get their ledger indexes, and jobs start or
//! end.

use super::{EntryKind, policy, reuse, taken, void};
use crate::store::column::text;
use crate::store::job::{JobStage, ended_state, record_job_state, returning_job_state};
use crate::store::names::named;
use crate::store::numbers::Numbered as _;
use crate::store::{Lease, Result, Store, StoreError, Tx, event, hour, source, standing_job, sum};
use server::query::{Batch, Columns as _, big, bind, sql};
use shared::api::events::JobEvent;
use shared::ids::{JobId, UnixMs};
use sqlx::any::AnyRow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// Changes by a stored block. The hub is told after the commit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Stored {
    /// Decided tasks, sorted by job and task.
    pub tasks: Vec<StoredTask>,
    /// Running jobs whose Job is stored now. Those over shared data have waited for that.
    pub begun: Vec<JobId>,
    /// Jobs that have ended.
    pub ended: Vec<JobId>,
    /// Jobs with tasks whose taken results are stored now.
    pub reused: Vec<JobId>,
    /// Jobs that run again, because a result that they took became void while they ended.
    pub again: Vec<JobId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoredTask {
    pub job: JobId,
    pub task: u32,
    /// Ledger index of its entry.
    pub index: u64,
    /// Whether it has a Fail, or a certificate whose status is not 0.
    pub failed: bool,
}

const BLOCK: &str = named!(
    "UPDATE ledger_blocks SET state = {BlockState::Stored}, certificate = $2 \
     WHERE height = $1 AND state = {BlockState::Cut} \
     RETURNING at_ms"
);
const CERTIFICATE: &str = named!(
    "UPDATE ledger_blocks SET certificate = $2 WHERE height = $1 AND state = {BlockState::Stored}"
);
static DECISIONS: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH stored (num, idx) AS (",
        2,
        named!(
            ") UPDATE decisions SET idx = stored.idx FROM stored, ledger_queue q \
             WHERE q.num = stored.num AND q.kind IN ({EntryKind::Cert}, {EntryKind::Fail}) \
             AND decisions.job = q.job AND decisions.task = q.task \
             RETURNING decisions.job AS job, decisions.task AS task, decisions.kind AS kind, \
             decisions.status AS status, decisions.idx AS idx"
        ),
    )
});
const COUNT: &str = "UPDATE jobs SET stored = stored + $2, last_seq = last_seq + 1 WHERE num = $1 \
     RETURNING id, last_seq, done_idx";
const OTHERS: &str = named!(
    "SELECT num, kind, job, task, name, version, source, order_num, sum_num FROM ledger_queue \
     WHERE height = $1 AND kind IN ({EntryKind::Job}, {EntryKind::Done}, {EntryKind::Prog}, {EntryKind::Policy}, \
     {EntryKind::Void}, {EntryKind::Source}, {EntryKind::Reuse}, {EntryKind::StandingJob}, \
     {EntryKind::StandingJobDone}, {EntryKind::Study}, {EntryKind::Question}, {EntryKind::Total}) ORDER BY num"
);
const JOB: &str = "UPDATE jobs SET idx = $2, state = CASE state WHEN 'recording' THEN 'running' ELSE state END, \
     deadline_ms = CASE WHEN lasts_ms IS NULL THEN deadline_ms ELSE $3 + lasts_ms END, \
     source_num = (SELECT v.source FROM source_versions v WHERE v.id = jobs.source) \
     WHERE num = $1 RETURNING id, state, source";
/// Counts a job over a source there, and with the standing job of which it is a run.
const COUNT_JOB: [&str; 2] = [
    "UPDATE sources SET jobs = jobs + 1 WHERE num = (SELECT j.source_num FROM jobs j WHERE j.num = $1)",
    "UPDATE orders SET stored_runs = stored_runs + 1 WHERE id = (SELECT j.order_id FROM jobs j WHERE j.num = $1)",
];
const DONE: &str = named!(returning_job_state!(
    "UPDATE jobs SET done_idx = $2, ended_at_ms = $3, last_seq = last_seq + 1, state = ",
    ended_state!(),
    " WHERE num = $1 AND state = 'closing'"
));
const PROGRAM: &str = "UPDATE programs SET idx = $3 WHERE name = $1 AND version = $2";
const FORGET: &str = "DELETE FROM ledger_queue WHERE height = $1";

impl Store {
    /// Records that a block has its storage quorum. `entries` has the queue number and ledger index
    /// of each entry in the block.
    ///
    /// Decisions, jobs and programs get their indexes, jobs start or end, versions of sources are
    /// published, and the entries leave the queue. If the block was stored before, only its
    /// certificate is replaced, as that may have newer cosignatures.
    ///
    /// Fails with [`StoreError::NotQueued`] if `entries` are not those that were cut, and with
    /// [`StoreError::NotCut`] if there is no such block.
    pub async fn ledger_stored(
        &self,
        lease: &Lease,
        height: u64,
        entries: &[(i64, u64)],
        certificate: &str,
        now: UnixMs,
    ) -> Result<Stored> {
        let mut tx = self.tx("ledger_stored").await?;
        lease.check(&mut tx).await?;

        let block = sql!(BLOCK, height, text(certificate));
        let Some(block) = block.fetch_optional(tx.conn()).await? else {
            let again = sqlx::query(CERTIFICATE);
            let again = bind!(again, height, text(certificate));
            if again.execute(tx.conn()).await?.rows_affected() == 0 {
                return Err(StoreError::NotCut(height));
            }
            tx.commit().await?;
            return Ok(Stored::default());
        };

        let cut_at: i64 = block.signed("at_ms")?;
        // Jobs with a void certificate. Those that ran again after their Done may end now.
        let mut again = BTreeSet::new();
        let mut stored = Stored {
            tasks: decisions(&mut tx, entries, now, &mut again).await?,
            ..Stored::default()
        };
        let results = stored.tasks.iter().filter(|task| !task.failed).count() as u64;
        if results > 0 {
            hour::add(&mut tx, cut_at, results, 0).await?;
        }

        let index_of: BTreeMap<i64, u64> = entries.iter().copied().collect();
        let others = sql!(OTHERS, height);
        let mut has_events = false;
        for row in others.fetch_all(tx.conn()).await? {
            let index = index_of.get(&row.signed("num")?);
            let index = big(*index.ok_or(StoreError::NotQueued)?);
            match EntryKind::from_column(row.signed("kind")?) {
                Some(EntryKind::Void) => {
                    void::stored(&mut tx, &row, index).await?;
                    again.insert(row.signed("job")?);
                }
                Some(EntryKind::Source) => {
                    let version = row.signed("source")?;
                    source::recording::stored(&mut tx, version, index, now).await?;
                    has_events = true;
                }
                Some(EntryKind::StandingJob) => {
                    standing_job::recording::stored(&mut tx, row.signed("order_num")?, index)
                        .await?;
                    has_events = true;
                }
                Some(EntryKind::StandingJobDone) => {
                    standing_job::recording::ended(&mut tx, row.signed("order_num")?, index)
                        .await?;
                }
                Some(EntryKind::Reuse) => {
                    let took = reuse::stored(&mut tx, &row, index, cut_at, now).await?;
                    if let Some((job, has_done)) = took {
                        stored.reused.push(job);
                        if has_done {
                            again.insert(row.signed("job")?);
                        }
                    }
                }
                _ => other(&mut tx, &row, index, cut_at, now, &mut stored).await?,
            }
        }

        let forget = sql!(FORGET, height);
        let forgotten = forget.execute(tx.conn()).await?.rows_affected();
        if forgotten != entries.len() as u64 {
            return Err(StoreError::NotQueued);
        }

        stored.reused.sort_unstable();
        stored.reused.dedup();
        taken::forget_decided(&mut tx).await?;
        for job in again {
            if let Some((id, _)) = void::end_again(&mut tx, job, now).await? {
                stored.ended.push(id);
            }
        }

        tx.commit().await?;
        if has_events {
            self.source_changes.send_replace(());
        }
        Ok(stored)
    }
}

/// Stored decisions of one job.
#[derive(Default)]
struct OfJob {
    accepted: i64,
    /// Task, index, and whether it failed.
    tasks: Vec<(u32, u64, bool)>,
}

/// Sets the ledger indexes of decisions and writes one event for each job.
async fn decisions(
    tx: &mut Tx,
    entries: &[(i64, u64)],
    now: UnixMs,
    again: &mut BTreeSet<i64>,
) -> Result<Vec<StoredTask>> {
    let mut jobs: BTreeMap<i64, OfJob> = BTreeMap::new();
    for (sql, rows) in DECISIONS.cut(tx.dialect, entries) {
        let mut query = sqlx::query(sql);
        for (num, index) in rows {
            query = bind!(query, num, index);
        }
        for row in query.fetch_all(tx.conn()).await? {
            let failed = row.flag("kind")? || row.signed("status")? != 0;
            let job = jobs.entry(row.signed("job")?).or_default();
            job.accepted = job.accepted.saturating_add(i64::from(!failed));
            job.tasks
                .push((row.number("task")?, row.number("idx")?, failed));
        }
    }

    let mut all = Vec::with_capacity(entries.len());
    for (num, mut of_job) in jobs {
        of_job.tasks.sort_unstable();
        let tasks = of_job.tasks.iter().map(|(task, ..)| *task).collect();
        let (job, has_done) = count(tx, num, of_job.accepted, tasks, now).await?;
        if has_done {
            again.insert(num);
        }
        let of_job = of_job.tasks.into_iter();
        all.extend(of_job.map(|(task, index, failed)| StoredTask {
            job,
            task,
            index,
            failed,
        }));
    }
    Ok(all)
}

/// Counts stored decisions of a job, and says so in an event. Returns the job, and whether it has a
/// Done already.
pub(super) async fn count(
    tx: &mut Tx,
    num: i64,
    accepted: i64,
    tasks: Vec<u32>,
    now: UnixMs,
) -> Result<(JobId, bool)> {
    let row = sql!(COUNT, num, accepted).fetch_one(tx.conn()).await?;
    let seq = row.number("last_seq")?;
    event::insert(tx, &[(num, seq, &JobEvent::TaskStored { tasks })], now).await?;
    let has_done = row.signed_or_null("done_idx")?.is_some();
    Ok((row.id("id")?, has_done))
}

/// Handles a Job, Done, Prog or Policy, or an entry of private sums.
async fn other(
    tx: &mut Tx,
    row: &AnyRow,
    index: i64,
    cut_at: i64,
    now: UnixMs,
    stored: &mut Stored,
) -> Result<()> {
    match EntryKind::from_column(row.signed("kind")?) {
        Some(EntryKind::Job) => {
            let job = sql!(JOB, row.signed("job")?, index, cut_at);
            let job = job.fetch_one(tx.conn()).await?;
            if job.string("state")? == JobStage::Running.word() {
                stored.begun.push(job.id("id")?);
            }
            if job.bytes_or_null("source")?.is_some() {
                for sql in COUNT_JOB {
                    sql!(sql, row.signed("job")?).execute(tx.conn()).await?;
                }
            }
        }
        Some(EntryKind::Done) => {
            let job = sql!(DONE, row.signed("job")?, index, now);
            if let Some(job) = job.fetch_optional(tx.conn()).await? {
                let is_complete = job.string("state")? == JobStage::Complete.word();
                if is_complete && job.signed("accepted")? > 0 {
                    hour::add(tx, cut_at, 0, 1).await?;
                }
                let id = job.id("id")?;
                if taken::reopen_if_lost(tx, job.signed("num")?, now).await? {
                    stored.again.push(id);
                } else {
                    record_job_state(tx, &job, now).await?;
                    stored.ended.push(id);
                }
            }
        }
        Some(kind @ (EntryKind::Study | EntryKind::Question | EntryKind::Total)) => {
            sum::recording::stored(tx, kind, row.signed("sum_num")?, index, cut_at).await?;
        }
        Some(EntryKind::Policy) => policy::stored(tx, index).await?,
        _ => {
            let program = sql!(PROGRAM, row.string("name")?, row.string("version")?, index);
            program.execute(tx.conn()).await?;
        }
    }
    Ok(())
}
