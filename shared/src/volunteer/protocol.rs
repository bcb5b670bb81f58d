//! Volunteer protocol: WebSocket frames between a node and the coordinator (DESIGN.md section 5).
//!
//! A frame is one binary message: the version byte, then one message in postcard. Messages are
//! named after their receiver. A conversation:
//!
//! ```text
//! coordinator                     node
//!   Challenge ───────────────────▶
//!            ◀─────────────────── Join (signatures for Auth and OwnerAuth, Work answer)
//!   Welcome ─────────────────────▶            or Refuse, then the socket closes
//!            ◀─────────────────── Slots
//!   Assign ──────────────────────▶
//!            ◀─────────────────── Alive every 15 s, Vote or Unable for each assignment
//!   Settled ─────────────────────▶            once the certificate is committed
//!   Beat ────────────────────────▶            beside each ping
//!   NeedOutput ──────────────────▶            outputs over 64 KiB, after the tally
//!            ◀─────────────────── Output, in pieces
//!            ◀─────────────────── Goodbye
//! ```
//!
//! A node closes the socket at a message that it does not know. So it gets those that came after the
//! first release only if it has asked for them, with [`EXTENDED_QUERY`] and [`PROJECTS_QUERY`].
//! Present nodes ask for both, and leave a coordinator that does not confirm the second.
//!
//! ```text
//!   Extended, Projects ──────────▶            before the Challenge
//!            ◀─────────────────── Resume, before the Join, if it still holds tasks or votes
//!            ◀─────────────────── Project, Capacity: before the first Slots and after each change
//!   AssignWithFiles ─────────────▶            only to a node that has sent Capacity
//! ```

use crate::ids::{
    ChainId, ChallengeNonce, Digest, JobId, JobSeed, NodeKey, SeatNonce, Signature, SubmitterKey,
    UnixMs,
};
use crate::job::{ArgvMode, Limits};
use crate::vote::outcome::Outcome;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// First byte of every frame.
pub const VERSION: u8 = 1;
/// Path of the WebSocket.
pub const NODE_PATH: &str = "/api/v1/node";
/// Query of the WebSocket's address, with which a node asks for [`ToNode::Extended`].
pub const EXTENDED_QUERY: &str = "extended";
/// Further part of that query, with which a node asks for [`ToNode::Projects`].
pub const PROJECTS_QUERY: &str = "projects";
/// Further part of that query, with which a node says that its guests can load side modules.
pub const LOADS_CODE_QUERY: &str = "loads-code";
/// Largest frame, bytes.
pub const MAX_FRAME_BYTES: usize = 1 << 20;
/// Largest input or output that is sent inside a frame, bytes.
pub const MAX_INLINE_BYTES: usize = 64 * 1024;
/// Longest stderr tail that is sent with a vote, bytes.
pub const MAX_STDERR_BYTES: usize = guest_abi::wasi::STDERR_TAIL_BYTES;
/// Size of the pieces of an [`ToCoordinator::Output`], bytes.
pub const OUTPUT_PIECE_BYTES: usize = 256 * 1024;
/// Maximum number of owners a node may name.
pub const MAX_OWNERS: usize = 16;
/// A lease expires after this time without [`ToCoordinator::Alive`], ms.
pub const LEASE_MS: u64 = 60_000;
/// How often a node renews its leases, ms.
pub const ALIVE_MS: u64 = 15_000;
/// How often the coordinator pings, ms. Two missed pings close the socket.
pub const PING_MS: u64 = 20_000;
/// A task with a higher wall-clock limit is a long task, ms. Versions 0.1.0 and 0.2.0 had none.
pub const SHORT_WALL_MS: u32 = 120_000;
/// How much longer the lease of a long task is, so that its node can reconnect, ms. A router
/// restarts in this time.
pub const RESUME_MS: u64 = 300_000;
/// Maximum number of file lists that a node may name.
pub const MAX_FILE_LISTS: usize = 32;

/// Path and query of the WebSocket for a node of this release.
pub fn node_target() -> String {
    let path = crate::api::routes::socket().target;
    format!("{path}?{EXTENDED_QUERY}&{PROJECTS_QUERY}&{LOADS_CODE_QUERY}")
}

/// Time to fetch so many bytes over the slowest link that is waited for, 1 Mbit/s. A node gets as
/// long to compile a module as to fetch it.
pub const fn slow_fetch_ms(bytes: u64) -> u64 {
    bytes / 125
}

