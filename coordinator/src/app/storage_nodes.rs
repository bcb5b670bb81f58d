//! Storage nodes of the ledger, inside this process or elsewhere, as its policy says. The flags say
//! who founds a new ledger.

use super::ServeConfig;
use super::identity::Identity;
use crate::sealer::{LedgerKeys, LedgerPolicy, LinkedPolicy, NewMember, Seat};
use crate::store::{Lease, Store};
use anyhow::{Context as _, Result, anyhow};
use platform::clock::Clock;
use platform::data_dir::DataDir;
use server::signatures::SignatureMemory;
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::MAX_BLOB_BYTES;
use storage_node::{
    Approvals, Checks, Link, MaintenanceIntervals, NodeSettings, Objects, Peers, RemoteAccess,
    StorageNode,
};
use tokio::sync::OnceCell;
use tokio_util::sync::CancellationToken;

/// Storage nodes inside the process, if no others are given.
const EMBEDDED: [&str; 3] = ["s1", "s2", "s3"];
/// Folder of the embedded nodes in the data directory.
pub(super) const FOLDER: &str = "storage";
/// Delay before a founding storage node that did not answer is asked again.
const RETRY: Duration = Duration::from_secs(1);

/// What opening the storage nodes needs.
pub(super) struct Opening<'a> {
    pub(super) config: &'a ServeConfig,
    pub(super) data: &'a DataDir,
    pub(super) store: &'a Store,
    pub(super) lease: &'a Lease,
    pub(super) identity: &'a Identity,
    pub(super) keys: &'a LedgerKeys,
    pub(super) clock: &'a Clock,
    pub(super) signatures: &'a Arc<SignatureMemory>,
    /// Cache of block checks, shared by the storage nodes in this process.
    pub(super) checks: Arc<Checks>,
    /// Their large blobs, once one of them is open.
    pub(super) objects: OnceCell<Arc<Objects>>,
}

/// The ledger's storage nodes.
pub(super) struct StorageNodes {
    pub(super) founding: LinkedPolicy,
    pub(super) links: Vec<Link>,
    /// The nodes inside this process.
    pub(super) embedded: Vec<Arc<StorageNode>>,
}

impl StorageNodes {
    /// Maintains the embedded nodes: keeps them up to date, repairs their records and deletes old
    /// outputs. Never returns. If a node's database is too damaged for that, it pauses the sealer,
    /// so that the node is reopened.
    pub(super) async fn maintain(&self, keep_days: u32, pause: &CancellationToken) {
        let rounds = MaintenanceIntervals::default();
        let tended = self.embedded.iter().map(|node| {
            let peers = Peers::Reached(links_to_others(&self.links, node));
            async move {
                tokio::select! {
                    () = rounds.maintain(node, &peers, keep_days) => {}
                    () = node.damage.wait_for_database() => pause.cancel(),
                }
            }
        });
        futures_util::future::join_all(tended).await;
        // Without embedded nodes there was nothing to wait for.
        std::future::pending::<()>().await;
    }
}

/// Links to the other storage nodes.
fn links_to_others(links: &[Link], node: &StorageNode) -> Vec<Link> {
    let others = links
        .iter()
        .filter(|link| link.ack_key() != Some(node.ack_key()));
    others.cloned().collect()
}

/// Has wiped storage nodes recover from the others.
async fn begin_again(embedded: &[Arc<StorageNode>], ledger_policy: &LedgerPolicy) -> Result<()> {
    for node in embedded.iter().filter(|node| node.identity().wiped) {
        node.begin_again(ledger_policy.policy_zero()).await?;
        tracing::warn!(
            storage.node = node.name(),
            "the storage node was wiped: it recovers from the others, and does not count toward a quorum until then"
        );
    }
    Ok(())
}

