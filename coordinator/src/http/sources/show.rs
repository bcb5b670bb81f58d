//! Shows sources: all of them with a search (`GET sources`), the versions and jobs of one (`GET
//! sources/{name}/versions` and `jobs`), and one version (`GET sources/{source}`) with the job that
//! made it, its copies, and who has signed the same data. The titles of jobs are for their
//! submitters.

use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor, verdict};
use super::behind::{Steps, doubts};
use super::reading::{by_name, unknown, which};
use super::{version_view, view};
use crate::store::CopyRecord;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::{
    CopyDifference, CopyView, SignedVersion, SourceJob, SourceView, VersionView,
};
use shared::api::{Page, PageQuery};
use shared::ids::SubmitterKey;
use shared::program::is_program_name;
use std::str::FromStr;
use std::sync::Arc;

/// Longest text to search for, characters. SQLite refuses very long ones.
const MAX_SEARCH_CHARS: usize = 200;

/// Filter of the list.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct SourcesQuery {
    /// Only sources with this text in their name, title or description; at most 200 characters.
    #[param(max_length = 200)]
    search: Option<String>,
    /// Only sources of this key.
    owner: Option<SubmitterKey>,
}

/// Shared data by name, with the newest version of each source.
///
/// Sources that were taken down are left out.
#[utoipa::path(get, path = "/api/v1/sources", tag = "sources", params(PageQuery, SourcesQuery),
    responses((status = 200, body = Page<SourceView>)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    network: Network,
    Query(query): Query<PageQuery>,
    Query(filter): Query<SourcesQuery>,
) -> Result<Json<Page<SourceView>>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let search = filter.search.unwrap_or_default();
    if search.chars().count() > MAX_SEARCH_CHARS {
        let detail = format!("search must have at most {MAX_SEARCH_CHARS} characters");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    let after = cursor::read::<SourceCursor>(&query)?;
    let after = after.map(|SourceCursor(name)| name);
    let page = api
        .store
        .sources_page(&search, filter.owner, after, query.size());
    let page = page.await?;
    let mut verdicts = Vec::new();
    for record in &page.items {
        verdicts.push(Box::pin(verdict::of_version(&api, &record.source)).await?);
    }
    let mut page = cursor::page(page, view);
    for (view, verdict) in page.items.iter_mut().zip(verdicts) {
        view.verdict = verdict;
    }
    Ok(Json(page))
}

/// Decoded page token: the name of a source.
struct SourceCursor(String);

impl FromStr for SourceCursor {
    type Err = ();

    fn from_str(name: &str) -> Result<Self, ()> {
        if is_program_name(name) {
            Ok(Self(name.to_owned()))
        } else {
            Err(())
        }
    }
}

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

/// The jobs over any version of a source, newest first.
#[utoipa::path(get, path = "/api/v1/sources/{name}/jobs", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"), PageQuery),
    responses((status = 200, body = Page<SourceJob>), (status = 404, body = Problem)))]
pub(in super::super) async fn jobs(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<SourceJob>>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    by_name(&api, &name).await?;
    let before = cursor::read(&query)?;
    let page = api.store.source_jobs(&name, before, query.size()).await?;
    Ok(Json(cursor::page(page, |record| record.job)))
}

/// Maximum number of copies and of other owners' versions in the answer.
const MAX_LISTED: u32 = 100;

/// One version of a source. `NAME` alone means the newest one.
#[utoipa::path(get, path = "/api/v1/sources/{source}", tag = "sources",
    params(("source" = String, Path, description = "NAME, NAME@VERSION or a source_id", example = "logs",
        pattern = "^[a-z][a-z0-9-]{1,39}(@[0-9]{1,19})?$|^([0-9a-f]{2}){32}$")),
    responses((status = 200, body = SourceView), (status = 404, body = Problem)))]
pub(in super::super) async fn one(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(source): Path<String>,
) -> Result<Json<SourceView>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let record = api.store.source_get(which(&source)?).await?;
    let record = record.ok_or_else(unknown)?;
    let name = &record.source.name;
    let copies = api.store.source_copies(name, MAX_LISTED).await?;
    let mut signed_by = Vec::new();
    // Versions without data are all equal, which says nothing.
    if !record.source.takes_down() {
        signed_by = api.store.source_signers(&record, MAX_LISTED).await?;
    }
    let signed_by = signed_by.into_iter();
    let made_with = match record.source.made_by {
        Some(job) => api.store.job_get(job).await?,
        None => None,
    };
    let writer = api
        .store
        .standing_writing(name, record.owner_key, None)
        .await?;
    let writer = writer.filter(|writer| writer.end.is_none());
    let mut behind = Steps::default().behind(&api, &record).await?;
    let doubts = Box::pin(doubts(&api, &record.source, &mut behind)).await?;
    Ok(Json(SourceView {
        doubts,
        verdict: Box::pin(verdict::of_version(&api, &record.source)).await?,
        behind: Some(behind),
        written_by: writer.map(|writer| writer.posted.id),
        copies: copies.into_iter().map(copy_view).collect(),
        made_with: made_with.map(|job| job.job.signed),
        signed_by: signed_by.map(|source| SignedVersion { source }).collect(),
        ..view(record)
    }))
}

/// Since when a copy differs is known before the chunks are compared. Until then the difference
/// names none.
fn copy_view(CopyRecord { view, since_ms }: CopyRecord) -> CopyView {
    let unknown = since_ms.map(|since_ms| CopyDifference {
        since_ms,
        chunks: Vec::new(),
        chunks_total: 0,
        other_chunks: 0,
    });
    CopyView {
        difference: view.difference.or(unknown),
        ..view
    }
}
