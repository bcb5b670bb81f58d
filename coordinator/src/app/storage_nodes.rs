//! Storage nodes of the ledger, inside this process or elsewhere, as its policy says. The flags say
//! who founds a new ledger.

use super::ServeConfig;
use super::identity::Identity;
use super::recovering::embedded_names;
use crate::sealer::{LedgerKeys, LedgerPolicy, LinkedPolicy, NewMember, Parts, Report, Seat};
use crate::store::{Lease, Store};
use anyhow::{Context as _, Result, bail};
use platform::clock::Clock;
use platform::data_dir::DataDir;
use server::signatures::SignatureMemory;
use shared::crypto::PublicKey as _;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, LeaderKey};
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::note::VKey;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::MAX_BLOB_BYTES;
use storage_node::{
    Approvals, Checks, KeylessNode, Link, MaintenanceIntervals, NodeSettings, Objects, Peers,
    PublicKeys, RemoteAccess, StorageNode, UnusableKeys,
};
use tokio::sync::{OnceCell, mpsc, watch};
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
    pub(super) keys: LedgerKeys,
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
    let Some(ledger_policy) = LedgerPolicy::known(store, identity.chain).await? else {
        return Ok(());
    };
    LedgerKeys::read(data.path()).signing(&ledger_policy)?;
    let seats = ledger_policy.seats();
    let embedded = seats.iter().filter(|seat| seat.url.is_none());
    let faults: Vec<String> = embedded.filter_map(|seat| key_fault(seat, data)).collect();
    check_quorum_has_keys(&ledger_policy, &faults)
}

/// Fails if so many embedded storage nodes lack their keys that the others are no quorum. The others
/// might then lack blocks, and delete shared blobs that only those blocks name.
fn check_quorum_has_keys(ledger_policy: &LedgerPolicy, faults: &[String]) -> Result<()> {
    let (all, needed) = (ledger_policy.seats().len(), ledger_policy.threshold());
    if all.saturating_sub(faults.len()) < needed {
        bail!(
            "this ledger needs {needed} of its {all} storage nodes, and too many of the embedded ones lack their keys: {}. They \
             live in the data directory of the coordinator that created them. Put their files back from a backup. If those are \
             lost, this ledger cannot be continued: start a new one with an empty data directory. Several coordinators can \
             share a ledger that was founded with --storage",
            faults.join("; ")
        );
    }
    Ok(())
}

