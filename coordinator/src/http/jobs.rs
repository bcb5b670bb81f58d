//! Job routes (`jobs` and below). [`own_job`] and [`seen_job`] alone decide who may see what of a
//! job.

pub(super) mod audience;
pub(super) mod check;
pub(super) mod control;
mod correction;
pub(super) mod doubts;
pub(super) mod events;
pub(super) mod failures;
pub(super) mod feed;
pub(super) mod files;
pub(super) mod manifest_check;
pub(super) mod page_cache;
pub(super) mod picture;
pub(super) mod program_notes;
pub(super) mod progress;
pub(super) mod proof;
pub(super) mod public;
pub(super) mod recording;
pub(super) mod results;
pub(super) mod reusable;
pub(super) mod shared_inputs;
pub(super) mod sharing;
pub(super) mod show;
pub(super) mod submit;
mod subset;
pub(super) mod tasks;
mod view;
pub(super) mod warnings;

use super::auth::{Caller, Viewer, no_credentials};
use super::shares::{Network, Share};
use super::{Api, ApiError};
use crate::store::JobRecord;
use audience::is_shown;
use shared::ids::JobId;
use shared::job::{Job, read_job};

/// The job, if the caller may see it. Uses up the nonce of a signed read.
///
/// Fails with `NotFound` both if the job does not exist and if it belongs to someone else.
async fn own_job(api: &Api, caller: &Caller, id: JobId) -> Result<JobRecord, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| caller.may_see(record.job.submitter_key));
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    caller.read_once(api)?;
    api.store.ledger_note_reader(&record);
    Ok(record)
}

/// What a viewer wants to see of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Sight {
    /// How far it is, and who helps.
    Progress,
    /// Its outputs, and what proves them. A picture is made of them.
    Result,
    /// The common file and the file list, without which some results cannot be reduced.
    CommonFile,
    /// The contents of its other files. No listing shows them.
    Files,
    /// The inputs of its tasks. Neither a listing nor the job's link shows them.
    Inputs,
}

/// The job, if the viewer may see this of it: the submitter and readers of all jobs may see
/// everything, and holders of its link all but the inputs. Others may see what its listing shows.
///
/// Uses up the nonce of a signed read of the submitter, and of nobody else: anybody can make keys.
/// The error does not tell whether the job exists.
pub(super) async fn seen_job(
    api: &Api,
    viewer: &Viewer,
    id: JobId,
    sight: Sight,
) -> Result<JobRecord, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.ok_or_else(|| withheld(viewer))?;
    check_sight(api, viewer, &record, sight).await?;
    if sight == Sight::Result {
        api.store.ledger_note_reader(&record);
    }
    Ok(record)
}

/// The check of [`seen_job`]. The record may be old: its key and its parent never change.
async fn check_sight(
    api: &Api,
    viewer: &Viewer,
    record: &JobRecord,
    sight: Sight,
) -> Result<(), ApiError> {
    if let Viewer::Caller(caller) = viewer
        && caller.may_see(record.job.submitter_key)
    {
        caller.read_once(api)?;
    } else if !is_shown(api, viewer, record, sight).await? {
        return Err(withheld(viewer));
    }
    Ok(())
}

pub(super) fn withheld(viewer: &Viewer) -> ApiError {
    match viewer {
        Viewer::Anyone => no_credentials(),
        Viewer::Caller(_) | Viewer::Link(_) => ApiError::not_found("job"),
    }
}

/// A turn to read more of a job than its record, to hold while reading. `None` for viewers with the
/// submitter's rights, who need none.
async fn take_turn(
    api: &Api,
    viewer: &Viewer,
    network: Network,
    record: &JobRecord,
) -> Result<Option<Share>, ApiError> {
    if viewer.may_see(record.job.submitter_key) {
        return Ok(None);
    }
    api.shares.turn(network).await.map(Some)
}

/// Decodes the recorded job. Its signature was verified when it was recorded.
pub(super) fn decode(record: &JobRecord) -> Result<Job, ApiError> {
    read_job(&record.job.signed).map_err(ApiError::internal)
}

/// Begins jobs whose inputs are complete. A job that was begun before or has ended is not changed.
pub(super) async fn start_jobs(api: &Api, jobs: &[JobId]) -> Result<(), ApiError> {
    for job in jobs {
        // A job whose deadline has passed ends for good, so one wrong reading of the clock must not
        // decide.
        let now = api.hub.time().now();
        let moved = api.store.job_begin(&api.lease, *job, now);
        if moved.await?.is_some() {
            tell_hub(api, *job).await;
        }
    }
    Ok(())
}

/// Tells the hub of a job that has begun in the store.
async fn tell_hub(api: &Api, job: JobId) {
    if api.hub.job_begun(job).await.is_err() {
        tracing::info!(job.id = %job, "job {job} continues after the restart: the hub has stopped");
    }
}
