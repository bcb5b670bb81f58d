//! The outputs of a finished job, to publish them as a source.

use super::doubt;
use super::expired::explain_expired;
use super::proof::compare;
use super::result::verified_job;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use anyhow::Result;
use shared::ids::JobId;
use shared::submitter::job_results::incomplete;
use shared::text::plural::counted_as;
use std::sync::Arc;
use submitter::collection::Collection;
use submitter::doubts::Review;
use submitter::source_data::JobOutputs;
use submitter::spool::Spool;

/// Fetches the outputs of a job, verifies them and compares them with the ledger. Fails unless each
/// task has one. Reruns do not count, because the ledger compares only the job itself.
pub(crate) async fn verified_outputs(session: &Session, id: JobId) -> Result<JobOutputs> {
    match fetch(session, id).await {
        Ok(outputs) => Ok(outputs),
        Err(error) => Err(explain_expired(&session.client, id, error).await),
    }
}

async fn fetch(session: &Session, id: JobId) -> Result<JobOutputs> {
    let client = &session.client;
    let view = client.job(id).await?;
    if !view.state.has_ended() {
        let words = format!("job {id} still runs; wait for it with: manyhands job watch {id}");
        return Err(with_exit(Exit::Failed, words));
    }
    let job = Arc::new(verified_job(client, &view).await?);
    if job.job().files {
        let words = format!(
            "the outputs of a job with files cannot be published; publish its result instead: manyhands job results {id} --output FILE"
        );
        return Err(with_exit(Exit::Usage, words));
    }
    let mut collection = Collection::on(Spool::new(&session.scratch)?, job);
    collection.fetch(client).await?;
    if let Some(without) = incomplete(collection.tasks()) {
        let missing = without.missing;
        let tasks = counted_as(without.task_count, "task has", "tasks have");
        let (first, why) = (without.first, without.why);
        let words = format!(
            "the outputs of job {id} cannot be published: {missing} of {tasks} none (task {first} {why})"
        );
        return Err(with_exit(Exit::Failed, words));
    }
    let review = Box::pin(Review::fetch(client, &collection)).await?;
    doubt::refuse_void(&review)?;
    let anyway =
        "To publish the result anyway, write it to a file with `job results --accept-doubt`.";
    doubt::refuse_lies(id, &review, anyway)?;
    doubt::warn(id, &review, &session.console);
    compare(session, &mut collection, None, "").await?;
    Ok(JobOutputs::of(&mut collection)?)
}
