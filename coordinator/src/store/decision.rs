//! Reads decided tasks, with their certificates, outputs and logs.

use super::commit::TaskLogRecord;
use super::names::named;
use super::page::{Page, one_more};
use super::{Result, Store, StoreError};
use futures_util::TryStreamExt as _;
use server::query::{Columns as _, sql};
use shared::crypto::codec::Reader;
use shared::ids::{Digest, JobId, UnixMs};
use shared::vote::outcome::{Outcome, Status};
use sqlx::any::AnyRow;

/// A taken result has its certificate in the row of the earlier task. A copy would take about a
/// kilobyte for each task of each run of a standing job, and no row is ever deleted.
macro_rules! select_decisions {
    ($output:literal, $tail:literal) => {
        concat!(
            "SELECT task, seq, kind, attempt, status, code, fuel, relaxed, failure, output_len, output_sha256, \
             decided_at_ms, idx, CASE WHEN of_job IS NULL THEN entry ELSE (SELECT e.entry FROM decisions e \
             WHERE e.job = decisions.of_job AND e.task = decisions.of_task) END AS entry, \
             (SELECT o.id FROM jobs o WHERE o.num = decisions.of_job) AS of_job, ",
            $output,
            " FROM decisions WHERE job = (SELECT num FROM jobs WHERE id = $1) ",
            $tail
        )
    };
}

const AFTER: &str = "SELECT task, seq, kind, status, code, idx FROM decisions \
     WHERE job = $1 AND seq > $2 ORDER BY seq LIMIT $3";
/// The first condition lets SQLite use the index on failed tasks.
const EXIT_CODES: &str = named!(
    "SELECT code, COUNT(*) AS tasks FROM decisions \
     WHERE job = $1 AND (kind = {DecisionKind::Fail} OR status <> {Status::Ok}) AND kind = {DecisionKind::Cert} \
     AND status = {Status::Exit} GROUP BY code"
);
const HAS_OUTPUT: &str = "SELECT 1 AS yes FROM decisions WHERE job = (SELECT num FROM jobs WHERE id = $1) \
     AND output_sha256 = $2 AND output_len > 65536 LIMIT 1";

/// Maximum number of logs that are read as examples. Each has at most 4 KiB.
const FIRST_LOGS: i64 = 512;
const COUNT: &str = "SELECT COUNT(*) AS tasks FROM (SELECT task FROM task_logs \
     WHERE job = (SELECT num FROM jobs WHERE id = $1) GROUP BY task HAVING COUNT(*) >= $2) AS logged";
const FIRST: &str = "SELECT task, stderr FROM task_logs \
     WHERE job = (SELECT num FROM jobs WHERE id = $1) ORDER BY task, node_key LIMIT $2";

const OUTPUTS_AFTER: &str = "SELECT seq, idx, output_len, output_sha256, output FROM decisions \
     WHERE job = $1 AND seq > $2 ORDER BY seq LIMIT 1000";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecisionRecord {
    pub task: u32,
    /// Number of its event within the job.
    pub seq: u64,
    /// The attempt that decided the task.
    pub attempt: u16,
    /// The accepted outcome; `None` if there is no certificate.
    pub outcome: Option<Outcome>,
    /// Bits of `relaxed` in LEDGER.md.
    pub relaxed: u8,
    /// Why there is no certificate, in words.
    pub failure: Option<String>,
    pub decided_at_ms: UnixMs,
    /// Ledger index of its entry, once stored. For a result that was taken, that of the Reuse
    /// entry.
    pub index: Option<u64>,
    /// The encoded Cert or Fail. For a result that was taken, the Cert of the earlier job.
    pub entry: Vec<u8>,
    /// The earlier job from which the result was taken.
    pub of_job: Option<JobId>,
    /// The bytes of a small output, if they were asked for and are still kept. Larger outputs are
    /// blobs. An empty output is `Some` too.
    pub output: Option<Vec<u8>>,
}

/// A page ends once its entries and outputs reach this size.
const PAGE_BYTES: usize = 4 << 20;

const PAGE: &str = select_decisions!("NULL AS output", "AND task > $2 ORDER BY task LIMIT $3");
const PAGE_WITH_OUTPUT: &str = select_decisions!("output", "AND task > $2 ORDER BY task LIMIT $3");
const SINCE: &str = select_decisions!("output", "AND seq > $2 ORDER BY seq LIMIT $3");
const GET: &str = select_decisions!("output", "AND task = $2");
const FAILED: &str = named!(select_decisions!(
    "NULL AS output",
    "AND task > $2 AND (kind = {DecisionKind::Fail} OR status <> {Status::Ok}) ORDER BY task LIMIT $3"
));
const DECIDED: &str =
    "SELECT task FROM decisions WHERE job = (SELECT num FROM jobs WHERE id = $1) ORDER BY task";
