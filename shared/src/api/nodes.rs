//! Volunteer nodes: `GET nodes` and `admin/nodes`.

use super::jobs::Lacking;
use super::whole_number;
use crate::ids::{JobId, NodeKey, UnixMs};
use crate::volunteer::protocol::Pause;
use crate::vote::trust_odds;
use serde::{Deserialize, Serialize};

/// Maximum number of nodes that are listed and trusted as one room. Their keys must fit into a
/// request body of 64 KiB.
pub const MAX_ROOM_NODES: usize = 900;
/// Longest temporary trust: 30 days.
pub const MAX_TRUST_HOURS: u32 = 720;

/// The volunteers who take a project: those that are connected, and those whose votes in its jobs
/// wait for confirmation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectRisk {
    pub volunteers: u32,
    /// How many of the connected ones have chosen this project.
    pub chosen: u32,
    pub proven: u32,
    pub networks: u32,
    /// Number of volunteers on the network that has most.
    pub largest_network: u32,
}

impl ProjectRisk {
    /// Assumed share of liars: all of the largest network, which may be one person, and at least
    /// the 5 % that the trust levels assume.
    pub fn liars(&self) -> f64 {
        (f64::from(self.largest_network) / f64::from(self.volunteers.max(1))).max(0.05)
    }

    /// Chance that the vote alone accepts a wrong result at that share; `None` without volunteers.
    pub fn wrong(&self, trust: u8) -> Option<f64> {
        (self.volunteers > 0).then(|| trust_odds::wrong(trust, self.liars()))
    }
}

/// State of a node (DESIGN.md section 2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum NodeState {
    /// Not connected.
    Offline,
    /// Connected, without an assignment.
    Idle,
    /// Has assignments.
    Computing,
    /// A state that this version does not know.
    #[serde(other)]
    Unknown,
}

/// A volunteer node and its record. Counters never decrease.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeView {
    /// Key of the node.
    pub node_key: NodeKey,
    /// What it wants to be called. Others may have the same name. Absent if the operator hides it.
    #[serde(default)]
    pub name: Option<String>,
    /// State of the node.
    pub state: NodeState,
    /// Why it takes no tasks, if it is connected and paused.
    #[serde(default, deserialize_with = "crate::api::unknown::optional_pause")]
    pub pause: Option<Pause>,
    /// Number of assignments it holds.
    pub running: u32,
    /// Number of tasks it runs at once; 0 while offline.
    pub slots: u16,
    /// The engine that runs guests.
    pub engine: String,
    /// Name and version of its software.
    pub agent: String,
    /// Whether it is proven, by its votes or by an admin.
    pub proven: bool,
    /// Its reputation, and the limits that follow.
    #[serde(rename = "standing")]
    pub reputation: NodeReputation,
    /// When it first joined.
    pub first_seen_ms: UnixMs,
    /// When the coordinator last heard from it.
    pub last_seen_ms: UnixMs,
    /// Counters of its assignments and votes.
    pub record: NodeRecord,
    /// What an unban has lifted. Only the answer to an unban has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lifted: Option<Lifted>,
}

/// What was held against a node until an admin unbanned it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Lifted {
    /// Whether it was banned.
    pub ban: bool,
    /// Number of submitters in whose jobs its votes count again.
    pub refutations: u32,
    /// Number of its void results whose outcomes no longer count as disproved.
    pub void_results: u32,
}

/// Reputation of a node, and the limits that follow (TRUST.md section 4).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = NodeStanding))]
pub struct NodeReputation {
    /// Accepted votes since the last wrong one, with a daily limit per submitter and a half-life.
    pub streak: u32,
    /// Whether an admin marked it as trusted.
    pub trusted: bool,
    /// When that trust ends, if it is temporary.
    #[serde(default)]
    pub trusted_until_ms: Option<UnixMs>,
    /// It gets no tasks before this time because of a wrong vote.
    pub rests_until_ms: Option<UnixMs>,
    /// It may not join before this time. The highest time means never.
    pub banned_until_ms: Option<UnixMs>,
    /// Why it is banned.
    #[serde(default)]
    pub ban_reason: Option<String>,
    /// Number of submitters in whose jobs its votes do not count, because the referee has
    /// contradicted it.
    #[serde(default)]
    pub refutations: u32,
    /// The job of the newest of these refutations.
    #[serde(default)]
    pub refuted_in: Option<JobId>,
    /// When an admin last lifted its ban and refutations.
    #[serde(default)]
    pub unbanned_at_ms: Option<UnixMs>,
    /// Accepted votes that it still needs to be proven; 0 when it is proven.
    #[serde(default)]
    pub missing: u32,
    /// Whether one of these votes must be for a submitter that it has not worked for yet.
    #[serde(default)]
    pub needs_another_submitter: bool,
    /// It cannot be proven before this time, however many votes are accepted. Absent when that time
    /// has passed.
    #[serde(default)]
    pub proven_from_ms: Option<UnixMs>,
    /// Tasks that it may hold at once, if that is fewer than it could take: new nodes start with
    /// one. Absent while it is not connected.
    #[serde(default)]
    pub quota: Option<u16>,
}

