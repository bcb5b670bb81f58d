//! Recovery of a wiped node (LEDGER.md section 5). It asks n - threshold + 1 other nodes what they
//! have promised and accepted. Every quorum that the node may have been part of includes one of
//! them, so nothing that it helped to decide is forgotten.

use super::append::{Approval, Ballot};
use super::blobs::InlineBlobs;
use super::catch_up::CatchUp;
use super::restored::ballot_after_copy;
use super::{StorageNode, Wiped};
use crate::asking::Asking;
use crate::error::Result;
use crate::keys::META_WIPED;
use crate::link::Link;
use crate::wire::{AcceptedBlock, Append, AppendAnswer, PrepareAnswer, Refusal};
use shared::ids::AckKey;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How often the accepted block is tried, with missing blobs fetched in between.
const TRIES: usize = 4;

/// One attempt to recover a wiped node.
pub(super) struct Recovery<'a> {
    pub(super) node: &'a StorageNode,
    pub(super) others: &'a [Link],
}

impl Recovery<'_> {
    pub(super) async fn run(&self) -> Result<bool> {
        CatchUp {
            node: self.node,
            others: self.others,
        }
        .catch_up_as(Wiped::Allowed)
        .await?;
        let answers = self.ask_others().await?;
        let view = self.node.view();
        let quorum = view.quorum.as_ref().ok_or(Refusal::NoLedger)?;
        let members = quorum.text.witnesses().len();
        let needed = members.saturating_sub(quorum.text.threshold()) + 1;
        if answers.len() < needed {
            tracing::warn!(
                answered = answers.len(),
                needed,
                "too few storage nodes answer to recover what this one may have promised"
            );
            return Ok(false);
        }
        let next = view.place().next_height;
        let heads = answers
            .values()
            .filter_map(|answer| answer.committed.as_ref());
        if heads
            .map(|head| head.height)
            .max()
            .is_some_and(|height| height >= next)
        {
            tracing::warn!("another storage node has blocks that it cannot prove yet");
            return Ok(false);
        }
        if !self.has_last_block().await? {
            return Ok(false);
        }
        let promised = answers.values().map(|answer| answer.promised).max();
        let accepted = answers.into_values().filter_map(|answer| answer.accepted);
        if let Some(block) = accepted.max_by_key(|block| block.ballot)
            && !self.adopt(block).await?
        {
            return Ok(false);
        }
        let mut locked = self.node.lock_as(Wiped::Allowed).await?;
        let mut promised = promised.unwrap_or(0).max(locked.state.promised);
        if locked.state.is_copy && self.node.settings.goes_on_from_copies {
            promised = promised.max(ballot_after_copy(promised, self.node.clock.now()));
        }
        let mut tx = self.node.db.tx("recovered").await?;
        tx.promise(promised).await?;
        tx.delete_meta(META_WIPED).await?;
        tx.commit().await?;
        locked.state.promised = promised;
        (locked.state.wiped, locked.state.is_copy) = (false, false);
        locked.done();
        tracing::info!(promised, "recovered from the other storage nodes");
        Ok(true)
    }

    /// Whether the history of the others includes the last block from before the database was set
    /// aside. The node never cosigns a second history.
    async fn has_last_block(&self) -> Result<bool> {
        let Some((height, header_hash)) = self.node.last_block else {
            return Ok(true);
        };
        let row = self.node.db.block(height).await?;
        let found = row.map(|row| row.header_hash);
        if found == Some(header_hash) {
            return Ok(true);
        }
        tracing::error!(
            height,
            %header_hash,
            ?found,
            "the other storage nodes have another history than this one had: it takes no part; compare it with the database that was set aside"
        );
        Ok(false)
    }

    /// What other members of the policy in force have promised. Each member counts once.
    async fn ask_others(&self) -> Result<BTreeMap<AckKey, PrepareAnswer>> {
        let view = self.node.view();
        let quorum = view.quorum.as_ref().ok_or(Refusal::NoLedger)?;
        let mut answers = BTreeMap::new();
        let mut asking = Asking::at_once(self.others, Link::promised);
        while let Some((other, answer)) = asking.next_ok().await {
            let key = other.ack_key().filter(|key| *key != self.node.ack_key());
            let key = key.filter(|key| quorum.policy.entry.member(*key).is_some());
            answers.extend(key.map(|key| (key, answer)));
        }
        Ok(answers)
    }

    /// Accepts the block that another node has accepted, at the same ballot. Returns whether that
    /// succeeded.
    async fn adopt(&self, block: AcceptedBlock) -> Result<bool> {
        let ballot = block.ballot;
        let append = Arc::new(Append {
            ballot,
            header: block.header,
            entries: block.entries,
            blobs: Vec::new(),
            leaf_lists: block.leaf_lists,
            previous: None,
            committed: None,
            gone: Vec::new(),
        });
        for _ in 0..TRIES {
            let mut locked = self.node.lock_as(Wiped::Allowed).await?;
            let inline = InlineBlobs::default();
            let checked = self
                .node
                .check(locked.state.ledger()?, &append, &inline, Approval::Needed)
                .await?;
            let missing = match checked {
                Ok(checked) => {
                    let ballot = Ballot::Others(ballot);
                    self.node
                        .accept(&mut locked.state, &append, checked, &inline, ballot)
                        .await?;
                    locked.done();
                    return Ok(true);
                }
                Err(AppendAnswer::MissingBlobs(missing)) => missing,
                Err(refused) => {
                    tracing::warn!(?refused, "the accepted block of another node is refused");
                    return Ok(false);
                }
            };
            locked.done();
            for sha256 in missing {
                self.node.blobs.fetch(sha256, self.others).await?;
            }
        }
        Ok(false)
    }
}
