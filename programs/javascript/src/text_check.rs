//! Runs `text_check.js` on a sample of the lines that a `reduce(lines)` gets.

use crate::prelude::Role;
use crate::stages::{Job, Run};
use crate::steps::CHECK_TICKS;
use rquickjs::{Function, Value};

const SOURCE: &str = include_str!("text_check.js");
pub(crate) const PROBLEM: &str = "reduce gets text, and gives another result on the values that \
    its lines spell: as text, \"9\" is more than \"10\", \"1\" + \"2\" is \"12\", \"false\" is true, and \
    an object has no fields. Use mapValue and reduceValues instead";
/// Most lines on which `reduce` is called again.
const SAMPLE_LINES: usize = 2_000;

/// Whether `reduce` takes its lines for values. A check that takes too long finds nothing.
pub(crate) fn text_matters<'js>(
    run: &Run<'js>,
    reduce: &Function<'js>,
    input: &str,
    job: &Job<'_>,
) -> bool {
    let step = input.lines().count().div_ceil(SAMPLE_LINES).max(1);
    let lines: Vec<&str> = input.lines().step_by(step).collect();
    let check = || {
        let prelude = run.prelude.clone();
        let called = reduce.clone();
        let result_of = Function::new(run.ctx.clone(), move |input: Value<'js>| {
            let result = prelude.call(&called, Role::Reduce, input, "");
            result.map_err(|error| prelude.explain(&error)).ok()
        })?;
        let check: Function<'js> = run.ctx.eval(SOURCE)?;
        let map = run.script.map.clone();
        check.call((job.source, map, reduce.clone(), result_of, lines))
    };

    run.warnings.is_muted.set(true);
    let found = job.steps.within(4 * CHECK_TICKS, check);
    run.warnings.is_muted.set(false);
    run.explained(found).unwrap_or(false)
}
