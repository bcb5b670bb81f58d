//! The ledger, as the submitter worker reports it to pages.

mod contribution;

pub use contribution::{Contribution, ContributionCounter, Contributor, Coverage};
pub use shared::ledger::log::pinned::{EarlierHead, PinnedLedger, PinnedPolicy};

use super::submit::Fault;
use serde::{Deserialize, Serialize};
use shared::api::bytes64;
use shared::api::ledger::BlockView;
use shared::ids::{ChainId, Digest, UnixMs};
use shared::ledger::verify::ContradictionKind;

/// A checked head of the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// Name of the ledger.
    pub origin: String,
    /// Number of entries.
    pub size: u64,
    /// Root hash over the entries.
    pub root: Digest,
    /// Storage nodes that cosigned the head, with the time in Unix seconds.
    pub cosigned: Vec<(String, u64)>,
    /// Number of cosignatures that are required.
    pub threshold: usize,
    /// Number of storage nodes.
    pub members: usize,
    /// Whether all storage nodes run inside the coordinator. The policy has no address of any then.
    pub is_embedded: bool,
    /// The head that was pinned before; `None` on the first visit.
    pub before: Option<EarlierHead>,
}

impl Head {
    pub fn chain(&self) -> ChainId {
        ChainId::of_origin(&self.origin)
    }

    /// Time of the newest cosignature, Unix seconds.
    pub fn newest_s(&self) -> u64 {
        let times = self.cosigned.iter().map(|(_, time_s)| *time_s);
        times.max().unwrap_or(0)
    }
}

/// A block in the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedBlock {
    /// Contents of its signed header.
    pub view: BlockView,
    /// Result of checking the block against the head. `None` while the block has no storage quorum.
    pub checked: Option<Result<(), Fault>>,
}

/// One page of the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockPage {
    /// Blocks, newest first.
    pub blocks: Vec<ListedBlock>,
    /// Pass this as `before` to get older blocks.
    pub next: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Block {
    /// Contents of its signed header.
    pub view: BlockView,
    /// Its entries in order, checked against the header. `None` while the block has no storage
    /// quorum.
    pub entries: Option<Vec<RawEntry>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct RawEntry(#[serde(with = "bytes64")] pub Vec<u8>);

/// A step that holds, with details.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryStep {
    /// The bytes are an entry of this ledger in its canonical form.
    Form,
    /// A path of hashes leads from the entry to the root of a log of this size.
    Path { path: Vec<Digest>, size: u64 },
    /// The log's key has signed this root.
    Log,
    /// Enough storage nodes have cosigned this root.
    Quorum {
        names: Vec<String>,
        /// Number of cosignatures that are required.
        threshold: usize,
    },
    /// The log continues from the pinned head, or this is the first visit.
    Growth {
        /// Current size of the log.
        size: u64,
        /// The pinned head.
        before: Option<EarlierHead>,
    },
}

impl EntryStep {
    /// Number of steps.
    pub const COUNT: usize = 5;
}

/// Why a request returned nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotFetched {
    /// The server does not answer, or its answer cannot be used.
    Unreachable,
    /// The server does not have it.
    NotFound,
}

/// Why something on the ledger cannot be shown as checked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckError {
    NotFetched(NotFetched),
    /// The data breaks a rule.
    Broken(Fault),
    /// The server has another ledger than the pinned one.
    OtherLedger {
        /// Name of the pinned ledger.
        kept: String,
        /// Name of the ledger that the server has now.
        found: String,
    },
    /// The ledger was rewritten. Two checkpoints prove it.
    Alarm(Box<Alarm>),
}

impl From<NotFetched> for CheckError {
    fn from(error: NotFetched) -> Self {
        Self::NotFetched(error)
    }
}

impl From<Fault> for CheckError {
    fn from(fault: Fault) -> Self {
        Self::Broken(fault)
    }
}

/// Two heads that contradict each other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    pub kind: ContradictionKind,
    /// The checkpoint that was pinned.
    pub kept: String,
    /// The checkpoint that contradicts it.
    pub found: String,
    /// When the second one arrived.
    pub at_ms: UnixMs,
}

/// What a ledger lost when it was restored from a copy, as its operator declares.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    /// Name of the notice (LEDGER.md section 8).
    pub name: String,
    /// When the ledger continued from the copy.
    pub at_ms: UnixMs,
    /// Why, in the operator's words.
    pub reason: String,
    /// Number of lost entries that this browser had seen.
    pub lost: u64,
    /// Number of entries in the copy.
    pub size: u64,
}

/// How far a browser has verified a ledger, from block 0 on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedRange {
    /// Height of the last verified block.
    pub height: u64,
    /// Number of entries up to that block.
    pub size: u64,
    /// When it was verified.
    pub at_ms: UnixMs,
}

/// Progress of a verification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerificationProgress {
    /// The part in which every rule holds.
    pub verified: Option<VerifiedRange>,
    /// Number of entries in the log.
    pub size: u64,
    pub state: VerificationState,
    /// What was to be counted, once all of the log is verified.
    pub contribution: Option<Contribution>,
}

/// State of a verification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VerificationState {
    Running,
    /// It was stopped, or has reached the head.
    Ended,
    /// An entry breaks a rule.
    Broken {
        index: u64,
        fault: Fault,
    },
    /// It cannot continue.
    Failed(CheckError),
}
