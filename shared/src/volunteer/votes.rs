//! Signed votes that are not settled yet: kept, sent in batches, and sent again after a
//! reconnection.

use crate::ids::{Digest, SeatNonce, Signature};
use crate::volunteer::protocol::{MAX_FRAME_BYTES, MAX_INLINE_BYTES, MAX_STDERR_BYTES, SignedVote};
use crate::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Maximum number of unsettled votes. A node with this many takes no new work until some are
/// settled.
pub const MAX_UNSETTLED: usize = 16_384;
/// Number of newest nonces that are remembered, so that no nonce is ever signed twice.
pub const REMEMBERED_NONCES: usize = 65_536;
/// Maximum number of votes in a frame.
const MAX_BATCH: usize = 256;
/// Size of a vote in a frame without output and stderr, rounded up, bytes.
const VOTE_BYTES: usize = 192;
/// Size of a frame without its votes, rounded up, bytes.
const FRAME_BYTES: usize = 16;

/// Signed votes until they are settled.
#[derive(Debug, Default)]
pub(super) struct Votes {
    kept: BTreeMap<SeatNonce, UnsettledVote>,
    /// Votes to send, in the order in which they were signed.
    unsent: VecDeque<SeatNonce>,
    /// For each output, the number of votes that need it: unsettled ones, and those about to be
    /// signed.
    outputs: BTreeMap<Digest, usize>,
    /// Accepted votes whose certificate is not known to be stored, oldest first.
    unstored: VecDeque<SeatNonce>,
    seen: BTreeSet<SeatNonce>,
    seen_order: VecDeque<SeatNonce>,
}

#[derive(Debug)]
struct UnsettledVote {
    outcome: Outcome,
    signature: Signature,
    stderr_tail: Vec<u8>,
}

impl Votes {
    pub(super) fn unsettled(&self) -> usize {
        self.kept.len()
    }

    /// Whether there are too many unsettled votes to take new work.
    pub(super) fn is_full(&self) -> bool {
        self.kept.len() >= MAX_UNSETTLED
    }

    /// Marks a nonce as used. Returns false when it was used before. If a coordinator assigned one
    /// nonce twice, two votes on it would get an honest node banned.
    pub(super) fn take_nonce(&mut self, nonce: SeatNonce) -> bool {
        if !self.seen.insert(nonce) {
            return false;
        }
        self.seen_order.push_back(nonce);
        if self.seen_order.len() > REMEMBERED_NONCES
            && let Some(oldest) = self.seen_order.pop_front()
        {
            self.seen.remove(&oldest);
        }
        true
    }

    /// Counts one more vote that needs this output.
    pub(super) fn hold_output(&mut self, output: Digest) {
        let count = self.outputs.entry(output).or_insert(0);
        *count = count.saturating_add(1);
    }

    /// Counts one vote less that needs this output. Returns true when it was the last one.
    pub(super) fn release_output(&mut self, output: Digest) -> bool {
        match self.outputs.get_mut(&output) {
            Some(count) if *count > 1 => {
                *count = count.saturating_sub(1);
                false
            }
            Some(_) => self.outputs.remove(&output).is_some(),
            None => false,
        }
    }

    /// Whether a vote needs this output.
    pub(super) fn holds_output(&self, output: Digest) -> bool {
        self.outputs.contains_key(&output)
    }

    /// Keeps a signed vote for sending. Call [`Votes::hold_output`] for its output first.
    pub(super) fn keep(
        &mut self,
        nonce: SeatNonce,
        outcome: Outcome,
        signature: Signature,
        mut stderr_tail: Vec<u8>,
    ) {
        let excess = stderr_tail.len().saturating_sub(MAX_STDERR_BYTES);
        stderr_tail.drain(..excess);
        let kept = UnsettledVote {
            outcome,
            signature,
            stderr_tail,
        };
        self.kept.insert(nonce, kept);
        self.unsent.push_back(nonce);
    }

    /// Removes a settled vote and returns its outcome, or `None` when the vote is unknown.
    pub(super) fn settle(&mut self, nonce: SeatNonce) -> Option<Outcome> {
        self.kept.remove(&nonce).map(|kept| kept.outcome)
    }

    /// Remembers an accepted vote until its certificate is stored.
    pub(super) fn accepted(&mut self, nonce: SeatNonce) {
        self.unstored.push_back(nonce);
        if self.unstored.len() > MAX_UNSETTLED {
            self.unstored.pop_front();
        }
    }

