//! Ledger routes as JSON: `GET ledger/…`. Only the raw bytes and the proofs count. Clients decode
//! and check them themselves.

use super::bytes64;
use crate::ids::{Digest, LeaderKey, UnixMs};
use serde::{Deserialize, Serialize};

/// Maximum number of blocks or entries in one page.
pub const MAX_PAGE: u32 = 500;

/// A block without its entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BlockView {
    /// Height of the block, from 0.
    pub height: u64,
    /// Epoch of the leader that made it.
    pub epoch: u64,
    /// Index of its first entry.
    pub first_index: u64,
    /// Number of entries, without the header.
    pub count: u32,
    /// Size of the log, including this block.
    pub size: u64,
    /// Hash of its header.
    pub header_hash: Digest,
    /// Hash of the previous header.
    pub prev_header_hash: Digest,
    /// When it was made.
    pub time_ms: UnixMs,
    /// Key of the leader that made it.
    pub leader_key: LeaderKey,
    /// SHA-256 of the policy that certifies it.
    pub policy_sha256: Digest,
    /// LEDGER.md's Header with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub header: Vec<u8>,
}

/// `GET ledger/blocks?before=&limit=`: blocks, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BlocksPage {
    /// The blocks.
    pub blocks: Vec<BlockView>,
    /// Pass this as `before` to get the next page. Absent at block 0.
    pub next: Option<u64>,
}

/// `GET ledger/blocks/{height}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BlockContent {
    /// The block.
    pub block: BlockView,
    /// Its entries in order, without the header.
    pub entries: Vec<EntrySummary>,
}

/// An entry in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EntrySummary {
    /// Its index in the log.
    pub index: u64,
    /// Kind of entry, as in LEDGER.md: Job, Cert, Fail, Done, Void, Prog, Withdraw, Source, Grant,
    /// Ban, Evid, Policy, Header.
    pub kind: String,
    /// Length in bytes.
    pub bytes: u32,
    /// Its leaf hash.
    pub leaf_hash: Digest,
}

/// `GET ledger/entries/{index}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EntryView {
    /// Its index in the log.
    pub index: u64,
    /// Height of the block that contains it.
    pub height: u64,
    /// Kind of entry, as in LEDGER.md.
    pub kind: String,
    /// Its leaf hash.
    pub leaf_hash: Digest,
    /// Its canonical bytes.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub entry: Vec<u8>,
}

/// `GET ledger/nodes/{key}`: a page of the entries that concern one volunteer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeEntries {
    /// Entries that name the volunteer, the headers of their blocks, and the Voids of the Certs
    /// among them, by index.
    pub entries: Vec<ProvenEntry>,
    /// Pass this as `from` to get the next page.
    pub next: Option<u64>,
}

/// An entry with the proof that it is in the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProvenEntry {
    /// Its index in the log.
    pub index: u64,
    /// Its canonical bytes.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub entry: Vec<u8>,
    /// Audit path in the log of the requested size, from the leaf's sibling upwards.
    pub path: Vec<Digest>,
}

/// `GET ledger/restored`: notices of a ledger that lost entries and was restored from copies,
/// oldest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RestoredList {
    /// The notices. Empty if the ledger never lost entries.
    pub notices: Vec<RestoredView>,
}

/// An operator's notice about a restored ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RestoredView {
    /// When the ledger continued from the copy.
    pub time_ms: UnixMs,
    /// Number of entries in the copy. Later entries are lost.
    pub size: u64,
    /// Why, in the operator's words.
    pub reason: String,
    /// The signed notice (LEDGER.md section 8). Only this counts.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub notice: Vec<u8>,
}

/// `GET ledger/evidence`: evidence that a storage node keeps against the leader, oldest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EvidenceList {
    /// The evidence. Empty if the leader is honest.
    pub evidence: Vec<EvidenceView>,
}

/// Two statements signed by the leader that cannot both be honest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EvidenceView {
    /// When the storage node found it.
    pub found_at_ms: UnixMs,
    /// LEDGER.md's Evid, which anyone can check: two headers of one height and epoch, or two
    /// checkpoints of one size.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub entry: Vec<u8>,
}

/// `GET ledger/find?hash=`: finds a job, node, module or block on the ledger, newest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Found {
    /// Kind of thing: job, node, module or block. Absent when nothing is found.
    pub what: Option<String>,
    /// The whole hash that was found, also if only its first digits were given.
    pub hash: Option<Digest>,
    /// Indexes of the entries that contain it; for a block, of its header.
    pub indexes: Vec<u64>,
    /// Pass this as `before` to get the next page.
    pub next: Option<u64>,
}
