//! Lists sources (`GET sources`), with a search.

use super::super::extract::Query;
use super::super::shares::Network;
use super::super::{Api, ApiError, cursor};
use super::view;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::ProblemCode;
use shared::api::sources::SourceView;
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
    Ok(Json(cursor::page(page, view)))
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
