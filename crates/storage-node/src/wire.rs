//! Messages between leaders and storage nodes (LEDGER.md section 5).
//!
//! A message is one version byte, then postcard. Headers, entries, acks and policies inside keep
//! their canonical bytes, as signatures and hashes cover those.

mod raw;
mod sums;

pub use sums::{
    CLOSING_MS, HelperTotal, MakeTotal, OpenSum, ReportCheck, SentReport, SumOpened, VerifyReports,
};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use server::blob_store::Ownership;
use shared::ids::{AckKey, ChainId, Digest};

/// Prefix of the protocol's routes.
pub const PROTOCOL: &str = "/api/v1/storage/";
/// Prefix of the blob routes.
pub const BLOBS: &str = "/api/v1/storage/blobs/";
/// Header that names the ledger of a request, which a new node does not know yet.
pub const CHAIN_HEADER: &str = "manyhands-chain";
/// Media type of requests and answers.
pub const MEDIA_TYPE: &str = "application/octet-stream";
/// First byte of every message.
pub const VERSION: u8 = 1;
/// Largest message in bytes: enough for a block of 2 MiB, its small blobs and one entry more.
pub const MAX_MESSAGE_BYTES: usize = 16 << 20;
/// Largest blob, bytes: a rewritten module. Outputs, inputs and lists are smaller.
pub const MAX_BLOB_BYTES: usize = shared::guest::module_check::MAX_REWRITTEN_BYTES;
/// Largest ballot: databases store signed numbers.
pub const MAX_BALLOT: u64 = i64::MAX as u64;
/// Maximum number of digests in one request.
pub const MAX_DIGESTS: usize = 65_536;

/// Asks the node to promise that it accepts nothing at a lower ballot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prepare {
    /// The leader's epoch.
    pub ballot: u64,
    /// Policy 0, as entry bytes. A node without a ledger takes it; others refuse it if it is not
    /// theirs.
    #[serde(with = "raw::option")]
    pub policy: Option<Vec<u8>>,
}

/// Answer to [`Prepare`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrepareAnswer {
    /// Highest ballot that the node has promised. If it is above the requested one, there is a
    /// newer leader.
    pub promised: u64,
    /// Whether this request was given the promise. A ballot is promised once: if two terms had the
    /// same one, two blocks could be accepted at one ballot.
    pub is_given: bool,
    /// The last committed block.
    pub committed: Option<Head>,
    /// The block that is accepted above it.
    pub accepted: Option<AcceptedBlock>,
}

/// The last committed block of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    pub height: u64,
    /// Entries of the log up to the end of this block.
    pub size: u64,
    /// The signed header.
    #[serde(with = "raw")]
    pub header: Vec<u8>,
    /// What committed the block, if the node has that.
    pub proof: Option<CommitProof>,
}

/// A block that is accepted and not known to be committed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedBlock {
    /// Ballot at which it was accepted.
    pub ballot: u64,
    /// The signed header.
    #[serde(with = "raw")]
    pub header: Vec<u8>,
    /// Entries without the header.
    #[serde(with = "raw::list")]
    pub entries: Vec<Vec<u8>>,
    /// Leaf lists of its jobs.
    pub leaf_lists: Vec<LeafList>,
}

/// The blob with the leaves of a job over chunks or of a subset job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeafList {
    /// Root that the Job names. Nodes compute it from the blob.
    pub input_root: Digest,
    pub sha256: Digest,
}

/// Asks the node to check and store a block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Append {
    /// The leader's epoch. The header's epoch is not higher.
    pub ballot: u64,
    /// The signed header.
    #[serde(with = "raw")]
    pub header: Vec<u8>,
    /// Entries without the header.
    #[serde(with = "raw::list")]
    pub entries: Vec<Vec<u8>>,
    /// Small blobs that the block names. Large ones are sent before.
    #[serde(with = "raw::list")]
    pub blobs: Vec<Vec<u8>>,
    /// One for each job over chunks and each subset job in the block.
    pub leaf_lists: Vec<LeafList>,
    /// Commits the previous block, if the node does not know yet that it is committed.
    pub previous: Option<CommitProof>,
    /// Commits this very block, for a node that missed it. A policy in it then needs no approval.
    pub committed: Option<CommitProof>,
    /// Expired outputs of a committed block that no storage node still has. It is accepted without
    /// them.
    pub gone: Vec<Digest>,
}

