//! Keys that ask to post (`admin/requests`). `POST admin/keys` approves one.

use super::super::auth::Admin;
use super::super::extract::Path;
use super::super::{Api, ApiError};
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use shared::api::Page;
use shared::api::keys::PostingRequest;
use shared::api::problem::Problem;
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// Keys that ask to post, oldest first.
///
/// All are on one page.
#[utoipa::path(get, path = "/api/v1/admin/requests", tag = "admin", security(("token" = ["admin"])),
    responses((status = 200, body = Page<PostingRequest>), (status = 403, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<Json<Page<PostingRequest>>, ApiError> {
    Ok(Json(Page {
        items: api.store.posting_requests().await?,
        next_page_token: String::new(),
    }))
}

/// Declines a request to post. The key may ask again.
#[utoipa::path(delete, path = "/api/v1/admin/requests/{key}", tag = "admin", params(("key" = SubmitterKey, Path)),
    security(("token" = ["admin"])), responses((status = 204), (status = 404, body = Problem)))]
pub(in super::super) async fn decline(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(key): Path<SubmitterKey>,
) -> Result<StatusCode, ApiError> {
    if !api.store.posting_request_end(key).await? {
        return Err(ApiError::not_found("request"));
    }
    api.audit(&token.id, "key.decline", &key.to_string())
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
