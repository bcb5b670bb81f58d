//! Creates, changes or deletes a project (`POST projects/{name}`).

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::{Api, ApiError};
use super::{find, find_public, handover, not_owner};
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::{ChangeProject, Handover, check_name};
use shared::api::tokens::Scope;
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// Maximum number of names that one key holds. They fit into one page of the list.
const MAX_NAMES: u32 = 50;
/// Maximum number of updates of a project. Every visitor downloads all of them.
const MAX_UPDATES: u32 = 50;

impl PostedBody for ChangeProject {
    type Received = Self;
    const SCOPE: Scope = Scope::JobsWrite;
    /// JSON may need 12 bytes for a character.
    const MAX_BYTES: usize = 16 << 10;
    /// A key that may no longer post can still remove what it wrote.
    const IS_POSTING: bool = false;
}

/// Creates, changes or deletes a project.
///
/// The owner's key must sign the request, except that the key that has the offer accepts a handover.
/// A key that may not post can only remove, delete and withdraw.
#[utoipa::path(post, path = "/api/v1/projects/{name}", tag = "projects", params(("name" = String, Path)),
    request_body = ChangeProject,
    responses((status = 204), (status = 404, body = Problem), (status = 409, body = Problem)))]
pub(in super::super) async fn change(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    parts: Parts,
    Posted { caller, body }: Posted<ChangeProject>,
) -> Result<StatusCode, ApiError> {
    let Caller::Key(signer) = &caller else {
        let detail = "a project belongs to a key; sign the request instead of sending a token";
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    };
    let checked = check_name(&name).and_then(|()| body.check());
    checked.map_err(|detail| ApiError::new(ProblemCode::InvalidRequest, detail))?;
    let owner = match body {
        ChangeProject::Create(_) => signer.key,
        ChangeProject::Delete {} => find(&api, &name).await?.owner_key,
        ChangeProject::Handover(Handover::Accept {}) => {
            let offered_to = find_public(&api, &name).await?.offered_to;
            let key = offered_to.filter(|key| *key == signer.key);
            key.ok_or_else(|| handover::not_offered(&name))?
        }
        _ => find_public(&api, &name).await?.owner_key,
    };
    if owner != signer.key {
        return Err(not_owner(&name));
    }
    match body {
        ChangeProject::RemoveUpdate(_)
        | ChangeProject::Delete {}
        | ChangeProject::Handover(Handover::Withdraw {}) => api.make_room(),
        _ => check_may_post(&api, &parts, &caller).await?,
    }
    caller.change_once(&api).await?;
    apply(&api, &name, owner, &body).await?;
    api.projects.forget(&name);
    Ok(StatusCode::NO_CONTENT)
}

async fn apply(
    api: &Api,
    name: &str,
    owner: SubmitterKey,
    change: &ChangeProject,
) -> Result<(), ApiError> {
    let (store, now) = (&api.store, api.clock.now());
    match change {
        ChangeProject::Create(texts) => {
            check_room_for_name(api, owner, name).await?;
            if !store.project_create(name, owner, texts).await? {
                let detail = format!("the name {name} is taken; choose another one");
                return Err(ApiError::new(ProblemCode::NameTaken, detail));
            }
        }
        ChangeProject::Edit(texts) => store.project_edit(name, texts).await?,
        ChangeProject::AddUpdate(text) => {
            if !store
                .project_update_add(name, text, now, MAX_UPDATES)
                .await?
            {
                let detail = format!("the project has {MAX_UPDATES} updates; remove one first");
                return Err(ApiError::new(ProblemCode::NotOffered, detail));
            }
        }
        ChangeProject::RemoveUpdate(number) => {
            if !store.project_update_remove(name, *number).await? {
                return Err(ApiError::not_found("update"));
            }
        }
        ChangeProject::Delete {} => store.projects_delete(owner, Some(name)).await?,
        ChangeProject::Handover(step) => handover::by_key(api, name, owner, *step).await?,
    }
    Ok(())
}

/// Fails if a key cannot hold this name besides its others.
pub(super) async fn check_room_for_name(
    api: &Api,
    key: SubmitterKey,
    name: &str,
) -> Result<(), ApiError> {
    if api.store.other_project_names(key, name).await? < MAX_NAMES {
        return Ok(());
    }
    let detail = format!("this key has created {MAX_NAMES} projects; reuse one of them");
    Err(ApiError::new(ProblemCode::NotOffered, detail))
}
