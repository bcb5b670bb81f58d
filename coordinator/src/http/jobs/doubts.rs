//! Results in doubt (`GET jobs/{id}/doubts`), and appeals against results by the job's owner (`POST
//! jobs/{id}/appeals`).

use super::super::auth::Viewer;
use super::super::cursor::{self, Pair};
use super::super::extract::{Path, Query};
use super::super::posted::{Posted, PostedBody};
use super::super::shares::{JSON, Network};
use super::super::{Api, ApiError, verdict};
use super::control::controlled_job;
use super::{Sight, seen_job, take_turn};
use crate::store::JobRecord;
use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use shared::api::PageQuery;
use shared::api::doubts::{Appeal, Doubts, DoubtsPage, MAX_APPEAL_TASKS, MAX_REFEREED_TASKS};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::{Digest, HOUR_MS, JobId, SubmitterKey};
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

/// Steps of an unfinished search that one request does before it answers with an empty page.
const SEARCH_STEPS: u32 = 16;
/// Tasks that one key may send to the referee in an hour, or at once.
const APPEALS_PER_HOUR: u64 = 64;

/// What has become known about tasks since they were decided.
///
/// Lists votes that no longer count, disputes, signed votes from checks, and replaced certificates. Ask
/// after reading the results, and follow `next_page_token` even if a page is empty. For all who may
/// read the results.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/doubts", tag = "jobs", params(("id" = JobId, Path), PageQuery),
    responses((status = 200, body = DoubtsPage), (status = 404, body = Problem)))]
pub(in super::super) async fn doubts(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
    Query(query): Query<PageQuery>,
) -> Result<Response, ApiError> {
    let record = seen_job(&api, &viewer, id, Sight::Result).await?;
    let turn = take_turn(&api, &viewer, network, &record).await?;
    let page = read(&api, &record, &query, turn.is_none()).await?;
    if turn.is_none() {
        return Ok(Json(page).into_response());
    }
    let json = serde_json::to_vec(&page).map_err(ApiError::internal)?;
    api.shares.send(network, JSON, json.into())
}

pub(super) async fn read(
    api: &Api,
    record: &JobRecord,
    query: &PageQuery,
    is_owner: bool,
) -> Result<DoubtsPage, ApiError> {
    let mut page = reviews(api, record.job.id, query).await?;
    if !page.next_page_token.is_empty() {
        return Ok(page);
    }
    let report = Box::pin(verdict::of_job(api, record, is_owner)).await?;
    page.doubts = report.doubts;
    page.suspects = report.suspects;
    page.verdict = Some(if is_owner {
        report.verdict
    } else {
        report.verdict.without_step()
    });
    Ok(page)
}

async fn reviews(api: &Api, id: JobId, query: &PageQuery) -> Result<DoubtsPage, ApiError> {
    let position = cursor::read(query)?;
    let mut page = DoubtsPage::default();
    if !api.store.may_have_doubts(id).await? {
        return Ok(page);
    }
    // Keys that are caught after the first page cannot keep the reader from finishing.
    let Pair(catch, from) = match position {
        Some(position) => position,
        None => Pair(api.store.last_catch().await?, 0_u32),
    };
    let mut next = Some(from);
    if api
        .store
        .search_votes(&api.lease, Some((id, catch)), SEARCH_STEPS)
        .await?
    {
        let reviews = api.store.reviews_page(id, from, query.size()).await?;
        (page.items, next) = (reviews.items, reviews.next);
    }
    if let Some(next) = next {
        page.next_page_token = cursor::write(&Pair(catch, next));
    }
    Ok(page)
}

impl PostedBody for Appeal {
    type Received = Self;
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 256 << 10;
    /// Anyone who was allowed to post a job may question its results, from anywhere.
    const IS_POSTING: bool = false;
}

