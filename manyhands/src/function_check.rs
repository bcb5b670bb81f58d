//! Refuses a function whose result would be wrong, alike for `job submit` and `program run`.

use crate::failure::usage;
use crate::own_function::OwnFunction;
use anyhow::Result;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::trial::{Findings, RepeatedRows, SplitCheck};
use submitter_core::reports::LikelyFault;
use submitter_core::sizing::TaskSize;

/// Checks what a trial on the first lines has `found`.
pub(super) fn check_results(
    trial: &LocalTrial<'_>,
    found: &Findings,
    function: &OwnFunction,
) -> Result<()> {
    let path = function.path.display();
    let lost = trial.sandbox.lost_files().clone();
    if found.has_only_lost_files(&lost) {
        return Err(usage(format!(
            "{path} returns nothing, and the files that it writes outside out/ would be lost: {}. \
             Write them below out/, and add --output-dir",
            lost.map.list()
        )));
    }

    let faults = &found.function.map_faults;
    if faults.contains(&LikelyFault::RepeatedNumber) {
        return Err(usage(format!(
            "{path}: for the first lines, map returned a number twice in a row, as in 3.53.5, \
             because it got the number as text. With mapValue or map_value it gets numbers"
        )));
    }
    Ok(())
}

/// Blocks. `size` is what the trial has chosen for the tasks. `read_tasks` must add the data of all
/// tasks to its argument, and is called only if the function draws random numbers.
pub(super) fn check_split(
    trial: &LocalTrial<'_>,
    function: &OwnFunction,
    size: TaskSize,
    read_tasks: impl FnOnce(&mut RepeatedRows) -> Result<()>,
) -> Result<()> {
    let source = String::from_utf8_lossy(&function.source);
    let place = trial.input.first.place.as_ref();
    let input = place.map_or("the input", |place| &place.file);

    let problem = match blocking(trial.check_split(&source, size)) {
        // A limit of this machine says nothing about the function.
        Ok(SplitCheck::Passed) | Err(_) => return Ok(()),
        Ok(SplitCheck::NeedsDistinctRows(mut rows)) => {
            read_tasks(&mut rows)?;
            let Some(row) = rows.found() else {
                return Ok(());
            };
            format!(
                "several tasks have the line {row:?} of {input}, and would draw the same random \
                 numbers for it: add a column that numbers the lines"
            )
        }
        Ok(SplitCheck::DependsOnCut) => {
            let remedy = if function.python.is_some() {
                "combine the lines in reduce_values, and seed random numbers with random.seed() \
                 instead of keeping a seeded generator"
            } else {
                "combine the lines in reduceValues"
            };
            format!(
                "the result depends on where {input} is cut into tasks. Each task sees only its \
                 own lines, and begins with fresh variables: {remedy}. If each task should give \
                 a result of its own, add --no-trial"
            )
        }
    };
    Err(usage(format!("{}: {problem}", function.path.display())))
}
