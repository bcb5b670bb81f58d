//! Sizing: finds the fuel of a task by trial runs, and cuts heavy work into tasks of about 10 s.
//!
//! Only fuel counts, samples have fixed positions, and each decides only the cuts after it. So the
//! same command cuts alike on every machine, also with more input, and results can be reused.

mod sampling;
mod separation;
mod task_units;
#[cfg(test)]
mod tests;

pub use task_units::TaskUnits;

use crate::time_estimate::{USUAL_FUEL_PER_SECOND, scaled};
use sampling::{FUEL_PER_BYTE, LIGHT_FUEL, Sample, WARM_FUEL};
use serde::{Deserialize, Serialize};
use shared::guest::argv::Stage;
use shared::guest::files::TaskOutput;
use shared::ids::Digest;
use shared::job::Limits;
use shared::job::split::Counts;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use std::collections::BTreeSet;

/// Fuel of a run for which nobody has to wait: about a second in an interpreter.
pub const QUICK_FUEL: u64 = 1_000_000_000;
/// So much input is first tried at once, bytes.
pub const QUICK_BYTES: u64 = 16 << 10;
/// Heavy work is cut into tasks of half to all of this fuel, besides their start.
const TASK_FUEL: u64 = 10 * USUAL_FUEL_PER_SECOND;
/// Most fuel that the trial spends on one unit.
const UNIT_FUEL: u64 = TASK_FUEL / 2;
/// Work that an early sample may use. After a sample that needs more, each unit is a task.
const SAMPLE_FUEL: u64 = USUAL_FUEL_PER_SECOND;
/// A pool's first calls are quick if one task runs them all with this fuel, including its start.
/// Spreading them would save less time than it takes to start and to vote on their tasks.
const SHARED_FUEL: u64 = USUAL_FUEL_PER_SECOND / 8;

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
    /// Length of the output, with its files.
    bytes: u64,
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
            bytes: output.len() as u64,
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

/// Estimated fuel of an average task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskFuel {
    pub fuel: u64,
    /// Whether the trial ran out of fuel. The submitter must be told.
    pub is_lower_bound: bool,
}

/// How to cut a job whose submitter has named no size.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TaskSize {
    /// The program's default: the work is light, or the trial cannot tell.
    #[default]
    Default,
    /// The program's default, although the work is heavy: smaller tasks give another result.
    DependsOnCut,
    /// Smaller tasks. `is_checked`: whether they are known to give the same result.
    Smaller { is_checked: bool },
}

/// What the trial has chosen.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Choice {
    pub size: TaskSize,
    /// Lines, rows or numbers of the smaller tasks.
    pub counts: Option<Counts>,
    /// `None` if the program fails.
    pub fuel: Option<TaskFuel>,
    /// What a pool should pass as [`PoolCalls::known_fuel`] next time.
    pub call_fuel: Option<u64>,
}

/// The lines are the calls of a pool, which are independent of each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PoolCalls {
    /// So many of the first calls are tasks of their own, unless they are quick.
    pub single: u64,
    /// Calls of a task among those first ones, if they are quick.
    pub shared: u64,
    /// Most calls of a task.
    pub most: u64,
    /// Fuel of a call in an earlier map. If the first sample confirms it, no other is taken.
    pub known_fuel: Option<u64>,
}

/// When a job [lists the parts](Counts::list_range) of its range, so that they can differ in size.
/// A signed range has one size, but needs no upload, and anyone can recompute it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RangeList {
    /// If later tasks might exceed the default limits, all tasks get smaller.
    Never,
    /// If later tasks might exceed the default limits.
    IfNeeded,
    /// Also if they are about four times as slow.
    IfUseful,
}

impl RangeList {
    /// A job `needs_signed_range` to draw a picture.
    pub fn of(manifest: &Manifest, needs_signed_range: bool) -> Self {
        if runs_functions(manifest) {
            Self::IfUseful
        } else if needs_signed_range {
            Self::Never
        } else {
            Self::IfNeeded
        }
    }
}

/// Trial runs on the input of a job.
#[derive(Debug)]
pub struct Sizer<'a, R> {
    tasks: &'a [TaskUnits<'a>],
    units: u64,
    fuel_limit: u64,
    run: R,
    pool: Option<PoolCalls>,
    range_list: RangeList,
    /// Work of a sample of light units.
    light_fuel: u64,
    /// Fuel that a task needs however small it is.
    start: u64,
    is_sampling: bool,
    /// The input, fuel and end of the runs that find the start, which later steps would repeat.
    kept_runs: Vec<(Vec<u8>, u64, TrialEnd)>,
}

