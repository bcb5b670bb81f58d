//! Replicator of one storage node. It sends the newest block and retries until the node has it. If
//! the node lacks earlier blocks, the replicator copies them from the other storage nodes.
//!
//! It is idle, catching up, or delivering a block: first for an ack, then for the commit. New work
//! replaces the old. It stores nothing, because the node's answers show where to continue. After a
//! failure it retries with growing pauses, and the other replicators are not delayed.

use super::Member;
use super::block::Block;
use super::catch_up::CatchUp;
use crate::store::Store;
use shared::ids::Digest;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::{
    Append, AppendAnswer, CommitProof, Committed, Prepare, PrepareAnswer, Refusal,
};
use storage_node::{Link, LinkError};
use tokio::sync::{mpsc, watch};

/// Retry delay for a storage node that did not answer: the first one, which doubles each time, and
/// the longest.
const RETRY: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(2));

/// Work for a replicator.
#[derive(Debug, Clone)]
pub(super) enum Delivery {
    NewestBlock(NewestBlock),
    /// Blocks that the storage node lacks, while there is no new one.
    CatchUp(CatchUpTarget),
}

/// The committed blocks when a leader begins. All storage nodes should have them.
#[derive(Debug, Clone)]
pub(super) struct CatchUpTarget {
    pub(super) ballot: u64,
    /// The encoded Policy 0.
    pub(super) policy_zero: Arc<[u8]>,
    pub(super) blocks: u64,
    /// Proof that the last block is committed.
    pub(super) proof: Option<CommitProof>,
}

/// The newest block, with everything that a storage node needs to take it.
#[derive(Debug, Clone)]
pub(super) struct NewestBlock {
    pub(super) ballot: u64,
    pub(super) block: Arc<Block>,
    /// The encoded Policy 0.
    pub(super) policy_zero: Arc<[u8]>,
    /// Proof that the block before is committed.
    pub(super) previous: Option<CommitProof>,
    /// Proof that this block is committed; `None` while acks are collected.
    pub(super) proof: Option<CommitProof>,
}

/// A storage node's answer, with the ballot and block that it is about.
#[derive(Debug)]
pub(super) struct NodeAnswer {
    pub(super) member: String,
    pub(super) ballot: u64,
    pub(super) header_hash: Digest,
    pub(super) what: AnswerKind,
}

#[derive(Debug)]
pub(super) enum AnswerKind {
    /// The block is on its disk. This is the signed Ack.
    Ack(Vec<u8>),
    /// The block is committed there. This is the cosignature line.
    Cosigned(String),
    /// The storage node has promised this higher ballot.
    Stale(u64),
    /// An entry breaks a rule.
    Broken { entry: u32, rule: String },
    /// The storage node lacks these blobs, and they are nowhere. The replicator keeps trying.
    Lacks(Vec<Digest>),
}

/// Handle of a replicator, which stops when this is dropped.
#[derive(Debug)]
pub(super) struct Replicator {
    delivery: watch::Sender<Option<Delivery>>,
}

impl Replicator {
    pub(super) fn start(
        member: Arc<Member>,
        all: Vec<Arc<Member>>,
        store: Store,
        answers: mpsc::Sender<NodeAnswer>,
    ) -> Self {
        let (delivery, updates) = watch::channel(None);
        let work = Work {
            others: all
                .into_iter()
                .filter(|one| one.name != member.name)
                .map(|one| one.link.clone())
                .collect(),
            member,
            store,
            answers,
        };
        tokio::spawn(work.run(updates));
        Self { delivery }
    }

    /// Gives the replicator new work in place of the old. A request that was already sent is
    /// finished first.
    pub(super) fn send(&self, delivery: Delivery) {
        self.delivery.send_replace(Some(delivery));
    }

    /// Leaves the replicator without work.
    pub(super) fn rest(&self) {
        self.delivery.send_replace(None);
    }
}

struct Work {
    member: Arc<Member>,
    others: Arc<[Link]>,
    store: Store,
    answers: mpsc::Sender<NodeAnswer>,
}

/// Result of one try.
enum TryResult {
    /// Wait for new work.
    Done,
    /// Try again at once.
    Again,
    /// Try again at once, as the storage node has got these blobs.
    Sent(Vec<Digest>),
    /// Try again later, for this reason.
    Later(String),
}