/// Message from the coordinator to a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToNode {
    /// The first message: what the node must sign and solve.
    Challenge {
        /// Part of the signed Auth and OwnerAuth, and of Work.
        nonce: ChallengeNonce,
        /// Name of the ledger.
        origin: String,
        /// SHA-256 of the origin.
        chain_id: ChainId,
        /// Number of zero bits that the Work hash must have, for an unknown key.
        work_bits: u8,
        /// The coordinator's clock.
        server_time_ms: UnixMs,
    },
    /// The node has joined.
    Welcome {
        /// Bearer token for `GET /api/v1/blobs/{sha256}` of assigned inputs. Valid while the socket
        /// is open.
        blob_token: String,
        /// Limits of what the coordinator sends.
        limits: NodeLimits,
    },
    /// The coordinator refuses the node. The socket closes after this.
    Refuse { reason: RefuseReason },
    /// Tasks to run.
    Assign(Vec<Assignment>),
    /// Send this output in pieces. Its vote was accepted.
    NeedOutput { sha256: Digest },
    /// Stop this assignment. It can no longer change a verdict.
    Cancel { assignment: SeatNonce },
    /// Result of a vote. Until it arrives, the node keeps the vote and sends it again. For an
    /// accepted vote it comes once more, with the ledger index, when the certificate is stored.
    Settled {
        assignment: SeatNonce,
        verdict: Settlement,
    },
    /// There is no work for this node.
    Idle { reason: IdleReason },
    /// A message for the volunteer.
    Notice {
        /// Plain text.
        text: String,
    },
    /// Heartbeat. It is sent beside each ping, because scripts in a browser cannot see pings.
    Beat,
    /// The coordinator reads [`ToCoordinator::Capacity`] and [`ToCoordinator::Resume`].
    Extended,
    /// Tasks of jobs with files. The receiver sets [`Assignment::files`].
    AssignWithFiles(Vec<Assignment>),
    /// The coordinator reads [`ToCoordinator::Project`].
    Projects,
}

/// Limits of what the coordinator sends to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeLimits {
    /// Maximum number of assignments at once: slots and prefetch.
    pub window: u16,
    /// A lease expires after this time without [`ToCoordinator::Alive`], ms.
    pub lease_ms: u64,
    /// Largest module, bytes.
    pub module_bytes: u64,
    /// Largest input, bytes.
    pub input_bytes: u64,
}

/// Why the coordinator refuses a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefuseReason {
    /// The frame has another protocol version.
    Version,
    /// A frame was not canonical, too large or out of order.
    Protocol,
    /// No Join came in time.
    Timeout,
    /// The key is weak or its signature over Auth does not verify.
    BadSignature,
    /// An owner's signature does not verify.
    BadOwner,
    /// The Work hash has too few zero bits.
    BadWork,
    /// The key is banned.
    Banned,
    /// Too many nodes are connected, or the outgoing queue of this node was full.
    Busy,
    /// A newer connection with the same key took over.
    TakenOver,
    /// The node sent three invalid votes.
    InvalidVotes,
    /// The coordinator is stopping.
    ShuttingDown,
    /// Too many nodes from this node's network are connected.
    CrowdedNetwork,
}

/// One task given to one node, with a lease and a nonce.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    /// Identifies the assignment; part of the vote.
    pub nonce: SeatNonce,
    pub job_id: JobId,
    pub task: u32,
    pub attempt: u16,
    pub seat: u8,
    /// The program as `name@version`, for display.
    pub program: String,
    /// Title of the job, for display.
    pub title: String,
    /// SHA-256 of the module, for `GET /api/v1/programs/{sha256}.wasm`.
    pub module_sha256: Digest,
    pub argv_mode: ArgvMode,
    pub args: Vec<Vec<u8>>,
    /// SHA-256 of the common file, or [`Digest::NONE`]. It is fetched with the blob token.
    pub common_sha256: Digest,
    pub input: AssignedInput,
    /// Limits of the run.
    pub limits: Limits,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Task number for `random_get`. A subset job uses the number in its parent.
    pub random_task: u32,
    /// Whether the job has files. Then `common_sha256` names its file list, and the blob token also
    /// reads the chunks of that list. Not serialised: the kind of message says it.
    #[serde(skip)]
    pub files: bool,
}

impl Assignment {
    /// Whether this is a long task, which goes on while its node reconnects.
    pub const fn is_long(&self) -> bool {
        self.limits.wall_ms > SHORT_WALL_MS
    }
}

/// Input of an assigned task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AssignedInput {
    Inline(Vec<u8>),
    /// The node fetches it with the blob token.
    Fetch {
        /// SHA-256 of the bytes.
        sha256: Digest,
        /// Length in bytes.
        len: u64,
    },
}

impl AssignedInput {
    /// SHA-256 of the bytes that the guest reads.
    pub fn sha256(&self) -> Digest {
        match self {
            Self::Inline(bytes) => Digest::of(bytes),
            Self::Fetch { sha256, .. } => *sha256,
        }
    }
}