const LOGS: &str = "SELECT node_key, attempt, seat, outcome, stderr FROM task_logs \
     WHERE job = (SELECT num FROM jobs WHERE id = $1) AND task = $2 ORDER BY attempt, seat";

impl Store {
    /// Decided tasks after task `after`, or from the first one, in task order. A page ends early
    /// once its entries and outputs reach 4 MiB.
    pub async fn decisions_after(
        &self,
        job: JobId,
        after: Option<u32>,
        limit: u32,
        with_output: bool,
    ) -> Result<Page<DecisionRecord, u32>> {
        let sql = if with_output { PAGE_WITH_OUTPUT } else { PAGE };
        self.decisions(sql, job, after, limit).await
    }

    /// Failed tasks after task `after`: those without a certificate, and those whose outcome has
    /// another status than 0.
    pub async fn failures_after(
        &self,
        job: JobId,
        after: Option<u32>,
        limit: u32,
    ) -> Result<Page<DecisionRecord, u32>> {
        self.decisions(FAILED, job, after, limit).await
    }

    /// All decisions after number `seq`, with their small outputs, in the order of their numbers.
    /// `None` if they are more than `limit`, or their entries and outputs have more than `room` bytes.
    pub async fn decisions_since(
        &self,
        job: JobId,
        seq: u64,
        limit: u32,
        mut room: usize,
    ) -> Result<Option<Vec<DecisionRecord>>> {
        let query = sql!(SINCE, job, seq, one_more(limit));
        let mut rows = query.fetch(&self.reader);
        let mut records = Vec::new();
        while let Some(row) = rows.try_next().await? {
            let record = record(&row)?;
            let bytes = record.entry.len() + record.output.as_ref().map_or(0, Vec::len);
            if bytes > room || records.len() >= limit as usize {
                return Ok(None);
            }
            room -= bytes;
            records.push(record);
        }
        Ok(Some(records))
    }

    async fn decisions(
        &self,
        sql: &'static str,
        job: JobId,
        after: Option<u32>,
        limit: u32,
    ) -> Result<Page<DecisionRecord, u32>> {
        let query = sql!(sql, job, after.map_or(-1, i64::from), one_more(limit));
        let mut rows = query.fetch(&self.reader);
        let mut records = Vec::new();
        let mut room = PAGE_BYTES;
        let mut full = false;
        while let Some(row) = rows.try_next().await? {
            full = room == 0;
            if full {
                break;
            }
            let record = record(&row)?;
            let output = record.output.as_ref().map_or(0, Vec::len);
            room = room.saturating_sub(record.entry.len() + output);
            records.push(record);
        }
        let mut page = Page::cut(records, limit, |last: &DecisionRecord| last.task);
        if full {
            page.next = page.items.last().map(|last| last.task);
        }
        Ok(page)
    }

