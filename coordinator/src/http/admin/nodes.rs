//! Admin decisions about nodes (`admin/nodes`): proven, banned, member of a private group (TRUST.md
//! section 3). Also lists the members of groups, and nodes that gave the same wrong answers.

use super::super::auth::NodeAdmin;
use super::super::cursor::{self, Pair};
use super::super::extract::{Json, Path, Query};
use super::super::nodes::find;
use super::super::{Api, ApiError};
use crate::hub::AdminDecision;
use axum::extract::State;
use serde::Deserialize;
use shared::api::nodes::{
    BanNode, ChangePool, Lifted, NodePairs, NodePools, NodeView, PoolMember, TrustNode,
};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::{Page, PageQuery};
use shared::ids::{DAY_MS, NodeKey, UnixMs};
use shared::text::plain::is_plain;
use std::cmp::Reverse;
use std::sync::Arc;

/// Maximum length of a reason or of a group's name, bytes.
const MAX_TEXT_BYTES: usize = 255;
/// Maximum number of pairs in one answer.
const MAX_PAIRS: usize = 1000;

/// Sets whether a node counts as proven.
#[utoipa::path(put, path = "/api/v1/admin/nodes/{key}/trust", tag = "admin", params(("key" = NodeKey, Path)),
    request_body = TrustNode,
    responses((status = 200, body = NodeView), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn trust(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Path(key): Path<NodeKey>,
    Json(request): Json<TrustNode>,
) -> Result<axum::Json<NodeView>, ApiError> {
    let detail = format!("{key} proven={}", request.proven);
    judge(&api, key, AdminDecision::Trust(request.proven)).await?;
    api.audit(&token.id, "node.trust", &detail).await?;
    find(&api, key).await.map(axum::Json)
}

/// Bans a node, or ends its ban.
///
/// The end of a ban also lifts the node's refutations, and clears the outcomes of its void results.
#[utoipa::path(put, path = "/api/v1/admin/nodes/{key}/ban", tag = "admin", params(("key" = NodeKey, Path)),
    request_body = BanNode,
    responses((status = 200, body = NodeView), (status = 400, body = Problem), (status = 403, body = Problem),
        (status = 404, body = Problem)))]
pub(in super::super) async fn ban(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Path(key): Path<NodeKey>,
    Json(request): Json<BanNode>,
) -> Result<axum::Json<NodeView>, ApiError> {
    let BanNode {
        banned,
        days,
        reason,
        doubt,
    } = request;
    if doubt && !banned {
        let detail = "doubt can only be cast together with a ban";
        return Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/doubt",
            detail,
        ));
    }
    if banned && days == Some(0) {
        let detail = "a ban lasts at least 1 day; leave the days out for a permanent ban";
        return Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/days",
            detail,
        ));
    }
    check_text("reason", &reason, 0)?;
    let term = days.map_or_default(|days| format!(" days={days}"));
    let doubted = if doubt { " doubt=true" } else { "" };
    let detail = format!("{key} banned={banned}{term}{doubted}: {reason}");
    let lifted = if banned {
        let for_days = |days| api.clock.now().plus(u64::from(days) * DAY_MS);
        let ban = AdminDecision::Ban {
            until: days.map_or(UnixMs(u64::MAX), for_days),
            doubt,
            reason,
        };
        judge(&api, key, ban).await?;
        None
    } else {
        Some(unban(&api, key, reason).await?)
    };
    api.audit(&token.id, "node.ban", &detail).await?;

    let node = find(&api, key).await?;
    Ok(axum::Json(NodeView { lifted, ..node }))
}

/// Lifts all that is held against a node. After a failure, a second call does the rest.
async fn unban(api: &Api, key: NodeKey, reason: String) -> Result<Lifted, ApiError> {
    let before = find(api, key).await?.reputation;
    judge(api, key, AdminDecision::Unban { reason }).await?;

    let now = api.clock.now();
    let pardoned = api.store.node_pardon(&api.lease, key, now).await?;
    api.hub.disputes_changed(pardoned.jobs).await?;
    Ok(Lifted {
        ban: before.banned_until_ms.is_some(),
        refutations: before.refutations,
        void_results: pardoned.void_results,
    })
}

