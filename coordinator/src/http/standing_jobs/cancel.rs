//! Ends a standing job (`POST orders/{id}/cancel`): with the submitter's signature, or as an admin.

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::jobs::control::ended_by;
use super::super::posted::Posted;
use super::super::{Api, ApiError};
use super::view::view;
use crate::store::JobEnd;
use axum::Json;
use axum::extract::State;
use shared::api::jobs::CancelJob;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::standing_jobs::{StandingJobEnd, StandingJobView};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, StandingJobId};
use shared::ledger::entry::done::Done;
use std::sync::Arc;

/// Ends a standing job.
///
/// No run follows, and nothing more is published. A run that has begun goes on. The signed cancel
/// is that of a job, with the id of the standing job. Without it this needs a token with the scope
/// `admin`. A standing job whose runs or time are used up can be ended too: it then publishes no
/// corrected outputs.
#[utoipa::path(post, path = "/api/v1/orders/{id}/cancel", tag = "orders", params(("id" = StandingJobId, Path)),
    request_body = CancelJob,
    responses(
    (status = 200, body = StandingJobView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem),
))]
pub(in super::super) async fn cancel(
    State(api): State<Arc<Api>>,
    Path(id): Path<StandingJobId>,
    Posted { caller, body }: Posted<CancelJob>,
) -> Result<Json<StandingJobView>, ApiError> {
    let not_found = || ApiError::not_found("standing job");
    let standing = api.store.standing_get(id).await?.ok_or_else(not_found)?;
    let submitter = standing.posted.submitter_key;
    if let Caller::Key(signer) = &caller
        && signer.key != submitter
    {
        let detail = format!("only its submitter, the key {submitter}, ends this standing job");
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    let how = ended_by(&api, &caller, submitter, JobId(id.0), body).await?;
    api.make_room();
    caller.change_once(&api).await?;
    let done = Done {
        job_id: JobId(id.0),
        accepted: 0,
        failed: 0,
        reason: how.reason(),
        cancel: how.cancel().to_vec(),
    };
    let done = done.encode(api.chain);
    // The store decides whether a Done is needed: its entry may have been queued meanwhile.
    let done = Some(done.as_slice());
    let end = match how {
        JobEnd::Cancelled { .. } => StandingJobEnd::Cancelled,
        JobEnd::Complete | JobEnd::Expired | JobEnd::Stopped => StandingJobEnd::Stopped,
    };
    if !api.store.standing_end(&api.lease, id, end, done).await? {
        let detail = "the standing job has ended already, or its end is being stored";
        return Err(ApiError::new(ProblemCode::JobEnded, detail));
    }
    api.audit(&caller.name(), "order.cancel", &id.to_string())
        .await?;
    let standing = api.store.standing_get(id).await?.ok_or_else(not_found)?;
    view(&api, standing).await.map(Json)
}
