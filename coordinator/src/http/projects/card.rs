//! The card of a project on other sites: what it shows (`GET projects/{name}/card`), and who may
//! frame its page (`/embed/{name}`).

use super::super::extract::Path;
use super::super::jobs::public;
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::find_public;
use crate::store::PublicFilter;
use axum::Json;
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use server::framing::FrameAncestors;
use shared::api::embedding::ProjectCard;
use shared::api::problem::Problem;
use shared::api::public::PublicJob;
use std::sync::Arc;

/// A picture is looked for among so many of the project's newest jobs.
const PICTURE_CANDIDATES: u32 = 24;

/// What the card of a project shows.
///
/// Unlike the whole project, this is always small. It is up to a second old.
#[utoipa::path(get, path = "/api/v1/projects/{name}/card", tag = "projects", params(("name" = String, Path)),
    responses((status = 200, body = ProjectCard), (status = 404, body = Problem)))]
pub(in super::super) async fn card(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
) -> Result<Json<ProjectCard>, ApiError> {
    let now = api.clock.steady_ms();
    let recent = api.cards.recent(&name, now);
    if let Some(card) = recent.and_then(|slot| slot.value.clone()) {
        return Ok(Json(card));
    }

    let _turn = api.shares.turn(network).await?;
    let mut slot = api.cards.slot(name.clone(), 1, now).await;
    if let Some(card) = slot.value.clone().filter(|_| slot.is_recent(now)) {
        return Ok(Json(card));
    }

    let card = Box::pin(read(&api, &name, now)).await?;
    slot.value = Some(card.clone());
    slot.set_made(now);
    Ok(Json(card))
}

async fn read(api: &Api, name: &str, now: u64) -> Result<ProjectCard, ApiError> {
    let project = find_public(api, name).await?;
    let jobs = api.store.project_jobs(name).await?;
    let totals = {
        let mut followed = api.projects.slot(name.to_owned(), 1, now).await;
        followed.value.batches.count(api, name, &jobs).await?
    };

    let filter = PublicFilter {
        project: name,
        ..PublicFilter::default()
    };
    let newest = public::read(api, filter, None, PICTURE_CANDIDATES).await?;
    let picture = newest.items.iter().find_map(PublicJob::picture_address);

    Ok(ProjectCard {
        title: project.title,
        by: project.by,
        purpose: project.purpose,
        has_work: jobs.iter().any(|job| job.ended_at_ms.is_none()),
        task_count: totals.all,
        tasks_done: totals.done,
        picture: picture.map(|address| format!("{address}&thumbnail=true")),
    })
}

/// Layer before the pages, which serve a card only with the origins that may frame it.
pub(in super::super) async fn add_frame_ancestors(
    State(api): State<Arc<Api>>,
    mut request: Request,
    next: Next,
) -> Result<Response, ApiError> {
    if let Some(name) = request.uri().path().strip_prefix("/embed/") {
        let origins = find_public(&api, name).await?.origins;
        request.extensions_mut().insert(FrameAncestors(origins));
    }
    Ok(next.run(request).await)
}
