//! API tokens (`admin/tokens`): a secret is shown once, when its token is created. Revoking is
//! final.

use super::super::auth::{Admin, bad_token};
use super::super::cursor::{self, Pair};
use super::super::expiry::check_days;
use super::super::extract::{Json, Path, Query};
use super::super::token::{mint, view};
use super::super::{Api, ApiError};
use axum::extract::State;
use axum::http::StatusCode;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::{CreateToken, RevokeToken, TokenCreated, TokenRevocation, TokenView};
use shared::api::{Page, PageQuery};
use shared::ids::UnixMs;
use shared::text::plain::hidden_in;
use std::collections::VecDeque;
use std::sync::Arc;

const MAX_NAME_CHARS: usize = 100;

/// Creates a token.
///
/// Its secret is in this answer only.
#[utoipa::path(post, path = "/api/v1/admin/tokens", tag = "admin", request_body = CreateToken,
    responses((status = 201, body = TokenCreated), (status = 400, body = Problem), (status = 403, body = Problem)))]
pub(in super::super) async fn create(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(request): Json<CreateToken>,
) -> Result<(StatusCode, axum::Json<TokenCreated>), ApiError> {
    check(&request)?;
    let created = mint(&api.store, &request, Some(&token.id), api.clock.now()).await?;
    let created = created.ok_or_else(bad_token)?;
    let scopes: Vec<_> = request.scopes.iter().map(|scope| scope.as_str()).collect();
    let detail = format!("{} {}", created.token.id, scopes.join(" "));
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
#[utoipa::path(get, path = "/api/v1/admin/tokens", tag = "admin", params(PageQuery),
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
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}

/// Revokes a token.
#[utoipa::path(delete, path = "/api/v1/admin/tokens/{id}", tag = "admin", params(("id" = String, Path, pattern = "^mh_[0-9a-f]{8}$")),
    responses((status = 204), (status = 404, body = Problem)))]
pub(in super::super) async fn revoke(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    if !revoke_one(&api, &token.id, &id).await? {
        return Err(no_valid_token());
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Revokes a token, and lists or revokes the tokens that it has created.
#[utoipa::path(post, path = "/api/v1/admin/tokens/{id}/revoke", tag = "admin", params(("id" = String, Path, pattern = "^mh_[0-9a-f]{8}$")),
    request_body = RevokeToken,
    responses((status = 200, body = TokenRevocation), (status = 404, body = Problem)))]
pub(in super::super) async fn revoke_and_list(
    State(api): State<Arc<Api>>,
    Admin(admin): Admin,
    Path(id): Path<String>,
    Json(RevokeToken { recursive }): Json<RevokeToken>,
) -> Result<axum::Json<TokenRevocation>, ApiError> {
    let was_valid = revoke_one(&api, &admin.id, &id).await?;
    let is_found = was_valid || (recursive && api.store.token_exists(&id).await?);
    if !is_found {
        return Err(no_valid_token());
    }
    let now = api.clock.now();
    let mut created = Vec::new();
    // A token is revoked before its own tokens are read, so it cannot add any that are missed.
    let mut creators = VecDeque::from([id]);
    while let Some(creator) = creators.pop_front() {
        for mut record in api.store.tokens_created_by(&creator).await? {
            creators.push_back(record.token.id.clone());
            if !record.is_valid(now) {
                continue;
            }
            if recursive {
                revoke_one(&api, &admin.id, &record.token.id).await?;
                record.revoked_at_ms = Some(now);
            }
            created.push(view(record));
        }
    }
    Ok(axum::Json(TokenRevocation { created }))
}

/// Returns `false` if there is no such token, or if it is revoked already.
async fn revoke_one(api: &Api, admin: &str, id: &str) -> Result<bool, ApiError> {
    let is_revoked = api.store.token_revoke(id, api.clock.now()).await?;
    if is_revoked {
        api.audit(admin, "token.revoke", id).await?;
    }
    Ok(is_revoked)
}

fn no_valid_token() -> ApiError {
    let detail =
        "no token of this id is valid; `manyhands token list` and GET admin/tokens list them";
    ApiError::new(ProblemCode::NotFound, detail)
}
