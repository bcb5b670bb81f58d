//! Runs the sealer, and starts it again for each new policy of the ledger. Meanwhile it maintains
//! the storage nodes inside this process, and creates those that an admin adds.
//!
//! Between two sealers it reopens the storage nodes, and waits for the end of any outage. Any other
//! error of a sealer ends this coordinator's leadership.

use super::restored::Notices;
use super::storage_nodes::{Opening, StorageNodes};
use crate::sealer::{
    NodeOrder, Parts, Sealer, SealerConfig, SealerError, SealerExit, StorageMembership,
};
use anyhow::Result;
use server::outage::{self, Outage};
use std::sync::Arc;
use storage_node::{Link, Links, StorageNode};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Why a leader has stopped serving, without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ended {
    /// It no longer leads.
    Stopping,
    /// It serves again once the ledger's keys are replaced.
    KeyChange,
}

/// What the sealer needs under every policy.
pub(super) struct Sealing<'a> {
    pub(super) opening: &'a Opening<'a>,
    pub(super) config: SealerConfig,
    pub(super) parts: Parts,
    pub(super) membership: Arc<StorageMembership>,
    pub(super) links: Links,
    /// Notices of a restored ledger, which the storage nodes show.
    pub(super) notices: Notices,
    pub(super) keep_days: u32,
    pub(super) node_orders: mpsc::Receiver<NodeOrder>,
    /// The running sealer. Dropping this aborts it.
    pub(super) sealers: JoinSet<Result<SealerExit, SealerError>>,
}

impl Sealing<'_> {
    /// Makes the next sealer. While it exists, the store repairs blobs from the storage nodes.
    pub(super) fn sealer(&mut self, nodes: &StorageNodes) -> Result<Sealer> {
        self.parts.pause = CancellationToken::new();
        let (config, parts) = (self.config.clone(), self.parts.clone());
        Ok(Sealer::new(config, parts, nodes.founding.clone())?)
    }

    /// Seals until the coordinator stops or may not go on, or keys are to be replaced.
    pub(super) async fn run(
        &mut self,
        mut sealer: Sealer,
        nodes: &mut StorageNodes,
    ) -> Result<Ended> {
        loop {
            self.sealers.spawn(sealer.run());
            let mut created = Vec::new();
            let ended = tokio::select! {
                finished = self.sealers.join_next() => match finished.transpose()?.transpose()? {
                    Some(SealerExit::NodesChanged) => None,
                    Some(SealerExit::Stopping) | None => Some(Ended::Stopping),
                },
                () = nodes.maintain(self.keep_days, &self.parts.pause) => Some(Ended::Stopping),
                () = self.membership.watch(self.config.block_timeout) => Some(Ended::KeyChange),
                () = self.notices.bring(&nodes.links) => Some(Ended::Stopping),
                () = create_nodes(self.opening, &mut self.node_orders, &mut created) => Some(Ended::Stopping),
            };
            nodes.embedded.append(&mut created);
            if let Some(ended) = ended {
                return Ok(ended);
            }
            while let Err(error) = self.opening.reopen_nodes(nodes).await {
                let Some(outage) = Outage::of(error.as_ref()) else {
                    return Err(error);
                };
                tracing::error!(%error, "{outage}: waiting to open the storage nodes");
                tokio::time::sleep(outage::RETRY).await;
            }
            let policies = outage::retry("read the policies", || self.opening.certifiers());
            self.links.set_policies(policies.await?);
            self.links.replace(nodes.links.clone());
            sealer = self.sealer(nodes)?;
        }
    }

    /// Waits for a sealer that was told to stop, and ignores its result.
    pub(super) async fn stopped(&mut self) {
        while self.sealers.join_next().await.is_some() {}
    }
}

/// Creates a storage node for each order, and adds it to `created`. The membership keeps the orders
/// open, so this never returns.
async fn create_nodes(
    opening: &Opening<'_>,
    orders: &mut mpsc::Receiver<NodeOrder>,
    created: &mut Vec<Arc<StorageNode>>,
) {
    while let Some(order) = orders.recv().await {
        let node = opening.create_embedded().await;
        created.extend(node.as_ref().ok().cloned());
        // If the admin's request has ended, the node stays unused.
        let _ = order.send(node.map(Link::Embedded));
    }
}
