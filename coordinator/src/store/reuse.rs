//! Results that later jobs of the same submitter take (LEDGER.md section 2, Reuse): what is known
//! about a computation, and which tasks took what.
//!
//! A taken result is a row of `decisions` like any other, with the certificate of the earlier job.

use super::column::{concat, with_digests};
use super::doubt::is_doubtful;
use super::job::blobs::{self, BlobRole};
use super::names::named;
use super::numbers::{ResultProblem, variant_or_null};
use super::{Lease, Result, Store, StoreError, Tx, blob, event, ledger};
use server::query::{Batch, Columns as _, bind, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::ReuseView;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, DAY_MS, Digest, JobId, SubmitterKey, UnixMs};
use shared::job::NotReused;
use shared::ledger::entry::reuse::{Reuse, Taken};
use sqlx::any::AnyRow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The outcome of the earlier task (`d`) with the output of the job that holds it (`h`). The
/// certificate stays in the row of the earlier task.
/// `CROSS JOIN` makes SQLite begin with the few ranges.
macro_rules! take_results {
    ($($condition:expr),*) => {
        concat!(
            ") INSERT INTO decisions (job, task, seq, kind, attempt, status, code, fuel, relaxed, reason, \
             output_len, \
             output_sha256, decided_at_ms, votes, dissent, entry, output, of_job, of_task) \
             SELECT t.job, t.task + d.task - t.of_task, t.seq + d.task - t.of_task, {DecisionKind::Cert}, \
             d.attempt, {Status::Ok}, d.code, d.fuel, \
             d.relaxed, 0, d.output_len, d.output_sha256, t.at_ms, 0, 0, substr(d.entry, 1, 0), \
             COALESCE(h.output, d.output), d.job, d.task \
             FROM taken t CROSS JOIN decisions d LEFT JOIN results r ON r.job = d.job AND r.task = d.task \
             LEFT JOIN decisions h ON h.job = r.holder AND h.task = r.holder_task \
             AND h.output_sha256 = d.output_sha256 \
             WHERE d.job = t.of_job AND d.task >= t.of_task AND d.task < t.of_task + t.tasks \
             AND d.kind = {DecisionKind::Cert} AND d.status = {Status::Ok} AND d.of_job IS NULL",
            $($condition,)*
            " ON CONFLICT (job, task) DO NOTHING RETURNING task, of_job, of_task, output_sha256, \
             CASE WHEN output IS NULL AND output_len > 0 THEN 1 ELSE 0 END AS is_blob"
        )
    };
}

/// How long it is known why an old result cannot be taken, after its output was deleted, in ms.
const KNOWN_MS: u64 = 30 * DAY_MS;
/// Rows changed in one transaction.
const AT_ONCE: i64 = 8192;
/// Jobs that ended before `$1` and hold results that can still be taken.
const HOLDERS: &str = "SELECT h.num FROM jobs h WHERE h.ended_at_ms < $1 \
     AND EXISTS (SELECT 1 FROM results r WHERE r.holder = h.num AND r.problem IS NULL) ORDER BY h.num";
const DELETED: &str = named!(
    "UPDATE results SET problem = {ResultProblem::OutputDeleted} WHERE holder = $1 AND problem IS NULL"
);
/// Jobs that ended before `$1`, hold results, and have no outputs.
const OLD_HOLDERS: &str = "SELECT h.num FROM jobs h WHERE h.ended_at_ms < $1 AND h.blobs_deleted = 1 \
     AND EXISTS (SELECT 1 FROM results r WHERE r.holder = h.num) ORDER BY h.num";
const FORGET: &str = "DELETE FROM results WHERE holder = $1 AND (input_sha256, computation) IN \
     (SELECT input_sha256, computation FROM results WHERE holder = $1 LIMIT $2)";
const FORGET_LOST: &str = "DELETE FROM lost WHERE EXISTS \
     (SELECT 1 FROM jobs j WHERE j.num = lost.job AND j.blobs_deleted = 1)";
/// Puts the other certificate for the same computation and input into the place of one that no
/// longer counts, if that one still does.
const REPLACE: &str = named!(
    "UPDATE results SET job = other_job, task = other_task, trust = other_trust, \
     holder = other_job, holder_task = other_task, problem = NULL, other_job = NULL WHERE job = $1 AND task = $2 \
     AND EXISTS (SELECT 1 FROM decisions d WHERE d.job = results.other_job AND d.task = results.other_task \
     AND d.kind = {DecisionKind::Cert} AND d.status = {Status::Ok} AND d.of_job IS NULL)"
);
const MARK_VOID: &str =
    named!("UPDATE results SET problem = {ResultProblem::Void} WHERE job = $1 AND task = $2");
