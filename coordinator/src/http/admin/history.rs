//! The load of the last day (`GET admin/history`), for charts that need no Prometheus.

use super::super::auth::Admin;
use super::super::{Api, ApiError};
use crate::background::history::sample;
use axum::Json;
use axum::extract::State;
use shared::api::health::History;
use shared::api::problem::Problem;
use std::sync::Arc;

/// Volunteers, tasks, results and disk space in each minute of the last day.
#[utoipa::path(get, path = "/api/v1/admin/history", tag = "admin", security(("token" = ["admin"])),
    responses((status = 200, body = History), (status = 403, body = Problem)))]
pub(in super::super) async fn history(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<Json<History>, ApiError> {
    let now = sample(&api.background()).await?;
    let mut samples = api.store.samples(now.at_ms).await?;
    samples.push(now);
    Ok(Json(History { samples }))
}
