//! The records of a log. Their postcard encoding is the format: any change here, also of the order
//! of fields or variants, needs a new format number and a reader for the old one.

use serde::{Deserialize, Serialize};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, SubmitterKey, UnixMs};

/// The first record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    /// The version of Manyhands that wrote the log.
    pub version: String,
    /// The secret that determines all random choices and nonces.
    pub seed: [u8; 32],
    /// The scheduler's settings, as that version encodes them.
    pub settings: Vec<u8>,
}

/// Every further record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// What the scheduler was told.
    Event {
        at: UnixMs,
        /// As the log's version encodes it.
        encoded: Vec<u8>,
        facts: Vec<Fact>,
    },
    /// What the scheduler decided after the last event. Left out if it decided nothing.
    Effects {
        count: u64,
        /// Of all these effects, as the log's version encodes them.
        sha256: Digest,
        facts: Vec<Fact>,
    },
    /// The coordinator has shut down.
    End,
}

/// What an event or effect means for who holds which seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fact {
    JobAdded {
        job: JobId,
        submitter: SubmitterKey,
    },
    JobEnded {
        job: JobId,
    },
    NodeJoined {
        node: NodeKey,
        /// Submitter keys of its owner.
        owners: Vec<SubmitterKey>,
    },
    /// It loses the seats on which it has not voted.
    NodeLeft {
        node: NodeKey,
    },
    /// Replaces any earlier ban of the node. A time in the past lifts it.
    BannedUntil {
        node: NodeKey,
        until: UnixMs,
    },
    Assigned(Seat),
    /// Nodes can name any nonce. This and the next two mean nothing unless the node has that seat.
    Voted {
        node: NodeKey,
        nonce: SeatNonce,
    },
    /// The node gave the seat back or was told to stop. Means nothing after its vote.
    Returned {
        node: NodeKey,
        nonce: SeatNonce,
    },
    /// The node was told the result of its vote.
    Settled {
        node: NodeKey,
        nonce: SeatNonce,
    },
}

/// A seat of a task, and the node that got it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seat {
    pub node: NodeKey,
    pub job: JobId,
    pub task: u32,
    pub attempt: u16,
    pub number: u8,
    pub nonce: SeatNonce,
}
