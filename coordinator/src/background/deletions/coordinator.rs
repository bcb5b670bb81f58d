//! The coordinator's part of a deletion. Its row in the database records how far it is:
//!
//! 1. Asked: jobs, standing jobs, questions and sources that use the data are stopped, and the
//!    deletion waits until they have ended.
//! 2. Purged (`log_size` is set): the coordinator's copy is deleted, and the storage nodes may
//!    follow.
//! 3. Finished (`is_erased` is set): it is recorded whether the database's files were rewritten.
//!
//! After a failure or a restart, the current step is repeated. The other deletions continue
//! meanwhile.

use super::{SHARE, TakeDown};
use crate::background::Context;
use crate::background::stopping::{stop_job, stop_standing_jobs};
use crate::store::{
    DELETED_ON_REQUEST, DeletionRecord, DeletionScope, NewStandingJob, WhichSource,
};
use server::problem::ApiError;
use shared::api::deletions::Target;
use shared::api::jobs::JobReason;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// Pause while a deletion waits for the ledger, and after a failure.
const WAIT: Duration = Duration::from_millis(250);
const RETRY: Duration = Duration::from_secs(5);

/// Never returns.
pub(super) async fn work(cx: &Context<'_>, sources: &impl TakeDown) {
    loop {
        let (trouble, pause) = match pass(cx, sources).await {
            Ok(true) => (None, None),
            Ok(false) if cx.hub.is_quorum_missing() => {
                let words = "too few storage nodes work to record the end of what uses the data";
                (Some(words.to_owned()), Some(RETRY))
            }
            Ok(false) => (None, Some(WAIT)),
            Err(ApiError::Refused(refusal)) => (Some(refusal.detail), Some(RETRY)),
            Err(ApiError::Internal(error)) => {
                tracing::error!(%error, "data cannot be deleted yet; trying again");
                (
                    Some("it has failed; its log says why".to_owned()),
                    Some(RETRY),
                )
            }
        };
        cx.deleting.set_trouble(None, trouble);
        match pause {
            Some(pause) => sleep(pause).await,
            None => cx.deleting.asked.notified().await,
        }
    }
}

/// Takes every deletion as far as it can go now. Returns whether all are finished.
async fn pass(cx: &Context<'_>, sources: &impl TakeDown) -> Result<bool, ApiError> {
    let unfinished = cx.store.deletions_unfinished().await?;
    let (mut purged, mut failure) = (Vec::new(), None);
    for deletion in &unfinished {
        if let Some(ballast) = cx.ballast {
            ballast.release();
        }
        match purge(cx, sources, deletion).await {
            Ok(true) => purged.push(deletion.num),
            Ok(false) => {}
            // The others need not wait for this one.
            Err(error) => failure = Some(error),
        }
    }
    if !purged.is_empty() {
        cx.deleting.purged.send_replace(());
        let began = Instant::now();
        let is_erased = cx.store.erase_deleted().await?;
        for num in &purged {
            cx.store.deletion_erased(*num, is_erased).await?;
        }
        cx.deleting.set_trouble(None, None);
        sleep(began.elapsed() * (SHARE - 1)).await;
    }
    failure.map_or(Ok(purged.len() == unfinished.len()), Err)
}

/// Returns `false` while something that uses the data has not ended.
async fn purge(
    cx: &Context<'_>,
    sources: &impl TakeDown,
    deletion: &DeletionRecord,
) -> Result<bool, ApiError> {
    if deletion.log_size.is_some() {
        return Ok(true);
    }
    let (store, num) = (cx.store, deletion.num);
    let scope = store.deletion_scope(&deletion.target).await?;
    if !stop_users(cx, sources, &deletion.target, &scope).await? {
        return Ok(false);
    }
    cx.hub.interrupt_repairs().await?;
    store.wait_for_outputs().await;
    for job in &scope.jobs {
        store.purge_job(num, *job, cx.clock.now()).await?;
    }
    for name in &scope.sources {
        if !store.purge_source(num, name).await? {
            return Ok(false);
        }
    }
    if let Target::Key(key) = deletion.target {
        store.purge_key(num, key).await?;
    }
    store.purge_blobs(deletion).await?;
    cx.accounts.expire(deletion.owner);
    Ok(true)
}

/// Returns whether all that uses the data had ended before this call.
async fn stop_users(
    cx: &Context<'_>,
    sources: &impl TakeDown,
    target: &Target,
    scope: &DeletionScope,
) -> Result<bool, ApiError> {
    let is_meant = |standing: &NewStandingJob| {
        let mut names = standing.publishes.iter().chain([&standing.reads]);
        *target == Target::Key(standing.submitter_key)
            || names.any(|name| scope.sources.contains(name))
    };
    let mut have_ended = stop_standing_jobs(cx, is_meant).await?.1 == 0;
    if let Target::Key(key) = target {
        let now = cx.clock.now();
        cx.store
            .questions_stop(cx.lease, *key, DELETED_ON_REQUEST, now)
            .await?;
    }
    let mut open = Vec::new();
    for jobs in scope.jobs.chunks(1000) {
        let records = cx.store.jobs_by_id(jobs).await?.into_values();
        open.extend(
            records
                .filter(|job| !job.stage.state().has_ended())
                .map(|job| job.job.id),
        );
    }
    for name in &scope.sources {
        open.extend(cx.store.open_jobs_over(name).await?);
        let newest = cx.store.source_find(WhichSource::Newest(name)).await?;
        if let Some(newest) = newest.filter(|newest| !newest.source.takes_down()) {
            have_ended = false;
            match sources.take_down(newest, DELETED_ON_REQUEST).await {
                // A version is on its way to the ledger, maybe this one.
                Ok(()) | Err(ApiError::Refused(_)) => {}
                Err(error) => return Err(error),
            }
        }
    }
    for job in &open {
        stop_job(cx, *job, Some(JobReason::Deleted)).await?;
    }
    Ok(have_ended && open.is_empty())
}
