//! Lists jobs (`GET jobs`): a key's own, or all of them with a token.

use super::super::auth::{Caller, Reader};
use super::super::extract::Query;
use super::super::{Api, ApiError, cursor};
use super::view::views;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::{Page, PageQuery};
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

/// The caller's jobs, newest first.
///
/// With a token: the jobs of all submitters.
#[utoipa::path(get, path = "/api/v1/jobs", tag = "jobs", params(PageQuery, StateFilter),
    security(("signature" = []), ("token" = ["jobs:read"])),
    responses((status = 200, body = Page<JobView>), (status = 401, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Query(query): Query<PageQuery>,
    Query(filter): Query<StateFilter>,
) -> Result<Json<Page<JobView>>, ApiError> {
    let owner = match &caller {
        Caller::Key(signer) => Some(signer.key),
        Caller::Token(_) => None,
    };
    let states = filter.states()?;
    let before = cursor::read(&query)?;
    let page = api.store.jobs_page(owner, &states, before, query.size());
    let page = page.await?;
    if !page.items.is_empty() {
        caller.read_once(&api)?;
    }
    Ok(Json(Page {
        items: views(&api, page.items).await?,
        next_page_token: page.next.as_ref().map(cursor::write).unwrap_or_default(),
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
