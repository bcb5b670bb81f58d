//! The submitter worker's client for its coordinator.

use crate::transport::FetchTransport;
use page_protocol::submit::PageError;
use submitter::client::Client;

/// A client for the coordinator that serves this page.
pub(super) type Api = Client<FetchTransport>;

/// Asks the coordinator which ledger it serves, and what time it is.
pub(super) async fn connect(transport: FetchTransport) -> Result<Api, PageError> {
    let api = Api::open(transport).await?;
    api.transport().set_time(api.status().server_time_ms);
    Ok(api)
}
