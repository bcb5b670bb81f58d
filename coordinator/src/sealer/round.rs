//! Brings a block to its quorum: collects acks, signs the checkpoint, commits the block, and
//! collects cosignatures.

use super::block::Block;
use super::lost_blobs::Lacking;
use super::replicator::{AnswerKind, Delivery, NewestBlock, NodeAnswer};
use super::{Policy, RoundExit, Sealer, SealerError, SealerExit};
use shared::ledger::ack::Ack;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::{Note, NoteLine};
use std::collections::BTreeMap;
use std::sync::Arc;
use storage_node::wire::CommitProof;
use tokio::time::Instant;

pub(super) struct Sealed {
    pub(super) proof: CommitProof,
    /// The block's checkpoint with the lines of the quorum.
    pub(super) certificate: String,
}

impl Sealer {
    /// Brings a recorded block to its quorum. `proof` is set if an earlier leader has committed the
    /// block already.
    pub(super) async fn round(
        &mut self,
        block: Arc<Block>,
        proof: Option<CommitProof>,
    ) -> Result<Sealed, RoundExit> {
        let mut acks = Vec::new();
        if proof.is_none() {
            acks = self.acks(&block).await?;
            // Another leader may have taken over with the help of a storage node that was wiped
            // after its ack (ADR 11).
            self.store.lease_check(&self.lease).await?;
        }

        let mut note = self.checkpoint(&block)?;
        let proof = proof.unwrap_or_else(|| CommitProof {
            height: block.header.height,
            header_hash: block.header_hash,
            acks,
            log_note: note.to_string(),
        });
        self.send_to_all(&block, Some(&proof));

        let mut lines: BTreeMap<String, NoteLine> = BTreeMap::new();
        while lines.len() < self.policy.text.threshold() {
            let answer = self.next_answer(&block).await?;
            match answer.what {
                AnswerKind::Cosigned(line) => {
                    if let Some(line) = self.policy.cosigned(&note, &answer.member, &line) {
                        lines.insert(answer.member, line);
                    }
                }
                AnswerKind::Stale(promised) => return Err(RoundExit::NewEpoch(promised)),
                AnswerKind::Ack(_) | AnswerKind::Broken { .. } | AnswerKind::Lacks(_) => {}
            }
        }

        for line in lines.into_values() {
            note.push(line);
        }
        Ok(Sealed {
            proof,
            certificate: note.to_string(),
        })
    }

    /// Collects the acks of a quorum at this leader's ballot.
    pub(super) async fn acks(&mut self, block: &Arc<Block>) -> Result<Vec<Vec<u8>>, RoundExit> {
        self.send_to_all(block, None);

        let mut acks: BTreeMap<String, Vec<u8>> = BTreeMap::new();
        let mut broken: BTreeMap<String, (u32, String)> = BTreeMap::new();
        let mut lacking = Lacking::new();
        let threshold = self.policy.text.threshold();
        while acks.len() < threshold {
            let answer = self.next_answer(block).await?;
            match answer.what {
                AnswerKind::Ack(ack) => {
                    if self.is_good_ack(block, &answer.member, &ack) {
                        lacking.remove(&answer.member);
                        acks.insert(answer.member, ack);
                    }
                }
                AnswerKind::Stale(promised) => return Err(RoundExit::NewEpoch(promised)),
                AnswerKind::Broken { entry, rule } => {
                    tracing::warn!(
                        storage.node = answer.member,
                        entry,
                        rule,
                        "a storage node refuses a block"
                    );
                    broken.insert(answer.member, (entry, rule));
                    if self.members.len() - broken.len() < threshold {
                        return Err(refused(block, broken));
                    }
                }
                AnswerKind::Lacks(blobs) => {
                    lacking.insert(answer.member, blobs);
                    if self.members.len() - lacking.len() < threshold {
                        return Err(RoundExit::Lacking(lacking));
                    }
                }
                AnswerKind::Cosigned(_) => {}
            }
        }
        Ok(acks.into_values().collect())
    }

