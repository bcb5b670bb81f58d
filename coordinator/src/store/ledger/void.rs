//! Void certificates: if the referee contradicts a certificate, its task is decided again.
//!
//! The certificate goes from `decisions` to `void_certificates`, and back if the storage nodes
//! refuse its Void.

use super::refused::{drop_decision, drop_newer, take_decision};
use super::{Dropped, EntryKind, queue, taken};
use crate::store::job::{ended_state, helpers, record_job_state, returning_job_state};
use crate::store::names::named;
use crate::store::{
    Lease, LongTaskChanges, Result, ReviewState, Store, Tx, doubt, event, long_task, standing_job,
};
use server::query::{Columns as _, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::AttemptReason;
use shared::ids::{JobId, UnixMs};
use shared::job::DEFAULT_DEADLINE_MS;
use sqlx::any::AnyRow;

/// A certificate that the referee contradicts.
#[derive(Debug, Clone, Copy)]
pub struct Contradicted<'a> {
    pub job: JobId,
    pub task: u32,
    /// The encoded Cert. The task may have another one by now.
    pub cert: &'a [u8],
}

/// Result of [`Store::certificate_void`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Voided {
    /// The certificate is void, and its Void is queued.
    Declared {
        /// Whether the job runs, so that the task can be decided again. A job that was cancelled or
        /// has expired does not run again, nor does one whose inputs are deleted.
        runs: bool,
        /// Jobs that took the result and run again. Load them from the store.
        again: Vec<JobId>,
    },
    /// The certificate was in no block. It is deleted without a Void, and its task runs again.
    TakenBack,
    /// The certificate or its job's Done waits for its storage quorum. Try again once that is
    /// stored.
    OnItsWay,
    /// The certificate does not count: its task is undecided or has another decision.
    NotCounting,
}

const FIND: &str = named!(
    "SELECT d.job, d.task, d.idx, d.entry, j.state FROM decisions d JOIN jobs j ON j.num = d.job \
     WHERE j.id = $1 AND d.task = $2 AND d.kind = {DecisionKind::Cert} AND d.of_job IS NULL"
);
macro_rules! columns {
    () => {
        "attempt, status, code, fuel, relaxed, output_len, output_sha256, decided_at_ms, votes, dissent, idx, entry, output"
    };
}
const KEEP: &str = concat!(
    "INSERT INTO void_certificates (job, task, seq, was_disproved, ",
    columns!(),
    ") SELECT job, task, seq, COALESCE((SELECT r.is_disproved FROM reviews r WHERE r.job = $1 AND r.task = $2), 0), ",
    columns!(),
    " FROM decisions WHERE job = $1 AND task = $2"
);
const DELETE: &str = "DELETE FROM decisions WHERE job = $1 AND task = $2 \
     RETURNING seq, status, votes, dissent, entry";
const COUNT: &str = "UPDATE jobs SET accepted = accepted + $2, stored = stored + $2, failed = failed + $3, \
     votes = votes + $4, dissent = dissent + $5, last_seq = last_seq + 1, taken_back = taken_back + 1 \
     WHERE num = $1 RETURNING last_seq";
/// The job gets enough time, whatever its deadline was. A job that only waits for its last entries
/// has a Done already.
const REOPEN: &str = named!(returning_job_state!(
    "UPDATE jobs SET state = 'running', reason = 'the referee contradicts one of its certificates', ended_at_ms = NULL, \
     deadline_ms = CASE WHEN deadline_ms < $2 THEN $2 ELSE deadline_ms END, last_seq = last_seq + 1 \
     WHERE num = $1 AND blobs_deleted = 0 AND (state = 'complete' \
     OR (state = 'closing' AND done_idx IS NOT NULL AND end_reason = {DoneReason::Complete}))"
));
const UNSTORED: &str = "SELECT idx, status, votes, dissent FROM void_certificates \
     WHERE job = $1 AND task = $2 AND void_idx IS NULL";
