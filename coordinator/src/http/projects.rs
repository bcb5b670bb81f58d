//! Reads projects (`GET projects` and below). `GET jobs/public` lists their jobs.

pub(super) mod card;
pub(super) mod change;
pub(super) mod handover;
pub(super) mod origins;
mod progress;

use super::auth::Admin;
use super::extract::{Path, Query};
use super::nodes::without_banned;
use super::shares::{JSON, Network};
use super::{Api, ApiError, cursor};
use crate::store::{JobRecord, JobStage, ProjectFilter};
use axum::Json;
use axum::body::Bytes;
use axum::extract::State;
use axum::response::Response;
use progress::CountedBatches;
use serde::Deserialize;
use shared::api::nodes::ProjectRisk;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::{Project, ProjectTeam, ProjectView, ProjectWork, check_name};
use shared::api::{Page, PageQuery};
use shared::ids::{DAY_MS, NodeKey, SubmitterKey, TeamId, UnixMs};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of projects in a page.
const MAX_PAGE: u32 = 100;

/// A project that somebody looks at.
#[derive(Debug, Default)]
pub(super) struct FollowedProject {
    json: Bytes,
    batches: CountedBatches,
}

/// Filter of the list.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct ProjectQuery {
    /// With `true`, only projects with a running job.
    working: Option<bool>,
    /// Only the projects of this key.
    owner: Option<SubmitterKey>,
}

/// Projects, newest first.
///
/// A page has at most 100. With both filters, it may have fewer than asked for, although more follow.
#[utoipa::path(get, path = "/api/v1/projects", tag = "projects", params(PageQuery, ProjectQuery),
    responses((status = 200, body = Page<Project>)))]
pub(super) async fn list(
    State(api): State<Arc<Api>>,
    network: Network,
    Query(query): Query<PageQuery>,
    Query(ProjectQuery { working, owner }): Query<ProjectQuery>,
) -> Result<Json<Page<Project>>, ApiError> {
    let filter = match (working, owner) {
        (Some(true), _) => ProjectFilter::Working,
        (_, Some(key)) => ProjectFilter::Owner(key),
        _ => ProjectFilter::Public,
    };
    let _turn = api.shares.turn(network).await?;
    let mut page = page(&api, filter, &query).await?;
    page.items
        .retain(|project| owner.is_none_or(|key| key == project.owner_key));
    Ok(Json(page))
}

/// All projects, including those that were taken down.
#[utoipa::path(get, path = "/api/v1/admin/projects", tag = "admin", params(PageQuery),
    responses((status = 200, body = Page<Project>)))]
pub(super) async fn list_all(
    State(api): State<Arc<Api>>,
    _: Admin,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<Project>>, ApiError> {
    page(&api, ProjectFilter::All, &query).await.map(Json)
}

async fn page(
    api: &Api,
    filter: ProjectFilter,
    query: &PageQuery,
) -> Result<Page<Project>, ApiError> {
    let (before, size) = (cursor::read(query)?, query.size().min(MAX_PAGE));
    let page = api.store.projects(filter, before, size).await?;
    Ok(cursor::page(page, |project| project))
}

/// A project with its progress, updates and volunteers.
///
/// The progress is up to a second old.
#[utoipa::path(get, path = "/api/v1/projects/{name}", tag = "projects", params(("name" = String, Path)),
    responses((status = 200, body = ProjectView), (status = 404, body = Problem)))]
pub(super) async fn one(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
) -> Result<Response, ApiError> {
    let now = api.clock.steady_ms();
    if let Some(slot) = api.projects.recent(&name, now) {
        return api.shares.send(network, JSON, slot.value.json.clone());
    }
    let _turn = api.shares.turn(network).await?;
    let mut slot = api.projects.slot(name.clone(), 1, now).await;
    if !slot.is_recent(now) {
        let json = serde_json::to_vec(&Box::pin(view(&api, &name, &mut slot.value.batches)).await?);
        slot.value.json = json.map_err(ApiError::internal)?.into();
        slot.set_made(now);
    }
    api.shares.send(network, JSON, slot.value.json.clone())
}

