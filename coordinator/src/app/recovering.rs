//! Rebuilds a lost database from storage nodes before the coordinator leads
//! (`serve --recover-from`).

use super::config::RecoverFrom;
use super::standby::RebuildProgress;
use super::storage_nodes::{FOLDER, Opening};
use crate::hub::with_ban;
use crate::sealer::{LedgerPolicy, Rebuilding, Sealer, SealerConfig};
use anyhow::{Context as _, Result, bail};
use platform::data_dir::DataDir;
use shared::crypto::SecretKey;
use std::sync::Arc;
use std::time::Duration;
use storage_node::{LedgerVerifier, Link, StorageNode};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// Reports of the sealer that may wait. They are not read here: they are about waiting for storage
/// nodes, which is logged too.
const REPORTS: usize = 64;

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
        let mut rebuilding = self.rebuilding(nodes)?.telling(progress);
        loop {
            rebuilding.read().await?;
            if !self.finish_left_over(embedded).await? {
                break;
            }
        }

        let leaders = self.keys.leaders().iter().map(SecretKey::leader_key);
        let leaders: Vec<_> = leaders.collect();
        rebuilding.restore_job_ends(&leaders).await?;
        rebuilding.restore_refutations().await?;
        rebuilding.fetch_inputs().await?;
        rebuilding.fetch_sources().await?;
        let rebuilt = rebuilding.rebuilt();
        tracing::info!(
            blocks = rebuilt.blocks,
            jobs = rebuilt.jobs,
            answers = rebuilt.decisions,
            outputs_gone = rebuilt.outputs_gone,
            sources = rebuilt.sources,
            refutations = rebuilt.refutations,
            "the database has everything that the storage nodes have; titles, logs, tokens, approved keys, requests to read \
             data and the record of volunteers are not on the ledger, and are those of this database from before, if any"
        );
        self.warn_about_permissions().await
    }

    /// Derives the refutations of a database from a backup, which may lack some. The storage nodes
    /// may be out of reach, as in a rehearsal, so a failure is only logged.
    pub(super) async fn restore_refutations(&self, nodes: Vec<Link>) -> Result<()> {
        if !self.store.has_void_certificates().await? {
            return Ok(());
        }
        tracing::info!("reading the ledger for the referee's rulings");
        let mut rebuilding = self.rebuilding(nodes)?;
        match rebuilding.read_known().await {
            Ok(()) => rebuilding.restore_refutations().await?,
            Err(error) => {
                tracing::warn!(%error, "only the refutations in the backup hold; to derive all from the ledger, start once with --recover-from");
            }
        }
        Ok(())
    }

    fn rebuilding(&self, nodes: Vec<Link>) -> Result<Rebuilding> {
        let chain = self.identity.chain;
        let founder = self.identity.founder;
        let log = self.keys.log_vkey(&self.identity.origin)?;
        let verifier = LedgerVerifier::new(chain, founder, log, self.signatures.clone());
        Ok(Rebuilding::new(
            self.store.clone(),
            self.lease.clone(),
            self.clock.clone(),
            verifier,
            self.reach(founder)?,
            nodes,
            with_ban,
        ))
    }

    /// The storage nodes that `recover_from` names.
    async fn sources(&self, embedded: &mut Vec<Arc<StorageNode>>) -> Result<Vec<Link>> {
        let mut nodes = Vec::new();
        for source in &self.config.recover_from {
            match source {
                RecoverFrom::Node(address) => {
                    let reach = self.reach(self.identity.founder)?;
                    nodes.push(Link::Remote(reach.node(address.clone(), None)?));
                }
                RecoverFrom::Embedded => nodes.extend(self.all_embedded(embedded).await?),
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
        let parts = self.parts(reports, watch::channel(None).1, CancellationToken::new());
        let config = SealerConfig {
            chain: self.identity.chain,
            block_timeout: self.config.block_timeout,
            heartbeat: Duration::MAX,
        };
        let mut sealer = Sealer::new(config, parts, ledger_policy.with_links(links))?;
        Ok(sealer.finish_left_over().await?)
    }
}
