//! Cancels a job (`POST jobs/{id}/cancel`), with the submitter's signature or as an admin. Pauses
//! and resumes it (`POST jobs/{id}/pause`) and changes its priority (`POST jobs/{id}/priority`),
//! for its submitter and for admins.

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::view::view;
use crate::store::{JobEnd, JobRecord};
use axum::Json;
use axum::extract::State;
use shared::api::jobs::{CancelJob, Hold, JobView, PauseJob, SetPriority};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::{JobId, SubmitterKey};
use shared::job::Cancel;
use std::sync::Arc;

impl PostedBody for CancelJob {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to post a job may cancel it, from anywhere.
    const IS_POSTING: bool = false;
}

/// Cancels a job.
///
/// No more of its tasks are decided, and it has ended once that is stored. A job that has ended, or
/// is ending, is not changed. Without the submitter's signed cancel this needs a token with the
/// scope `admin`.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/cancel", tag = "jobs", params(("id" = JobId, Path)), request_body = CancelJob,
    responses(
    (status = 200, body = JobView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem),
))]
pub(in super::super) async fn cancel(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<CancelJob>,
) -> Result<Json<JobView>, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    let submitter = record.job.submitter_key;
    if let Caller::Key(signer) = &caller
        && signer.key != submitter
    {
        return Err(ApiError::not_found("job"));
    }
    let end = ended_by(&api, &caller, submitter, id, body).await?;
    api.make_room();
    caller.change_once(&api).await?;
    let now = api.clock.now();
    let closed = api.store.job_close(&api.lease, id, &end, None, now).await?;
    if closed.is_none() {
        return Err(has_ended());
    }
    api.audit(&caller.name(), "job.cancel", &id.to_string())
        .await?;
    api.hub.job_changed(id).await?;
    if end == JobEnd::Stopped || record.done_index.is_some() {
        crate::background::job_ends::tell_nodes(&api.background()).await;
    }

    let record = api.store.job_get(id).await?;
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    Ok(Json(view(&api, record).await?))
}

/// Checks the request to end the job or standing job with this id. Returns how it ends. The caller
/// has checked that a key is that of `submitter`.
pub(in super::super) async fn ended_by(
    api: &Api,
    caller: &Caller,
    submitter: SubmitterKey,
    id: JobId,
    body: SignedBody<CancelJob>,
) -> Result<JobEnd, ApiError> {
    let verified = body.verify(|body| {
        let Some(bytes) = &body.cancel else {
            return match caller {
                Caller::Token(token) => token.require(Scope::Admin).map(|()| (None, ())),
                Caller::Key(_) => Err(refused("the submitter signs the cancel: it is missing")),
            };
        };
        let cancel = Cancel::decode_signed(api.chain, submitter, bytes);
        let cancel = cancel.map_err(|error| refused(&format!("the signed cancel: {error}")))?;
        if cancel.job_id != id {
            return Err(refused("the signed cancel names another job"));
        }
        Ok((Some(submitter), ()))
    })?;

    let (body, ()) = verified.admit(api).await?;
    Ok(body
        .cancel
        .map_or(JobEnd::Stopped, |cancel| JobEnd::Cancelled { cancel }))
}

fn refused(detail: &str) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/cancel", detail)
}

impl PostedBody for PauseJob {
    type Received = Self;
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
    responses(
    (status = 200, body = JobView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem),
))]
pub(in super::super) async fn pause(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<PauseJob>,
) -> Result<Json<JobView>, ApiError> {
    controlled_job(&api, &caller, id).await?;
    caller.change_once(&api).await?;
    let is_admin = matches!(caller, Caller::Token(_));
    let pausing = api.job_control.lock().await;
    let is_changed = api.store.job_pause(id, body.paused, is_admin).await?;
    let record = controlled_job(&api, &caller, id).await?;
    if !is_changed {
        return Err(if record.paused == Some(Hold::PausedByAdmin) && !is_admin {
            let detail = "an admin has paused this job, and only an admin can resume it";
            ApiError::new(ProblemCode::Forbidden, detail)
        } else {
            has_ended()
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

impl PostedBody for SetPriority {
    type Received = Self;
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// It only orders jobs that the key was allowed to post.
    const IS_POSTING: bool = false;
}

/// Changes the priority of a job.
///
/// A volunteer that gets a task of this key gets one of the highest priority that it can run. Tasks
/// that are running continue. The key's share of the volunteers does not change.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/priority", tag = "jobs", params(("id" = JobId, Path)), request_body = SetPriority,
    responses(
    (status = 200, body = JobView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem),
))]
pub(in super::super) async fn set_priority(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<SetPriority>,
) -> Result<Json<JobView>, ApiError> {
    controlled_job(&api, &caller, id).await?;
    caller.change_once(&api).await?;
    let changing = api.job_control.lock().await;
    if !api.store.job_set_priority(id, body.priority).await? {
        return Err(has_ended());
    }
    api.hub.set_priority(id, body.priority).await?;
    drop(changing);
    let detail = format!("{id} {}", body.priority.as_str());
    api.audit(&caller.name(), "job.priority", &detail).await?;
    let record = controlled_job(&api, &caller, id).await?;
    Ok(Json(view(&api, record).await?))
}

/// The job, if the caller is its submitter or has the token that the route requires.
pub(super) async fn controlled_job(
    api: &Api,
    caller: &Caller,
    id: JobId,
) -> Result<JobRecord, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| caller.may_see(record.job.submitter_key));
    record.ok_or_else(|| ApiError::not_found("job"))
}

fn has_ended() -> ApiError {
    let detail = "the job has ended already, or its end is being stored";
    ApiError::new(ProblemCode::JobEnded, detail)
}
