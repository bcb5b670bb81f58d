//! Processor times on Windows. See `GetSystemTimes` and `GetProcessTimes` in the documentation of
//! Win32.

#![expect(unsafe_code, reason = "calls Windows")]

use super::MachineTimes;
use std::os::windows::io::AsRawHandle as _;
use std::process::Child;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use windows_sys::Win32::Foundation::FILETIME;
use windows_sys::Win32::System::Threading::{GetProcessTimes, GetSystemTimes};

/// The sum that other systems keep for each process, in ticks of 100 ns.
static ENDED_TICKS: AtomicU64 = AtomicU64::new(0);

/// The sum for all children that were given to [`count_ended`].
pub fn of_ended_children() -> Duration {
    duration(ENDED_TICKS.load(Ordering::Relaxed))
}

/// Call this once for a child that has ended. Its times last as long as its handle.
pub fn count_ended(child: &Child) {
    let [mut created, mut ended, mut kernel, mut user] = [FILETIME::default(); 4];
    // SAFETY: the handle is open, and the times outlive the call. If that fails, they stay zero.
    unsafe {
        GetProcessTimes(
            child.as_raw_handle(),
            &raw mut created,
            &raw mut ended,
            &raw mut kernel,
            &raw mut user,
        );
    }
    ENDED_TICKS.fetch_add(ticks(kernel) + ticks(user), Ordering::Relaxed);
}

/// With more than 64 cores, these are the times of this thread's processor group.
pub fn of_machine() -> Option<MachineTimes> {
    let [mut idle, mut kernel, mut user] = [FILETIME::default(); 3];
    // SAFETY: the times outlive the call.
    let returned = unsafe { GetSystemTimes(&raw mut idle, &raw mut kernel, &raw mut user) };
    (returned != 0).then(|| MachineTimes {
        idle: duration(ticks(idle)),
        // The kernel's time includes the idle time.
        all: duration(ticks(kernel) + ticks(user)),
    })
}

fn ticks(time: FILETIME) -> u64 {
    (u64::from(time.dwHighDateTime) << 32) | u64::from(time.dwLowDateTime)
}

const fn duration(ticks: u64) -> Duration {
    Duration::from_micros(ticks / 10)
}
