//! The lowest scheduling priority, for processes that should use only idle processor time.

#[cfg(target_os = "linux")]
mod linux;
#[cfg(target_os = "linux")]
mod session;

#[cfg(target_os = "linux")]
pub use linux::{competing_control_group, lower};
#[cfg(target_os = "linux")]
pub use session::continue_in_low_session;

/// Gives this process the lowest priority.
#[cfg(all(unix, not(target_os = "linux")))]
#[expect(unsafe_code, reason = "the standard library has no such call")]
pub fn lower() {
    // Not `PRIO_DARWIN_BG`, which would leave the performance cores of an idle Mac unused.
    // SAFETY: the call takes no pointer.
    unsafe { libc::setpriority(libc::PRIO_PROCESS, 0, 20) };
}

/// Gives this process the lowest priority.
#[cfg(windows)]
#[expect(unsafe_code, reason = "the standard library has no such call")]
pub fn lower() {
    use windows_sys::Win32::System::Threading::{
        GetCurrentProcess, IDLE_PRIORITY_CLASS, SetPriorityClass,
    };
    // SAFETY: the handle of the current process is always valid, and need not be closed.
    unsafe { SetPriorityClass(GetCurrentProcess(), IDLE_PRIORITY_CLASS) };
}

/// Only Linux divides the processor among sessions.
#[cfg(not(target_os = "linux"))]
pub const fn continue_in_low_session() {}

/// Only Linux has control groups.
#[cfg(not(target_os = "linux"))]
pub const fn competing_control_group() -> Option<String> {
    None
}
