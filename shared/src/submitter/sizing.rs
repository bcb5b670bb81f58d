//! Sizing: finds the fuel of a task by trial runs, and cuts heavy work into tasks of about 10 s.
//!
//! Only fuel counts, only the beginning of the input is run, and sizes are powers of two. So the
//! same command cuts alike on every machine, also with more input, and results can be reused.

mod first_task;
#[cfg(test)]
mod tests;

pub use first_task::FirstTask;

use super::folding::joining::is_open_text;
use super::time_estimate::{USUAL_FUEL_PER_SECOND, scaled};
use crate::guest::argv::Stage;
use crate::guest::files::TaskOutput;
use crate::ids::Digest;
use crate::job::leaf::RangeInput;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

/// Fuel of a run for which nobody has to wait: about a second in an interpreter.
pub const QUICK_FUEL: u64 = 1_000_000_000;
/// So much input is first tried at once, bytes.
pub const QUICK_BYTES: u64 = 16 << 10;
/// Heavy work is cut into tasks of half to all of this fuel, besides their start.
const TASK_FUEL: u64 = 10 * USUAL_FUEL_PER_SECOND;
/// A unit with more fuel is a task of its own, however much more it needs.
const UNIT_FUEL: u64 = TASK_FUEL / 2;
/// Work of a sample that is enough to call a task light.
const LIGHT_SAMPLE_FUEL: u64 = QUICK_FUEL / 32;
/// A sample has at most this many times the units of the one before.
const MAX_GROWTH: u64 = 64;

/// How a trial run has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TrialEnd {
    Done(TrialOutput),
    OutOfFuel,
    /// Also if it was stopped, or if the program has no such stage.
    Failed,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TrialOutput {
    fuel: u64,
    stdout: Vec<u8>,
    files: BTreeSet<(String, Digest)>,
}

impl TrialEnd {
    /// A successful run. `is_encoded`: whether it is the map stage of a job with files.
    pub fn done(fuel: u64, output: &[u8], is_encoded: bool) -> Self {
        let (stdout, files) = match is_encoded.then(|| TaskOutput::decode(output)) {
            None => (output, Vec::new()),
            Some(Ok(decoded)) => (decoded.stdout, decoded.files),
            Some(Err(_)) => return Self::Failed,
        };
        let files = files
            .into_iter()
            .map(|(path, bytes)| (path.to_owned(), Digest::of(bytes)));
        Self::Done(TrialOutput {
            fuel,
            stdout: stdout.to_vec(),
            files: files.collect(),
        })
    }

    fn output(self) -> Option<TrialOutput> {
        match self {
            Self::Done(output) => Some(output),
            Self::OutOfFuel | Self::Failed => None,
        }
    }
}

/// Estimated fuel of a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskFuel {
    pub fuel: u64,
    /// Whether the trial ran out of fuel. The submitter must be told.
    pub is_lower_bound: bool,
}

/// How to cut a job whose submitter has named no size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TaskSize {
    /// The program's default: the work is light, or the trial cannot tell.
    Default,
    /// The program's default, although the work is heavy: smaller tasks give another result.
    DependsOnCut,
    /// So many lines, rows or numbers for each task.
    Units(u64),
}

/// By what to multiply tasks of `count` numbers, so that the range has at most `max_tasks`.
pub fn range_factor(range: RangeInput, count: u64, max_tasks: u32) -> u64 {
    let tasks = range.end.abs_diff(range.start).div_ceil(count);
    tasks.div_ceil(max_tasks.max(1).into())
}

/// Trial runs on the first task of a job.
#[derive(Debug)]
pub struct Sizer<'a, R> {
    task: FirstTask<'a>,
    fuel_limit: u64,
    run: R,
}

/// What a run on the first units has shown.
struct Sample {
    units: u64,
    /// `None` if it ran out of fuel.
    output: Option<TrialOutput>,
    /// Fuel that a task needs however small it is.
    start: u64,
    /// The other fuel.
    work: u64,
}

impl Sample {
    /// `None` if the run has failed. `given` is its fuel, and `first` that of the first unit alone.
    fn new(units: u64, end: TrialEnd, given: u64, first: Option<u64>) -> Option<Self> {
        let fuel = match &end {
            TrialEnd::Done(output) => output.fuel,
            TrialEnd::OutOfFuel => given,
            TrialEnd::Failed => return None,
        };
        let work = first.map_or(fuel, |first| {
            scaled(fuel.saturating_sub(first), units, units - 1).min(fuel)
        });
        Some(Self {
            units,
            output: end.output(),
            start: fuel - work,
            work,
        })
    }

