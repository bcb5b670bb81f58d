//! `job cancel`: cancels a job, signed by its submitter or with an admin token.

use super::args::JobArgs;
use super::singles;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use anyhow::Result;
use platform::clock::Clock;
use shared::api::jobs::{CancelJob, JobState, JobView};
use shared::api::problem::ProblemCode;
use shared::ids::JobId;
use shared::job::{Cancel, SignedJob};
use shared::text::plural::counted_as;
use submitter::connection::ApiClient;
use submitter::error::ClientError;
use submitter_core::raising::is_automatic;

impl JobArgs {
    pub(super) async fn cancel(&self, console: &Console) -> Result<()> {
        let job_id = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_withdraw(console).await?;
        let job = cancel_with_reruns(&session.client, job_id, &self.coordinator).await?;
        session.print.show(&job, || {
            let done = job.tasks.accepted.saturating_add(job.tasks.stored);
            let now = match job.state {
                JobState::Running => "being cancelled",
                ended => ended.as_str(),
            };
            let (id, tasks) = (job.job_id, counted_as(job.task_count, "task is", "tasks are"));
            let whole = job.parent.unwrap_or(id);
            format!(
                "job {id} is {now}; {done} of {tasks} done, read them with: manyhands job results {whole} --partial"
            )
        })
    }
}

/// If the job itself has ended, returns a job that has continued it.
pub(crate) async fn cancel_with_reruns(
    client: &ApiClient,
    id: JobId,
    coordinator: &CoordinatorArgs,
) -> Result<JobView> {
    let (view, cancelled) = match cancel(client, id, coordinator).await {
        Ok(view) => (view.clone(), Ok(view)),
        Err(error) if has_ended(&error) => (client.job(id).await?, Err(error)),
        Err(error) => return Err(error.into()),
    };
    let rerun = cancel_reruns(client, &view, coordinator).await?;
    Ok(cancelled.or_else(|error| rerun.ok_or(error))?)
}

/// Cancels a job's automatic reruns and the jobs for its single calls. Returns the first of them.
pub(super) async fn cancel_reruns(
    client: &ApiClient,
    view: &JobView,
    coordinator: &CoordinatorArgs,
) -> Result<Option<JobView>> {
    let decode = |view: &JobView| SignedJob::decode(client.chain(), &view.job);
    let (signed, mut reruns, mut first) = (decode(view)?, Vec::new(), None);
    let job = signed.job();
    if job.files && view.state == JobState::Complete {
        let nonce = singles::nonce_for(view.job_id, job);
        let open = [JobState::Uploading, JobState::Running];
        reruns = client.jobs(&open).await?;
        reruns.retain(|one| {
            one.submitter_key == job.submitter_key
                && decode(one).is_ok_and(|one| one.job().nonce == nonce)
        });
    }
    for rerun in &view.subsets {
        let rerun = client.job(*rerun).await?;
        if !rerun.state.has_ended() && is_automatic(decode(&rerun)?.job(), job) {
            reruns.push(rerun);
        }
    }
    for rerun in reruns {
        match cancel(client, rerun.job_id, coordinator).await {
            Err(error) if has_ended(&error) => {}
            answer => first = first.or(Some(answer?)),
        }
    }
    Ok(first)
}

pub(super) fn has_ended(error: &ClientError) -> bool {
    error.code() == Some(ProblemCode::JobEnded)
}

pub(super) async fn cancel(
    client: &ApiClient,
    job_id: JobId,
    coordinator: &CoordinatorArgs,
) -> Result<JobView, ClientError> {
    let request = Cancel {
        job_id,
        time_ms: Clock::System.now(),
    };
    // A token means that an admin cancels another user's job, without a signature.
    let key = client.key().filter(|_| !coordinator.has_token_file());
    let cancel = key.map(|key| request.sign(client.chain(), key));
    client.cancel(job_id, &CancelJob { cancel }).await
}
