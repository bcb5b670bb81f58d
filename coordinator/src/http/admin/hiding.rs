//! Hides what others wrote: the listing of a job (`PUT admin/jobs/{id}/hidden`), the name of a
//! volunteer (`PUT admin/nodes/{key}/name`), and a project (`PUT admin/projects/{name}/hidden`).

use super::super::auth::{Admin, NodeAdmin};
use super::super::extract::{Json, Path};
use super::super::jobs::progress::renewed;
use super::super::nodes::find;
use super::super::{Api, ApiError, projects};
use axum::extract::State;
use shared::api::nodes::NodeView;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::Project;
use shared::api::public::{Hide, JobProgress};
use shared::ids::{JobId, NodeKey};
use std::sync::Arc;

/// Hides the face of a job, so that the job is shown to nobody, or shows it again.
///
/// A later face of the job is hidden too. Its link still works. Jobs that run tasks again have the
/// face of their parent, and it can be hidden by their ids too.
#[utoipa::path(put, path = "/api/v1/admin/jobs/{id}/hidden", tag = "admin", params(("id" = JobId, Path)),
    request_body = Hide,
    responses((status = 200, body = JobProgress), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn hide_job(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(id): Path<JobId>,
    Json(Hide { hidden }): Json<Hide>,
) -> Result<axum::Json<JobProgress>, ApiError> {
    let mut record = api.store.job_get(id).await?;
    if let Some(parent) = record.as_ref().and_then(|record| record.job.parent) {
        record = api.store.job_get(parent).await?;
    }
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    if !api.store.job_listing_hide(&record, hidden).await? {
        let detail = "this job is not public";
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    let detail = format!("{} hidden={hidden}", record.job.id);
    api.audit(&token.id, "job.hide", &detail).await?;
    renewed(&api, id).await.map(axum::Json)
}

/// Hides the name of a volunteer, or shows it again.
///
/// A later name of the volunteer is hidden too.
#[utoipa::path(put, path = "/api/v1/admin/nodes/{key}/name", tag = "admin", params(("key" = NodeKey, Path)),
    request_body = Hide,
    responses((status = 200, body = NodeView), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn hide_name(
    State(api): State<Arc<Api>>,
    NodeAdmin(token): NodeAdmin,
    Path(key): Path<NodeKey>,
    Json(Hide { hidden }): Json<Hide>,
) -> Result<axum::Json<NodeView>, ApiError> {
    find(&api, key).await?;
    api.store.node_name_hide(key, hidden).await?;
    let detail = format!("{key} hidden={hidden}");
    api.audit(&token.id, "node.name", &detail).await?;
    find(&api, key).await.map(axum::Json)
}

/// Takes a project down, or restores it.
///
/// Its jobs stay public, but belong to no project meanwhile. Its name stays taken.
#[utoipa::path(put, path = "/api/v1/admin/projects/{name}/hidden", tag = "admin", params(("name" = String, Path)),
    request_body = Hide,
    responses((status = 200, body = Project), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn hide_project(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(name): Path<String>,
    Json(Hide { hidden }): Json<Hide>,
) -> Result<axum::Json<Project>, ApiError> {
    let project = projects::find(&api, &name).await?;
    api.store.project_hide(&name, hidden).await?;
    api.projects.forget(&name);
    let detail = format!("{name} hidden={hidden}");
    api.audit(&token.id, "project.hide", &detail).await?;
    Ok(axum::Json(Project { hidden, ..project }))
}
