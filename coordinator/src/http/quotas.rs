//! Quotas of keys: stored bytes, waiting tasks and fuel a day. They refuse uploads and new jobs
//! here, and hold running jobs back in `background::holds`.

use super::auth::{Admin, Reader};
use super::extract::{Json, Path};
use super::{Api, ApiError};
use crate::space::Reservation;
use crate::store::BlobBytes;
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::quotas::{KeyUsage, Quota, SetQuota, Used};
use shared::ids::{DAY_MS, Digest, SubmitterKey};
use shared::job::leaf::Leaf;
use shared::text::fuel_words::instructions;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::OwnedMutexGuard;

/// Room on the disk and in the quota, for uploads on their way.
#[derive(Debug)]
pub(super) struct Reserved {
    _disk: Option<Reservation>,
    _quota: Option<Reservation>,
}

/// Keeps room for blobs of these lengths that `key` is about to upload. Those that it has already
/// are never refused.
pub(super) async fn reserve(
    api: &Api,
    key: SubmitterKey,
    blobs: &BTreeMap<Digest, u64>,
) -> Result<Reserved, ApiError> {
    let limit = api.store.quota(key, api.config.quota).await?.stored_bytes;
    let reserve = async |bytes: BlobBytes| {
        let quota = match limit {
            Some(limit) => Some(api.accounts.reserve(&api.store, key, limit, bytes).await?),
            None => None,
        };
        Ok(Reserved {
            _disk: Some(api.room.reserve(&api.store, bytes).await?),
            _quota: quota,
        })
    };
    match reserve(BlobBytes::of(blobs.values().copied())).await {
        Err(ApiError::Refused(_)) => {}
        reserved => return reserved,
    }
    let digests: Vec<Digest> = blobs.keys().copied().collect();
    let owned = api.store.blobs_owned(key, &digests).await?;
    if owned.len() == blobs.len() {
        return Ok(Reserved {
            _disk: None,
            _quota: None,
        });
    }
    let new = blobs.iter().filter(|(sha256, _)| !owned.contains(sha256));
    reserve(BlobBytes::of(new.map(|(_, len)| *len))).await
}

/// Fails if the chunks of a job or version would not fit, before any of them is uploaded.
pub(super) async fn check_chunks(
    api: &Api,
    key: SubmitterKey,
    chunks: &BTreeMap<Digest, u64>,
) -> Result<(), ApiError> {
    if !chunks.is_empty() {
        reserve(api, key, chunks).await?;
    }
    Ok(())
}

/// The lengths of these chunks, by their hashes.
pub(super) fn lengths(chunks: impl IntoIterator<Item = Leaf>) -> BTreeMap<Digest, u64> {
    let chunks = chunks.into_iter().filter_map(|leaf| match leaf {
        Leaf::Chunk { sha256, len } => Some((sha256, len)),
        Leaf::Range { .. } | Leaf::Subset { .. } => None,
    });
    chunks.collect()
}

/// Fails if the key may not have a job of so many tasks now. Record the job before the result is
/// dropped: the key's next job waits until then.
pub(super) async fn admit_job(
    api: &Api,
    key: SubmitterKey,
    tasks: u32,
) -> Result<Option<OwnedMutexGuard<()>>, ApiError> {
    let quota = api.store.quota(key, api.config.quota).await?;
    if quota == Quota::default() {
        return Ok(None);
    }
    let posting = api.accounts.lock_posting(key).await;
    let now = api.clock.now();
    let used = api.store.used_by_jobs(key, now).await?;
    let waiting = used.waiting_tasks;
    if let Some(limit) = quota.waiting_tasks
        && waiting.saturating_add(tasks.into()) > limit
    {
        let detail = format!(
            "this key has {waiting} waiting tasks of its quota of {limit}, and this job has {tasks}; wait for its jobs, cancel some, split the input into fewer tasks, or ask an admin for more"
        );
        return Err(ApiError::new(ProblemCode::QuotaExceeded, detail));
    }
    if let Some(limit) = quota.fuel_per_day.filter(|limit| used.fuel_today >= *limit) {
        let detail = format!(
            "this key has used {} today, of its quota of {} a day; post again after midnight UTC, or ask an admin for more",
            instructions(used.fuel_today),
            instructions(limit)
        );
        let seconds = (DAY_MS - now.0 % DAY_MS).div_ceil(1000);
        return Err(ApiError::later(ProblemCode::QuotaExceeded, seconds, detail));
    }
    if let Some(limit) = quota.stored_bytes {
        api.accounts.check_stored(&api.store, key, limit).await?;
    }
    Ok(Some(posting))
}

pub(super) async fn usage_of(api: &Api, key: SubmitterKey) -> Result<KeyUsage, ApiError> {
    let used = Used {
        stored_bytes: api.store.stored_bytes(key).await?,
        ..api.store.used_by_jobs(key, api.clock.now()).await?
    };
    let quota = api.store.quota(key, api.config.quota).await?;
    Ok(KeyUsage { used, quota })
}

/// What a key uses, and its quota.
///
/// For that key, and for tokens with the scope `jobs:read`.
#[utoipa::path(get, path = "/api/v1/keys/{key}/usage", tag = "jobs", params(("key" = SubmitterKey, Path)),
    responses((status = 200, body = KeyUsage), (status = 401, body = Problem), (status = 404, body = Problem)))]
pub(super) async fn usage(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(key): Path<SubmitterKey>,
) -> Result<axum::Json<KeyUsage>, ApiError> {
    if !caller.may_see(key) {
        return Err(ApiError::not_found("key"));
    }
    let usage = usage_of(&api, key).await?;
    if usage.used != Used::default() {
        caller.read_once(&api)?;
    }
    Ok(axum::Json(usage))
}

/// Changes the quota of a key.
///
/// Nothing is deleted or cancelled if the key uses more already.
#[utoipa::path(post, path = "/api/v1/admin/keys/{key}/quota", tag = "admin", params(("key" = SubmitterKey, Path)),
    request_body = SetQuota,
    responses((status = 200, body = KeyUsage), (status = 403, body = Problem)))]
pub(super) async fn set(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
    Json(change): Json<SetQuota>,
) -> Result<axum::Json<KeyUsage>, ApiError> {
    api.store.set_quota(key, &change).await?;
    let change = serde_json::to_string(&change).map_err(ApiError::internal)?;
    api.audit(&token.id, "key.quota", &format!("{key} {change}"))
        .await?;
    usage_of(&api, key).await.map(axum::Json)
}
