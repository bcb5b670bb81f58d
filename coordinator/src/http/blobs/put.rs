//! Uploads of blobs. One blob (`PUT blobs/{sha256}`) is streamed, compared with its hash, and
//! answered alike whether it was known or not. Many small ones (`POST blobs`) share one signature
//! and one commit.

use super::super::auth::{Caller, check_not_stolen};
use super::super::extract::{Path, Query, require_type};
use super::super::jobs::start_jobs;
use super::super::posted::Claim;
use super::super::quotas::reserve;
use super::super::sources::publish::begin_versions;
use super::super::{Api, ApiError};
use crate::store::{BlobError, BlobInfo, BlobWriter};
use axum::Json;
use axum::body::{Body, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::request::Parts;
use serde::Deserialize;
use server::request_body::next_piece;
use shared::api::blobs::{Batch, BatchStored, BlobStored, MAX_BATCH_BYTES};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::guest::files::MAX_CHUNK_BYTES;
use shared::ids::{Digest, SubmitterKey};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Owner of an upload that is made with a token.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct UploadOwner {
    /// Needed with a token: the key that signs the job or the publication.
    submitter_key: Option<SubmitterKey>,
}

/// Stores bytes under their SHA-256.
///
/// They belong to the key that signs the request. The signature covers the hash in the path, which
/// is that of the body.
#[utoipa::path(put, path = "/api/v1/blobs/{sha256}", tag = "blobs", params(("sha256" = Digest, Path), UploadOwner),
    request_body(content_type = "application/octet-stream", content = [u8]),
    responses(
    (status = 200, body = BlobStored), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 413, body = Problem), (status = 422, body = Problem), (status = 429, body = Problem),
    (status = 503, body = Problem),
))]
pub(in super::super) async fn put(
    State(api): State<Arc<Api>>,
    Path(sha256): Path<Digest>,
    Query(for_whom): Query<UploadOwner>,
    request: Request,
) -> Result<Json<BlobStored>, ApiError> {
    let (parts, body) = request.into_parts();
    let (owner, max) = check(&api, &parts, sha256, &for_whom).await?;
    let stated = body.size_hint().lower();
    check_length(&api, stated, max)?;
    let mut reserved = reserve(&api, owner, &BTreeMap::from([(sha256, stated)])).await?;
    let writer = receive(&api, body, max).await?;
    let len = writer.received();
    if len != stated {
        reserved = reserve(&api, owner, &BTreeMap::from([(sha256, len)])).await?;
    }
    if len > max_input_bytes(&api) && api.store.blob_awaited_bytes(owner, sha256).await?.is_some() {
        return Err(ApiError::new(
            ProblemCode::BodyTooLarge,
            too_large_for_a_job(&api, sha256),
        ));
    }
    writer.finish_for(Some(owner), sha256).await?;
    drop(reserved);
    begin_waiting(&api, owner, &[sha256]).await?;
    Ok(Json(BlobStored { sha256, len }))
}

/// Records that `owner` has uploaded a blob, and begins the jobs and versions that waited for it.
pub(in super::super) async fn own(
    api: &Api,
    owner: SubmitterKey,
    blob: &BlobInfo,
) -> Result<(), ApiError> {
    let now = api.clock.now();
    let complete = api.store.blob_own(owner, blob.sha256, blob.len, now);
    start_jobs(api, &complete.await?).await?;
    let complete = api
        .store
        .sources_completed_by(owner, &[blob.sha256])
        .await?;
    begin_versions(api, &complete).await
}

/// Begins the jobs and versions that waited for one of these uploads, and need no more.
pub(in super::super) async fn begin_waiting(
    api: &Api,
    owner: SubmitterKey,
    uploaded: &[Digest],
) -> Result<(), ApiError> {
    start_jobs(api, &api.store.jobs_completed_by(owner, uploaded).await?).await?;
    let complete = api.store.sources_completed_by(owner, uploaded).await?;
    begin_versions(api, &complete).await
}

/// Checks what needs no body. Returns the owner of the upload, and how many bytes it may have.
async fn check(
    api: &Api,
    parts: &Parts,
    sha256: Digest,
    for_whom: &UploadOwner,
) -> Result<(SubmitterKey, u64), ApiError> {
    require_type(&parts.headers, "application/octet-stream")?;
    let claim = Claim::of(parts, api, &[Scope::JobsWrite, Scope::ProgramsWrite]).await?;
    claim.check_may_post(parts, api).await?;
    let caller = claim.prove(parts, api, sha256).await?;
    caller.change_once(api).await?;
    let owner = owner_of(api, &caller, for_whom).await?;
    let awaited = check_unused(api, owner, &BTreeMap::from([(sha256, 0)])).await?;
    Ok((owner, awaited.min(max_bytes(api))))
}

async fn owner_of(
    api: &Api,
    caller: &Caller,
    for_whom: &UploadOwner,
) -> Result<SubmitterKey, ApiError> {
    let token = match caller {
        Caller::Key(signer) => return Ok(signer.key),
        Caller::Token(token) => token,
    };

    let owner = for_whom.submitter_key.ok_or_else(|| {
        let id = &token.id;
        let detail = format!(
            "an upload with a token ({id}) must say for whom: add ?submitter_key= and the key that signs the job"
        );
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })?;
    check_not_stolen(api, owner).await?;
    Ok(owner)
}

