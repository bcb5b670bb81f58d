//! Listings of jobs: what submitters show to everybody. The public list has the jobs that show
//! something.

use crate::store::column::{containing, text};
use crate::store::job::{JobRecord, JobStage};
use crate::store::names::named;
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store, StoreError};
use server::query::{Columns as _, big, bind, sql};
use shared::api::jobs::JobState;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::Listing;
use sqlx::any::AnyRow;
use std::collections::HashMap;

/// The latest listing of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListingRecord {
    pub listing: Listing,
    /// The listing with its signature, encoded as in LEDGER.md.
    pub signed: Vec<u8>,
    /// Whether the operator hides it.
    pub hidden: bool,
    /// Name of the job's project, unless that was taken down.
    pub project: Option<String>,
}

/// The place of a running job in its project.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProjectPlace {
    pub project: String,
    /// Lower for older jobs. Reruns and corrections have that of their original job.
    pub position: u64,
}

/// Which jobs of the public list are wanted.
#[derive(Debug, Clone, Copy, Default)]
pub struct PublicFilter<'a> {
    /// Text in a listing or in the name of the program. Empty: any.
    pub search: &'a str,
    /// Empty: all states.
    pub states: &'a [JobState],
    /// Ledger index of the Job.
    pub index: Option<u64>,
    /// Whether only jobs with failed tasks are wanted.
    pub failed: bool,
    /// Name of a project. Empty: any job.
    pub project: &'a str,
    /// Whether only jobs that show a picture or result, and still have it, are wanted.
    pub published: bool,
}

/// Signed listings are public, and tokens can post them. So only a new one changes the project.
const SET: &str = "INSERT INTO job_faces (job, signed, at_ms, shown, text, project) VALUES ($1, $2, $3, $4, $5, COALESCE($6, '')) \
     ON CONFLICT (job) DO UPDATE SET signed = excluded.signed, at_ms = excluded.at_ms, shown = excluded.shown, \
     text = excluded.text, project = COALESCE($6, job_faces.project) WHERE job_faces.at_ms <= excluded.at_ms \
     AND (job_faces.signed <> excluded.signed OR job_faces.project = COALESCE($6, job_faces.project))";
const HIDE: &str = "UPDATE job_faces SET hidden = $2 WHERE job = $1";
const GET: &str = "SELECT f.signed, f.hidden, c.name AS project FROM job_faces f \
     LEFT JOIN projects c ON c.name = f.project AND c.hidden = 0 WHERE f.job = (SELECT num FROM jobs WHERE id = $1)";
/// Few jobs are public, so their listings are read first. An index on states would lead SQLite to
/// read all jobs instead: it has none on `state || ''`.
const PAGE: &str = named!(
    "SELECT f.job, f.signed, f.hidden, j.id, c.name AS project FROM job_faces f JOIN jobs j ON j.num = f.job \
     LEFT JOIN projects c ON c.name = f.project AND c.hidden = 0 \
     WHERE f.shown > {Shown::Nothing} AND f.hidden = 0 AND f.job < $1 AND f.text LIKE $2 ESCAPE '!' AND ($3 < 0 \
     OR j.idx = $3) \
     AND (j.state || '') IN ($4, $5, $6, $7, $8, $9, $10, $11) AND j.failed >= $13 \
     AND ($14 = '' OR c.name = $14) AND ($15 = 0 OR (f.shown > {Shown::Progress} AND j.blobs_deleted = 0)) \
     ORDER BY f.job DESC LIMIT $12"
);

/// A rerun has the listing of the job whose tasks it runs again.
const RUNNING: &str = named!(
    "SELECT j.id, c.name AS project, COALESCE(o.num, f.job) AS place \
     FROM jobs j LEFT JOIN jobs p ON p.id = j.parent \
     LEFT JOIN corrections k ON k.job_id = COALESCE(p.id, j.id) LEFT JOIN jobs o ON o.id = k.original_id \
     JOIN job_faces f ON f.job = COALESCE(p.num, j.num) LEFT JOIN projects c ON c.name = f.project AND c.hidden = 0 \
     WHERE j.num IN (SELECT num FROM jobs WHERE state = 'running' UNION ALL SELECT job FROM repairs \
     WHERE changes > 0) \
     AND f.shown > {Shown::Nothing} AND f.hidden = 0"
);

