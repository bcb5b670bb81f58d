//! The outputs of a finished job, to publish them as a source.

use super::expired::explain_expired;
use super::reading::{CheckArgs, OpenJob, Plan};
use super::result::has_files;
use super::verdict;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use anyhow::Result;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::JobId;
use shared::text::plural::counted_as;
use submitter::source_data::JobOutputs;

/// Reads a job to the end. Fails unless the job itself has a sound output for each task, because
/// the storage nodes compare a version with that job's certificates.
pub(crate) async fn outputs_to_publish(
    session: &Session,
    id: JobId,
    checks: &CheckArgs,
) -> Result<JobOutputs> {
    match Box::pin(read(session, id, checks)).await {
        Ok(outputs) => Ok(outputs),
        Err(error) => Err(explain_expired(&session.client, id, error).await),
    }
}

async fn read(session: &Session, id: JobId, checks: &CheckArgs) -> Result<JobOutputs> {
    let view = session.client.job(id).await?;
    // A job runs again while a wrong result is replaced. Its verdict says more then.
    let is_running = !view.state.has_ended();
    let still_runs = || {
        let words = format!("job {id} still runs; wait for it with: manyhands job watch {id}");
        with_exit(Exit::Failed, words)
    };
    if is_running && !view.verdict().is_doubted() {
        return Err(still_runs());
    }
    let instead = format!("publish its result instead: manyhands job results {id} --output FILE");
    if has_files(&session.client, &view) {
        let words = format!("the outputs of a job with files cannot be published; {instead}");
        return Err(with_exit(Exit::Usage, words));
    }
    let plan = Plan {
        success: Some(SuccessCodes::default()),
        ..Plan::new(checks)
    };
    let mut job = OpenJob::online(session, view, plan).await?;
    job.read(session).await?;
    let recomputed = job.check()?;
    if is_running {
        return Err(still_runs());
    }
    let cannot = format!("the outputs of job {id} cannot be published");
    if let Some(without) = job.collection().incomplete() {
        let (missing, first, why) = (without.missing, without.first, without.why);
        let tasks = counted_as(without.task_count, "task has", "tasks have");
        let words = format!("{cannot}: {missing} of {tasks} none (task {first} {why})");
        return Err(with_exit(Exit::Failed, words));
    }
    if let Some((task, had_output)) = job.collection().first_changed_by_rerun() {
        let (exit, why) = if had_output {
            (Exit::VerificationFailed, "has corrected the output")
        } else {
            (Exit::Failed, "has the only output")
        };
        return Err(with_exit(
            exit,
            format!("{cannot}: a rerun {why} of task {task}. Post the job again, or {instead}"),
        ));
    }
    verdict::tell(&job.reader, &session.console);
    recomputed.tell(&session.console);
    Ok(JobOutputs::of(&mut job.outputs()?)?)
}
