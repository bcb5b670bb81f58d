//! Counts the work of an engine, and ends checks that take too long. QuickJS asks whether to stop
//! after every 10,000 calls and jumps (`JS_INTERRUPT_COUNTER_INIT`). Each question is a tick.

use std::cell::Cell;

/// Ticks that a check may always use. On other values than its own, a script may loop for ever.
pub(crate) const CHECK_TICKS: u32 = 200;

#[derive(Debug, Default)]
pub(crate) struct Steps {
    ticks: Cell<u32>,
    /// `None` outside a check.
    limit: Cell<Option<u32>>,
}

impl Steps {
    /// Returns whether the engine must stop.
    pub(crate) fn tick(&self) -> bool {
        self.ticks.update(|ticks| ticks.saturating_add(1));
        self.limit.get().is_some_and(|limit| self.ticks() > limit)
    }

    pub(crate) fn ticks(&self) -> u32 {
        self.ticks.get()
    }

    /// Runs a check, and stops the engine if that needs more than so many further `ticks`.
    pub(crate) fn within<T>(&self, ticks: u32, check: impl FnOnce() -> T) -> T {
        self.limit.set(Some(self.ticks().saturating_add(ticks)));
        let result = check();
        self.limit.set(None);
        result
    }
}
