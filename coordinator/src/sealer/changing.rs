//! Changes of the storage nodes. An admin proposes a new policy, and the operators of the storage
//! nodes approve it. It is cut only when a quorum of the policy in force and all new storage nodes
//! have approved it (LEDGER.md section 2, Policy changes).
//!
//! The proposal is in the database. Its approvals are asked for regularly and kept only in memory,
//! so a failed request or a restart only delays the change.

use super::SealerError;
use super::catch_up::CatchUp;
use super::features::LastAnswers;
use super::founding::{Change, LedgerPolicy, NewMember, Seat};
use super::health::StorageHealth;
use crate::store::{Lease, NewBlock, Store, StoreError};
use anyhow::Context as _;
use platform::remote::address::{Address, AddressError};
use shared::api::storage::{
    ApprovalView, PolicyView, ProposalView, SeatChange, StorageNodeView, StorageView,
};
use shared::crypto::codec::Canonical as _;
use shared::ids::{AckKey, Digest};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use storage_node::wire::{IsApproved, Prepare};
use storage_node::{Link, LinkError, Links, RemoteAccess, RemoteError};
use tokio::sync::{MutexGuard, mpsc, oneshot, watch};
use tokio::time::Instant;

/// Interval between two questions for the operators' approvals.
const ASK_EVERY: Duration = Duration::from_secs(2);
/// Time for a storage node's answer.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Time for sending blocks to a new storage node before the proposal is checked again.
const BRING_FOR: Duration = Duration::from_mins(1);
/// Blocks that a new storage node may lack when its policy is cut, as there are new ones all the
/// time.
const MAX_BEHIND: u64 = 16;

/// A request for a new storage node inside the coordinator. The answer is the link to it.
pub type NodeOrder = oneshot::Sender<anyhow::Result<Link>>;

/// Lets admins see and change the ledger's policy: its storage nodes and its keys.
#[derive(Debug)]
pub struct StorageMembership {
    pub(super) store: Store,
    lease: Lease,
    pub(super) reach: RemoteAccess,
    links: Links,
    /// The coordinator's data directory.
    pub(super) data: PathBuf,
    node_orders: mpsc::Sender<NodeOrder>,
    /// The embedded storage node that a proposal adds.
    joining: Mutex<Option<Link>>,
    /// Locked from the check that no proposal waits until the next one is recorded.
    proposing: tokio::sync::Mutex<()>,
    /// No replacement of keys begins before this time.
    pub(super) postponed_until: Mutex<Option<Instant>>,
    approved: watch::Sender<Option<Digest>>,
    /// The approved proposal that is not cut yet, and why.
    waits: Mutex<Option<(Digest, String)>>,
    pub(super) health: watch::Sender<Option<StorageHealth>>,
    pub(super) features: LastAnswers,
}

/// The policy in force, and links to its storage nodes.
pub(super) struct Members {
    pub(super) policy: LedgerPolicy,
    pub(super) nodes: Vec<(Seat, Link)>,
}

impl Members {
    /// The storage nodes as they are now.
    pub(super) async fn views(&self) -> Vec<StorageNodeView> {
        let nodes = self.nodes.iter().map(|(seat, link)| node_view(seat, link));
        futures_util::future::join_all(nodes).await
    }
}

/// A proposal that may be cut, by its SHA-256.
#[derive(Debug, Clone, Copy)]
enum ReadyChange {
    Nodes(Digest),
    Keys(Digest),
}

impl ReadyChange {
    const fn sha256(self) -> Digest {
        match self {
            Self::Nodes(sha256) | Self::Keys(sha256) => sha256,
        }
    }
}

