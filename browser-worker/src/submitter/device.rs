//! Links this browser's volunteer key to an account. The supervisor does not do this, because it
//! runs only after Start, and the link must exist before the device gets its first task.

use super::api::connect;
use crate::fetch::post;
use crate::keys::{self, KeyError};
use crate::transport::FetchTransport;
use page_protocol::submit::{ErrorCode, PageError};
use page_protocol::volunteer::KeyStorage;
use shared::api::accounts::LinkDevice;
use shared::api::routes;
use shared::crypto::codec::Canonical as _;
use shared::ids::{AccountSecret, NodeKey};
use shared::volunteer::account::Device;

/// Creates the key if there is none, and returns it. Without a secret, unlinks it.
pub(super) async fn link(secret: Option<AccountSecret>) -> Result<NodeKey, PageError> {
    let unusable = |error: KeyError| PageError::new(ErrorCode::Browser, error.to_string());
    let key = keys::load_or_make(keys::NODE).await.map_err(unusable)?;
    if key.storage == KeyStorage::Memory {
        return Err(PageError::new(ErrorCode::Browser, "it cannot store a key"));
    }
    let api = connect(FetchTransport::new(None)).await?;
    let node_key = NodeKey(key.public);
    let device = Device {
        node_key,
        time_ms: api.now(),
        secret,
    };
    let mut statement = device.encode(api.chain());
    statement.extend(key.sign(statement.clone()).await.map_err(unusable)?.0);
    match post(routes::link_device(node_key, &LinkDevice { statement })).await {
        Ok(Ok(())) => Ok(node_key),
        Ok(Err(refusal)) => Err(PageError::new(ErrorCode::Refused, refusal)),
        Err(_) => Err(PageError::new(ErrorCode::Unreachable, "")),
    }
}
