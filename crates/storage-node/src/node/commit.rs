//! COMMIT and heartbeat. With acks of a quorum, the node commits the accepted block and cosigns its
//! checkpoint. A heartbeat has it cosign the newest checkpoint again.

use super::StorageNode;
use super::state::State;
use crate::check::Checked;
use crate::db::NewCommitted;
use crate::error::{Result, StorageError};
use crate::quorum::Quorum;
use crate::wire::{
    Append, AppendAnswer, CommitProof, Committed, Heartbeat, HeartbeatAnswer, Refusal,
};
use shared::ids::UnixMs;
use shared::ledger::log::cosignature::cosign;
use shared::ledger::log::note::Note;

impl StorageNode {
    /// Commits the accepted block and cosigns its checkpoint. A repeated request gets the stored
    /// line.
    pub async fn commit(&self, proof: &CommitProof) -> Result<Committed> {
        let mut locked = self.lock().await?;
        let committed = self.commit_locked(&mut locked.state, proof).await;
        let committed = self.damage.report(committed)?;
        locked.done();
        Ok(committed)
    }

    /// Commits the block below the one that is appended. Returns the refusal, if any.
    pub(super) async fn commit_previous(
        &self,
        state: &mut State,
        append: &Append,
    ) -> Result<Option<AppendAnswer>> {
        let Some(proof) = &append.previous else {
            return Ok(None);
        };
        Ok(match self.commit_locked(state, proof).await? {
            Committed::Cosigned(_) => None,
            Committed::Unknown(place) => Some(AppendAnswer::NotNext {
                place,
                rule: "rule height: the block before is not here".to_owned(),
            }),
            Committed::Invalid(rule) => Some(AppendAnswer::Broken {
                entry: u32::try_from(append.entries.len()).unwrap_or(u32::MAX),
                rule,
            }),
        })
    }

    async fn commit_locked(&self, state: &mut State, proof: &CommitProof) -> Result<Committed> {
        let place = state.ledger()?.place();
        if proof.height < place.next_height {
            return self.cosigned_before(state, proof).await;
        }
        let accepted = state.accepted.as_ref().filter(|accepted| {
            accepted.height == proof.height && accepted.header_hash == proof.header_hash
        });
        if accepted.is_none() || proof.height != place.next_height {
            return Ok(Committed::Unknown(place));
        }
        let ledger = state.ledger()?;
        // A block is certified by the policy before it, block 0 by its own policy.
        let quorum = ledger.quorum.clone();
        if let Err(words) = quorum.check_acks(ledger.chain, proof) {
            return Ok(Committed::Invalid(words));
        }
        let checked = state
            .accepted
            .as_mut()
            .and_then(|block| block.checked.take());
        let checked = match checked {
            Some(checked) => checked,
            None => match self.check_accepted(state).await {
                Ok(checked) => checked,
                // This answer makes the leader append the block again.
                Err(StorageError::Damaged { .. }) => return Ok(Committed::Unknown(place)),
                Err(error) => return Err(error),
            },
        };
        let (size, root) = (checked.block.header.size(), checked.block.root);
        let note = match quorum.check_note(&proof.log_note, size, root) {
            Ok(note) => note,
            Err(words) => {
                if let Some(accepted) = &mut state.accepted {
                    accepted.checked = Some(checked);
                }
                return Ok(Committed::Invalid(words));
            }
        };
        let line = self.cosign(&note, self.clock.now())?;
        self.write_commit(state, checked, proof, &line).await?;
        Ok(Committed::Cosigned(line))
    }

    /// Commits the block that was just accepted and checked.
    pub(super) async fn commit_accepted(
        &self,
        state: &mut State,
        proof: &CommitProof,
        line: &str,
    ) -> Result<()> {
        let checked = state.accepted.as_mut();
        let checked = checked.and_then(|block| block.checked.take());
        let checked = checked.ok_or(StorageError::Corrupt("blocks"))?;
        self.write_commit(state, checked, proof, line).await
    }

    /// Commits the block and records what follows from it, in one transaction.
    async fn write_commit(
        &self,
        state: &mut State,
        checked: Checked,
        proof: &CommitProof,
        line: &str,
    ) -> Result<()> {
        let ledger = state.ledger.as_mut();
        let ledger = ledger.ok_or(StorageError::Corrupt("first_policy"))?;
        let Checked {
            block,
            facts,
            needs,
            leaf_lists,
            gone: _,
        } = checked;
        let mut edge = ledger.edge.clone();
        let tiles = edge.append(&block.leaf_hashes);
        let mut tx = self.db.tx("commit").await?;
        let new = NewCommitted {
            height: block.header.height,
            acks: &proof.acks,
            log_note: &proof.log_note,
            cosignature: line,
        };
        tx.commit_block(&new).await?;
        tx.put_tiles(&tiles).await?;
        tx.record(&facts, &needs, &block, &leaf_lists).await?;
        tx.commit().await?;
        ledger.edge = edge;
        ledger.tip = facts.tip.clone();
        if let Some(policy) = &facts.policy {
            ledger.put_policy(policy)?;
        }
        state.accepted = None;
        Ok(())
    }

