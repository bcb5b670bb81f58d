//! Policies of the ledger: Policy 0 of a new one, the policy in force, and the next one.

use super::{LedgerKeys, Member, Policy, SealerError};
use crate::store::{Lease, PolicyRecord, Store};
use shared::crypto::PublicKey as _;
use shared::crypto::codec::Canonical as _;
use shared::ids::{AckKey, ChainId, Digest, LeaderKey, NodeKey};
use shared::ledger::entry::policy::{AckMember, PolicyEntry};
use shared::ledger::log::note::VKey;
use shared::ledger::log::policy_text::{QuorumPolicy, Witness};
use std::sync::Arc;
use storage_node::Link;
use storage_node::wire::Identity;

/// Name of the group of all storage nodes in the policy's text.
const GROUP: &str = "storage";

/// The policy in force, with links to its storage nodes.
#[derive(Debug, Clone)]
pub struct LinkedPolicy {
    pub(super) policy: Policy,
    /// The encoded Policy 0.
    pub(super) policy_zero: Vec<u8>,
    pub(super) members: Vec<Arc<Member>>,
}

/// A storage node of a policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seat {
    pub name: String,
    /// Signs its acks and answers.
    pub ack_key: AckKey,
    /// Cosigns checkpoints.
    pub cosign_key: [u8; 32],
    /// Its address; `None` if it runs inside the coordinator.
    pub url: Option<String>,
}

/// A storage node that joins a policy.
#[derive(Debug, Clone)]
pub struct NewMember {
    /// As the storage node reports it.
    pub identity: Identity,
    /// Its address; `None` if it runs inside the coordinator.
    pub url: Option<String>,
}

/// A policy without links to its storage nodes.
#[derive(Debug)]
pub struct LedgerPolicy {
    pub(super) policy: Policy,
    /// The encoded Policy 0.
    policy_zero: Vec<u8>,
}

#[derive(Debug, Clone)]
pub enum Change {
    Add(NewMember),
    /// Removes the storage node of this name.
    Remove(String),
    /// Replaces the keys that are given.
    Keys {
        leader: Option<LeaderKey>,
        referee: Option<NodeKey>,
    },
}

impl LedgerPolicy {
    /// The policy in force: the newest one that is stored, or Policy 0 until that is stored. `None`
    /// if the ledger is not founded.
    pub async fn known(store: &Store, chain: ChainId) -> Result<Option<Self>, SealerError> {
        let records = store.ledger_policies().await?;
        let Some(zero) = records.first() else {
            return Ok(None);
        };
        let stored = records.iter().rev().find(|one| one.index.is_some());
        Ok(Some(Self {
            policy: parse_policy(stored.unwrap_or(zero), chain)?,
            policy_zero: zero.body.clone(),
        }))
    }

    /// The proposed policy, if there is one.
    pub async fn proposed(store: &Store, chain: ChainId) -> Result<Option<Self>, SealerError> {
        let records = store.ledger_policies().await?;
        let (Some(zero), Some(last)) = (records.first(), records.last()) else {
            return Ok(None);
        };
        if last.version == 0 || last.index.is_some() {
            return Ok(None);
        }
        Ok(Some(Self {
            policy: parse_policy(last, chain)?,
            policy_zero: zero.body.clone(),
        }))
    }

    /// Makes and queues Policy 0. More than half of its storage nodes are a quorum.
    pub async fn make(
        store: &Store,
        lease: &Lease,
        keys: &LedgerKeys,
        chain: ChainId,
        origin: &str,
        founders: &[NewMember],
    ) -> Result<Self, SealerError> {
        let body = policy_zero(keys, origin, founders)?.encode(chain);
        let record = PolicyRecord {
            version: 0,
            body,
            index: None,
        };
        let policy = parse_policy(&record, chain)?;
        store.ledger_propose(lease, 0, &record.body).await?;
        Ok(Self {
            policy,
            policy_zero: record.body,
        })
    }

    /// The next policy. More than half of its storage nodes are a quorum.
    pub fn changed(&self, chain: ChainId, change: Change) -> Result<PolicyEntry, SealerError> {
        let mut witnesses = self.policy.text.witnesses().to_vec();
        let mut ack = self.policy.entry.ack.clone();
        let (mut leader_key, mut referee_key) = (self.leader_key(), self.referee_key());
        match change {
            Change::Add(founder) => {
                let (witness, member) = member_of(&founder)?;
                witnesses.push(witness);
                ack.push(member);
            }
            Change::Remove(name) => {
                let Some(place) = ack.iter().position(|member| member.name == name) else {
                    let words = format!("the policy has no storage node {name}");
                    return Err(SealerError::Setup(words));
                };
                witnesses.remove(place);
                ack.remove(place);
            }
            Change::Keys { leader, referee } => {
                leader_key = leader.unwrap_or(leader_key);
                referee_key = referee.or(referee_key);
            }
        }
        let log = self.policy.text.log().clone();
        let entry = PolicyEntry {
            version: self.policy.entry.version.saturating_add(1),
            leader_key,
            referee_key,
            ack,
            text: text_of(log, witnesses)?,
        };
        shared::ledger::rules::check_policy(chain, &entry)
            .map_err(|error| SealerError::Setup(error.to_string()))?;
        Ok(entry)
    }

