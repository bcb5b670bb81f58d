//! Storage nodes of the ledger (`admin/storage`), and proposals to change them or the keys.

use super::super::auth::Admin;
use super::super::extract::{Json, Path};
use super::super::{Api, ApiError};
use crate::sealer::{ChangeError, SealerError};
use axum::extract::State;
use axum::http::StatusCode;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::storage::{AddStorageNode, EMBEDDED, ReplaceKeys, StorageView};
use std::sync::Arc;

/// The storage nodes of the ledger, and the proposed change, if there is one.
#[utoipa::path(get, path = "/api/v1/admin/storage", tag = "admin",
    responses((status = 200, body = StorageView), (status = 422, body = Problem)))]
pub(in super::super) async fn view(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<axum::Json<StorageView>, ApiError> {
    Ok(axum::Json(api.policy.view().await?))
}

/// Proposes to add a storage node.
///
/// It takes part once its operator and the operators of a quorum have approved the new policy.
#[utoipa::path(post, path = "/api/v1/admin/storage", tag = "admin", request_body = AddStorageNode,
    responses((status = 200, body = StorageView), (status = 403, body = Problem), (status = 409, body = Problem),
        (status = 422, body = Problem)))]
pub(in super::super) async fn add(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(request): Json<AddStorageNode>,
) -> Result<axum::Json<StorageView>, ApiError> {
    let view = if request.url == EMBEDDED {
        api.policy.add_embedded().await?
    } else {
        api.policy.add(&request.url).await?
    };
    api.audit(&token.id, "storage.add", &request.url).await?;
    Ok(axum::Json(view))
}

/// Proposes to remove a storage node.
#[utoipa::path(delete, path = "/api/v1/admin/storage/{name}", tag = "admin",
    params(("name" = String, Path, description = "Its name in the policy.")),
    responses((status = 200, body = StorageView), (status = 403, body = Problem), (status = 409, body = Problem),
        (status = 422, body = Problem)))]
pub(in super::super) async fn remove(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(name): Path<String>,
) -> Result<axum::Json<StorageView>, ApiError> {
    let known = api.policy.view().await?.nodes;
    if !known.iter().any(|node| node.name == name) {
        let detail =
            format!("there is no storage node {name}; `manyhands ledger policy status` lists them");
        return Err(ApiError::new(ProblemCode::PolicyInvalid, detail));
    }
    let view = api.policy.remove(name.clone()).await?;
    api.audit(&token.id, "storage.remove", &name).await?;
    Ok(axum::Json(view))
}

/// Proposes to replace the leader's key, the referee's key, or both.
///
/// The coordinator creates the new keys in its data directory, and they never leave it. They sign
/// once the operators of a quorum have approved the new policy.
#[utoipa::path(post, path = "/api/v1/admin/ledger-keys", tag = "admin", request_body = ReplaceKeys,
    responses((status = 200, body = StorageView), (status = 403, body = Problem), (status = 409, body = Problem),
        (status = 422, body = Problem)))]
pub(in super::super) async fn replace_keys(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(request): Json<ReplaceKeys>,
) -> Result<axum::Json<StorageView>, ApiError> {
    let which = match (request.leader, request.referee) {
        (true, true) => "leader, referee",
        (true, false) => "leader",
        (false, true) => "referee",
        (false, false) => {
            let detail = "set leader, referee or both to true";
            return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
        }
    };
    let view = api.policy.replace_keys(request).await?;
    api.audit(&token.id, "ledger.replace_keys", which).await?;
    Ok(axum::Json(view))
}

/// Withdraws the proposal.
#[utoipa::path(delete, path = "/api/v1/admin/storage-proposal", tag = "admin",
    responses((status = 204), (status = 404, body = Problem), (status = 422, body = Problem)))]
pub(in super::super) async fn withdraw(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
) -> Result<StatusCode, ApiError> {
    api.policy.withdraw().await?;
    api.audit(&token.id, "storage.withdraw", "").await?;
    Ok(StatusCode::NO_CONTENT)
}

impl From<ChangeError> for ApiError {
    fn from(error: ChangeError) -> Self {
        match error {
            ChangeError::Store(error) | ChangeError::Policy(SealerError::Store(error)) => {
                error.into()
            }
            ChangeError::Address(error) => {
                Self::field(ProblemCode::InvalidRequest, "/url", error.to_string())
            }
            ChangeError::Waiting => Self::new(ProblemCode::ChangeWaits, error.to_string()),
            ChangeError::NothingWaits => Self::new(ProblemCode::NotFound, error.to_string()),
            error => Self::new(ProblemCode::PolicyInvalid, error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_policy_that_cannot_be_read_during_an_outage_is_not_invalid() {
        let error = SealerError::Store(sqlx::Error::PoolTimedOut.into());
        let error = ApiError::from(ChangeError::from(error));
        assert!(matches!(error, ApiError::Refused(refusal) if refusal.code == ProblemCode::Busy));
    }
}
