//! Runs tasks of an earlier job again with other limits, as a subset job.

use crate::client::Client;
use crate::draft::UnsignedOptions;
use crate::transport::Transport;
use crate::upload::{SubmitError, sign_job, submit};
use shared::api::jobs::JobView;
use shared::ids::{JobNonce, UnixMs};
use shared::job::subset;
use shared::job::verified_job::VerifiedJob;
use shared::job::{Job, Limits, Policy, latest_deadline};
use std::sync::Arc;

/// Settings that may differ from those of the parent.
#[derive(Debug, Clone)]
pub struct RerunOptions {
    /// Limits of each task.
    pub limits: Limits,
    /// Volunteers for each task.
    pub trust: u8,
    /// How volunteers are chosen.
    pub policy: Policy,
    /// 0 is the usual time after its start.
    pub deadline_ms: UnixMs,
    pub unsigned: UnsignedOptions,
}

/// The deadline of a job that runs tasks of `parent` again, unless the user chooses one. The jobs of
/// a project get the latest one.
pub const fn default_deadline(parent: &JobView, now: UnixMs) -> UnixMs {
    match parent.project {
        Some(_) => latest_deadline(now),
        None => UnixMs(0),
    }
}

/// Signs, verifies and submits a job that runs `tasks` of `parent` again. Fails with
/// [`SubmitError::InputsGone`] if the coordinator no longer has their inputs.
pub async fn rerun<T: Transport>(
    client: &Client<T>,
    parent: &VerifiedJob,
    tasks: &[u32],
    otherwise: RerunOptions,
) -> Result<Arc<VerifiedJob>, SubmitError> {
    let nonce = JobNonce(client.transport().random_bytes()?);
    let mut job = subset::again(parent.job(), parent.id(), tasks, otherwise.limits, nonce);
    job.submitter_key = client.submitter_key().ok_or(SubmitError::NoKey)?;
    job.trust = otherwise.trust;
    job.policy = otherwise.policy;
    job.deadline_ms = otherwise.deadline_ms;
    post_subset(client, parent, job, tasks, otherwise.unsigned).await
}

/// Like [`rerun`], for a `job` that is already built.
pub async fn post_subset<T: Transport>(
    client: &Client<T>,
    parent: &VerifiedJob,
    job: Job,
    tasks: &[u32],
    options: UnsignedOptions,
) -> Result<Arc<VerifiedJob>, SubmitError> {
    let signed = sign_job(client, job).await?;
    let leaves: Vec<_> = subset::leaves(tasks).collect();
    let request = options.request(&signed, &leaves);
    let verified = parent.subset(signed.id(), &request.job, &request.leaves)?;
    let submitted = submit(client, signed.id(), &request).await?;
    match submitted.missing_total {
        0 => Ok(Arc::new(verified)),
        missing => Err(SubmitError::InputsGone {
            id: signed.id(),
            missing,
        }),
    }
}
