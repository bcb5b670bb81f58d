//! Revokes a submitter key as stolen (`PUT admin/keys/{key}/stolen`). `auth` refuses such keys.

use super::super::auth::Admin;
use super::super::extract::{Json, Path};
use super::super::{Api, ApiError};
use super::keys::stop_work;
use crate::background::stolen_keys::tell_nodes;
use axum::extract::State;
use shared::api::keys::{KeyRevocation, SetStolen};
use shared::api::problem::Problem;
use shared::api::quotas::CancelledJobs;
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// Revokes a key as stolen, or undoes that.
///
/// The coordinator and the storage nodes then refuse all that the key signs. Its approval, links and
/// shared inputs are deleted, and its jobs, standing jobs and questions are stopped. Undoing brings
/// none of these back. The request can be repeated, to see which storage nodes are still pending.
#[utoipa::path(put, path = "/api/v1/admin/keys/{key}/stolen", tag = "admin", params(("key" = SubmitterKey, Path)),
    request_body = SetStolen,
    responses((status = 200, body = KeyRevocation), (status = 403, body = Problem)))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
    Json(SetStolen { stolen }): Json<SetStolen>,
) -> Result<axum::Json<KeyRevocation>, ApiError> {
    if stolen {
        api.store.key_mark_stolen(key).await?;
    } else {
        api.store.key_unmark_stolen(key).await?;
    }
    let detail = format!("{key} stolen={stolen}");
    api.audit(&token.id, "key.stolen", &detail).await?;
    let cancelled = if stolen {
        stop_work(&api, &token.id, key).await?
    } else {
        CancelledJobs::default()
    };
    Ok(axum::Json(KeyRevocation {
        key,
        stolen,
        cancelled,
        pending_nodes: tell_nodes(&api.background()).await?,
        published: api.store.key_publications(key).await?,
    }))
}