const RESTORE: &str = named!(
    "INSERT INTO decisions (job, task, seq, kind, reason, ",
    columns!(),
    ") SELECT job, task, $3, {DecisionKind::Cert}, 0, ",
    columns!(),
    " FROM void_certificates WHERE job = $1 AND idx = $2"
);
const RESTORE_REVIEW: &str = "UPDATE reviews SET is_disproved = (SELECT v.was_disproved FROM void_certificates v \
     WHERE v.job = $1 AND v.idx = $3), was_void = CASE WHEN EXISTS (SELECT 1 FROM void_certificates v \
     WHERE v.job = $1 AND v.task = $2 AND v.idx <> $3) THEN 1 ELSE 0 END WHERE job = $1 AND task = $2";
const FORGET: &str = "DELETE FROM void_certificates WHERE job = $1 AND idx = $2";
const STORED: &str =
    "UPDATE void_certificates SET void_idx = $3 WHERE job = $1 AND task = $2 AND void_idx IS NULL";
const AT: &str = "SELECT entry FROM decisions WHERE job = (SELECT num FROM jobs WHERE id = $1) AND task = $2 AND idx = $3 \
     UNION ALL SELECT entry FROM void_certificates WHERE job = (SELECT num FROM jobs WHERE id = $1) AND idx = $3";
const END_AGAIN: &str = named!(returning_job_state!(
    "UPDATE jobs SET state = ",
    ended_state!(),
    ", ended_at_ms = $2, last_seq = last_seq + 1 \
     WHERE num = $1 AND state = 'closing' AND done_idx IS NOT NULL \
     AND NOT EXISTS (SELECT 1 FROM ledger_queue q \
     WHERE q.job = $1 AND q.kind IN ({EntryKind::Cert}, {EntryKind::Fail}, {EntryKind::Void}, {EntryKind::Reuse}))"
));

impl Store {
    /// Declares a certificate void, because the referee came to another outcome. `void` makes the
    /// Void from the certificate's ledger index.
    ///
    /// In the same transaction the task becomes undecided, the job's counters go back, a complete
    /// job runs again, and its event stream says so. The caller must then load the job from the
    /// store again, as after [`Dropped::Decision`]. A job that had ended gets no second Done. It is
    /// complete again once the new decision is stored. The same happens to all tasks that took the
    /// result. A standing job that had ended by itself is open again while one of its runs is.
    ///
    /// Fails with [`crate::store::StoreError::NotQueued`] if the certificate is in no block but the
    /// job's Done is in one.
    pub async fn certificate_void(
        &self,
        lease: &Lease,
        contradicted: Contradicted<'_>,
        void: impl FnOnce(u64) -> Vec<u8> + Send,
        now: UnixMs,
    ) -> Result<Voided> {
        let Contradicted { job, task, cert } = contradicted;
        let mut tx = self.tx("certificate_void").await?;
        lease.check(&mut tx).await?;
        let found = sql!(FIND, job, task).fetch_optional(tx.conn()).await?;
        let Some(row) = found else {
            return Ok(Voided::NotCounting);
        };
        if row.bytes("entry")? != cert {
            return Ok(Voided::NotCounting);
        }
        doubt::repair::note_void(&mut tx, row.signed("job")?).await?;
        let Some(index) = row.number_or_null("idx")? else {
            if !take_decision(&mut tx, &row).await? {
                return Ok(Voided::OnItsWay);
            }
            drop_decision(&mut tx, &row, AttemptReason::Void, now).await?;
            self.commit_queued(tx).await?;
            return Ok(Voided::TakenBack);
        };
        if row.string("state")? == "closing" {
            return Ok(Voided::OnItsWay);
        }
        let num = row.signed("job")?;
        queue::add_void(&mut tx, num, task, &void(index)).await?;
        set_aside(&mut tx, num, task, now).await?;
        // A database from a backup may have saved the votes that later formed this certificate.
        let saved = LongTaskChanges::from([((job, task), None)]);
        long_task::apply(&mut tx, &saved).await?;
        let runs = reopen(&mut tx, num, now).await? || row.string("state")? == "running";
        let again = taken::revoke(&mut tx, num, task, now).await?;
        self.commit_queued(tx).await?;
        // Standing jobs whose runs run again publish corrected outputs.
        self.source_changes.send_replace(());
        Ok(Voided::Declared { runs, again })
    }

    /// The certificate of a task at a ledger index, void or not.
    pub async fn certificate_at(
        &self,
        job: JobId,
        task: u32,
        index: u64,
    ) -> Result<Option<Vec<u8>>> {
        let query = sql!(AT, job, task, index);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| row.bytes("entry")).transpose()
    }
}

