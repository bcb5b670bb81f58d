//! Blob routes: the leader writes and reads blobs, storage nodes read them.

use super::super::error::StorageError;
use super::super::node::BlobStream;
use super::StorageApi;
use super::answer::{check_chain, signed, with_signature};
use super::caller::{AllowedCaller, Claim};
use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::{StreamExt as _, stream};
use server::download;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::ids::Digest;
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// An upload ends when its next piece takes longer than this.
const PIECE_TIME: Duration = Duration::from_secs(30);

fn digest(text: &str) -> Result<Digest, ApiError> {
    text.parse().map_err(|error: shared::ids::ParseIdError| {
        ApiError::new(ProblemCode::InvalidRequest, error.to_string())
    })
}

/// Stores the body under its hash, which the signature covers.
pub(super) async fn put(
    State(api): State<Arc<StorageApi>>,
    Path(sha256): Path<String>,
    request: Request,
) -> Result<Response, ApiError> {
    let sha256 = digest(&sha256)?;
    let (parts, body) = request.into_parts();
    let claim = Claim::of(&parts, &api, AllowedCaller::Leader)?;
    claim.verify(&parts, sha256)?;
    let caller = claim.use_once(&api, &api.blob_nonces)?;
    let put = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.blobs.put(sha256, pieces(body)).await,
        Err(refusal) => Err(refusal.into()),
    };
    if let Err(StorageError::BrokenOff(error)) = &put {
        let detail = format!("the body broke off: {error}");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    signed(&api, &caller, put, |()| StatusCode::OK)
}

fn pieces(body: Body) -> BlobStream {
    let pieces = body.into_data_stream();
    Box::pin(stream::unfold(pieces, async |mut pieces| {
        let next = tokio::time::timeout(PIECE_TIME, pieces.next()).await;
        let piece = match next {
            Ok(piece) => piece?.map_err(io::Error::other),
            Err(_) => Err(io::Error::from(io::ErrorKind::TimedOut)),
        };
        Some((piece, pieces))
    }))
}

/// Sends a blob. The answer is signed with the blob's hash before its bytes are read.
pub(super) async fn get(
    State(api): State<Arc<StorageApi>>,
    Path(sha256): Path<String>,
    request: Request,
) -> Result<Response, ApiError> {
    let sha256 = digest(&sha256)?;
    let (parts, _) = request.into_parts();
    let claim = Claim::of(&parts, &api, AllowedCaller::LeaderOrPeer)?;
    claim.verify(&parts, Digest::of(&[]))?;
    let caller = claim.use_once(&api, &api.blob_nonces)?;
    if let Err(refusal) = check_chain(&api, caller.chain) {
        return signed::<()>(&api, &caller, Err(refusal.into()), |()| StatusCode::OK);
    }
    let len = api.node.db().blob_len(sha256).await;
    let not_found = || {
        let (status, nothing) = (StatusCode::NOT_FOUND, Digest::of(&[]));
        with_signature(&api, &caller, status, nothing, Body::empty())
    };
    let Some(len) = len.map_err(ApiError::internal)? else {
        return Ok(not_found());
    };
    let body = download::body(0..len, api.node.db().pieces_of(sha256)).await;
    match api.node.damage.report(body) {
        Ok(body) => Ok(with_signature(&api, &caller, StatusCode::OK, sha256, body)),
        // An error would tell the caller to wait for this copy.
        Err(error) if error.damaged_blob().is_some() => Ok(not_found()),
        Err(error) => Err(ApiError::internal(error)),
    }
}
