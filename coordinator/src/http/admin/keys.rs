//! Approved submitter keys (`admin/keys`), which may post where posting is not open, and keys that
//! ask for approval (`admin/requests`).

use super::super::auth::Admin;
use super::super::expiry::{audited, expiry};
use super::super::extract::{Json, Path, Query};
use super::super::quotas::usage_of;
use super::super::{Api, ApiError, cursor};
use crate::background::stopping::{stop_job, stop_standing_jobs};
use crate::store::ApprovedKeyRecord;
use axum::extract::State;
use axum::http::StatusCode;
use serde::Deserialize;
use shared::api::keys::{ApproveKey, ApprovedKey, PostingRequest};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::quotas::CancelledJobs;
use shared::api::{Page, PageQuery};
use shared::crypto::PublicKey as _;
use shared::ids::{SubmitterKey, UnixMs};
use shared::text::plain::hidden_in;
use std::sync::Arc;

const MAX_NOTE_CHARS: usize = 200;

/// Approves a submitter key, so that it may post.
///
/// Approving it again changes only what the request names: the note, and the expiry time. An
/// approval that expires ends as if it were revoked. A key without a note gets that of its request
/// to post.
#[utoipa::path(post, path = "/api/v1/admin/keys", tag = "admin", request_body = ApproveKey,
    responses((status = 200, body = ApprovedKey), (status = 400, body = Problem), (status = 403, body = Problem)))]
pub(in super::super) async fn approve(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(request): Json<ApproveKey>,
) -> Result<axum::Json<ApprovedKey>, ApiError> {
    check(&api, &request).await?;

    let (key, days) = (request.key, request.expires_in_days);
    let now = api.clock.now();
    let earlier = approval(&api, key).await?;
    let mut expires_at_ms = expiry(now, days)?;
    if days.is_none() && !request.permanent && earlier.is_valid(now) {
        expires_at_ms = earlier.expires_at_ms;
    }

    let mut note = request.note;
    if note.is_empty() {
        note = earlier.note;
    }
    if note.is_empty() {
        note = api.store.posting_note(key).await?.unwrap_or_default();
    }

    api.store
        .key_approve(key, &note, now, expires_at_ms)
        .await?;
    let detail = format!("{key}{}", audited(days));
    api.audit(&token.id, "key.approve", &detail).await?;
    Ok(axum::Json(ApprovedKey {
        key,
        note,
        approved_at_ms: now,
        expires_at_ms,
        usage: None,
        stolen: false,
    }))
}

async fn check(api: &Api, request: &ApproveKey) -> Result<(), ApiError> {
    let refused = |pointer, detail| ApiError::field(ProblemCode::InvalidRequest, pointer, detail);
    if !request.key.is_acceptable() {
        let detail = "the key is weak or not an Ed25519 public key";
        return Err(refused("/key", detail));
    }
    if api.store.key_is_stolen(request.key).await? {
        let detail = "this key was revoked as stolen, so its owner needs a new one. If that was a mistake, run `manyhands key revoke KEY --stolen --undo` first";
        return Err(refused("/key", detail));
    }
    if request.note.chars().count() > MAX_NOTE_CHARS {
        return Err(refused(
            "/note",
            "the note must have at most 200 characters",
        ));
    }
    if hidden_in(&request.note).is_some() {
        return Err(refused("/note", "the note must be plain text"));
    }
    if request.permanent && request.expires_in_days.is_some() {
        let detail = "a permanent approval cannot have expires_in_days";
        return Err(refused("/permanent", detail));
    }
    Ok(())
}

async fn approval(api: &Api, key: SubmitterKey) -> Result<ApprovedKeyRecord, ApiError> {
    let stored = api.store.key_approval(key).await?;
    Ok(stored.unwrap_or_else(|| ApprovedKeyRecord::none(key)))
}

/// Which keys are listed.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct KeyFilter {
    /// Also keys that are not approved, but have a job, a source, a quota, a note or an expired
    /// approval, and stolen keys.
    #[serde(default)]
    all: bool,
    /// Only keys that have a note, whether they are approved or not.
    #[serde(default)]
    noted: bool,
    /// Also what each key uses. That takes longer the more it has stored.
    #[serde(default)]
    usage: bool,
}