    /// Returns the cosignature line of a block that is committed already.
    async fn cosigned_before(&self, state: &State, proof: &CommitProof) -> Result<Committed> {
        let damaged = || StorageError::Damaged {
            what: format!("block {}", proof.height),
        };
        let row = self.db.block(proof.height).await?.ok_or_else(damaged)?;
        if row.header_hash != proof.header_hash {
            tracing::error!(
                height = proof.height,
                committed = %row.header_hash,
                asked = %proof.header_hash,
                "asked to commit another block than the committed one"
            );
            let words = format!(
                "rule committed: block {} is {} and is never replaced",
                proof.height, row.header_hash
            );
            return Ok(Committed::Invalid(words));
        }
        if let Some(line) = row.cosignature {
            return Ok(Committed::Cosigned(line));
        }
        // The block was committed without a cosignature, which is added now.
        let ledger = state.ledger()?;
        let policy = self.db.policy_of(row.height).await?;
        let quorum = policy.map(Quorum::of).and_then(Result::ok);
        let quorum = quorum.ok_or(StorageError::Corrupt("policies"))?;
        if let Err(words) = quorum.check_acks(ledger.chain, proof) {
            return Ok(Committed::Invalid(words));
        }
        let root = self.log.root(row.size).await?;
        let note = match quorum.check_note(&proof.log_note, row.size, root) {
            Ok(note) => note,
            Err(words) => return Ok(Committed::Invalid(words)),
        };
        let line = self.cosign(&note, self.clock.now())?;
        let mut tx = self.db.tx("cosign").await?;
        tx.put_cosignature(row.height, &proof.log_note, &line)
            .await?;
        tx.commit().await?;
        Ok(Committed::Cosigned(line))
    }

    /// Cosigns the head again. Stores its certificate if that has a quorum, and those of policies.
    pub async fn heartbeat(&self, heartbeat: &Heartbeat) -> Result<HeartbeatAnswer> {
        let locked = self.lock().await?;
        self.certificates.keep_missing(&heartbeat.policies).await?;
        let beaten = self.heartbeat_locked(&locked.state, heartbeat).await?;
        locked.done();
        Ok(beaten)
    }

    async fn heartbeat_locked(
        &self,
        state: &State,
        heartbeat: &Heartbeat,
    ) -> Result<HeartbeatAnswer> {
        let ledger = state.ledger()?;
        let Some(row) = self.db.head().await? else {
            return Ok(HeartbeatAnswer::NotHead(ledger.place()));
        };
        let quorum = self.log.quorum_of(&row).await?;
        let note = match Note::parse(heartbeat.certificate.as_bytes()) {
            Ok(note) => note,
            Err(error) => {
                return Ok(HeartbeatAnswer::Invalid(format!(
                    "rule checkpoint: {error}"
                )));
            }
        };
        let checkpoint = match quorum.text.checkpoint(&note) {
            Ok(checkpoint) => checkpoint,
            Err(error) => {
                return Ok(HeartbeatAnswer::Invalid(format!(
                    "rule checkpoint: {error}"
                )));
            }
        };
        if checkpoint.size != row.size {
            return Ok(HeartbeatAnswer::NotHead(ledger.place()));
        }
        let root = ledger.tip.tree.root();
        if checkpoint.root != root {
            tracing::error!(
                size = row.size,
                ours = %root,
                theirs = %checkpoint.root,
                "the log's key has signed two roots of one size"
            );
            let ours = row
                .proof
                .and_then(|proof| Note::parse(proof.log_note.as_bytes()).ok());
            if let Some(ours) = ours {
                let notes = [&ours, &note];
                self.evidence
                    .keep_checkpoints(ledger.chain, &quorum.text, row.size, notes)
                    .await?;
            }
            let words = format!(
                "rule checkpoint: the log of {} has the root {root}",
                row.size
            );
            return Ok(HeartbeatAnswer::Invalid(words));
        }
        let line = self.cosign(&note, self.clock.now())?;
        let is_certified = quorum.text.certify(&note).is_ok();
        let mut tx = self.db.tx("heartbeat").await?;
        if is_certified {
            tx.put_certificate(row.height, &heartbeat.certificate)
                .await?;
        }
        tx.put_cosignature(row.height, &heartbeat.certificate, &line)
            .await?;
        tx.commit().await?;
        Ok(HeartbeatAnswer::Cosigned(line))
    }

    /// The node's cosignature line for a checkpoint, with its line feed.
    pub(super) fn cosign(&self, note: &Note, now: UnixMs) -> Result<String> {
        let keys = self.keys();
        let line = cosign(keys.vkey.name(), &keys.cosign, note.text(), now.0 / 1000);
        let line = line.map_err(|error| Refusal::Limit(error.to_string()))?;
        Ok(format!("{line}\n"))
    }
}
