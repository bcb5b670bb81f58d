//! Background maintenance of a storage node: it catches up, deletes expired data and compares its
//! records with their hashes. These tasks run side by side, so a slow one does not delay the
//! others.
//!
//! A failed round is logged, and the next round does the remaining work. Until then the node may
//! lack blocks, keep expired data longer, or have damaged records, which it does not serve.

use super::node::StorageNode;
use super::peers::Peers;
use futures_util::future::BoxFuture;
use std::time::Duration;
use tokio::time::interval;

/// How often the trusted time is saved. If the saved time is more than 2 minutes old at a restart,
/// the clock seems to be ahead.
const KEEP_TIME: Duration = Duration::from_mins(1);
/// Entries of the log that a regular scrub takes.
const SCRUB_PORTION: u64 = 1_000_000;

/// Intervals of a storage node's maintenance.
#[derive(Debug, Clone, Copy)]
pub struct MaintenanceIntervals {
    /// Between attempts to catch up.
    pub look: Duration,
    /// Between attempts of a wiped node to recover. Short, as the node does not count until then.
    pub recover: Duration,
    /// Between deletions of expired outputs and unused blobs.
    pub clean: Duration,
    /// Between comparisons of records with their hashes.
    pub scrub: Duration,
    /// Pause after each compared record.
    pub scrub_pause: Duration,
}

impl Default for MaintenanceIntervals {
    fn default() -> Self {
        Self {
            look: Duration::from_mins(1),
            recover: Duration::from_secs(2),
            clean: Duration::from_hours(1),
            scrub: Duration::from_hours(24),
            scrub_pause: Duration::from_millis(5),
        }
    }
}

impl MaintenanceIntervals {
    /// Maintains the node and never returns. Outputs are kept for `keep_days` after their job's
    /// end.
    pub fn maintain<'a>(
        &'a self,
        node: &'a StorageNode,
        peers: &'a Peers,
        keep_days: u32,
    ) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            tokio::join!(
                self.catch_up_regularly(node, peers),
                self.clean_regularly(node, keep_days),
                save_time_regularly(node),
                self.move_blobs(node),
                self.scrub_regularly(node, peers),
            );
        })
    }

    /// A wiped node recovers instead, once it knows its ledger.
    async fn catch_up_regularly(&self, node: &StorageNode, peers: &Peers) {
        let mut every = interval(self.look);
        loop {
            tokio::select! {
                _ = every.tick() => {}
                () = node.wait_for_policy_offer() => {}
                () = tokio::time::sleep(self.recover), if is_recovering(node) => {}
            }
            if let Err(error) = peers.look(node).await {
                tracing::warn!(storage.node = node.name(), %error, "cannot catch up; trying again");
            }
        }
    }

    async fn move_blobs(&self, node: &StorageNode) {
        while let Err(error) = node.move_blobs().await {
            tracing::warn!(storage.node = node.name(), %error, "blobs cannot be moved to the blob store yet");
            tokio::time::sleep(self.look).await;
        }
    }

    async fn clean_regularly(&self, node: &StorageNode, keep_days: u32) {
        let mut every = interval(self.clean);
        loop {
            every.tick().await;
            match node.clean(keep_days).await {
                Ok(cleaned) => {
                    tracing::debug!(storage.node = node.name(), ?cleaned, "cleaned");
                }
                Err(error) => {
                    tracing::error!(storage.node = node.name(), %error, "cleaning failed; trying again");
                }
            }
        }
    }

    /// The first scrub waits until the busy time after the start is over, unless a damaged record
    /// is found before. That record may be anywhere, so the whole log is scrubbed then.
    async fn scrub_regularly(&self, node: &StorageNode, peers: &Peers) {
        let mut wait = self.look;
        loop {
            let entries = tokio::select! {
                () = tokio::time::sleep(wait) => SCRUB_PORTION,
                () = node.damage.wait_for_record() => u64::MAX,
            };
            let others = peers.links(node);
            match node.scrub_portion(&others, self.scrub_pause, entries).await {
                Ok(scrubbed) => {
                    tracing::info!(
                        storage.node = node.name(),
                        ?scrubbed,
                        "compared the records"
                    );
                }
                Err(error) => {
                    tracing::error!(storage.node = node.name(), %error, "comparing the records failed");
                }
            }
            wait = self.scrub;
        }
    }
}

/// Saves the trusted time, so that the next process can recognize a wrong clock.
async fn save_time_regularly(node: &StorageNode) {
    let mut every = interval(KEEP_TIME);
    loop {
        every.tick().await;
        if let Err(error) = node.save_time().await {
            tracing::warn!(storage.node = node.name(), %error, "the time cannot be saved; trying again");
        }
    }
}

/// Whether the node was wiped and already knows its ledger.
fn is_recovering(node: &StorageNode) -> bool {
    let view = node.view();
    view.wiped && view.chain.is_some()
}
