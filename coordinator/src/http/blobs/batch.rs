//! Uploads many small blobs at once (`POST blobs`): one signature and one commit for all.

use super::super::extract::{Query, require_type};
use super::super::posted::Claim;
use super::super::quotas::reserve;
use super::super::{Api, ApiError};
use super::put::{UploadOwner, begin_waiting, check_unused, owner_of};
use axum::Json;
use axum::extract::{Request, State};
use shared::api::blobs::{Batch, BatchStored, MAX_BATCH_BYTES};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Stores up to 1,000 blobs of at most 64 KiB each under their SHA-256.
///
/// The body has each blob behind its length, which has 4 bytes and is big-endian. It has at most
/// 1 MiB. The blobs belong to the key that signs the request. All are stored, or none.
#[utoipa::path(post, path = "/api/v1/blobs", tag = "blobs", params(UploadOwner),
    request_body(content_type = "application/octet-stream", content = [u8]),
    security(("signature" = []), ("token" = ["jobs:write"])), responses(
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
    let owner = owner_of(&caller, &for_whom)?;
    let blobs = Batch::read(&body.bytes);
    let blobs = blobs.map_err(|reason| ApiError::new(ProblemCode::InvalidRequest, reason))?;
    let count = u32::try_from(blobs.len()).unwrap_or(u32::MAX);
    let blobs: BTreeMap<Digest, &[u8]> = blobs
        .into_iter()
        .map(|blob| (Digest::of(blob), blob))
        .collect();
    let lengths = blobs
        .iter()
        .map(|(sha256, blob)| (*sha256, blob.len() as u64));
    let lengths: BTreeMap<Digest, u64> = lengths.collect();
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
