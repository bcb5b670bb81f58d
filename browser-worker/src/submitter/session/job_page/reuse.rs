//! Requests about the inputs of the open job.

use super::JobPage;
use crate::submitter::api::Api;
use crate::submitter::follow::OpenJob;
use crate::submitter::guest::Runner;
use crate::submitter::posted_files::PostedFiles;
use crate::submitter::result_error::ResultError;
use crate::submitter::stop::Stop;
use futures_util::future::{Either, select};
use shared::api::public::{InputReaders, ShareInputs, SharedInputs};
use shared::guest::argv::Stage;
use shared::guest::files::TaskOutput;
use shared::ids::Digest;
use shared::job::Input;
use shared::job::leaf::{Leaf, range_line};
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::page::submit::{
    ErrorCode, FromSubmitter, InputList, PageError, ReuseAnswer, ReuseRequest, TaskRun,
};
use shared::submitter::verified_job::{Verdict, VerifiedJob};
use shared::vote::outcome::Outcome;
use std::cell::RefCell;
use std::rc::Rc;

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
        let list = api.input_list(open.id).await?;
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
        let input = input_of(&api, &verified, task).await?;
        let runner = runner_of(&api, &verified, stop).await?;
        let randomness = job.randomness(task, Digest::of(&input));
        let run = runner.run_within(Stage::Map, randomness, &input, &job.limits, stop);
        let run = run.await?;
        let output = run.output.to_vec();
        let printed = match TaskOutput::decode(&output) {
            Ok(unpacked) if job.files => unpacked.stdout,
            _ => output.as_slice(),
        };
        let printed = printed.get(..PRINTED_BYTES).unwrap_or(printed).to_vec();
        let voted = voted_outcome(&api, &verified, task).await;
        Ok(TaskRun {
            task,
            here: run.outcome,
            voted: voted.map_err(ResultError::into_error)?,
            printed,
        })
    }
}

async fn input_of(api: &Api, verified: &VerifiedJob, task: u32) -> Result<Vec<u8>, PageError> {
    let input = verified.job().input;
    if let Input::Range(range) = input
        && let Some(Leaf::Range { start, end }) = range.leaf(task)
    {
        return Ok(range_line(start, end).into_bytes());
    }
    let sha256 = verified
        .input_sha256(task)
        .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the task's input is not known"))?;
    let bytes = match input.source() {
        Some(source) => api.source_blob(source, sha256, MAX_CHUNK_LIMIT).await?,
        None => api.blob(verified.id(), sha256, MAX_CHUNK_LIMIT).await?,
    };
    Ok(bytes.to_vec())
}

/// Downloads the program, and the common file or all files.
async fn runner_of(
    api: &Rc<Api>,
    verified: &VerifiedJob,
    stop: &Stop,
) -> Result<Runner, PageError> {
    let (id, job) = (verified.id(), verified.job());
    let module = api.module_of(job.module_sha256).await?;
    let mut runner = Runner::of_job(job, &module, None).await?;
    if job.files {
        let posted = PostedFiles::open(Rc::clone(api), id, job.common_sha256).await?;
        runner.files = Some(posted.all(stop).await?);
    } else if !job.common_sha256.is_none() {
        let common = api.blob(id, job.common_sha256, MAX_CHUNK_LIMIT).await?;
        runner.common = Some(common.to_vec());
    }
    Ok(runner)
}

/// The outcome that a majority has signed for the task, if its certificate is on the ledger.
async fn voted_outcome(
    api: &Api,
    verified: &VerifiedJob,
    task: u32,
) -> Result<Option<Outcome>, ResultError> {
    let page = api.results(verified.id(), task.checked_sub(1), 1).await?;
    let mut results = page.results.iter();
    let Some(result) = results.find(|result| result.task == task && result.index.is_some()) else {
        return Ok(None);
    };
    Ok(match verified.check(result)? {
        Verdict::Accepted(cert) => Some(cert.outcome),
        Verdict::Failed(_) => None,
    })
}
