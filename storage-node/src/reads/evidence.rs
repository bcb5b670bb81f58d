//! `GET ledger/evidence`: evidence against the leader that a storage node has found.

use super::{FRESH, LedgerReads, json};
use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use server::problem::ApiError;
use shared::api::ledger::{EvidenceList, EvidenceView};

/// Evidence that the leader has signed two histories: two headers for one height and epoch, or two
/// checkpoints of one size. Ask each storage node separately, as they may have found different
/// evidence.
#[utoipa::path(get, path = "/api/v1/ledger/evidence", tag = "ledger", responses((status = 200, body = EvidenceList)))]
pub(super) async fn list(State(reads): State<LedgerReads>, uri: Uri) -> Result<Response, ApiError> {
    reads
        .answer(&uri, None, move |node| async move {
            let found = node.evidence.list().await?.into_iter();
            let evidence = found.map(|(found_at_ms, entry)| EvidenceView { found_at_ms, entry });
            Ok(json(
                FRESH,
                EvidenceList {
                    evidence: evidence.collect(),
                },
            ))
        })
        .await
}
