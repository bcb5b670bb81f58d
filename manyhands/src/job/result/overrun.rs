//! Names the task that has exceeded a limit, and the line, row or number in it that is the cause.
//!
//! An outcome does not say how far a task has come, so this machine bisects the task's input.

use super::ResultCollector;
use crate::coordinator_args::Session;
use crate::print::{excerpt, plain};
use shared::guest::files::TaskLabel;
use shared::job::Input;
use shared::job::leaf::RangeInput;
use shared::job::results::TaskFate;
use shared::job::split::SplitSpec;
use shared::program::function::{TABLE_SPLIT, gets_numbers, mistakes_header, runs_functions};
use shared::program::manifest::{DefaultSplit, Manifest};
use shared::text::fuel_words::instructions;
use shared::vote::outcome::Outcome;
use std::ops::Range;
use std::time::Duration;
use submitter::this_machine::ThisMachine;
use submitter_core::output_tree::label_text;
use submitter_core::raising::{LimitKind, Overrun};
use submitter_core::sizing::{QUICK_FUEL, TaskUnits};
use submitter_core::time_estimate::USUAL_FUEL_PER_SECOND;
use terminal::event::Code;

/// The search for a slow call stops at one that takes longer than a whole task should, seconds.
const SLOW_SECONDS: u64 = 20;
/// Longest delay of the error by one search.
const SEARCH_TIME: Duration = Duration::from_mins(2);

impl ResultCollector<'_> {
    /// Names the input only if this user may read it, and searches it only with a `sandbox`.
    pub(super) async fn explain_overrun(
        &self,
        one: &Overrun,
        session: Option<&Session>,
        sandbox: Option<&ThisMachine>,
    ) -> String {
        let (job, task) = (self.job.collection().job(), one.task);
        let failed = format!(
            "failed with {}={}",
            one.kind.name(),
            one.kind.text(one.limits)
        );
        let reading = async { Some((session?, session?.client.task_input(job, task).await.ok()?)) };
        let Some((session, blob)) = reading.await else {
            return format!("task {task} {failed}");
        };
        let mut job = job.job().clone();
        let (label, data) = match TaskLabel::split(&blob) {
            Ok((label, data)) if job.files && job.input == Input::Chunks => (Some(label), data),
            _ => (None, &*blob),
        };
        let (units, split) = self.units_of(data);
        let name = |part| self.name_units(task, &units, part, split.is_none());
        let point = label
            .iter()
            .filter(|label| !label.is_empty())
            .map(label_text);
        let whole = point
            .chain(name(0..units.units()))
            .collect::<Vec<_>>()
            .join(", ");
        if whole.is_empty() {
            return format!("task {task} {failed}");
        }
        let failed = format!("task {task} ({}) {failed}", plain(&whole));
        if !units.is_divisible() {
            return failed;
        }
        let (mut kind, mut most) = (one.kind, one.limits.fuel);
        if matches!(kind, LimitKind::Fuel | LimitKind::Wall) {
            let seconds = u64::from(one.limits.wall_ms.div_ceil(1000)).min(SLOW_SECONDS);
            (kind, most) = (LimitKind::Fuel, most.min(seconds * USUAL_FUEL_PER_SECOND));
        }
        job.limits = one.limits;
        // Only fuel ends a run, so that a slow machine finds the same call.
        job.limits.wall_ms = u32::MAX;
        let run = async |part, fuel| {
            let data = units.input(part);
            let input = label
                .as_ref()
                .map(|label| label.wrap(&data))
                .unwrap_or(data);
            job.limits.fuel = fuel;
            sandbox?.run_part(task, job.limits, input).await
        };
        if sandbox.is_some() {
            session.console.report(Code::State, &format!(
"Searching task {task} for the cause on this machine (--recompute 0 skips this)…"
            ));
        }
        let search = tokio::time::timeout(SEARCH_TIME, bisect(units.units(), kind, most, run));
        let found = Box::pin(search).await.ok().flatten();
        match (found.and_then(|unit| name(unit..unit + 1)), split) {
            (Some(call), _) if most == one.limits.fuel && kind == one.kind => {
                format!("{failed}: {call} alone exceeds this limit")
            }
            (Some(call), _) => format!(
                "{failed}: {call} alone needs more than {}",
                instructions(most)
            ),
            (None, Some(split)) => format!(
                "{failed}: --split {} gives each line its own task",
                split.with_count(1_u64)
            ),
            (None, None) => format!("{failed}: --chunk 1 gives each number its own task"),
        }
    }

    /// The calls of a task, and their split unless they are numbers. A job does not sign its split.
    fn units_of<'a>(&self, data: &'a [u8]) -> (TaskUnits<'a>, Option<SplitSpec>) {
        let job = self.job.collection().job().job();
        let manifest = Manifest::parse(&self.job.program.manifest).ok();
        let is_range = matches!(job.input, Input::Range(_))
            || manifest.as_ref().is_some_and(|one| gets_numbers(one, job));
        let function = manifest.filter(runs_functions);
        if let Some(range) = RangeInput::of_line(data).filter(|_| is_range) {
            return (TaskUnits::of_range(range), None);
        }
        let own = self.own_files.input.as_ref().map(|own| own.split().clone());
        let of_function = function.and_then(|manifest| match &manifest.splits.default {
            _ if !mistakes_header(&manifest, job, &TABLE_SPLIT) => Some(TABLE_SPLIT),
            DefaultSplit::Data(lines) => Some(lines.clone()),
            DefaultSplit::Range { .. } => None,
        });
        let split = of_function.or(own).unwrap_or(SplitSpec::Files);
        (TaskUnits::of_chunk(data, &split, 0), Some(split))
    }

    /// For example `line 5 of in.txt, "abc"`. `None` unless the input is text.
    fn name_units(
        &self,
        task: u32,
        units: &TaskUnits<'_>,
        part: Range<u64>,
        is_range: bool,
    ) -> Option<String> {
        if is_range {
            return Some(match RangeInput::of_line(&units.input(part))? {
                one if one.chunk == 1 => format!("number {}", one.start),
                RangeInput { start, end, .. } => format!("range {start}..{end}"),
            });
        }
        let up_to = |end| String::from_utf8(units.input(0..end)).ok();
        let first = up_to(part.start)?.lines().count() as u64 + 1;
        let text = up_to(part.end)?;
        let (line, last) = text.lines().zip(1_u64..).last()?;
        let place = self
            .own_files
            .input
            .as_ref()
            .and_then(|own| own.place(task));
        let place = place.map_or_default(|place| place.describe(first, last) + ", ");
        let ending = if first < last { "ending with " } else { "" };
        Some(plain(&format!("{place}{ending}\"{}\"", excerpt(line))))
    }
}

