//! Lets a reader that waits outlast an outage of the ledger. Its transport already repeats requests
//! that get no answer; this covers answers that lack evidence.

use super::{Machine, Pace, ReadError, Reader, Server, Stage, Wait};
use crate::collection::Host;
use crate::transport::Transport;
use std::time::Duration;

/// Time between two tries.
pub(super) const PAUSE: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Outage {
    /// When the first of the last failed steps ended.
    since: Option<Duration>,
}

impl Outage {
    pub(super) const fn lasts(&self) -> bool {
        self.since.is_some()
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Turns a step that has failed for missing evidence into one that waits, for as long as the
    /// client would wait for a server that is down. A page shows the error, and asks again itself.
    pub(super) fn outlast_outage<T: Transport, L>(
        &mut self,
        server: Option<&Server<'_, T, L>>,
        stepped: Result<Stage, ReadError<M::Error>>,
    ) -> Result<Stage, ReadError<M::Error>> {
        let since = self.outage.since.take();
        let (Err(ReadError::Ledger(error)), Some(server)) = (&stepped, server) else {
            return stepped;
        };

        let waits = self.options.wait != Wait::No && !matches!(server.pace, Pace::Page(_));
        let evidence = match error.missing_evidence() {
            Some(evidence) if waits => evidence,
            _ => return stepped,
        };

        let transport = server.client.transport();
        let now = transport.elapsed();
        if since.is_none() {
            transport.notice(&format!("{evidence} (trying again)"));
        }

        let since = since.unwrap_or(now);
        if now.saturating_sub(since) > transport.retry_limit().time {
            return stepped;
        }
        self.outage.since = Some(since);
        Ok(Stage::Proving)
    }
}
