//! Shows one version of a source (`GET sources/{source}`), the job that has made it, copies of the
//! source, and who has signed the same data.

use super::super::extract::Path;
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::behind::Steps;
use super::reading::{unknown, which};
use super::view;
use crate::store::CopyRecord;
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::sources::{CopyDifference, CopyView, SignedVersion, SourceView};
use std::sync::Arc;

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
    let behind = Steps::default().behind(&api, &record).await?;
    Ok(Json(SourceView {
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
