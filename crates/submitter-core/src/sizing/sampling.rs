//! Samples: short runs on the units that end at the positions 1, 2, 4 and so on.
//!
//! What a sample runs and finds must not depend on the input after its position.

use super::{QUICK_FUEL, SAMPLE_FUEL, Sizer, TaskUnits, TrialEnd, UNIT_FUEL};
use shared::guest::argv::Stage;

/// A sample of light units has about this work.
pub(super) const LIGHT_FUEL: u64 = QUICK_FUEL / 16;
/// The same for a program that warms up, which takes up to a tenth of this. A shorter sample would
/// charge its few units for all of that.
pub(super) const WARM_FUEL: u64 = QUICK_FUEL / 2;
/// A sample has so many units if it can afford them, because neighbours often differ.
const FEW_UNITS: u64 = 8;
/// A later sample decides about more units, so it may use this much fuel times its position.
const FUEL_PER_POSITION: u64 = 20_000_000;
/// After a costly sample, the next position is so many times as high.
const LONG_STEP: u64 = 8;
/// A pool's first calls are tasks of their own, so earlier samples would change nothing.
const FIRST_POOL_POSITION: u64 = 16;
/// From here on, a pool has enough calls to pay for measuring what a first call prepares.
const LARGE_POOL_POSITION: u64 = 1024;
/// A call costs at least this for each byte that it returns, which keeps a task's output small.
pub(super) const FUEL_PER_BYTE: u64 = 4_000;

/// What is known about the units from `position` to `next`.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Sample {
    pub(super) position: u64,
    pub(super) next: u64,
    /// Fuel of a unit, without the program's start. 0 if no run has told.
    pub(super) measured: u64,
    /// The fuel by which to cut. It rises at once and falls slowly.
    pub(super) assumed: u64,
    /// Work of a good task, by what was known of the program's start.
    pub(super) good_work: u64,
    pub(super) is_lower_bound: bool,
    pub(super) has_failed: bool,
}

impl Sample {
    /// Units of a good task.
    pub(super) fn count(&self) -> u64 {
        self.count_for(self.good_work)
    }

    /// The largest power of two of units that need at most this work, or 1.
    pub(super) fn count_for(&self, work: u64) -> u64 {
        1 << work.checked_div(self.assumed).unwrap_or(1).max(1).ilog2()
    }
}

impl<'a, R: AsyncFnMut(Stage, Vec<u8>, u64) -> TrialEnd> Sizer<'a, R> {
    /// Finds the fuel that every task needs, including what its first unit prepares: two units
    /// need it twice if they run apart. Returns whether it could, or `None` if the program fails.
    pub(super) async fn find_start(&mut self) -> Option<bool> {
        let (task, fuel) = (self.first_divisible(), self.unit_fuel());
        let one = match self.map(task.input(0..1), fuel).await {
            TrialEnd::Done(one) => one.fuel,
            TrialEnd::OutOfFuel => return Some(false),
            TrialEnd::Failed => return None,
        };
        let other = match self.map(task.input(1..2), fuel).await {
            TrialEnd::Done(other) => other.fuel,
            TrialEnd::OutOfFuel => return Some(false),
            // It may need the first unit.
            TrialEnd::Failed => one,
        };
        match self.map(task.input(0..2), 2 * fuel).await {
            TrialEnd::Done(both) => {
                self.start = (one + other).saturating_sub(both.fuel).min(one.min(other));
                Some(true)
            }
            TrialEnd::OutOfFuel => Some(false),
            TrialEnd::Failed => None,
        }
    }

    /// Takes the fuel of an empty task as the start. Returns `false` if that outlasts the trial.
    pub(super) async fn run_empty(&mut self) -> bool {
        let end = self.map(self.first().input(0..0), UNIT_FUEL).await;
        if let TrialEnd::Done(empty) = &end {
            self.start = empty.fuel;
        }
        end != TrialEnd::OutOfFuel
    }