    fn task_fuel(&self, units: u64) -> TaskFuel {
        TaskFuel {
            fuel: scaled(self.work, units, self.units).saturating_add(self.start),
            is_lower_bound: self.output.is_none(),
        }
    }

    /// Work of a good task. A long start makes it larger, so that little is spent on starting.
    fn good_work(&self) -> u64 {
        TASK_FUEL.max(self.start.saturating_mul(4))
    }

    fn is_heavy(&self, units: u64) -> bool {
        scaled(self.work, units, self.units) / 2 > self.good_work()
    }

    /// The largest power of two of units that need at most this work, or 1.
    fn units_for(&self, work: u64) -> u64 {
        1 << scaled(work, self.units, self.work).max(1).ilog2()
    }
}

impl<'a, R: AsyncFnMut(Stage, Vec<u8>, u64) -> TrialEnd> Sizer<'a, R> {
    /// `run` runs a stage as the job would, on an input and with so much fuel. It adds the label, if
    /// the job has labels. `fuel_limit` is that of the job.
    pub const fn new(task: FirstTask<'a>, fuel_limit: u64, run: R) -> Self {
        Self {
            task,
            fuel_limit,
            run,
        }
    }

    /// Fuel of a task of a job that is cut already. `None` if it fails. `is_only`: whether the job
    /// has no other task.
    pub async fn measure(mut self, is_only: bool) -> Option<TaskFuel> {
        let unit_fuel = if self.task.is_whole() && !is_only {
            // Such tasks are often long, and only their end tells how long.
            2 * TASK_FUEL
        } else {
            UNIT_FUEL
        };
        let sample = self.sample(unit_fuel).await?;
        // A single unit that has not ended may have spent all its fuel on the start.
        Some(sample.task_fuel(if sample.units == 1 {
            1
        } else {
            self.task.units()
        }))
    }

    /// Chooses the size of tasks. Also returns the fuel of such a task, unless the program fails.
    pub async fn choose(mut self) -> (TaskSize, Option<TaskFuel>) {
        let units = self.task.units();
        if !self.task.is_divisible() || self.fuel_limit < TASK_FUEL {
            return (TaskSize::Default, self.measure(true).await);
        }
        // If possible, enough to show that the default task would run out of fuel.
        let unit_fuel = (self.fuel_limit / units + 1).clamp(UNIT_FUEL + 1, 2 * TASK_FUEL);
        let Some(sample) = self.sample(unit_fuel).await else {
            return (TaskSize::Default, None);
        };
        let Some(start) = self.start_fuel(&sample).await else {
            // The start is what takes long, and more tasks would only repeat it.
            return (TaskSize::Default, Some(sample.task_fuel(1)));
        };
        let uncut = sample.task_fuel(units);
        // Without an output to compare, only a task that would give no result at all is cut.
        if !sample.is_heavy(units) || (uncut.is_lower_bound && uncut.fuel <= self.fuel_limit) {
            return (TaskSize::Default, Some(uncut));
        }
        let count = match &sample.output {
            Some(output) if self.can_cut(sample.units, output).await != Some(true) => {
                return (TaskSize::DependsOnCut, Some(uncut));
            }
            Some(_) => sample.units_for(sample.good_work()),
            None => {
                let next = sample.units..sample.units + 1;
                // If the other units need more than this, the default task runs out of fuel.
                let share = (self.fuel_limit / units).max(QUICK_FUEL);
                if self.map(next, start.saturating_add(share)).await != TrialEnd::OutOfFuel {
                    // One heavy unit may prepare what the others need.
                    return (TaskSize::Default, Some(sample.task_fuel(sample.units)));
                }
                1
            }
        };
        (TaskSize::Units(count), Some(sample.task_fuel(count)))
    }

    /// Fuel of the program's start, or more. `None` if the start alone outlasts its trial.
    async fn start_fuel(&mut self, sample: &Sample) -> Option<u64> {
        if sample.units > 1 {
            return Some(sample.start);
        }
        match self.map(0..0, UNIT_FUEL / 2).await {
            TrialEnd::Done(empty) => Some(empty.fuel),
            TrialEnd::Failed => Some(UNIT_FUEL / 2),
            TrialEnd::OutOfFuel => None,
        }
    }

