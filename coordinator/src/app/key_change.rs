//! Stores a policy with new keys while the coordinator does not serve, so that the old keys sign
//! nothing that would come too late for the ledger.
//!
//! Every start comes through here, and so finishes a replacement that a crash has interrupted.

use super::storage_nodes::{Opening, StorageNodes};
use super::{HEARTBEAT, REPORTS};
use crate::sealer::{Sealer, SealerConfig, StorageMembership};
use anyhow::Result;
use shared::ids::Digest;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// Time after which the coordinator serves with the old keys again, unless the policy is in a block.
const LIMIT: Duration = Duration::from_mins(1);

impl Opening<'_> {
    /// Stores the proposed policy with this hash, or postpones it.
    pub(super) async fn change_keys(
        &self,
        policy: Digest,
        membership: &StorageMembership,
        nodes: &mut StorageNodes,
    ) -> Result<()> {
        tracing::info!(%policy, "replacing the ledger's keys");
        let (reports, mut heard) = mpsc::channel(REPORTS);
        let approved = watch::channel(Some(policy)).1;
        let parts = self.parts(reports, approved, CancellationToken::new());
        let pause = parts.pause.clone();
        let config = SealerConfig {
            chain: self.identity.chain,
            block_timeout: self.config.block_timeout.min(Duration::from_secs(1)),
            heartbeat: HEARTBEAT,
        };
        let sealer = Sealer::new(config, parts, nodes.founding.clone())?;
        // The next hub reads from the store what has happened.
        let ignore_reports = async { while heard.recv().await.is_some() {} };
        tokio::select! {
            biased;
            ended = sealer.run() => {
                ended?;
            }
            () = ignore_reports => {}
            () = nodes.maintain(self.config.limits.keep_days, &pause) => {}
            () = tokio::time::sleep(LIMIT) => membership.postpone_key_change(),
        }
        self.reopen_nodes(nodes).await
    }
}
