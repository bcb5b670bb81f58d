//! Shows one standing job (`GET orders/{id}`).

use super::super::extract::Path;
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::view::view;
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::standing_jobs::StandingJobView;
use shared::ids::StandingJobId;
use std::sync::Arc;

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
