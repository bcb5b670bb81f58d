//! Who may post: `posting`, and the approved submitter keys in `admin/keys`, for coordinators that
//! run with `--submitters approved`.

use super::quotas::{CancelledJobs, KeyUsage};
use super::whole_number;
use crate::ids::{SubmitterKey, UnixMs};
use serde::{Deserialize, Serialize};

/// Request to approve a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ApproveKey {
    /// The key.
    pub key: SubmitterKey,
    /// Whose key it is, a note for people of at most 200 characters. If empty, the key keeps its
    /// note, or else gets that of its request to post.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_length = 200))]
    pub note: String,
    /// Days from now until the approval expires. If absent, a key that is approved keeps its expiry
    /// time, and a new approval has none.
    #[serde(
        default,
        deserialize_with = "whole_number::option",
        skip_serializing_if = "Option::is_none"
    )]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 36525))]
    pub expires_in_days: Option<u32>,
    /// Removes the expiry time of a key that is approved. Not together with `expires_in_days`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub permanent: bool,
}

/// An approved key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ApprovedKey {
    /// The key.
    pub key: SubmitterKey,
    /// Whose key it is.
    pub note: String,
    /// When it was approved; 0 for a key that is not, which only `all` and `noted` list.
    pub approved_at_ms: UnixMs,
    /// When the approval expires, or has expired. Absent if it never does.
    #[serde(default)]
    pub expires_at_ms: Option<UnixMs>,
    /// What it uses, and its quota. Only in lists with `usage=true`.
    #[serde(default)]
    pub usage: Option<KeyUsage>,
    /// Whether an admin has revoked it as stolen. Only `all` and `noted` list such keys.
    #[serde(default)]
    pub stolen: bool,
}

/// Request to revoke a key as stolen, or to undo that.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetStolen {
    /// `false` undoes the revocation.
    pub stolen: bool,
}

/// What the revocation of a stolen key has done, and what is left for the admin.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct KeyRevocation {
    /// The key.
    pub key: SubmitterKey,
    /// `false` if the revocation was undone.
    pub stolen: bool,
    /// The work that this request has stopped.
    pub cancelled: CancelledJobs,
    /// Storage nodes that have not confirmed the change. The coordinator keeps telling them.
    pub pending_nodes: Vec<PendingNode>,
    /// What the key has published, which a thief may have changed; at most 100 of each kind.
    pub published: Vec<Publication>,
}

/// A storage node that has not confirmed a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PendingNode {
    /// Its name in the ledger's policy.
    pub name: String,
    /// Its address.
    pub url: String,
    /// Why it has not confirmed, in words.
    pub reason: String,
}

/// Something that a key has published.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Publication {
    /// `public job`, `project`, `source` or `program`.
    pub kind: String,
    /// Its id or name.
    pub name: String,
}

/// Whether the caller may post jobs and programs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PostingRight {
    /// Whether it may.
    pub may_post: bool,
    /// When its key asked to post, if that request waits for an answer.
    #[serde(default)]
    pub asked_at_ms: Option<UnixMs>,
}

/// Request to approve the key that signs it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ApproveOwnKey {
    /// The code at the end of the link that `manyhands serve` prints: `mha_` and 32 hex digits.
    pub code: String,
}

/// Request for the right to post, by the key that signs it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AskToPost {
    /// Who asks and why: plain text of at most 200 characters.
    #[cfg_attr(feature = "openapi", schema(max_length = 200))]
    pub note: String,
}

/// A key that asks to post.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PostingRequest {
    /// The key.
    pub key: SubmitterKey,
    /// What its owner has written. Nobody has checked it.
    pub note: String,
    /// When it asked.
    pub asked_at_ms: UnixMs,
}