impl Store {
    /// Sets the listing of a job, and its project if one is given. Returns `false` if the job has a
    /// later listing.
    pub async fn job_listing_set(
        &self,
        job: &JobRecord,
        listing: &Listing,
        signed: &[u8],
        project: Option<&str>,
    ) -> Result<bool> {
        let words = [
            &listing.title,
            &listing.by,
            &listing.purpose,
            &job.job.program,
        ];
        let words = words.map(|word| word.to_lowercase());
        let set = sql!(
            SET,
            job.num,
            signed,
            listing.time_ms,
            listing.shown.number(),
            text(&words.join("\n")),
            project
        );
        Ok(self.change_audience(set).await? == 1)
    }

    /// Hides the listing of a job and all later ones, or shows it again. Returns `false` if the job
    /// has none.
    pub async fn job_listing_hide(&self, job: &JobRecord, hidden: bool) -> Result<bool> {
        let hide = sql!(HIDE, job.num, hidden);
        Ok(self.change_audience(hide).await? == 1)
    }

    /// The latest listing of a job, hidden or not.
    pub async fn job_listing(&self, job: JobId) -> Result<Option<ListingRecord>> {
        let row = sql!(GET, job).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Jobs that run or are being repaired, and show something to everybody, with their projects.
    pub async fn running_public_jobs(&self) -> Result<HashMap<JobId, Option<ProjectPlace>>> {
        let rows = sqlx::query(RUNNING).fetch_all(&self.reader).await?;
        let job = |row: &AnyRow| {
            let (project, position) = (row.string_or_null("project")?, row.number("place")?);
            let place = project.map(|project| ProjectPlace { project, position });
            Ok((row.id("id")?, place))
        };
        rows.iter().map(job).collect()
    }

    /// Jobs that show something to everybody, newest first. The cursor is their `num`.
    pub async fn public_jobs(
        &self,
        filter: PublicFilter<'_>,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<(JobRecord, ListingRecord), i64>> {
        let mut query = sql!(
            PAGE,
            before.unwrap_or(i64::MAX),
            containing(filter.search),
            filter.index.map_or(-1, big)
        );
        for stage in JobStage::ALL {
            let wanted = filter.states.is_empty() || filter.states.contains(&stage.state());
            query = bind!(query, if wanted { stage.word() } else { "" });
        }
        let query = bind!(query, one_more(limit), filter.failed);
        let query = bind!(query, filter.project, filter.published);
        let rows = query.fetch_all(&self.reader).await?;
        let page = Page::cut(rows, limit, |last| last.signed("job"));
        let ids = page.items.iter().map(|row| row.id("id"));
        let ids: Vec<JobId> = ids.collect::<Result<_>>()?;
        let mut jobs = self.jobs_by_id(&ids).await?;
        let public = ids.iter().zip(&page.items).map(|(id, row)| {
            let job = jobs.remove(id).ok_or(StoreError::Corrupt("jobs.state"))?;
            Ok((job, record(row)?))
        });
        Ok(Page {
            items: public.collect::<Result<_>>()?,
            next: page.next.transpose()?,
        })
    }
}

/// Reads a listing that was checked when it was set.
fn record(row: &AnyRow) -> Result<ListingRecord> {
    let signed = row.bytes("signed")?;
    let listing = decode(&signed)?;
    Ok(ListingRecord {
        listing,
        signed,
        hidden: row.flag("hidden")?,
        project: row.string_or_null("project")?,
    })
}

pub(super) fn decode(signed: &[u8]) -> Result<Listing> {
    let body = signed.split_last_chunk::<64>().map(|(body, _)| body);
    let listing = body.and_then(|body| Listing::decode(body).ok());
    let (_, listing) = listing.ok_or(StoreError::Corrupt("job_faces.signed"))?;
    Ok(listing)
}