impl Work {
    /// Works until the handle is dropped. A request is never cancelled, because the storage node
    /// would finish it anyway.
    async fn run(self, mut updates: watch::Receiver<Option<Delivery>>) {
        let mut wait = RETRY.0;
        let mut warned = false;
        let mut sent = Vec::new();
        loop {
            let delivery = updates.borrow_and_update().clone();
            let tried = match &delivery {
                None => TryResult::Done,
                Some(Delivery::NewestBlock(delivery)) => self.bring(delivery).await,
                Some(Delivery::CatchUp(before)) => {
                    let tried = self.catch_up(before).await;
                    tried.unwrap_or_else(|error| TryResult::Later(error.to_string()))
                }
            };
            let tried = match tried {
                TryResult::Sent(blobs) if blobs == sent => {
                    TryResult::Later("it does not keep the blobs that it gets".to_owned())
                }
                tried => tried,
            };
            match tried {
                TryResult::Again => {}
                TryResult::Sent(blobs) => sent = blobs,
                TryResult::Done => {
                    sent.clear();
                    (wait, warned) = (RETRY.0, false);
                    if updates.changed().await.is_err() {
                        return;
                    }
                }
                TryResult::Later(why) => {
                    if !warned {
                        tracing::warn!(
                            storage.node = self.member.name,
                            why,
                            "a storage node does not take its block yet"
                        );
                        warned = true;
                    }
                    tokio::select! {
                        changed = updates.changed() => if changed.is_err() { return },
                        () = tokio::time::sleep(wait) => {}
                    }
                    wait = (wait * 2).min(RETRY.1);
                }
            }
        }
    }

    async fn bring(&self, delivery: &NewestBlock) -> TryResult {
        let tried = match &delivery.proof {
            None => self.append(delivery).await,
            Some(proof) => self.commit(delivery, proof).await,
        };
        match tried {
            Err(LinkError::Refused {
                refusal: Refusal::NoLedger,
                ..
            }) => self.announce_ledger(delivery).await,
            tried => tried.unwrap_or_else(|error| TryResult::Later(error.to_string())),
        }
    }

    /// Brings the storage node up to date when a leader begins.
    async fn catch_up(&self, before: &CatchUpTarget) -> Result<TryResult, LinkError> {
        let prepared = self.prepare(before.ballot, &before.policy_zero).await?;
        let committed = prepared.committed;
        let next = committed.map_or(0, |head| head.height.saturating_add(1));
        if next.saturating_add(1) == before.blocks
            && let Some(proof) = &before.proof
            && let Committed::Cosigned(_) = self.member.link.commit(proof).await?
        {
            // It had the last block and only lacked the commit.
            return Ok(TryResult::Done);
        }
        let brought = self.bring_missed(before.ballot, next, before.blocks);
        Ok(match brought.await? {
            TryResult::Again => TryResult::Done,
            tried => tried,
        })
    }

    async fn prepare(&self, ballot: u64, policy_zero: &[u8]) -> Result<PrepareAnswer, LinkError> {
        let prepare = Prepare {
            ballot,
            policy: Some(policy_zero.to_vec()),
        };
        self.member.link.prepare(&prepare).await
    }

    /// Tells a storage node without a ledger which one it keeps.
    async fn announce_ledger(&self, delivery: &NewestBlock) -> TryResult {
        match self.prepare(delivery.ballot, &delivery.policy_zero).await {
            Ok(prepared) if prepared.promised > delivery.ballot => {
                self.report(delivery, AnswerKind::Stale(prepared.promised))
                    .await
            }
            Ok(_) => TryResult::Again,
            Err(error) => TryResult::Later(error.to_string()),
        }
    }

