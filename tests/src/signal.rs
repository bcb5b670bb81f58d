//! Pauses and resumes a process of a test.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::process::Child;

/// Pauses a process until [`resume`].
pub(crate) fn pause(process: &Child) {
    send(process, Signal::SIGSTOP);
}

/// Resumes a process.
pub(crate) fn resume(process: &Child) {
    send(process, Signal::SIGCONT);
}

/// Asks a process to stop, as `kill` and `timeout` do.
pub(crate) fn terminate(process: &Child) {
    send(process, Signal::SIGTERM);
}

/// Interrupts a process, as Ctrl-C does.
pub(crate) fn interrupt(process: &Child) {
    send(process, Signal::SIGINT);
}

/// Tells a process to read its settings again.
pub(crate) fn hang_up(process: &Child) {
    send(process, Signal::SIGHUP);
}

fn send(process: &Child, signal: Signal) {
    let id = Pid::from_raw(process.id().cast_signed());
    kill(id, signal).expect("our own process takes signals");
}