const FORGET_OF_TASK: &str = "DELETE FROM results WHERE job = $1 AND task = $2";
const HOLD_AGAIN: &str =
    "UPDATE results SET holder = job, holder_task = task WHERE holder = $1 AND holder_task = $2";

/// Locks the job, if it runs, and takes event numbers.
const LOCK: &str = "UPDATE jobs SET last_seq = last_seq + $2 WHERE id = $1 AND state = 'running' \
     RETURNING num, last_seq, submitter_key, signed";
const NUMS: &str =
    with_digests!("SELECT id, num FROM jobs WHERE id IN (SELECT d.sha256 FROM digests d)");
/// Copies the logs of the taken results, so that their warnings are kept as long as their outputs.
/// The job with the certificate has them until it expires. So has the holder of the result.
const COPY_LOGS: [&str; 2] = [
    "INSERT INTO task_logs (job, task, node_key, attempt, seat, outcome, stderr) \
     SELECT d.job, d.task, l.node_key, l.attempt, l.seat, l.outcome, l.stderr \
     FROM decisions d CROSS JOIN task_logs l \
     WHERE d.job = $1 AND d.seq >= $2 AND l.job = d.of_job AND l.task = d.of_task \
     ON CONFLICT (job, task, node_key) DO NOTHING",
    "INSERT INTO task_logs (job, task, node_key, attempt, seat, outcome, stderr) \
     SELECT d.job, d.task, l.node_key, l.attempt, l.seat, l.outcome, l.stderr \
     FROM decisions d CROSS JOIN results r CROSS JOIN task_logs l \
     WHERE d.job = $1 AND d.seq >= $2 AND r.job = d.of_job AND r.task = d.of_task \
     AND l.job = r.holder AND l.task = r.holder_task \
     ON CONFLICT (job, task, node_key) DO NOTHING",
];
const HOLD: &str = "UPDATE results SET holder = d.job, holder_task = d.task FROM decisions d \
     WHERE d.job = $1 AND d.seq >= $2 AND results.job = d.of_job AND results.task = d.of_task";
const COUNT: &str = "UPDATE jobs SET accepted = accepted + $2, output_bytes = output_bytes \
     + (SELECT COALESCE(SUM(d.output_len), 0) FROM decisions d WHERE d.job = $1 AND d.seq >= $3) WHERE num = $1";

/// What is known about a computation for one input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeptResult {
    pub input_sha256: Digest,
    /// The job and its task that have the certificate.
    pub job: JobId,
    pub task: u32,
    /// Why it cannot be taken: `Failed`, `Void`, `OutputDeleted`, or `Audited` if it is in doubt.
    pub problem: Option<NotReused>,
}

/// Storage nodes keep an output for as long as the last job needs it that has taken it.
const RESULTS: &str = named!(with_digests!(
    "SELECT r.input_sha256, r.task, r.problem, j.id AS job, \
     CASE WHEN h.blobs_deleted = 0 AND (h.ended_at_ms IS NULL OR h.ended_at_ms >= $4) \
     AND EXISTS (SELECT 1 FROM decisions d WHERE d.job = r.job AND d.task = r.task AND d.idx IS NOT NULL \
     AND NOT EXISTS (SELECT 1 FROM blobs x WHERE x.sha256 = d.output_sha256 AND x.lost = 1)) \
     THEN 1 ELSE 0 END AS is_kept, CASE WHEN ",
    is_doubtful!("r"),
    " THEN 1 ELSE 0 END AS is_doubtful \
     FROM results r JOIN jobs j ON j.num = r.job JOIN jobs h ON h.num = r.holder \
     WHERE r.computation = $3 AND r.input_sha256 IN (SELECT d.sha256 FROM digests d)"
));
/// Reads one row of the index `results_input` for each input, however many jobs had that input.
const WITH_INPUTS: &str = with_digests!(
    "SELECT d.sha256 AS input_sha256, (SELECT j.id FROM jobs j WHERE j.num = \
     (SELECT r.job FROM results r WHERE r.submitter_key = $3 AND r.input_sha256 = d.sha256 \
     ORDER BY r.job DESC LIMIT 1)) AS job FROM digests d"
);
const SET_REUSE: &str = "UPDATE jobs SET reuse = $2 WHERE id = $1";
const LOST: &str = "SELECT l.task FROM lost l WHERE l.job = (SELECT num FROM jobs WHERE id = $1) \
     AND NOT EXISTS (SELECT 1 FROM decisions d WHERE d.job = l.job AND d.task = l.task) ORDER BY l.task";
