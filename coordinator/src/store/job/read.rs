//! Reads jobs: one, all unfinished ones, or page by page.

use super::{JobRecord, JobStage, NewJob};
use crate::store::column::{concat, containing, text, with_digests};
use crate::store::numbers::{Pause, variant};
use crate::store::page::{Page, one_more};
use crate::store::project::jobs_of_project;
use crate::store::{Result, Store, StoreError};
use server::query::{Columns as _, bind, sql};
use shared::api::jobs::{Hold, JobState, Priority};
use shared::ids::{Digest, JobId, StandingJobId, SubmitterKey, UnixMs, from_hex};
use shared::ledger::entry::done::DoneReason;
use sqlx::any::AnyRow;
use std::collections::BTreeMap;

macro_rules! select_jobs {
    ($($tail:expr),+) => {
        concat!(
            "SELECT num, id, submitter_key, signed, title, program, state, reason, task_count, leaves_sha256, parent, source, \
             created_at_ms, ended_at_ms, deadline_ms, lasts_ms, accepted, stored, failed, votes, dissent, last_seq, \
             blobs_deleted, idx, done_idx, end_reason, helpers_seq, taken_back, reuse, order_id, deleted_at_ms, paused, \
             priority, kept_at_ms FROM jobs WHERE state <> 'receiving' ",
            $($tail),+
        )
    };
}
const GET: &str = select_jobs!("AND id = $1");
const SOME: &str = with_digests!(select_jobs!("AND id IN (SELECT d.sha256 FROM digests d)"));
const UNFINISHED: &str =
    select_jobs!("AND state IN ('uploading', 'recording', 'running', 'closing') ORDER BY num");
const PAGE: &str = select_jobs!(
    "AND num < $1 AND state IN ($2, $3, $4, $5, $6, $7, $8, $9) ORDER BY num DESC LIMIT $10"
);
const PAGE_OF: &str = select_jobs!(
    "AND num < $1 AND state IN ($2, $3, $4, $5, $6, $7, $8, $9) AND submitter_key = $11 ORDER BY num DESC LIMIT $10"
);

const PAGE_OF_PROJECT: &str = select_jobs!(
    "AND num < $1 AND state IN ($2, $3, $4, $5, $6, $7, $8, $9) AND ($12 = 0 OR submitter_key = $13) AND num IN (",
    jobs_of_project!("$11"),
    ") ORDER BY num DESC LIMIT $10"
);
const OF_PROJECT: &str = select_jobs!("AND num IN (", jobs_of_project!("$1"), ") ORDER BY num");

// `lower` of SQLite knows only A to Z, so a title is also compared as it was typed.
macro_rules! select_found {
    ($owner:literal) => {
        select_jobs!(
            "AND num < $1 AND state IN ($2, $3, $4, $5, $6, $7, $8, $9) \
             AND (lower(title) LIKE $11 ESCAPE '!' OR replace(title, $12, '') <> title OR program LIKE $11 ESCAPE '!' \
             OR id BETWEEN $13 AND $14 OR submitter_key BETWEEN $13 AND $14) ",
            $owner,
            "ORDER BY num DESC LIMIT $10"
        )
    };
}
const FOUND: &str = select_found!("");
/// Anybody can make a key, so its search must read only its own jobs. With a range of keys instead
/// of `=`, SQLite reads those of all keys.
const FOUND_OF: &str = select_found!("AND submitter_key = $15 ");
/// Fewer hex digits would find ids by chance: `a` and `bed` are words too.
const LEAST_DIGITS: usize = 6;

/// With a range, as in `order::reading`.
const OF_STANDING: &str =
    select_jobs!("AND order_id >= $1 AND order_id <= $1 ORDER BY order_id DESC, num DESC LIMIT $2");

const STORED: &str =
    "SELECT CAST(COALESCE(SUM(stored), 0) AS BIGINT) AS total FROM jobs WHERE state = 'running'";

const OPEN_OF: &str = "SELECT COUNT(*) AS total FROM jobs WHERE submitter_key = $1 \
     AND state IN ('uploading', 'recording', 'running', 'closing')";

const SUBSETS: &str = with_digests!(
    "SELECT j.parent, j.id, j.ended_at_ms FROM jobs j WHERE j.parent IS NOT NULL \
     AND j.parent IN (SELECT d.sha256 FROM digests d) AND j.state <> 'receiving' ORDER BY j.num"
);

