//! Indexes of a job's entries in the committed log.

use super::Db;
use crate::error::{Result, StorageError};
use server::query::{Columns as _, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, UnixMs};
use shared::ledger::entry::policy::PolicyEntry;
use sqlx::sqlite::SqliteRow;
use std::collections::BTreeMap;

/// A job of the committed log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct JobPlace {
    num: i64,
    pub(crate) id: JobId,
    /// Index of its entry.
    pub(crate) index: u64,
    /// Index of its Done.
    pub(crate) done: Option<u64>,
    /// The parent of a subset job.
    pub(crate) parent: Option<JobId>,
    /// Number of Certs with status 0, and of tasks that took a result.
    pub(crate) accepted: u32,
    /// Number of other Certs and of Fails.
    pub(crate) failed: u32,
    pub(crate) deadline_ms: UnixMs,
    /// Time of the block with its Done.
    pub(crate) done_at_ms: Option<UnixMs>,
    /// Whether its outputs have expired, or those of a job whose results it took.
    pub(crate) expired: bool,
}

/// The newest decision of a task, or a result that it took before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DecisionPlace {
    pub(crate) task: u32,
    /// Index of the Cert, Fail or Reuse entry.
    pub(crate) index: u64,
    /// Whether it is a Cert with status 0, or a Reuse entry.
    pub(crate) accepted: bool,
    /// Whether a Void names the Cert.
    pub(crate) void: bool,
    /// The Cert behind a Reuse entry.
    pub(crate) taken: Option<TakenPlace>,
}

/// The Cert of an earlier job whose result a task took.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TakenPlace {
    pub(crate) job: JobId,
    /// Index of that job's entry.
    pub(crate) job_index: u64,
    pub(crate) cert_index: u64,
    /// Index of the Void that names the Cert.
    pub(crate) void_index: Option<u64>,
}

impl DecisionPlace {
    /// Index of the Cert or Fail, which for a taken result is that of the earlier job.
    pub(crate) fn entry_index(&self) -> u64 {
        self.taken.map_or(self.index, |taken| taken.cert_index)
    }
}

/// A Void and the Cert that it names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct VoidPlace {
    pub(crate) task: u32,
    pub(crate) index: u64,
    pub(crate) cert_index: u64,
}

/// A Policy of the committed log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PolicyPlace {
    pub(crate) index: u64,
    /// Entries of the log up to the end of its block.
    pub(crate) size: u64,
    pub(crate) text_sha256: Digest,
    /// Checkpoint of its block with the cosignatures of a quorum.
    pub(crate) certificate: Option<String>,
}

macro_rules! select_jobs {
    ($which:literal) => {
        concat!(
            "SELECT num, id, idx, done_idx, parent, accepted, failed, deadline_ms, done_at_ms, \
             expired_to = 4294967296 OR EXISTS (SELECT 1 FROM takes k JOIN jobs l ON l.num = k.lender \
             WHERE k.taker = jobs.num AND l.expired_to > 0) AS expired FROM jobs ",
            $which
        )
    };
}
const JOB: &str = select_jobs!("WHERE id = ?");
const SUBSETS: &str = select_jobs!("WHERE parent = ? ORDER BY idx");
macro_rules! select_decisions {
    ($from:literal) => {
        concat!(
            "SELECT t.task, t.idx, t.accepted, t.void, t.cert_idx, v.idx AS void_idx, o.id AS of_id, o.idx AS of_idx \
             FROM ",
            $from
        )
    };
}
const DECISIONS: &str = select_decisions!(
    "tasks t LEFT JOIN jobs o ON o.num = t.of_job LEFT JOIN voids v ON v.cert_idx = t.cert_idx \
     WHERE t.job = ? AND t.task >= ? AND t.task < ? ORDER BY t.task LIMIT ?"
);
/// The order of the joins is fixed, as few results are void and a job may have a million tasks.
const REVISED: &str = select_decisions!(
    "tasks t LEFT JOIN jobs o ON o.num = t.of_job LEFT JOIN voids v ON v.cert_idx = t.cert_idx \
     WHERE t.job = ?1 AND EXISTS (SELECT 1 FROM takes WHERE taker = ?1) AND t.task IN \
     (SELECT task FROM voids WHERE job = ?1 UNION SELECT task FROM replaced_results WHERE job = ?1 \
     UNION SELECT u.task FROM takes k CROSS JOIN voids w ON w.job = k.lender CROSS JOIN tasks u \
     ON u.of_job = w.job AND u.of_task = w.task WHERE k.taker = ?1 AND +u.job = ?1)"
);
const REPLACED: &str = select_decisions!(
    "(SELECT *, 1 AS accepted, 0 AS void FROM replaced_results WHERE job = ?) t \
     JOIN jobs o ON o.num = t.of_job LEFT JOIN voids v ON v.cert_idx = t.cert_idx"
);
const LOST: &str = "SELECT COUNT(*) AS lost FROM takes k CROSS JOIN voids v ON v.job = k.lender CROSS JOIN tasks t \
     ON t.of_job = v.job AND t.of_task = v.task WHERE k.taker = ?1 AND +t.job = ?1 AND t.cert_idx = v.cert_idx";
