//! Processor times that the crate `sysinfo` lacks: of children that have ended, and of the whole
//! machine on Windows.

#[cfg(windows)]
mod windows;

use std::time::Duration;
#[cfg(windows)]
pub use windows::{count_ended, of_ended_children, of_machine};

/// Times of all cores together, since the machine started.
#[derive(Debug, Clone, Copy, Default)]
pub struct MachineTimes {
    idle: Duration,
    all: Duration,
}

impl MachineTimes {
    /// The share of the time since `before` in which the cores were busy, from 0 to 1.
    pub fn busy_share_since(self, before: Self) -> f64 {
        let all = self.all.saturating_sub(before.all);
        let busy = all.saturating_sub(self.idle.saturating_sub(before.idle));
        if all.is_zero() {
            return 0.0;
        }
        busy.div_duration_f64(all)
    }
}

/// The sum for all children that this process has waited for (`RUSAGE_CHILDREN` in getrusage(2)).
#[cfg(unix)]
#[expect(unsafe_code, reason = "the standard library has no such call")]
pub fn of_ended_children() -> Duration {
    // SAFETY: `rusage` consists of integers and outlives the call. If that fails, they stay zero.
    let usage = unsafe {
        let mut usage: libc::rusage = std::mem::zeroed();
        libc::getrusage(libc::RUSAGE_CHILDREN, &raw mut usage);
        usage
    };
    let duration = |time: libc::timeval| {
        Duration::from_secs(u64::try_from(time.tv_sec).unwrap_or(0))
            + Duration::from_micros(u64::try_from(time.tv_usec).unwrap_or(0))
    };
    duration(usage.ru_utime) + duration(usage.ru_stime)
}

/// The system counts a child when it is waited for.
#[cfg(unix)]
pub const fn count_ended(_child: &std::process::Child) {}

/// `sysinfo` measures the machine well on these systems.
#[cfg(unix)]
pub const fn of_machine() -> Option<MachineTimes> {
    None
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_child_counts_once_it_has_been_waited_for() {
        let before = of_ended_children();
        let mut child = crate::tools::shell("i=0; while [ $i -lt 9999 ]; do i=$((i+1)); done");
        assert!(child.status().unwrap().success());
        assert!(of_ended_children() > before);
    }

    #[test]
    fn the_busy_share_is_that_of_the_time_between_two_readings() {
        let times = |idle, all| MachineTimes {
            idle: Duration::from_secs(idle),
            all: Duration::from_secs(all),
        };
        let share = |now: MachineTimes| now.busy_share_since(times(90, 100)).to_string();
        assert_eq!(share(times(91, 104)), "0.75");
        assert_eq!(share(times(90, 100)), "0");
    }
}
