//! Runs the sealer, and starts it again for each new policy of the ledger. Meanwhile it maintains
//! the storage nodes inside this process.
//!
//! Between two sealers it reopens the storage nodes, and waits for the end of any outage. Any other
//! error of a sealer ends this coordinator's leadership.

use super::restored::Notices;
use super::storage_nodes::{Opening, StorageNodes};
use crate::sealer::{Parts, Sealer, SealerConfig, SealerError, SealerExit, StorageMembership};
use anyhow::Result;
use server::outage::{self, Outage};
use std::sync::Arc;
use storage_node::Links;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// What the sealer needs under every policy.
pub(super) struct Sealing<'a> {
    pub(super) opening: Opening<'a>,
    pub(super) config: SealerConfig,
    pub(super) parts: Parts,
    pub(super) membership: Arc<StorageMembership>,
    pub(super) links: Links,
    /// Notices of a restored ledger, which the storage nodes show.
    pub(super) notices: Notices,
    pub(super) keep_days: u32,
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

    /// Seals until the coordinator stops or may not go on.
    pub(super) async fn run(&mut self, mut sealer: Sealer, nodes: &mut StorageNodes) -> Result<()> {
        loop {
            self.sealers.spawn(sealer.run());
            let finished = tokio::select! {
                finished = self.sealers.join_next() => match finished {
                    Some(finished) => finished??,
                    None => SealerExit::Stopping,
                },
                () = nodes.maintain(self.keep_days, &self.parts.pause) => SealerExit::Stopping,
                () = self.membership.watch(self.config.block_timeout) => SealerExit::Stopping,
                () = self.notices.bring(&nodes.links) => SealerExit::Stopping,
            };
            if finished == SealerExit::Stopping {
                return Ok(());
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
