//! Shares the inputs of a job (`GET` and `POST jobs/{id}/inputs`). They have a link of their own,
//! so that a link to the result never shows more than it did when it was handed out.

use super::super::auth::{Caller, Reader};
use super::super::expiry::expiry_of_share;
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::{Api, ApiError};
use super::sharing::{new_link, prepare_change, shared_job};
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::public::{InputReaders, ShareInputs, SharedInputs};
use shared::api::tokens::Scope;
use shared::ids::JobId;
use shared::job::Shown;
use std::sync::Arc;

impl PostedBody for ShareInputs {
    type Received = Self;
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// A key that may no longer post can still stop sharing.
    const IS_POSTING: bool = false;
}

/// Who may read the inputs of a job, besides its submitter.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/inputs", tag = "jobs", params(("id" = JobId, Path)),
    responses((status = 200, body = SharedInputs), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn readers(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
) -> Result<Json<SharedInputs>, ApiError> {
    if let Caller::Token(token) = &caller {
        token.require(Scope::Admin)?;
    }
    let id = shared_job(&api, &caller, id).await?;
    caller.read_once(&api)?;
    let now = api.clock.now();
    Ok(Json(api.store.job_shared_inputs(id, now).await?))
}

/// Shares the inputs of a job, or stops that.
///
/// Readers get the input of every task with its file name and parameters, the common file or
/// function, all other files of the job, and its result. Shared data keeps its own readers. Only
/// the submitter can share; an admin can stop it. `everybody` needs a face that shows the result,
/// and ends with it. `link` makes a link of its own, which ends when the job's link is revoked.
/// The inputs have their own expiry time.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/inputs", tag = "jobs", params(("id" = JobId, Path)), request_body = ShareInputs,
    responses((status = 200, body = SharedInputs), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set_readers(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    parts: Parts,
    Posted { caller, body }: Posted<ShareInputs>,
) -> Result<Json<SharedInputs>, ApiError> {
    let id = shared_job(&api, &caller, id).await?;
    if body.readers != InputReaders::Nobody && matches!(caller, Caller::Token(_)) {
        let detail = "only the submitter's key can share the inputs of a job";
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    prepare_change(&api, id, body.readers != InputReaders::Nobody).await?;
    if body.readers == InputReaders::Everybody {
        check_may_post(&api, &parts, &caller).await?;
        check_shows_result(&api, id).await?;
    }
    let (now, is_shared) = (api.clock.now(), body.readers != InputReaders::Nobody);
    let end = expiry_of_share(now, body.expires_in_days, is_shared)?;
    caller.change_once(&api).await?;
    if is_shared {
        let link = (body.readers == InputReaders::Link).then(new_link);
        let link = link.as_deref();
        api.store.job_inputs_share(id, link, now, end).await?;
    } else {
        api.store.job_inputs_unshare(id).await?;
    }
    if let Caller::Token(token) = &caller {
        let detail = format!("{id} inputs=nobody");
        api.audit(&token.id, "job.share", &detail).await?;
    }
    Ok(Json(api.store.job_shared_inputs(id, now).await?))
}

async fn check_shows_result(api: &Api, id: JobId) -> Result<(), ApiError> {
    let listing = api.store.job_listing(id).await?;
    if listing.is_some_and(|record| record.listing.shown == Shown::Result) {
        return Ok(());
    }
    let detail = "everybody can read the inputs only of a job whose result is public; make the result public first";
    let code = ProblemCode::InvalidRequest;
    Err(ApiError::field(code, "/readers", detail))
}