    /// The decision on one task, with its output if that is small.
    pub async fn decision_get(&self, job: JobId, task: u32) -> Result<Option<DecisionRecord>> {
        let row = sql!(GET, job, task).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Numbers of all decided tasks, ascending. The coordinator reads them when it starts.
    pub async fn decided_tasks(&self, job: JobId) -> Result<Vec<u32>> {
        let query = sql!(DECIDED, job);
        let rows = query.fetch(&self.reader).map_err(StoreError::from);
        let tasks = rows.and_then(async |row| row.number::<u32>("task"));
        tasks.try_collect().await
    }

    /// Guests' stderr in one task, by attempt and seat.
    pub async fn task_logs(&self, job: JobId, task: u32) -> Result<Vec<TaskLogRecord>> {
        let rows = sql!(LOGS, job, task).fetch_all(&self.reader).await?;
        rows.iter().map(log).collect()
    }

    /// Stored decisions after number `seq`, in the order of their numbers. `job` is the job's
    /// `num`.
    ///
    /// The ledger stores decisions in this order, so the list ends before the first one that is
    /// not stored. The next call finds it.
    pub async fn task_ends(&self, job: i64, seq: u64, limit: u32) -> Result<Page<TaskEnd, u64>> {
        let query = sql!(AFTER, job, seq, one_more(limit));
        let mut rows = query.fetch(&self.reader);
        let mut ends = Vec::new();
        while let Some(row) = rows.try_next().await? {
            if row.signed_or_null("idx")?.is_none() {
                break;
            }
            ends.push(end(&row)?);
        }
        Ok(Page::cut(ends, limit, |last: &TaskEnd| last.seq))
    }

    /// Exit codes other than 0, each with the number of tasks that ended with it. `job` is the
    /// job's `num`.
    pub async fn exit_codes(&self, job: i64) -> Result<Vec<(u32, u32)>> {
        let rows = sql!(EXIT_CODES, job).fetch_all(&self.reader).await?;
        let codes = rows
            .iter()
            .map(|row| Ok((row.number("code")?, row.number("tasks")?)));
        codes.collect()
    }

    /// Whether a task of the job has this output, which is larger than
    /// [`crate::store::INLINE_BYTES`].
    pub async fn job_has_large_output(&self, job: JobId, sha256: Digest) -> Result<bool> {
        let query = sql!(HAS_OUTPUT, job, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Number of decided tasks with logs of at least `volunteers` volunteers.
    pub async fn tasks_with_logs(&self, job: JobId, volunteers: u8) -> Result<u32> {
        let query = sql!(COUNT, job, volunteers);
        query.fetch_one(&self.reader).await?.number("tasks")
    }

    /// Logs of the first tasks that have any, each with its task.
    pub async fn first_logs(&self, job: JobId) -> Result<Vec<(u32, Vec<u8>)>> {
        let rows = sql!(FIRST, job, FIRST_LOGS).fetch_all(&self.reader).await?;
        let logs = rows
            .iter()
            .map(|row| Ok((row.number("task")?, row.bytes("stderr")?)));
        logs.collect()
    }

    /// Outputs of stored decisions after number `seq`, in the order of their numbers. `job` is the
    /// job's `num`. The list ends with the output that reaches `room` bytes, and after 1,000.
    ///
    /// As in [`Store::task_ends`], it ends before the first decision that is not stored.
    pub async fn task_outputs(&self, job: i64, seq: u64, room: u64) -> Result<Vec<TaskOutput>> {
        let query = sql!(OUTPUTS_AFTER, job, seq);
        let mut rows = query.fetch(&self.reader);
        let mut outputs = Vec::new();
        let mut total = 0_u64;
        while total < room {
            let Some(row) = rows.try_next().await? else {
                break;
            };
            if row.signed_or_null("idx")?.is_none() {
                break;
            }
            let len = row.number("output_len")?;
            total = total.saturating_add(len);
            outputs.push(TaskOutput {
                seq: row.number("seq")?,
                len,
                sha256: row.digest("output_sha256")?,
                bytes: row.bytes_or_null("output")?,
            });
        }
        Ok(outputs)
    }
}

fn record(row: &AnyRow) -> Result<DecisionRecord> {
    let failed = row.flag("kind")?;
    let outcome = outcome(row)?;
    let is_empty = !failed && outcome.output_len == 0;
    let output = row.bytes_or_null("output")?;
    Ok(DecisionRecord {
        task: row.number("task")?,
        seq: row.number("seq")?,
        attempt: row.number("attempt")?,
        outcome: (!failed).then_some(outcome),
        relaxed: row.number("relaxed")?,
        failure: row.string_or_null("failure")?,
        decided_at_ms: row.time("decided_at_ms")?,
        index: row.number_or_null("idx")?,
        entry: row.bytes("entry")?,
        of_job: row.id_or_null("of_job")?,
        output: output.or(is_empty.then(Vec::new)),
    })
}

/// The outcome of a certificate. A failure has none, but its columns can be read too.
pub(super) fn outcome(row: &AnyRow) -> Result<Outcome> {
    Ok(Outcome {
        status: Status::from_number(row.number("status")?)
            .ok_or(StoreError::Corrupt("decisions.status"))?,
        code: row.number("code")?,
        fuel: row.number("fuel")?,
        output_len: row.number("output_len")?,
        output_sha256: row.digest("output_sha256")?,
    })
}

fn log(row: &AnyRow) -> Result<TaskLogRecord> {
    let outcome = row.bytes("outcome")?;
    Ok(TaskLogRecord {
        node_key: row.id("node_key")?,
        attempt: row.number("attempt")?,
        seat: row.number("seat")?,
        outcome: Outcome::decode(&mut Reader::new(&outcome))
            .map_err(|_| StoreError::Corrupt("task_logs.outcome"))?,
        stderr: row.bytes("stderr")?,
    })
}

/// How a task ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TaskEnd {
    pub task: u32,
    /// Number of the decision's event within the job.
    pub seq: u64,
    /// Status of the accepted outcome; `None` if there is no certificate.
    pub status: Option<Status>,
    /// The exit code, if that is the status.
    pub code: u32,
}

fn end(row: &AnyRow) -> Result<TaskEnd> {
    let status = Status::from_number(row.number("status")?);
    let status = status.ok_or(StoreError::Corrupt("decisions.status"))?;
    let failed = row.flag("kind")?;
    Ok(TaskEnd {
        task: row.number("task")?,
        seq: row.number("seq")?,
        status: (!failed).then_some(status),
        code: row.number("code")?,
    })
}

/// The output of a decided task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskOutput {
    /// Number of the decision's event within the job.
    pub seq: u64,
    /// Length in bytes.
    pub len: u64,
    pub sha256: Digest,
    /// The bytes if they are few and still kept. Larger outputs are blobs.
    pub bytes: Option<Vec<u8>>,
}
