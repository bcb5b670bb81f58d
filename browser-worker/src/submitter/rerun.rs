//! Runs the failed tasks of the open job again with other limits.

use super::api::Api;
use super::prepare::limit_args;
use shared::page::submit::{LimitsDraft, PageError};
use shared::submitter::job_request;
use shared::submitter::verified_job::VerifiedJob;
use submitter::rerun::{RerunOptions, rerun};

/// Submits a job that runs `tasks` of the job `parent` again.
pub(super) async fn rerun_tasks(
    api: &Api,
    parent: &VerifiedJob,
    tasks: &[u32],
    limits: &LimitsDraft,
) -> Result<(), PageError> {
    let requested = limit_args(limits)?;
    let job = parent.job();
    let options = RerunOptions {
        limits: job_request::limits(job.limits, &requested),
        trust: job.trust,
        policy: job.policy.clone(),
        title: api.job(parent.id()).await?.title,
    };
    rerun(api, parent, tasks, options).await?;
    Ok(())
}
