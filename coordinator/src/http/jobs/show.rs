//! Shows a key's own jobs, or all of them with a token (`GET jobs`), and one job (`GET jobs/{id}`).

use super::super::auth::{Caller, Reader, Viewer};
use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor};
use super::audience::is_shown;
use super::public::MAX_SEARCH_CHARS;
use super::view::{view, views};
use super::{Sight, seen_job, take_turn};
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::projects::check_name;
use shared::api::verdict::Verdict;
use shared::api::{Page, PageQuery};
use shared::ids::JobId;
use shared::job::Shown;
use std::sync::Arc;

/// Filter by state.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct StateFilter {
    /// States, separated by commas. If absent, all states.
    #[param(
        example = "running,uploading",
        pattern = "^(uploading|running|complete|cancelled|expired|stopped)?(,(uploading|running|complete|cancelled|expired|stopped)?)*$"
    )]
    state: Option<String>,
}

/// Filter by text or project.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct SearchFilter {
    /// Only jobs with this text in their title or program, or whose id or submitter's key begins
    /// with these 6 or more hex digits; at most 200 characters.
    #[param(max_length = 200)]
    search: Option<String>,
    /// Only the jobs of this project, with their reruns. It cannot be combined with `search`.
    #[param(max_length = 40, pattern = "^[a-z0-9]+(-[a-z0-9]+)*$")]
    project: Option<String>,
}

/// The caller's jobs, newest first.
///
/// With a token: the jobs of all submitters.
#[utoipa::path(get, path = "/api/v1/jobs", tag = "jobs", params(PageQuery, StateFilter, SearchFilter),
    responses((status = 200, body = Page<JobView>), (status = 401, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Query(query): Query<PageQuery>,
    Query(filter): Query<StateFilter>,
    Query(wanted): Query<SearchFilter>,
) -> Result<Json<Page<JobView>>, ApiError> {
    let owner = match &caller {
        Caller::Key(signer) => Some(signer.key),
        Caller::Token(_) => None,
    };
    let states = filter.states()?;
    let before = cursor::read(&query)?;
    let (search, size) = (wanted.search.unwrap_or_default(), query.size());
    if search.chars().count() > MAX_SEARCH_CHARS {
        let detail = format!("search must have at most {MAX_SEARCH_CHARS} characters");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    let page = if let Some(project) = &wanted.project {
        let invalid = |detail| ApiError::new(ProblemCode::InvalidRequest, detail);
        check_name(project).map_err(invalid)?;
        if !search.is_empty() {
            return Err(invalid("give either search or project".to_owned()));
        }
        let found = api
            .store
            .project_jobs_page(project, owner, &states, before, size);
        found.await?
    } else if search.is_empty() {
        api.store.jobs_page(owner, &states, before, size).await?
    } else {
        let found = api.store.jobs_found(&search, owner, &states, before, size);
        found.await?
    };
    if !page.items.is_empty() {
        caller.read_once(&api)?;
    }
    Ok(Json(Page {
        items: views(&api, page.items).await?,
        next_page_token: page.next.as_ref().map_or_default(cursor::write),
    }))
}

impl StateFilter {
    pub(super) fn states(&self) -> Result<Vec<JobState>, ApiError> {
        let text = self.state.as_deref().unwrap_or_default();
        let words = text.split(',').filter(|word| !word.is_empty());
        let states: Result<Vec<JobState>, String> = words.map(str::parse).collect();
        states.map_err(|reason| ApiError::new(ProblemCode::InvalidRequest, reason))
    }
}

/// One job.
///
/// For its submitter, holders of its link, and everybody if it shows its result or picture.
#[utoipa::path(get, path = "/api/v1/jobs/{id}", tag = "jobs", params(("id" = JobId, Path)),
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
    let gets_inputs = turn.is_some() && is_shown(&api, &viewer, &record, Sight::Inputs).await?;
    let mut view = view(&api, record).await?;
    view.inputs_shared = gets_inputs;
    if turn.is_some() {
        view.verdict = view.verdict.map(Verdict::without_step);
        view.listing_title = None;
        view.corrects = None;
        view.corrections = shown_corrections(&api, &viewer, &view).await?;
    }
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

/// A correction has its own audience: neither the link nor the listing of its job shows it.
async fn shown_corrections(
    api: &Api,
    viewer: &Viewer,
    view: &JobView,
) -> Result<Vec<JobId>, ApiError> {
    let mut shown = Vec::new();
    for id in &view.corrections {
        if let Some(record) = api.store.job_get(*id).await?
            && is_shown(api, viewer, &record, Sight::Result).await?
        {
            shown.push(*id);
        }
    }
    Ok(shown)
}
