//! Signals that stop a server or a volunteer.

use super::failure::usage;
use anyhow::Result;
use platform::signals::Signals;
use std::time::Duration;
#[cfg(all(unix, feature = "server"))]
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Signals within this time count as one: `timeout` sends SIGTERM to the process and then to its
/// group.
const ONE_REQUEST: Duration = Duration::from_secs(1);

#[cfg(all(unix, feature = "server"))]
pub(super) fn listen(kind: SignalKind) -> Result<Signal> {
    signal(kind).map_err(|error| cannot_receive(&error))
}

fn cannot_receive(error: &std::io::Error) -> anyhow::Error {
    usage(format!("cannot receive signals: {error}"))
}

/// Returns a token that the first Ctrl-C or SIGTERM cancels. A later signal ends the process
/// immediately.
pub(super) fn stop_on_signal() -> Result<CancellationToken> {
    let stop = CancellationToken::new();
    let told = stop.clone();
    let mut requests = Signals::stop_requests().map_err(|error| cannot_receive(&error))?;
    tokio::spawn(async move {
        let mut first: Option<Instant> = None;
        loop {
            requests.receive().await;
            match first {
                None => {
                    eprintln!("Stopping. Press Ctrl-C again to stop immediately.");
                    told.cancel();
                    first = Some(Instant::now());
                }
                Some(first) if first.elapsed() < ONE_REQUEST => {}
                Some(_) => {
                    eprintln!("Stopped immediately.");
                    std::process::exit(super::console::INTERRUPTED);
                }
            }
        }
    });
    Ok(stop)
}
