//! APPEND: checks a block in the order of LEDGER.md section 5, stores it in one synced transaction
//! and signs an Ack.

use super::StorageNode;
use super::blobs::{BlobCheck, InlineBlobs};
use super::prepare::check_ballot;
use super::state::{Accepted, Ledger, State};
use crate::body;
use crate::check::{self, Broken, Checked};
use crate::db::NewAccepted;
use crate::error::{Result, StorageError};
use crate::wire::{Append, AppendAnswer, CommitProof};
use shared::crypto::merkle::leaf_hash;
use shared::ids::{Digest, LeaderKey};
use shared::ledger::ack::Ack;
use shared::ledger::entry::Entry;
use shared::ledger::entry::header::Header;
use shared::ledger::rules::{LedgerRule, MAX_BLOCK_ENTRIES};
use std::collections::BTreeMap;
use std::sync::Arc;

/// How far a header's time may be ahead of the node's clock, ms.
const MAX_AHEAD_MS: u64 = 120_000;

impl StorageNode {
    /// Checks, stores and acknowledges a block, or says what prevents that. A repeated block is
    /// acknowledged again.
    pub async fn append(&self, append: Arc<Append>) -> Result<AppendAnswer> {
        check_ballot(append.ballot)?;
        let mut locked = self.lock().await?;
        let appended = self.append_locked(&mut locked.state, append).await;
        let appended = match self.damage.report(appended) {
            Ok(appended) => appended,
            // The checks read leaf lists and modules. The leader can replace a damaged one.
            Err(error) => AppendAnswer::MissingBlobs(vec![error.damaged_blob().ok_or(error)?]),
        };
        locked.done();
        Ok(appended)
    }

    async fn append_locked(&self, state: &mut State, append: Arc<Append>) -> Result<AppendAnswer> {
        self.evidence.compare_header(state, &append.header).await?;
        if append.ballot < state.promised {
            let promised = state.promised;
            return Ok(AppendAnswer::StaleBallot { promised });
        }

        if let Some(previous) = &append.previous
            && previous.height == state.ledger()?.place().next_height
            && let Some(refused) = self.commit_previous(state, &append).await?
        {
            return Ok(refused);
        }

        let ledger = state.ledger()?;
        let header = match Self::check_header(ledger, &append) {
            Ok(header) => header,
            Err(AppendAnswer::NotNext { .. }) if is_head(ledger, &append) => {
                return self.acknowledge_head(state, append.ballot).await;
            }
            Err(refused) => return Ok(refused),
        };

        let approval = match &append.committed {
            Some(proof) if is_committed(ledger, &header, proof) => Approval::Given,
            _ => Approval::Needed,
        };
        if approval == Approval::Needed
            && let Some(refused) = self.check_clock(ledger, &header)
        {
            return Ok(refused);
        }

        let hash = header.hash(ledger.chain);
        if let Some(accepted) = &state.accepted
            && accepted.height == header.height
        {
            let is_same = accepted.header == append.header;
            if is_same && self.is_whole(state).await? {
                return self.accept_again(state, append.ballot).await;
            }
            if !is_same && accepted.ballot == append.ballot {
                let words = format!(
                    "rule ballot: another block was accepted at ballot {}",
                    append.ballot
                );
                return Ok(broken(Broken::new(append.entries.len(), words)));
            }
        }

        let inline = InlineBlobs::of(&append.blobs);
        let checked = match self.check(ledger, &append, &inline, approval).await? {
            Ok(checked) => checked,
            Err(refused) => return Ok(refused),
        };

        let ballot = Ballot::Leader(append.ballot);
        self.accept(state, &append, checked, &inline, ballot)
            .await?;
        let ack = self.ack(state, append.ballot, header.height, hash)?;
        Ok(AppendAnswer::Ack(ack))
    }

