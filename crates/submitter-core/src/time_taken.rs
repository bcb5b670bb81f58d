//! How long a finished job took, and how long the reader's machine would take alone.

use crate::time_estimate::{USUAL_FUEL_PER_SECOND, scaled};
use serde::{Deserialize, Serialize};
use shared::text::plural::counted;
use shared::text::time_words::time_words;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Machine code is about this much faster than the interpreter (docs/benchmarks.md).
const COMPILED_SPEEDUP: u64 = 10;
/// A run with less fuel mostly measures the start of the sandbox.
const MEASURABLE_FUEL: u64 = USUAL_FUEL_PER_SECOND / 20;

/// A task that this machine has recomputed.
#[derive(Debug, Clone, Copy)]
pub struct TimedRun {
    pub fuel: u64,
    /// Microseconds, without downloading and compiling.
    pub us: u64,
    /// Whether it was interpreted only because its machine code was not ready.
    pub is_cold: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeTaken {
    pub took_ms: u64,
    /// Number of results that came from earlier jobs. `alone_ms` includes them.
    pub reused: u32,
    /// `None` if nothing was recomputed.
    pub alone_ms: Option<u64>,
    /// The cores that `alone_ms` assumes.
    pub cores: u16,
}

impl TimeTaken {
    pub fn was_slower(&self) -> bool {
        self.alone_ms.is_some_and(|alone| alone < self.took_ms)
    }

    pub fn line(&self) -> String {
        let took = time_words(self.took_ms);
        let took = match self.reused {
            0 => format!("Took {took}."),
            count => format!("Took {took}, with {}.", counted(count, "reused result")),
        };
        let Some(alone) = self.alone_ms.map(time_words) else {
            return format!("{took} No task was recomputed here for a comparison.");
        };
        let cores = counted(self.cores, "core");
        let line = format!(
            "{took} This machine alone would take about {alone} in the sandbox, on {cores}."
        );
        if self.was_slower() {
            line + " The volunteers were slower."
        } else {
            line
        }
    }
}

/// Time for tasks with these amounts of fuel, if each goes to the next free core. Scaling by fuel
/// makes a small sample enough even for uneven tasks.
pub fn alone_ms(
    sample: &[TimedRun],
    tasks: impl IntoIterator<Item = u64>,
    cores: u16,
) -> Option<u64> {
    let is_cold = sample.iter().all(|run| run.is_cold);
    let runs = || sample.iter().filter(move |run| run.is_cold == is_cold);
    let mean = |value: fn(&TimedRun) -> u64| {
        let sum = runs().map(value).fold(0, u64::saturating_add);
        sum.checked_div(runs().count() as u64)
    };
    let run_fuel = mean(|run| run.fuel)?;
    let run_us = mean(|run| run.us)? / if is_cold { COMPILED_SPEEDUP } else { 1 };
    let mut free_at = BinaryHeap::from(vec![Reverse(0_u64); cores.into()]);
    for fuel in tasks {
        let us = if run_fuel < MEASURABLE_FUEL {
            run_us
                + scaled(
                    fuel.saturating_sub(run_fuel),
                    1_000_000,
                    USUAL_FUEL_PER_SECOND,
                )
        } else {
            scaled(fuel, run_us, run_fuel)
        };
        let Reverse(at) = free_at.pop()?;
        free_at.push(Reverse(at.saturating_add(us)));
    }
    free_at.into_iter().map(|Reverse(us)| us / 1000).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FUEL: u64 = USUAL_FUEL_PER_SECOND;

    fn run(fuel: u64, ms: u64, is_cold: bool) -> TimedRun {
        TimedRun {
            fuel,
            us: ms * 1000,
            is_cold,
        }
    }

    #[test]
    fn the_time_alone_follows_the_fuel_of_each_task_and_the_cores() {
        let sample = [run(FUEL, 2_000, false)];
        assert_eq!(alone_ms(&sample, [FUEL; 9], 4), Some(6_000));
        assert_eq!(alone_ms(&sample, [FUEL, 50 * FUEL], 4), Some(100_000));
        assert_eq!(alone_ms(&[], [FUEL], 4), None);
    }

    #[test]
    fn the_time_alone_multiplies_neither_a_cold_start_nor_a_trivial_task() {
        let (cold, warm) = (run(FUEL, 30_000, true), run(FUEL, 2_000, false));
        assert_eq!(alone_ms(&[cold, warm], [FUEL; 10], 1), Some(20_000));
        assert_eq!(alone_ms(&[cold], [FUEL; 10], 1), Some(30_000));
        assert_eq!(alone_ms(&[run(9, 5, false)], [9, FUEL + 9], 1), Some(1_010));
    }

    #[test]
    fn the_last_line_admits_that_volunteers_were_slower() {
        let line = |reused, alone_ms| {
            TimeTaken {
                took_ms: 150_000,
                reused,
                alone_ms,
                cores: 8,
            }
            .line()
        };
        assert_eq!(
            line(0, Some(42_400)),
            "Took 2.5 minutes. This machine alone would take about 42 s in the sandbox, on 8 cores. The volunteers were slower."
        );
        assert!(line(0, Some(7_200_000)).ends_with("2 hours in the sandbox, on 8 cores."));
        assert_eq!(
            line(3, None),
            "Took 2.5 minutes, with 3 reused results. No task was recomputed here for a comparison."
        );
    }
}
