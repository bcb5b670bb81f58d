//! Results in doubt (`GET jobs/{id}/doubts`), and appeals against results by the job's owner (`POST
//! jobs/{id}/appeals`).

use super::super::auth::Viewer;
use super::super::cursor::{self, Pair};
use super::super::extract::{Path, Query};
use super::super::posted::{Posted, PostedBody};
use super::super::shares::{JSON, Network};
use super::super::{Api, ApiError};
use super::control::controlled_job;
use super::{Sight, seen_job, take_turn};
use crate::store::JobRecord;
use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use shared::api::PageQuery;
use shared::api::doubts::{Appeal, Doubts, DoubtsPage, MAX_APPEAL_TASKS};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::{HOUR_MS, JobId, SubmitterKey};
use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

/// Steps of an unfinished search that one request does before it answers with an empty page.
const SEARCH_STEPS: u32 = 16;
/// Tasks that one key may send to the referee in an hour, or at once.
const APPEALS_PER_HOUR: u64 = 64;

/// What has become known about tasks since they were decided.
///
/// Lists votes of caught liars, disputes, signed votes from checks, and replaced certificates. Ask
/// after reading the results, and follow `next_page_token` even if a page is empty. For all who may
/// read the results.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/doubts", tag = "jobs", params(("id" = JobId, Path), PageQuery),
    security((), ("signature" = []), ("token" = ["jobs:read"]), ("link" = [])),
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

async fn read(
    api: &Api,
    record: &JobRecord,
    query: &PageQuery,
    is_awaited: bool,
) -> Result<DoubtsPage, ApiError> {
    let (id, position) = (record.job.id, cursor::read(query)?);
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
    match next {
        Some(next) => page.next_page_token = cursor::write(&Pair(catch, next)),
        None => page.doubts = api.hub.doubts(record, is_awaited).await?,
    }
    Ok(page)
}

impl PostedBody for Appeal {
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to post a job may question its results, from anywhere.
    const IS_POSTING: bool = false;
}

/// Asks the referee to run tasks whose results the submitter could not reproduce.
///
/// The results are in doubt until the referee confirms them or declares them void. Tasks that have
/// no certificate or already wait for the referee are skipped. A key may appeal 64 tasks an hour.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/appeals", tag = "jobs", params(("id" = JobId, Path)), request_body = Appeal,
    security(("signature" = []), ("token" = ["admin"])), responses(
    (status = 200, body = Doubts), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 429, body = Problem),
))]
pub(in super::super) async fn appeal(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<Appeal>,
) -> Result<Json<Doubts>, ApiError> {
    let record = controlled_job(&api, &caller, id).await?;
    let (tasks, count) = (body.tasks, record.job.task_count);
    if !(1..=MAX_APPEAL_TASKS).contains(&tasks.len()) || tasks.iter().any(|task| *task >= count) {
        let detail = format!("tasks must be 1 to {MAX_APPEAL_TASKS} task numbers below {count}");
        return Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/tasks",
            detail,
        ));
    }
    caller.change_once(&api).await?;
    let mut certificates = BTreeSet::new();
    for task in &tasks {
        certificates.extend(api.store.undisputed_certificate(id, *task).await?);
    }
    if !certificates.is_empty() {
        api.appeals.spend(
            record.job.submitter_key,
            certificates.len() as u64,
            api.clock.steady_ms(),
        )?;
        api.hub.appeal(certificates.into_iter().collect()).await?;
        api.audit(
            &caller.name(),
            "job.appeal",
            &format!("{id} tasks={tasks:?}"),
        )
        .await?;
    }
    Ok(Json(
        api.hub.doubts(&record, true).await?.unwrap_or_default(),
    ))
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
