//! Volunteers by their keys (`GET nodes` and `nodes/{key}`), what became of their votes, and their
//! names (`POST nodes/{key}/name`). The node's signature in the body is the only credential for a
//! name.

use super::extract::{self, Path, Query};
use super::jobs::public::MAX_SEARCH_CHARS;
use super::node_statement::{check_signed, refused};
use super::shares::Network;
use super::{Api, ApiError, cursor};
use crate::hub::{self, NodeLive};
use crate::store::NodeRow;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::accounts::NodeWork;
use shared::api::nodes::{NodeState, NodeView, Supply, SupplyQuery};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::public::NameNode;
use shared::api::{Page, PageQuery};
use shared::ids::{NodeKey, UnixMs};
use shared::volunteer::name::NodeName;
use std::sync::Arc;

/// Which volunteers are listed.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct NodeFilter {
    /// Only those whose name has this text.
    #[serde(default)]
    name: String,
    /// Only those that were ever banned or refuted.
    #[serde(default)]
    once_banned: bool,
}

/// Volunteers, in the order of their keys.
#[utoipa::path(get, path = "/api/v1/nodes", tag = "nodes", params(PageQuery, NodeFilter),
    responses((status = 200, body = Page<NodeView>)))]
pub(super) async fn list(
    State(api): State<Arc<Api>>,
    Query(query): Query<PageQuery>,
    Query(filter): Query<NodeFilter>,
    network: Network,
) -> Result<Json<Page<NodeView>>, ApiError> {
    let after = cursor::read(&query)?;
    if filter.name.chars().count() > MAX_SEARCH_CHARS {
        let detail = format!("name must have at most {MAX_SEARCH_CHARS} characters");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    let page = if filter.name.is_empty() && !filter.once_banned {
        api.store.nodes_page(after, query.size()).await?
    } else {
        let _turn = api.shares.turn(network).await?;
        let wanted = (filter.name.as_str(), filter.once_banned);
        api.store.nodes_found(wanted, after, query.size()).await?
    };
    let keys = page.items.iter().map(|row| row.node_key).collect();
    let live = api.hub.nodes_live(keys).await?;
    let now = api.clock.now();
    let items = page.items.into_iter();
    let items = items.map(|row| {
        let live = live.get(&row.node_key);
        view(row, live, now)
    });
    Ok(Json(Page {
        items: items.collect(),
        next_page_token: page.next.as_ref().map_or_default(cursor::write),
    }))
}

/// One volunteer.
#[utoipa::path(get, path = "/api/v1/nodes/{key}", tag = "nodes", params(("key" = NodeKey, Path)),
    responses((status = 200, body = NodeView), (status = 404, body = Problem)))]
pub(super) async fn one(
    State(api): State<Arc<Api>>,
    Path(key): Path<NodeKey>,
) -> Result<Json<NodeView>, ApiError> {
    find(&api, key).await.map(Json)
}

/// Public jobs that a volunteer has helped, and its votes that wait for confirmation.
#[utoipa::path(get, path = "/api/v1/nodes/{key}/jobs", tag = "nodes", params(("key" = NodeKey, Path)),
    responses((status = 200, body = NodeWork)))]
pub(super) async fn jobs(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
) -> Result<Json<NodeWork>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let jobs = api.store.node_jobs(&api.lease, key).await?;
    let unconfirmed = api.hub.unconfirmed_votes(vec![key]).await?;
    Ok(Json(NodeWork { jobs, unconfirmed }))
}

/// How many connected volunteers could take a job with these needs, and what the others lack.
#[utoipa::path(get, path = "/api/v1/supply", tag = "nodes", params(SupplyQuery),
    responses((status = 200, body = Supply)))]
pub(super) async fn supply(
    State(api): State<Arc<Api>>,
    Query(query): Query<SupplyQuery>,
) -> Result<Json<Supply>, ApiError> {
    Ok(Json(api.hub.supply(query).await?))
}

/// Leaves out what belongs to nodes that are banned now. Lists of helpers do not name them.
pub(super) async fn without_banned<T>(
    api: &Api,
    items: Vec<(NodeKey, T)>,
) -> Result<Vec<T>, ApiError> {
    let keys: Vec<NodeKey> = items.iter().map(|(key, _)| *key).collect();
    let mut banned = api.store.nodes_get(&keys).await?;
    let now = api.clock.now();
    banned.retain(|row| is_banned(row, now));
    let kept = items
        .into_iter()
        .filter(|(key, _)| banned.iter().all(|row| row.node_key != *key));
    Ok(kept.map(|(_, item)| item).collect())
}

pub(super) fn is_banned(row: &NodeRow, now: UnixMs) -> bool {
    row.ban_reason.is_some() && hub::node_reputation(row, now).1.banned_until_ms.is_some()
}

/// The node's record and current state. Fails with `NotFound` if it has never joined.
pub(super) async fn find(api: &Api, key: NodeKey) -> Result<NodeView, ApiError> {
    let row = api.store.node_get(key).await?;
    let row = row.ok_or_else(|| ApiError::not_found("node"))?;
    let live = api.hub.nodes_live(vec![key]).await?;
    Ok(view(row, live.get(&key), api.clock.now()))
}

pub(super) fn view(row: NodeRow, live: Option<&NodeLive>, now: UnixMs) -> NodeView {
    let (proven, mut reputation) = hub::node_reputation(&row, now);
    reputation.quota = live.and_then(|live| live.quota);
    NodeView {
        node_key: row.node_key,
        name: row.name,
        state: live.map_or(NodeState::Offline, |live| live.state),
        pause: live.and_then(|live| live.pause),
        running: live.map_or(0, |live| live.running),
        slots: live.map_or(0, |live| live.slots),
        engine: row.engine,
        agent: row.agent,
        proven,
        reputation,
        first_seen_ms: row.first_seen_ms,
        last_seen_ms: row.last_seen_ms,
        record: row.record,
        lifted: None,
    }
}

/// Names a volunteer, or takes its name back.
///
/// The volunteer signs this itself. Its latest name counts, and others may have the same one.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/name", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = NameNode,
    responses((status = 200, body = NodeView), (status = 400, body = Problem), (status = 404, body = Problem)))]
pub(super) async fn set_name(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
    extract::Json(request): extract::Json<NameNode>,
) -> Result<Json<NodeView>, ApiError> {
    let name = NodeName::decode_signed(api.chain, &request.statement);
    let name = name.map_err(|error| refused(format!("the signed name: {error}")))?;
    check_signed(&api, "name", key, name.node_key, name.time_ms)?;
    find(&api, key).await?;
    // Anybody can join and post names, and each is written to the disk at once.
    let _turn = api.shares.turn(network).await?;
    let is_set = api.store.node_name_set(key, &name.name, name.time_ms);
    if !is_set.await? {
        return Err(refused(
            "the volunteer has a later name already; sign this one again",
        ));
    }
    find(&api, key).await.map(Json)
}
