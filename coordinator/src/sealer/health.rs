//! Health of the storage nodes, for health checks and metrics. It is checked in the background, so
//! that no request waits for a storage node that does not answer.

use super::backlog::Backlog;
use super::changing::{ChangeError, StorageMembership};
use super::features::Without;
use shared::api::storage::StorageNodeView;
use shared::ledger::feature;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// Interval between two checks.
const LOOK_EVERY: Duration = Duration::from_secs(10);
/// The same while a storage node has not said which features it knows, as on a new ledger: jobs
/// that are posted until then share no results.
const LOOK_AGAIN: Duration = Duration::from_secs(1);
/// Blocks that a storage node may lack without being behind, as there are new ones all the time.
const MAX_BEHIND: u64 = 16;
/// The ledger is stalled if entries wait this much longer than the block timeout for any block.
const STALLED_AFTER: Duration = Duration::from_secs(20);

/// The ledger and its storage nodes at the last check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StorageHealth {
    /// Number of storage nodes in a quorum.
    pub threshold: usize,
    /// Number of stored blocks.
    pub blocks: u64,
    /// Number of entries in them.
    pub entries: u64,
    /// For how long no block was stored although entries wait. `None` unless that is too long.
    pub stalled_for: Option<Duration>,
    pub nodes: Vec<StorageNodeView>,
    /// By feature of the ledger, of [`feature::KNOWN`]: those that do not know it.
    pub without: BTreeMap<&'static str, Without>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeHealth {
    /// It takes part.
    Up,
    /// It takes part but lacks blocks that others have.
    Behind,
    /// It does not answer, takes no writes, or recovers from the loss of its database.
    Down,
}

/// Notices that entries wait and no block is stored, whatever the cause is.
#[derive(Debug)]
struct Progress {
    /// How long entries may wait.
    limit: Duration,
    /// The number of stored blocks, and since when entries wait at that number.
    waiting: Option<(u64, Instant)>,
}

impl Progress {
    /// Notes a check. Returns for how long the ledger is stalled.
    fn note(&mut self, blocks: u64, entries_wait: bool, now: Instant) -> Option<Duration> {
        let same = self.waiting.filter(|(before, _)| *before == blocks);
        self.waiting = entries_wait.then(|| same.unwrap_or((blocks, now)));
        let waited = now - self.waiting?.1;
        (waited >= self.limit).then_some(waited)
    }
}

impl StorageHealth {
    /// Number of storage nodes with this health.
    pub fn count(&self, health: NodeHealth) -> usize {
        let nodes = self.nodes.iter();
        nodes.filter(|node| self.of(node) == health).count()
    }

    fn of(&self, node: &StorageNodeView) -> NodeHealth {
        match node.blocks {
            Some(_) if node.wiped || node.error.is_some() => NodeHealth::Down,
            Some(blocks) if blocks.saturating_add(MAX_BEHIND) < self.blocks => NodeHealth::Behind,
            Some(_) => NodeHealth::Up,
            None => NodeHealth::Down,
        }
    }

    /// Number of storage nodes that take part.
    pub fn working(&self) -> usize {
        self.nodes.len() - self.count(NodeHealth::Down)
    }

    /// Whether enough storage nodes take part to store new blocks.
    pub fn has_quorum(&self) -> bool {
        self.working() >= self.threshold
    }

    /// Time until the next check.
    fn pause(&self) -> Duration {
        let is_silent = |without: &Without| !without.silent.is_empty();
        if self.without.values().any(is_silent) {
            LOOK_AGAIN
        } else {
            LOOK_EVERY
        }
    }
}

impl StorageMembership {
    /// Result of the last check; `None` before the first one.
    pub fn health(&self) -> Option<StorageHealth> {
        self.health.borrow().clone()
    }

    /// Checks the storage nodes regularly. Never returns.
    pub(super) async fn watch_health(&self, block_timeout: Duration) {
        let (mut had_quorum, mut was_stalled) = (true, false);
        let mut progress = Progress {
            limit: block_timeout + STALLED_AFTER,
            waiting: None,
        };
        loop {
            let mut pause = LOOK_EVERY;
            match self.look_at_nodes(&mut progress).await {
                Ok(health) => {
                    if health.has_quorum() != had_quorum {
                        had_quorum = health.has_quorum();
                        log_quorum(&health);
                    }
                    if health.stalled_for.is_some() && !was_stalled {
                        tracing::error!(
                            "the ledger is stalled: entries wait, and no block is stored"
                        );
                    }
                    was_stalled = health.stalled_for.is_some();
                    pause = health.pause();
                    self.health.send_replace(Some(health));
                }
                Err(error) => tracing::error!(%error, "cannot look at the storage nodes"),
            }
            tokio::time::sleep(pause).await;
        }
    }