/// The first of so many units that exceeds a limit by itself, with `most` fuel. Runs of several
/// units get little fuel, so that an endless loop uses much only once.
async fn bisect(
    units: u64,
    kind: LimitKind,
    most: u64,
    mut run: impl AsyncFnMut(Range<u64>, u64) -> Option<Outcome>,
) -> Option<u64> {
    let (mut parts, mut little) = (vec![1..units, 0..1], most);
    while let Some(Range { start, end }) = parts.pop() {
        let is_single = end - start == 1;
        let outcome = run(start..end, if is_single { most } else { little }).await?;
        match LimitKind::passed_by(&TaskFate::<()>::NotOk(outcome)) {
            Some(passed) if is_single && passed == kind => return Some(start),
            Some(_) if !is_single => {
                parts.extend([start.midpoint(end)..end, start..start.midpoint(end)]);
            }
            // The fuel includes the program's start.
            _ => little = little.min(outcome.fuel + QUICK_FUEL),
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::vote::outcome::Status;

    #[tokio::test]
    async fn an_endless_call_among_many_is_found_with_little_more_than_its_own_fuel() {
        let most = SLOW_SECONDS * USUAL_FUEL_PER_SECOND;
        for endless in [Some(0), Some(1), Some(4321), Some(9999), None] {
            let mut spent = 0;
            let run = async |part: Range<u64>, given: u64| {
                let fuel = 1_000_000 * (100 + part.end - part.start);
                let outcome = if fuel > given || endless.is_some_and(|one| part.contains(&one)) {
                    Outcome::failed(Status::OutOfFuel, given)
                } else {
                    Outcome::exit(1, b"", fuel)
                };
                spent += if outcome.status == Status::OutOfFuel {
                    given
                } else {
                    fuel
                };
                Some(outcome)
            };
            assert_eq!(bisect(10_000, LimitKind::Fuel, most, run).await, endless);
            assert!(spent < 2 * most, "{spent}");
        }
    }
}