/// Reports tasks whose results the submitter could not reproduce.
///
/// Their results count as wrong until they are replaced or the referee upholds them. Tasks without a
/// certificate are skipped. The referee gets the first 16 that it does not have yet, and 64 tasks of
/// a key in an hour. Beyond that, the report is only recorded. The answer then has the obstacle
/// `appeal_limit`, or is 429 if the request has no `indexes`.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/appeals", tag = "jobs", params(("id" = JobId, Path)), request_body = Appeal,
    responses(
    (status = 200, body = Doubts), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 429, body = Problem),
))]
pub(in super::super) async fn appeal(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<Appeal>,
) -> Result<Json<Doubts>, ApiError> {
    let record = controlled_job(&api, &caller, id).await?;
    let tasks = checked_tasks(&body, record.job.task_count)?;
    caller.change_once(&api).await?;
    let mut certificates = api.store.results_disprove(&api.lease, id, &tasks).await?;
    api.levels.forget(&Digest(id.0));
    certificates.truncate(MAX_REFEREED_TASKS);
    let (key, count) = (record.job.submitter_key, certificates.len() as u64);
    let spent = api.appeals.spend(key, count, api.clock.steady_ms());
    let is_within_limit = spent.is_ok();
    // Clients that name no indexes know of the limit only as an error.
    if body.indexes.is_empty() {
        spent?;
    }
    if count > 0 && is_within_limit {
        api.hub.appeal(certificates).await?;
        let first: Vec<_> = tasks.keys().take(MAX_REFEREED_TASKS).collect();
        let detail = format!("{id} tasks={first:?}");
        api.audit(&caller.name(), "job.appeal", &detail).await?;
    }
    Ok(Json(
        api.hub.doubts(&record, true).await?.unwrap_or_default(),
    ))
}

/// The tasks of an appeal, each with the ledger index of the result that is meant.
fn checked_tasks(appeal: &Appeal, count: u32) -> Result<BTreeMap<u32, Option<u64>>, ApiError> {
    let Appeal { tasks, indexes } = appeal;
    let invalid = |field, detail| ApiError::field(ProblemCode::InvalidRequest, field, detail);
    if !(1..=MAX_APPEAL_TASKS).contains(&tasks.len()) || tasks.iter().any(|task| *task >= count) {
        let detail = format!("tasks must be 1 to {MAX_APPEAL_TASKS} task numbers below {count}");
        return Err(invalid("/tasks", detail));
    }
    if !indexes.is_empty() && indexes.len() != tasks.len() {
        let detail = "indexes must have one entry for each task".to_owned();
        return Err(invalid("/indexes", detail));
    }
    let numbered = tasks.iter().enumerate();
    Ok(numbered
        .map(|(at, task)| (*task, indexes.get(at).copied()))
        .collect())
}

/// Token buckets for appeals: when that of each key is full again, by the steady clock.
#[derive(Debug, Default)]
pub(in super::super) struct AppealLimits(Mutex<HashMap<SubmitterKey, u64>>);

impl AppealLimits {
    fn spend(&self, key: SubmitterKey, tasks: u64, now_ms: u64) -> Result<(), ApiError> {
        let mut buckets = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        buckets.retain(|_, full_at| *full_at > now_ms);
        let full_at = buckets.get(&key).unwrap_or(&now_ms) + tasks * HOUR_MS / APPEALS_PER_HOUR;
        let wait_ms = full_at.saturating_sub(now_ms + HOUR_MS);
        if wait_ms > 0 {
            let detail = format!(
                "a key may send {APPEALS_PER_HOUR} tasks an hour to the referee; try again later, or rerun the tasks"
            );
            return Err(ApiError::later(
                ProblemCode::RateLimited,
                wait_ms.div_ceil(1000),
                detail,
            ));
        }
        buckets.insert(key, full_at);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_has_its_own_limit_of_appeals_which_recovers() {
        let limits = AppealLimits::default();
        let may = |key, tasks, now| limits.spend(SubmitterKey([key; 32]), tasks, now).is_ok();
        assert!(may(1, 64, 0) && !may(1, 1, 0) && may(2, 1, 0));
        assert!(!may(1, 17, HOUR_MS / 4) && may(1, 16, HOUR_MS / 4));
    }
}