const ANY: &str = "SELECT 1 AS yes FROM jobs WHERE computation IS NOT NULL AND idx IS NOT NULL \
     UNION ALL SELECT 1 AS yes FROM orders WHERE idx IS NOT NULL LIMIT 1";

impl Store {
    /// What is known about a computation for these inputs. Inputs that were never computed are left
    /// out. Results whose last holder ended before `kept_since` count as deleted, and so do those
    /// whose certificate is not on the ledger yet.
    pub async fn results_of(
        &self,
        computation: i64,
        inputs: &[Digest],
        kept_since: UnixMs,
    ) -> Result<Vec<KeptResult>> {
        if inputs.is_empty() {
            return Ok(Vec::new());
        }
        let query = sql!(
            RESULTS,
            concat(inputs),
            inputs.len(),
            computation,
            kept_since
        );
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(kept_result).collect()
    }

    /// For each of these inputs the newest job of the key that has computed it, whatever it
    /// computed. Jobs that do not share their results are not known here.
    pub async fn jobs_with_inputs(
        &self,
        key: SubmitterKey,
        inputs: &[Digest],
    ) -> Result<BTreeMap<Digest, JobId>> {
        if inputs.is_empty() {
            return Ok(BTreeMap::new());
        }
        let query = sql!(WITH_INPUTS, concat(inputs), inputs.len(), key);
        let rows = query.fetch_all(&self.reader).await?;
        let mut jobs = BTreeMap::new();
        for row in &rows {
            if let Some(job) = row.id_or_null("job")? {
                jobs.insert(row.digest("input_sha256")?, job);
            }
        }
        Ok(jobs)
    }

    /// Records what [`Store::results_of`] led to, so that it is not looked up again.
    pub async fn job_set_reuse(&self, lease: &Lease, job: JobId, reuse: &ReuseView) -> Result<()> {
        let mut tx = self.tx("job_set_reuse").await?;
        lease.check(&mut tx).await?;
        set_view(&mut tx, job, reuse).await?;
        tx.commit().await
    }

    /// Tasks whose taken result became void and that are undecided, ascending.
    pub async fn lost_tasks(&self, job: JobId) -> Result<Vec<u32>> {
        let rows = sql!(LOST, job).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.number("task")).collect()
    }

    /// Whether the ledger has a job that shares results, or a standing job.
    pub async fn has_reuse(&self) -> Result<bool> {
        let any = sqlx::query(ANY).fetch_optional(&self.reader).await?;
        Ok(any.is_some())
    }

    /// Marks results whose outputs are deleted soon: the next certificate for the same computation
    /// then replaces them. `keep_days` is how long outputs are kept after the end of their job.
    /// Results whose outputs were deleted long ago are forgotten.
    pub(in crate::store) async fn forget_results(&self, now: UnixMs, keep_days: u32) -> Result<()> {
        let keep_ms = DAY_MS.saturating_mul(u64::from(keep_days));
        let ago = |ms: u64| UnixMs(now.0.saturating_sub(ms));
        // Nobody takes a result in the last day of its output.
        let soon = ago(keep_ms.saturating_sub(DAY_MS.min(keep_ms / 2)));
        for holder in self.holders(HOLDERS, soon).await? {
            sql!(DELETED, holder).execute(&self.writer).await?;
        }
        let long_ago = ago(keep_ms.saturating_add(KNOWN_MS));
        for holder in self.holders(OLD_HOLDERS, long_ago).await? {
            let forget = || sql!(FORGET, holder, AT_ONCE);
            self.repeat(forget, AT_ONCE).await?;
        }
        sqlx::query(FORGET_LOST).execute(&self.writer).await?;
        Ok(())
    }

    async fn holders(&self, sql: &'static str, ended_before: UnixMs) -> Result<Vec<i64>> {
        let rows = sql!(sql, ended_before).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.signed("num")).collect()
    }

    /// Gives undecided tasks of a running job the results of earlier jobs, and queues Reuse entries
    /// for them. `taken` ascends by task and has at most 16,384 tasks. Writes one `task.reused`
    /// event. Leaves out tasks that are decided by now and results that are void by now. Returns
    /// how many were taken.
    pub async fn results_take(
        &self,
        lease: &Lease,
        job: JobId,
        taken: &[Taken],
        now: UnixMs,
    ) -> Result<u32> {
        // A job cannot take results from itself.
        let others = taken.iter().filter(|one| one.of_job != job);
        let wanted = Reuse::of_tasks(job, others.copied());
        let mut tx = self.tx("results_take").await?;
        lease.check(&mut tx).await?;
        let Some(locked) = lock(&mut tx, job, &wanted).await? else {
            return Ok(0);
        };
        let (taken, blobs) = locked.take(&mut tx, &wanted, &TAKE, now).await?;
        for sha256 in blobs {
            if !blob::renew(&mut tx, sha256, now).await? {
                return Err(StoreError::BlobGone(sha256));
            }
        }
        if taken.is_empty() {
            return Ok(0);
        }
        let count = locked.record(&mut tx, taken, now).await?;
        self.commit_queued(tx).await?;
        Ok(count)
    }

    /// Takes the results that a Reuse entry on the ledger names, to rebuild a store. Outputs that
    /// no storage node has are missing then. Returns `false` and changes nothing if one of the
    /// results cannot be taken.
    pub(crate) async fn results_take_again(
        &self,
        lease: &Lease,
        reuse: &Reuse,
        now: UnixMs,
    ) -> Result<bool> {
        let wanted = std::slice::from_ref(reuse);
        let mut tx = self.tx("results_take_again").await?;
        lease.check(&mut tx).await?;
        let Some(locked) = lock(&mut tx, reuse.job_id, wanted).await? else {
            return Ok(false);
        };
        let (taken, _) = locked.take(&mut tx, wanted, &TAKE_AGAIN, now).await?;
        if taken.len() as u64 != u64::from(reuse.task_count()) {
            return Ok(false);
        }
        locked.record(&mut tx, taken, now).await?;
        self.commit_queued(tx).await?;
        Ok(true)
    }
}

