//! Hands a project to another key. Keys ask through `POST projects/{name}`, and admins through
//! `POST admin/projects/{name}/handover`.

use super::super::auth::Admin;
use super::super::extract::{Json, Path};
use super::super::{Api, ApiError};
use super::change::check_room_for_name;
use super::find;
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::{Handover, Project};
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// Offers a project to another key, withdraws an offer, or undoes the last handover.
///
/// The owner need not agree. The other key must accept the offer, with `POST projects/{name}`.
#[utoipa::path(post, path = "/api/v1/admin/projects/{name}/handover", tag = "admin", params(("name" = String, Path)),
    request_body = Handover,
    responses((status = 200, body = Project), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn by_admin(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(name): Path<String>,
    Json(step): Json<Handover>,
) -> Result<axum::Json<Project>, ApiError> {
    let project = find(&api, &name).await?;
    let detail = match step {
        Handover::Offer(key) => {
            offer(&api, &project, Some(key), None).await?;
            format!("{name} offered_to={key}")
        }
        Handover::Withdraw {} => {
            offer(&api, &project, None, None).await?;
            format!("{name} withdrawn")
        }
        Handover::Undo {} => {
            if !api.store.project_give_back(&name).await? {
                return Err(invalid(format!("{name} has no handover to undo")));
            }
            format!("{name} taken_from={}", project.owner_key)
        }
        Handover::Accept {} => {
            return Err(invalid("only the key that has the offer can accept it"));
        }
    };
    api.projects.forget(&name);
    api.audit(&token.id, "project.handover", &detail).await?;
    find(&api, &name).await.map(axum::Json)
}

/// Takes a step for `key`, which is the project's owner or, to accept, has its offer.
pub(super) async fn by_key(
    api: &Api,
    name: &str,
    key: SubmitterKey,
    step: Handover,
) -> Result<(), ApiError> {
    let project = find(api, name).await?;
    match step {
        Handover::Offer(to) => offer(api, &project, Some(to), Some(key)).await,
        Handover::Withdraw {} => offer(api, &project, None, Some(key)).await,
        Handover::Accept {} => {
            check_room_for_name(api, key, name).await?;
            if !api.store.project_accept(name, key).await? {
                return Err(not_offered(name));
            }
            let from = project.owner_key;
            tracing::info!("the project {name} has passed from key {from} to key {key}");
            Ok(())
        }
        Handover::Undo {} => {
            let detail = "only an admin can undo a handover";
            Err(ApiError::new(ProblemCode::Forbidden, detail))
        }
    }
}

/// `owner` is `None` for an admin.
async fn offer(
    api: &Api,
    project: &Project,
    to: Option<SubmitterKey>,
    owner: Option<SubmitterKey>,
) -> Result<(), ApiError> {
    let name = &project.name;
    if to == Some(project.owner_key) {
        return Err(invalid(format!("that key owns {name} already")));
    }
    if !api.store.project_offer(name, to, owner).await? {
        let detail = format!("an admin has offered {name} to a key; only an admin can change that");
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    Ok(())
}

pub(super) fn not_offered(name: &str) -> ApiError {
    let detail = format!("the project {name} is not offered to this key");
    ApiError::new(ProblemCode::Forbidden, detail)
}

fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::new(ProblemCode::InvalidRequest, detail)
}
