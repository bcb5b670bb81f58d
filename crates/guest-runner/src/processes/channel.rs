//! The connection to a guest process, and how the process is started with it.
//!
//! `Channel` is the end of the parent, whose reads and writes have timeouts. `GuestEnd` is the other
//! one. Both are read and written through shared references.

#[cfg(any(test, windows))]
mod timed_pipes;
#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(super) use unix::{Channel, GuestEnd, inherited_code, inherited_end, set_suspended, spawn};
#[cfg(windows)]
pub(super) use windows::{Channel, GuestEnd, inherited_code, inherited_end, set_suspended, spawn};

use std::time::Duration;

/// How long the parent waits for a guest process.
#[derive(Debug, Clone, Copy)]
pub(super) struct Timeouts {
    pub(super) read: Duration,
    pub(super) write: Duration,
}
