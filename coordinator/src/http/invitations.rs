//! Invitations to private groups. Admins create, list and revoke them (`admin/invitations`), and
//! whoever has the secret of one makes a node a member (`POST nodes/{key}/pools`).

use super::admin::nodes::check_text;
use super::auth::NodeAdmin;
use super::cursor::{self, Pair};
use super::extract::{Json, Path, Query};
use super::shares::Network;
use super::{Api, ApiError};
use crate::store::InvitationUse;
use axum::extract::State;
use axum::http::StatusCode;
use platform::entropy::random_bytes;
use shared::api::invitations::{
    AcceptInvitation, CreateInvitation, InvitationCreated, InvitationView, MAX_DAYS, MAX_MACHINES,
    id_of, secret_of,
};
use shared::api::nodes::PoolMember;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::{Page, PageQuery};
use shared::ids::{DAY_MS, InvitationId, NodeKey, UnixMs};
use std::sync::Arc;

/// Creates an invitation to a private group.
///
/// Its secret is in this answer only.
#[utoipa::path(post, path = "/api/v1/admin/invitations", tag = "admin", request_body = CreateInvitation,
    responses((status = 201, body = InvitationCreated), (status = 400, body = Problem), (status = 403, body = Problem)))]
pub(super) async fn create(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Json(request): Json<CreateInvitation>,
) -> Result<(StatusCode, axum::Json<InvitationCreated>), ApiError> {
    let CreateInvitation {
        pool,
        machines,
        expires_in_days: days,
    } = request;
    check_text("pool", &pool, 1)?;
    check_count("/machines", machines, MAX_MACHINES)?;
    check_count("/expires_in_days", days, MAX_DAYS)?;
    let (secret, now) = (secret_of(&random_bytes::<32>()), api.clock.now());
    let id = id_of(&secret).expect("a new secret has the form of one");
    let detail = format!("{id} machines={machines} days={days} to {pool}");
    let invitation = InvitationView {
        id,
        pool,
        machines,
        admitted: 0,
        created_at_ms: now,
        expires_at_ms: now.plus(u64::from(days) * DAY_MS),
        revoked_at_ms: None,
    };
    api.store.invitation_create(&invitation).await?;
    api.audit(&token.id, "invitation.create", &detail).await?;
    let created = InvitationCreated { invitation, secret };
    Ok((StatusCode::CREATED, axum::Json(created)))
}

fn check_count(pointer: &'static str, count: u32, max: u32) -> Result<(), ApiError> {
    if (1..=max).contains(&count) {
        return Ok(());
    }
    let (code, detail) = (ProblemCode::InvalidRequest, format!("must be 1 to {max}"));
    Err(ApiError::field(code, pointer, detail))
}

/// All invitations to private groups, without their secrets.
#[utoipa::path(get, path = "/api/v1/admin/invitations", tag = "admin", params(PageQuery),
    responses((status = 200, body = Page<InvitationView>), (status = 403, body = Problem)))]
pub(super) async fn list(
    State(api): State<Arc<Api>>,
    NodeAdmin(_token): NodeAdmin,
    Query(query): Query<PageQuery>,
) -> Result<axum::Json<Page<InvitationView>>, ApiError> {
    let after = cursor::read::<Pair<u64, InvitationId>>(&query)?;
    let after = after.map(|Pair(created, id)| (UnixMs(created), id));
    let page = api.store.invitations_page(after, query.size()).await?;
    let next = page.next.map(|(created, id)| Pair(created.0, id));
    Ok(axum::Json(Page {
        items: page.items,
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}

/// Revokes an invitation.
///
/// The nodes that it has admitted remain members.
#[utoipa::path(delete, path = "/api/v1/admin/invitations/{id}", tag = "admin", params(("id" = InvitationId, Path)),
    responses((status = 204), (status = 404, body = Problem)))]
pub(super) async fn revoke(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Path(id): Path<InvitationId>,
) -> Result<StatusCode, ApiError> {
    if !api.store.invitation_revoke(id, api.clock.now()).await? {
        let detail = "there is no such invitation, or it is already revoked";
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    let detail = id.to_string();
    api.audit(&token.id, "invitation.revoke", &detail).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Makes a node a member of the private group of an invitation.
///
/// The secret is the only credential. The node need not have joined before. Repeating the request
/// takes no further place of the invitation.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/pools", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = AcceptInvitation,
    responses((status = 200, body = PoolMember), (status = 403, body = Problem)))]
pub(super) async fn accept(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(node_key): Path<NodeKey>,
    Json(request): Json<AcceptInvitation>,
) -> Result<axum::Json<PoolMember>, ApiError> {
    let id = id_of(&request.secret).ok_or_else(|| refused("is not known here"))?;
    let _turn = api.shares.turn(network).await?;
    let now = api.clock.now();
    let pool = match api.store.invitation_accept(id, node_key, now).await? {
        InvitationUse::Admitted(pool) | InvitationUse::Repeated(pool) => pool,
        InvitationUse::Removed => {
            return Err(refused("cannot admit a volunteer that an admin removed"));
        }
        InvitationUse::Unknown => return Err(refused("is not known here")),
        InvitationUse::Revoked => return Err(refused("was revoked")),
        InvitationUse::Expired => return Err(refused("has expired")),
        InvitationUse::UsedUp => return Err(refused("has admitted all of its machines")),
    };
    // Also after a repetition: the first request may have ended before this step.
    api.pools_changed(node_key).await?;
    Ok(axum::Json(PoolMember { pool, node_key }))
}

fn refused(reason: &str) -> ApiError {
    let detail = format!("this invitation {reason}; ask the operator for a new one");
    ApiError::new(ProblemCode::Forbidden, detail)
}