    /// Checks that the header continues the committed log, and that its epoch is not above the
    /// ballot.
    fn check_header(ledger: &Ledger, append: &Append) -> Result<Header, AppendAnswer> {
        let count = append.entries.len();
        let of_header = |words: String| broken(Broken::new(count, words));
        if count > MAX_BLOCK_ENTRIES {
            let words = format!(
                "rule count: the block has {count} entries, at most {MAX_BLOCK_ENTRIES} are allowed"
            );
            return Err(of_header(words));
        }

        let header = Header::decode_signed(ledger.chain, &append.header);
        let header = header.map_err(|error| of_header(LedgerRule::from(error).to_string()))?;

        let place = ledger.place();
        let not_next = |rule: String| AppendAnswer::NotNext { place, rule };
        if header.height != place.next_height {
            let next = place.next_height;
            let words = format!(
                "rule height: block {next} comes next, not {}",
                header.height
            );
            return Err(not_next(words));
        }
        let before = ledger
            .tip
            .head
            .map_or(Digest::NONE, |head| head.header_hash);
        if header.prev_header_hash != before {
            let words = format!(
                "rule prev_header_hash: the header before is {before}, not {}",
                header.prev_header_hash
            );
            return Err(not_next(words));
        }
        if header.first_index != place.size {
            let size = place.size;
            let words = format!(
                "rule first_index: entry {size} comes next, not {}",
                header.first_index
            );
            return Err(not_next(words));
        }

        if header.epoch > append.ballot {
            let words = format!(
                "rule epoch: epoch {} is later than ballot {}",
                header.epoch, append.ballot
            );
            return Err(of_header(words));
        }
        Ok(header)
    }

    /// Refuses a header whose time is too far ahead of the node's clock. One that is only a
    /// millisecond later than the previous header always passes, so a clock that was set back does
    /// not stop the ledger.
    fn check_clock(&self, ledger: &Ledger, header: &Header) -> Option<AppendAnswer> {
        let node_ms = self.clock.now();
        let earliest = ledger.tip.head.map(|head| head.time_ms.plus(1));
        let is_ahead =
            header.time_ms.since(node_ms) > MAX_AHEAD_MS && Some(header.time_ms) > earliest;
        if !is_ahead {
            return None;
        }
        Some(AppendAnswer::ClockAhead {
            header_ms: header.time_ms.0,
            node_ms: node_ms.0,
        })
    }

    /// Checks every rule of LEDGER.md section 2, that all blobs named by the block are stored, and
    /// that reused results are what they should be.
    pub(super) async fn check(
        &self,
        ledger: &Ledger,
        append: &Arc<Append>,
        inline: &InlineBlobs<'_>,
        approval: Approval,
    ) -> Result<Result<Checked, AppendAnswer>> {
        let chain = ledger.chain;
        let bytes = append.clone();
        let checks = self.checks.clone();
        let decoding = tokio::task::spawn_blocking(move || checks.decode(chain, &bytes));
        let decoded = match decoding.await? {
            Ok(decoded) => decoded,
            Err(refusal) => return Ok(Err(broken(refusal.into()))),
        };

        if let Err(refused) = self.check_policy(ledger, &decoded, approval) {
            return Ok(Err(refused));
        }

        let noting = self
            .blobs
            .note_leaf_lists(&decoded, &append.leaf_lists, inline);
        let leaf_lists = match noting.await? {
            BlobCheck::Fine(leaf_lists) => leaf_lists,
            refused => return Ok(Err(refused.into_refusal())),
        };

        let inline_lists = inline.lists(&leaf_lists);
        let checking = check::check(
            &self.db,
            ledger.facts(),
            append.clone(),
            decoded,
            leaf_lists,
            &inline_lists,
            self.checks.clone(),
        );
        let checked = checking.await;
        if approval == Approval::Given {
            self.damage
                .compare_with_quorum(ledger, self.view().wiped, append, &checked);
        }
        let mut checked = match checked? {
            Ok(checked) => checked,
            Err(refusal) => return Ok(Err(broken(refusal))),
        };

        let may_lack = match approval {
            Approval::Given => &append.gone[..],
            Approval::Needed => &[],
        };
        let entries = &checked.block.entries;
        let present = self
            .blobs
            .check(entries, &checked.leaf_lists, inline, may_lack);
        checked.gone = match present.await? {
            BlobCheck::Fine(gone) => gone,
            refused => return Ok(Err(refused.into_refusal())),
        };

        if let Some(refusal) = self.reuse.check(&checked, inline, approval).await? {
            return Ok(Err(broken(refusal)));
        }
        Ok(Ok(checked))
    }

