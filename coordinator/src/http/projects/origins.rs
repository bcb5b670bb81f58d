//! Allows an origin for a project, or takes that back (`POST admin/projects/{name}/origins`).

use super::super::auth::Admin;
use super::super::extract::{Json, Path};
use super::super::{Api, ApiError};
use super::find;
use axum::extract::State;
use shared::api::embedding::{AllowOrigin, MAX_ORIGINS, parse_origin};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::Project;
use std::sync::Arc;

/// Allows an origin for a project, or takes that back.
///
/// Pages of that origin may frame the project's card, and read what is public of the project. A
/// project has at most 16 origins. It keeps them in a handover, and loses them when it is deleted.
#[utoipa::path(post, path = "/api/v1/admin/projects/{name}/origins", tag = "admin", params(("name" = String, Path)),
    request_body = AllowOrigin,
    responses((status = 200, body = Project), (status = 403, body = Problem), (status = 404, body = Problem), (status = 422, body = Problem)))]
pub(in super::super) async fn allow(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(name): Path<String>,
    Json(AllowOrigin { origin, allowed }): Json<AllowOrigin>,
) -> Result<axum::Json<Project>, ApiError> {
    let invalid = |detail| ApiError::field(ProblemCode::InvalidRequest, "/origin", detail);
    let origin = parse_origin(&origin).map_err(invalid)?;
    find(&api, &name).await?;

    if allowed {
        add(&api, &name, &origin).await?;
    } else if !api.store.project_origin_remove(&name, &origin).await? {
        let detail = format!("{origin} is not among the origins of {name}");
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }

    api.projects.forget(&name);
    let detail = format!("{name} {origin} allowed={allowed}");
    api.audit(&token.id, "project.origin", &detail).await?;
    find(&api, &name).await.map(axum::Json)
}

async fn add(api: &Api, name: &str, origin: &String) -> Result<(), ApiError> {
    let store = &api.store;
    store.project_origin_add(name, origin, MAX_ORIGINS).await?;
    if find(api, name).await?.origins.contains(origin) {
        return Ok(());
    }

    let detail = format!("the project has {MAX_ORIGINS} origins; remove one first");
    Err(ApiError::new(ProblemCode::NotOffered, detail))
}
