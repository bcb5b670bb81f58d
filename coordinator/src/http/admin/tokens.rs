//! API tokens (`admin/tokens`): a secret is shown once, when its token is created. Revoking is
//! final.

use super::super::auth::Admin;
use super::super::cursor::{self, Pair};
use super::super::expiry::check_days;
use super::super::extract::{Json, Path, Query};
use super::super::token::{mint, view};
use super::super::{Api, ApiError};
use axum::extract::State;
use axum::http::StatusCode;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::{CreateToken, TokenCreated, TokenView};
use shared::api::{Page, PageQuery};
use shared::ids::UnixMs;
use shared::text::plain::hidden_in;
use std::sync::Arc;

const MAX_NAME_CHARS: usize = 100;

/// Creates a token.
///
/// Its secret is in this answer only.
#[utoipa::path(post, path = "/api/v1/admin/tokens", tag = "admin", request_body = CreateToken,
    security(("token" = ["admin"])),
    responses((status = 201, body = TokenCreated), (status = 400, body = Problem), (status = 403, body = Problem)))]
pub(in super::super) async fn create(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(request): Json<CreateToken>,
) -> Result<(StatusCode, axum::Json<TokenCreated>), ApiError> {
    check(&request)?;
    let created = mint(&api.store, &request, api.clock.now()).await?;
    let scopes: Vec<_> = request.scopes.iter().map(|scope| scope.as_str()).collect();
    let detail = format!(
        "{} {:?} {}",
        created.token.id,
        request.name,
        scopes.join(" ")
    );
    api.audit(&token.id, "token.create", &detail).await?;
    Ok((StatusCode::CREATED, axum::Json(created)))
}

fn check(request: &CreateToken) -> Result<(), ApiError> {
    let refused = |pointer, detail| {
        Err(ApiError::field(
            ProblemCode::InvalidRequest,
            pointer,
            detail,
        ))
    };
    if request.name.trim().is_empty() || request.name.chars().count() > MAX_NAME_CHARS {
        return refused("/name", "say in 1 to 100 characters what the token is for");
    }
    if hidden_in(&request.name).is_some() {
        return refused("/name", "plain text only");
    }
    if request.scopes.is_empty() {
        return refused("/scopes", "give at least one scope");
    }
    check_days(request.expires_in_days)
}

/// All tokens, without their secrets.
#[utoipa::path(get, path = "/api/v1/admin/tokens", tag = "admin", params(PageQuery), security(("token" = ["admin"])),
    responses((status = 200, body = Page<TokenView>), (status = 403, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
    Query(query): Query<PageQuery>,
) -> Result<axum::Json<Page<TokenView>>, ApiError> {
    let after = cursor::read::<Pair<u64, String>>(&query)?;
    let after = after.map(|Pair(created, id)| (UnixMs(created), id));
    let page = api.store.tokens_page(after, query.size()).await?;
    let next = page.next.map(|(created, id)| Pair(created.0, id));
    Ok(axum::Json(Page {
        items: page.items.into_iter().map(view).collect(),
        next_page_token: next.as_ref().map(cursor::write).unwrap_or_default(),
    }))
}

/// Revokes a token.
#[utoipa::path(delete, path = "/api/v1/admin/tokens/{id}", tag = "admin", params(("id" = String, Path, pattern = "^mh_[0-9a-f]{8}$")),
    security(("token" = ["admin"])), responses((status = 204), (status = 404, body = Problem)))]
pub(in super::super) async fn revoke(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    if !api.store.token_revoke(&id, api.clock.now()).await? {
        let detail =
            "no token of this id is valid; `manyhands token list` and GET admin/tokens list them";
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    api.audit(&token.id, "token.revoke", &id).await?;
    Ok(StatusCode::NO_CONTENT)
}
