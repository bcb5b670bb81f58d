//! Shows the caller's standing jobs (`GET orders`), or any one (`GET orders/{id}`).

use super::super::auth::{Caller, Reader};
use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor};
use super::view::view;
use crate::store::WhichStandingJobs;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::Problem;
use shared::api::standing_jobs::{StandingJobState, StandingJobView};
use shared::api::{Page, PageQuery};
use shared::ids::StandingJobId;
use std::sync::Arc;

/// Filter by state.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct StandingJobFilter {
    /// Only standing jobs in this state. A page may then have few entries, or none, and still be
    /// followed by others. If absent, all states.
    #[param(inline)]
    state: Option<StandingJobState>,
}

/// The caller's standing jobs, newest first.
///
/// A token gets those of all keys.
#[utoipa::path(get, path = "/api/v1/orders", tag = "orders", params(PageQuery, StandingJobFilter),
    responses((status = 200, body = Page<StandingJobView>), (status = 401, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Query(query): Query<PageQuery>,
    Query(filter): Query<StandingJobFilter>,
) -> Result<Json<Page<StandingJobView>>, ApiError> {
    let which = match &caller {
        Caller::Key(signer) => WhichStandingJobs::Of(signer.key),
        Caller::Token(_) => WhichStandingJobs::All,
    };
    let before = cursor::read(&query)?;
    let page = api
        .store
        .standing_jobs_page(which, before, query.size())
        .await?;
    if !page.items.is_empty() {
        caller.read_once(&api)?;
    }
    let mut items = Vec::with_capacity(page.items.len());
    for standing in page.items {
        let view = view(&api, standing).await?;
        if filter.state.is_none_or(|state| state == view.state) {
            items.push(view);
        }
    }
    Ok(Json(Page {
        items,
        next_page_token: page.next.as_ref().map_or_default(cursor::write),
    }))
}

/// One standing job with its newest runs.
#[utoipa::path(get, path = "/api/v1/orders/{id}", tag = "orders", params(("id" = StandingJobId, Path)),
    responses((status = 200, body = StandingJobView), (status = 404, body = Problem)))]
pub(in super::super) async fn one(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(id): Path<StandingJobId>,
) -> Result<Json<StandingJobView>, ApiError> {
    // Everybody may ask, and each run is looked up.
    let _turn = api.shares.turn(network).await?;
    let standing = api.store.standing_get(id).await?;
    let standing = standing.ok_or_else(|| ApiError::not_found("standing job"))?;
    view(&api, standing).await.map(Json)
}
