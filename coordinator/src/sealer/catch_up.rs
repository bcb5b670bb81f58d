//! Copies committed blocks to a storage node that lacks them, from the other storage nodes.

use crate::store::Store;
use std::collections::BTreeSet;
use std::sync::Arc;
use storage_node::wire::{Append, AppendAnswer, Committed, CommittedBlock, ReadBlocks};
use storage_node::{Asking, Link, LinkError, gone};

/// A storage node that lacks blocks, and the sources for them.
pub(super) struct CatchUp {
    pub(super) node: Link,
    pub(super) others: Arc<[Link]>,
    pub(super) store: Store,
    /// The ballot at which blocks are sent: at least their epochs, and at least the one that the
    /// node has promised.
    pub(super) ballot: u64,
}

impl CatchUp {
    /// Sends the blocks `next..until`. The inner error says why that is not possible for now.
    pub(super) async fn bring(
        &self,
        mut next: u64,
        until: u64,
    ) -> Result<Result<(), String>, LinkError> {
        while next < until {
            let Some((giver, blocks)) = self.read_blocks(next).await else {
                return Ok(Err(format!(
                    "it misses block {next}, and no other storage node can give it"
                )));
            };
            for block in blocks {
                if let Err(why) = self.bring_one(block, next, giver).await? {
                    return Ok(Err(why));
                }
                next = next.saturating_add(1);
            }
        }
        Ok(Ok(()))
    }

    async fn bring_one(
        &self,
        block: CommittedBlock,
        height: u64,
        giver: &Link,
    ) -> Result<Result<(), String>, LinkError> {
        let Some(proof) = block.proof else {
            return Ok(Err(format!("no proof commits block {height}")));
        };
        let mut append = Arc::new(Append {
            ballot: self.ballot,
            header: block.header,
            entries: block.entries,
            blobs: Vec::new(),
            leaf_lists: block.leaf_lists,
            previous: None,
            committed: Some(proof.clone()),
            gone: Vec::new(),
        });
        let mut sent = BTreeSet::new();
        loop {
            match self.node.append(&append).await? {
                AppendAnswer::Ack(_) => break,
                AppendAnswer::NotNext { place, .. } if place.next_height > height => break,
                AppendAnswer::MissingBlobs(mut missing) => {
                    let gone = gone(&missing, giver, &self.others).await;
                    // A blob that the node still asks for after it was declared gone is no output,
                    // and must be found.
                    missing.retain(|blob| append.gone.contains(blob) || !gone.contains(blob));
                    for sha256 in missing {
                        if !sent.insert(sha256) {
                            return Ok(Err(format!("it does not keep the blob {sha256}")));
                        }
                        match self.store.blob_find(sha256).await {
                            Ok(bytes) => self.node.put_blob(sha256, bytes).await?,
                            Err(error) => return Ok(Err(error.to_string())),
                        }
                    }
                    Arc::make_mut(&mut append).gone.extend(gone);
                }
                other => {
                    return Ok(Err(format!("it does not take block {height}: {other:?}")));
                }
            }
        }
        Ok(match self.node.commit(&proof).await? {
            Committed::Cosigned(_) => Ok(()),
            other => Err(format!("it does not commit block {height}: {other:?}")),
        })
    }

    /// Reads committed blocks from the first storage node that has them.
    async fn read_blocks<'a>(&'a self, from: u64) -> Option<(&'a Link, Vec<CommittedBlock>)> {
        let ask =
            move |other: &'a Link| async move { other.read_blocks(&ReadBlocks { from }).await };
        let mut asking = Asking::in_turn(&*self.others, ask);
        while let Some((other, answer)) = asking.next_ok().await {
            let first = answer.blocks.first();
            if first.is_some_and(|block| block.proof.is_some()) {
                return Some((other, answer.blocks));
            }
        }
        None
    }
}
