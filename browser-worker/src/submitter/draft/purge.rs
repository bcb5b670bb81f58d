//! Removes deleted jobs from the browser's storage: what they were posted with, their unfinished
//! uploads, the differences that were found in them, and the drafts that are copies of them or have
//! their results as input.
//!
//! A job can be deleted while no page is open, so every new worker compares the storage with the
//! server's list of jobs. That also repeats whatever has failed here before.

use super::{posted, released, store, upload};
use crate::database::DatabaseError;
use crate::submitter::api::{Api, connect};
use crate::submitter::{disproofs, key};
use crate::transport::FetchTransport;
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::jobs::JobView;
use shared::ids::JobId;
use std::collections::BTreeSet;

/// Whether the server says that a job was deleted. `false` if it does not answer.
pub(in crate::submitter) async fn is_deleted(api: &Api, job: JobId) -> bool {
    let view = api.job(job).await;
    view.is_ok_and(|view| view.deleted_at_ms.is_some())
}

/// Removes everything of a deleted job.
pub(in crate::submitter) async fn forget_job(job: JobId) -> Result<(), DatabaseError> {
    for id in store::ids().await? {
        if let Some(snapshot) = store::read(id).await?
            && snapshot.jobs().await.contains(&job)
        {
            match snapshot.without(job) {
                Some(rest) => store::write(id, &rest, Some(&snapshot)).await?,
                None => store::remove(id).await?,
            }
        }
    }

    disproofs::forget_deleted(job).await?;
    forget_posted(job).await
}

/// Removes what a job was posted with. The record that names the job goes last, so that it is found
/// again after a failure.
async fn forget_posted(job: JobId) -> Result<(), DatabaseError> {
    // A posted draft leaves its files until its tab opens a form again, and they name no job. An
    // upload that still needs such files has its own record of them.
    for id in store::ids().await? {
        if store::read(id).await?.is_none() {
            store::remove(id).await?;
        }
    }
    released::delete_posted().await?;

    upload::forget(job).await;
    posted::forget(job).await
}

/// Removes those of these jobs that are deleted.
pub(in crate::submitter) async fn forget_deleted(jobs: &[JobView]) -> Result<(), DatabaseError> {
    let deleted = jobs.iter().filter(|job| job.deleted_at_ms.is_some());
    let deleted: BTreeSet<JobId> = deleted.map(|job| job.job_id).collect();
    if deleted.is_empty() {
        return Ok(());
    }

    let stored = &posted_jobs().await? | &jobs_in_use().await?;
    for job in stored.intersection(&deleted) {
        forget_job(*job).await?;
    }
    Ok(())
}

/// Asks the server about all stored jobs, with each key of this browser, and removes the deleted
/// ones. Sends nothing if no job is stored.
///
/// What a job was posted with is also removed if no key lists that job among its newest. Its
/// deletion would go unnoticed, and a copy can be made from what the server has.
pub(in crate::submitter) async fn sweep() -> Result<(), PageError> {
    // These are read before the lists, which would lack a job that another tab posts meanwhile.
    let mut unlisted_posted = posted_jobs().await.map_err(storage_error)?;
    let mut unlisted_in_use = jobs_in_use().await.map_err(storage_error)?;

    for key in key::load_all().await? {
        if unlisted_posted.is_empty() && unlisted_in_use.is_empty() {
            break;
        }
        let api = connect(FetchTransport::new(Some(key))).await?;
        let (jobs, is_truncated) = match api.newest_jobs().await {
            Err(refusal) if key::is_stolen(&refusal) => continue,
            listed => listed?,
        };

        forget_deleted(&jobs).await.map_err(storage_error)?;
        for job in &jobs {
            unlisted_posted.remove(&job.job_id);
            unlisted_in_use.remove(&job.job_id);
        }

        // Drafts and findings are few, and are the user's own work. So only a known deletion
        // removes them.
        for job in &unlisted_in_use {
            if is_truncated && is_deleted(&api, *job).await {
                forget_job(*job).await.map_err(storage_error)?;
            }
        }
    }

    for job in unlisted_posted {
        forget_posted(job).await.map_err(storage_error)?;
    }
    Ok(())
}

async fn posted_jobs() -> Result<BTreeSet<JobId>, DatabaseError> {
    let mut jobs = BTreeSet::from_iter(posted::jobs().await?);
    jobs.extend(upload::jobs().await?);
    Ok(jobs)
}

/// The jobs that drafts or findings refer to.
async fn jobs_in_use() -> Result<BTreeSet<JobId>, DatabaseError> {
    let mut jobs = disproofs::jobs().await?;
    for id in store::ids().await? {
        if let Some(snapshot) = store::read(id).await? {
            jobs.extend(snapshot.jobs().await);
        }
    }
    Ok(jobs)
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn storage_error(error: DatabaseError) -> PageError {
    PageError::new(ErrorCode::Browser, error.to_string())
}
