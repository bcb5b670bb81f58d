//! Lists the versions of a source (`GET sources/{name}/versions`).

use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor};
use super::reading::by_name;
use super::version_view;
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::sources::VersionView;
use shared::api::{Page, PageQuery};
use std::sync::Arc;

/// The versions of a source, newest first.
///
/// Versions whose data is no longer kept are listed too.
#[utoipa::path(get, path = "/api/v1/sources/{name}/versions", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"), PageQuery),
    responses((status = 200, body = Page<VersionView>), (status = 404, body = Problem)))]
pub(in super::super) async fn versions(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<VersionView>>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    by_name(&api, &name).await?;
    let before = cursor::read(&query)?;
    let page = api.store.source_versions(&name, before, query.size());
    let page = page.await?;
    Ok(Json(cursor::page(page, version_view)))
}