/// Limits the blobs of a key that neither a job nor shared data uses. A blob that one of these
/// waits for is always accepted, if it is not longer than they say. Returns how many bytes they
/// allow the last of `blobs`, which have at least these lengths.
async fn check_unused(
    api: &Api,
    owner: SubmitterKey,
    blobs: &BTreeMap<Digest, u64>,
) -> Result<u64, ApiError> {
    let limits = &api.config.limits;
    let used = api.store.blob_unreferenced_usage(owner).await?;
    if used.count < limits.unreferenced_blobs && used.bytes < limits.unreferenced_bytes {
        return Ok(u64::MAX);
    }

    let mut allowed = u64::MAX;
    for (sha256, len) in blobs {
        match api.store.blob_awaited_bytes(owner, *sha256).await? {
            Some(awaited) if *len <= awaited => allowed = awaited,
            _ => return Err(too_many_unused(used.count, used.bytes)),
        }
    }
    Ok(allowed)
}

fn too_many_unused(count: u64, bytes: u64) -> ApiError {
    let detail = format!(
        "this key holds {count} blobs of {bytes} bytes that no job or shared data uses; post that first, or wait: unused blobs are deleted after an hour"
    );
    ApiError::later(ProblemCode::QuotaExceeded, 600, detail)
}

/// Size of the largest blob.
fn max_bytes(api: &Api) -> u64 {
    max_input_bytes(api).max(api.config.limits.module_bytes)
}

/// Size of the largest blob that tasks read.
pub(in super::super) fn max_input_bytes(api: &Api) -> u64 {
    let limits = &api.config.limits;
    let of_files = limits.files_bytes.min(MAX_CHUNK_BYTES.into());
    limits.chunk_bytes.max(of_files)
}

pub(in super::super) fn too_large_for_a_job(api: &Api, sha256: Digest) -> String {
    let max = api.config.limits.chunk_bytes;
    format!(
        "{sha256} is too large: an input chunk or common file has at most {max} bytes (`manyhands serve --max-chunk`)"
    )
}

fn check_length(api: &Api, len: u64, max: u64) -> Result<(), ApiError> {
    if len <= max {
        return Ok(());
    }
    let detail = if max < max_bytes(api) {
        format!("the list of chunks says that this one has {max} bytes")
    } else {
        format!(
            "an upload has at most {max} bytes (`manyhands serve --max-module` and `--max-chunk`)"
        )
    };
    Err(ApiError::new(ProblemCode::BodyTooLarge, detail))
}

/// Reads the whole body, which may have `max` bytes.
async fn receive(api: &Api, body: Body, max: u64) -> Result<BlobWriter, ApiError> {
    let mut writer = api.store.blob_writer(max, api.clock.now());
    let mut pieces = body.into_data_stream();
    while let Some(piece) = next_piece(&mut pieces).await? {
        check_length(api, writer.received() + piece.len() as u64, max)?;
        writer.push(&piece).await?;
    }
    Ok(writer)
}

impl From<BlobError> for ApiError {
    fn from(error: BlobError) -> Self {
        match error {
            BlobError::HashMismatch { .. } => {
                Self::new(ProblemCode::HashMismatch, error.to_string())
            }
            BlobError::TooLarge { .. } => Self::new(ProblemCode::BodyTooLarge, error.to_string()),
            BlobError::Store(error) => error.into(),
        }
    }
}

/// Stores up to 1,000 blobs of at most 64 KiB each under their SHA-256.
///
/// The body has each blob behind its length, which has 4 bytes and is big-endian. It has at most
/// 1 MiB. The blobs belong to the key that signs the request. All are stored, or none.
#[utoipa::path(post, path = "/api/v1/blobs", tag = "blobs", params(UploadOwner),
    request_body(content_type = "application/octet-stream", content = [u8]),
    responses(
    (status = 200, body = BatchStored), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 413, body = Problem), (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn post(
    State(api): State<Arc<Api>>,
    Query(for_whom): Query<UploadOwner>,
    request: Request,
) -> Result<Json<BatchStored>, ApiError> {
    let (parts, body) = request.into_parts();
    require_type(&parts.headers, "application/octet-stream")?;
    let claim = Claim::of(&parts, &api, &[Scope::JobsWrite]).await?;
    claim.check_may_post(&parts, &api).await?;
    let (caller, body) = claim.read(&parts, &api, body, MAX_BATCH_BYTES).await?;
    caller.change_once(&api).await?;
    let owner = owner_of(&api, &caller, &for_whom).await?;
    let blobs = Batch::read(&body.bytes);
    let blobs = blobs.map_err(|reason| ApiError::new(ProblemCode::InvalidRequest, reason))?;
    let count = u32::try_from(blobs.len()).unwrap_or(u32::MAX);
    let blobs = by_hash(blobs);
    let lengths = lengths_of(&blobs);
    check_unused(&api, owner, &lengths).await?;
    let reserved = reserve(&api, owner, &lengths).await?;
    api.store
        .blobs_upload(owner, &blobs, api.clock.now())
        .await?;
    drop(reserved);
    let uploaded: Vec<Digest> = lengths.into_keys().collect();
    begin_waiting(&api, owner, &uploaded).await?;
    Ok(Json(BatchStored { blobs: count }))
}

pub(in super::super) fn by_hash(blobs: Vec<&[u8]>) -> BTreeMap<Digest, &[u8]> {
    let blobs = blobs.into_iter();
    blobs.map(|blob| (Digest::of(blob), blob)).collect()
}

pub(in super::super) fn lengths_of(blobs: &BTreeMap<Digest, &[u8]>) -> BTreeMap<Digest, u64> {
    let blobs = blobs.iter();
    blobs
        .map(|(sha256, blob)| (*sha256, blob.len() as u64))
        .collect()
}
