//! Begins a standing job (`POST orders`). It can be posted again to ask for the common file that is
//! missing.

use super::super::auth::Caller;
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::begin;
use super::check::{check, invalid};
use crate::standing_jobs::writer::replaced;
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::standing_jobs::{PostStandingJob, StandingJobPosted};
use shared::api::tokens::Scope;
use shared::standing_job::SignedStandingJob;
use std::sync::Arc;

impl PostedBody for PostStandingJob {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    /// A standing job of 32 KiB in base64, a title, and some room.
    const MAX_BYTES: usize = 64 << 10;
    const IS_POSTING: bool = true;
}

/// Begins a standing job.
///
/// The answer names the common file if its key must still upload that. The first run is over the
/// newest version of the source. Further runs begin by themselves. The file list of a job with
/// files must be uploaded before.
#[utoipa::path(post, path = "/api/v1/orders", tag = "orders", request_body = PostStandingJob,
    responses(
    (status = 200, body = StandingJobPosted), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem), (status = 422, body = Problem),
    (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn post(
    State(api): State<Arc<Api>>,
    Posted { caller, body }: Posted<PostStandingJob>,
) -> Result<Json<StandingJobPosted>, ApiError> {
    let verified = body.verify(|body| {
        let signed = decode(&api, &caller, &body.standing)?;
        Ok((signed.standing_job().submitter_key(), signed))
    })?;
    let (body, signed) = verified.admit(&api).await?;

    let standing_id = signed.id();
    if api.store.standing_get(standing_id).await?.is_none() {
        let priority = body.priority.unwrap_or_default();
        let mut standing = check(&api, &signed, body.title, priority).await?;
        standing.refuses_wrong_input = body.accept_doubt == Some(false);
        api.store.standing_add(&standing).await?;
    }
    let (missing, replaces) = match api.store.standing_get(standing_id).await? {
        Some(standing) => (
            begin(&api, &standing).await?,
            replaced(&api.store, &standing).await?,
        ),
        None => (Vec::new(), None),
    };
    api.standing_events.wake();
    Ok(Json(StandingJobPosted {
        standing_id,
        missing: missing.first().copied(),
        missing_chunks: if signed.standing_job().job.files {
            missing
        } else {
            Vec::new()
        },
        replaces,
    }))
}

/// Decodes a standing job and checks its signature. Its submitter must have signed the request too.
fn decode(api: &Api, caller: &Caller, bytes: &[u8]) -> Result<SignedStandingJob, ApiError> {
    let signed = SignedStandingJob::decode(api.chain, bytes);
    let signed = signed.map_err(|error| invalid(error.to_string()))?;
    let submitter = signed.standing_job().submitter_key();
    match caller {
        Caller::Key(sender) if sender.key != submitter => {
            let key = sender.key;
            let detail = format!("the standing job is signed by {submitter}, the request by {key}");
            Err(invalid(detail))
        }
        _ => Ok(signed),
    }
}