    /// Without `may_run`, it only lists the positions. `is_rough`: whether few samples are enough.
    pub(super) async fn samples(&mut self, mut may_run: bool, is_rough: bool) -> Vec<Sample> {
        self.is_sampling = true;
        let mut known = self.pool.and_then(|pool| pool.known_fuel);
        let mut lacks_start = self.pool.is_some() && self.first_divisible().is_divisible();
        let mut position = self.pool.map_or(1, |_| FIRST_POOL_POSITION);
        let (mut samples, mut last) = (Vec::new(), Sample::default());
        while let Some(task) = self.task_at(position) {
            let mut step = 2;
            if may_run {
                if lacks_start && position >= LARGE_POOL_POSITION && last.measured > QUICK_FUEL {
                    let empty = self.start;
                    lacks_start = false;
                    if self.find_start().await == Some(true) && self.start > empty + QUICK_FUEL {
                        last = Sample::default();
                    }
                }
                last = self.sample(task, position, last).await;
                let is_slow = last.is_lower_bound || last.measured >= SAMPLE_FUEL;
                if let Some(known) = known.take().filter(|known| last.assumed / 2 <= *known) {
                    (last.assumed, may_run) = (known.max(last.assumed), false);
                } else if is_rough || is_slow || self.start > SAMPLE_FUEL / 2 {
                    step = LONG_STEP;
                }
            }
            (last.position, last.next) = (position, position.saturating_mul(step));
            samples.push(last);
            if last.next == u64::MAX {
                break;
            }
            position = last.next;
        }
        samples
    }

    pub(super) fn task_at(&self, position: u64) -> Option<&'a TaskUnits<'a>> {
        self.tasks.iter().find(|task| task.contains(position))
    }

    async fn sample(&mut self, task: &TaskUnits<'_>, position: u64, last: Sample) -> Sample {
        let end = position - task.offset;
        let units_for = |work: u64| work.checked_div(last.assumed).unwrap_or(1);
        let wanted = units_for(self.light_fuel).max(units_for(QUICK_FUEL).min(FEW_UNITS));
        // Positions are even, so a single unit would never show that every other one is slow.
        let wanted = if last.is_lower_bound { 2 } else { wanted };
        let mut units = wanted.min(position / 2).clamp(1, end.min(task.units()));
        let expected = if last.is_lower_bound {
            0
        } else {
            last.measured
        };
        let work = position.saturating_mul(FUEL_PER_POSITION).max(2 * expected);
        let work = work.clamp(SAMPLE_FUEL, UNIT_FUEL);
        let (fuel, mut floor) = (self.start + work, 1);
        let mut ended = self.map(task.input(end - units..end), fuel).await;
        if ended == TrialEnd::OutOfFuel && units > FEW_UNITS {
            // So many units may still be light, one by one.
            (floor, units) = (work.div_ceil(units), FEW_UNITS);
            ended = self.map(task.input(end - units..end), fuel).await;
        }
        let mut sample = Sample {
            good_work: self.good_work(),
            is_lower_bound: ended == TrialEnd::OutOfFuel,
            has_failed: ended == TrialEnd::Failed,
            ..last
        };
        match ended {
            TrialEnd::Done(output) => {
                sample.measured = floor.max(output.fuel.saturating_sub(self.start) / units);
                let returned = self
                    .pool
                    .map_or(0, |_| output.bytes * FUEL_PER_BYTE / units);
                let earlier = last.assumed / if last.assumed > SAMPLE_FUEL { 4 } else { 2 };
                sample.assumed = sample.measured.max(returned).max(earlier);
            }
            TrialEnd::OutOfFuel => {
                sample.measured = fuel.min(self.fuel_limit).saturating_sub(self.start) / units;
                sample.assumed = sample.good_work;
            }
            TrialEnd::Failed => {}
        }
        sample
    }
}
