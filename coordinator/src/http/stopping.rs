//! Ends jobs and standing jobs on the operator's behalf: for a revoked key, or to delete their data.

use super::Api;
use super::error::ApiError;
use crate::store::{JobEnd, NewStandingJob, StandingJobStage};
use shared::api::jobs::JobReason;
use shared::api::standing_jobs::StandingJobEnd;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::ledger::entry::done::{Done, DoneReason};

/// Ends a job. Returns `false` if it has ended or is ending already.
pub(super) async fn stop_job(
    api: &Api,
    id: JobId,
    reason: Option<JobReason>,
) -> Result<bool, ApiError> {
    let (reason, now) = (reason.map(JobReason::words), api.clock.now());
    let closed = api
        .store
        .job_close(&api.lease, id, &JobEnd::Stopped, reason, now);
    let is_closed = closed.await?.is_some();
    if is_closed {
        api.hub.job_changed(id).await?;
    }
    Ok(is_closed)
}

/// Ends the standing jobs for which `is_meant` holds. Returns how many of them this call has ended,
/// and how many have no end on the ledger yet.
pub(super) async fn stop_standing_jobs(
    api: &Api,
    is_meant: impl Fn(&NewStandingJob) -> bool,
) -> Result<(u32, u32), ApiError> {
    let (mut stopped, mut open) = (0, 0);
    for standing in api.store.standing_jobs_open().await? {
        if !is_meant(&standing.posted) {
            continue;
        }
        open += 1;
        if standing.stage == StandingJobStage::Closing {
            continue;
        }
        let done = Done {
            job_id: JobId(standing.posted.id.0),
            accepted: 0,
            failed: 0,
            reason: DoneReason::Stopped,
            cancel: Vec::new(),
        };
        let (id, done) = (standing.posted.id, done.encode(api.chain));
        let ending = api
            .store
            .standing_end(&api.lease, id, StandingJobEnd::Stopped, Some(&done));
        stopped += u32::from(ending.await?);
    }
    Ok((stopped, open))
}