    fn is_good_ack(&self, block: &Block, member: &str, bytes: &[u8]) -> bool {
        let ack = Ack::decode_signed(self.config.chain, bytes);
        let key = self
            .members
            .iter()
            .find(|one| one.name == member)
            .map(|one| one.ack_key);
        let is_good = ack.is_ok_and(|ack| {
            Some(ack.ack_key) == key
                && ack.ballot == self.ballot
                && ack.height == block.header.height
                && ack.header_hash == block.header_hash
        });

        if !is_good {
            tracing::warn!(
                storage.node = member,
                "a storage node's ack is not for this block"
            );
        }
        is_good
    }

    /// The block's checkpoint with the line of the log's key.
    fn checkpoint(&self, block: &Block) -> Result<Note, RoundExit> {
        let checkpoint = Checkpoint {
            origin: self.policy.text.origin().to_owned(),
            size: block.header.size(),
            root: block.tip.tree.root(),
        };
        let signed = checkpoint.sign(&self.keys.checkpoint);
        signed.map_err(|error| RoundExit::Fatal(SealerError::Setup(error.to_string())))
    }

    fn send_to_all(&self, block: &Arc<Block>, proof: Option<&CommitProof>) {
        for replicator in &self.replicators {
            replicator.send(Delivery::NewestBlock(NewestBlock {
                ballot: self.ballot,
                block: block.clone(),
                policy_zero: self.policy_zero.clone(),
                previous: self.last_proof.clone(),
                proof: proof.cloned(),
            }));
        }
    }

    /// Waits for the next answer about this block at this ballot, and skips late ones about others.
    /// Also notes when the first entry for the next block is queued.
    async fn next_answer(&mut self, block: &Block) -> Result<NodeAnswer, RoundExit> {
        loop {
            tokio::select! {
                answer = self.answers.recv() => {
                    let answer = answer.ok_or(RoundExit::Finished(SealerExit::Stopping))?;
                    if (answer.ballot, answer.header_hash) == (self.ballot, block.header_hash) {
                        return Ok(answer);
                    }
                }
                () = self.store.ledger_wait_for_entries(), if self.pending_since.is_none() => {
                    self.pending_since = Some(Instant::now());
                }
            }
        }
    }
}

impl Policy {
    /// Parses a storage node's cosignature line. Returns `None` if it does not verify.
    pub(super) fn cosigned(&self, note: &Note, member: &str, line: &str) -> Option<NoteLine> {
        let mut with = note.clone();
        let parsed: Option<NoteLine> = line.trim_end_matches('\n').parse().ok();
        if let Some(parsed) = parsed {
            with.push(parsed.clone());
            let lines = self.text.cosigned(&with);
            if lines.is_ok_and(|lines| lines.iter().any(|one| one.witness == member)) {
                return Some(parsed);
            }
        }

        tracing::warn!(
            storage.node = member,
            "a storage node's cosignature does not verify"
        );
        None
    }
}

/// The entry that most storage nodes refuse, or the first of several. Each names the first entry
/// that it refuses, so honest ones name the same.
fn refused(block: &Block, broken: BTreeMap<String, (u32, String)>) -> RoundExit {
    let mut by_place: BTreeMap<u32, (usize, String)> = BTreeMap::new();
    for (place, rule) in broken.into_values() {
        let (count, _) = by_place.entry(place).or_insert((0, rule));
        *count += 1;
    }

    // `max_by_key` returns the last of equals, which is the first place after `rev`.
    let most = by_place
        .into_iter()
        .rev()
        .max_by_key(|(_, (count, _))| *count);
    let (place, (_, rule)) = most.unwrap_or_default();
    if (place as usize) < block.entries.len() {
        return RoundExit::Refused(place, rule);
    }
    RoundExit::Fatal(SealerError::Diverged(format!(
        "the storage nodes refuse the header of block {}: {rule}",
        block.header.height
    )))
}
