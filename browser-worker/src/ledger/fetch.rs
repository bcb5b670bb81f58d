//! The ledger's HTTP routes. Callers check the answers.

use crate::transport::FetchTransport;
use bytes::Bytes;
use gloo_timers::future::sleep;
use page_protocol::ledger::NotFetched;
use shared::api::routes::{self, Raw, Request};
use std::time::Duration;
use submitter::error::ClientError;
use submitter::log::{CatchUp, LogPaths, read_route};

/// Size limit for an answer, bytes: 256 entries of 64 KiB, and some room.
const MAX_BYTES: u64 = 17 << 20;
/// Time for a storage node that was away. The page waits for it.
const CATCH_UP: CatchUp = CatchUp {
    pauses: 2,
    pause: Duration::from_millis(700),
};

/// The ledger of the server that serves this page.
#[derive(Debug)]
pub(crate) struct Routes;

impl LogPaths for Routes {
    async fn read(&self, path: &str, max: u64) -> Result<Option<Bytes>, ClientError> {
        read_route(&FetchTransport::new(None), routes::log_file(path), max).await
    }

    fn name(&self) -> String {
        "this server".to_owned()
    }

    fn catch_up(&self) -> CatchUp {
        CATCH_UP
    }

    async fn wait(&self, time: Duration) {
        sleep(time).await;
    }
}

/// Fetches an answer as text.
pub(super) async fn text(request: Request<Raw>) -> Result<String, NotFetched> {
    let read = read_route(&FetchTransport::new(None), request, MAX_BYTES).await;
    let found = read.map_err(|_| NotFetched::Unreachable)?;
    let bytes = found.ok_or(NotFetched::NotFound)?;
    String::from_utf8(bytes.to_vec()).map_err(|_| NotFetched::Unreachable)
}
