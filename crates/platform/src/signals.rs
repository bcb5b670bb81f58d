//! Requests to stop this process: signals, and on Windows the events of its console.

use std::io;
use std::task::{Context, Poll};
#[cfg(unix)]
use tokio::signal::unix::{SignalKind, signal};
#[cfg(windows)]
use tokio::signal::windows::{ctrl_break, ctrl_c, ctrl_close, ctrl_shutdown};

type Listener = Box<dyn FnMut(&mut Context<'_>) -> Poll<Option<()>> + Send>;

/// On Windows each kind of event has its own type.
macro_rules! listener {
    ($stream:expr) => {{
        let mut stream = $stream;
        Box::new(move |context: &mut Context<'_>| stream.poll_recv(context))
    }};
}

/// Receives some kinds of signals, which then no longer end the process. It needs tokio's runtime.
pub struct Signals(Vec<Listener>);

impl Signals {
    /// Ctrl-C. On Windows also Ctrl-Break, the only one that a program can send to a single child.
    pub fn interrupts() -> io::Result<Self> {
        let mut signals = Self(Vec::new());
        #[cfg(unix)]
        signals.add(listener!(signal(SignalKind::interrupt())?));
        #[cfg(windows)]
        {
            signals.add(listener!(ctrl_c()?));
            signals.add(listener!(ctrl_break()?));
        }
        Ok(signals)
    }

    /// Interrupts and SIGTERM. On Windows, closing the console or shutting down stands for SIGTERM.
    pub fn stop_requests() -> io::Result<Self> {
        let mut signals = Self::interrupts()?;
        #[cfg(unix)]
        signals.add(listener!(signal(SignalKind::terminate())?));
        #[cfg(windows)]
        {
            signals.add(listener!(ctrl_close()?));
            signals.add(listener!(ctrl_shutdown()?));
        }
        Ok(signals)
    }

    fn add(&mut self, listener: Listener) {
        self.0.push(listener);
    }

    /// Waits for the next signal.
    pub async fn receive(&mut self) {
        let received = std::future::poll_fn(|context| {
            for listener in &mut self.0 {
                if listener(context) == Poll::Ready(Some(())) {
                    return Poll::Ready(());
                }
            }
            Poll::Pending
        });
        received.await;
    }
}

impl std::fmt::Debug for Signals {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Signals").finish_non_exhaustive()
    }
}