/// Approved submitter keys.
#[utoipa::path(get, path = "/api/v1/admin/keys", tag = "admin", params(PageQuery, KeyFilter),
    responses((status = 200, body = Page<ApprovedKey>), (status = 403, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
    Query(query): Query<PageQuery>,
    Query(filter): Query<KeyFilter>,
) -> Result<axum::Json<Page<ApprovedKey>>, ApiError> {
    let after = cursor::read(&query)?;
    let now = api.clock.now();
    let (records, next) = if filter.noted {
        let page = api.store.noted_keys_page(after, query.size()).await?;
        (page.items, page.next)
    } else if filter.all {
        let page = api.store.known_keys(after, query.size()).await?;
        let mut records = Vec::new();
        for key in page.items {
            records.push(approval(&api, key).await?);
        }
        (records, page.next)
    } else {
        let page = api.store.keys_page(after, query.size(), now).await?;
        (page.items, page.next)
    };
    let mut items = Vec::new();
    for record in records {
        let usage = if filter.usage {
            Some(usage_of(&api, record.key).await?)
        } else {
            None
        };
        let approved_at_ms = if record.is_valid(now) {
            record.approved_at_ms
        } else {
            UnixMs(0)
        };
        items.push(ApprovedKey {
            usage,
            stolen: api.store.key_is_stolen(record.key).await?,
            key: record.key,
            note: record.note,
            approved_at_ms,
            expires_at_ms: record.expires_at_ms,
        });
    }
    Ok(axum::Json(Page {
        items,
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}

/// Stops all jobs, standing jobs and questions of a key.
#[utoipa::path(post, path = "/api/v1/admin/keys/{key}/cancel-jobs", tag = "admin", params(("key" = SubmitterKey, Path)),
    responses((status = 200, body = CancelledJobs), (status = 403, body = Problem)))]
pub(in super::super) async fn cancel_jobs(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
) -> Result<axum::Json<CancelledJobs>, ApiError> {
    stop_work(&api, &token.id, key).await.map(axum::Json)
}

/// `admin` is the id of the token that asks for this.
pub(super) async fn stop_work(
    api: &Api,
    admin: &str,
    key: SubmitterKey,
) -> Result<CancelledJobs, ApiError> {
    let cx = api.background();
    // Standing jobs come first, so that they begin no more runs.
    let stopped = stop_standing_jobs(&cx, |standing| standing.submitter_key == key);
    let (standing_jobs, mut jobs) = (stopped.await?.0, 0);
    for job in api.store.jobs_unfinished().await? {
        if job.job.submitter_key == key {
            jobs += u32::from(stop_job(&cx, job.job.id, None).await?);
        }
    }
    let (reason, now) = ("an admin has stopped it", api.clock.now());
    let questions = api
        .store
        .questions_stop(&api.lease, key, reason, now)
        .await?;
    let detail =
        format!("{key}: {jobs} jobs, {standing_jobs} standing jobs, {questions} questions");
    api.audit(admin, "key.cancel_jobs", &detail).await?;
    Ok(CancelledJobs {
        jobs,
        standing_jobs,
        questions,
    })
}

/// Revokes the approval of a key.
///
/// Its running jobs continue, until `cancel-jobs` stops them. The key keeps its note.
#[utoipa::path(delete, path = "/api/v1/admin/keys/{key}", tag = "admin", params(("key" = SubmitterKey, Path)),
    responses((status = 204), (status = 404, body = Problem)))]
pub(in super::super) async fn revoke(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
) -> Result<StatusCode, ApiError> {
    if !api.store.key_revoke(key).await? {
        let detail = "this key is not approved";
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    api.audit(&token.id, "key.revoke", &key.to_string()).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Keys that ask to post, oldest first.
///
/// All are on one page.
#[utoipa::path(get, path = "/api/v1/admin/requests", tag = "admin",
    responses((status = 200, body = Page<PostingRequest>), (status = 403, body = Problem)))]
pub(in super::super) async fn requests(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<axum::Json<Page<PostingRequest>>, ApiError> {
    Ok(axum::Json(Page {
        items: api.store.posting_requests().await?,
        next_page_token: String::new(),
    }))
}

/// Declines a request to post. The key may ask again.
#[utoipa::path(delete, path = "/api/v1/admin/requests/{key}", tag = "admin", params(("key" = SubmitterKey, Path)),
    responses((status = 204), (status = 404, body = Problem)))]
pub(in super::super) async fn decline(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
) -> Result<StatusCode, ApiError> {
    if !api.store.posting_request_end(key).await? {
        return Err(ApiError::not_found("request"));
    }
    api.audit(&token.id, "key.decline", &key.to_string())
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