/// Answer to [`Append`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendAnswer {
    /// The block is on disk and synced: a signed Ack.
    Ack(#[serde(with = "raw")] Vec<u8>),
    /// The block does not follow the node's last committed one: the node needs earlier blocks
    /// first, or has committed this height already. If the height is the next one, the leader and
    /// the node keep different logs.
    NotNext {
        /// End of the node's log.
        place: LogEnd,
        /// The broken rule, in words.
        rule: String,
    },
    /// The node has promised a higher ballot to a newer leader.
    StaleBallot { promised: u64 },
    /// The block breaks a rule. The leader takes a new epoch, prepares, and cuts again without the
    /// entry.
    Broken {
        /// Position in the block; the number of entries stands for the header.
        entry: u32,
        /// The rule, in words.
        rule: String,
    },
    /// Blobs that the block names and the node lacks. Send them, then append again.
    MissingBlobs(Vec<Digest>),
    /// The block holds a policy that the node's operator has not approved.
    PolicyNotApproved(Digest),
    /// The header's time is more than 120 s ahead of the node's clock.
    ClockAhead {
        /// The header's time, Unix ms.
        header_ms: u64,
        /// The node's time, Unix ms.
        node_ms: u64,
    },
}

/// End of a node's committed log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnd {
    /// Height of the block that the node needs next: the number of committed blocks.
    pub next_height: u64,
    /// Number of entries.
    pub size: u64,
}

/// Shows that a quorum has accepted a block, which commits it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitProof {
    pub height: u64,
    pub header_hash: Digest,
    /// Signed Acks of a quorum at one ballot.
    #[serde(with = "raw::list")]
    pub acks: Vec<Vec<u8>>,
    /// The block's checkpoint, signed by the log's key.
    pub log_note: String,
}

/// Answer to [`CommitProof`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Committed {
    /// The node's cosignature line with its line feed. It is stored and repeated, not signed again.
    Cosigned(String),
    /// The node has not accepted this block. Append it again.
    Unknown(LogEnd),
    /// The proof is not valid, for this reason.
    Invalid(String),
}

/// Asks the node to cosign the head again, so that readers see how recent it is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// Checkpoint of the last committed block with the log's line and the cosignatures so far. The
    /// node stores and serves one with a quorum of them.
    pub certificate: String,
    /// Certificates of all blocks that hold a Policy. They are never deleted.
    pub policies: Vec<Certificate>,
}

/// A block's checkpoint with the signatures that certify it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    pub height: u64,
    /// Checkpoint with the log's line and the cosignatures of a quorum.
    pub note: String,
}

/// Answer to [`Heartbeat`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeartbeatAnswer {
    /// A new cosignature line with its line feed.
    Cosigned(String),
    /// The checkpoint is not that of the node's last committed block.
    NotHead(LogEnd),
    /// The note is not valid, for this reason.
    Invalid(String),
}

/// Asks which of these blobs the node lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhichMissing {
    /// At most [`MAX_DIGESTS`].
    pub blobs: Vec<Digest>,
}

/// Answer to [`WhichMissing`]: the missing blobs in the order of the request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missing {
    pub blobs: Vec<Digest>,
}

/// Asks the node to store blobs under their hashes. Releases up to 0.2.0 take only one at a time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutBlobs {
    #[serde(with = "raw::list")]
    pub blobs: Vec<Vec<u8>>,
}

/// Asks the node to delete blobs at once. Releases up to 0.2.0 do not know this request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delete {
    /// With this many entries, the log has the ends of all that used the blobs.
    pub log_size: u64,
    /// At most [`MAX_DIGESTS`].
    pub blobs: Vec<Digest>,
    /// Hashes of the Openings of questions. Their helper deletes what it keeps of them. At most
    /// [`MAX_DIGESTS`].
    pub openings: Vec<Digest>,
    /// No more blobs follow: the node erases what is left of them in its database.
    pub is_last: bool,
}

/// Answer to [`Delete`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Deleted {
    Done {
        /// Number of blobs that stay, because something else needs them.
        kept: u64,
        /// Whether the database file was rewritten, so that it has no fragment of them.
        is_erased: bool,
    },
    /// The node must catch up first.
    Behind,
}

/// Asks whether the node's operator has approved a policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IsApproved {
    /// SHA-256 of the Policy entry.
    pub policy_sha256: Digest,
}

/// Answer to [`IsApproved`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    /// An approval is never withdrawn.
    pub approved: bool,
}

/// Answer to `ownership`: what a node may do in its blob store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreOwnership {
    Owner,
    /// It is a copy of the owner, and deletes nothing.
    Copy,
    /// The store was handed over to a copy. The node changes nothing.
    Former,
}

impl From<Ownership> for StoreOwnership {
    fn from(ownership: Ownership) -> Self {
        match ownership {
            Ownership::Owner => Self::Owner,
            Ownership::Copy => Self::Copy,
            Ownership::Former => Self::Former,
        }
    }
}

/// Name, keys and state of a storage node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// Name in policies.
    pub name: String,
    /// Key that signs acks and answers.
    pub ack_key: AckKey,
    /// Verifier key of its cosignatures.
    pub vkey: String,
    /// The ledger that the node keeps. `None` before its first PREPARE.
    pub chain: Option<ChainId>,
    /// The node has its keys but lost its database. It may have forgotten promises, so its answers
    /// do not count.
    pub wiped: bool,
    /// End of its committed log.
    pub place: LogEnd,
}

/// Asks for committed blocks in order, to bring another node up to date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadBlocks {
    pub from: u64,
}

