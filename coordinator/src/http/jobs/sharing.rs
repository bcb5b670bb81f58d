//! Shows a job to others. Its listing (`POST jobs/{id}/face`) says what everybody may see of it.
//! Its link (`GET` and `POST jobs/{id}/link`) shows the job and its result to those who have it,
//! until it is taken back or expires.

use super::super::auth::{Caller, LINK_PREFIX, Reader};
use super::super::expiry::{audited, expiry_of_share};
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError, projects};
use super::progress;
use crate::store::JobRecord;
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use platform::entropy::random_bytes;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::public::{JobLink, JobProgress, SetListing, ShareJob};
use shared::api::tokens::Scope;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::{JobId, to_hex};
use shared::job::{Listing, Shown};
use std::sync::Arc;

impl PostedBody for SetListing {
    type Received = SignedBody<Self>;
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
    responses((status = 200, body = JobProgress), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set_listing(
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
    let verified = body.verify(|body| {
        let listing = check(&api, &record, &body.listing)?;
        Ok((record.job.submitter_key, listing))
    })?;
    let (body, listing) = verified.admit(&api).await?;

    if listing.shown != Shown::Nothing {
        check_may_post(&api, &parts, &caller).await?;
    }
    let project = check_project(&api, &record, listing.shown, body.project.as_deref()).await?;
    prepare_change(&api, id, listing.shown != Shown::Nothing).await?;
    caller.change_once(&api).await?;
    if !api
        .store
        .job_listing_set(&record, &listing, &body.listing, project)
        .await?
    {
        return Err(refused(
            "the job has a later listing already; sign this one again",
        ));
    }
    if let Some(name) = project
        && let Some(mut view) = api.projects.recent(&name.to_owned(), api.clock.steady_ms())
    {
        view.outdate();
    }
    if listing.shown != Shown::Result {
        // Otherwise a later listing would show the inputs again, without anybody choosing that.
        api.store.job_inputs_unpublish(id).await?;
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

/// The project to store with a listing: empty for none, and `None` to keep the present one.
async fn check_project<'a>(
    api: &Api,
    record: &JobRecord,
    shown: Shown,
    project: Option<&'a str>,
) -> Result<Option<&'a str>, ApiError> {
    match (project, shown) {
        (None, Shown::Nothing) | (Some(""), _) => Ok(Some("")),
        (None, _) => Ok(None),
        (Some(_), Shown::Nothing) => Err(refused("only a public job can belong to a project")),
        (Some(name), _) => {
            if projects::find_public(api, name).await?.owner_key != record.job.submitter_key {
                return Err(projects::not_owner(name));
            }
            Ok(project)
        }
    }
}

fn refused(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/face", detail)
}

impl PostedBody for ShareJob {
    type Received = Self;
    /// With a link others see the result, so a token that only posts jobs must not make one.
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to post a job may share it, from anywhere.
    const IS_POSTING: bool = false;
}

/// The link with which others see a job and its result.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/link", tag = "jobs", params(("id" = JobId, Path)),
    responses((status = 200, body = JobLink), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn link(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
) -> Result<Json<JobLink>, ApiError> {
    if let Caller::Token(token) = &caller {
        token.require(Scope::Admin)?;
    }
    let id = shared_job(&api, &caller, id).await?;
    caller.read_once(&api)?;
    Ok(Json(api.store.job_link(id, api.clock.now()).await?))
}

/// Makes the link of a job, or takes it back.
///
/// A job that has a link keeps it. Once it is taken back or has expired, it shows nothing any
/// longer, and the next one differs. Jobs that run tasks of this one again have its link too.
#[utoipa::path(post, path = "/api/v1/jobs/{id}/link", tag = "jobs", params(("id" = JobId, Path)), request_body = ShareJob,
    responses((status = 200, body = JobLink), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set_link(
    State(api): State<Arc<Api>>,
    Path(id): Path<JobId>,
    Posted { caller, body }: Posted<ShareJob>,
) -> Result<Json<JobLink>, ApiError> {
    let id = shared_job(&api, &caller, id).await?;
    let (now, days) = (api.clock.now(), body.expires_in_days);
    let expires_at_ms = expiry_of_share(now, days, body.shared)?;
    prepare_change(&api, id, body.shared).await?;
    caller.change_once(&api).await?;
    if body.shared {
        let link = new_link();
        api.store
            .job_link_add(id, &link, now, expires_at_ms)
            .await?;
    } else {
        api.store.job_link_delete(id).await?;
    }
    if let Caller::Token(token) = &caller {
        let detail = format!("{id} shared={}{}", body.shared, audited(days));
        api.audit(&token.id, "job.share", &detail).await?;
    }
    Ok(Json(api.store.job_link(id, now).await?))
}

/// Refuses to share a deleted job, and lets an owner end the sharing even on a full disk.
pub(super) async fn prepare_change(api: &Api, id: JobId, shares: bool) -> Result<(), ApiError> {
    if !shares {
        api.make_room();
    } else if let Some(record) = api.store.job_get(id).await?
        && record.deleted_at_ms.is_some()
    {
        let detail = format!("job {id} was deleted, so it cannot be shared");
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    Ok(())
}

pub(super) fn new_link() -> String {
    format!("{LINK_PREFIX}{}", to_hex(&random_bytes::<16>()))
}

/// The job whose link a job has: its own, or that of the job whose tasks it runs again. Only its
/// submitter and admins may share it.
pub(super) async fn shared_job(api: &Api, caller: &Caller, id: JobId) -> Result<JobId, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| caller.may_see(record.job.submitter_key));
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    Ok(record.job.parent.unwrap_or(id))
}