    /// Notes that the certificate of an accepted vote is stored. Returns false when that is known
    /// already or too long ago.
    pub(super) fn stored(&mut self, nonce: SeatNonce) -> bool {
        // Certificates are stored in the order of acceptance, so this vote is near the front.
        let at = self.unstored.iter().position(|one| *one == nonce);
        at.and_then(|at| self.unstored.remove(at)).is_some()
    }

    /// Marks every unsettled vote to be sent again.
    pub(super) fn resend_all(&mut self) {
        let unsent: BTreeSet<_> = self.unsent.iter().copied().collect();
        for nonce in self.kept.keys() {
            if !unsent.contains(nonce) {
                self.unsent.push_back(*nonce);
            }
        }
    }

    /// Removes every vote. Returns the outputs that only these votes needed.
    pub(super) fn clear(&mut self) -> Vec<Digest> {
        self.unsent.clear();
        self.unstored.clear();
        let kept = std::mem::take(&mut self.kept);
        kept.into_values()
            .map(|kept| kept.outcome.output_sha256)
            .filter(|output| self.release_output(*output))
            .collect()
    }

    /// The next votes to send, at most as many as fit into a frame; empty when all are sent.
    pub(super) fn next_batch(&mut self) -> Vec<SignedVote> {
        let mut batch = Vec::new();
        let mut room = MAX_FRAME_BYTES.saturating_sub(FRAME_BYTES);
        while batch.len() < MAX_BATCH
            && let Some(nonce) = self.unsent.front().copied()
        {
            if let Some(kept) = self.kept.get(&nonce) {
                let Some(left) = room.checked_sub(kept.frame_bytes()) else {
                    break;
                };
                room = left;
                batch.push(SignedVote {
                    assignment: nonce,
                    outcome: kept.outcome,
                    signature: kept.signature,
                    output: Vec::new(),
                    stderr_tail: kept.stderr_tail.clone(),
                });
            }
            self.unsent.pop_front();
        }
        batch
    }
}

impl UnsettledVote {
    /// Maximum number of bytes that the vote takes in a frame, with its output.
    fn frame_bytes(&self) -> usize {
        let output_len = usize::try_from(self.outcome.output_len).unwrap_or(usize::MAX);
        let inline = if output_len <= MAX_INLINE_BYTES {
            output_len
        } else {
            0
        };
        VOTE_BYTES
            .saturating_add(inline)
            .saturating_add(self.stderr_tail.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volunteer::protocol::{ToCoordinator, encode};

    fn nonce(number: u8) -> SeatNonce {
        SeatNonce([number; SeatNonce::LEN])
    }

    #[test]
    fn a_batch_with_its_outputs_and_stderr_fits_in_a_frame() {
        let mut votes = Votes::default();
        let output = vec![7; MAX_INLINE_BYTES];
        let widest = Outcome {
            code: u32::MAX,
            fuel: u64::MAX,
            ..Outcome::ok(&output, 0)
        };
        for number in 0..100 {
            let stderr = vec![1; MAX_STDERR_BYTES + 10];
            votes.keep(nonce(number), widest, Signature([9; 64]), stderr);
        }
        let mut sent = 0;
        loop {
            let mut batch = votes.next_batch();
            if batch.is_empty() {
                break;
            }
            sent += batch.len();
            for vote in &mut batch {
                assert_eq!(vote.stderr_tail.len(), MAX_STDERR_BYTES);
                vote.output.clone_from(&output);
            }
            assert!(encode(&ToCoordinator::Vote(batch)).len() <= MAX_FRAME_BYTES);
        }
        assert_eq!(sent, 100);
    }

    #[test]
    fn many_small_votes_travel_in_few_frames() {
        let mut votes = Votes::default();
        for number in 0..=255 {
            let outcome = Outcome::ok(b"x", 0);
            votes.keep(nonce(number), outcome, Signature([9; 64]), Vec::new());
        }
        assert_eq!(votes.next_batch().len(), 256);
        assert!(votes.next_batch().is_empty());
    }

    #[test]
    fn a_nonce_is_taken_once() {
        let mut votes = Votes::default();
        assert!(votes.take_nonce(nonce(1)));
        assert!(!votes.take_nonce(nonce(1)));
    }

    #[test]
    fn an_output_is_held_until_the_last_vote_that_names_it_is_gone() {
        let mut votes = Votes::default();
        let output = Digest::of(b"x");
        votes.hold_output(output);
        votes.hold_output(output);
        assert!(!votes.release_output(output));
        assert!(votes.holds_output(output));
        assert!(votes.release_output(output));
        assert!(!votes.release_output(output));
    }
}