/// Adds a node to a private group, or removes it.
///
/// The node need not have joined before.
#[utoipa::path(put, path = "/api/v1/admin/nodes/{key}/pools", tag = "admin", params(("key" = NodeKey, Path)),
    request_body = ChangePool,
    responses((status = 200, body = NodePools), (status = 400, body = Problem), (status = 403, body = Problem)))]
pub(in super::super) async fn pools(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Path(node_key): Path<NodeKey>,
    Json(request): Json<ChangePool>,
) -> Result<axum::Json<NodePools>, ApiError> {
    let ChangePool { pool, member } = request;
    check_text("pool", &pool, 1)?;
    if member {
        api.store.pool_add(node_key, &pool).await?;
    } else {
        api.store.pool_remove(node_key, &pool).await?;
    }
    let pools = api.pools_changed(node_key).await?;
    let detail = format!("{node_key} member={member} of {pool}");
    api.audit(&token.id, "node.pool", &detail).await?;
    Ok(axum::Json(NodePools { node_key, pools }))
}

impl Api {
    /// Passes a node's private groups from the store to the hub, and returns them.
    pub(in super::super) async fn pools_changed(
        &self,
        key: NodeKey,
    ) -> Result<Vec<String>, ApiError> {
        let _turn = self.regrouping.lock().await;
        let pools = self.store.pools_of(key).await?;
        self.hub.pools_changed(key, pools.clone()).await?;
        Ok(pools)
    }
}

/// Pairs of volunteers that gave the same wrong answers.
///
/// Colluding volunteers stand out here. Counted since the coordinator started.
#[utoipa::path(get, path = "/api/v1/admin/nodes/pairs", tag = "admin",
    responses((status = 200, body = NodePairs), (status = 403, body = Problem)))]
pub(in super::super) async fn pairs(
    State(api): State<Arc<Api>>,
    NodeAdmin(_token): NodeAdmin,
) -> Result<axum::Json<NodePairs>, ApiError> {
    let mut pairs = api.hub.pairs().await?;
    pairs.sort_by_key(|pair| Reverse(pair.tasks));
    let more = pairs.len().saturating_sub(MAX_PAIRS);
    pairs.truncate(MAX_PAIRS);
    Ok(axum::Json(NodePairs {
        pairs,
        more: u32::try_from(more).unwrap_or(u32::MAX),
    }))
}

async fn judge(api: &Api, key: NodeKey, word: AdminDecision) -> Result<(), ApiError> {
    let row = api.store.node_get(key).await?;
    let row = row.ok_or_else(|| ApiError::not_found("node"))?;
    Ok(api.hub.judge(&row, word).await?)
}

pub(in super::super) fn check_text(name: &str, text: &str, least: usize) -> Result<(), ApiError> {
    if (least..=MAX_TEXT_BYTES).contains(&text.len()) && text.chars().all(is_plain) {
        return Ok(());
    }
    let detail = format!("{name} must be plain text of {least} to {MAX_TEXT_BYTES} bytes");
    Err(ApiError::new(ProblemCode::InvalidRequest, detail))
}

/// Filter by group.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct OfPool {
    /// Only members of this group. If absent, members of all groups.
    pool: Option<String>,
}

/// Members of private groups, by group and key.
#[utoipa::path(get, path = "/api/v1/admin/pools", tag = "admin", params(PageQuery, OfPool),
    responses((status = 200, body = Page<PoolMember>), (status = 404, body = Problem)))]
pub(in super::super) async fn pool_members(
    State(api): State<Arc<Api>>,
    NodeAdmin(_token): NodeAdmin,
    Query(query): Query<PageQuery>,
    Query(wanted): Query<OfPool>,
) -> Result<axum::Json<Page<PoolMember>>, ApiError> {
    let after = cursor::read(&query)?.map(|Pair(node_key, pool)| (pool, node_key));
    let pool = wanted.pool.unwrap_or_default();
    let page = api.store.pool_members(&pool, after, query.size()).await?;
    let next = page.next.map(|(pool, node_key)| Pair(node_key, pool));
    let member = |(pool, node_key)| PoolMember { pool, node_key };
    Ok(axum::Json(Page {
        items: page.items.into_iter().map(member).collect(),
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}