/// Why the policy was not changed.
#[derive(Debug, thiserror::Error)]
pub enum ChangeError {
    /// The store failed, or another coordinator leads.
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Address(#[from] AddressError),
    /// The change would make an invalid policy.
    #[error(transparent)]
    Policy(#[from] SealerError),
    /// The new storage node does not answer.
    #[error(transparent)]
    Node(#[from] LinkError),
    /// No connection to the storage node can be prepared.
    #[error(transparent)]
    RemoteAccess(#[from] RemoteError),
    /// The new storage node cannot get the ledger's blocks.
    #[error("{0}")]
    Behind(String),
    /// A new key or storage node cannot be created in the data directory.
    #[error("{0:#}")]
    Data(anyhow::Error),
    #[error("another change of the ledger's policy waits: let it be approved, or withdraw it")]
    Waiting,
    #[error("no change of the ledger's policy is pending, or it is already in a block")]
    NothingWaits,
}

impl StorageMembership {
    /// `links` are those of the policy in force. `data` is the coordinator's data directory.
    pub fn new(
        store: Store,
        lease: Lease,
        reach: RemoteAccess,
        links: Links,
        data: PathBuf,
        node_orders: mpsc::Sender<NodeOrder>,
    ) -> Arc<Self> {
        Arc::new(Self {
            store,
            lease,
            reach,
            links,
            data,
            node_orders,
            joining: Mutex::default(),
            proposing: tokio::sync::Mutex::default(),
            postponed_until: Mutex::default(),
            approved: watch::Sender::new(None),
            waits: Mutex::default(),
            health: watch::Sender::default(),
            features: LastAnswers::default(),
        })
    }

    /// SHA-256 of the proposed Policy, once it may be cut.
    pub fn approved(&self) -> watch::Receiver<Option<Digest>> {
        self.approved.subscribe()
    }

    /// Sets the link to the embedded storage node that a proposal adds.
    pub fn set_joining(&self, link: Link) {
        *self.joining.lock().unwrap_or_else(PoisonError::into_inner) = Some(link);
    }

    /// Checks approvals and the health of the storage nodes. Returns only when a replacement of
    /// keys is due.
    pub async fn watch(&self, block_timeout: Duration) {
        tokio::select! {
            () = self.watch_approvals() => {}
            () = self.watch_health(block_timeout) => {}
        }
    }

    async fn watch_approvals(&self) {
        loop {
            match self.ready_change().await {
                Ok(Some(ReadyChange::Keys(_))) => return,
                Ok(ready) => {
                    let approved = ready.map(ReadyChange::sha256);
                    self.approved.send_if_modified(|known| {
                        let changed = *known != approved;
                        *known = approved;
                        changed
                    });
                }
                Err(error) => {
                    tracing::error!(%error, "cannot ask for approvals of the proposed policy");
                }
            }
            tokio::time::sleep(ASK_EVERY).await;
        }
    }

    /// SHA-256 of the proposal, if it may be cut.
    pub(super) async fn approved_proposal(&self) -> Result<Option<Digest>, ChangeError> {
        Ok(self.ready_change().await?.map(ReadyChange::sha256))
    }

    /// Returns the proposal if it is approved, and its new storage nodes have the ledger and know
    /// all kinds of its entries. The new policy's quorum may need them at once.
    async fn ready_change(&self) -> Result<Option<ReadyChange>, ChangeError> {
        let chain = self.reach.chain;
        let Some(proposed) = LedgerPolicy::proposed(&self.store, chain).await? else {
            return Ok(None);
        };
        let in_force = self.in_force().await?;
        let view = self.proposal(&in_force, &proposed).await?;
        if !view.is_approved {
            return Ok(None);
        }
        let mut waits = None;
        for (seat, link) in self.added(&in_force.policy, &proposed)? {
            let bringing = self.bring_ledger(&link, in_force.policy.policy_zero());
            let brought = tokio::time::timeout(BRING_FOR, bringing).await;
            let lacks = self.lacks(&seat, &link).await?;
            let why = match brought {
                // It refuses blocks that it cannot read, or would refuse the next ones.
                _ if !lacks.older.is_empty() => "its version is too old: upgrade it".to_owned(),
                Ok(Ok(())) if lacks.is_empty() => continue,
                Ok(Ok(())) => "it does not say which entries it knows".to_owned(),
                Ok(Err(error)) => error.to_string(),
                Err(_) => "it is still receiving the earlier blocks".to_owned(),
            };
            waits = Some(format!("{} does not have the ledger yet: {why}", seat.name));
        }
        let sha256 = proposed.sha256();
        let change = if proposed.has_keys_of(&in_force.policy) {
            ReadyChange::Nodes(sha256)
        } else {
            waits = self.key_change_obstacle(&in_force, &proposed).await;
            ReadyChange::Keys(sha256)
        };
        let is_ready = waits.is_none();
        self.set_waits(waits.map(|why| (sha256, why)));
        Ok(is_ready.then_some(change))
    }

    /// What this proposal waited for at the last check. An earlier proposal may have been withdrawn
    /// since.
    fn waits_of(&self, proposed: Digest) -> Option<String> {
        let known = self.waits.lock().unwrap_or_else(PoisonError::into_inner);
        let of_proposal = known.as_ref().filter(|(sha256, _)| *sha256 == proposed);
        of_proposal.map(|(_, why)| why.clone())
    }

    /// Remembers what the approved proposal waits for, and logs it once.
    fn set_waits(&self, waits: Option<(Digest, String)>) {
        let mut known = self.waits.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, why)) = waits.as_ref().filter(|_| *known != waits) {
            tracing::warn!(waits = why, "the approved policy waits");
        }
        *known = waits;
    }

    /// Sends a storage node the blocks that it lacks, until it has nearly all.
    async fn bring_ledger(&self, node: &Link, policy_zero: &[u8]) -> Result<(), ChangeError> {
        loop {
            let Some(last) = self.store.ledger_last_stored().await? else {
                return Ok(());
            };
            let until = last.block.height.saturating_add(1);
            let prepare = Prepare {
                ballot: last.block.epoch,
                policy: Some(policy_zero.to_vec()),
            };
            let prepared = node.prepare(&prepare).await?;
            let next = prepared
                .committed
                .map_or(0, |head| head.height.saturating_add(1));
            let missed = CatchUp {
                node: node.clone(),
                others: self.links.get(),
                store: self.store.clone(),
                ballot: prepared.promised,
            };
            missed
                .bring(next, until)
                .await?
                .map_err(ChangeError::Behind)?;
            if next.saturating_add(MAX_BEHIND) >= until {
                return Ok(());
            }
        }
    }

    /// The storage nodes and the proposal, for admins.
    pub async fn view(&self) -> Result<StorageView, ChangeError> {
        let in_force = self.in_force().await?;
        let stored = self.stored().await?;
        let proposed = LedgerPolicy::proposed(&self.store, self.reach.chain).await?;
        let proposal = match &proposed {
            Some(proposed) => Some(self.proposal(&in_force, proposed).await?),
            None => None,
        };
        let mut nodes = in_force.views().await;
        let policy_zero = [Digest::of(in_force.policy.policy_zero())];
        for (node, (_, link)) in nodes.iter_mut().zip(&in_force.nodes) {
            let is_new = node.blocks == Some(0) && !node.wiped && node.error.is_none();
            if is_new && !has_approved(link, &policy_zero).await {
                node.error = Some("has not approved the ledger's first policy".to_owned());
            }
        }
        Ok(StorageView {
            policy: policy_view(&in_force.policy),
            policy_zero_sha256: Digest::of(in_force.policy.policy_zero()),
            blocks: stored.map_or(0, |block| block.height.saturating_add(1)),
            nodes,
            proposal,
        })
    }

    /// The last stored block.
    pub(super) async fn stored(&self) -> Result<Option<NewBlock>, ChangeError> {
        let stored = self.store.ledger_last_stored().await?;
        Ok(stored.map(|record| record.block))
    }

    /// Proposes to add the storage node at `url`.
    pub async fn add(&self, url: &str) -> Result<StorageView, ChangeError> {
        let address: Address = url.parse()?;
        let link = Link::Remote(self.reach.node(address.clone(), None)?);
        let identity = link.identity().await?;
        let url = Some(address.text());
        self.propose(Change::Add(NewMember { identity, url })).await
    }

    /// Creates a storage node inside the coordinator, and proposes to add it.
    pub async fn add_embedded(&self) -> Result<StorageView, ChangeError> {
        let _proposing = self.begin_proposal().await?;
        let (order, created) = oneshot::channel();
        // If this fails, the order is dropped and the answer says so.
        let _ = self.node_orders.send(order).await;
        let created = created
            .await
            .context("no storage node can be created now; try again");
        let link = created.flatten().map_err(ChangeError::Data)?;
        let identity = link.identity().await?;
        self.set_joining(link);
        let url = None;
        self.propose(Change::Add(NewMember { identity, url })).await
    }

    /// Proposes to remove a storage node.
    pub async fn remove(&self, name: String) -> Result<StorageView, ChangeError> {
        self.propose(Change::Remove(name)).await
    }

    /// Withdraws the proposal.
    pub async fn withdraw(&self) -> Result<(), ChangeError> {
        if self.store.ledger_withdraw_proposal(&self.lease).await? {
            return Ok(());
        }
        Err(ChangeError::NothingWaits)
    }

    /// Fails if a proposal waits, so that no files are created for one that would be refused.
    pub(super) async fn begin_proposal(&self) -> Result<MutexGuard<'_, ()>, ChangeError> {
        let proposing = self.proposing.lock().await;
        if self.stored().await?.is_none() {
            let words = "its first block is not stored yet; try again then";
            return Err(SealerError::Setup(words.to_owned()).into());
        }
        match LedgerPolicy::proposed(&self.store, self.reach.chain).await? {
            Some(_) => Err(ChangeError::Waiting),
            None => Ok(proposing),
        }
    }

    pub(super) async fn propose(&self, change: Change) -> Result<StorageView, ChangeError> {
        let chain = self.reach.chain;
        let entry = self.in_force().await?.policy.changed(chain, change)?;
        let body = entry.encode(chain);
        let is_new = self.store.ledger_propose(&self.lease, entry.version, &body);
        if !is_new.await? {
            return Err(ChangeError::Waiting);
        }
        self.view().await
    }

    /// Name, key and link of each storage node of the policy in force.
    pub async fn nodes(&self) -> Result<Vec<(String, AckKey, Link)>, ChangeError> {
        let members = self.members().await?.into_iter();
        Ok(members
            .flat_map(|members| members.nodes)
            .map(|(seat, link)| (seat.name, seat.ack_key, link))
            .collect())
    }

    /// `None` until the ledger is founded.
    pub(super) async fn members(&self) -> Result<Option<Members>, ChangeError> {
        // Links come first: those of a newer policy may lack an embedded storage node.
        let links = self.links.get();
        let Some(policy) = LedgerPolicy::known(&self.store, self.reach.chain).await? else {
            return Ok(None);
        };
        let nodes = self.reached(&links, policy.seats())?;
        Ok(Some(Members { policy, nodes }))
    }

    pub(super) async fn in_force(&self) -> Result<Members, ChangeError> {
        let known = self.members().await?;
        known.ok_or_else(|| SealerError::Setup("the ledger is not founded yet".to_owned()).into())
    }

    async fn proposal(
        &self,
        in_force: &Members,
        proposed: &LedgerPolicy,
    ) -> Result<ProposalView, ChangeError> {
        let (old, new) = (in_force.nodes.clone(), proposed.seats());
        let mut asked = Vec::with_capacity(old.len() + 1);
        for (seat, link) in old {
            let change = if has_seat(&new, &seat) {
                SeatChange::Stays
            } else {
                SeatChange::Removed
            };
            asked.push((seat, change, link));
        }
        let added = self.added(&in_force.policy, proposed)?.into_iter();
        asked.extend(added.map(|(seat, link)| (seat, SeatChange::Added, link)));
        let policies = [proposed.sha256(), Digest::of(proposed.policy_zero())];
        let asked = asked.into_iter().map(async |(seat, change, link)| {
            // Present storage nodes need not approve Policy 0 again.
            let policies = if change == SeatChange::Added {
                &policies[..]
            } else {
                &policies[..1]
            };
            ApprovalView {
                name: seat.name.clone(),
                change,
                approved: has_approved(&link, policies).await,
            }
        });
        let approvals = futures_util::future::join_all(asked).await;
        let of_old = approvals
            .iter()
            .filter(|one| one.approved && one.change != SeatChange::Added);
        let added = |one: &&ApprovalView| one.change == SeatChange::Added;
        let is_approved = of_old.count() >= in_force.policy.threshold()
            && approvals.iter().filter(added).all(|one| one.approved);
        Ok(ProposalView {
            policy: policy_view(proposed),
            text: proposed.text(),
            approvals,
            is_approved,
            waits: self.waits_of(proposed.sha256()).filter(|_| is_approved),
        })
    }

    /// The new storage nodes of a proposal, with links to them.
    fn added(
        &self,
        in_force: &LedgerPolicy,
        proposed: &LedgerPolicy,
    ) -> Result<Vec<(Seat, Link)>, ChangeError> {
        let old = in_force.seats();
        let mut added = proposed.seats();
        added.retain(|seat| !has_seat(&old, seat));
        self.reached(&self.links.get(), added)
    }

    /// Finds the links to storage nodes. Those of a new policy are made here, because the store
    /// knows a policy shortly before `self.links` has its links.
    fn reached(&self, links: &[Link], seats: Vec<Seat>) -> Result<Vec<(Seat, Link)>, ChangeError> {
        let joining = self.joining.lock().unwrap_or_else(PoisonError::into_inner);
        let reached = seats.into_iter().map(|seat| {
            let of_seat = |link: &&Link| link.ack_key() == Some(seat.ack_key);
            let link = match (links.iter().chain(&*joining).find(of_seat), &seat.url) {
                (Some(link), _) => link.clone(),
                (None, Some(url)) => {
                    Link::Remote(self.reach.node(url.parse()?, Some(seat.ack_key))?)
                }
                (None, None) => {
                    let name = &seat.name;
                    let error = format!("nobody knows how the storage node {name} is reached");
                    return Err(SealerError::Setup(error).into());
                }
            };
            Ok((seat, link))
        });
        reached.collect()
    }
}

fn has_seat(seats: &[Seat], seat: &Seat) -> bool {
    seats.iter().any(|one| one.ack_key == seat.ack_key)
}

async fn has_approved(link: &Link, policies: &[Digest]) -> bool {
    for policy_sha256 in policies {
        let question = IsApproved {
            policy_sha256: *policy_sha256,
        };
        match tokio::time::timeout(TIMEOUT, link.is_approved(&question)).await {
            Ok(Ok(answer)) if answer.approved => {}
            Ok(Ok(_)) | Err(_) => return false,
            Ok(Err(error)) => {
                tracing::debug!(%error, "a storage node does not say what it has approved");
                return false;
            }
        }
    }
    true
}

async fn node_view(seat: &Seat, link: &Link) -> StorageNodeView {
    let asking = async {
        let identity = link.identity().await;
        let identity = identity.map_err(|error| error.to_string())?;
        Ok((identity, link.error().await))
    };
    let silent = format!("no answer in {} s", TIMEOUT.as_secs());
    let asked = tokio::time::timeout(TIMEOUT, asking).await;
    let (blocks, wiped, error) = match asked.unwrap_or(Err(silent)) {
        Ok((identity, error)) => (Some(identity.place.next_height), identity.wiped, error),
        Err(error) => (None, false, Some(error)),
    };
    StorageNodeView {
        name: seat.name.clone(),
        ack_key: seat.ack_key,
        url: seat.url.clone(),
        blocks,
        wiped,
        error,
    }
}

fn policy_view(ledger_policy: &LedgerPolicy) -> PolicyView {
    PolicyView {
        version: ledger_policy.version(),
        sha256: ledger_policy.sha256(),
        threshold: u32::try_from(ledger_policy.threshold()).unwrap_or(u32::MAX),
        leader_key: Some(ledger_policy.leader_key()),
        referee_key: ledger_policy.referee_key(),
    }
}
