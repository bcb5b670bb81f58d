//! Checks the user's own function: most mistakes show in the first lines.

use super::Trial;
use crate::console::Console;
use crate::failure::usage;
use crate::job::shared_outputs::say_first_lines;
use crate::own_function::OwnFunction;
use anyhow::Result;
use guest_runner::local_run::{GuestFailed, LocalJob, TrialRun};
use shared::submitter::folding::joining::is_open_text;

/// Of a long log, this many lines from the beginning and from the end are shown. The warnings of
/// a function, at most five, are the last ones.
const LOG_LINES: usize = 5;

const UNCHECKED: &str =
    "The function takes too long for a quick check of its messages and its result.";
const DEPENDS_ON_CUT: &str = "Warning: the result depends on where the input is cut into tasks: \
    the first lines give another result, or an error, when they are cut in two. Each task sees only \
    its own lines. Read a table with mapRow or map_row, combine lines in reduce, or keep each file \
    whole with --split files.";

impl Trial {
    /// Runs the function on the beginning of the input, and its reduce stage on what that gives.
    /// Fails if the function does, also with the whole first task. A function that is not done in
    /// time may be posted. Prints its messages, and warns if its result depends on the split.
    /// Returns the fuel of the `first` task, if all of it has run.
    pub(super) fn check_function(
        &self,
        job: &LocalJob,
        function: &OwnFunction,
        first: &[u8],
    ) -> Result<Option<u64>> {
        let Self { input, console, .. } = self;
        let Some(mut lines) = input.beginning() else {
            return Ok(None);
        };
        let mut tried = job.try_task(input.labelled(lines.clone()));
        if tried.is_err() && lines != first {
            // The function may need all lines of a task, such as those of one document.
            lines = first.to_vec();
            tried = job.try_task(input.labelled(lines.clone()));
        }
        let place = input.place();
        let mapped = tried.map_err(|failed| {
            let why = function.explain(&failed, place.as_ref());
            usage(format!("{why}\nNothing was posted."))
        })?;
        let Some(mapped) = mapped else {
            console.say(UNCHECKED);
            return Ok(None);
        };
        let fuel = (lines == first).then_some(mapped.fuel);
        let log = |run: &TrialRun| {
            function.translate(&String::from_utf8_lossy(&run.stderr_tail), place.as_ref())
        };
        tell_log(console, "map", &log(&mapped));
        if self.is_public {
            let heading = "With --show result, everybody can read what map returns:";
            say_first_lines(console, heading, &mapped.output);
        }
        let reduced = match job.try_reduce(mapped.output.clone()) {
            Ok(reduced) => reduced,
            // Without results there is nothing that reduce must be able to read.
            Err(_) if mapped.output.is_empty() => None,
            Err(failed) => {
                let (why, path) = (function.explain(&failed, None), function.path.display());
                let program = &self.manifest.name;
                return Err(usage(format!(
                    "{why}\nNothing was posted: reduce failed on the results of the first lines. \
                     If it needs those of more lines, use the program {program} with --common {path}"
                )));
            }
        };
        let Some(reduced) = reduced else {
            return Ok(fuel);
        };
        tell_log(console, "reduce", &log(&reduced));
        if let Some(halves) = input.halves(&lines).filter(|_| !self.is_one_task)
            && differs(
                job,
                halves.map(|half| input.labelled(half)),
                &mapped,
                &reduced,
            )
            .unwrap_or(true)
        {
            console.say(DEPENDS_ON_CUT);
        }
        Ok(fuel)
    }
}

/// Whether two tasks give another result than one task with the same lines. `false` if a run is not
/// done in time.
fn differs(
    job: &LocalJob,
    halves: [Vec<u8>; 2],
    mapped: &TrialRun,
    reduced: &TrialRun,
) -> Result<bool, GuestFailed> {
    let mut outputs = Vec::new();
    for half in halves {
        let Some(run) = job.try_task(half)? else {
            return Ok(false);
        };
        if is_open_text(&outputs) && !run.output.is_empty() {
            outputs.push(b'\n');
        }
        outputs.extend(run.output);
    }
    if outputs == mapped.output {
        return Ok(false);
    }
    let again = job.try_reduce(outputs)?;
    Ok(again.is_some_and(|again| again.output != reduced.output))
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