/// Result of a vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Settlement {
    /// It agrees with the certificate.
    Accepted {
        /// Index of the certificate on the ledger, once it is stored there.
        ledger_index: Option<u64>,
    },
    /// It was outvoted, or it is invalid.
    Rejected(RejectReason),
    /// Not counted and not punished: the seat was reassigned, or the job ended.
    Superseded,
}

/// Why a vote was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RejectReason {
    /// The majority voted for another outcome.
    Outvoted,
    /// The signature does not verify.
    BadSignature,
    /// The outcome breaks the rules of LEDGER.md, or the job's limits.
    BadOutcome,
    /// The output that came with it is missing, or is not the one that it names.
    BadOutput,
    /// The task failed without a majority.
    TaskFailed,
}

/// Why a node gets no work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum IdleReason {
    /// `waiting.no_work`: there is no open task for this node.
    NoWork,
    /// `waiting.own_jobs`: all open jobs belong to the node's owner.
    OwnJobs,
    /// `waiting.seat_rules`: the open tasks need another node. They already have a vote from this
    /// node or its network, or need a proven node.
    SeatRules,
    /// `waiting.backoff`: the node gets no work before this time, after a wrong vote or because it
    /// lost the open tasks without a vote.
    Backoff { until_ms: UnixMs },
    /// `draining`: the coordinator is stopping.
    Draining,
}

impl IdleReason {
    /// Code of the reason, which is also the key of its text on the page.
    pub const fn code(self) -> &'static str {
        match self {
            Self::NoWork => "waiting.no_work",
            Self::OwnJobs => "waiting.own_jobs",
            Self::SeatRules => "waiting.seat_rules",
            Self::Backoff { .. } => "waiting.backoff",
            Self::Draining => "draining",
        }
    }
}

/// Message from a node to the coordinator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToCoordinator {
    /// Answer to the challenge.
    Join {
        node_key: NodeKey,
        /// Signature over Auth.
        signature: Signature,
        /// Answer to the Work puzzle. Any number if 0 bits were required.
        work: u64,
        /// Submitter keys of the same profile or key file.
        owners: Vec<OwnerProof>,
        capabilities: Capabilities,
    },
    /// How many more assignments the node can take now, including prefetch.
    Slots {
        /// Replaces the earlier number.
        free: u16,
    },
    Vote(Vec<SignedVote>),
    /// The node could not run the task. This is not a vote.
    Unable {
        assignment: SeatNonce,
        reason: UnableReason,
    },
    /// The node still holds these assignments and renews their leases.
    Alive {
        running: Vec<SeatNonce>,
    },
    /// A piece of a requested output.
    Output {
        /// SHA-256 of the whole output.
        sha256: Digest,
        /// Offset of this piece. Pieces are sent in order.
        offset: u64,
        /// At most [`OUTPUT_PIECE_BYTES`]. An empty piece ends the output.
        bytes: Vec<u8>,
    },
    /// The node leaves, and its assignments are returned.
    Goodbye,
    /// Which tasks the node takes from now on.
    Capacity {
        capacity: Capacity,
        /// Hashes of the file lists whose files it has from this coordinator, at most
        /// [`MAX_FILE_LISTS`].
        file_lists: Vec<Digest>,
    },
    /// Asks to continue a lost connection. If the Welcome has the same token, the node sends its
    /// votes, and then an Alive with all that it still holds. Otherwise its assignments are void.
    Resume {
        /// Token of the lost connection.
        blob_token: String,
    },
    /// The project that the node helps. It applies together with the next Capacity.
    Project(Option<ProjectChoice>),
}

/// The project that a volunteer has chosen.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProjectChoice {
    pub name: String,
    /// Whether it takes other jobs while the project has no work for it.
    pub helps_others: bool,
}

/// Which tasks a node takes, apart from [`Capabilities::memory_pages`]. A node that does not say
/// this gets only what version 0.2.0 can run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capacity {
    /// Largest module, bytes.
    pub module_bytes: u64,
    /// Largest sum of a job's files that it would fetch, bytes. Files that it holds may be larger.
    pub files_bytes: u64,
    /// Highest wall-clock limit of a job, ms. A slow node runs a task for longer than that limit.
    pub wall_ms: u32,
    /// Whether it takes only jobs that are in the public list.
    pub only_public: bool,
    /// Why it takes no task for now. The volunteer's state machine sets this.
    pub pause: Option<Pause>,
}

impl Capacity {
    /// Takes every task.
    pub const UNLIMITED: Self = Self {
        module_bytes: u64::MAX,
        files_bytes: u64::MAX,
        wall_ms: u32::MAX,
        only_public: false,
        pause: None,
    };
}

/// Why a connected node takes no tasks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub enum Pause {
    /// Its machine runs on battery.
    Battery,
    /// Its user has paused it, or a limit that its user has set.
    Other,
}

