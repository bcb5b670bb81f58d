//! Demand for a program's machine code: when compiling is worth it, and when runs wait for it.

use std::time::Duration;

/// A module with up to so much code is compiled in about a second, so no run waits for it, bytes.
/// The times below are for such a module. Larger ones get more in proportion.
const SMALL_CODE_BYTES: usize = 512 << 10;
/// Interpreted computing time, over all runs, after which a program is compiled. It is about a
/// tenth of what compiling takes: what has run for so long usually goes on.
const WORTH_COMPILING: Duration = Duration::from_millis(100);
/// A long-lived engine interprets short runs of a large program for so long before it has them wait
/// for the compiler. It is about half of what compiling takes.
const WORTH_WAITING: Duration = Duration::from_millis(600);

/// How long a run has been interpreted.
#[derive(Debug, Clone, Copy)]
pub(super) struct RunProgress {
    /// Computing time.
    pub(super) spent: Duration,
    /// Whether it may pass its wall-clock limit unless it becomes machine code.
    pub(super) is_late: bool,
}

#[derive(Debug)]
pub(super) struct Demand {
    /// Size of the code section. Data costs the compiler no time.
    code_bytes: usize,
    is_long_lived: bool,
    /// Interpreted computing time of all runs.
    pub(super) spent: Duration,
    /// Whether the compiler must begin now, and not only in the next pause.
    pub(super) is_urgent: bool,
}

impl Demand {
    pub(super) const fn new(code_bytes: usize, is_long_lived: bool) -> Self {
        Self {
            code_bytes,
            is_long_lived,
            spent: Duration::ZERO,
            is_urgent: false,
        }
    }

    /// Whether runs may have to wait for loading or compiling.
    pub(super) const fn is_large(&self) -> bool {
        self.code_bytes > SMALL_CODE_BYTES
    }

    /// Counts more computing time of a run.
    pub(super) fn count(&mut self, more: Duration, run: RunProgress) {
        self.spent = self.spent.saturating_add(more);
        let budget = if self.is_long_lived && self.is_large() {
            WORTH_WAITING
        } else {
            WORTH_COMPILING
        };
        self.is_urgent |= self.spent >= self.scale(budget)
            || run.spent >= self.scale(WORTH_COMPILING)
            || (run.is_late && self.is_large());
    }

    pub(super) fn is_worth_compiling(&self) -> bool {
        self.is_urgent || self.spent >= self.scale(WORTH_COMPILING)
    }

    pub(super) const fn is_worth_waiting(&self) -> bool {
        self.is_urgent && self.is_large()
    }

    /// Turns a time for a small module into one for this module.
    pub(super) fn scale(&self, time: Duration) -> Duration {
        let factor = self.code_bytes.div_ceil(SMALL_CODE_BYTES);
        time.saturating_mul(factor.try_into().unwrap_or(u32::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether a program is worth compiling after so many runs of this length, and whether that is
    /// urgent.
    fn after(mut demand: Demand, runs: u32, ms: u64, is_late: bool) -> [bool; 2] {
        let spent = Duration::from_millis(ms);
        for _ in 0..runs {
            demand.count(spent, RunProgress { spent, is_late });
        }
        [demand.is_worth_compiling(), demand.is_urgent]
    }

    #[test]
    fn a_long_lived_engine_lets_a_few_short_runs_of_a_large_program_finish_first() {
        let large = |is_long_lived| Demand::new(5 << 20, is_long_lived);
        assert_eq!(after(large(true), 1, 500, false), [false, false]);
        assert_eq!(after(large(true), 11, 500, false), [true, false]);
        assert_eq!(after(large(true), 12, 500, false), [true, true]);
        assert_eq!(after(large(true), 1, 1_000, false), [true, true]);
        assert_eq!(after(large(false), 2, 500, false), [true, true]);
        assert_eq!(after(Demand::new(9, true), 2, 50, false), [true, true]);
    }

    #[test]
    fn a_late_run_has_a_large_program_compiled_at_once() {
        assert_eq!(after(Demand::new(99 << 20, true), 1, 20, true), [true; 2]);
        assert_eq!(after(Demand::new(9, true), 1, 20, true), [false; 2]);
    }
}