/// Checks that this coordinator has everything to lead its ledger. Otherwise a standby would only
/// find out when it takes over.
pub(super) async fn check_can_lead(
    store: &Store,
    data: &DataDir,
    identity: &Identity,
) -> Result<()> {
    let keys = LedgerKeys::open(data, identity.leader.clone())?;
    let Some(ledger_policy) = LedgerPolicy::known(store, identity.chain).await? else {
        return Ok(());
    };
    ledger_policy.check_keys(&keys)?;
    let embedded = ledger_policy
        .seats()
        .into_iter()
        .filter(|seat| seat.url.is_none());
    for seat in embedded {
        if !data.join(FOLDER).join(&seat.name).exists() {
            return Err(missing_storage_node(&seat, data));
        }
    }
    Ok(())
}

fn missing_storage_node(seat: &Seat, data: &DataDir) -> anyhow::Error {
    anyhow!(
        "the storage node {} of this ledger is not in {}: it lives in the data directory of the coordinator that founded the \
         ledger. If this directory was put back from a backup, put its folder {FOLDER} back too. If that is lost, this ledger \
         cannot be continued: start a new one with an empty data directory (`manyhands backup` saves everything that is needed). \
         Several coordinators can share a ledger that was founded with --storage",
        seat.name,
        data.join(FOLDER).display()
    )
}