    /// Whether both policies name the same leader and the same referee.
    pub(super) fn has_keys_of(&self, other: &Self) -> bool {
        self.policy.has_keys_of(&other.policy.entry)
    }

    /// The leader's keys that were replaced before this policy.
    pub async fn former_leaders(&self, store: &Store) -> Result<Vec<LeaderKey>, SealerError> {
        let mut former = Vec::new();
        for record in store.ledger_policies().await? {
            let key = decode_policy(&record)?.leader_key;
            if record.version < self.version() && key != self.leader_key() {
                former.push(key);
            }
        }
        former.dedup();
        Ok(former)
    }

    /// The encoded Policy 0.
    pub fn policy_zero(&self) -> &[u8] {
        &self.policy_zero
    }

    pub fn version(&self) -> u32 {
        self.policy.entry.version
    }

    pub fn leader_key(&self) -> LeaderKey {
        self.policy.entry.leader_key
    }

    pub fn referee_key(&self) -> Option<NodeKey> {
        self.policy.entry.referee_key
    }

    /// The policy's text, a tlog-policy file.
    pub fn text(&self) -> String {
        self.policy.entry.text.clone()
    }

    /// Number of storage nodes in a quorum.
    pub fn threshold(&self) -> usize {
        self.policy.text.threshold()
    }

    /// SHA-256 of the Policy. This is what the operators of storage nodes approve.
    pub fn sha256(&self) -> Digest {
        self.policy.sha256
    }

    /// The storage nodes, in the policy's order.
    pub fn seats(&self) -> Vec<Seat> {
        let witnesses = self.policy.text.witnesses().iter();
        let members = self.policy.entry.ack.iter().zip(witnesses);
        let seats = members.map(|(member, witness)| Seat {
            name: member.name.clone(),
            ack_key: member.ack_key,
            cosign_key: *witness.vkey.key_bytes(),
            url: witness.url.clone(),
        });
        seats.collect()
    }

    /// Adds a link to each storage node. `links` has the order of [`Self::seats`].
    pub fn with_links(self, links: Vec<Link>) -> LinkedPolicy {
        let members = self.policy.entry.ack.iter().zip(links);
        let members = members.map(|(member, link)| {
            Arc::new(Member {
                name: member.name.clone(),
                ack_key: member.ack_key,
                link,
            })
        });
        LinkedPolicy {
            members: members.collect(),
            policy_zero: self.policy_zero,
            policy: self.policy,
        }
    }
}

impl Policy {
    /// Whether both policies name the same leader and the same referee.
    pub(super) fn has_keys_of(&self, other: &PolicyEntry) -> bool {
        (self.entry.leader_key, self.entry.referee_key) == (other.leader_key, other.referee_key)
    }
}

fn decode_policy(record: &PolicyRecord) -> Result<PolicyEntry, SealerError> {
    let (_, entry) = PolicyEntry::decode(&record.body).map_err(|error| {
        let version = record.version;
        SealerError::Setup(format!(
            "policy {version} in the database is damaged: {error}"
        ))
    })?;
    Ok(entry)
}

fn parse_policy(record: &PolicyRecord, chain: ChainId) -> Result<Policy, SealerError> {
    let entry = decode_policy(record)?;
    let text = shared::ledger::rules::check_policy(chain, &entry)
        .map_err(|error| SealerError::Setup(error.to_string()))?;
    let sha256 = entry.sha256(chain);
    Ok(Policy {
        entry,
        sha256,
        text,
    })
}

fn policy_zero(
    keys: &LedgerKeys,
    origin: &str,
    founders: &[NewMember],
) -> Result<PolicyEntry, SealerError> {
    let mut witnesses = Vec::with_capacity(founders.len());
    let mut ack = Vec::with_capacity(founders.len());
    for founder in founders {
        let (witness, member) = member_of(founder)?;
        witnesses.push(witness);
        ack.push(member);
    }
    let (Some(leader), Some(referee)) = (keys.leaders.first(), keys.referees.first()) else {
        let words = "founding a ledger needs the keys of a leader and a referee";
        return Err(SealerError::Setup(words.to_owned()));
    };
    Ok(PolicyEntry {
        version: 0,
        leader_key: leader.leader_key(),
        referee_key: Some(referee.node_key()),
        ack,
        text: text_of(keys.log_vkey(origin)?, witnesses)?,
    })
}

fn member_of(founder: &NewMember) -> Result<(Witness, AckMember), SealerError> {
    let NewMember { identity, url } = founder;
    let name = &identity.name;
    let vkey: VKey = identity
        .vkey
        .parse()
        .map_err(|error| SealerError::Setup(format!("the key of storage node {name}: {error}")))?;
    let witness = Witness {
        name: name.clone(),
        vkey,
        url: url.clone(),
    };
    let member = AckMember {
        name: name.clone(),
        ack_key: identity.ack_key,
    };
    Ok((witness, member))
}

fn text_of(log: VKey, witnesses: Vec<Witness>) -> Result<String, SealerError> {
    let threshold = witnesses.len() / 2 + 1;
    let text = QuorumPolicy::new(log, witnesses, GROUP, threshold);
    let text = text.map_err(|error| SealerError::Setup(error.to_string()))?;
    Ok(text.to_string())
}
