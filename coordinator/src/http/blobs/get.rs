//! Reads a blob (`GET` and `HEAD blobs/{sha256}`), for those whom LEDGER.md section 3 allows it.
//! The headers keep browsers from interpreting the bytes.

use super::super::download::Codings;
use super::super::extract::{Path, Query};
use super::super::{Api, ApiError};
use super::access::{BlobOf, right_to_read, verdict_header};
use axum::extract::State;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::http::request::Parts;
use axum::response::IntoResponse;
use shared::api::problem::Problem;
use shared::api::verdict::Level;
use shared::ids::Digest;
use std::sync::Arc;

const SANDBOX: &str = "sandbox; default-src 'none'";
/// `private` and only an hour: the bytes of a hash never change, but who may read them does.
const CACHING: &str = "private, max-age=3600, immutable";

/// The bytes of a blob.
///
/// For the key that uploaded it or whose job produced it, for a token with `jobs:read`, and for a
/// volunteer with an assignment that reads it. Others cannot even learn whether it exists. Data
/// and results that everybody may read need no credentials. `Range` selects a part.
#[utoipa::path(get, path = "/api/v1/blobs/{sha256}", tag = "blobs", params(("sha256" = Digest, Path), BlobOf),
    responses(
    (status = 200, content_type = "application/octet-stream", body = [u8],
        headers(("manyhands-verdict" = Level, description = "The level of the server's verdict, if the blob is an output of the named job or source"))),
    (status = 206, description = "The part that Range names", content_type = "application/octet-stream", body = [u8]),
    (status = 416, body = Problem),
    (status = 401, body = Problem), (status = 404, body = Problem), (status = 410, body = Problem),
))]
pub(in super::super) async fn get(
    State(api): State<Arc<Api>>,
    Path(sha256): Path<Digest>,
    Query(of): Query<BlobOf>,
    parts: Parts,
) -> Result<impl IntoResponse, ApiError> {
    let unknown = || ApiError::not_found("blob");
    let right = right_to_read(&api, parts.clone(), &of, sha256).await?;
    let right = right.ok_or_else(unknown)?;
    let info = api.store.blob_info(sha256).await?.ok_or_else(unknown)?;
    let headers = [
        (CONTENT_TYPE, "application/octet-stream"),
        (CONTENT_DISPOSITION, "attachment"),
        (CONTENT_SECURITY_POLICY, SANDBOX),
    ];
    let verdict = Box::pin(verdict_header(&api, &of, &info, right)).await?;
    let codings = Codings::of_blob(&api.store, info).await?;
    let answer = api
        .downloads
        .answer(&api.store, &parts, info, CACHING, codings);
    let answer = answer.await?;
    Ok((
        answer.status().is_success().then_some(headers),
        verdict,
        answer,
    ))
}
