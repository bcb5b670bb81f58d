//! Refuses a function whose result depends on the split, alike for `job submit` and `program run`.

use crate::failure::usage;
use crate::own_function::OwnFunction;
use anyhow::Result;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::trial::SplitFault;
use submitter_core::sizing::TaskSize;

/// Blocks. `size` is what the trial has chosen for the tasks.
pub(super) fn check_split(
    trial: &LocalTrial<'_>,
    function: &OwnFunction,
    size: TaskSize,
) -> Result<()> {
    let source = String::from_utf8_lossy(&function.source);
    // A limit of this machine says nothing about the function.
    let Ok(Some(fault)) = blocking(trial.check_split(&source, size)) else {
        return Ok(());
    };

    let place = trial.input.first.place.as_ref();
    let input = place.map_or("the input", |place| &place.file);
    let problem = match fault {
        SplitFault::EqualRows(row) => format!(
            "several tasks have the line {row:?} of {input}, and would draw the same random \
             numbers for it: add a column that numbers the lines"
        ),
        SplitFault::DependsOnCut => {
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
