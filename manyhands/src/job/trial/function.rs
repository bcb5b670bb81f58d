//! Prints what the check of the user's own function has found.

use super::TrialOptions;
use crate::console::Console;
use crate::crash::Debuggee;
use crate::failure::usage;
use crate::function_check::check_results;
use crate::job::shared_outputs::say_first_lines;
use crate::own_function::OwnFunction;
use anyhow::Result;
use guest_runner::local_run::GuestFailed;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::trial::Run;
use submitter_core::reports::LikelyFault;
use submitter_core::sizing::TaskFuel;

/// Of a long log, this many lines from the beginning and from the end are shown. The warnings of
/// a function, at most five, are the last ones.
const LOG_LINES: usize = 5;

const UNCHECKED: &str =
    "The function takes too long for a quick check of its messages and its result.";

impl TrialOptions {
    /// Fails if the function does. A function that is not done in time may be posted. Returns the
    /// fuel of the first task, if all of it has run.
    pub(super) fn check_function(
        &self,
        trial: &LocalTrial<'_>,
        debuggee: &Debuggee<'_>,
        function: &OwnFunction,
    ) -> Result<Option<TaskFuel>> {
        let (console, program) = (&self.console, &self.manifest.name);
        let place = trial.input.first.place.as_ref();
        let explain = |run: Run, place| {
            let mut failed = GuestFailed::from(run);
            let details = debuggee.explain(&mut failed, console);
            function.explain(&failed, place) + &details
        };
        let found = match blocking(trial.check_function_quickly(program)) {
            Ok(found) if found.map.is_success => found,
            Ok(found) if self.is_rerun(found.map.outcome.status) => return Ok(None),
            Ok(found) if found.map.has_failed() => {
                let why = explain(found.map, place);
                return Err(usage(format!("{why}\nNothing was posted.")));
            }
            // Neither too little fuel nor a limit of this machine says anything about the function.
            Ok(_) | Err(_) => {
                console.say(UNCHECKED);
                return Ok(None);
            }
        };
        tell_log(
            console,
            "map",
            &function.translate(&found.map.stderr, place),
        );
        check_results(trial, &found, function)
            .map_err(|error| usage(format!("{error}.\nNothing was posted.")))?;
        if self.is_public {
            let heading = "With --show result, everybody can read what map returns:";
            say_first_lines(console, heading, &found.map.output);
        }
        match found.reduce {
            Some(run) if run.is_success => {
                tell_log(console, "reduce", &function.translate(&run.stderr, place));
            }
            // Without results there is nothing that reduce must be able to read.
            Some(run) if run.has_failed() && !found.map.output.is_empty() => {
                let (why, path) = (explain(run, None), function.path.display());
                return Err(usage(format!(
                    "{why}\nNothing was posted: reduce failed on the results of the first lines. \
                     If it needs those of more lines, use the program {program} with --common {path}"
                )));
            }
            _ => {}
        }
        self.tell_faults("map", &found.function.map_faults, function);
        self.tell_faults("reduce", &found.function.reduce_faults, function);
        Ok(found.is_whole_task.then_some(TaskFuel {
            fuel: found.map.outcome.fuel,
            is_lower_bound: false,
        }))
    }

    fn tell_faults(&self, stage: &str, faults: &[LikelyFault], function: &OwnFunction) {
        for fault in faults {
            let hint = match fault {
                // These are errors, which `function_check` explains.
                LikelyFault::DependsOnCut
                | LikelyFault::EqualRows
                | LikelyFault::RepeatedNumber => continue,
                LikelyFault::Nothing => "nothing. Does it end with return and a value?",
                LikelyFault::NotANumber => {
                    "NaN. A value in the calculation was missing or was not a number."
                }
                LikelyFault::ObjectAsText => {
                    "[object Object], an object that became text. Return the object itself, or only the part that you need."
                }
                LikelyFault::MissingValue if function.python.is_some() => {
                    "None as text. Check the names of the fields."
                }
                LikelyFault::MissingValue => "undefined as text. Check the names of the fields.",
            };
            self.console.say(&format!(
                "Hint: for the first lines, {stage} returned {hint}"
            ));
        }
    }
}

/// Prints what a stage wrote to stderr.
fn tell_log(console: &Console, stage: &str, log: &str) {
    let mut lines: Vec<&str> = log.trim().lines().collect();
    if lines.len() > 2 * LOG_LINES + 1 {
        lines.splice(LOG_LINES..lines.len() - LOG_LINES, ["…"]);
    }
    if !lines.is_empty() {
        let lines = lines.join("\n  ");
        console.say(&format!(
            "Messages of {stage} in the trial on the first lines:\n  {lines}"
        ));
    }
}
