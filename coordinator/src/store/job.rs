//! Jobs and their stages. A recorded job is never deleted.
//!
//! A job has ended once its Done is stored on the ledger.

mod adding;
pub(super) mod blobs;
pub(super) mod ends;
pub(super) mod failures;
pub(super) mod helpers;
pub(super) mod links;
pub(super) mod listing;
mod read;
mod stage;
pub(super) mod stage_links;

use super::column::text;
use super::ledger::{self, EntryKind};
use super::names::named;
use super::numbers::Pause;
use super::source::readers::{join_grant, may_read};
use super::{Lease, Result, Store, StoreError, Tx, event};
pub use adding::{Enclosed, JobAdded};
pub use read::SubsetRecord;
use serde::{Deserialize, Serialize};
use server::query::{Columns as _, sql};
use shared::api::events::JobEvent;
use shared::api::jobs::{Hold, Priority, ReuseView, TaskCounts};
use shared::ids::{Digest, JobId, SourceId, StandingJobId, SubmitterKey, UnixMs};
use shared::ledger::entry::done::DoneReason;
use sqlx::any::AnyRow;
pub use stage::JobStage;

/// Whether the submitter may read the job's source, and the version is kept. A job that runs tasks
/// of an earlier one has the chunks of that, so its version need not be kept, but the source must
/// not be taken down.
macro_rules! may_read_source {
    () => {
        concat!(
            "(jobs.source IS NULL OR EXISTS (SELECT 1 FROM source_versions v JOIN sources s ON s.num = v.source",
            join_grant!("jobs.submitter_key"),
            "WHERE v.id = jobs.source \
             AND (v.version >= s.first_kept OR (jobs.parent IS NOT NULL AND s.first_kept <= s.version)) AND ",
            may_read!("jobs.submitter_key", "$2"),
            "))"
        )
    };
}

/// Whether the job's selection policy is built in, or is a program that is still offered.
macro_rules! is_policy_offered {
    () => {
        "(jobs.policy_module IS NULL OR EXISTS (SELECT 1 FROM programs p WHERE p.module_sha256 = jobs.policy_module \
         AND p.manifest_sha256 = jobs.policy_manifest AND p.refused IS NULL AND p.withdrawn IS NULL))"
    };
}

/// Adds the columns that [`record_job_state`] needs to an UPDATE of a job's state.
macro_rules! returning_job_state {
    ($($sql:tt)*) => {
        concat!(
            $($sql)*,
            " RETURNING num, id, state, last_seq, task_count, accepted, stored, failed, reason"
        )
    };
}

/// The state in which a job that is closing ends.
macro_rules! ended_state {
    () => {
        "CASE end_reason WHEN {DoneReason::Complete} THEN 'complete' WHEN {DoneReason::Cancelled} THEN 'cancelled' \
         WHEN {DoneReason::Expired} THEN 'expired' ELSE 'stopped' END"
    };
}

/// The state of a job whose Job is queued. Storage nodes check the rights to shared data, so a job
/// over it waits for them. That includes all runs of standing jobs.
macro_rules! queued_state {
    () => {
        "CASE WHEN source IS NULL THEN 'running' ELSE 'recording' END"
    };
}
pub(super) use ended_state;
pub(super) use is_policy_offered;
pub(super) use queued_state;
pub(super) use returning_job_state;

/// Storage nodes refuse a Job whose deadline has passed, whose submitter may not read its source,
/// or whose program or selection policy is withdrawn and not offered under another name.
const BEGIN: &str = returning_job_state!(
    "UPDATE jobs SET state = ",
    queued_state!(),
    ", waits_for = NULL, last_seq = last_seq + 1 \
     WHERE id = $1 AND state = 'uploading' AND deadline_ms > $2 AND ",
    may_read_source!(),
    " AND ",
    is_policy_offered!(),
    " AND NOT EXISTS \
     (SELECT 1 FROM programs p WHERE p.name || '@' || p.version = jobs.program AND p.withdrawn IS NOT NULL \
     AND NOT EXISTS (SELECT 1 FROM programs o WHERE o.module_sha256 = p.module_sha256 \
     AND o.manifest_sha256 = p.manifest_sha256 AND o.refused IS NULL AND o.withdrawn IS NULL))"
);
const TOO_LATE: &str = returning_job_state!(
    "UPDATE jobs SET state = 'expired', reason = 'its deadline passed before its inputs were there', \
     ended_at_ms = $2, waits_for = NULL, last_seq = last_seq + 1 \
     WHERE id = $1 AND state = 'uploading' AND deadline_ms <= $2"
);
const UNREADABLE: &str = returning_job_state!(
    "UPDATE jobs SET state = 'stopped', reason = 'its submitter may not read its data any longer', \
     ended_at_ms = $2, waits_for = NULL, last_seq = last_seq + 1 WHERE id = $1 AND state = 'uploading' AND NOT ",
    may_read_source!()
);
const POLICY_WITHDRAWN: &str = returning_job_state!(
    "UPDATE jobs SET state = 'stopped', reason = 'its selection policy was withdrawn before its inputs were there', \
     ended_at_ms = $2, waits_for = NULL, last_seq = last_seq + 1 WHERE id = $1 AND state = 'uploading' AND NOT ",
    is_policy_offered!()
);
const WITHDRAWN: &str = returning_job_state!(
    "UPDATE jobs SET state = 'stopped', reason = 'its program was withdrawn before its inputs were there', \
     ended_at_ms = $2, waits_for = NULL, last_seq = last_seq + 1 WHERE id = $1 AND state = 'uploading'"
);