/// The lowest and the highest id or key that begins with these hex digits. For any other text, no
/// id lies between the two. Pages end a shortened key with `…`.
fn ids_beginning_with(search: &str) -> [[u8; 32]; 2] {
    let digits = search.trim_end_matches('…');
    let first = from_hex(&format!("{digits:0<64}"));
    let last = from_hex(&format!("{digits:f<64}"));
    match (first, last) {
        (Some(first), Some(last)) if digits.len() >= LEAST_DIGITS => [first, last],
        _ => [[0xff; 32], [0; 32]],
    }
}

impl Store {
    /// Number of a key's jobs that have not ended.
    pub async fn jobs_open_of(&self, key: SubmitterKey) -> Result<u64> {
        let query = sql!(OPEN_OF, key);
        query.fetch_one(&self.reader).await?.number("total")
    }

    /// Number of good answers in running jobs that are stored.
    pub async fn jobs_stored(&self) -> Result<u32> {
        let row = sqlx::query(STORED).fetch_one(&self.reader).await?;
        let total: u64 = row.number("total")?;
        Ok(u32::try_from(total).unwrap_or(u32::MAX))
    }

    pub async fn job_get(&self, id: JobId) -> Result<Option<JobRecord>> {
        let row = sql!(GET, id).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// These jobs by their ids. Unknown ones are left out.
    pub async fn jobs_by_id(&self, ids: &[JobId]) -> Result<BTreeMap<JobId, JobRecord>> {
        if ids.is_empty() {
            return Ok(BTreeMap::new());
        }
        let digests: Vec<Digest> = ids.iter().map(|id| Digest(id.0)).collect();
        let query = sql!(SOME, concat(&digests), digests.len());
        let rows = query.fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(record);
        jobs.map(|job| job.map(|job| (job.job.id, job))).collect()
    }

    /// Jobs of one owner or of all, newest first. Empty `states` means all states.
    pub async fn jobs_page(
        &self,
        owner: Option<SubmitterKey>,
        states: &[JobState],
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<JobRecord, i64>> {
        let sql = if owner.is_some() { PAGE_OF } else { PAGE };
        let mut query = sql!(sql, before.unwrap_or(i64::MAX));
        for stage in JobStage::ALL {
            let wanted = states.is_empty() || states.contains(&stage.state());
            query = bind!(query, if wanted { stage.word() } else { "" });
        }
        query = bind!(query, one_more(limit));
        if let Some(owner) = owner {
            query = bind!(query, owner);
        }
        let rows = query.fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(jobs, limit, |last: &JobRecord| last.num))
    }

    /// Like [`Store::jobs_page`], but only the jobs of a project and their reruns.
    pub async fn project_jobs_page(
        &self,
        project: &str,
        owner: Option<SubmitterKey>,
        states: &[JobState],
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<JobRecord, i64>> {
        let mut query = sql!(PAGE_OF_PROJECT, before.unwrap_or(i64::MAX));
        for stage in JobStage::ALL {
            let wanted = states.is_empty() || states.contains(&stage.state());
            query = bind!(query, if wanted { stage.word() } else { "" });
        }
        let key = owner.unwrap_or(SubmitterKey([0; 32]));
        query = bind!(query, one_more(limit), project, owner.is_some(), key);
        let rows = query.fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(jobs, limit, |last: &JobRecord| last.num))
    }

    /// All jobs of a project and their reruns, oldest first.
    pub async fn project_jobs(&self, project: &str) -> Result<Vec<JobRecord>> {
        let rows = sql!(OF_PROJECT, project).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Like [`Store::jobs_page`], but only jobs that have `search` in their title or program, or at
    /// the start of their id or of their submitter's key.
    pub async fn jobs_found(
        &self,
        search: &str,
        owner: Option<SubmitterKey>,
        states: &[JobState],
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<JobRecord, i64>> {
        let [first_id, last_id] = ids_beginning_with(search);
        let (pattern, typed) = (containing(search), text(search));
        let sql = if owner.is_some() { FOUND_OF } else { FOUND };
        let mut query = sql!(sql, before.unwrap_or(i64::MAX));
        for stage in JobStage::ALL {
            let wanted = states.is_empty() || states.contains(&stage.state());
            query = bind!(query, if wanted { stage.word() } else { "" });
        }
        query = bind!(query, one_more(limit), pattern, typed, first_id, last_id);
        if let Some(owner) = owner {
            query = bind!(query, owner);
        }
        let rows = query.fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(jobs, limit, |last: &JobRecord| last.num))
    }

    /// Runs of a standing job, newest first.
    pub async fn standing_runs(&self, id: StandingJobId, limit: u32) -> Result<Vec<JobRecord>> {
        let rows = sql!(OF_STANDING, id, limit).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Jobs that have not ended, oldest first.
    pub async fn jobs_unfinished(&self) -> Result<Vec<JobRecord>> {
        let rows = sqlx::query(UNFINISHED).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Subset jobs of these jobs by parent, oldest first. Parents without subset jobs are left out.
    pub async fn job_subsets(
        &self,
        parents: &[JobId],
    ) -> Result<BTreeMap<JobId, Vec<SubsetRecord>>> {
        let mut subsets: BTreeMap<JobId, Vec<SubsetRecord>> = BTreeMap::new();
        if parents.is_empty() {
            return Ok(subsets);
        }
        let ids: Vec<Digest> = parents.iter().map(|parent| Digest(parent.0)).collect();
        let query = sql!(SUBSETS, concat(&ids), ids.len());
        for row in query.fetch_all(&self.reader).await? {
            let subset = SubsetRecord {
                id: row.id("id")?,
                ended_at_ms: row.time_or_null("ended_at_ms")?,
            };
            subsets
                .entry(row.id::<JobId>("parent")?)
                .or_default()
                .push(subset);
        }
        Ok(subsets)
    }
}

fn record(row: &AnyRow) -> Result<JobRecord> {
    let stage = JobStage::of_word(&row.string("state")?);
    let stage = stage.ok_or(StoreError::Corrupt("jobs.state"))?;
    let end_reason = row.number_or_null("end_reason")?;
    let end_reason = end_reason.map(|number| DoneReason::from_number(number).ok_or(()));
    let end_reason = end_reason.transpose();
    let priority = Priority::of_name(&row.string("priority")?);
    Ok(JobRecord {
        job: NewJob {
            id: row.id("id")?,
            submitter_key: row.id("submitter_key")?,
            signed: row.bytes("signed")?,
            title: row.string("title")?,
            program: row.string("program")?,
            task_count: row.number("task_count")?,
            leaves_sha256: row.id_or_null("leaves_sha256")?,
            parent: row.id_or_null("parent")?,
            source: row.id_or_null("source")?,
            created_at_ms: row.time("created_at_ms")?,
            deadline_ms: row.time("deadline_ms")?,
            lasts_ms: row.number_or_null("lasts_ms")?,
            priority: priority.ok_or(StoreError::Corrupt("jobs.priority"))?,
        },
        num: row.signed("num")?,
        stage,
        reason: row.string_or_null("reason")?,
        ended_at_ms: row.time_or_null("ended_at_ms")?,
        accepted: row.number("accepted")?,
        stored: row.number("stored")?,
        failed: row.number("failed")?,
        votes: row.number("votes")?,
        dissent: row.number("dissent")?,
        last_seq: row.number("last_seq")?,
        blobs_deleted: row.flag("blobs_deleted")?,
        kept_at_ms: row.time("kept_at_ms")?,
        deleted_at_ms: row.time_or_null("deleted_at_ms")?,
        paused: match variant(row, "paused")? {
            Pause::None => None,
            Pause::BySubmitter => Some(Hold::Paused),
            Pause::ByAdmin => Some(Hold::PausedByAdmin),
        },
        index: row.number_or_null("idx")?,
        done_index: row.number_or_null("done_idx")?,
        end_reason: end_reason.map_err(|()| StoreError::Corrupt("jobs.end_reason"))?,
        helpers_seq: row.number("helpers_seq")?,
        taken_back: row.number("taken_back")?,
        reuse: row.json_or_null("reuse")?,
        standing: row.id_or_null("order_id")?,
    })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SubsetRecord {
    pub id: JobId,
    pub ended_at_ms: Option<UnixMs>,
}

#[cfg(test)]
mod tests {
    use crate::store::fixture::{TestStore, job};
    use crate::store::{JobAdded, NewJob};
    use shared::ids::JobId;

    #[tokio::test]
    async fn subset_jobs_of_several_jobs_are_listed_by_parent() {
        let db = TestStore::new().await;
        let add = async |number, parent| {
            let new = NewJob {
                parent,
                ..job(number)
            };
            assert_eq!(db.store.job_add(&new, &[]).await.unwrap(), JobAdded::New);
            new.id
        };
        let first = add(1, None).await;
        let second = add(2, None).await;
        let without = add(3, None).await;
        let again = [
            add(9, Some(first)).await,
            add(5, Some(second)).await,
            add(4, Some(first)).await,
        ];
        let found = db.store.job_subsets(&[first, second, without]).await;
        let found = found.unwrap().into_iter().map(|(parent, subsets)| {
            let ids: Vec<JobId> = subsets.iter().map(|subset| subset.id).collect();
            (parent, ids)
        });
        let found: Vec<_> = found.collect();
        let expected = [(first, vec![again[0], again[2]]), (second, vec![again[1]])];
        assert_eq!(found, expected);
        assert!(db.store.job_subsets(&[]).await.unwrap().is_empty());
    }
}
