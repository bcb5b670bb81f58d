//! `GET ledger/restored`: the operator's notices about a ledger that was restored from a copy.

use super::{FRESH, LedgerReads, json};
use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use server::problem::ApiError;
use shared::api::ledger::{RestoredList, RestoredView};
use shared::crypto::codec::Canonical as _;
use shared::ledger::log::restore_notice::RestoreNotice;

/// Length of the signature at the end of a notice, bytes.
const SIGNATURE_BYTES: usize = 64;

/// Notices about a ledger that was restored from copies and has lost entries. Each is signed with
/// the log's key. A client that knows the lost entries shows the notice to its user, who may accept
/// the loss.
#[utoipa::path(get, path = "/api/v1/ledger/restored", tag = "ledger", responses((status = 200, body = RestoredList)))]
pub(super) async fn list(State(reads): State<LedgerReads>, uri: Uri) -> Result<Response, ApiError> {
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
