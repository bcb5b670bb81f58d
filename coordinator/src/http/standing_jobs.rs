//! Standing jobs (`orders`): signed once, and run for each new version of a source while their
//! submitters are away (docs/spec/SOURCES.md section 6).

pub(super) mod admission;
pub(super) mod cancel;
mod check;
mod cycle;
pub(super) mod post;
pub(super) mod show;
pub(super) mod view;

use super::ledger_features::require;
use super::{Api, ApiError};
use crate::store::{StandingJobRecord, StandingJobStage};
use shared::ids::Digest;
use shared::ledger::feature;

/// Queues a standing job for the ledger if it has all its files. Returns the blobs that are
/// missing. A standing job that was begun before is not changed.
async fn begin(api: &Api, standing: &StandingJobRecord) -> Result<Vec<Digest>, ApiError> {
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