/// Answer to [`ReadBlocks`]: blocks in order. Empty when there are none from that height on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocks {
    /// At least one if there is one, then as many as fit into 256 entries.
    pub blocks: Vec<CommittedBlock>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommittedBlock {
    /// The signed header.
    #[serde(with = "raw")]
    pub header: Vec<u8>,
    /// Entries without the header.
    #[serde(with = "raw::list")]
    pub entries: Vec<Vec<u8>>,
    /// Leaf lists of its jobs.
    pub leaf_lists: Vec<LeafList>,
    /// What committed the block, if the node has that.
    pub proof: Option<CommitProof>,
}

/// Why a node refuses a request, whatever it asks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// See [`Identity::wiped`].
    #[error(
        "the storage node has lost its database and may have forgotten promises; it takes part again when it has recovered from the other nodes"
    )]
    Wiped,
    #[error(
        "the storage node keeps the ledger with chain_id {0}; give this ledger a storage node of its own"
    )]
    OtherLedger(ChainId),
    #[error("the storage node keeps no ledger yet; PREPARE with Policy 0 comes first")]
    NoLedger,
    #[error(
        "the storage node's operator has not approved the policy {0}; run `manyhands storage --accept-policy {0}` there"
    )]
    PolicyNotApproved(Digest),
    /// Policy 0 breaks a rule, or is not the one that the node knows.
    #[error("Policy 0 is refused: {0}")]
    PolicyRefused(String),
    /// A value in the request is not within the node's limits.
    #[error("the request is refused: {0}")]
    Limit(String),
    /// The bytes of a blob do not match its hash.
    #[error("the bytes have SHA-256 {found}, not {expected}")]
    BlobHash { expected: Digest, found: Digest },
    #[error(
        "the storage node does not serve as an aggregator; its operator can start it with --aggregator"
    )]
    NoAggregator,
    /// The study or the question is not on its ledger, at least not yet.
    #[error("the storage node must catch up with the ledger first")]
    Behind,
    /// The request breaks a rule of private sums. Asking again does not help.
    #[error("{0}")]
    Sum(String),
}

/// Why a message cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WireError {
    /// Another version. An empty message counts as version 0.
    #[error(
        "the message is of version {0}, this program speaks version {VERSION}; run the same release on both sides"
    )]
    Version(u8),
    #[error("the message cannot be read: {0}")]
    Decode(String),
}

pub fn encode<T: Serialize>(message: &T) -> Vec<u8> {
    let mut bytes = vec![VERSION];
    postcard::to_extend(message, &mut bytes)
        .expect("writing to memory does not fail, and every sequence knows its length");
    bytes
}

/// Reads a message. Fails when bytes are left over.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, WireError> {
    let (version, body) = bytes.split_first().unwrap_or((&0, &[]));
    if *version != VERSION {
        return Err(WireError::Version(*version));
    }
    postcard::from_bytes_exact(body).map_err(|error| WireError::Decode(error.to_string()))
}

/// Stored form of a block's acks.
pub(super) fn encode_acks(acks: &[Vec<u8>]) -> Vec<u8> {
    encode(&acks)
}

pub(super) fn decode_acks(bytes: &[u8]) -> Result<Vec<Vec<u8>>, WireError> {
    decode(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn append() -> Append {
        Append {
            ballot: 3,
            header: vec![1, 2],
            entries: vec![vec![3; 300], Vec::new()],
            blobs: vec![b"blob".to_vec()],
            leaf_lists: Vec::new(),
            previous: Some(CommitProof {
                height: 1,
                header_hash: Digest([7; 32]),
                acks: vec![vec![9; 3]],
                log_note: "note".to_owned(),
            }),
            committed: None,
            gone: Vec::new(),
        }
    }

    #[test]
    fn a_message_reads_back_and_no_byte_may_follow_it() {
        let bytes = encode(&append());
        assert_eq!(decode::<Append>(&bytes), Ok(append()));
        let longer = [bytes.as_slice(), &[0]].concat();
        assert!(matches!(
            decode::<Append>(&longer),
            Err(WireError::Decode(_))
        ));
        for len in 1..bytes.len() {
            assert!(decode::<Append>(&bytes[..len]).is_err(), "{len}");
        }
    }

    #[test]
    fn another_version_is_named() {
        let mut bytes = encode(&append());
        bytes[0] = 2;
        assert_eq!(decode::<Append>(&bytes), Err(WireError::Version(2)));
        assert_eq!(decode::<Append>(&[]), Err(WireError::Version(0)));
    }

    #[test]
    fn a_length_that_is_a_lie_takes_no_memory() {
        // Version, ballot 0, then a header of 2^60 bytes.
        let mut bytes = vec![VERSION, 0];
        bytes.extend([0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10]);
        assert!(decode::<Append>(&bytes).is_err());
        // The same for the number of entries.
        let mut bytes = vec![VERSION, 0, 0];
        bytes.extend([0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10]);
        assert!(decode::<Append>(&bytes).is_err());
    }
}
