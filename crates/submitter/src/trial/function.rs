//! Checks the user's own function. It runs as in the job: `map` over the first lines, then `reduce`
//! over what `map` returned.

use super::likely_faults::TrialTexts;
use super::{Findings, Run, Sandbox, Trial};
use shared::guest::argv::Stage;
use shared::job::MAX_FUEL;
use submitter_core::folding::joining::is_open_text;
use submitter_core::function::EntryPoint;
use submitter_core::reports::LikelyFault;

/// Characters of what `map` returned that are kept for the user.
const SHOWN_CHARS: usize = 2_000;

/// Words of the error with which `programs/javascript/src/readings.js` refuses such a maximum.
const MAXIMUM_OF_GAPS: &str = "and a maximum takes it for 0";

impl<S: Sandbox> Trial<'_, S> {
    /// Checks the function on whole tasks and with the job's limits, for a user
    /// who has asked for it and can stop it. `program` is the name of the program that runs it.
    pub async fn check_function(
        &self,
        program: &str,
        entry_point: EntryPoint,
    ) -> Result<Findings, S::Error> {
        let data = self.input.data();
        let mut found = self.run_first(data, MAX_FUEL).await?;
        // `reduce` should get several results, as in the job. One task gives these if it has
        // several lines, and the function gets them one by one.
        let gets_many = entry_point.gets_whole_task();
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
        let fuel = self.quick_fuel().min(self.fuel_limit);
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
        let is_whole_job = found.is_whole_task && !self.input.has_several_tasks();
        if !is_whole_job && reduced.has_failed() && reduced.stderr.contains(MAXIMUM_OF_GAPS) {
            // Later rows may have the numbers that this group lacks.
            return Ok(found);
        }

        if !reduced.is_success || reduced.output != mapped {
            report.mapped = Some(texts.mapped.chars().take(SHOWN_CHARS).collect());
        }
        if reduced.is_success {
            report.reduce_faults =
                texts.faults_of_reduce(&String::from_utf8_lossy(&reduced.output));
        }
        found.reduce = Some(reduced);
        Ok(found)
    }

    pub(super) async fn reduce(&self, outputs: Vec<u8>, fuel: u64) -> Result<Run, S::Error> {
        self.sandbox.run(Stage::Reduce, 0, outputs, fuel).await
    }
}

pub(super) fn join_outputs<'a>(runs: impl Iterator<Item = &'a Run>) -> Vec<u8> {
    let mut joined = Vec::new();
    for run in runs {
        if is_open_text(&joined) && !run.output.is_empty() {
            joined.push(b'\n');
        }
        joined.extend_from_slice(&run.output);
    }
    joined
}