pub(super) async fn set_view(tx: &mut Tx, job: JobId, reuse: &ReuseView) -> Result<()> {
    let body = serde_json::to_string(reuse).expect("it has no map keys or floats");
    sql!(SET_REUSE, job, body).execute(tx.conn()).await?;
    Ok(())
}

fn kept_result(row: &AnyRow) -> Result<KeptResult> {
    let is_kept = row.flag("is_kept")?;
    Ok(KeptResult {
        input_sha256: row.digest("input_sha256")?,
        job: row.id("job")?,
        task: row.number("task")?,
        problem: match variant_or_null(row, "problem")? {
            None if is_kept && row.flag("is_doubtful")? => Some(NotReused::Audited),
            None if is_kept => None,
            Some(ResultProblem::Failed) => Some(NotReused::Failed),
            Some(ResultProblem::Void) => Some(NotReused::Void),
            None | Some(ResultProblem::OutputDeleted) => Some(NotReused::OutputDeleted),
        },
    })
}

/// Handles a certificate that is void. The caller has deleted its decision.
pub(in crate::store) async fn mark_void(tx: &mut Tx, job: i64, task: u32) -> Result<()> {
    if change(tx, REPLACE, job, task).await? == 0 {
        change(tx, MARK_VOID, job, task).await?;
    }
    Ok(())
}

/// Forgets the result of a task whose decision was deleted. If it was taken, the job that has the
/// certificate holds the output again.
pub(in crate::store) async fn forget(tx: &mut Tx, job: i64, task: u32) -> Result<()> {
    if change(tx, REPLACE, job, task).await? == 0 {
        change(tx, FORGET_OF_TASK, job, task).await?;
    }
    change(tx, HOLD_AGAIN, job, task).await?;
    Ok(())
}

async fn change(tx: &mut Tx, sql: &'static str, job: i64, task: u32) -> Result<u64> {
    let query = sql!(sql, job, task);
    Ok(query.execute(tx.conn()).await?.rows_affected())
}

/// Storage nodes refuse a result whose certificate is not on the ledger.
static TAKE: LazyLock<Batch> = LazyLock::new(|| {
    ranges(named!(take_results!(
        " AND d.idx IS NOT NULL AND (d.output_len = 0 OR COALESCE(h.output, d.output) IS NOT NULL \
         OR EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = d.output_sha256 AND b.lost = 0)) AND NOT ",
        is_doubtful!("d")
    )))
});
static TAKE_AGAIN: LazyLock<Batch> = LazyLock::new(|| ranges(named!(take_results!())));

/// The job whose tasks take results.
struct Taker {
    id: JobId,
    num: i64,
    submitter: SubmitterKey,
    chain: ChainId,
    /// Number of the first event.
    first_seq: u64,
    /// Number of the event that says how many results were taken.
    last_seq: u64,
}

/// The statement `tail` for ranges of tasks in a row.
fn ranges(tail: &str) -> Batch {
    let head = "WITH taken (job, task, of_job, of_task, tasks, seq, at_ms) AS (";
    Batch::new(head, 7, tail)
}