    /// Runs a part of the task, or all of it if it is small or the program fails on a part.
    async fn sample(&mut self, unit_fuel: u64) -> Option<Sample> {
        let units = self.task.units();
        if units == 1 {
            return self.run_first(1, unit_fuel, None).await;
        }
        if self.task.is_within(QUICK_BYTES) {
            let whole = self.run_first(units, QUICK_FUEL, None).await?;
            if whole.output.is_some() || unit_fuel.min(self.fuel_limit) <= QUICK_FUEL {
                return Some(whole);
            }
        }
        match self.grow_sample(unit_fuel).await {
            Some(sample) => Some(sample),
            None => self.run_first(units, QUICK_FUEL, None).await,
        }
    }

    /// Runs more and more units, until their work can be told from the start of the program.
    async fn grow_sample(&mut self, unit_fuel: u64) -> Option<Sample> {
        let all = self.task.units();
        let mut sample = self.run_first(1, unit_fuel, None).await?;
        let first = sample.work;
        let mut may_jump = true;
        while sample.output.is_some() && sample.units < all {
            // Small data is here only because the quick run has not ended.
            let seems_light = !sample.is_heavy(all) && !self.task.is_within(QUICK_BYTES);
            let enough = if seems_light {
                LIGHT_SAMPLE_FUEL
            } else {
                QUICK_FUEL
            };
            if sample.units > 1 && sample.work >= enough {
                break;
            }
            let double = sample.units.saturating_mul(2);
            let far = sample
                .units_for(2 * enough)
                .min(sample.units.saturating_mul(MAX_GROWTH));
            let jumps = may_jump && far > double;
            let (units, more) = if jumps {
                (far, 4 * QUICK_FUEL)
            } else {
                (double, 2 * unit_fuel)
            };
            let larger = self
                .run_first(units.min(all), first + more, Some(first))
                .await?;
            if jumps && larger.output.is_none() {
                // Later units are heavier than the first ones.
                may_jump = false;
            } else {
                sample = larger;
            }
        }
        Some(sample)
    }

    /// Whether the halves of the first units give the same result as these `together`. `None` if a
    /// run fails.
    async fn can_cut(&mut self, units: u64, together: &TrialOutput) -> Option<bool> {
        let fuel = 4 * together.fuel + QUICK_FUEL;
        let (front, back) = (0..units / 2, units / 2..units);
        let one = self.map(front.clone(), fuel).await.output()?;
        let other = self.map(back.clone(), fuel).await.output()?;
        if !self.agree(together, &[&one, &other]).await? {
            return Some(false);
        }
        // A program that sorts or drops repeats shows it only on lines that give it a reason.
        let mixed = self
            .task
            .joined(&[front.clone(), front.clone(), back, front]);
        let Some(mixed) = mixed.filter(|_| together.fuel <= UNIT_FUEL) else {
            return Some(true);
        };
        let mixed = self.run_stage(Stage::Map, mixed, fuel).await.output()?;
        self.agree(&mixed, &[&one, &one, &other, &one]).await
    }

    /// Whether one task gives the same result as several. `None` if only a reduce stage could make
    /// them the same, and there is none or it fails.
    async fn agree(&mut self, whole: &TrialOutput, parts: &[&TrialOutput]) -> Option<bool> {
        let mut joined = TrialOutput::default();
        for part in parts {
            if is_open_text(&joined.stdout) && !part.stdout.is_empty() {
                joined.stdout.push(b'\n');
            }
            joined.stdout.extend_from_slice(&part.stdout);
            joined.files.extend(part.files.iter().cloned());
        }
        if joined.files != whole.files {
            return Some(false);
        }
        if joined.stdout == whole.stdout {
            return Some(true);
        }
        let one = self
            .run_stage(Stage::Reduce, whole.stdout.clone(), UNIT_FUEL)
            .await
            .output()?;
        let other = self
            .run_stage(Stage::Reduce, joined.stdout, UNIT_FUEL)
            .await
            .output()?;
        Some(one.stdout == other.stdout)
    }

    async fn run_first(&mut self, units: u64, fuel: u64, first: Option<u64>) -> Option<Sample> {
        let end = self.map(0..units, fuel).await;
        Sample::new(units, end, fuel.min(self.fuel_limit), first)
    }

    async fn map(&mut self, units: Range<u64>, fuel: u64) -> TrialEnd {
        let input = self.task.input(units);
        self.run_stage(Stage::Map, input, fuel).await
    }

    async fn run_stage(&mut self, stage: Stage, input: Vec<u8>, fuel: u64) -> TrialEnd {
        (self.run)(stage, input, fuel.min(self.fuel_limit)).await
    }
}