/// A job is not complete while a task with a void certificate has no new decision. One that shares
/// results may also have lost some that it took.
const CLOSE: &str = named!(
    "UPDATE jobs SET state = 'closing', reason = $2, end_reason = $3, cancel = $4 \
     WHERE id = $1 AND state IN ('recording', 'running') AND ($3 <> {DoneReason::Complete} OR (NOT EXISTS \
     (SELECT 1 FROM void_certificates v WHERE v.job = jobs.num AND NOT EXISTS \
     (SELECT 1 FROM decisions d WHERE d.job = v.job AND d.task = v.task)) \
     AND (computation IS NULL OR accepted + failed = task_count))) RETURNING num, done_idx"
);
const END: &str = returning_job_state!(
    "UPDATE jobs SET state = $2, reason = $3, ended_at_ms = $4, waits_for = NULL, last_seq = last_seq + 1 \
     WHERE id = $1 AND state = 'uploading'"
);

/// Only an admin changes the pause of an admin.
const PAUSE: &str = named!(
    "UPDATE jobs SET paused = $2 WHERE id = $1 AND state IN ('uploading', 'recording', 'running') \
     AND (paused <> {Pause::ByAdmin} OR $3 = 1)"
);
const SET_PRIORITY: &str = "UPDATE jobs SET priority = $2 WHERE id = $1 AND state IN ('uploading', 'recording', 'running')";

/// A job to be recorded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewJob {
    /// SHA-256 of the Job without its signature.
    pub id: JobId,
    pub submitter_key: SubmitterKey,
    /// The signed Job, encoded as in LEDGER.md.
    pub signed: Vec<u8>,
    /// Plain text.
    pub title: String,
    /// `name@version`.
    pub program: String,
    pub task_count: u32,
    /// The leaf list, a blob that is already stored. `None` for a range.
    pub leaves_sha256: Option<Digest>,
    /// The job whose tasks it runs again.
    pub parent: Option<JobId>,
    /// The version of a source that its tasks read. A job that runs tasks again has that of its
    /// parent.
    pub source: Option<SourceId>,
    pub created_at_ms: UnixMs,
    pub deadline_ms: UnixMs,
    /// Set if the signed Job names no deadline. The job then expires this many ms after the time of
    /// its block, and `deadline_ms` is corrected when the Job is stored.
    pub lasts_ms: Option<u64>,
    pub priority: Priority,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobRecord {
    pub job: NewJob,
    /// Grows with each recorded job; the cursor of [`Store::jobs_page`].
    pub num: i64,
    pub stage: JobStage,
    /// Why the job is in this stage, in words.
    pub reason: Option<String>,
    pub ended_at_ms: Option<UnixMs>,
    /// Tasks with a certificate of status 0.
    pub accepted: u32,
    /// Those of them whose block has its storage quorum.
    pub stored: u32,
    /// Tasks with another certificate or a Fail.
    pub failed: u32,
    /// Votes on all decided tasks.
    pub votes: u64,
    /// Outvoted votes.
    pub dissent: u64,
    /// Number of its newest event.
    pub last_seq: u64,
    /// Whether its blobs were deleted because it ended long ago.
    pub blobs_deleted: bool,
    /// If this is later than its end, its data is kept as if it had ended then.
    pub kept_at_ms: UnixMs,
    /// When they were deleted on request.
    pub deleted_at_ms: Option<UnixMs>,
    /// Who has paused it.
    pub paused: Option<Hold>,
    /// Ledger index of its Job, once stored.
    pub index: Option<u64>,
    /// Ledger index of its Done, once stored.
    pub done_index: Option<u64>,
    /// The reason in its Done, once that is queued.
    pub end_reason: Option<DoneReason>,
    /// Number of the last event up to which its helpers are counted.
    pub helpers_seq: u64,
    /// How often one of its decisions was deleted or restored.
    pub taken_back: u64,
    /// Results that were there already, once that is known.
    pub reuse: Option<ReuseView>,
    /// The standing job of which it is a run.
    pub standing: Option<StandingJobId>,
}

