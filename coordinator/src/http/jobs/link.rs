//! Link of a job (`GET` and `POST jobs/{id}/link`): shows the job and its result to those who have
//! it, until it is taken back.

use super::super::auth::{Caller, LINK_PREFIX, Reader};
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody};
use super::super::{Api, ApiError};
use axum::Json;
use axum::extract::State;
use platform::entropy::random_bytes;
use shared::api::problem::Problem;
use shared::api::public::{JobLink, ShareJob};
use shared::api::tokens::Scope;
use shared::ids::{JobId, to_hex};
use std::sync::Arc;

impl PostedBody for ShareJob {
    /// With a link others see the result, so a token that only posts jobs must not make one.
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to post a job may share it, from anywhere.
    const IS_POSTING: bool = false;
}

/// The link with which others see a job and its result.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/link", tag = "jobs", params(("id" = JobId, Path)),
    security(("signature" = []), ("token" = ["admin"])),
    responses((status = 200, body = JobLink), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn get(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
) -> Result<Json<JobLink>, ApiError> {
    if let Caller::Token(token) = &caller {
        token.require(Scope::Admin)?;
    }
    let id = shared_job(&api, &caller, id).await?;
    caller.read_once(&api)?;
    let link = api.store.job_link(id).await?;
    Ok(Json(JobLink { link }))
}

/// Makes the link of a job, or takes it back.
///
/// A job that has a link keeps it. Once it is taken back, it shows nothing any longer, and the next
/// one differs. Jobs that run tasks of this one again have its link too.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/link", tag = "jobs", params(("id" = JobId, Path)), request_body = ShareJob,
    security(("signature" = []), ("token" = ["admin"])),
    responses((status = 200, body = JobLink), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<ShareJob>,
) -> Result<Json<JobLink>, ApiError> {
    let id = shared_job(&api, &caller, id).await?;
    caller.change_once(&api).await?;
    if body.shared {
        let link = format!("{LINK_PREFIX}{}", to_hex(&random_bytes::<16>()));
        api.store.job_link_add(id, &link).await?;
    } else {
        api.store.job_link_delete(id).await?;
    }
    if let Caller::Token(token) = &caller {
        let detail = format!("{id} shared={}", body.shared);
        api.audit(&token.id, "job.share", &detail).await?;
    }
    let link = api.store.job_link(id).await?;
    Ok(Json(JobLink { link }))
}

/// The job whose link a job has: its own, or that of the job whose tasks it runs again. Only its
/// submitter and admins may share it.
async fn shared_job(api: &Api, caller: &Caller, id: JobId) -> Result<JobId, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| caller.may_see(record.job.submitter_key));
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    Ok(record.job.parent.unwrap_or(id))
}
