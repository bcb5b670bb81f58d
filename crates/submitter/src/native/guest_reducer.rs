//! Runs the reduce stage natively, on all cores.

use crate::collection::Collection;
use crate::reduction::{ReduceError, Reducer, Reduction};
use crate::spool::{Piece, Spool};
use futures_util::{StreamExt as _, TryStreamExt as _};
use guest_runner::{CompiledProgram, Engine, GuestError, RunEnd, RunSpec};
use shared::guest::argv::{Stage, argv};
use shared::guest::exit_codes::SuccessCodes;
use shared::guest::files::JobFiles;
use shared::guest::wasi::Stdin;
use shared::job::Job;
use shared::volunteer::protocol::UnableReason;
use std::sync::{Arc, OnceLock};
use submitter_core::folding::joining::Joining;

/// A collection whose outputs are in a temporary file.
pub type SpooledCollection = Collection<Spool>;
/// Reduces the outputs of a [`SpooledCollection`].
pub type SpooledReduction = Reduction<Piece, GuestReducer>;

/// Runs the reduce stage of one job.
#[derive(Debug)]
pub struct GuestReducer(Arc<ReduceStage>);

#[derive(Debug)]
struct ReduceStage {
    engine: Engine,
    program: CompiledProgram,
    job: Job,
    common: Option<Arc<[u8]>>,
    files: OnceLock<JobFiles>,
    success: SuccessCodes,
    /// Stderr of the first successful run that wrote any.
    warning: OnceLock<String>,
}

impl GuestReducer {
    /// Prepares the reduce stage of `job`. The caller must have checked the hashes of the module
    /// and the common file.
    pub fn new(
        job: Job,
        module: &[u8],
        common: Option<Arc<[u8]>>,
        success: SuccessCodes,
        engine: Engine,
    ) -> Result<Self, GuestError> {
        let program = engine.compile(module)?;
        Ok(Self(Arc::new(ReduceStage {
            engine,
            program,
            job,
            common,
            files: OnceLock::new(),
            success,
            warning: OnceLock::new(),
        })))
    }

    /// Gives the stage the files of a job with files, before it runs. A second call is ignored.
    pub fn set_files(&self, files: JobFiles) {
        self.0.files.get_or_init(|| files);
    }

    /// What a successful reduce stage wrote to stderr.
    pub fn warning(&self) -> Option<&str> {
        Some(self.0.warning.get()?)
    }

    /// What the engine warns of, once.
    pub fn engine_warning(&self) -> Option<String> {
        self.0.engine.take_warning()
    }
}

impl Reducer<Spool> for GuestReducer {
    fn parallel(&self) -> usize {
        std::thread::available_parallelism().map_or(1, usize::from)
    }

    async fn reduce(
        &self,
        spool: &mut Spool,
        joining: Joining,
        groups: &[Vec<Piece>],
    ) -> Result<Vec<Piece>, ReduceError> {
        let inputs = groups.iter().map(|group| spool.read(joining, group));
        let inputs = inputs.collect::<Result<Vec<_>, _>>()?;
        let outputs: Vec<Vec<u8>> = futures_util::stream::iter(inputs)
            .map(|input| {
                let stage = Arc::clone(&self.0);
                async move {
                    let run = tokio::task::spawn_blocking(move || stage.run(input.into()));
                    run.await.expect("a guest cannot make its runner panic")
                }
            })
            .buffered(self.parallel())
            .try_collect()
            .await?;
        let reduced = outputs.iter().map(|output| spool.append(output));
        Ok(reduced.collect::<Result<_, _>>()?)
    }
}

impl ReduceStage {
    /// Reduces joined outputs. Blocks this thread.
    fn run(&self, input: Stdin) -> Result<Vec<u8>, ReduceError> {
        let argv = argv(self.job.argv_mode, Stage::Reduce, &self.job.args);
        let mut spec = RunSpec::reduce(argv, input, self.job.seed);
        spec.common.clone_from(&self.common);
        spec.files = self.files.get().cloned();
        match self.engine.run(&self.program, spec) {
            RunEnd::Finished {
                outcome,
                output,
                stderr_tail,
                ..
            } if self.success.accept(&outcome) => {
                let stderr = String::from_utf8_lossy(&stderr_tail);
                if !stderr.trim().is_empty() {
                    self.warning.get_or_init(|| stderr.into_owned());
                }
                Ok(output)
            }
            RunEnd::Finished {
                outcome,
                stderr_tail,
                ..
            } => {
                let stderr = String::from_utf8_lossy(&stderr_tail);
                Err(ReduceError::ended(outcome.words(), &stderr))
            }
            RunEnd::Unable(UnableReason::Fetch) => {
                let how = "needs files of the job that the server does not give you; its submitter can send you a link with: manyhands job share";
                Err(ReduceError::ended(how.to_owned(), ""))
            }
            RunEnd::Unable(reason) => {
                let how = format!("could not be run ({reason:?})");
                Err(ReduceError::ended(how, ""))
            }
        }
    }
}

#[cfg(test)]
mod tests;
