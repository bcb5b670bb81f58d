//! Lists every published program version (`GET programs`).

use super::super::extract::Query;
use super::super::{Api, ApiError, cursor};
use super::view_with;
use axum::Json;
use axum::extract::State;
use shared::api::programs::ProgramView;
use shared::api::{Page, PageQuery};
use std::str::FromStr;
use std::sync::Arc;

/// Published programs, by name and version.
#[utoipa::path(get, path = "/api/v1/programs", tag = "programs", params(PageQuery),
    responses((status = 200, body = Page<ProgramView>)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<ProgramView>>, ApiError> {
    let after = cursor::read::<ProgramCursor>(&query)?;
    let after = after.map(|place| (place.name, place.version));
    let page = api.store.programs_page(after, query.size()).await?;
    let next = page.next.map(|(name, version)| format!("{name}@{version}"));
    let modules = page.items.iter().map(|record| record.prog.module_sha256);
    let speeds = api.hub.speeds(modules.collect()).await?;
    let items = page.items.into_iter().zip(speeds);
    let items = items.map(|(record, speed)| view_with(record, speed));
    Ok(Json(Page {
        items: items.collect(),
        next_page_token: next.as_ref().map(cursor::write).unwrap_or_default(),
    }))
}

/// Decoded page token, `name@version`. A name contains no `@`.
struct ProgramCursor {
    name: String,
    version: String,
}

impl FromStr for ProgramCursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (name, version) = text.split_once('@').ok_or(())?;
        Ok(Self {
            name: name.to_owned(),
            version: version.to_owned(),
        })
    }
}
