//! `GET ledger/tile/…`: hashes and entries in the format tlog-tiles.

use super::super::node::StorageNode;
use super::compressed::{CompressedBundles, GZIP};
use super::{FOR_EVER, LedgerReads, bytes};
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, VARY};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};
use axum::response::{IntoResponse as _, Response};
use server::content_coding::accepts;
use server::problem::ApiError;
use shared::api::problem::{Problem, ProblemCode};
use shared::ledger::log::tiles::{FULL_WIDTH, TilePath, encode_bundle};
use std::sync::Arc;

const MEDIA_TYPE: &str = "application/octet-stream";
/// A full bundle has two forms, which caches must keep apart.
const VARY_BY_CODING: [(HeaderName, &str); 1] = [(VARY, "accept-encoding")];

/// A tile of 256 hashes (`tile/<L>/<N>`) or a bundle of 256 entries (`tile/entries/<N>`), in the
/// format [tlog-tiles](https://c2sp.org/tlog-tiles). Append `.p/<W>` for the first W of them.
#[utoipa::path(get, path = "/api/v1/ledger/tile/{path}", tag = "ledger",
    params(("path" = String, Path, description = "L/N, entries/N, with .p/W for a partial one; N as in x001/x234/067",
        pattern = r"^([0-9]|[1-5][0-9]|6[0-3]|entries)/(x(00[1-9]|0[1-9][0-9]|[1-9][0-9]{2})/(x[0-9]{3}/){0,3})?[0-9]{3}(\.p/([1-9]|[1-9][0-9]|1[0-9]{2}|2[0-4][0-9]|25[0-5]))?$")),
    responses((status = 200, content_type = "application/octet-stream", body = [u8]),
    (status = 400, body = Problem), (status = 404, body = Problem),
))]
pub(super) async fn tile(
    State(reads): State<LedgerReads>,
    Path(path): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> Result<Response, ApiError> {
    let path = format!("tile/{path}").parse::<TilePath>();
    let path =
        path.map_err(|error| ApiError::new(ProblemCode::InvalidRequest, error.to_string()))?;
    let gzip = (ACCEPT_ENCODING, HeaderValue::from_static(GZIP));
    let form = accepts(&headers, GZIP).then_some(gzip);
    let cache = form.is_some().then(|| reads.compressed.clone());
    reads
        .answer(&uri, form.as_ref(), move |node| {
            let cache = cache.clone();
            async move { answer(&node, path, cache.as_ref()).await }
        })
        .await
}

/// Answers from one storage node. `cache` is there if the client accepts compressed bundles.
async fn answer(
    node: &StorageNode,
    path: TilePath,
    cache: Option<&Arc<CompressedBundles>>,
) -> Result<Response, ApiError> {
    let found = match path {
        TilePath::Hashes { tile, width } => {
            let found = node.log.tile(tile, width).await?;
            found.ok_or_else(|| ApiError::not_found("tile"))?
        }
        TilePath::Entries {
            n,
            width: FULL_WIDTH,
        } => return full_bundle(node, n, cache).await,
        // A longer bundle soon replaces a partial one, so it is not compressed.
        TilePath::Entries { n, width } => read_bundle(node, n, width).await?,
    };
    Ok(bytes(MEDIA_TYPE, FOR_EVER, found))
}

async fn full_bundle(
    node: &StorageNode,
    n: u64,
    cache: Option<&Arc<CompressedBundles>>,
) -> Result<Response, ApiError> {
    let with_gzip = |bundle: Bytes| {
        let coding = [(CONTENT_ENCODING, GZIP)];
        (VARY_BY_CODING, coding, bytes(MEDIA_TYPE, FOR_EVER, bundle)).into_response()
    };
    if let Some(cached) = cache.and_then(|cache| cache.get(n)) {
        return Ok(with_gzip(cached));
    }
    let bundle = Bytes::from(read_bundle(node, n, FULL_WIDTH).await?);
    if let Some(cache) = cache
        && let Some(compressed) = cache.add(n, bundle.clone()).await
    {
        return Ok(with_gzip(compressed));
    }
    Ok((VARY_BY_CODING, bytes(MEDIA_TYPE, FOR_EVER, bundle)).into_response())
}

async fn read_bundle(node: &StorageNode, n: u64, width: u16) -> Result<Vec<u8>, ApiError> {
    let missing = || ApiError::not_found("tile");
    let first = n.checked_mul(FULL_WIDTH.into()).ok_or_else(missing)?;
    let entries = node.log.entries(first, width).await?.ok_or_else(missing)?;
    encode_bundle(&entries).map_err(ApiError::internal)
}
