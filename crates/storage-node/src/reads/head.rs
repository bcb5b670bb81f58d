//! `GET ledger/checkpoint`, `ledger/policy` and `ledger/certificates/{height}`: the size of the
//! log, and the signatures that certify it.

use super::{FOR_EVER, FRESH, LedgerReads, number, text};
use axum::extract::{Path, State};
use axum::http::Uri;
use axum::response::Response;
use server::problem::ApiError;
use shared::api::problem::Problem;

/// The newest checkpoint with the cosignatures of a quorum, in the format
/// [tlog-checkpoint](https://c2sp.org/tlog-checkpoint).
#[utoipa::path(get, path = "/api/v1/ledger/checkpoint", tag = "ledger", responses(
    (status = 200, content_type = "text/plain", body = String), (status = 404, body = Problem),
))]
pub(super) async fn checkpoint(
    State(reads): State<LedgerReads>,
    uri: Uri,
) -> Result<Response, ApiError> {
    if let Some(newest) = reads.newest().await {
        return Ok(text(FRESH, newest));
    }
    let answer = reads.answer(&uri, None, move |node| async move {
        let checkpoint = node.log.checkpoint().await?;
        let checkpoint = checkpoint.ok_or_else(|| ApiError::not_found("checkpoint"))?;
        Ok(text(FRESH, checkpoint))
    });
    answer
        .await
        .map_err(|error| reads.wait_for_first_block(error))
}

/// The policy that certifies the newest checkpoint, in the format
/// [tlog-policy](https://c2sp.org/tlog-policy). To verify the ledger, pin a policy that you have
/// from another source.
#[utoipa::path(get, path = "/api/v1/ledger/policy", tag = "ledger", responses(
    (status = 200, content_type = "text/plain", body = String), (status = 404, body = Problem),
))]
pub(super) async fn policy(
    State(reads): State<LedgerReads>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let answer = reads.answer(&uri, None, move |node| async move {
        let policy = node.log.policy_of_checkpoint().await?;
        let policy = policy.ok_or_else(|| ApiError::not_found("policy"))?;
        Ok(text(FRESH, policy))
    });
    answer
        .await
        .map_err(|error| reads.wait_for_first_block(error))
}

/// The certified checkpoint of a block that holds a Policy. It is kept for good, as a new policy
/// counts only with signatures of members that the policy before it names.
#[utoipa::path(get, path = "/api/v1/ledger/certificates/{height}", tag = "ledger", params(("height" = u64, Path)),
    responses((status = 200, content_type = "text/plain", body = String), (status = 404, body = Problem)))]
pub(super) async fn certificate(
    State(reads): State<LedgerReads>,
    Path(height): Path<String>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let height = number(&height, "a height")?;
    reads
        .answer(&uri, None, move |node| async move {
            let certificate = node.certificates.of_policy(height).await?;
            let missing = || ApiError::not_found("certificate of a block that holds a Policy");
            Ok(text(FOR_EVER, certificate.ok_or_else(missing)?))
        })
        .await
}
