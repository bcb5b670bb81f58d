//! Checks a job that runs tasks of an earlier one with a corrected program. The link is not on the
//! ledger, so readers check it again. They also compare the inputs, which the server does not.

use super::super::{Api, ApiError};
use super::decode;
use shared::api::jobs::CorrectedTasks;
use shared::api::problem::ProblemCode;
use shared::job::Job;
use shared::job::correction::{self, MAX_CORRECTIONS};
use shared::job::leaf::decode_subset_list;
use shared::job::subset::check_order;

pub(super) async fn check_correction(
    api: &Api,
    job: &Job,
    corrected: &CorrectedTasks,
) -> Result<(), ApiError> {
    let id = corrected.job_id;
    let invalid = |why: &str| {
        let detail = format!("job {id} cannot be corrected: {why}");
        ApiError::field(ProblemCode::JobInvalid, "/corrects", detail)
    };
    let record = api.store.job_get(id).await?;
    // The error is the same for another submitter's job and for one that does not exist.
    let record = record.filter(|record| record.job.submitter_key == job.submitter_key);
    let record = record.ok_or_else(|| invalid("this key has no such job"))?;
    correction::check(job, &decode(&record)?).map_err(|error| invalid(&error.to_string()))?;
    if record.blobs_deleted {
        return Err(invalid("its inputs and outputs were deleted"));
    }
    let links = api.store.job_links(&[id]).await?.remove(&id);
    let links = links.unwrap_or_default();
    if let Some(first) = links.corrects {
        let why = format!("it is a correction of job {first}; correct that job instead");
        return Err(invalid(&why));
    }
    if links.corrections.len() >= MAX_CORRECTIONS {
        return Err(invalid(&format!("it has {MAX_CORRECTIONS} corrections")));
    }
    let tasks = decode_subset_list(&corrected.tasks).unwrap_or_default();
    let is_valid = tasks.len() as u64 == u64::from(job.task_count)
        && check_order(&tasks).is_ok()
        && tasks
            .last()
            .is_some_and(|last| *last < record.job.task_count);
    if !is_valid {
        return Err(invalid(
            "tasks must name one of its tasks for each task of the correction, in ascending order",
        ));
    }
    Ok(())
}