const VOIDS: &str = "SELECT task, idx, cert_idx FROM voids WHERE job = ? ORDER BY idx";
const POLICIES: &str = "SELECT p.idx, p.entry, b.size, b.certificate FROM policies p JOIN blocks b ON b.height = p.height \
     WHERE p.height < ? OR p.version = 0 ORDER BY p.version";

impl Db {
    pub(crate) async fn job_place(&self, id: JobId) -> Result<Option<JobPlace>> {
        let row = sql!(JOB, id).fetch_optional(&self.reader).await?;
        row.as_ref().map(job_of).transpose()
    }

    /// Subset jobs of this job, in the order of the log.
    pub(crate) async fn subset_places(&self, parent: JobId) -> Result<Vec<JobPlace>> {
        let rows = sql!(SUBSETS, parent).fetch_all(&self.reader).await?;
        rows.iter().map(job_of).collect()
    }

    /// The first `limit` decisions of a job's tasks from `first` up to but not including `end`.
    pub(crate) async fn decision_places(
        &self,
        job: &JobPlace,
        first: u32,
        end: u32,
        limit: u32,
    ) -> Result<Vec<DecisionPlace>> {
        let query = sql!(DECISIONS, job.num, first, end, limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(decision_of).collect()
    }

    /// Newest decisions of tasks whose entries explain others in a bundle: the task was decided
    /// before, or it took a result of a task that was. None if the job took no results.
    pub(crate) async fn revised_decisions(&self, job: &JobPlace) -> Result<Vec<DecisionPlace>> {
        let rows = sql!(REVISED, job.num).fetch_all(&self.reader).await?;
        rows.iter().map(decision_of).collect()
    }

    /// Results that tasks of the job took before they were decided again.
    pub(crate) async fn replaced_results(&self, job: &JobPlace) -> Result<Vec<DecisionPlace>> {
        let rows = sql!(REPLACED, job.num).fetch_all(&self.reader).await?;
        rows.iter().map(decision_of).collect()
    }

    /// Number of tasks that took a result which is void now. They are open, and
    /// [`JobPlace::accepted`] still counts them.
    pub(crate) async fn lost_results(&self, job: &JobPlace) -> Result<u32> {
        let query = sql!(LOST, job.num);
        query.fetch_one(&self.reader).await?.number("lost")
    }

    /// Voids of a job, in the order of the log.
    pub(crate) async fn void_places(&self, job: &JobPlace) -> Result<Vec<VoidPlace>> {
        let rows = sql!(VOIDS, job.num).fetch_all(&self.reader).await?;
        let void = |row: &SqliteRow| {
            Ok(VoidPlace {
                task: row.number("task")?,
                index: row.number("idx")?,
                cert_index: row.number("cert_idx")?,
            })
        };
        rows.iter().map(void).collect()
    }

    /// Policies that were or are in force for the blocks up to this height, by their indexes.
    pub(crate) async fn policy_places(&self, height: u64) -> Result<BTreeMap<u64, PolicyPlace>> {
        let rows = sql!(POLICIES, height).fetch_all(&self.reader).await?;
        let policy = |row: &SqliteRow| {
            let entry = row.bytes("entry")?;
            let entry = PolicyEntry::decode(&entry);
            let (_, entry) = entry.map_err(|_| StorageError::Corrupt("policies"))?;
            let place = PolicyPlace {
                index: row.number("idx")?,
                size: row.number("size")?,
                text_sha256: Digest::of(entry.text.as_bytes()),
                certificate: row.string_or_null("certificate")?,
            };
            Ok((place.index, place))
        };
        rows.iter().map(policy).collect()
    }
}

fn decision_of(row: &SqliteRow) -> Result<DecisionPlace> {
    let taken = match row.id_or_null("of_id")? {
        Some(job) => Some(TakenPlace {
            job,
            job_index: row.number("of_idx")?,
            cert_index: row.number("cert_idx")?,
            void_index: row.number_or_null("void_idx")?,
        }),
        None => None,
    };
    Ok(DecisionPlace {
        task: row.number("task")?,
        index: row.number("idx")?,
        accepted: row.flag("accepted")?,
        void: row.flag("void")? || taken.is_some_and(|taken| taken.void_index.is_some()),
        taken,
    })
}

fn job_of(row: &SqliteRow) -> Result<JobPlace> {
    Ok(JobPlace {
        num: row.signed("num")?,
        id: row.id("id")?,
        index: row.number("idx")?,
        done: row.number_or_null("done_idx")?,
        parent: row.id_or_null("parent")?,
        accepted: row.number("accepted")?,
        failed: row.number("failed")?,
        deadline_ms: row.time("deadline_ms")?,
        done_at_ms: row.time_or_null("done_at_ms")?,
        expired: row.flag("expired")?,
    })
}