/// Counters of a node's assignments and votes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeRecord {
    /// Assignments it received.
    pub assigned: u64,
    /// Votes that agree with a certificate.
    pub accepted: u64,
    /// Votes that were outvoted.
    pub outvoted: u64,
    /// Votes with a bad signature, outcome or output.
    pub invalid: u64,
    /// Votes that came after the seat was reassigned or the task was decided, or for unknown
    /// assignments.
    pub superseded: u64,
    /// Cases of two different votes with one nonce.
    pub double_votes: u64,
    /// Settled votes that it sent again, or votes for other nodes' assignments.
    pub replays: u64,
    /// Assignments that it reported as unable to run.
    pub unable: u64,
    /// Assignments returned because the node left or stopped answering.
    pub returned: u64,
    /// Leases that expired because the node was silent.
    pub expired: u64,
    /// Agreed fuel of its accepted votes.
    pub credit: u64,
}

/// Request to ban a node, or to end its ban. The change is written to the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct BanNode {
    /// Whether it is banned from now on.
    pub banned: bool,
    /// Length of the ban in days, at least 1. Without it the ban is permanent.
    #[serde(default, deserialize_with = "whole_number::option")]
    pub days: Option<u32>,
    /// Public reason, at most 255 bytes.
    pub reason: String,
    /// Treat the node as a caught liar: its earlier votes stop counting, and other volunteers check
    /// those results. Only with `banned`. Lifting the ban does not undo this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub doubt: bool,
}

/// Request to add a node to a private group, or to remove it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangePool {
    /// Name of the group, as in the policy `pool:NAME` of a job; 1 to 255 bytes.
    #[cfg_attr(feature = "openapi", schema(min_length = 1))]
    pub pool: String,
    /// Whether the node is a member from now on.
    pub member: bool,
}

/// The private groups of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodePools {
    /// The node.
    pub node_key: NodeKey,
    /// Names of the groups.
    pub pools: Vec<String>,
}

/// A member of a private group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PoolMember {
    /// Name of the group.
    pub pool: String,
    /// The node.
    pub node_key: NodeKey,
}

/// Pairs of volunteers that gave the same wrong answers since the coordinator started.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodePairs {
    /// The pairs with the most such answers, highest number first.
    pub pairs: Vec<NodePair>,
    /// Number of pairs that are not listed.
    pub more: u32,
}

/// Two volunteers that gave the same wrong answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodePair {
    /// The node with the lower key.
    pub node: NodeKey,
    /// The node with the higher key.
    pub other: NodeKey,
    /// Number of tasks with the same wrong answer.
    pub tasks: u32,
}

/// Request to mark a node as proven, or to end that.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TrustNode {
    /// Whether the node is proven from now on.
    pub proven: bool,
}

/// The volunteers that are connected now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ConnectedNodes {
    /// At most 900, by name.
    pub nodes: Vec<NodeView>,
    /// Number of connected nodes that are not listed.
    pub more: u32,
}

/// Request to trust several nodes for some hours. Permanent trust stays permanent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TrustRoom {
    /// Their keys. Each must have joined before, but need not be connected.
    #[cfg_attr(feature = "openapi", schema(min_items = 1, max_items = 900))]
    pub nodes: Vec<NodeKey>,
    /// Hours from now. This replaces earlier temporary trust, so 0 ends it.
    #[serde(deserialize_with = "whole_number::required")]
    #[cfg_attr(feature = "openapi", schema(maximum = 720))]
    pub hours: u32,
}

/// Answer to [`TrustRoom`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomTrusted {
    /// The nodes that are trusted at least until `until_ms`.
    pub trusted: Vec<NodeKey>,
    /// The nodes that were skipped because they are banned.
    pub banned: Vec<NodeKey>,
    /// End of the temporary trust.
    pub until_ms: UnixMs,
}

/// What each task of a planned job needs: the query of `GET supply`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
pub struct SupplyQuery {
    /// Memory, in pages of 64 KiB.
    pub memory_pages: Option<u32>,
    /// Size of the rewritten module, bytes.
    pub module_bytes: Option<u64>,
    /// Size of the files, bytes. Absent for a job without files.
    pub files_bytes: Option<u64>,
    /// Wall-clock limit, ms.
    pub wall_ms: Option<u32>,
    /// Whether the job loads code, as compiled JavaScript does.
    pub loads_code: Option<bool>,
    /// Whether the job will be in the public list.
    pub public: Option<bool>,
    /// Name of the project that it will be in.
    pub project: Option<String>,
    /// A volunteer that does not count, such as the submitter's own.
    pub without: Option<NodeKey>,
}

/// Connected volunteers that could take a planned job. At most 256 are examined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Supply {
    /// Number of those that could take it now.
    pub able: u32,
    /// Tasks that these run at once.
    #[serde(default)]
    pub slots: u32,
    /// What keeps the others from it.
    pub lacking: Option<Lacking>,
}
