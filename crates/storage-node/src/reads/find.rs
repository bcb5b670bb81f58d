//! `GET ledger/find?hash=`: finds a job, node, module or block. Inputs and outputs cannot be looked
//! up, as anyone who knows their hashes would learn who works on what.

use super::{FRESH, LedgerReads, json};
use crate::node::StorageNode;
use axum::extract::{Query, State};
use axum::http::Uri;
use axum::response::Response;
use serde::Deserialize;
use server::problem::ApiError;
use shared::api::ledger::{Found, MAX_PAGE};
use shared::api::problem::{Problem, ProblemCode};
use shared::ids::Digest;

/// Fewest digits of a prefix.
const LEAST_DIGITS: usize = 4;
/// Maximum number of hashes that are listed when a prefix is ambiguous.
const MOST_NAMED: u32 = 5;

/// What to look for.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct FindQuery {
    /// A job's id, a node's key, a module's SHA-256 or a header's hash: 64 hexadecimal digits, or
    /// at least the first 4 if no other hash on the ledger begins with them.
    #[param(pattern = "^[0-9a-f]{4,64}$")]
    hash: String,
    /// Return only entries below this index. Omit it for the newest entries.
    before: Option<u64>,
}

/// Entries that name a hash, newest first.
#[utoipa::path(get, path = "/api/v1/ledger/find", tag = "ledger", params(FindQuery), responses(
    (status = 200, body = Found), (status = 400, body = Problem),
))]
pub(super) async fn find(
    State(reads): State<LedgerReads>,
    Query(wanted): Query<FindQuery>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let between = prefix_range(&wanted.hash)?;
    reads
        .answer(&uri, None, move |node| async move {
            let Some(hash) = resolve_prefix(&node, between).await? else {
                return Ok(json(FRESH, Found::default()));
            };
            let before = wanted.before.unwrap_or(u64::MAX);
            let found = node.log.find(hash, before, MAX_PAGE).await?;
            let (what, indexes) = found.map_or((None, Vec::new()), |(what, indexes)| {
                (Some(what.to_owned()), indexes)
            });
            let is_full = indexes.len() >= usize::try_from(MAX_PAGE).unwrap_or(usize::MAX);
            let next = indexes.last().copied().filter(|_| is_full);
            Ok(json(
                FRESH,
                Found {
                    hash: what.is_some().then_some(hash),
                    what,
                    indexes,
                    next,
                },
            ))
        })
        .await
}

/// The first and the last hash that begin with these digits.
fn prefix_range(digits: &str) -> Result<(Digest, Digest), ApiError> {
    let is_beginning = (LEAST_DIGITS..=64).contains(&digits.len());
    let first = format!("{digits:0<64}").parse().ok();
    let last = format!("{digits:f<64}").parse().ok();
    first.zip(last).filter(|_| is_beginning).ok_or_else(|| {
        let detail = "hash has 64 hexadecimal digits, of which the first 4 or more are enough";
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })
}

/// The only known hash in this range. `None` when there is none; several are an error.
async fn resolve_prefix(
    node: &StorageNode,
    (first, last): (Digest, Digest),
) -> Result<Option<Digest>, ApiError> {
    if first == last {
        return Ok(Some(first));
    }
    let found = node.db().hashes_between(first, last, MOST_NAMED).await?;
    match found.as_slice() {
        [] => Ok(None),
        [only] => Ok(Some(*only)),
        several => {
            let named: Vec<_> = several.iter().map(ToString::to_string).collect();
            let detail = format!("several hashes begin like that: {}", named.join(", "));
            Err(ApiError::new(ProblemCode::InvalidRequest, detail))
        }
    }
}
