//! `GET ledger/entries/{index}`, `ledger/proof/{index}` and `ledger/nodes/{key}`.

use super::super::node::StorageNode;
use super::{FOR_EVER, FRESH, LedgerReads, bytes, json, number, text};
use axum::extract::{Path, Query, State};
use axum::http::header::{ACCEPT, VARY};
use axum::http::{HeaderMap, HeaderName, Uri};
use axum::response::{IntoResponse as _, Response};
use server::problem::ApiError;
use shared::api::ledger::{EntryView, NodeEntries};
use shared::api::problem::{Problem, ProblemCode};
use shared::crypto::merkle::leaf_hash;
use shared::ids::NodeKey;
use shared::ledger::entry::kind_of;

const RAW: &str = "application/octet-stream";
/// An entry has two formats, which caches must keep apart.
const VARY_BY_FORM: [(HeaderName, &str); 1] = [(VARY, "accept")];

/// One entry as JSON, or only its bytes with `Accept: application/octet-stream`.
#[utoipa::path(get, path = "/api/v1/ledger/entries/{index}", tag = "ledger", params(("index" = u64, Path)), responses(
    (status = 200, content((EntryView = "application/json"), ([u8] = "application/octet-stream"))),
    (status = 404, body = Problem),
))]
pub(super) async fn entry(
    State(reads): State<LedgerReads>,
    Path(index): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> Result<Response, ApiError> {
    let index = number(&index, "an index")?;
    let form = headers.get(ACCEPT).map(|value| (ACCEPT, value.clone()));
    let accepts = form.as_ref().and_then(|(_, value)| value.to_str().ok());
    let is_raw = accepts.is_some_and(|accepts| accepts.starts_with(RAW));
    reads
        .answer(&uri, form.as_ref(), move |node| async move {
            let found = find(&node, index).await?;
            let entry = found.ok_or_else(|| ApiError::not_found("entry"))?;
            if is_raw {
                return Ok((VARY_BY_FORM, bytes(RAW, FOR_EVER, entry)).into_response());
            }
            let block = node.log.block_with(index).await?;
            let view = EntryView {
                index,
                height: block.height,
                kind: kind_of(&entry).unwrap_or_default().to_owned(),
                leaf_hash: leaf_hash(&entry),
                entry,
            };
            Ok((VARY_BY_FORM, json(FOR_EVER, view)).into_response())
        })
        .await
}

async fn find(node: &StorageNode, index: u64) -> Result<Option<Vec<u8>>, ApiError> {
    let entries = node.log.entries(index, 1).await?;
    Ok(entries.and_then(|entries| entries.into_iter().next()))
}

/// Proof that an entry is in the log of the newest checkpoint, in the format
/// [tlog-proof](https://c2sp.org/tlog-proof). The extra data is the entry.
#[utoipa::path(get, path = "/api/v1/ledger/proof/{index}", tag = "ledger", params(("index" = u64, Path)), responses(
    (status = 200, content_type = "text/plain", body = String), (status = 404, body = Problem),
))]
pub(super) async fn proof(
    State(reads): State<LedgerReads>,
    Path(index): Path<String>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let index = number(&index, "an index")?;
    reads
        .answer(&uri, None, move |node| async move {
            let proof = node.log.proof(index).await?;
            let proof = proof.ok_or_else(|| ApiError::not_found("entry with a quorum"))?;
            Ok(text(FRESH, proof.to_string()))
        })
        .await
}

/// Which part of the log to search.
#[derive(Debug, serde::Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct NodeQuery {
    /// Size of a checkpoint that you have verified. The audit paths lead to its root.
    size: u64,
    /// Index at which the page begins. Omit it for the first page.
    from: Option<u64>,
}

/// The entries that concern one volunteer, each with its audit path.
///
/// The paths prove that these entries are on the ledger. They cannot prove that there are no others.
#[utoipa::path(get, path = "/api/v1/ledger/nodes/{key}", tag = "ledger", params(("key" = NodeKey, Path), NodeQuery), responses(
    (status = 200, body = NodeEntries), (status = 400, body = Problem), (status = 404, body = Problem),
))]
pub(super) async fn of_node(
    State(reads): State<LedgerReads>,
    Path(key): Path<String>,
    Query(NodeQuery { size, from }): Query<NodeQuery>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let key: NodeKey = key.parse().map_err(|_| {
        let detail = "a volunteer's key has 64 hexadecimal digits";
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })?;
    let from = from.unwrap_or(0).min(size);
    reads
        .answer(&uri, None, move |node| async move {
            let page = node.log.node_entries(key, from, size).await?;
            let page = page.ok_or_else(|| ApiError::not_found("log of this size"))?;
            Ok(json(FRESH, page))
        })
        .await
}
