//! Runs an [`EntryQuery`] on this machine.

use crate::draft::{EntryQuery, QueryEnd};
use guest_runner::local_run::{GuestFailed, LocalJob};
use guest_runner::{RunEnd, RunSpec};
use shared::guest::wasi::REDUCE_RANDOM_TASK;
use shared::volunteer::MAX_WALL_FACTOR;

/// What errors call the run.
const WHAT: &str = "loading the script";

impl EntryQuery {
    /// Runs with the program, the seed and the files of `job`. Blocks.
    pub fn run_here(self, job: &LocalJob) -> Result<QueryEnd, GuestFailed> {
        let task = RunSpec::task(
            self.argv,
            Vec::new(),
            job.seed,
            REDUCE_RANDOM_TASK,
            &self.limits,
        );
        let spec = RunSpec {
            common: job.common.clone(),
            files: job.files.clone(),
            wall: task.wall.map(|wall| wall * MAX_WALL_FACTOR),
            ..task
        };

        match job.engine.run(&job.program, spec) {
            RunEnd::Finished {
                outcome,
                output,
                stderr_tail,
                ..
            } => Ok(QueryEnd {
                outcome,
                stdout: output,
                stderr: String::from_utf8_lossy(&stderr_tail).into_owned(),
            }),
            RunEnd::Unable(reason) => Err(GuestFailed::unable(WHAT.to_owned(), reason)),
        }
    }
}

impl From<QueryEnd> for GuestFailed {
    fn from(end: QueryEnd) -> Self {
        Self::ended(WHAT.to_owned(), &end.outcome, end.stderr.into())
    }
}
