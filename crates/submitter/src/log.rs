//! Reads the log of a ledger and checks that it only grows. The server's answers are not trusted.

pub mod blocks;
pub mod entry_check;
pub mod error;
pub mod growth;
pub mod head;
pub mod job_bundle;
pub mod policies;
pub mod reader;
pub mod restored;
#[cfg(test)]
mod tests;
pub mod whole;

use crate::call::{Call, Caller};
use crate::error::{ClientError, MissingEvidence};
use crate::request_sender::RequestSender;
use crate::transport::Transport;
use bytes::Bytes;
use error::LedgerError;
use shared::api::routes::{Raw, Request};
use std::fmt::Display;
use std::time::Duration;

/// How often a server that is behind is asked again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CatchUp {
    /// Number of pauses.
    pub pauses: u32,
    /// Length of each.
    pub pause: Duration,
}

/// Source of a log: the routes below `/api/v1/ledger` of a server, or files with the same paths.
pub trait LogPaths {
    /// Reads a path, at most `max` bytes. `None` if it does not exist.
    fn read(
        &self,
        path: &str,
        max: u64,
    ) -> impl Future<Output = Result<Option<Bytes>, ClientError>>;

    /// Address or folder, for messages.
    fn name(&self) -> String;

    /// How long the source may take to have what was seen before.
    fn catch_up(&self) -> CatchUp;

    fn wait(&self, time: Duration) -> impl Future<Output = ()>;

    /// The error for a `part` that the ledger is known to have, and this source has not.
    fn lacks(&self, part: impl Display) -> LedgerError {
        let at = self.name();
        let part = part.to_string();
        MissingEvidence::Part { at, part }.into()
    }

    /// Like [`read`](Self::read), for paths that every ledger has.
    fn expect(&self, path: &str, max: u64) -> impl Future<Output = Result<Bytes, LedgerError>> {
        async move {
            let found = self.read(path, max).await?;
            found.ok_or_else(|| LedgerError::NoLedger {
                at: self.name(),
                path: path.to_owned(),
            })
        }
    }
}

/// Reads a route of the ledger, without credentials. `None` if the server has no such thing.
pub async fn read_route<T: Transport>(
    transport: &T,
    request: Request<Raw>,
    max: u64,
) -> Result<Option<Bytes>, ClientError> {
    let call = Call::of(Caller::Anyone, request);
    let sender = RequestSender::without_ledger(transport);
    match sender.bytes(&call, max).await {
        Ok(bytes) => Ok(Some(bytes)),
        Err(ClientError::Refused(problem)) if problem.status == 404 => Ok(None),
        Err(error) => Err(error),
    }
}