impl JobRecord {
    /// Whether its Job is stored or queued. A subset job needs this, as its own Job must come later
    /// on the ledger.
    pub const fn is_recorded(&self) -> bool {
        self.index.is_some()
            || self.stage.waits_for_quorum()
            || matches!(self.stage, JobStage::Running)
    }

    /// Number of tasks by state. The store does not know which ones run, so all undecided tasks
    /// count as waiting.
    pub fn counts(&self) -> TaskCounts {
        let decided = self.accepted.saturating_add(self.failed);
        TaskCounts {
            waiting: self.job.task_count.saturating_sub(decided),
            accepted: self.accepted.saturating_sub(self.stored),
            stored: self.stored,
            failed: self.failed,
            ..TaskCounts::default()
        }
    }
}

impl Store {
    /// Queues the Job of an uploading job whose inputs are complete. The job runs at once, or, if
    /// it reads shared data, once its Job is stored. It ends instead if its deadline has passed, its
    /// program or selection policy was withdrawn, or its submitter may not read its source. So `now`
    /// must come from [`platform::clock::TrustedTime`].
    ///
    /// Returns the number of its `job.state` event, or `None` if the job is not uploading.
    pub async fn job_begin(&self, lease: &Lease, id: JobId, now: UnixMs) -> Result<Option<u64>> {
        let mut tx = self.tx("job_begin").await?;
        lease.check(&mut tx).await?;
        let seq = begin(&mut tx, id, now).await?;
        self.commit_queued(tx).await?;
        Ok(seq)
    }

    /// Pauses or resumes a job. Returns `false` if it has ended, or only an admin may do that.
    pub async fn job_pause(&self, id: JobId, paused: bool, is_admin: bool) -> Result<bool> {
        let by = match (paused, is_admin) {
            (false, _) => Pause::None,
            (true, false) => Pause::BySubmitter,
            (true, true) => Pause::ByAdmin,
        };
        let pause = sql!(PAUSE, id, by as u8, is_admin);
        let done = pause.execute(&self.writer).await?;
        Ok(done.rows_affected() == 1)
    }

    /// Changes the priority of a job. Returns `false` if it has ended.
    pub async fn job_set_priority(&self, id: JobId, priority: Priority) -> Result<bool> {
        let set = sql!(SET_PRIORITY, id, priority.as_str());
        Ok(set.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Queues the Done of a job. No decisions on its tasks are committed afterwards.
    ///
    /// A job that is still uploading ends at once. So does a job that ran again after its Done, if
    /// all its entries are stored. Returns `None` if the job has ended or is ending, does not
    /// exist, or cannot be complete because a void certificate or result has no successor.
    pub async fn job_close(
        &self,
        lease: &Lease,
        id: JobId,
        end: &JobEnd,
        reason: Option<&str>,
        now: UnixMs,
    ) -> Result<Option<JobClosed>> {
        let mut tx = self.tx("job_close").await?;
        lease.check(&mut tx).await?;
        let closed = close(&mut tx, id, end, reason, now).await?;
        self.commit_queued(tx).await?;
        Ok(closed)
    }
}

/// See [`Store::job_begin`].
async fn begin(tx: &mut Tx, id: JobId, now: UnixMs) -> Result<Option<u64>> {
    let mut changed = sql!(BEGIN, id, now).fetch_optional(tx.conn()).await?;
    if let Some(row) = &changed {
        ledger::queue::add_of_job(tx, EntryKind::Job, row.signed("num")?).await?;
    }

    // If it cannot begin, it ends for the first of these reasons that applies.
    for end in [TOO_LATE, UNREADABLE, POLICY_WITHDRAWN, WITHDRAWN] {
        if changed.is_some() {
            break;
        }
        changed = sql!(end, id, now).fetch_optional(tx.conn()).await?;
    }

    match changed {
        Some(row) => Ok(Some(record_job_state(tx, &row, now).await?)),
        None => Ok(None),
    }
}

/// See [`Store::job_close`].
pub(super) async fn close(
    tx: &mut Tx,
    id: JobId,
    end: &JobEnd,
    reason: Option<&str>,
    now: UnixMs,
) -> Result<Option<JobClosed>> {
    let cancel = Some(end.cancel()).filter(|cancel| !cancel.is_empty());
    let close = sql!(CLOSE, id, reason.map(text), end.reason().number(), cancel);
    let Some(row) = close.fetch_optional(tx.conn()).await? else {
        let ended = end_unrecorded(tx, id, end, reason, now).await?;
        return Ok(ended.map(JobClosed::Ended));
    };

    let num = row.signed("num")?;
    let has_done = row.signed_or_null("done_idx")?.is_some();
    if *end == JobEnd::Stopped || (has_done && *end != JobEnd::Complete) {
        ends::add(tx, num).await?;
    }

    if has_done {
        // The ledger has its Done already, and a job has only one.
        let ended = ledger::void::end_again(tx, num, now).await?;
        let closed = ended.map_or(JobClosed::Closing, |(_, seq)| JobClosed::Ended(seq));
        return Ok(Some(closed));
    }
    ledger::queue::add_of_job(tx, EntryKind::Done, num).await?;
    Ok(Some(JobClosed::Closing))
}

/// Writes the `job.state` event for an UPDATE made with `returning_job_state!`. Returns the event's
/// number.
pub(super) async fn record_job_state(tx: &mut Tx, row: &AnyRow, now: UnixMs) -> Result<u64> {
    let stage = JobStage::of_word(&row.string("state")?);
    let stage = stage.ok_or(StoreError::Corrupt("jobs.state"))?;
    let num = row.signed("num")?;
    let seq = row.number("last_seq")?;
    let accepted: u32 = row.number("accepted")?;
    let stored: u32 = row.number("stored")?;
    let failed: u32 = row.number("failed")?;
    let count: u32 = row.number("task_count")?;

    let event = JobEvent::JobState {
        state: stage.state(),
        tasks: TaskCounts {
            waiting: count.saturating_sub(accepted).saturating_sub(failed),
            accepted: accepted.saturating_sub(stored),
            stored,
            failed,
            ..TaskCounts::default()
        },
        reason: row.string_or_null("reason")?,
        program_withdrawn: None,
        program_newer: None,
    };
    event::insert(tx, &[(num, seq, &event)], now).await?;
    Ok(seq)
}

/// Why a job ends: the reasons of a Done in LEDGER.md.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobEnd {
    /// Every task is decided.
    Complete,
    /// By the submitter.
    Cancelled {
        /// The signed cancel statement.
        cancel: Vec<u8>,
    },
    /// The deadline passed.
    Expired,
    /// By the operator.
    Stopped,
}

/// Result of [`Store::job_close`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JobClosed {
    /// The Done is queued.
    Closing,
    /// The job has ended at once. This is the number of its `job.state` event.
    Ended(u64),
}

