//! Members of private groups (`GET admin/pools`). `PUT admin/nodes/{key}/pools` changes them.

use super::super::auth::NodeAdmin;
use super::super::cursor::{self, Pair};
use super::super::extract::Query;
use super::super::{Api, ApiError};
use axum::extract::State;
use serde::Deserialize;
use shared::api::nodes::PoolMember;
use shared::api::problem::Problem;
use shared::api::{Page, PageQuery};
use std::sync::Arc;

/// Filter by group.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct OfPool {
    /// Only members of this group. If absent, members of all groups.
    pool: Option<String>,
}

/// Members of private groups, by group and key.
#[utoipa::path(get, path = "/api/v1/admin/pools", tag = "admin", params(PageQuery, OfPool),
    security(("token" = ["nodes:write"])),
    responses((status = 200, body = Page<PoolMember>), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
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
        next_page_token: next.as_ref().map(cursor::write).unwrap_or_default(),
    }))
}
