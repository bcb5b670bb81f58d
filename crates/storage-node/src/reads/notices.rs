//! `GET ledger/evidence` and `ledger/restored`: warnings that a storage node keeps beside the
//! ledger. They are evidence against the leader, and the operator's notices about a ledger that was
//! restored from a copy.

use super::{FRESH, LedgerReads, json};
use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use server::problem::ApiError;
use shared::api::ledger::{EvidenceList, EvidenceView, RestoredList, RestoredView};
use shared::crypto::codec::Canonical as _;
use shared::ledger::log::restore_notice::RestoreNotice;

/// Evidence that the leader has signed two histories: two headers for one height and epoch, or two
/// checkpoints of one size. Ask each storage node separately, as they may have found different
/// evidence.
#[utoipa::path(get, path = "/api/v1/ledger/evidence", tag = "ledger", responses((status = 200, body = EvidenceList)))]
pub(super) async fn evidence(
    State(reads): State<LedgerReads>,
    uri: Uri,
) -> Result<Response, ApiError> {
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

/// Length of the signature at the end of a notice, bytes.
const SIGNATURE_BYTES: usize = 64;

/// Notices about a ledger that was restored from copies and has lost entries. Each is signed with
/// the log's key. A client that knows the lost entries shows the notice to its user, who may accept
/// the loss.
#[utoipa::path(get, path = "/api/v1/ledger/restored", tag = "ledger", responses((status = 200, body = RestoredList)))]
pub(super) async fn restored(
    State(reads): State<LedgerReads>,
    uri: Uri,
) -> Result<Response, ApiError> {
    reads
        .answer(&uri, None, move |node| async move {
            let notices = node.notices.list().await?.into_iter();
            let notices = notices.filter_map(view).collect();
            Ok(json(FRESH, RestoredList { notices }))
        })
        .await
}

fn view(notice: Vec<u8>) -> Option<RestoredView> {
    let body = notice.get(..notice.len().checked_sub(SIGNATURE_BYTES)?)?;
    let (_, said) = RestoreNotice::decode(body).ok()?;
    Some(RestoredView {
        time_ms: said.time_ms,
        size: said.size,
        reason: said.reason,
        notice,
    })
}
