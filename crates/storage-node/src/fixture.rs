//! What tests of this crate and of the coordinator need.

#![expect(clippy::unwrap_used, reason = "a test that cannot set up fails")]

use crate::{Link, RemoteNode, RemoteSettings};
use platform::remote::address::Address;
use shared::ids::{AckKey, ChainId};
use shared::ledger::fixture::{self, ORIGIN};
use std::sync::Arc;
use tokio::net::TcpListener;

/// Connections wait in the listener's queue as long as the listener lives.
pub async fn hanging(ack_key: AckKey) -> (TcpListener, Link) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    (listener, link(address.parse().unwrap(), Some(ack_key)))
}

/// A leader's link to the storage node at this address. Without `ack_key`, it trusts the key in the
/// node's first answer.
pub fn link(address: Address, ack_key: Option<AckKey>) -> Link {
    let settings = RemoteSettings {
        address,
        ca: None,
        chain: ChainId::of_origin(ORIGIN),
        key: fixture::leader(),
        ack_key,
    };
    Link::Remote(Arc::new(RemoteNode::new(settings).unwrap()))
}
