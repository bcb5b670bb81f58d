//! A volunteer's profile, linked devices and work: `nodes/{key}/profile`, `accounts/{id}`,
//! `nodes/{key}/account`, `nodes/{key}/jobs` and `receipts/{id}/{task}`.

use super::bytes64;
use crate::ids::{Digest, JobId, NodeKey, UnixMs};
use crate::volunteer::team::TeamChoice;
use serde::{Deserialize, Serialize};

/// A volunteer's request for its own profile.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReadProfile {
    /// LEDGER.md's Inquiry with the node's signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub statement: Vec<u8>,
}

/// What the server knows about the person behind a volunteer's key.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Profile {
    /// Whether the key has ever connected. Until then, it cannot choose a name or a team.
    pub has_joined: bool,
    /// Empty if there is none, or if the operator hides it.
    pub name: String,
    /// The team that the volunteer is in.
    pub team: Option<TeamChoice>,
    /// Id of the account, if the key is linked to one.
    pub account_id: Option<Digest>,
    /// The devices of that account, in the order in which they were linked.
    pub devices: Vec<DeviceView>,
}

/// Request to link a device to an account, or to unlink it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct LinkDevice {
    /// LEDGER.md's Device with the node's signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub statement: Vec<u8>,
}

/// The devices of one volunteer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AccountView {
    /// Their name. Empty if they have none, or if the operator hides it.
    pub name: String,
    /// Their latest choice of a team.
    pub team: Option<TeamChoice>,
    /// In the order in which they were linked. Empty if there is no such account.
    pub devices: Vec<DeviceView>,
}

/// A device of an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DeviceView {
    /// Its key.
    pub node_key: NodeKey,
    /// Its accepted votes.
    pub results: u64,
    /// Agreed fuel of these votes.
    pub credit: u64,
}

/// What a node has done for public jobs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeWork {
    /// The jobs in which its results counted, newest first; at most 60.
    pub jobs: Vec<NodeJob>,
    /// Number of votes that it gave while alone, and that nobody has confirmed yet.
    pub unconfirmed: u32,
}

/// A public job that a node has helped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeJob {
    /// Id of the job.
    pub job_id: JobId,
    /// Title of the job, plain text.
    pub title: String,
    /// Number of the node's results that counted.
    pub results: u64,
    /// When the job ended.
    pub ended_at_ms: Option<UnixMs>,
}

/// Where the ledger records the decision on a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReceiptEntry {
    /// Index of the entry. Absent as long as the ledger has none.
    pub index: Option<u64>,
}
