//! The submitter worker's client for its coordinator.

use crate::module_cache;
use crate::transport::FetchTransport;
use page_protocol::submit::PageError;
use shared::ids::Digest;
use submitter::client::Client;
use submitter::error::ClientError;

/// A client for the coordinator that serves this page.
pub(super) type Api = Client<FetchTransport>;

/// Asks the coordinator which ledger it serves, and what time it is.
pub(super) async fn connect(transport: FetchTransport) -> Result<Api, PageError> {
    let api = Api::open(transport).await?;
    api.transport().set_time(api.status().server_time_ms);
    Ok(api)
}

/// A verified module, from the module cache or else from the coordinator.
pub(super) async fn cached_module(api: &Api, sha256: Digest) -> Result<Vec<u8>, ClientError> {
    let download = Box::pin(async { api.module_of(sha256).await.map(Vec::from) });
    module_cache::get(sha256, module_cache::BUDGET_BYTES, download).await
}
