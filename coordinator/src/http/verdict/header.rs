//! The header with the verdict, for answers that contain results.

use super::super::{Api, ApiError};
use super::{of_job, of_version};
use crate::store::{JobRecord, VersionRecord};
use axum::response::AppendHeaders;
use shared::api::verdict::{Level, VERDICT_HEADER, Verdict};
use shared::ids::Digest;

/// Adds the header, if there is a verdict.
pub(in super::super) type VerdictHeader = AppendHeaders<Option<(&'static str, &'static str)>>;

/// The caller must have checked that the viewer may see the job's result.
pub(in super::super) async fn for_job(
    api: &Api,
    record: &JobRecord,
) -> Result<VerdictHeader, ApiError> {
    let judging = async { Ok(Some(of_job(api, record, false).await?.verdict)) };
    recent(api, Digest(record.job.id.0), Box::pin(judging)).await
}

pub(in super::super) async fn for_version(
    api: &Api,
    record: &VersionRecord,
) -> Result<VerdictHeader, ApiError> {
    let judging = of_version(api, &record.source);
    recent(api, Digest(record.id.0), Box::pin(judging)).await
}

/// A reader asks for many pages or blobs in a row, so the level may be up to a second old.
async fn recent(
    api: &Api,
    id: Digest,
    judging: impl Future<Output = Result<Option<Verdict>, ApiError>>,
) -> Result<VerdictHeader, ApiError> {
    let mut slot = api.levels.slot(id, 1, api.clock.steady_ms()).await;
    if !slot.is_recent(api.clock.steady_ms()) {
        slot.value = judging.await?.map(|verdict| verdict.level);
        slot.set_made(api.clock.steady_ms());
    }
    let header = |level: Level| (VERDICT_HEADER, level.as_str());
    Ok(AppendHeaders(slot.value.map(header)))
}