    /// A Policy in the block must be approved. In block 0 it must be the one with which the ledger
    /// began on this node.
    fn check_policy(
        &self,
        ledger: &Ledger,
        entries: &[Entry],
        approval: Approval,
    ) -> Result<(), AppendAnswer> {
        for (at, entry) in entries.iter().enumerate() {
            let Entry::Policy(policy) = entry else {
                continue;
            };

            let sha256 = policy.sha256(ledger.chain);
            let first = ledger.first.policy.sha256;
            if ledger.tip.head.is_none() && sha256 != first {
                let words = format!("rule policy_first: the ledger begins with the policy {first}");
                return Err(broken(Broken::new(at, words)));
            }
            if approval == Approval::Needed && !self.approved(sha256) {
                return Err(AppendAnswer::PolicyNotApproved(sha256));
            }
        }
        Ok(())
    }

    /// Stores the block as accepted at this ballot, in one synced transaction, and reads it back.
    pub(super) async fn accept(
        &self,
        state: &mut State,
        append: &Append,
        checked: Checked,
        inline: &InlineBlobs<'_>,
        ballot: Ballot,
    ) -> Result<()> {
        let header = &checked.block.header;
        let height = header.height;
        let header_hash = checked.block.header_hash;
        let body = body::encode(&append.entries, &append.header);
        let now = self.clock.now();
        let (promised, ballot) = match ballot {
            Ballot::Leader(ballot) => (ballot.max(state.promised), ballot),
            Ballot::Others(ballot) => (state.promised, ballot),
        };

        let blobs = inline.named_by(&checked.block.entries, &checked.leaf_lists);
        let small = self.db.put_large(blobs, now).await?;

        let mut tx = self.db.tx("accept").await?;
        tx.promise(promised).await?;
        tx.put_small(&small, now).await?;
        for (root, sha256) in &checked.leaf_lists {
            tx.put_leaf_list(*root, *sha256).await?;
        }
        tx.put_gone(&checked.gone).await?;
        let new = NewAccepted {
            height,
            first_index: header.first_index,
            size: header.size(),
            header_hash,
            ballot,
            header: &append.header,
            body: &body,
        };
        tx.accept(&new).await?;
        tx.commit().await?;

        state.promised = promised;
        state.accepted = Some(Accepted {
            ballot,
            height,
            header_hash,
            header: append.header.clone(),
            next_leader: next_leader(&checked.block.entries),
            checked: Some(checked),
        });
        self.read_back(height, &body).await
    }

    /// Compares the block on disk with the bytes that were checked.
    async fn read_back(&self, height: u64, body: &[u8]) -> Result<()> {
        if self.db.body(height).await?.as_deref() == Some(body) {
            return Ok(());
        }
        Err(StorageError::Damaged {
            what: format!("block {height}"),
        })
    }

    /// Acknowledges the accepted block again. The ballot may be higher than before.
    async fn accept_again(&self, state: &mut State, ballot: u64) -> Result<AppendAnswer> {
        let accepted = state.accepted.as_mut();
        let accepted = accepted.ok_or(StorageError::Corrupt("blocks"))?;
        if accepted.ballot < ballot || state.promised < ballot {
            let mut tx = self.db.tx("accept_again").await?;
            tx.promise(ballot).await?;
            tx.raise_ballot(accepted.height, ballot).await?;
            tx.commit().await?;
            accepted.ballot = ballot;
            state.promised = ballot;
        }

        let Accepted {
            height,
            header_hash,
            ..
        } = *accepted;
        let ack = self.ack(state, ballot, height, header_hash)?;
        Ok(AppendAnswer::Ack(ack))
    }

    /// Acknowledges the last committed block again. A new leader may know it only as accepted and
    /// need this ack for its quorum.
    async fn acknowledge_head(&self, state: &mut State, ballot: u64) -> Result<AppendAnswer> {
        if state.promised < ballot {
            let mut tx = self.db.tx("acknowledge_head").await?;
            tx.promise(ballot).await?;
            tx.commit().await?;
            state.promised = ballot;
        }

        let head = state.ledger()?.tip.head;
        let head = head.ok_or(StorageError::Corrupt("blocks"))?;
        let ack = self.ack(state, ballot, head.height, head.header_hash)?;
        Ok(AppendAnswer::Ack(ack))
    }

