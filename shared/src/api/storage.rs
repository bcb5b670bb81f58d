//! Storage nodes of the ledger: `admin/storage` shows them and proposes changes.

use crate::ids::{AckKey, Digest, LeaderKey, NodeKey};
use serde::{Deserialize, Serialize};

/// Stands in place of a URL for a storage node inside the coordinator.
pub const EMBEDDED: &str = "embedded";

/// `GET admin/storage`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct StorageView {
    /// The policy in force.
    pub policy: PolicyView,
    /// SHA-256 of Policy 0. The operator of a new storage node must approve it too.
    pub policy_zero_sha256: Digest,
    /// Number of blocks that have their storage quorum.
    pub blocks: u64,
    /// The storage nodes of the policy in force, in its order.
    pub nodes: Vec<StorageNodeView>,
    /// The proposed next policy; absent when there is none.
    pub proposal: Option<ProposalView>,
}

/// Summary of a policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PolicyView {
    /// Version of the policy. Version 0 founded the ledger.
    pub version: u32,
    /// SHA-256 of the Policy entry, which the operators of storage nodes approve.
    pub sha256: Digest,
    /// Number of storage nodes that form a quorum.
    pub threshold: u32,
    /// Key that signs blocks.
    #[serde(default)]
    pub leader_key: Option<LeaderKey>,
    /// Key that signs the referee's votes.
    #[serde(default)]
    pub referee_key: Option<NodeKey>,
}

/// A storage node of the policy in force.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct StorageNodeView {
    /// Name of the node in the policy.
    pub name: String,
    /// Key that signs its acks and answers.
    pub ack_key: AckKey,
    /// URL of the node; absent if it runs inside the coordinator.
    pub url: Option<String>,
    /// Number of blocks it has committed; absent when it does not answer.
    pub blocks: Option<u64>,
    /// Whether it lost its database. It does not count until others have told it what it promised.
    pub wiped: bool,
    /// Why it does not answer.
    #[serde(rename = "trouble")]
    pub error: Option<String>,
}

/// A proposed policy. It is cut into a block once enough storage nodes of the policy in force and
/// all new ones have approved it, and the new ones have the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProposalView {
    /// The policy.
    pub policy: PolicyView,
    /// Text of the policy: a tlog-policy file.
    pub text: String,
    /// Approvals of the storage nodes in force, and of those that the proposal adds.
    pub approvals: Vec<ApprovalView>,
    /// Whether enough nodes have approved.
    pub is_approved: bool,
    /// Why it is not in a block yet although enough nodes have approved: each new storage node must
    /// have the ledger first, and the coordinator must hold each new key.
    pub waits: Option<String>,
}

/// Approval of a proposal by one storage node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ApprovalView {
    /// Name of the storage node.
    pub name: String,
    /// What the proposal changes for it.
    pub change: SeatChange,
    /// Whether its operator has approved. Also `false` while it does not answer. A new node must
    /// have approved Policy 0 too.
    pub approved: bool,
}

/// What a new policy changes for a storage node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum SeatChange {
    /// The node stays.
    Stays,
    /// The node is added.
    Added,
    /// The node is removed.
    Removed,
    /// A change that this version does not know.
    #[serde(other)]
    Unknown,
}

/// `POST admin/storage`: request to propose one more storage node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AddStorageNode {
    /// URL of the node, `http://` or `https://`, at which the coordinator and all other storage
    /// nodes reach it. With `embedded`, the coordinator creates a node in its own process.
    pub url: String,
}

/// `POST admin/ledger-keys`: request to propose new keys, which the coordinator creates. At least
/// one field must be true.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReplaceKeys {
    /// Whether to replace the leader's key.
    #[serde(default)]
    pub leader: bool,
    /// Whether to replace the referee's key.
    #[serde(default)]
    pub referee: bool,
}