    async fn look_at_nodes(&self, progress: &mut Progress) -> Result<StorageHealth, ChangeError> {
        let in_force = self.in_force().await?;
        let stored = self.stored().await?;
        let blocks = stored
            .as_ref()
            .map_or(0, |block| block.height.saturating_add(1));
        // Jobs and sources whose inputs are being copied do not count: that may take long.
        let entries_wait = self.store.ledger_block(blocks).await?.is_some() || {
            let mut backlog = Backlog::default();
            backlog.add(self.store.ledger_waiting(0).await?, Instant::now());
            !backlog.next_block(|_| false).entries.is_empty()
        };
        Ok(StorageHealth {
            threshold: in_force.policy.threshold(),
            blocks,
            stalled_for: progress.note(blocks, entries_wait, Instant::now()),
            entries: stored.map_or(0, |block| block.size),
            nodes: in_force.views().await,
            without: self.without_each(feature::KNOWN).await?,
        })
    }
}

fn log_quorum(health: &StorageHealth) {
    let (working, needed) = (health.working(), health.threshold);
    if health.has_quorum() {
        tracing::info!(working, needed, "enough storage nodes work again");
        return;
    }
    let errors: Vec<String> = health
        .nodes
        .iter()
        .filter_map(|node| Some(format!("{}: {}", node.name, node.error.as_ref()?)))
        .collect();
    tracing::error!(
        working,
        needed,
        troubles = errors.join("; "),
        "too few storage nodes work: nothing can be finished until more do"
    );
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::AckKey;

    #[test]
    fn a_quorum_is_lost_when_too_few_storage_nodes_take_writes() {
        let node = |blocks: Option<u64>, error: Option<&str>| StorageNodeView {
            name: "s".to_owned(),
            ack_key: AckKey([0; 32]),
            url: None,
            blocks,
            wiped: false,
            error: error.map(str::to_owned),
        };
        let mut health = StorageHealth {
            threshold: 2,
            blocks: 100,
            entries: 300,
            stalled_for: None,
            nodes: vec![
                node(Some(100), None),
                node(Some(10), None),
                node(Some(100), Some("the disk is full")),
            ],
            without: BTreeMap::new(),
        };
        assert!(health.has_quorum());
        let counts =
            [NodeHealth::Up, NodeHealth::Behind, NodeHealth::Down].map(|one| health.count(one));
        assert_eq!(counts, [1, 1, 1]);
        health.nodes[0] = node(None, Some("no answer"));
        assert!(!health.has_quorum());
    }

    #[test]
    fn the_ledger_is_stalled_only_while_entries_wait_and_no_block_is_stored() {
        let mut progress = Progress {
            limit: STALLED_AFTER,
            waiting: None,
        };
        let began = Instant::now();
        for (second, blocks, entries_wait, stalled_for) in [
            (0, 5, false, None),
            (100, 5, true, None),
            (110, 6, true, None),
            (120, 6, true, None),
            (130, 6, true, Some(20)),
            (140, 6, true, Some(30)),
            (150, 7, true, None),
            (160, 7, false, None),
            (170, 7, true, None),
        ] {
            let now = began + Duration::from_secs(second);
            let found = progress.note(blocks, entries_wait, now);
            assert_eq!(found, stalled_for.map(Duration::from_secs), "{second}");
        }
    }

    #[test]
    fn storage_nodes_that_have_not_said_what_they_know_are_soon_asked_again() {
        let pause = |without: Without| {
            let health = StorageHealth {
                threshold: 2,
                blocks: 0,
                entries: 0,
                stalled_for: None,
                nodes: Vec::new(),
                without: BTreeMap::from([(feature::REUSE, without)]),
            };
            health.pause()
        };
        let names = vec!["s3".to_owned()];
        let silent = Without {
            silent: names.clone(),
            ..Without::default()
        };
        let older = Without {
            older: names,
            ..Without::default()
        };
        assert_eq!(pause(silent), LOOK_AGAIN);
        assert_eq!(pause(older), LOOK_EVERY);
        assert_eq!(pause(Without::default()), LOOK_EVERY);
    }
}