/// Proof that a submitter key owns the node: its signature over OwnerAuth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnerProof {
    pub key: SubmitterKey,
    /// Signature over OwnerAuth.
    pub signature: Signature,
}

/// What a node can do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capabilities {
    /// Tasks it runs at once.
    pub slots: u16,
    /// Engines that may run guests, such as `V8` or `wasmtime 52, wasmi 2.0`; at most 64 bytes.
    pub engine: String,
    /// Name and version of the node's software; at most 64 bytes.
    pub agent: String,
    /// Maximum memory of a task, in pages of 64 KiB.
    pub memory_pages: u32,
}

/// A vote as it is sent. The other fields of LEDGER.md's Vote are those of the assignment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedVote {
    pub assignment: SeatNonce,
    /// Outcome of the run.
    pub outcome: Outcome,
    /// Signature over the Vote.
    pub signature: Signature,
    /// The output if it has at most [`MAX_INLINE_BYTES`], otherwise empty.
    pub output: Vec<u8>,
    /// End of the guest's stderr, at most [`MAX_STDERR_BYTES`]. It is neither signed nor voted on.
    pub stderr_tail: Vec<u8>,
}

/// Why a node could not run a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub enum UnableReason {
    /// The machine had no memory left.
    HostMemory,
    /// The wall-clock limit passed.
    WallClock,
    /// The browser froze the page.
    Frozen,
    /// The user stopped it.
    Stopped,
    /// Module or input could not be fetched, or had the wrong hash.
    Fetch,
    /// The engine could not run the module.
    Engine,
    /// The task needs more than the node offers.
    Capability,
    /// The coordinator requested the output and never got it. Only the coordinator uses this
    /// reason.
    OutputMissing,
}

impl std::fmt::Display for UnableReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::HostMemory => "no memory was left for it",
            Self::WallClock => "it took longer than its limit",
            Self::Frozen => "the machine or the page slept for longer than the lease",
            Self::Stopped => "it was stopped",
            Self::Fetch => "its program or input could not be fetched",
            Self::Engine => "the engine cannot run its program",
            Self::Capability => "it needs more memory, space or time than is offered",
            Self::OutputMissing => "its output never came",
        })
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FrameError {
    #[error("the frame has {0} bytes, the limit is {MAX_FRAME_BYTES}")]
    TooLarge(usize),
    /// Another protocol version, or an empty frame.
    #[error("the frame's first byte must be the protocol version {VERSION}")]
    Version,
    #[error("the frame is not a message of this protocol: {0}")]
    Decode(String),
    #[error("{0} bytes are left over after the message")]
    Trailing(usize),
}

/// Encodes a message as a frame.
pub fn encode<T: Serialize>(message: &T) -> Vec<u8> {
    let mut frame = vec![VERSION];
    postcard::to_extend(message, &mut frame).expect("messages have no type that cannot serialise");
    frame
}

/// Decodes a frame. It must have the right version and size, and no bytes may be left over.
pub fn decode<T: DeserializeOwned>(frame: &[u8]) -> Result<T, FrameError> {
    if frame.len() > MAX_FRAME_BYTES {
        return Err(FrameError::TooLarge(frame.len()));
    }
    let Some((&VERSION, body)) = frame.split_first() else {
        return Err(FrameError::Version);
    };
    let (message, rest) =
        postcard::take_from_bytes(body).map_err(|error| FrameError::Decode(error.to_string()))?;
    if !rest.is_empty() {
        return Err(FrameError::Trailing(rest.len()));
    }
    Ok(message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_frame_is_the_version_byte_and_the_message() {
        let frame = encode(&ToCoordinator::Slots { free: 3 });
        assert_eq!(frame, [1, 1, 3]);
        assert_eq!(
            decode::<ToCoordinator>(&frame),
            Ok(ToCoordinator::Slots { free: 3 })
        );
    }

    #[test]
    fn left_over_bytes_another_version_and_nothing_are_refused() {
        assert_eq!(
            decode::<ToCoordinator>(&[1, 1, 3, 0]),
            Err(FrameError::Trailing(1))
        );
        assert_eq!(
            decode::<ToCoordinator>(&[2, 1, 3]),
            Err(FrameError::Version)
        );
        assert_eq!(decode::<ToCoordinator>(&[]), Err(FrameError::Version));
    }

    proptest! {
        #[test]
        fn random_frames_never_panic(mut frame in proptest::collection::vec(any::<u8>(), 0..600)) {
            if let Some(first) = frame.first_mut() {
                *first = VERSION;
            }
            let _ = decode::<ToCoordinator>(&frame);
            let _ = decode::<ToNode>(&frame);
        }
    }
}
