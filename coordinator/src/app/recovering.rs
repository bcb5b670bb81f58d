//! Rebuilds a lost database from storage nodes before the coordinator leads
//! (`serve --recover-from`).

use super::config::RecoverFrom;
use super::standby::RebuildProgress;
use super::storage_nodes::{FOLDER, Opening};
use crate::hub::with_ban;
use crate::sealer::{LedgerKeys, LedgerPolicy, Parts, Rebuilding, Sealer, SealerConfig};
use anyhow::{Context as _, Result, bail};
use platform::data_dir::DataDir;
use std::sync::Arc;
use std::time::Duration;
use storage_node::{LedgerVerifier, Link, StorageNode};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// Reports of the sealer that may wait. They are not read here: they are about waiting for storage
/// nodes, which is logged too.
const REPORTS: usize = 64;

/// Checks that all keys exist without which the ledger cannot be led.
pub(super) fn check_keys(data: &DataDir) -> Result<()> {
    for name in [
        LedgerKeys::LEADER,
        LedgerKeys::CHECKPOINT,
        LedgerKeys::REFEREE,
    ] {
        let path = data.join(name);
        if !path.exists() {
            bail!(
                "{} is missing: a ledger can only be continued with the keys that founded it. Put the folder keys back from a \
                 backup. Without them its jobs can still be read from its storage nodes, and new ones need a new ledger: \
                 start with an empty data directory",
                path.display()
            );
        }
    }
    Ok(())
}

/// Names of the storage nodes that have a folder in the data directory.
pub(super) fn embedded_names(data: &DataDir) -> Result<Vec<String>> {
    let folder = data.join(FOLDER);
    let none = || {
        format!(
            "there are no storage nodes in {}. If the ledger's storage nodes were inside the coordinator, put the folder \
             {FOLDER} back from a backup; name those elsewhere with --recover-from URL",
            folder.display()
        )
    };
    let entries = std::fs::read_dir(&folder).with_context(none)?;
    let mut names = Vec::new();
    for entry in entries {
        let entry = entry?;
        if entry.path().join("storage.sqlite").exists() {
            names.extend(entry.file_name().into_string().ok());
        }
    }
    names.sort();
    if names.is_empty() {
        bail!(none());
    }
    Ok(names)
}

impl Opening<'_> {
    /// Rebuilds the database. Storage nodes inside this process that it opens are added to
    /// `embedded`.
    pub(super) async fn recover(
        &self,
        embedded: &mut Vec<Arc<StorageNode>>,
        progress: watch::Sender<RebuildProgress>,
    ) -> Result<()> {
        let nodes = self.sources(embedded).await?;
        tracing::info!("rebuilding the database from {} storage nodes", nodes.len());
        let chain = self.identity.chain;
        let leader_key = self.identity.leader.leader_key();
        let log = self.keys.log_vkey(&self.identity.origin)?;
        let verifier = LedgerVerifier::new(chain, leader_key, log, self.signatures.clone());
        let (store, lease, clock) = (self.store.clone(), self.lease.clone(), self.clock.clone());
        let mut rebuilding =
            Rebuilding::new(store, lease, clock, verifier, self.reach(), nodes, with_ban)
                .telling(progress);
        loop {
            rebuilding.read().await?;
            if !self.finish_left_over(embedded).await? {
                break;
            }
        }
        rebuilding.fetch_inputs().await?;
        rebuilding.fetch_sources().await?;
        let rebuilt = rebuilding.rebuilt();
        tracing::info!(
            blocks = rebuilt.blocks,
            jobs = rebuilt.jobs,
            answers = rebuilt.decisions,
            outputs_gone = rebuilt.outputs_gone,
            sources = rebuilt.sources,
            "the database has everything that the storage nodes have; titles, logs, tokens, approved keys, requests to read \
             data and the record of volunteers are not on the ledger, and are those of this database from before, if any"
        );
        self.warn_about_permissions().await
    }

    /// The storage nodes that `recover_from` names.
    async fn sources(&self, embedded: &mut Vec<Arc<StorageNode>>) -> Result<Vec<Link>> {
        let mut nodes = Vec::new();
        for source in &self.config.recover_from {
            match source {
                RecoverFrom::Node(address) => {
                    nodes.push(Link::Remote(self.reach().node(address.clone(), None)?));
                }
                RecoverFrom::Embedded => {
                    for name in embedded_names(self.data)? {
                        let node = self.embedded(&name, embedded).await?;
                        nodes.push(Link::Embedded(node));
                    }
                }
            }
        }
        Ok(nodes)
    }

    /// Completes the quorum of the block that the last leader was working on. Returns whether there
    /// is more to read.
    async fn finish_left_over(&self, embedded: &mut Vec<Arc<StorageNode>>) -> Result<bool> {
        let ledger_policy = LedgerPolicy::known(self.store, self.identity.chain).await?;
        let ledger_policy = ledger_policy.context("block 0 has a policy")?;
        let links = self.links(&ledger_policy, embedded).await?;
        let (reports, _unread) = mpsc::channel(REPORTS);
        let parts = Parts {
            store: self.store.clone(),
            clock: self.clock.clone(),
            lease: self.lease.clone(),
            keys: self.keys.clone(),
            reports,
            approved: watch::channel(None).1,
            stop: CancellationToken::new(),
            pause: CancellationToken::new(),
        };
        let config = SealerConfig {
            chain: self.identity.chain,
            block_timeout: self.config.block_timeout,
            heartbeat: Duration::MAX,
        };
        let mut sealer = Sealer::new(config, parts, ledger_policy.with_links(links))?;
        Ok(sealer.finish_left_over().await?)
    }
}
