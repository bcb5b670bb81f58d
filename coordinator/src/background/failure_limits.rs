//! Stops jobs in which as many tasks have failed as their submitter allows (`max_failures`).

use super::stopping::stop_job;
use super::{Context, job_ends};
use crate::store::FailureLimit;
use server::problem::ApiError;
use shared::api::jobs::JobReason;
use std::time::Duration;

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Never returns.
pub(super) async fn watch(cx: &Context<'_>) {
    loop {
        if let Err(error) = apply_due(cx).await {
            tracing::debug!(?error, "the limits on failures cannot be checked");
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

async fn apply_due(cx: &Context<'_>) -> Result<(), ApiError> {
    for FailureLimit { job, max_failures } in cx.store.failure_limits_due().await? {
        let Some(record) = cx.store.job_get(job).await? else {
            continue;
        };
        if record.ended_at_ms.is_some() {
            // A repair may open the job again, and must not be stopped.
            cx.store.failure_limit_delete(job).await?;
            continue;
        }
        let program = cx.store.job_program(&record).await?;
        let answers = cx.store.job_answers(&record, program.as_ref()).await?;
        let has_tasks_left = record.counts().waiting > 0;
        if has_tasks_left && record.failed.saturating_sub(answers) >= max_failures {
            stop_job(cx, job, Some(JobReason::TooManyFailures)).await?;
            job_ends::tell_nodes(cx).await;
        }
    }
    Ok(())
}
