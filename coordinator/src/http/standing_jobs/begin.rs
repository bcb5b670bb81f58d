//! Puts a standing job on the ledger once its common file is there.

use super::super::Api;
use super::super::error::ApiError;
use super::super::ledger_features::require;
use crate::store::{StandingJobRecord, StandingJobStage};
use shared::ids::Digest;
use shared::ledger::feature;
use shared::standing_job::SignedStandingJob;

/// Queues it if it has its common file. Returns that file if it is missing. A standing job
/// that was begun before is not changed.
pub(super) async fn begin(
    api: &Api,
    standing: &StandingJobRecord,
) -> Result<Option<Digest>, ApiError> {
    if standing.stage != StandingJobStage::Uploading {
        return Ok(None);
    }
    let signed = SignedStandingJob::read(&standing.posted.signed).map_err(ApiError::internal)?;
    let (key, common) = (
        signed.standing_job().submitter_key(),
        signed.standing_job().job.common_sha256,
    );
    if !common.is_none() && !api.store.blob_is_owned(key, common).await? {
        return Ok(Some(common));
    }
    require(api, feature::REUSE).await?;
    api.store
        .standing_begin(&api.lease, standing.posted.id)
        .await?;
    Ok(None)
}