impl Opening<'_> {
    /// Opens the storage nodes of the ledger, or founds the ledger. `embedded` has those that are
    /// already open. `None` if `stop` was cancelled first.
    pub(super) async fn open(
        &self,
        mut embedded: Vec<Arc<StorageNode>>,
        stop: &CancellationToken,
    ) -> Result<Option<StorageNodes>> {
        let known = LedgerPolicy::known(self.store, self.identity.chain).await?;
        let ledger_policy = if let Some(ledger_policy) = known {
            if !self.config.storage.is_empty() {
                tracing::info!("the ledger has its storage nodes already: --storage is ignored");
            }
            ledger_policy
        } else {
            let Some(founders) = self.founders(&mut embedded, stop).await? else {
                return Ok(None);
            };
            let (chain, origin) = (self.identity.chain, &self.identity.origin);
            LedgerPolicy::make(self.store, self.lease, self.keys, chain, origin, &founders).await?
        };
        tracing::info!(policy = %ledger_policy.sha256(), "the ledger's policy");
        let links = self.links(&ledger_policy, &mut embedded).await?;
        begin_again(&embedded, &ledger_policy).await?;
        self.mark_new_nodes()?;
        let declared = self.declare_restored(&links, ledger_policy.threshold(), stop);
        if !declared.await? {
            return Ok(None);
        }
        Ok(Some(StorageNodes {
            founding: ledger_policy.with_links(links.clone()),
            links,
            embedded,
        }))
    }

    /// All policies of the ledger until now. Their storage nodes certify checkpoints.
    pub(super) async fn certifiers(&self) -> Result<Vec<QuorumPolicy>> {
        let records = self.store.ledger_policies().await?;
        let entries = records
            .iter()
            .map(|record| PolicyEntry::decode(&record.body));
        let texts = entries.map(|entry| Ok(QuorumPolicy::parse(&entry?.1.text)?));
        texts.collect()
    }

    /// Switches to the storage nodes of the policy that is now in force. Those with a damaged
    /// database are reopened.
    pub(super) async fn reopen_nodes(&self, nodes: &mut StorageNodes) -> Result<()> {
        let known = LedgerPolicy::known(self.store, self.identity.chain).await?;
        let ledger_policy = known.context("the ledger has a policy")?;
        tracing::info!(policy = %ledger_policy.sha256(), "the storage nodes of the ledger's policy are opened again");
        for node in nodes
            .embedded
            .iter_mut()
            .filter(|node| node.damage.affects_database())
        {
            let opened = node.reopen_node().await;
            *node = opened.with_context(|| format!("the storage node {}", node.name()))?;
        }
        nodes.links = self.links(&ledger_policy, &mut nodes.embedded).await?;
        begin_again(&nodes.embedded, &ledger_policy).await?;
        nodes.founding = ledger_policy.with_links(nodes.links.clone());
        Ok(())
    }

    /// Links to the storage nodes of a policy, in its order.
    pub(super) async fn links(
        &self,
        ledger_policy: &LedgerPolicy,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Vec<Link>> {
        let mut links = Vec::new();
        for seat in ledger_policy.seats() {
            links.push(self.link(&seat, embedded).await?);
        }
        Ok(links)
    }

    async fn link(&self, seat: &Seat, embedded: &mut Vec<Arc<StorageNode>>) -> Result<Link> {
        if let Some(url) = &seat.url {
            let address = url
                .parse()
                .with_context(|| format!("the address of storage node {}", seat.name))?;
            let node = self.reach().node(address, Some(seat.ack_key))?;
            return Ok(Link::Remote(node));
        }
        let node = self.embedded(&seat.name, embedded).await?;
        if node.ack_key() != seat.ack_key {
            return Err(missing_storage_node(seat, self.data));
        }
        Ok(Link::Embedded(node))
    }

    /// The storage node of this name in the data directory. Opens it if needed.
    pub(super) async fn embedded(
        &self,
        name: &str,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Arc<StorageNode>> {
        if let Some(open) = embedded.iter().find(|node| node.name() == name) {
            return Ok(open.clone());
        }
        let node = self.open_embedded(name).await?;
        embedded.push(node.clone());
        Ok(node)
    }

    async fn open_embedded(&self, name: &str) -> Result<Arc<StorageNode>> {
        let objects = self.objects.get_or_try_init(async || {
            super::blobs::of_storage_nodes(self.config, self.store, self.identity).map(Arc::new)
        });
        let settings = NodeSettings {
            objects: Some(objects.await?.clone()),
            directory: self.data.join(FOLDER).join(name),
            name: name.to_owned(),
            approvals: Approvals::Automatic,
            max_blob_bytes: MAX_BLOB_BYTES as u64,
            goes_on_from_copies: false,
        };
        let opened = StorageNode::open(settings, self.clock.clone(), self.checks.clone()).await;
        opened.with_context(|| format!("the storage node {name}"))
    }

    /// Settings for reaching storage nodes elsewhere.
    pub(super) fn reach(&self) -> RemoteAccess {
        RemoteAccess {
            ca: self.config.storage_ca.clone(),
            chain: self.identity.chain,
            key: self.identity.leader.clone(),
        }
    }

    /// The storage nodes that found the ledger. `None` if `stop` was cancelled first.
    async fn founders(
        &self,
        embedded: &mut Vec<Arc<StorageNode>>,
        stop: &CancellationToken,
    ) -> Result<Option<Vec<NewMember>>> {
        let mut founders = Vec::new();
        if self.config.storage.is_empty() {
            for name in EMBEDDED {
                let node = self.open_embedded(name).await?;
                founders.push(NewMember {
                    identity: node.identity(),
                    url: None,
                });
                embedded.push(node);
            }
            return Ok(Some(founders));
        }
        for address in &self.config.storage {
            let link = Link::Remote(self.reach().node(address.clone(), None)?);
            let Some(identity) = self.identity_of(&link, stop).await else {
                return Ok(None);
            };
            founders.push(NewMember {
                identity,
                url: Some(address.text()),
            });
        }
        Ok(Some(founders))
    }

    async fn identity_of(
        &self,
        link: &Link,
        stop: &CancellationToken,
    ) -> Option<storage_node::wire::Identity> {
        let mut warned = false;
        loop {
            match link.identity().await {
                Ok(identity) => return Some(identity),
                Err(error) if !warned => {
                    tracing::warn!(%error, "waiting for a storage node that founds the ledger");
                    warned = true;
                }
                Err(_) => {}
            }
            tokio::select! {
                () = stop.cancelled() => return None,
                () = tokio::time::sleep(RETRY) => {}
            }
        }
    }
}
