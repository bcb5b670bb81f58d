//! Tells the user about the size of tasks, alike for `job submit` and `program run`.

use crate::console::Console;
use guest_runner::local_run::GuestFailed;
use shared::job::split::Counts;
use shared::program::manifest::Manifest;
use shared::text::fuel_words::instructions;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::trial::{InputCut, Sizing, is_cut_in_doubt};
use submitter_core::function::EntryPoint;
use submitter_core::sizing::{TaskFuel, TaskSize};

#[derive(Debug, thiserror::Error)]
#[error(
    "the work is too heavy to check whether smaller tasks give the same result. If the lines or \
     numbers are independent, add {smaller}. To keep them together, add {before}"
)]
pub(super) struct UncheckedCut {
    smaller: String,
    before: String,
}

/// Measures the tasks, and says if they should be cut otherwise. Blocks. Without `max_tasks` they
/// stay as they are. Fails if only the user can know whether they may be cut.
pub(super) fn size_tasks(
    trial: &LocalTrial<'_>,
    (manifest, entry_point): (&Manifest, EntryPoint),
    max_tasks: Option<u32>,
    console: &Console,
) -> Result<Sizing<GuestFailed>, UncheckedCut> {
    let notice = "Measuring the work on this machine…";
    let sizing = console.say_if_slow(notice, || blocking(trial.size_tasks(max_tasks, None)));
    let (option, before) = match &trial.input.cut {
        InputCut::Split(split) => ("--split", split.to_string()),
        InputCut::Range(range) => ("--chunk", range.chunk.to_string()),
    };
    let with_units = |units: Counts| match &trial.input.cut {
        InputCut::Split(split) => format!("{option} {}", split.clone().with_count(units)),
        InputCut::Range(_) => format!("{option} {}", units.first()),
    };
    match (sizing.choice.size, sizing.choice.counts.clone()) {
        (TaskSize::DependsOnCut, _) => console.say(&format!(
            "Warning: the work is heavy, but its tasks stay large, because smaller ones give \
             another result. If that does not matter, name a size, such as {}",
            with_units(Counts::from(1))
        )),
        (size, Some(units)) if is_cut_in_doubt(size, &trial.input.cut, manifest, entry_point) => {
            return Err(UncheckedCut {
                smaller: with_units(units),
                before: format!("{option} {before}"),
            });
        }
        (TaskSize::Smaller { .. }, Some(units)) => {
            let is_listed = matches!(trial.input.cut, InputCut::Range(_))
                && units != Counts::from(units.first());
            let now = with_units(units);
            console.status(&if is_listed {
                format!(
                    "Later numbers take longer, so tasks start as with {now} and then get smaller."
                )
            } else {
                format!("The work is heavy, so it is cut as with {now} instead of {before}.")
            });
        }
        _ => {}
    }
    Ok(sizing)
}

/// Says if the trial has not ended, or if a task is likely to pass its limit. `is_divisible`:
/// whether a task has several lines, rows or numbers.
pub(super) fn warn_of_long_tasks(
    task: TaskFuel,
    fuel_limit: u64,
    is_divisible: bool,
    console: &Console,
) {
    let problem = if task.is_lower_bound {
        "The trial was stopped before its end: a task needs more than"
    } else if task.fuel > fuel_limit {
        "Warning: a task needs about"
    } else {
        return;
    };
    let (fuel, limit) = (instructions(task.fuel), instructions(fuel_limit));
    console.say(&format!(
        "{problem} {fuel}, and may use {limit} (--limit fuel=N, --limit wall=TIME)."
    ));
    if is_divisible {
        console.say(
            "For smaller tasks, give --split lines:count=N, --split csv:count=N or --chunk N.",
        );
    }
}
