//! Public list of jobs (`GET jobs/public`): those that their submitters show to everybody.

use super::super::extract::Query;
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor, verdict};
use super::decode;
use super::program_notes::KnownNotes;
use super::progress::{current, public_job};
use super::show::StateFilter;
use super::view::task_progress;
use crate::store::{JobRecord, PublicFilter};
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::check_name;
use shared::api::public::PublicJob;
use shared::api::{Page, PageQuery};
use shared::ids::JobId;
use std::sync::Arc;

/// Longest text to search for, characters. SQLite refuses very long ones.
pub(in crate::http) const MAX_SEARCH_CHARS: usize = 200;

/// Maximum number of jobs in a page. Each needs a few queries.
const MAX_PAGE: u32 = 100;
/// Maximum number of jobs that are looked at to fill a page of published results.
const MAX_CANDIDATES: u32 = 200;

/// Filter of the list.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct PublicQuery {
    /// Only jobs with this text in their title, purpose, program or the name of their submitter; at
    /// most 200 characters.
    #[param(max_length = 200)]
    search: Option<String>,
    /// Only the job with this number.
    number: Option<u64>,
    /// With `true`, only jobs with failed tasks. A page may then have fewer jobs than asked for, or
    /// none, although more follow.
    failed: Option<bool>,
    /// Only the jobs of this project.
    #[param(max_length = 40, pattern = "^[a-z0-9]+(-[a-z0-9]+)*$")]
    project: Option<String>,
    /// With `true`, only jobs whose picture or result everybody can read, and that have an output
    /// for every task. Results that are known to be wrong are left out. A page may then have fewer
    /// jobs than asked for, or none, although more follow.
    published: Option<bool>,
}

/// Jobs that everybody may see, newest first.
///
/// The list is up to a second old. A page has at most 100 jobs.
#[utoipa::path(get, path = "/api/v1/jobs/public", tag = "jobs", params(PageQuery, StateFilter, PublicQuery),
    responses((status = 200, body = Page<PublicJob>), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    network: Network,
    Query(query): Query<PageQuery>,
    Query(states): Query<StateFilter>,
    Query(wanted): Query<PublicQuery>,
) -> Result<Json<Page<PublicJob>>, ApiError> {
    let search = wanted.search.unwrap_or_default();
    if search.chars().count() > MAX_SEARCH_CHARS {
        let detail = format!("search must have at most {MAX_SEARCH_CHARS} characters");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    let checked = wanted.project.as_deref().map_or(Ok(()), check_name);
    checked.map_err(|detail| ApiError::new(ProblemCode::InvalidRequest, detail))?;
    let states = states.states()?;
    let filter = PublicFilter {
        search: &search,
        states: &states,
        index: wanted.number,
        failed: wanted.failed.unwrap_or_default(),
        project: wanted.project.as_deref().unwrap_or_default(),
        published: wanted.published.unwrap_or_default(),
    };
    let before = cursor::read(&query)?;
    let (size, now) = (query.size().min(MAX_PAGE), api.clock.steady_ms());
    let key = format!("{size} {before:?} {filter:?}");
    let slot = api.public_jobs.slot(key.clone(), 1, now).await;
    if slot.is_recent(now)
        && let Some(page) = &slot.value
    {
        return Ok(Json(page.clone()));
    }
    // All who want this list wait for the slot. So nobody keeps it while waiting for a turn.
    drop(slot);
    let _turn = api.shares.turn(network).await?;
    let mut slot = api.public_jobs.slot(key, 1, now).await;
    if slot.is_recent(now)
        && let Some(page) = &slot.value
    {
        return Ok(Json(page.clone()));
    }
    let page = read(&api, filter, before, size).await?;
    slot.value = Some(page.clone());
    slot.set_made(now);
    Ok(Json(page))
}

pub(in super::super) async fn read(
    api: &Api,
    filter: PublicFilter<'_>,
    mut before: Option<i64>,
    size: u32,
) -> Result<Page<PublicJob>, ApiError> {
    let mut items = Vec::new();
    let (mut wanted, mut candidates) = (size, 0);
    loop {
        let (found, next) = read_some(api, filter, before, wanted).await?;
        candidates += wanted;
        wanted -= u32::try_from(found.len()).unwrap_or(wanted);
        items.extend(found);
        before = next;
        let may_go_on = filter.published && candidates < MAX_CANDIDATES;
        if !may_go_on || wanted == 0 || before.is_none() {
            break;
        }
    }
    Ok(Page {
        items,
        next_page_token: before.as_ref().map_or_default(cursor::write),
    })
}

/// Those of the next `size` jobs that pass the filter, and the cursor behind them.
async fn read_some(
    api: &Api,
    filter: PublicFilter<'_>,
    before: Option<i64>,
    size: u32,
) -> Result<(Vec<PublicJob>, Option<i64>), ApiError> {
    let page = api.store.public_jobs(filter, before, size).await?;
    let records: Vec<&JobRecord> = page.items.iter().map(|(record, _)| record).collect();
    api.store.count_helpers(&api.lease, &records).await?;
    let ids: Vec<JobId> = records.iter().map(|record| record.job.id).collect();
    let reruns = api.store.job_subsets(&ids).await?;
    let mut programs = KnownNotes::default();
    let mut items = Vec::with_capacity(page.items.len());
    for (record, listing) in &page.items {
        let notes = programs.of(api, record).await?;
        let has_answers = record.failed > 0 && !notes.success_exit_codes.is_empty();
        let may_lack_files = filter.published && decode(record)?.files;
        // The counts of most jobs are in their records.
        items.push(
            if has_answers || may_lack_files || reruns.contains_key(&record.job.id) {
                let progress = current(api, record).await?;
                if filter.published && progress.has_private_files {
                    continue;
                }
                progress.job
            } else {
                let progress = task_progress(api, record).await?;
                let helpers = api.store.helper_count(record.job.id).await?;
                let report = Box::pin(verdict::of_job(api, record, false)).await?;
                public_job(record, Some(listing), &notes, &progress, helpers, report)?
            },
        );
    }
    if filter.failed {
        // The records also count tasks whose exit code is an answer, or that a rerun has answered.
        items.retain(|job| job.tasks.failed > 0);
    }
    if filter.published {
        items.retain(|job| job.tasks.stored == job.task_count && !job.verdict().is_wrong());
    }
    Ok((items, page.next))
}
