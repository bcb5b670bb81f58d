//! Finds the ledger entry for a volunteer's receipt (`GET receipts/{id}/{task}`). A volunteer that
//! disconnects before the entry is stored does not learn its index in any other way.

use super::extract::Path;
use super::shares::Network;
use super::{Api, ApiError};
use axum::Json;
use axum::extract::State;
use shared::api::accounts::ReceiptEntry;
use shared::ids::JobId;
use std::sync::Arc;

/// The ledger entry that decides a task.
///
/// The answer reveals only what the public ledger has: it is the same for an undecided task and for
/// an unknown job.
#[utoipa::path(get, path = "/api/v1/receipts/{id}/{task}", tag = "nodes",
    params(("id" = JobId, Path), ("task" = u32, Path)),
    responses((status = 200, body = ReceiptEntry)))]
pub(super) async fn entry(
    State(api): State<Arc<Api>>,
    network: Network,
    Path((id, task)): Path<(JobId, u32)>,
) -> Result<Json<ReceiptEntry>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let decision = api.store.decision_get(id, task).await?;
    let index = decision.and_then(|decision| decision.index);
    Ok(Json(ReceiptEntry { index }))
}
