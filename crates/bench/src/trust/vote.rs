//! Simulated votes. A vote depends only on its task and on the volunteer's answer.

use super::kind::Answer;
use shared::crypto::Signatures;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, NodeKey, Signature};
use shared::vote::outcome::{Outcome, Status};
use shared::vote::{REFEREE_SEAT, Vote};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

/// Fuel of every run, which is the credit for an accepted vote.
const FUEL: u64 = 1_000_000;
pub(super) const CHAIN: ChainId = ChainId([7; 32]);
/// Key of the referee.
pub(super) const REFEREE: NodeKey = NodeKey([0xff; 32]);

/// Outcome of the task for a volunteer with this answer.
pub(super) fn outcome(task: u32, answer: Answer) -> Outcome {
    let said = match answer {
        Answer::Truth => 0,
        Answer::Lie(number) => u64::from(number),
    };
    let mut output = [0; Digest::LEN];
    let bytes = u64::from(task)
        .to_be_bytes()
        .into_iter()
        .chain(said.to_be_bytes());
    for (byte, told) in output.iter_mut().zip(bytes) {
        *byte = told;
    }
    Outcome {
        status: Status::Ok,
        code: 0,
        fuel: FUEL,
        output_len: 0,
        output_sha256: Digest(output),
    }
}

/// Cheap signatures: a hash over key and message. Only code of this simulation could forge them.
#[derive(Debug, Clone, Copy)]
pub(super) struct Hashed;

impl Signatures for Hashed {
    fn verify(&self, key: &[u8; 32], message: &[u8], signature: &Signature) -> bool {
        sign(key, message) == *signature
    }
}

/// Signature of the vote's node, or of the referee.
pub(super) fn signature(vote: &Vote) -> Signature {
    let message = if vote.seat == REFEREE_SEAT {
        vote.encode_for_referee(CHAIN)
    } else {
        vote.encode(CHAIN)
    };
    sign(&vote.node_key.0, &message)
}

fn sign(key: &[u8; 32], message: &[u8]) -> Signature {
    let mut hasher = DefaultHasher::new();
    (key, message).hash(&mut hasher);
    let mut signature = [0; Signature::LEN];
    if let Some(front) = signature.first_chunk_mut() {
        *front = hasher.finish().to_be_bytes();
    }
    Signature(signature)
}
