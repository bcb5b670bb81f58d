//! Pauses and resumes a job (`POST jobs/{id}/pause`), for its submitter and for admins.

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody};
use super::super::{Api, ApiError};
use super::view::view;
use axum::Json;
use axum::extract::State;
use shared::api::jobs::{Hold, JobView, PauseJob};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::JobId;
use std::sync::Arc;

impl PostedBody for PauseJob {
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to post a job may pause it, from anywhere.
    const IS_POSTING: bool = false;
}

/// Pauses a job, or resumes it.
///
/// A paused job begins no tasks. Those that have begun go on, and its deadline stays. Only an admin
/// resumes what an admin has paused.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/pause", tag = "jobs", params(("id" = JobId, Path)), request_body = PauseJob,
    security(("signature" = []), ("token" = ["admin"])), responses(
    (status = 200, body = JobView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem),
))]
pub(in super::super) async fn pause(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<PauseJob>,
) -> Result<Json<JobView>, ApiError> {
    let own = async || {
        let record = api.store.job_get(id).await?;
        let record = record.filter(|record| caller.may_see(record.job.submitter_key));
        record.ok_or_else(|| ApiError::not_found("job"))
    };
    own().await?;
    caller.change_once(&api).await?;
    let is_admin = matches!(caller, Caller::Token(_));
    // The hub must hear of two changes in the order in which they were stored.
    let pausing = api.pausing.lock().await;
    let is_changed = api.store.job_pause(id, body.paused, is_admin).await?;
    let record = own().await?;
    if !is_changed {
        return Err(if record.paused == Some(Hold::PausedByAdmin) && !is_admin {
            let detail = "an admin has paused this job, and only an admin can resume it";
            ApiError::new(ProblemCode::Forbidden, detail)
        } else {
            let detail = "the job has ended already, or its end is being stored";
            ApiError::new(ProblemCode::JobEnded, detail)
        });
    }
    api.hub.pause(id, record.paused).await?;
    drop(pausing);
    let action = if body.paused {
        "job.pause"
    } else {
        "job.resume"
    };
    api.audit(&caller.name(), action, &id.to_string()).await?;
    Ok(Json(view(&api, record).await?))
}
