//! Tries a job on the submitter's machine before it is posted: finds mistakes in the user's own
//! function, measures the work, and chooses the size of tasks.
//!
//! The command line and the browser differ only in their [`Sandbox`], and in how they show what a
//! [`Trial`] has found.

mod compiling;
mod function;
mod input;
mod likely_faults;
mod repeated_rows;
mod rounding;
mod sizing;
mod split;
#[cfg(test)]
mod tests;

pub use input::{InputCut, TrialInput};
pub use repeated_rows::RepeatedRows;
pub use sizing::{Sizing, can_measure, is_cut_in_doubt};
pub use split::SplitCheck;

use shared::guest::argv::Stage;
use shared::guest::files::TaskOutput;
use shared::program::compiling::needs_webassembly;
use shared::vote::outcome::{Outcome, Status};
use submitter_core::lost_files::LostByStage;
use submitter_core::reports::FunctionReport;
use submitter_core::sizing::QUICK_FUEL;

/// Translating and loading the most WebAssembly that a task may load takes up to this fuel.
const LOADING_FUEL: u64 = 8_000_000_000;

/// Runs the program of one job, with its arguments, seed and files.
pub trait Sandbox {
    /// Why a run has no outcome. A program that fails has one.
    type Error;

    /// Runs a stage with so much fuel. `map` has the other limits of the job, and draws the random
    /// numbers of this `task`.
    fn run(
        &self,
        stage: Stage,
        task: u32,
        input: Vec<u8>,
        fuel: u64,
    ) -> impl Future<Output = Result<Run, Self::Error>>;

    /// Runs a stage of the first task with other args than the job has.
    fn run_with_args(
        &self,
        args: Vec<Vec<u8>>,
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> impl Future<Output = Result<Run, Self::Error>>;
}

/// A run that has ended.
#[derive(Debug)]
pub struct Run {
    pub outcome: Outcome,
    /// Whether the job accepts this outcome.
    pub is_success: bool,
    /// In a job with files, a sandbox returns the encoded [`TaskOutput`] of `map`. In [`Findings`]
    /// it is only the stdout.
    pub output: Vec<u8>,
    /// End of its stderr. Untrusted text: escape it before printing.
    pub stderr: String,
}

impl Run {
    /// A run that has used up its fuel has not failed: a trial may give it less than a task gets.
    pub fn has_failed(&self) -> bool {
        !self.is_success && self.outcome.status != Status::OutOfFuel
    }
}

/// A job, and the means to try it.
#[derive(Debug)]
pub struct Trial<'a, S> {
    pub sandbox: S,
    pub input: &'a TrialInput,
    pub args: &'a [Vec<u8>],
    /// Fuel that the job gives each task.
    pub fuel_limit: u64,
    pub has_files: bool,
    /// Whether the job has a reduce stage. A sweep has none.
    pub has_reduce: bool,
}

/// The runs of a trial, in their order. A run follows only if those before it have succeeded.
#[derive(Debug)]
pub struct Findings {
    /// The first task, or its beginning.
    pub map: Run,
    /// Whether that was all of the task.
    pub is_whole_task: bool,
    /// Paths of the files that it has written below `out/`.
    pub files: Vec<String>,
    /// The second task, if `reduce` would otherwise get only one result.
    pub second_map: Option<Run>,
    pub reduce: Option<Run>,
    /// Empty unless the program runs the user's own function.
    pub function: FunctionReport,
}

impl Findings {
    /// Whether the first task has written files, and none of its results would be kept.
    pub fn has_only_lost_files(&self, lost: &LostByStage) -> bool {
        // Without a `return`, each call of Python's `map_value` gives `null`.
        let mut lines = self.map.output.split(|byte| *byte == b'\n');
        let has_no_values = lines.all(|line| matches!(line, b"" | b"null"));
        has_no_values && self.files.is_empty() && !lost.map.is_empty()
    }
}

impl<S: Sandbox> Trial<'_, S> {
    /// Runs the first task.
    pub async fn run_first_task(&self) -> Result<Findings, S::Error> {
        self.run_first(self.input.data(), self.fuel_limit).await
    }

    /// Runs `map` on the first line alone, with so much fuel.
    pub async fn run_first_line(&self, fuel: u64) -> Result<Run, S::Error> {
        let mut lines = self.input.data().split_inclusive(|byte| *byte == b'\n');
        let (run, _) = self.map(0, lines.next().unwrap_or_default(), fuel).await?;
        Ok(run)
    }

    /// The fuel for a quick check. It gets a script past loading its WebAssembly.
    fn quick_fuel(&self) -> u64 {
        if needs_webassembly(self.args) {
            QUICK_FUEL + LOADING_FUEL
        } else {
            QUICK_FUEL
        }
    }

    /// Runs the first task on `data`, which may be a part of its own.
    async fn run_first(&self, data: &[u8], fuel: u64) -> Result<Findings, S::Error> {
        let (map, files) = self.map(0, data, fuel).await?;
        Ok(Findings {
            map,
            is_whole_task: data == self.input.data(),
            files,
            second_map: None,
            reduce: None,
            function: FunctionReport::default(),
        })
    }

    /// Runs `map`, and separates its stdout from the paths of its files.
    async fn map(&self, task: u32, data: &[u8], fuel: u64) -> Result<(Run, Vec<String>), S::Error> {
        let input = self.input.labelled(task, data);
        let fuel = fuel.min(self.fuel_limit);
        let mut run = self.sandbox.run(Stage::Map, task, input, fuel).await?;
        let mut paths = Vec::new();
        if self.has_files && run.is_success {
            let encoded = std::mem::take(&mut run.output);
            match TaskOutput::decode(&encoded) {
                Ok(output) => {
                    paths.extend(output.files.iter().map(|(path, _)| (*path).to_owned()));
                    run.output = output.stdout.to_vec();
                }
                Err(error) => (run.is_success, run.stderr) = (false, error.to_string()),
            }
        }
        Ok((run, paths))
    }
}
