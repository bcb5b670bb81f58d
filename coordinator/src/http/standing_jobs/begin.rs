//! Puts a standing job on the ledger once its files are there.

use super::super::Api;
use super::super::error::ApiError;
use super::super::ledger_features::require;
use crate::store::{StandingJobRecord, StandingJobStage};
use shared::ids::Digest;
use shared::ledger::feature;

/// Queues it if it has all its files. Returns the blobs that are missing. A standing job
/// that was begun before is not changed.
pub(super) async fn begin(
    api: &Api,
    standing: &StandingJobRecord,
) -> Result<Vec<Digest>, ApiError> {
    if standing.stage != StandingJobStage::Uploading {
        return Ok(Vec::new());
    }
    let missing = api.store.standing_missing(standing.posted.id).await?;
    if !missing.is_empty() {
        return Ok(missing);
    }
    require(api, feature::REUSE).await?;
    api.store
        .standing_begin(&api.lease, standing.posted.id)
        .await?;
    Ok(Vec::new())
}
