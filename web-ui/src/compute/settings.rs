//! The user's limits, saved in localStorage.

use super::schedule::Hours;
use crate::browser;

const SLOTS: &str = "manyhands.slots";
const MEMORY: &str = "manyhands.memory-mib";
const ON_BATTERY: &str = "manyhands.on-battery";
const YIELDS: &str = "manyhands.yields";
const LARGE_TASKS: &str = "manyhands.large-tasks";
const ONLY_PUBLIC: &str = "manyhands.only-public";
const HOURS: &str = "manyhands.hours";
const DATA: &str = "manyhands.data-mib";

/// Choices for the daily data cap, MiB.
pub(crate) const DATA_MIB: [u32; 4] = [100, 500, 2048, 10_240];
/// Default memory of one task, MiB: twice the default limit of jobs.
const DEFAULT_MEMORY_MIB: u32 = 512;
/// Maximum number of cores. Browsers report fewer, but a saved number may be anything.
const MAX_SLOTS: u16 = 128;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a checkbox of its own"
)]
pub(crate) struct Settings {
    /// Tasks that run at once, each on a core.
    pub(crate) slots: u16,
    /// Maximum memory of one task, MiB.
    pub(crate) memory_mib: u32,
    /// Whether to take large modules, large files and long tasks. Never on a phone or tablet.
    pub(crate) large_tasks: bool,
    /// Whether to help only jobs in the public list.
    pub(crate) only_public: bool,
    /// Whether to compute on battery, too.
    pub(crate) on_battery: bool,
    /// Whether to pause while the CPU is at its limit. The node itself is part of that load, so the
    /// user decides.
    pub(crate) yields: bool,
    /// Compute only at these hours.
    pub(crate) hours: Option<Hours>,
    /// Daily data cap, MiB.
    pub(crate) data_mib: Option<u32>,
}

impl Settings {
    /// The limits that were chosen in this browser.
    pub(crate) fn saved() -> Self {
        let slots = browser::saved(SLOTS).and_then(|text| text.parse().ok());
        let memory = browser::saved(MEMORY).and_then(|text| text.parse().ok());
        Self {
            slots: slots
                .unwrap_or_else(|| default_slots(cores()))
                .clamp(1, cores()),
            memory_mib: memory
                .filter(|memory| memory_choices().contains(memory))
                .unwrap_or(DEFAULT_MEMORY_MIB),
            large_tasks: !browser::is_phone()
                && browser::saved(LARGE_TASKS).as_deref() != Some("no"),
            only_public: is_yes(ONLY_PUBLIC),
            on_battery: is_yes(ON_BATTERY),
            yields: is_yes(YIELDS),
            hours: browser::saved(HOURS).and_then(|text| text.parse().ok()),
            data_mib: browser::saved(DATA)
                .and_then(|text| text.parse().ok())
                .filter(|mib| DATA_MIB.contains(mib)),
        }
    }

    /// Writes only what differs, so that it cannot undo a change in another tab.
    pub(super) fn save_changes(self, before: Self) {
        for (entry, old) in self.entries().into_iter().zip(before.entries()) {
            if entry != old {
                browser::save(entry.0, &entry.1);
            }
        }
    }

    fn entries(self) -> [(&'static str, String); 8] {
        let word = |is_on| String::from(if is_on { "yes" } else { "no" });
        [
            (SLOTS, self.slots.to_string()),
            (MEMORY, self.memory_mib.to_string()),
            (ON_BATTERY, word(self.on_battery)),
            (YIELDS, word(self.yields)),
            (ONLY_PUBLIC, word(self.only_public)),
            (LARGE_TASKS, word(self.large_tasks)),
            (HOURS, self.hours.map_or_default(|hours| hours.to_string())),
            (DATA, self.data_mib.map_or_default(|mib| mib.to_string())),
        ]
    }

    /// Whether both allow the same kinds and numbers of tasks. The other limits only pause the node.
    pub(super) const fn takes_same_tasks(self, other: Self) -> bool {
        self.slots == other.slots
            && self.memory_mib == other.memory_mib
            && self.large_tasks == other.large_tasks
            && self.only_public == other.only_public
    }

    /// Maximum memory of one task, pages of 64 KiB.
    pub(super) const fn memory_pages(self) -> u32 {
        self.memory_mib.saturating_mul(16)
    }
}

/// Choices for the memory of one task, MiB.
pub(crate) fn memory_choices() -> &'static [u32] {
    if browser::is_phone() {
        &[128, 256, 512, 1024]
    } else {
        &[128, 256, 512, 1024, 2048]
    }
}

fn is_yes(name: &str) -> bool {
    browser::saved(name).as_deref() == Some("yes")
}

/// Number of cores that the browser reports.
pub(crate) fn cores() -> u16 {
    let reported = browser::window().navigator().hardware_concurrency();
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a cast of any float saturates, and the number is clamped"
    )]
    let cores = reported as u16;
    cores.clamp(1, MAX_SLOTS)
}

/// Half of the cores, so that the user can still work on the machine.
pub(crate) const fn default_slots(cores: u16) -> u16 {
    if cores < 2 { 1 } else { cores / 2 }
}

#[cfg(test)]
mod tests {
    use super::default_slots;

    #[test]
    fn half_of_the_cores_are_used_and_at_least_one() {
        assert_eq!([1, 2, 3, 8].map(default_slots), [1, 1, 1, 4]);
    }
}
