//! Sets the listing of a job (`POST jobs/{id}/face`): what everybody may see of it.

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::{Api, ApiError};
use super::progress;
use crate::store::JobRecord;
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::public::{JobProgress, SetListing};
use shared::api::tokens::Scope;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::JobId;
use shared::job::{Listing, Shown};
use std::sync::Arc;

impl PostedBody for SetListing {
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 8192;
    /// A key that may no longer post can still show nothing.
    const IS_POSTING: bool = false;
}

/// Says what everybody may see of a job.
///
/// Its submitter signs this. The latest face counts. Jobs that run tasks of this one again have its
/// face too. A key that may not post can only show nothing.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/face", tag = "jobs", params(("id" = JobId, Path)), request_body = SetListing,
    security(("signature" = []), ("token" = ["jobs:write"])),
    responses((status = 200, body = JobProgress), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    parts: Parts,
    Posted { caller, body }: Posted<SetListing>,
) -> Result<Json<JobProgress>, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| match &caller {
        Caller::Key(signer) => signer.key == record.job.submitter_key,
        // A token does not replace the submitter's signature in the listing.
        Caller::Token(_) => true,
    });
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    let listing = check(&api, &record, &body.listing)?;
    if listing.shown != Shown::Nothing {
        check_may_post(&api, &parts, &caller).await?;
    }
    caller.change_once(&api).await?;
    if !api
        .store
        .job_listing_set(&record, &listing, &body.listing)
        .await?
    {
        return Err(refused(
            "the job has a later listing already; sign this one again",
        ));
    }
    Ok(Json(progress::renewed(&api, id).await?))
}

/// Reads a listing that the submitter of this job has signed for it.
fn check(api: &Api, record: &JobRecord, signed: &[u8]) -> Result<Listing, ApiError> {
    let listing = Listing::decode_signed(api.chain, record.job.submitter_key, signed);
    let listing = listing.map_err(|error| refused(format!("the signed listing: {error}")))?;
    if listing.job_id != record.job.id {
        return Err(refused("the signed listing names another job"));
    }
    if let Some(parent) = record.job.parent {
        let detail = format!("this job runs tasks of job {parent} again and has its listing");
        return Err(refused(detail));
    }
    // A listing from the future would block all others until that time.
    if listing.time_ms.since(api.clock.now()) > MAX_SKEW_MS {
        let detail = "the listing is signed in the future; check this machine's clock";
        return Err(refused(detail));
    }
    Ok(listing)
}

fn refused(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/face", detail)
}
