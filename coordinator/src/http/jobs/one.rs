//! Shows one job (`GET jobs/{id}`).

use super::super::auth::Viewer;
use super::super::extract::Path;
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::view::view;
use super::{Sight, seen_job, take_turn};
use axum::Json;
use axum::extract::State;
use shared::api::jobs::JobView;
use shared::api::problem::Problem;
use shared::ids::JobId;
use shared::job::Shown;
use std::sync::Arc;

/// One job.
///
/// For its submitter, holders of its link, and everybody if it shows its result or picture.
#[utoipa::path(get, path = "/api/v1/jobs/{id}", tag = "jobs", params(("id" = JobId, Path)),
    security((), ("signature" = []), ("token" = ["jobs:read"]), ("link" = [])),
    responses((status = 200, body = JobView), (status = 404, body = Problem)))]
pub(in super::super) async fn one(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
) -> Result<Json<JobView>, ApiError> {
    let record = seen_job(&api, &viewer, id, Sight::Result).await?;
    let turn = take_turn(&api, &viewer, network, &record).await?;
    let shown_as = record.job.parent.unwrap_or(id);
    let mut view = view(&api, record).await?;
    if turn.is_some()
        && let Some(record) = api.store.job_listing(shown_as).await?
        && !record.hidden
        && record.listing.shown != Shown::Nothing
    {
        // The job's own title may say more than its submitter shows.
        view.title = record.listing.title;
    }
    Ok(Json(view))
}