    /// Whether the accepted block is intact on disk. After a restart it is only compared with its
    /// header: the rules are checked again when it is committed.
    async fn is_whole(&self, state: &State) -> Result<bool> {
        let accepted = state.accepted.as_ref();
        let accepted = accepted.ok_or(StorageError::Corrupt("blocks"))?;
        let entries = match self.db.entries(accepted.height).await {
            Ok(entries) => entries,
            Err(StorageError::Damaged { .. }) => return Ok(false),
            Err(error) => return Err(error),
        };

        let hashes: Vec<Digest> = entries.iter().map(|entry| leaf_hash(entry)).collect();
        Ok(match &accepted.checked {
            Some(checked) => hashes == checked.block.leaf_hashes,
            None => is_of_header(state.ledger()?, &accepted.header, &entries, &hashes),
        })
    }

    fn ack(&self, state: &State, ballot: u64, height: u64, header_hash: Digest) -> Result<Vec<u8>> {
        let ack = Ack {
            ballot,
            height,
            header_hash,
            ack_key: self.ack_key(),
        };
        Ok(ack.sign(state.ledger()?.chain, &self.keys().ack))
    }

    /// Checks the accepted block again from disk, as a restart loses the result of the first check.
    pub(super) async fn check_accepted(&self, state: &State) -> Result<Checked> {
        let accepted = state.accepted.as_ref();
        let accepted = accepted.ok_or(StorageError::Corrupt("blocks"))?;
        let ledger = state.ledger()?;
        let mut entries = self.db.entries(accepted.height).await?;
        let header = entries.pop().unwrap_or_default();

        let append = Arc::new(Append {
            ballot: accepted.ballot,
            leaf_lists: self.log.leaf_lists(ledger.chain, &entries).await?,
            header,
            entries,
            blobs: Vec::new(),
            previous: None,
            committed: None,
            gone: self.db.gone_blobs().await?,
        });

        let inline = InlineBlobs::default();
        let checked = self
            .check(ledger, &append, &inline, Approval::Given)
            .await?;
        checked.map_err(|refused| {
            tracing::error!(?refused, "the accepted block now breaks a rule");
            StorageError::Damaged {
                what: format!("block {}", accepted.height),
            }
        })
    }
}

/// The ballot at which a block is accepted.
#[derive(Debug, Clone, Copy)]
pub(super) enum Ballot {
    /// That of the leader that sends the block. Accepting it is also a promise.
    Leader(u64),
    /// That at which other nodes have accepted the block. Nothing is promised.
    Others(u64),
}

/// Whether the node still decides about committing the block. If so, the operator must have
/// approved a Policy in it, its time must be right, and all its blobs must be stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Approval {
    /// The block is not known to be committed.
    Needed,
    /// A quorum has committed the block, or this node acknowledged it before.
    Given,
}

/// Whether `proof` has acks of a quorum for this block.
fn is_committed(ledger: &Ledger, header: &Header, proof: &CommitProof) -> bool {
    proof.height == header.height
        && proof.header_hash == header.hash(ledger.chain)
        && ledger.quorum.check_acks(ledger.chain, proof).is_ok()
}

/// Whether this is the last committed block.
fn is_head(ledger: &Ledger, append: &Append) -> bool {
    let Some(head) = ledger.tip.head else {
        return false;
    };
    let header = Header::decode_signed(ledger.chain, &append.header);
    header.is_ok_and(|header| header.hash(ledger.chain) == head.header_hash)
}

fn broken(broken: Broken) -> AppendAnswer {
    AppendAnswer::Broken {
        entry: broken.entry,
        rule: broken.rule,
    }
}

fn next_leader(entries: &[Entry]) -> Option<LeaderKey> {
    entries.iter().find_map(|entry| match entry {
        Entry::Policy(policy) => Some(policy.leader_key),
        _ => None,
    })
}

/// Whether the entries on disk lead to the root in the header.
fn is_of_header(ledger: &Ledger, header: &[u8], entries: &[Vec<u8>], hashes: &[Digest]) -> bool {
    let Ok(read) = Header::decode_signed(ledger.chain, header) else {
        return false;
    };
    let Some((_, of_entries)) = hashes.split_last() else {
        return false;
    };

    let mut tree = ledger.tip.tree.clone();
    for hash in of_entries {
        tree.push_hash(*hash);
    }
    entries.last().is_some_and(|last| last == header) && tree.root() == read.log_root
}

/// From input roots to the blobs with the leaves.
pub(super) type LeafListMap = BTreeMap<Digest, Digest>;