impl JobEnd {
    pub const fn reason(&self) -> DoneReason {
        match self {
            Self::Complete => DoneReason::Complete,
            Self::Cancelled { .. } => DoneReason::Cancelled,
            Self::Expired => DoneReason::Expired,
            Self::Stopped => DoneReason::Stopped,
        }
    }

    pub const fn stage(&self) -> JobStage {
        match self {
            Self::Complete => JobStage::Complete,
            Self::Cancelled { .. } => JobStage::Cancelled,
            Self::Expired => JobStage::Expired,
            Self::Stopped => JobStage::Stopped,
        }
    }

    /// The signed cancel statement; empty unless the submitter ended the job.
    pub fn cancel(&self) -> &[u8] {
        match self {
            Self::Cancelled { cancel } => cancel,
            _ => &[],
        }
    }

    pub(in crate::store) fn from_columns(reason: u8, cancel: Option<Vec<u8>>) -> Result<Self> {
        match (DoneReason::from_number(reason), cancel) {
            (Some(DoneReason::Complete), None) => Ok(Self::Complete),
            (Some(DoneReason::Cancelled), Some(cancel)) => Ok(Self::Cancelled { cancel }),
            (Some(DoneReason::Expired), None) => Ok(Self::Expired),
            (Some(DoneReason::Stopped), None) => Ok(Self::Stopped),
            _ => Err(StoreError::Corrupt("jobs.end_reason")),
        }
    }
}

/// Ends a job that has no entry in the ledger's queue.
async fn end_unrecorded(
    tx: &mut Tx,
    id: JobId,
    end: &JobEnd,
    reason: Option<&str>,
    now: UnixMs,
) -> Result<Option<u64>> {
    let query = sql!(END, id, end.stage().word(), reason.map(text), now);
    match query.fetch_optional(tx.conn()).await? {
        Some(row) => Ok(Some(record_job_state(tx, &row, now).await?)),
        None => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::{POLICY_WITHDRAWN, TOO_LATE, UNREADABLE, WITHDRAWN};
    use shared::api::jobs::JobReason;

    #[test]
    fn a_job_that_cannot_begin_has_a_reason_that_pages_know() {
        for (end, reason) in [
            (TOO_LATE, JobReason::LateInputs),
            (UNREADABLE, JobReason::UnreadableSource),
            (WITHDRAWN, JobReason::WithdrawnProgram),
            (POLICY_WITHDRAWN, JobReason::WithdrawnPolicy),
        ] {
            assert!(end.contains(reason.words()), "{end}");
        }
    }
}
