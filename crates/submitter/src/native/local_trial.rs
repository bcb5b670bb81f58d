//! Trials on this machine, with guest-runner as their sandbox.

use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::submission::SubmissionInput;
use crate::trial::{Run, Sandbox, Trial, TrialInput};
use futures_util::FutureExt as _;
use guest_runner::RunEnd;
use guest_runner::local_run::{GuestFailed, LocalJob};
use shared::guest::argv::Stage;
use shared::job::leaf::Leaf;
use shared::program::manifest::Reduce;
use std::sync::Arc;

/// What errors call a run.
const WHAT: &str = "the trial";

/// Its runs block the thread. Call its methods through [`blocking`].
pub type LocalTrial<'a> = Trial<'a, &'a LocalJob>;

/// Runs a method of a [`LocalTrial`] to its end.
pub fn blocking<T>(method: impl Future<Output = T>) -> T {
    method
        .now_or_never()
        .expect("local runs block instead of waiting")
}

impl<'a> LocalTrial<'a> {
    pub fn of_job(job: &'a LocalJob, input: &'a TrialInput) -> Self {
        Self {
            sandbox: job,
            input,
            args: &job.args,
            fuel_limit: job.limits.fuel,
            has_files: job.files.is_some(),
            has_reduce: job.reduce != Reduce::None,
        }
    }
}

impl Sandbox for &LocalJob {
    type Error = GuestFailed;

    async fn run(
        &self,
        stage: Stage,
        _: u32,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, GuestFailed> {
        run_of(self, self.try_stage(stage, input, fuel))
    }

    async fn run_with_args(
        &self,
        args: Vec<Vec<u8>>,
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, GuestFailed> {
        run_of(self, self.try_with_args(&args, stage, input, fuel))
    }
}

fn run_of(job: &LocalJob, end: RunEnd) -> Result<Run, GuestFailed> {
    match end {
        RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
            ..
        } => Ok(Run {
            is_success: job.success.accept(&outcome),
            outcome,
            output,
            stderr: String::from_utf8_lossy(&stderr_tail).into_owned(),
        }),
        RunEnd::Unable(reason) => Err(GuestFailed::unable(WHAT.to_owned(), reason)),
    }
}

impl From<Run> for GuestFailed {
    fn from(run: Run) -> Self {
        Self::ended(WHAT.to_owned(), &run.outcome, run.stderr.into())
    }
}

impl SubmissionInput {
    /// `None` if there is nothing to try the program on.
    pub async fn for_trial(&self, client: &ApiClient) -> Result<Option<TrialInput>, ClientError> {
        let id = match self {
            Self::Files(files) => {
                let files = Arc::clone(files);
                let reading = tokio::task::spawn_blocking(move || files.for_trial());
                return Ok(reading.await.expect("reading the input does not panic"));
            }
            Self::Range(range) => return Ok(Some(TrialInput::of_range(*range))),
            Self::Source { id, .. } => *id,
        };
        let view = client.source(&id.to_string()).await?;
        let chunks = client.source_chunks(&view.version).await?;
        let (Some(Leaf::Chunk { sha256, len }), Some(split)) = (chunks.first(), self.split())
        else {
            return Ok(None);
        };
        let first = client.source_blob(id, *sha256, *len).await?.to_vec();
        let mut input = TrialInput::of_source(split, first, "the source");
        input.has_unread_tasks = chunks.len() > 1;
        Ok(Some(input))
    }
}