async fn view(
    api: &Api,
    name: &str,
    batches: &mut CountedBatches,
) -> Result<ProjectView, ApiError> {
    let project = find_public(api, name).await?;
    let jobs = api.store.project_jobs(name).await?;
    let totals = batches.count(api, name, &jobs).await?;
    let open = || jobs.iter().filter(|job| job.ended_at_ms.is_none());
    let mut view = ProjectView {
        project,
        open_jobs: u32::try_from(open().count()).unwrap_or(u32::MAX),
        task_count: totals.all,
        tasks_done: totals.done,
        tasks_failed: totals.failed,
        deadline_ms: open().map(|record| record.job.deadline_ms).min(),
        kept_until_ms: kept_until(api, name, &jobs).await?,
        unconfirmed: 0,
        helper_count: 0,
        helpers: Vec::new(),
        teams: Vec::new(),
        updates: api.store.project_updates(name).await?,
    };
    let jobs: Vec<&JobRecord> = jobs.iter().collect();
    for record in &jobs {
        if record.stage == JobStage::Running
            && let Some(live) = api.hub.job_live(record.job.id).await?
        {
            view.unconfirmed += u64::from(live.activity.unconfirmed);
        }
    }
    api.store.count_helpers(&api.lease, &jobs).await?;
    let (count, named) = api.store.project_helpers(name).await?;
    view.helper_count = count;
    let mut teams = BTreeMap::<TeamId, ProjectTeam>::new();
    for (helper, team) in without_banned(api, named).await? {
        if let Some((id, name)) = team {
            let team = teams.entry(id).or_default();
            team.name = name;
            team.members.push(helper.name.clone());
            team.results += u64::from(helper.results);
        }
        view.helpers.push(helper);
    }
    view.teams = teams.into_values().collect();
    // Ties must not be in the order of the ids, from which a stranger could work one out.
    let rank = |team: &ProjectTeam| {
        (
            Reverse(team.results),
            team.name.clone(),
            team.members.clone(),
        )
    };
    view.teams.sort_by_cached_key(rank);
    Ok(view)
}

/// When the data of the project's `jobs` is deleted, at the earliest.
async fn kept_until(api: &Api, name: &str, jobs: &[JobRecord]) -> Result<Option<UnixMs>, ApiError> {
    let with_data = jobs.iter().filter(|job| !job.blobs_deleted);
    let ends: Option<Vec<UnixMs>> = with_data.map(|job| job.ended_at_ms).collect();
    let Some(last_end) = ends.into_iter().flatten().max() else {
        return Ok(None);
    };
    let keep_ms = u64::from(api.config.limits.keep_days).saturating_mul(DAY_MS);
    let has_data = api.store.project_has_expiring_data(name).await?;
    Ok(has_data.then(|| last_end.plus(keep_ms)))
}

/// The volunteers who take a project now, from which its risk follows.
#[utoipa::path(get, path = "/api/v1/projects/{name}/risk", tag = "projects", params(("name" = String, Path)),
    responses((status = 200, body = ProjectRisk), (status = 404, body = Problem)))]
pub(super) async fn risk(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
) -> Result<Json<ProjectRisk>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let owner = find_public(&api, &name).await?.owner_key;
    Ok(Json(api.hub.project_risk(name, owner).await?))
}

/// The number of a volunteer's results in a project.
#[utoipa::path(get, path = "/api/v1/projects/{name}/nodes/{key}", tag = "projects",
    params(("name" = String, Path), ("key" = NodeKey, Path)),
    responses((status = 200, body = ProjectWork), (status = 404, body = Problem)))]
pub(super) async fn work(
    State(api): State<Arc<Api>>,
    network: Network,
    Path((name, key)): Path<(String, NodeKey)>,
) -> Result<Json<ProjectWork>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    find_public(&api, &name).await?;

    let jobs = api.store.project_jobs(&name).await?;
    let jobs: Vec<&JobRecord> = jobs.iter().collect();
    api.store.count_helpers(&api.lease, &jobs).await?;

    let results = api.store.project_results_of(&name, key).await?;
    Ok(Json(ProjectWork { results }))
}

/// A project, even if it was taken down.
pub(super) async fn find(api: &Api, name: &str) -> Result<Project, ApiError> {
    check_name(name).map_err(|_| not_found())?;
    api.store.project(name).await?.ok_or_else(not_found)
}

pub(super) async fn find_public(api: &Api, name: &str) -> Result<Project, ApiError> {
    let project = Some(find(api, name).await?);
    project
        .filter(|project| !project.hidden)
        .ok_or_else(not_found)
}

fn not_found() -> ApiError {
    let detail = "there is no such project, or an admin has taken it down";
    ApiError::new(ProblemCode::NotFound, detail)
}

pub(super) fn not_owner(name: &str) -> ApiError {
    let detail = format!("the project {name} belongs to another key");
    ApiError::new(ProblemCode::Forbidden, detail)
}
