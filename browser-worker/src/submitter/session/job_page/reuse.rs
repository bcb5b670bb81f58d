//! Requests about the inputs of the open job.

use super::JobPage;
use crate::submitter::api::Api;
use crate::submitter::follow::OpenJob;
use crate::submitter::guest::Runner;
use crate::submitter::result_error::ResultError;
use crate::submitter::stop::Stop;
use futures_util::future::{Either, select};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, InputList, PageError, ReuseAnswer, ReuseRequest, TaskRun,
};
use shared::api::public::{InputReaders, ShareInputs, SharedInputs};
use shared::guest::files::TaskOutput;
use shared::job::Limits;
use shared::vote::outcome::{Outcome, Status};
use std::cell::RefCell;

/// How much of what a task has printed the page gets, bytes.
const PRINTED_BYTES: usize = 1 << 10;

impl JobPage {
    /// `running` holds the stop flag of the run. Errors are part of the answer.
    pub(in crate::submitter) async fn reuse(&self, request: ReuseRequest, running: &RefCell<Stop>) {
        let open = self.open_job().ok();
        let answer = match (request, &open) {
            (ReuseRequest::StopTask, _) => return running.borrow().set(),
            // The page has left the job.
            (_, None) => return,
            (ReuseRequest::RunTask(task), Some(open)) => {
                let stop = Stop::default();
                running.replace(stop.clone()).set();
                let run = Box::pin(self.run_task(open, task, &stop));
                let ended = match select(run, stop.stopped()).await {
                    Either::Left((ended, _)) => ended,
                    Either::Right(_) => Err(PageError::new(ErrorCode::Stopped, "it was stopped")),
                };
                ReuseAnswer::TaskRun(ended)
            }
            (ReuseRequest::ShareInputs { readers, days }, Some(open)) => {
                ReuseAnswer::Sharing(Box::pin(self.share_inputs(open, readers, days)).await)
            }
        };
        if let Some(open) = open {
            open.post(&FromSubmitter::Reuse(Box::new(answer)));
        }
    }

    async fn share_inputs(
        &self,
        open: &OpenJob,
        readers: Option<InputReaders>,
        expires_in_days: Option<u32>,
    ) -> Result<(InputList, SharedInputs), PageError> {
        let api = self.account.api().await?;
        let list = match api.input_list(open.id).await {
            // A link outlives the data.
            Err(_) if api.job(open.id).await?.outputs_expired => InputList::default(),
            list => list?,
        };
        let shared = match readers {
            Some(readers) => {
                let request = ShareInputs {
                    readers,
                    expires_in_days,
                };
                api.share_inputs(open.id, &request).await?
            }
            None => api.shared_inputs(open.id).await?,
        };
        Ok((list, shared))
    }

    /// Everything that the run reads is checked against the hashes of the signed job.
    async fn run_task(&self, open: &OpenJob, task: u32, stop: &Stop) -> Result<TaskRun, PageError> {
        let (verified, _) = open
            .verified()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the job is not verified yet"))?;
        let (api, job) = (self.reader(open).await?, verified.job());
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
