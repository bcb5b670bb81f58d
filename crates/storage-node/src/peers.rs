//! The other storage nodes of a policy. An embedded node gets the links of its coordinator. A node
//! on its own connects to the addresses in the policy's text.

use super::link::Link;
use super::node::StorageNode;
use super::quorum::Quorum;
use super::remote::{RemoteNode, RemoteSettings};
use platform::remote::address::Address;
use shared::ids::ChainId;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

/// How to find the other nodes.
#[derive(Debug)]
pub enum Peers {
    /// Fixed links.
    Reached(Vec<Link>),
    /// Addresses from the policy in force.
    OfPolicy(PolicyPeers),
}

/// Connects to nodes by their addresses.
#[derive(Debug)]
pub struct PolicyPeers {
    /// PEM file with additional certificates to trust.
    ca: Option<PathBuf>,
    /// Clients by address and ack key.
    known: Mutex<BTreeMap<String, Arc<RemoteNode>>>,
}

impl Peers {
    /// The members of the policy in force. `ca` is a PEM file with additional certificates to
    /// trust.
    pub const fn of_policy(ca: Option<PathBuf>) -> Self {
        Self::OfPolicy(PolicyPeers {
            ca,
            known: Mutex::new(BTreeMap::new()),
        })
    }

    /// Has the node catch up once, and recover before that if it was wiped.
    pub(super) async fn look(&self, node: &StorageNode) -> Result<(), super::StorageError> {
        let view = node.view();
        if !view.wiped {
            if view.chain.is_some() {
                node.catch_up(&self.links(node)).await?;
            }
            return Ok(());
        }
        // A node that was stopped during its recovery knows its ledger already. A leader may not
        // offer it Policy 0 again.
        if view.chain.is_none() {
            let Some(policy) = node.offered_policy() else {
                return Ok(());
            };
            node.begin_again(&policy).await?;
        }
        // The members may have changed since Policy 0. If catching up brought a newer policy, ask
        // its members.
        loop {
            let before = node.view().quorum.clone();
            let links = self.links(node);
            if node.recover(&links).await? {
                // Recovering leaves out the chunks of sources.
                node.catch_up(&links).await?;
                return Ok(());
            }
            let after = node.view().quorum.clone();
            if version(before) == version(after) {
                return Ok(());
            }
        }
    }

    /// Links to the other members.
    pub(super) fn links(&self, node: &StorageNode) -> Vec<Link> {
        match self {
            Self::Reached(links) => links.clone(),
            Self::OfPolicy(reaching) => reaching.links(node),
        }
    }
}

impl PolicyPeers {
    /// The other members of the policy in force that have an address.
    fn links(&self, node: &StorageNode) -> Vec<Link> {
        let view = node.view();
        let (Some(chain), Some(quorum)) = (view.chain, view.quorum.as_ref()) else {
            return Vec::new();
        };
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let members = quorum.policy.entry.ack.iter();
        let mut links = Vec::new();
        for (member, witness) in members.zip(quorum.text.witnesses()) {
            let url = witness
                .url
                .as_deref()
                .filter(|_| member.ack_key != node.ack_key());
            let Some(address) = url.and_then(|url| url.parse::<Address>().ok()) else {
                continue;
            };
            let name = format!("{address} {}", member.ack_key);
            let reached = known.get(&name).cloned();
            let remote = reached.or_else(|| self.reach(node, chain, address, member.ack_key));
            if let Some(remote) = remote {
                known.insert(name, remote.clone());
                links.push(Link::Remote(remote));
            }
        }
        links
    }

    fn reach(
        &self,
        node: &StorageNode,
        chain: ChainId,
        address: Address,
        ack_key: shared::ids::AckKey,
    ) -> Option<Arc<RemoteNode>> {
        let settings = RemoteSettings {
            address,
            ca: self.ca.clone(),
            chain,
            key: node.keys().ack.clone(),
            ack_key: Some(ack_key),
        };
        match RemoteNode::new(settings) {
            Ok(remote) => Some(Arc::new(remote)),
            Err(error) => {
                tracing::error!(%error, "cannot reach other storage nodes");
                None
            }
        }
    }
}

fn version(quorum: Option<Arc<Quorum>>) -> Option<u32> {
    quorum.map(|quorum| quorum.policy.entry.version)
}
