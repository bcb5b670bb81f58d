//! Runs the reduce stage in a sandbox.

use super::guest::{Run, Runner};
use super::pieces::{Outputs, Piece, read_joined};
use super::posted_files::PostedFiles;
use super::stop::Stop;
use page_protocol::submit::{Cause, ErrorCode, PageError};
use shared::guest::exit_codes::SuccessCodes;
use std::cell::OnceCell;
use submitter::error::ClientError;
use submitter::reduction::{ReduceError, Reducer};
use submitter_core::folding::joining::Joining;

#[derive(Debug)]
pub(super) struct SandboxReducer {
    pub(super) runner: Runner,
    /// Exit codes that count as answers.
    pub(super) success: SuccessCodes,
    pub(super) stop: Stop,
    /// The job's files, of which `runner` has only the common one.
    pub(super) posted: Option<PostedFiles>,
    /// Replaces `runner` once a run has needed another file.
    pub(super) with_all_files: OnceCell<Runner>,
}

impl SandboxReducer {
    async fn run(&self, joining: Joining, group: &[Piece]) -> Result<Run, PageError> {
        let reduce = async |runner: &Runner| {
            runner
                .reduce(read_joined(joining, group).await?, &self.stop)
                .await
        };
        if let Some(runner) = self.with_all_files.get() {
            return reduce(runner).await;
        }
        match (reduce(&self.runner).await, &self.posted) {
            (Err(error), Some(posted)) if error.code == ErrorCode::InputChanged => {
                let runner = Runner {
                    files: Some(posted.all(&self.stop).await?),
                    ..self.runner.clone()
                };
                reduce(self.with_all_files.get_or_init(|| runner)).await
            }
            (run, _) => run,
        }
    }
}

impl Reducer<Outputs> for SandboxReducer {
    /// Each sandbox may take 1 GiB of memory.
    fn parallel(&self) -> usize {
        1
    }

    async fn reduce(
        &self,
        _outputs: &mut Outputs,
        joining: Joining,
        groups: &[Vec<Piece>],
    ) -> Result<Vec<Piece>, ReduceError> {
        let mut reduced = Vec::with_capacity(groups.len());
        for group in groups {
            let run = self.run(joining, group).await;
            let run = run.map_err(ClientError::from)?;
            if !self.success.accept(&run.outcome) {
                let cause = Cause::Reduce(Box::new(run.outcome));
                let failed = PageError::new(ErrorCode::Guest, run.stderr).caused_by(cause);
                return Err(ClientError::from(failed).into());
            }
            reduced.push(Piece::of_array(&run.output).map_err(ClientError::from)?);
        }
        Ok(reduced)
    }
}
