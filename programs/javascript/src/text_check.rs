//! Checks whether a `reduce(lines)` takes its lines for numbers: it then gives another result on
//! numbers than on their text. `programs/python/harness_text_check.py` does the same.

use crate::prelude::Role;
use crate::stages::Run;
use rquickjs::{Function, IntoJs};
use std::cell::Cell;

const WARNING: &str = "reduce gets text, and gives another result on numbers: as text, \"9\" is \
    more than \"10\", and \"1\" + \"2\" is \"12\". Use mapValue and reduceValues instead";
/// Lines on which `reduce` is called again.
const SAMPLE_LINES: usize = 2_000;
/// QuickJS asks whether to stop after every 10,000 calls and jumps (`JS_INTERRUPT_COUNTER_INIT`).
const CHECK_STEPS: u32 = 200;

/// Ends the calls of the check. On numbers, a script may loop for ever.
#[derive(Debug, Default)]
pub(crate) struct StepLimit {
    /// `None` outside the check.
    left: Cell<Option<u32>>,
}

impl StepLimit {
    pub(crate) fn is_exceeded(&self) -> bool {
        self.left
            .update(|left| left.map(|left| left.saturating_sub(1)));
        self.left.get() == Some(0)
    }
}

/// Evenly spaced lines of the input, if all of these are numbers as JavaScript prints them.
pub(crate) fn sample_of_numbers(input: &str) -> Option<Vec<(&str, f64)>> {
    let step = input.lines().count().div_ceil(SAMPLE_LINES).max(1);
    let with_number = |line| Some((line, number_of(line)?));
    input.lines().step_by(step).map(with_number).collect()
}

fn number_of(line: &str) -> Option<f64> {
    let number: f64 = line.parse().ok()?;
    // Rust prints the same digits, but never an exponent.
    let is_printed = number.to_string() == line || line.contains("e+") || line.contains("e-");
    (is_printed && number.is_finite()).then_some(number)
}

/// The result is complete by now, so nothing that these calls change has an effect on it.
pub(crate) fn warn_if_text_matters<'js>(
    run: &Run<'js>,
    reduce: &Function<'js>,
    sample: &[(&str, f64)],
    steps: &StepLimit,
) {
    let (lines, numbers): (Vec<&str>, Vec<f64>) = sample.iter().copied().unzip();
    run.warnings.is_muted.set(true);
    steps.left.set(Some(CHECK_STEPS));
    let on_text = result(run, reduce, lines.clone());
    let on_numbers = result(run, reduce, numbers);
    // A `reduce` that changes the script's variables gives another result each time.
    let is_repeatable = result(run, reduce, lines) == on_text;
    let has_finished = steps.left.take() != Some(0);
    run.warnings.is_muted.set(false);
    if has_finished && is_repeatable && on_numbers.is_some() && on_numbers != on_text {
        run.warnings.add(WARNING.to_owned());
    }
}

fn result<'js>(run: &Run<'js>, reduce: &Function<'js>, input: impl IntoJs<'js>) -> Option<String> {
    run.call(reduce, Role::Reduce, input, "").ok()
}
