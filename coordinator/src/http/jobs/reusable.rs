//! The recent jobs of a key whose results a new job may take (`GET keys/{key}/reusable`).

use super::super::auth::Reader;
use super::super::extract::Path;
use super::super::{Api, ApiError};
use axum::Json;
use axum::extract::State;
use shared::api::jobs::{ReusableJob, ReusableJobs};
use shared::api::problem::Problem;
use shared::ids::SubmitterKey;
use std::sync::Arc;

const SEARCHED_JOBS: u32 = 50;

/// Those of a key's 50 newest jobs that have outputs.
///
/// A client that repeats one of them chooses the same arguments, so that its results are reused.
/// This costs much less than `GET jobs`, which has a verdict for each job. For that key, and for tokens
/// with the scope `jobs:read`.
#[utoipa::path(get, path = "/api/v1/keys/{key}/reusable", tag = "jobs", params(("key" = SubmitterKey, Path)),
    responses((status = 200, body = ReusableJobs), (status = 401, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn reusable(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(key): Path<SubmitterKey>,
) -> Result<Json<ReusableJobs>, ApiError> {
    if !caller.may_see(key) {
        return Err(ApiError::not_found("key"));
    }
    let newest = api.store.jobs_page(Some(key), &[], None, SEARCHED_JOBS);
    let mut records = newest.await?.items;
    if !records.is_empty() {
        caller.read_once(&api)?;
    }

    records.retain(|one| one.stored > 0 && !one.blobs_deleted && one.deleted_at_ms.is_none());
    let jobs = records.into_iter().map(|record| ReusableJob {
        job: record.job.signed,
    });
    Ok(Json(ReusableJobs {
        jobs: jobs.collect(),
    }))
}