/// Lets a job run again that was complete. Returns whether it was.
pub(super) async fn reopen(tx: &mut Tx, job: i64, now: UnixMs) -> Result<bool> {
    let reopen = sql!(REOPEN, job, now.plus(DEFAULT_DEADLINE_MS));
    let Some(row) = reopen.fetch_optional(tx.conn()).await? else {
        return Ok(false);
    };
    record_job_state(tx, &row, now).await?;
    standing_job::recording::reopen(tx, job).await?;
    Ok(true)
}

/// Makes a certificate void, and its task undecided.
async fn set_aside(tx: &mut Tx, job: i64, task: u32, now: UnixMs) -> Result<()> {
    sql!(KEEP, job, task).execute(tx.conn()).await?;
    let cert = sql!(DELETE, job, task).fetch_one(tx.conn()).await?;
    doubt::reset(tx, job, task).await?;
    doubt::set_void(tx, job, task, true).await?;
    let seq = count(tx, job, &cert, -1).await?;
    helpers::uncount(tx, job, cert.number("seq")?, &cert.bytes("entry")?).await?;
    let again = JobEvent::TaskAttempt {
        task,
        attempt: 1,
        reason: AttemptReason::Void,
    };
    event::insert(tx, &[(job, seq, &again)], now).await
}

/// Adds a certificate to the counters of its job (`by` is 1) or subtracts it (-1). Returns the
/// number of the event for this change.
async fn count(tx: &mut Tx, job: i64, cert: &AnyRow, by: i64) -> Result<u64> {
    let failed = i64::from(cert.signed("status")? != 0);
    let count = sql!(
        COUNT,
        job,
        by * (1 - failed),
        by * failed,
        by * cert.signed("votes")?,
        by * cert.signed("dissent")?
    );
    count.fetch_one(tx.conn()).await?.number("last_seq")
}

/// Handles a refused Void: its certificate counts again but is in doubt, and a newer decision on
/// the task is deleted.
pub(super) async fn refused(tx: &mut Tx, row: &AnyRow, now: UnixMs) -> Result<Dropped> {
    let (job, task) = (row.signed("job")?, row.number::<u32>("task")?);
    let dropped = drop_newer(tx, row, now).await?;
    let cert = sql!(UNSTORED, job, task).fetch_one(tx.conn()).await?;
    let seq = count(tx, job, &cert, 1).await?;
    let index = cert.signed("idx")?;
    sql!(RESTORE, job, index, seq).execute(tx.conn()).await?;
    let review = sql!(RESTORE_REVIEW, job, task, index);
    review.execute(tx.conn()).await?;
    sql!(FORGET, job, index).execute(tx.conn()).await?;
    doubt::contradict(tx, (job, task), ReviewState::BeyondReferee).await?;
    taken::restore(tx, job, task, now).await?;
    Ok(dropped.unwrap_or(Dropped::Entry(EntryKind::Void)))
}

/// Records the ledger index of a Void.
pub(super) async fn stored(tx: &mut Tx, row: &AnyRow, index: i64) -> Result<()> {
    let stored = sql!(STORED, row.signed("job")?, row.signed("task")?, index);
    stored.execute(tx.conn()).await?;
    Ok(())
}

/// Ends a job that ran again after its Done. The ledger cannot say how it ends this time, but its
/// state and its note do. Returns `None` if it is not closing, or if one of its decisions or Voids is
/// still queued.
pub(in crate::store) async fn end_again(
    tx: &mut Tx,
    job: i64,
    now: UnixMs,
) -> Result<Option<(JobId, u64)>> {
    let end = sql!(END_AGAIN, job, now);
    let Some(row) = end.fetch_optional(tx.conn()).await? else {
        return Ok(None);
    };
    let seq = record_job_state(tx, &row, now).await?;
    Ok(Some((row.id("id")?, seq)))
}

#[cfg(test)]
mod tests {
    use super::REOPEN;
    use shared::api::jobs::JobReason;

    #[test]
    fn a_job_that_runs_again_has_a_reason_that_pages_know() {
        assert!(REOPEN.contains(JobReason::Contradicted.words()));
    }
}
