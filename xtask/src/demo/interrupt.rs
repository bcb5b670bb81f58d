//! Signals that end the demo: Ctrl-C, a closed terminal, and SIGTERM.

use anyhow::{Context as _, Result, bail};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::Duration;

/// A signal to end the demo.
#[derive(Debug)]
pub(super) struct Interrupt(Receiver<()>);

impl Interrupt {
    /// A process can call this only once.
    pub(super) fn listen() -> Result<Self> {
        let (sender, receiver) = sync_channel(1);
        // If the queue is full, a signal is already waiting there.
        ctrlc::set_handler(move || {
            let _ = sender.try_send(());
        })
        .context("cannot listen for Ctrl-C")?;
        Ok(Self(receiver))
    }

    /// An interrupt that never arrives.
    #[cfg(test)]
    pub(super) fn never() -> Self {
        let (sender, receiver) = sync_channel(1);
        std::mem::forget(sender);
        Self(receiver)
    }

    /// Waits for `pause`, or fails as soon as a signal arrives.
    pub(super) fn pause(&self, pause: Duration) -> Result<()> {
        if self.arrives_within(pause) {
            bail!("stopped by Ctrl-C");
        }
        Ok(())
    }

    /// Waits up to `pause` for a signal. Returns whether one arrived.
    pub(super) fn arrives_within(&self, pause: Duration) -> bool {
        self.0.recv_timeout(pause) != Err(RecvTimeoutError::Timeout)
    }
}
