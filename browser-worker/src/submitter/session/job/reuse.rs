//! Requests about the inputs of the open job.

use super::JobPage;
use crate::submitter::api::Api;
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::draft::{Kind, purge};
use crate::submitter::duplicate::copy_of;
use crate::submitter::follow::OpenJob;
use crate::submitter::guest::Runner;
use crate::submitter::result_error::ResultError;
use page_protocol::requests::job::{DuplicateJob, InputAccess, RunTask};
use page_protocol::submit::{ErrorCode, InputList, PageError, TaskRun};
use shared::api::public::ShareInputs;
use shared::guest::files::TaskOutput;
use shared::job::Limits;
use shared::vote::outcome::{Outcome, Status};
use std::rc::Rc;

/// How much of what a task has printed the page gets, bytes.
const PRINTED_BYTES: usize = 1 << 10;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<JobPage>) {
    router.on(page, JobPage::input_access);
    router.on_call(page, JobPage::duplicate);
    router.on_call(page, JobPage::run_task);
}

impl JobPage {
    async fn input_access(&self, request: InputAccess) -> Answer<InputAccess> {
        let id = self.open_job()?.id;
        let api = self.account.api().await?;
        let list = match api.input_list(id).await {
            // A link outlives the data.
            Err(_) if api.job(id).await?.outputs_expired => InputList::default(),
            list => list?,
        };
        let shared = match request {
            InputAccess::Get => api.shared_inputs(id).await?,
            InputAccess::Set { readers, days } => {
                let change = ShareInputs {
                    readers,
                    expires_in_days: days,
                };
                api.share_inputs(id, &change).await?
            }
        };
        Ok((list, shared))
    }

    async fn duplicate(&self, _: DuplicateJob, call: Call<DuplicateJob>) -> Answer<DuplicateJob> {
        let open = self.open_job()?;
        let api = self.reader(&open).await?;
        let view = api.job(open.id).await;
        // The page then finds out why, and drops the job.
        if !view.as_ref().is_ok_and(|view| view.deleted_at_ms.is_none()) {
            open.changed(None);
        }
        let view = view?;
        if view.deleted_at_ms.is_some() {
            return Err(PageError::new(ErrorCode::Deleted, ""));
        }

        let mut copy = copy_of(&api, open.id, call.stop()).await?;
        // Only the owner is told of a deletion. Other readers keep their copies.
        let is_own = api.submitter_key() == Some(view.submitter_key);
        copy.draft.copy_of = is_own.then_some(view.parent.unwrap_or(open.id));
        // A later stage keeps its input when the earlier job is deleted, and so does its copy.
        if let Some(earlier) = copy.input_job().await
            && purge::is_deleted(&api, earlier).await
        {
            copy.files.set(Kind::InputOrigin, Vec::new());
        }

        // If the user has left, the copy would replace what they type in the form meanwhile.
        call.stop().check()?;
        self.tab.begin_copy(copy).await;
        Ok(())
    }

    /// Everything that the run reads is checked against the hashes of the signed job.
    async fn run_task(&self, RunTask(task): RunTask, call: Call<RunTask>) -> Answer<RunTask> {
        let open = &self.open_job()?;
        let stop = call.stop();
        let (verified, _) = open
            .verified()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the job is not verified yet"))?;
        let api = self.reader(open).await?;
        let job = verified.job();
        let rerun = rerun_result(&api, open, task)
            .await
            .map_err(ResultError::into_error)?;
        let limits = rerun.map_or(job.limits, |(limits, _)| limits);
        let input = api.task_input(&verified, task).await?;
        let runner = Runner::of_posted(&api, &verified, stop).await?;
        let run = runner.run_task(job, task, &input, &limits, stop).await?;
        // Read before the appeal, after which the certificate may be gone.
        let voted = match rerun {
            Some((_, outcome)) => Ok(Some(outcome)),
            None => api.voted_outcome(&verified, task).await,
        };
        open.add_run(task, limits, run.outcome);
        open.notifier.notify();
        let output = run.output.to_vec();
        let printed = match TaskOutput::decode(&output) {
            Ok(unpacked) if job.files => unpacked.stdout,
            _ => output.as_slice(),
        };
        let printed = printed.get(..PRINTED_BYTES).unwrap_or(printed).to_vec();
        Ok(TaskRun {
            task,
            here: run.outcome,
            voted: voted.map_err(|error| ResultError::from(error).into_error())?,
            printed,
        })
    }
}

/// The limits and the outcome of the newest rerun that has an output for the task.
async fn rerun_result(
    api: &Api,
    open: &OpenJob,
    task: u32,
) -> Result<Option<(Limits, Outcome)>, ResultError> {
    let reruns = open.reruns.borrow().clone();
    for rerun in reruns.iter().rev() {
        if let Some((_, own)) = rerun
            .parent_tasks()
            .iter()
            .zip(0..)
            .find(|(of, _)| **of == task)
            && let Some(outcome) = api.voted_outcome(rerun, own).await?
            && matches!(outcome.status, Status::Ok | Status::Exit)
        {
            return Ok(Some((rerun.job().limits, outcome)));
        }
    }
    Ok(None)
}