/// Locks the job with an event number for each task and one more. Returns `None` if it does not
/// run.
async fn lock(tx: &mut Tx, job: JobId, wanted: &[Reuse]) -> Result<Option<Taker>> {
    let tasks: u64 = wanted
        .iter()
        .map(|reuse| u64::from(reuse.task_count()))
        .sum();
    let lock = sql!(LOCK, job, tasks.saturating_add(1));
    let Some(row) = lock.fetch_optional(tx.conn()).await? else {
        return Ok(None);
    };
    let last_seq: u64 = row.number("last_seq")?;
    Ok(Some(Taker {
        id: job,
        num: row.signed("num")?,
        submitter: row.id("submitter_key")?,
        chain: chain_of(&row.bytes("signed")?).ok_or(StoreError::Corrupt("jobs.signed"))?,
        first_seq: last_seq.saturating_sub(tasks),
        last_seq,
    }))
}

/// The ledger of a signed structure, which is named behind the label.
fn chain_of(signed: &[u8]) -> Option<ChainId> {
    let chain = signed.get(16..)?.first_chunk()?;
    Some(ChainId(*chain))
}

impl Taker {
    /// Inserts the decisions. Returns the tasks that were undecided, and the outputs that are
    /// blobs, in the order of their digests.
    async fn take(
        &self,
        tx: &mut Tx,
        wanted: &[Reuse],
        statement: &'static Batch,
        now: UnixMs,
    ) -> Result<(Vec<Taken>, BTreeSet<Digest>)> {
        let nums = nums(tx, wanted).await?;
        let mut seq = self.first_seq;
        let mut rows = Vec::new();
        for reuse in wanted {
            let Some(of_job) = nums.get(&reuse.of_job) else {
                continue;
            };
            for range in &reuse.ranges {
                rows.push((*of_job, *range, seq));
                seq = seq.saturating_add(u64::from(range.count));
            }
        }
        let ids: BTreeMap<i64, JobId> = nums.into_iter().map(|(id, num)| (num, id)).collect();
        let (mut taken, mut blobs) = (Vec::new(), BTreeSet::new());
        for (sql, chunk) in statement.cut(tx.dialect, &rows) {
            let mut query = sqlx::query(sql);
            for (of_job, range, seq) in chunk {
                query = bind!(
                    query,
                    self.num,
                    range.task,
                    of_job,
                    range.of_task,
                    range.count,
                    seq,
                    now
                );
            }
            for row in query.fetch_all(tx.conn()).await? {
                if row.flag("is_blob")? {
                    blobs.insert(row.digest("output_sha256")?);
                }
                let of_job = ids.get(&row.signed("of_job")?);
                taken.push(Taken {
                    task: row.number("task")?,
                    of_job: *of_job.ok_or(StoreError::Corrupt("decisions.of_job"))?,
                    of_task: row.number("of_task")?,
                });
            }
        }
        let outputs: Vec<Digest> = blobs.iter().copied().collect();
        blobs::add(tx, self.num, self.submitter, BlobRole::Output, &outputs).await?;
        taken.sort_unstable();
        Ok((taken, blobs))
    }

    /// Counts the taken results, says so in an event, and queues their Reuse entries.
    async fn record(&self, tx: &mut Tx, taken: Vec<Taken>, now: UnixMs) -> Result<u32> {
        let count = u32::try_from(taken.len()).unwrap_or(u32::MAX);
        for sql in COPY_LOGS.into_iter().chain([HOLD]) {
            let query = sql!(sql, self.num, self.first_seq);
            query.execute(tx.conn()).await?;
        }
        let add = sql!(COUNT, self.num, count, self.first_seq);
        add.execute(tx.conn()).await?;
        let reused = JobEvent::TaskReused { tasks: count };
        event::insert(tx, &[(self.num, self.last_seq, &reused)], now).await?;
        for reuse in Reuse::of_tasks(self.id, taken) {
            let body = reuse.encode(self.chain);
            ledger::queue::add_reuse(tx, self.num, reuse.task_count(), &body).await?;
        }
        Ok(count)
    }
}

/// Numbers of the earlier jobs. Unknown ones are left out.
async fn nums(tx: &mut Tx, wanted: &[Reuse]) -> Result<BTreeMap<JobId, i64>> {
    if wanted.is_empty() {
        return Ok(BTreeMap::new());
    }
    let ids: Vec<Digest> = wanted.iter().map(|reuse| Digest(reuse.of_job.0)).collect();
    let query = sql!(NUMS, concat(&ids), ids.len());
    let rows = query.fetch_all(tx.conn()).await?;
    let nums = rows
        .iter()
        .map(|row| Ok((row.id("id")?, row.signed("num")?)));
    nums.collect()
}
