//! Checks the user's own function. It runs as in the job: `map` over the first lines, then `reduce`
//! over what `map` returned. Then it runs over the same lines cut in two, which should give the
//! same result.

use super::likely_faults::TrialTexts;
use super::rounding::differs_beyond_rounding;
use super::{Findings, Run, Sandbox, Trial};
use shared::guest::argv::Stage;
use shared::job::MAX_FUEL;
use submitter_core::folding::joining::is_open_text;
use submitter_core::reports::LikelyFault;
use submitter_core::sizing::QUICK_FUEL;

/// Functions that get all lines of a task at once, in JavaScript and in Python.
const OF_MANY_LINES: [&str; 6] = [
    "mapBatch",
    "map_batch",
    "mapLines",
    "map_lines",
    "mapRows",
    "map_rows",
];
/// Characters of what `map` returned that are kept for the user.
const SHOWN_CHARS: usize = 2_000;

impl<S: Sandbox> Trial<'_, S> {
    /// Checks the function with this `source` on whole tasks and with the job's limits, for a user
    /// who has asked for it and can stop it. `program` is the name of the program that runs it.
    pub async fn check_function(&self, program: &str, source: &str) -> Result<Findings, S::Error> {
        let data = self.input.data();
        let mut found = self.run_first(data, MAX_FUEL).await?;
        // `reduce` should get several results, as in the job. One task gives these if it has
        // several lines, and the function gets them one by one.
        let gets_many = OF_MANY_LINES.iter().any(|name| source.contains(name));
        if let Some(second) = &self.input.second
            && self.has_reduce
            && found.map.is_success
            && (gets_many || self.input.halves(data).is_none())
        {
            found.second_map = Some(self.map(1, second.parts().1, MAX_FUEL).await?.0);
        }
        self.examine(found, program, data, MAX_FUEL).await
    }

    /// Checks the function on the first lines and with little fuel, so that nobody has to wait.
    pub async fn check_function_quickly(&self, program: &str) -> Result<Findings, S::Error> {
        let fuel = QUICK_FUEL.min(self.fuel_limit);
        let beginning = self.input.beginning();
        let mut data = beginning.as_slice();
        let mut found = self.run_first(data, fuel).await?;
        if found.map.has_failed() && !found.is_whole_task {
            // The function may need all lines of a task, such as those of one document.
            data = self.input.data();
            found = self.run_first(data, fuel).await?;
        }
        self.examine(found, program, data, fuel).await
    }

    /// Reduces what `map` has returned for `data`, and looks for likely faults.
    async fn examine(
        &self,
        mut found: Findings,
        program: &str,
        data: &[u8],
        fuel: u64,
    ) -> Result<Findings, S::Error> {
        let second = found.second_map.as_ref();
        if !second.unwrap_or(&found.map).is_success {
            return Ok(found);
        }
        let mapped = join_outputs([&found.map].into_iter().chain(second));
        let second_data = second.and(self.input.second.as_ref());
        let input = [data, second_data.map_or(&[], |task| task.parts().1)].concat();
        let texts = TrialTexts {
            program,
            input: &String::from_utf8_lossy(&input),
            mapped: &String::from_utf8_lossy(&mapped),
        };
        let report = &mut found.function;
        report.map_faults = texts.faults_of_map();
        if !found.files.is_empty() {
            // Its results are files.
            report
                .map_faults
                .retain(|fault| *fault != LikelyFault::Nothing);
        }
        if !self.has_reduce {
            return Ok(found);
        }
        let reduced = self.reduce(mapped.clone(), fuel).await?;
        if !reduced.is_success || reduced.output != mapped {
            report.mapped = Some(texts.mapped.chars().take(SHOWN_CHARS).collect());
        }
        if reduced.is_success {
            report.reduce_faults =
                texts.faults_of_reduce(&String::from_utf8_lossy(&reduced.output));
            let uncut = (mapped.as_slice(), reduced.output.as_slice());
            if self.depends_on_cut(data, second, uncut, fuel).await? {
                report.map_faults.push(LikelyFault::DependsOnCut);
            }
        }
        found.reduce = Some(reduced);
        Ok(found)
    }

    /// Whether there is another result, or an error, if `data` is cut into two tasks. `false` if
    /// a run uses up its fuel. `mapped` and `reduced` are the outputs without that cut.
    async fn depends_on_cut(
        &self,
        data: &[u8],
        second: Option<&Run>,
        (mapped, reduced): (&[u8], &[u8]),
        fuel: u64,
    ) -> Result<bool, S::Error> {
        let Some(halves) = self.input.halves(data) else {
            return Ok(false);
        };
        let mut runs = Vec::new();
        for half in halves {
            let (run, _) = self.map(0, &half, fuel).await?;
            if !run.is_success {
                return Ok(run.has_failed());
            }
            runs.push(run);
        }
        let outputs = join_outputs(runs.iter().chain(second));
        if outputs == mapped {
            return Ok(false);
        }
        let again = self.reduce(outputs, fuel).await?;
        let differs = differs_beyond_rounding(&again.output, reduced);
        Ok(again.has_failed() || (again.is_success && differs))
    }

    async fn reduce(&self, outputs: Vec<u8>, fuel: u64) -> Result<Run, S::Error> {
        self.sandbox.run(Stage::Reduce, 0, outputs, fuel).await
    }
}

fn join_outputs<'a>(runs: impl Iterator<Item = &'a Run>) -> Vec<u8> {
    let mut joined = Vec::new();
    for run in runs {
        if is_open_text(&joined) && !run.output.is_empty() {
            joined.push(b'\n');
        }
        joined.extend_from_slice(&run.output);
    }
    joined
}