/// Why the key files of an embedded storage node are not those that the policy names.
fn key_fault(seat: &Seat, data: &DataDir) -> Option<String> {
    let directory = data.join(FOLDER).join(&seat.name);
    match PublicKeys::read(&directory) {
        Ok(keys) if (keys.ack, keys.cosign) == (seat.ack_key, seat.cosign_key) => None,
        Ok(_) => Some(format!(
            "{} has the keys of another storage node",
            directory.display()
        )),
        Err(fault) => Some(fault.to_string()),
    }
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
            LedgerPolicy::make(self.store, self.lease, &self.keys, chain, origin, &founders).await?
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

    /// The policy in force, once the ledger is founded.
    pub(super) async fn in_force(&self) -> Result<LedgerPolicy> {
        let known = LedgerPolicy::known(self.store, self.identity.chain).await?;
        known.context("the ledger has a policy")
    }

    /// What a sealer needs. It cuts the proposal that is `approved`, and ends with `stop`.
    pub(super) fn parts(
        &self,
        reports: mpsc::Sender<Report>,
        approved: watch::Receiver<Option<Digest>>,
        stop: CancellationToken,
    ) -> Parts {
        Parts {
            store: self.store.clone(),
            clock: self.clock.clone(),
            lease: self.lease.clone(),
            keys: self.keys.clone(),
            reports,
            approved,
            stop,
            pause: CancellationToken::new(),
        }
    }

    /// Switches to the storage nodes of the policy that is now in force. Those with a damaged
    /// database are reopened.
    pub(super) async fn reopen_nodes(&self, nodes: &mut StorageNodes) -> Result<()> {
        let ledger_policy = self.in_force().await?;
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
        let reach = self.reach(ledger_policy.leader_key())?;
        let (mut links, mut faults) = (Vec::new(), Vec::new());
        for seat in ledger_policy.seats() {
            let link = match &seat.url {
                Some(url) => {
                    let address = url
                        .parse()
                        .with_context(|| format!("the address of storage node {}", seat.name))?;
                    Link::Remote(reach.node(address, Some(seat.ack_key))?)
                }
                None => self.embedded_link(&seat, embedded).await?,
            };
            if let Link::Keyless(node) = &link {
                faults.push(node.reason.clone());
            }
            links.push(link);
        }
        check_quorum_has_keys(ledger_policy, &faults)?;
        Ok(links)
    }

    /// The link to the embedded storage node that a proposal adds, if there is one.
    pub(super) async fn joining(
        &self,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Option<Link>> {
        let Some(proposed) = LedgerPolicy::proposed(self.store, self.identity.chain).await? else {
            return Ok(None);
        };
        let present = self.in_force().await?.seats();
        let mut seats = proposed.seats().into_iter();
        match seats.find(|seat| seat.url.is_none() && !present.contains(seat)) {
            Some(seat) => self.embedded_link(&seat, embedded).await.map(Some),
            None => Ok(None),
        }
    }

    /// Opens the embedded node of a seat, unless it is open. Creates no keys.
    async fn embedded_link(
        &self,
        seat: &Seat,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Link> {
        let is_seated = |node: &&Arc<StorageNode>| {
            let identity = node.identity();
            let cosigns = identity.vkey.parse::<VKey>();
            identity.ack_key == seat.ack_key
                && cosigns.is_ok_and(|vkey| *vkey.key_bytes() == seat.cosign_key)
        };
        let mut named = embedded.iter().filter(|node| node.name() == seat.name);
        if let Some(open) = named.find(is_seated) {
            return Ok(Link::Embedded(open.clone()));
        }
        let opened = match key_fault(seat, self.data) {
            Some(fault) => Err(fault),
            None => self.open_existing(&seat.name, embedded).await?,
        };
        Ok(opened.unwrap_or_else(|reason| {
            tracing::error!(
                storage.node = seat.name,
                reason,
                "the storage node lacks its keys and counts as unreachable: put them back and restart, or replace it with \
                 `manyhands ledger policy add embedded` and `ledger policy remove`"
            );
            Link::Keyless(Arc::new(KeylessNode {
                name: seat.name.clone(),
                ack_key: seat.ack_key,
                reason,
            }))
        }))
    }

    /// Links to all storage nodes in the data directory that have their keys, whatever the policy
    /// says.
    pub(super) async fn all_embedded(
        &self,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Vec<Link>> {
        let mut links = Vec::new();
        for name in embedded_names(self.data)? {
            match self.open_existing(&name, embedded).await? {
                Ok(link) => links.push(link),
                Err(reason) => {
                    tracing::warn!(storage.node = name, reason, "a storage node lacks its keys");
                }
            }
        }
        Ok(links)
    }

    /// Opens the storage node of this name, unless it is open. The inner error says what is wrong
    /// with its keys.
    async fn open_existing(
        &self,
        name: &str,
        embedded: &mut Vec<Arc<StorageNode>>,
    ) -> Result<Result<Link, String>> {
        if let Some(open) = embedded.iter().find(|node| node.name() == name) {
            return Ok(Ok(Link::Embedded(open.clone())));
        }
        if let Err(fault) = PublicKeys::read(&self.data.join(FOLDER).join(name)) {
            return Ok(Err(fault.to_string()));
        }
        match self.open_embedded(name).await {
            Ok(node) => {
                embedded.push(node.clone());
                Ok(Ok(Link::Embedded(node)))
            }
            Err(error) => Ok(Err(error.downcast::<UnusableKeys>()?.to_string())),
        }
    }

    /// Creates a storage node in the data directory, under a name that no policy and no folder has.
    pub(super) async fn create_embedded(&self) -> Result<Arc<StorageNode>> {
        let policies = self.certifiers().await?;
        let is_free = |name: &String| {
            let mut witnesses = policies.iter().flat_map(QuorumPolicy::witnesses);
            let folder = self.data.join(FOLDER).join(name);
            witnesses.all(|witness| witness.name != *name) && folder.symlink_metadata().is_err()
        };
        let name = (1..=u32::MAX)
            .map(|number| format!("s{number}"))
            .find(is_free);
        let node = self
            .open_embedded(&name.context("no name is free")?)
            .await?;
        self.mark_new_nodes()?;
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

    /// Settings for reaching storage nodes elsewhere, which probably know the leader by `likely`.
    pub(super) fn reach(&self, likely: LeaderKey) -> Result<RemoteAccess> {
        let mut keys = self.keys.leaders().to_vec();
        keys.sort_by_key(|key| key.leader_key() != likely);
        let mut keys = keys.into_iter();
        Ok(RemoteAccess {
            ca: self.config.storage_ca.clone(),
            chain: self.identity.chain,
            key: keys.next().context("the folder keys has no leader key")?,
            other_keys: keys.collect(),
        })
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
        let reach = self.reach(self.identity.founder)?;
        for address in &self.config.storage {
            let link = Link::Remote(reach.node(address.clone(), None)?);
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
