//! Trusting a room: lists the connected nodes, and trusts chosen nodes for some hours. The request
//! names each key, so a node that connects after the admin has seen the list is not trusted.

use super::super::auth::NodeAdmin;
use super::super::extract::Json;
use super::super::nodes::{is_banned, view};
use super::super::{Api, ApiError};
use crate::hub::AdminDecision;
use crate::store::NodeRow;
use axum::extract::State;
use futures_util::future::try_join_all;
use shared::api::nodes::{ConnectedNodes, MAX_ROOM_NODES, MAX_TRUST_HOURS, RoomTrusted, TrustRoom};
use shared::api::problem::{Problem, ProblemCode};
use shared::ids::{DAY_MS, NodeKey};
use std::sync::Arc;

/// The volunteers that are connected now.
#[utoipa::path(get, path = "/api/v1/admin/nodes/connected", tag = "admin",
    responses((status = 200, body = ConnectedNodes), (status = 403, body = Problem)))]
pub(in super::super) async fn connected_nodes(
    State(api): State<Arc<Api>>,
    NodeAdmin(_token): NodeAdmin,
) -> Result<axum::Json<ConnectedNodes>, ApiError> {
    let mut keys = api.hub.connected().await?;
    let more = keys.len().saturating_sub(MAX_ROOM_NODES);
    keys.truncate(MAX_ROOM_NODES);
    let mut rows = api.store.nodes_get(&keys).await?;
    rows.sort_by_cached_key(|row| (row.name.clone(), row.node_key));
    let (live, now) = (api.hub.nodes_live(keys).await?, api.clock.now());
    let nodes = rows.into_iter().map(|row| {
        let live = live.get(&row.node_key);
        view(row, live, now)
    });
    Ok(axum::Json(ConnectedNodes {
        nodes: nodes.collect(),
        more: u32::try_from(more).unwrap_or(u32::MAX),
    }))
}

/// Trusts several nodes for some hours.
///
/// Banned nodes are skipped. If a key has never joined, nothing changes.
#[utoipa::path(post, path = "/api/v1/admin/nodes/trust", tag = "admin",
    request_body = TrustRoom,
    responses((status = 200, body = RoomTrusted), (status = 400, body = Problem), (status = 403, body = Problem),
        (status = 404, body = Problem)))]
pub(in super::super) async fn trust_room(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Json(TrustRoom { nodes, hours }): Json<TrustRoom>,
) -> Result<axum::Json<RoomTrusted>, ApiError> {
    if hours > MAX_TRUST_HOURS {
        let detail = format!("hours must be at most {MAX_TRUST_HOURS}");
        return Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/hours",
            detail,
        ));
    }
    let (mut rows, now) = (records(&api, nodes).await?, api.clock.now());
    let banned = rows.extract_if(.., |row| is_banned(row, now));
    let banned = banned.map(|row| row.node_key).collect();
    let until_ms = now.plus(u64::from(hours) * DAY_MS / 24);
    let decisions = rows
        .iter()
        .map(|row| api.hub.judge(row, AdminDecision::TrustUntil(until_ms)));
    try_join_all(decisions).await?;
    let trusted: Vec<NodeKey> = rows.iter().map(|row| row.node_key).collect();
    let keys: Vec<String> = trusted.iter().map(ToString::to_string).collect();
    let detail = format!("hours={hours}: {}", keys.join(" "));
    api.audit(&token.id, "node.trust_room", &detail).await?;
    Ok(axum::Json(RoomTrusted {
        trusted,
        banned,
        until_ms,
    }))
}

/// One record for each key, in the order of the keys.
async fn records(api: &Api, mut keys: Vec<NodeKey>) -> Result<Vec<NodeRow>, ApiError> {
    if !(1..=MAX_ROOM_NODES).contains(&keys.len()) {
        let detail = format!("choose 1 to {MAX_ROOM_NODES} volunteers");
        return Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/nodes",
            detail,
        ));
    }
    keys.sort_unstable();
    keys.dedup();
    let mut rows = api.store.nodes_get(&keys).await?;
    if rows.len() < keys.len() {
        return Err(ApiError::not_found("node"));
    }
    rows.sort_by_key(|row| row.node_key);
    Ok(rows)
}