impl<'a, R: AsyncFnMut(Stage, Vec<u8>, u64) -> TrialEnd> Sizer<'a, R> {
    /// `tasks` are those of the default size that [have a sample](TaskUnits::has_sample), and the
    /// first divisible one, of an input with so many `units`. `run` runs a stage as the job would,
    /// on an input and with so much fuel. It adds the label, if the job has labels.
    pub const fn new(tasks: &'a [TaskUnits<'a>], units: u64, fuel_limit: u64, run: R) -> Self {
        Self {
            tasks,
            units,
            fuel_limit,
            run,
            pool: None,
            range_list: RangeList::Never,
            light_fuel: LIGHT_FUEL,
            start: 0,
            is_sampling: false,
            kept_runs: Vec::new(),
        }
    }

    #[must_use]
    pub const fn with_range_list(mut self, range_list: RangeList) -> Self {
        self.range_list = range_list;
        self
    }

    /// For a program that begins each run slowly and then compiles its hot code.
    #[must_use]
    pub const fn with_warm_up(mut self) -> Self {
        self.light_fuel = WARM_FUEL;
        self
    }

    /// Measures the work. With `max_tasks`, it may choose smaller tasks.
    pub async fn choose(mut self, max_tasks: Option<u32>) -> Choice {
        if !self.first_divisible().is_divisible() {
            return self.run_first_task(UNIT_FUEL).await;
        }
        // Under a lower limit no task is long. Any other limit has no say in the cuts.
        let limit = self.fuel_limit;
        let max_tasks = max_tasks.filter(|_| limit >= SAMPLE_FUEL);
        if max_tasks.is_some() {
            self.fuel_limit = u64::MAX;
        }
        if self.first().is_within(QUICK_BYTES) {
            let whole = self.run_first_task(QUICK_FUEL).await;
            let is_enough = max_tasks.is_none() || self.first().units() == self.units;
            let is_known = whole
                .fuel
                .is_none_or(|task| is_enough && !task.is_lower_bound);
            if is_known || self.fuel_limit <= QUICK_FUEL {
                return whole;
            }
        }
        // A program may fail on a part of a task and still do the whole.
        let Some(has_start) = self.find_start().await else {
            return self.run_first_task(QUICK_FUEL).await;
        };
        if !has_start && !self.run_empty().await {
            // The start is what takes long, and more tasks would only repeat it.
            return Choice::uncut(UNIT_FUEL.min(self.fuel_limit), true);
        }
        let samples = self.samples(true, max_tasks.is_none()).await;
        let (Some(max_tasks), Some(steps)) = (max_tasks, self.steps(&samples)) else {
            let has_failed = samples.iter().any(|sample| sample.has_failed);
            if has_failed && self.run_first_task(QUICK_FUEL).await.fuel.is_none() {
                return Choice::default();
            }
            return self.estimate(&samples, TaskSize::Default, None);
        };
        let is_quick = |one: &&Sample| one.assumed <= 2 * QUICK_FUEL / one.position;
        let quick = samples.iter().take_while(is_quick).last();
        let units = quick.map_or(0, |one| one.position);
        match self.check_cut(units, limit).await {
            Some(size) => self.estimate(&samples, size, self.counts(&steps, max_tasks)),
            None => self.estimate(&samples, TaskSize::DependsOnCut, None),
        }
    }

    /// Spreads the calls of a pool over tasks, however light they are.
    pub async fn spread(mut self, pool: PoolCalls, max_tasks: u32) -> Choice {
        (self.pool, self.fuel_limit) = (Some(pool), u64::MAX);
        let size = TaskSize::Smaller { is_checked: true };
        let first = self.first_count(pool).await;
        let mut steps = vec![(0, first)];
        if self.units <= pool.single {
            let counts = self.counts(&steps, max_tasks);
            return Choice {
                size,
                counts,
                ..Choice::default()
            };
        }

        let has_started = self.run_empty().await;
        let samples = self.samples(has_started, false).await;
        for sample in samples.iter().filter(|one| one.position >= pool.single) {
            // Tasks grow with the calls before them, so that a map of any length fills a room.
            // Those of less than a second grow sooner, because each one starts Python.
            let short = sample
                .count_for(sample.good_work / 10)
                .min(sample.position / 2);
            let mut count = short.max(sample.position / 64);
            if first > 1 {
                // Calls that are quick together need not be spread at all.
                count = count.max(sample.count_for(SHARED_FUEL).min(sample.position));
            }
            if sample.assumed > 0 {
                count = count.min(sample.count());
            }
            steps.push((sample.position, count));
        }
        // One slow call early in this map must not make each call of the next a task.
        let fuels = samples.iter().map(|sample| sample.assumed);
        let highest = fuels.reduce(|before, fuel| before.min(SAMPLE_FUEL).max(fuel));
        Choice {
            call_fuel: highest.filter(|fuel| *fuel > 0),
            ..self.estimate(&samples, size, self.counts(&steps, max_tasks))
        }
    }

    /// How many of a pool's first calls share a task. The trial runs these very calls, so a function
    /// that is slow only for some inputs misleads nobody.
    async fn first_count(&mut self, pool: PoolCalls) -> u64 {
        let (task, calls) = (self.first(), pool.single.min(self.units));
        if pool.shared <= 1 || task.units() < calls {
            return 1;
        }
        match self.map(task.input(0..calls), SHARED_FUEL).await {
            TrialEnd::Done(output) if output.bytes <= SHARED_FUEL / FUEL_PER_BYTE => pool.shared,
            _ => 1,
        }
    }

    /// Positions from 0 on, each with the count after it. `None` if no task is heavy.
    fn steps(&self, samples: &[Sample]) -> Option<Vec<(u64, u64)>> {
        // A higher count would end no task before the next sample, which knows more.
        let cuts = |sample: &Sample| sample.assumed > 0 && sample.count() < sample.next;
        let (heavy_at, heavy) = samples.iter().filter(|one| cuts(one)).find_map(|sample| {
            let task = self.task_at(sample.position)?;
            let work = sample.assumed.saturating_mul(task.units());
            let is_heavy = sample.is_lower_bound || work / 2 > sample.good_work;
            is_heavy.then_some((sample.position, task))
        })?;
        let later = samples
            .iter()
            .skip_while(|one| one.position <= heavy.offset || !cuts(one));
        let mut steps: Vec<_> = later.map(|one| (one.position, one.count())).collect();
        let (position, first) = *steps.first()?;
        if heavy.is_range() {
            let uncut = heavy.units();
            let mut count = if heavy_at > uncut {
                uncut
            } else {
                first.min(uncut)
            };
            let limit = u64::from(Limits::default().wall_ms / 1000) * USUAL_FUEL_PER_SECOND;
            let least = steps.iter().map(|(_, count)| *count).min()?;
            steps = vec![(0, count)];
            for one in samples.iter().filter(|one| one.position >= heavy_at) {
                let is_needed = one.is_lower_bound || one.measured > limit / count;
                let is_useful = self.range_list == RangeList::IfUseful && one.count() <= count / 4;
                if is_needed && self.range_list == RangeList::Never {
                    return (least < uncut).then(|| vec![(0, least)]);
                }
                if is_needed || is_useful {
                    count = one.count().min(count);
                    steps.push((one.position, count));
                }
            }
            return (count < uncut).then_some(steps);
        }
        steps.insert(0, (0, first.max(position)));
        Some(steps)
    }

    /// Raises the lowest counts if there would be too many tasks.
    fn counts(&self, steps: &[(u64, u64)], max_tasks: u32) -> Option<Counts> {
        let most = self.pool.map_or(u64::MAX, |pool| pool.most);
        let mut least = 1_u64;
        loop {
            let mut counts = Counts::from(steps.first()?.1.max(least).min(most));
            for (position, count) in steps {
                counts.set_after(*position, least.max(*count).min(most));
            }
            if counts.chunks(self.units) <= u64::from(max_tasks) || least >= self.units {
                return Some(counts);
            }
            least = least.saturating_mul(2);
        }
    }

    /// Each sample stands for the units up to the next one.
    fn estimate(&self, samples: &[Sample], size: TaskSize, counts: Option<Counts>) -> Choice {
        let (mut work, mut done) = (0_u64, 0);
        for sample in samples {
            let end = self.units.min(sample.next - 1);
            work = work.saturating_add(sample.measured.saturating_mul(end - done));
            done = end;
        }
        let task_work = match &counts {
            Some(counts) => work / counts.chunks(self.units),
            None => scaled(work, self.first().units(), self.units),
        };
        let fuel = Some(TaskFuel {
            fuel: task_work.saturating_add(self.start),
            is_lower_bound: samples.iter().any(|sample| sample.is_lower_bound),
        });
        Choice {
            size,
            counts,
            fuel,
            call_fuel: None,
        }
    }

    fn first(&self) -> &'a TaskUnits<'a> {
        self.tasks.first().expect("a job has a task")
    }

    /// The first task of all, if none is divisible.
    fn first_divisible(&self) -> &'a TaskUnits<'a> {
        let found = self.tasks.iter().find(|task| task.is_divisible());
        found.unwrap_or(self.first())
    }

    /// Work of a good task. A long start makes it larger, so that little is spent on starting.
    fn good_work(&self) -> u64 {
        TASK_FUEL.max(4 * self.start)
    }

    fn unit_fuel(&self) -> u64 {
        self.good_work() / 2
    }

    async fn run_first_task(&mut self, fuel: u64) -> Choice {
        let task = self.first();
        match self.map(task.input(0..task.units()), fuel).await {
            TrialEnd::Done(output) => Choice::uncut(output.fuel, false),
            TrialEnd::OutOfFuel => Choice::uncut(fuel.min(self.fuel_limit), true),
            TrialEnd::Failed => Choice::default(),
        }
    }

    async fn map(&mut self, input: Vec<u8>, fuel: u64) -> TrialEnd {
        let fuel = fuel.min(self.fuel_limit);
        for (kept, given, end) in &self.kept_runs {
            if *kept == input && (fuel <= *given || *end != TrialEnd::OutOfFuel) {
                return end.clone();
            }
        }
        let end = (self.run)(Stage::Map, input.clone(), fuel).await;
        if fuel >= UNIT_FUEL.min(self.fuel_limit) && !self.is_sampling {
            self.kept_runs.push((input, fuel, end.clone()));
        }
        end
    }
}

impl Choice {
    fn uncut(fuel: u64, is_lower_bound: bool) -> Self {
        Self {
            fuel: Some(TaskFuel {
                fuel,
                is_lower_bound,
            }),
            ..Self::default()
        }
    }
}
