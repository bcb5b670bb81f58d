//! Lists the jobs over a source (`GET sources/{name}/jobs`). Their titles are for their submitters.

use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor};
use super::reading::by_name;
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::sources::SourceJob;
use shared::api::{Page, PageQuery};
use std::sync::Arc;

/// The jobs over any version of a source, newest first.
#[utoipa::path(get, path = "/api/v1/sources/{name}/jobs", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"), PageQuery),
    responses((status = 200, body = Page<SourceJob>), (status = 404, body = Problem)))]
pub(in super::super) async fn jobs(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<SourceJob>>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    by_name(&api, &name).await?;
    let before = cursor::read(&query)?;
    let page = api.store.source_jobs(&name, before, query.size()).await?;
    Ok(Json(cursor::page(page, |record| record.job)))
}
