//! Runs the reduce stage in a sandbox.

use super::guest::Runner;
use super::pieces::{Outputs, Piece, read_joined};
use super::stop::Stop;
use shared::guest::exit_codes::SuccessCodes;
use shared::page::submit::{Cause, ErrorCode, PageError};
use shared::submitter::folding::joining::Joining;
use submitter::error::ClientError;
use submitter::reduction::{ReduceError, Reducer};

#[derive(Debug)]
pub(super) struct SandboxReducer {
    pub(super) runner: Runner,
    /// Exit codes that count as answers.
    pub(super) success: SuccessCodes,
    pub(super) stop: Stop,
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
            let input = read_joined(joining, group).await;
            let input = input.map_err(ClientError::from)?;
            let run = self.runner.reduce(input, &self.stop).await;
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