    async fn append(&self, delivery: &NewestBlock) -> Result<TryResult, LinkError> {
        let block = &delivery.block;
        let append = Arc::new(Append {
            ballot: delivery.ballot,
            header: block.signed_header.clone(),
            entries: block.entries.clone(),
            blobs: block.inline_blobs(),
            leaf_lists: block.leaf_lists.clone(),
            previous: delivery.previous.clone(),
            committed: delivery.proof.clone(),
            gone: Vec::new(),
        });
        let is_committed = delivery.proof.is_some();
        Ok(match self.member.link.append(&append).await? {
            AppendAnswer::Ack(_) if is_committed => TryResult::Again,
            AppendAnswer::Ack(ack) => self.report(delivery, AnswerKind::Ack(ack)).await,
            AppendAnswer::NotNext { place, .. } if place.next_height > block.header.height => {
                TryResult::Later(format!(
                    "it has committed another block {}",
                    block.header.height
                ))
            }
            AppendAnswer::NotNext { place, .. } => {
                self.bring_missed(delivery.ballot, place.next_height, block.header.height)
                    .await?
            }
            AppendAnswer::StaleBallot { promised } => {
                self.report(delivery, AnswerKind::Stale(promised)).await
            }
            AppendAnswer::Broken { rule, .. } if is_committed => {
                TryResult::Later(format!("it refuses what the others have committed: {rule}"))
            }
            AppendAnswer::Broken { entry, rule } => {
                self.report(delivery, AnswerKind::Broken { entry, rule })
                    .await
            }
            AppendAnswer::MissingBlobs(missing) => {
                match self.put_blobs(delivery, &missing).await? {
                    // The block may be old and its outputs expired. `bring_missed` can do without
                    // those.
                    TryResult::Later(_) if delivery.proof.is_some() => {
                        let next = block.header.height;
                        self.bring_missed(delivery.ballot, next, next.saturating_add(1))
                            .await?
                    }
                    tried => tried,
                }
            }
            AppendAnswer::PolicyNotApproved(sha256) => {
                TryResult::Later(format!("its operator has not approved the policy {sha256}"))
            }
            AppendAnswer::ClockAhead { header_ms, node_ms } => TryResult::Later(format!(
                "the block's time {header_ms} is too far ahead of its clock {node_ms}; set both clocks right"
            )),
        })
    }

    async fn commit(
        &self,
        delivery: &NewestBlock,
        proof: &CommitProof,
    ) -> Result<TryResult, LinkError> {
        Ok(match self.member.link.commit(proof).await? {
            Committed::Cosigned(line) => self.report(delivery, AnswerKind::Cosigned(line)).await,
            Committed::Unknown(_) => self.append(delivery).await?,
            Committed::Invalid(why) => {
                TryResult::Later(format!("it does not take the proof: {why}"))
            }
        })
    }

    async fn report(&self, delivery: &NewestBlock, what: AnswerKind) -> TryResult {
        let answer = NodeAnswer {
            member: self.member.name.clone(),
            ballot: delivery.ballot,
            header_hash: delivery.block.header_hash,
            what,
        };
        // This fails only if the sealer has stopped.
        let _ = self.answers.send(answer).await;
        TryResult::Done
    }

    async fn put_blobs(
        &self,
        delivery: &NewestBlock,
        missing: &[Digest],
    ) -> Result<TryResult, LinkError> {
        let mut nowhere = Vec::new();
        for sha256 in missing {
            match self.store.blob_find(*sha256).await {
                Ok(bytes) => self.member.link.put_blob(*sha256, bytes).await?,
                Err(error) if error.is_nowhere() => nowhere.push(*sha256),
                Err(error) => return Ok(TryResult::Later(error.to_string())),
            }
        }
        let Some(first) = nowhere.first().copied() else {
            return Ok(TryResult::Sent(missing.to_vec()));
        };
        self.report(delivery, AnswerKind::Lacks(nowhere)).await;
        Ok(TryResult::Later(format!("the blob {first} is missing")))
    }

    /// Copies the blocks `next..until` from the other storage nodes.
    async fn bring_missed(
        &self,
        ballot: u64,
        next: u64,
        until: u64,
    ) -> Result<TryResult, LinkError> {
        let brought = self.copier(ballot).bring(next, until).await?;
        Ok(match brought {
            Ok(()) => TryResult::Again,
            Err(why) => TryResult::Later(why),
        })
    }

    fn copier(&self, ballot: u64) -> CatchUp {
        CatchUp {
            node: self.member.link.clone(),
            others: self.others.clone(),
            store: self.store.clone(),
            ballot,
        }
    }
}
