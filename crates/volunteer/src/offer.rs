//! Default number of slots and memory for each task. Together the tasks get at most half of the
//! machine's memory, so that other programs keep theirs.

use super::MAX_SLOTS;
use shared::job::{Limits, MAX_MEMORY_PAGES};
use sysinfo::{ProcessRefreshKind, ProcessesToUpdate, System};

const PAGE_BYTES: u64 = 64 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Offer {
    /// Tasks that run in parallel.
    pub slots: u16,
    /// Memory limit for each task, pages of 64 KiB.
    pub memory_pages: u32,
}

impl Offer {
    /// Computes the offer of a machine. `slots` and `memory_pages` are set by the owner and take
    /// precedence. If memory is short, there are fewer slots, so that each has the memory that jobs
    /// need by default.
    pub fn of(
        cores: usize,
        machine_bytes: Option<u64>,
        slots: Option<u16>,
        memory_pages: Option<u32>,
    ) -> Self {
        let budget = machine_bytes.map_or(u64::MAX, |bytes| bytes / 2 / PAGE_BYTES);
        let slots = slots.unwrap_or_else(|| {
            let each = memory_pages.unwrap_or(Limits::default().memory_pages);
            let fitting = budget / u64::from(each.max(1));
            let cores = u16::try_from(cores).unwrap_or(MAX_SLOTS);
            let most = cores.clamp(1, MAX_SLOTS);
            u16::try_from(fitting).unwrap_or(MAX_SLOTS).clamp(1, most)
        });
        let memory_pages = memory_pages.unwrap_or_else(|| {
            let share = budget / u64::from(slots.max(1));
            u32::try_from(share).unwrap_or(u32::MAX).max(1)
        });
        Self {
            slots,
            memory_pages: memory_pages.min(MAX_MEMORY_PAGES),
        }
    }
}

/// Memory that this process can use: that of the machine, or the limit of its control group (a
/// container, a systemd unit) if that is lower. `None` if the system does not say.
pub fn machine_bytes() -> Option<u64> {
    let mut system = System::new().ok()?;
    system.refresh_memory();
    let mut found = Some(system.total_memory()).filter(|bytes| *bytes > 0);
    let mut limit = |group: Option<sysinfo::CGroupLimits>| {
        if let Some(group) = group {
            found = Some(found.map_or(group.total_memory, |bytes| bytes.min(group.total_memory)));
        }
    };
    limit(system.cgroup_limits());
    if let Ok(own) = sysinfo::get_current_pid() {
        let only = ProcessesToUpdate::Some(&[own]);
        system.refresh_processes_specifics(only, false, ProcessRefreshKind::nothing());
        limit(
            system
                .process(own)
                .and_then(sysinfo::Process::cgroup_limits),
        );
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: u64 = 1 << 30;

    /// Slots, and MiB of each.
    fn offer(
        cores: usize,
        machine: u64,
        slots: Option<u16>,
        memory_mib: Option<u32>,
    ) -> (u16, u32) {
        let memory_pages = memory_mib.map(|mib| mib * 16);
        let offer = Offer::of(cores, Some(machine), slots, memory_pages);
        (offer.slots, offer.memory_pages / 16)
    }

    #[test]
    fn all_slots_together_take_half_of_the_machine() {
        assert_eq!(offer(16, 16 * GIB, None, None), (16, 512));
        assert_eq!(
            offer(4, 64 * GIB, None, None),
            (4, 2048),
            "no task has more"
        );
        assert_eq!(offer(8, 16 * GIB, Some(2), None), (2, 2048));
        assert_eq!(offer(2, 2 * GIB, Some(16), None), (16, 64));
    }

    #[test]
    fn where_memory_is_short_there_are_fewer_slots_that_can_run_usual_jobs() {
        assert_eq!(offer(16, 2 * GIB, None, None), (4, 256));
        assert_eq!(offer(4, GIB / 4, None, None), (1, 128));
        assert_eq!(offer(16, 16 * GIB, None, Some(1024)), (8, 1024));
    }

    #[test]
    fn what_the_owner_says_stands() {
        assert_eq!(offer(2, GIB, Some(8), Some(1024)), (8, 1024));
        assert_eq!(offer(2, GIB, Some(1), Some(64)), (1, 64));
    }

    #[test]
    fn a_machine_that_does_not_say_what_it_has_offers_all_that_a_task_can_use() {
        let offer = Offer::of(4, None, None, None);
        assert_eq!((offer.slots, offer.memory_pages), (4, MAX_MEMORY_PAGES));
        assert_eq!(Offer::of(0, Some(0), None, None).slots, 1);
    }

    #[test]
    fn this_machine_has_some_memory() {
        let bytes = machine_bytes().unwrap();
        assert!(bytes > 64 << 20, "{bytes}");
    }
}
