//! Takes the lead among the storage nodes: gets a ballot promised by a quorum (PREPARE), then
//! finishes the block that the last leader left.
//!
//! If this store does not know that block, the storage nodes' copy gets its quorum, and can then be
//! read from them like every other block.

use super::block::{Block, new_block};
use super::replicator::{CatchUpTarget, Delivery};
use super::waiting::in_queue;
use super::{Member, RoundExit, Sealer, SealerError};
use crate::store::{BlockRecord, Queued};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use shared::crypto::merkle::{TreeHasher, leaf_hash};
use shared::ids::{ChainId, Digest};
use shared::ledger::cut::Tip;
use shared::ledger::entry::header::Header;
use shared::ledger::facts::Head;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::{
    AcceptedBlock, Certificate, CommitProof, LeafList, Prepare, PrepareAnswer, ReadBlocks,
};
use storage_node::{Asking, Link};

/// Pause before a storage node that did not answer is asked again.
const RETRY: Duration = Duration::from_millis(500);

/// A storage node's answer to PREPARE.
pub(super) struct Promise {
    member: Arc<Member>,
    pub(super) prepared: PrepareAnswer,
}

/// A block as a storage node has it.
struct NodeBlock {
    header: Vec<u8>,
    entries: Vec<Vec<u8>>,
    leaf_lists: Vec<LeafList>,
}

impl Sealer {
    /// Gets a ballot promised by a quorum and finds the end of the log. Returns the block that must
    /// get its quorum before a new one is cut, with the proof if it is already committed.
    pub(super) async fn take_the_lead(
        &mut self,
    ) -> Result<Option<(Arc<Block>, Option<CommitProof>)>, RoundExit> {
        for replicator in &self.replicators {
            replicator.rest();
        }
        let promises = self.promises().await?;
        self.load_tip().await?;
        tracing::info!(
            epoch = self.ballot,
            ledger.size = self.tip.size(),
            "leading the storage nodes"
        );
        let next_height = self
            .tip
            .head
            .map_or(0, |head| head.height.saturating_add(1));
        if let Some((found, proof)) = self.find_unrecorded(&promises, next_height).await? {
            return Ok(Some((self.take_over(found).await?, Some(proof))));
        }
        // An accepted block comes first, as storage nodes outside this quorum may have committed
        // it.
        let refused = self.store.ledger_refused_blocks().await?;
        if let Some(accepted) = highest_accepted(self.config.chain, promises, next_height, &refused)
        {
            let found = NodeBlock {
                header: accepted.header,
                entries: accepted.entries,
                leaf_lists: accepted.leaf_lists,
            };
            return Ok(Some((self.take_over(found).await?, None)));
        }
        // No storage node of the quorum has accepted the block that was cut last: cut a new one.
        // Another node may still offer the old one later, when some of its entries are dropped.
        if let Some(cut) = self.store.ledger_block(next_height).await? {
            self.store
                .ledger_refuse_block(&self.lease, next_height, cut.block.header_hash)
                .await?;
        }
        self.bring_missed(next_height);
        Ok(None)
    }

    /// Reads the end of the log from the store.
    async fn load_tip(&mut self) -> Result<(), RoundExit> {
        let stored = self.store.ledger_last_stored().await?;
        self.tip = tip_of(self.config.chain, stored.as_ref())?;
        let certificate = stored.and_then(|block| block.certificate);
        let of_policies = self.store.ledger_policy_certificates().await?;
        let of_policies = of_policies.into_iter();
        self.policy_certificates = of_policies
            .map(|(height, note)| Certificate { height, note })
            .collect();
        self.show_head(certificate);
        self.last_proof = None;
        Ok(())
    }

    /// Compares the store with the newest block that the storage nodes have committed. Returns that
    /// block with its proof if the last leader did not record it in the store.
    async fn find_unrecorded(
        &mut self,
        promises: &[Promise],
        next_height: u64,
    ) -> Result<Option<(NodeBlock, CommitProof)>, RoundExit> {
        let committed = promises
            .iter()
            .filter_map(|one| one.prepared.committed.as_ref().map(|head| (one, head)))
            .max_by_key(|(_, head)| head.height);
        match committed {
            // No storage node of the quorum has the last stored block.
            None if next_height > 0 => Err(behind(next_height)),
            None => Ok(None),
            Some((_, head)) if head.height.saturating_add(1) < next_height => {
                Err(behind(next_height))
            }
            Some((_, head)) if head.height > next_height => Err(diverged(format!(
                "the storage nodes have committed block {}, and this database ends before block {next_height}: \
                 it is an older copy; rebuild it with `manyhands serve --recover-from {}`",
                head.height,
                self.recover_from()
            ))),
            Some((promise, head)) if head.height == next_height => {
                let proof = promises
                    .iter()
                    .filter_map(|one| one.prepared.committed.as_ref())
                    .filter(|one| one.height == next_height)
                    .find_map(|one| one.proof.clone());
                let Some(proof) = proof else {
                    return Err(diverged(format!(
                        "no storage node can show what committed block {next_height}"
                    )));
                };
                let found = match accepted_as(promises, &head.header) {
                    Some(found) => found,
                    None => {
                        self.read_committed(&promise.member, &head.header, next_height)
                            .await?
                    }
                };
                Ok(Some((found, proof)))
            }
            Some((_, head)) => {
                let ours = self.tip.head.map(|head| head.header_hash);
                let header = Header::decode_signed(self.config.chain, &head.header);
                let theirs = header.ok().map(|header| header.hash(self.config.chain));
                if ours != theirs {
                    let height = head.height;
                    return Err(diverged(format!(
                        "the storage nodes have committed another block {height} than this database knows: \
                         it belongs to another ledger, or a leader has lied"
                    )));
                }
                self.last_proof.clone_from(&head.proof);
                Ok(None)
            }
        }
    }

    /// Sends each storage node those of the first `blocks` blocks that it lacks. It need not wait
    /// for the next block.
    fn bring_missed(&self, blocks: u64) {
        for replicator in &self.replicators {
            replicator.send(Delivery::CatchUp(CatchUpTarget {
                ballot: self.ballot,
                policy_zero: self.policy_zero.clone(),
                blocks,
                proof: self.last_proof.clone(),
            }));
        }
    }

    /// Asks for promises until a quorum gives them at one ballot, which is then the leader's.
    pub(super) async fn promises(&mut self) -> Result<Vec<Promise>, RoundExit> {
        let threshold = self.policy.text.threshold();
        loop {
            // If another coordinator leads by now, its ballot must not be outbid.
            self.store.lease_check(&self.lease).await?;
            self.ballot = self.ballot.max(self.lease.epoch).saturating_add(1);
            let prepare = Prepare {
                ballot: self.ballot,
                policy: Some(self.policy_zero.to_vec()),
            };
            let mut asked: FuturesUnordered<_> = self
                .members
                .iter()
                .map(|member| ask(member.clone(), prepare.clone()))
                .collect();
            let mut promises = Vec::with_capacity(threshold);
            let mut higher = None;
            while promises.len() < threshold {
                let Some(promise) = asked.next().await else {
                    break;
                };
                if !promise.prepared.is_given {
                    higher = Some(promise.prepared.promised);
                    break;
                }
                promises.push(promise);
            }
            match higher {
                None => return Ok(promises),
                Some(theirs) => self.ballot = theirs,
            }
        }
    }

    /// Reads the block that `member` has reported as committed. If that node has gone since its
    /// promise and no other has the block, the lead is taken again with those that are there.
    async fn read_committed(
        &self,
        member: &Member,
        header: &[u8],
        height: u64,
    ) -> Result<NodeBlock, RoundExit> {
        let question = ReadBlocks { from: height };
        let others = self.members.iter().filter(|one| one.name != member.name);
        let mut links = vec![&member.link];
        links.extend(others.map(|other| &other.link));
        let mut asking = Asking::in_turn(links, |link| link.read_blocks(&question));

        let mut has_member_answered = false;
        while let Some((link, answer)) = asking.next_ok().await {
            if let Some(block) = answer.blocks.into_iter().next()
                && block.header == header
            {
                return Ok(NodeBlock {
                    header: block.header,
                    entries: block.entries,
                    leaf_lists: block.leaf_lists,
                });
            }
            has_member_answered |= std::ptr::eq(link, &raw const member.link);
        }

        if has_member_answered {
            return Err(diverged(format!(
                "storage node {} does not give its block {height}",
                member.name
            )));
        }
        tracing::warn!(
            storage.node = member.name,
            "a committed block cannot be read"
        );
        tokio::time::sleep(RETRY).await;
        Err(RoundExit::NewEpoch(self.ballot))
    }

    /// Takes over the block of an earlier leader, byte for byte. This store must have its entries
    /// in the queue.
    async fn take_over(&self, found: NodeBlock) -> Result<Arc<Block>, RoundExit> {
        let chain = self.config.chain;
        let header = Header::decode_signed(chain, &found.header)
            .map_err(|error| diverged(format!("a storage node gave an invalid header: {error}")))?;
        tracing::info!(
            block.height = header.height,
            block.epoch = header.epoch,
            "taking over a block"
        );
        let known = self.store.ledger_block(header.height).await?;
        let queued = match known {
            Some(known) if known.block.header == found.header => {
                self.store.ledger_block_entries(header.height).await?
            }
            known => {
                if known.is_some() {
                    self.store
                        .ledger_uncut_block(&self.lease, header.height)
                        .await?;
                }
                self.cut_again(&header, &found).await?
            }
        };
        if !queued.iter().map(|one| &one.body).eq(&found.entries) {
            return Err(self.unknown_entries(header.height));
        }
        let leaf_hashes = found.entries.iter().map(|entry| leaf_hash(entry));
        let tip = self.tip.after(chain, &header, &found.header, leaf_hashes);
        Ok(Arc::new(Block::new(
            &header,
            chain,
            found.header,
            queued,
            found.leaf_lists,
            tip,
        )))
    }

    fn unknown_entries(&self, height: u64) -> RoundExit {
        diverged(format!(
            "the storage nodes have a block {height} with entries that this database does not have: it is an older copy; \
             rebuild it with `manyhands serve --recover-from {}`",
            self.recover_from()
        ))
    }

    /// The value of `--recover-from` for these storage nodes.
    fn recover_from(&self) -> &'static str {
        let is_embedded = |member: &Arc<Member>| !matches!(member.link, Link::Remote(_));
        if self.members.iter().any(is_embedded) {
            "embedded"
        } else {
            "URL"
        }
    }

    /// Finds the block's entries in the queue and records them as cut.
    async fn cut_again(
        &self,
        header: &Header,
        found: &NodeBlock,
    ) -> Result<Vec<Queued>, RoundExit> {
        let chain = self.config.chain;
        let waiting = self.store.ledger_uncut(u32::MAX, u64::MAX).await?;
        let cut = in_queue(&waiting, &found.entries)
            .ok_or_else(|| self.unknown_entries(header.height))?;
        let leaf_hashes = found.entries.iter().map(|entry| leaf_hash(entry));
        let tip = self.tip.after(chain, header, &found.header, leaf_hashes);
        let block = new_block(header, chain, &found.header, &tip);
        self.store.ledger_cut(&self.lease, &block, &cut).await?;
        Ok(self.store.ledger_block_entries(header.height).await?)
    }

    /// Finishes the last leader's block. Returns whether the storage nodes have committed blocks
    /// that this store lacks. Read those, then call this again.
    pub async fn finish_left_over(&mut self) -> Result<bool, SealerError> {
        loop {
            match self.try_to_finish().await {
                Ok(has_more) => return Ok(has_more),
                Err(RoundExit::Fatal(error)) => return Err(error),
                Err(RoundExit::NewEpoch(promised)) => self.ballot = self.ballot.max(promised),
                // `try_to_finish` has tried to give the block up.
                Err(RoundExit::Lacking(_)) => {}
                Err(RoundExit::Finished(_)) => return Err(SealerError::Unheard),
                Err(RoundExit::Refused(_, rule)) => {
                    let words = format!(
                        "the storage nodes refuse a block that one of them has accepted: {rule}; run the same release everywhere"
                    );
                    return Err(SealerError::Diverged(words));
                }
            }
        }
    }

    async fn try_to_finish(&mut self) -> Result<bool, RoundExit> {
        let chain = self.config.chain;
        let promises = self.promises().await?;
        let stored = self.store.ledger_last_stored().await?;
        self.tip = tip_of(chain, stored.as_ref())?;
        let next = self
            .tip
            .head
            .map_or(0, |head| head.height.saturating_add(1));
        let heads = promises
            .iter()
            .filter_map(|one| one.prepared.committed.as_ref());
        let heads: Vec<_> = heads.cloned().collect();
        if heads.iter().any(|head| head.height >= next) {
            return Ok(true);
        }
        let mut before = heads
            .into_iter()
            .filter(|head| head.height.saturating_add(1) == next);
        self.last_proof = before.find_map(|head| head.proof);
        let refused = self.store.ledger_refused_blocks().await?;
        let Some(accepted) = highest_accepted(chain, promises, next, &refused) else {
            return Ok(false);
        };
        let header = Header::decode_signed(chain, &accepted.header).map_err(|error| {
            SealerError::Diverged(format!("an accepted header is invalid: {error}"))
        })?;
        tracing::info!(
            block.height = next,
            "finishing the block that was on its way"
        );
        let leaf_hashes = accepted.entries.iter().map(|entry| leaf_hash(entry));
        let tip = self
            .tip
            .after(chain, &header, &accepted.header, leaf_hashes);
        let mut block = Block::new(
            &header,
            chain,
            accepted.header,
            Vec::new(),
            accepted.leaf_lists,
            tip,
        );
        // They are not in this store's queue.
        block.entries = accepted.entries;
        let block = Arc::new(block);
        let sealed = self.round(block.clone(), None).await;
        if let Err(RoundExit::Lacking(lacking)) = &sealed {
            self.rule_out(&block, lacking).await?;
        }
        sealed.map(|_| true)
    }
}

/// Asks until the storage node answers.
async fn ask(member: Arc<Member>, prepare: Prepare) -> Promise {
    let mut warned = false;
    loop {
        match member.link.prepare(&prepare).await {
            Ok(prepared) => return Promise { member, prepared },
            Err(error) => {
                if !warned {
                    tracing::warn!(storage.node = member.name, %error, "waiting for the storage quorum");
                    warned = true;
                }
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}

/// Finds the committed block with this header among the accepted ones: a storage node may have
/// accepted it and not heard of the commit.
fn accepted_as(promises: &[Promise], header: &[u8]) -> Option<NodeBlock> {
    let mut accepted = promises
        .iter()
        .filter_map(|one| one.prepared.accepted.as_ref());
    let block = accepted.find(|block| block.header == header)?;
    Some(NodeBlock {
        header: block.header.clone(),
        entries: block.entries.clone(),
        leaf_lists: block.leaf_lists.clone(),
    })
}

/// The block of this height that was accepted at the highest ballot.
pub(super) fn highest_accepted(
    chain: ChainId,
    promises: Vec<Promise>,
    height: u64,
    refused: &[Digest],
) -> Option<AcceptedBlock> {
    let accepted = promises.into_iter().filter_map(|one| one.prepared.accepted);
    let next = accepted.filter(|block| {
        // A refused block can never get a quorum, so no storage node has committed it.
        Header::decode_signed(chain, &block.header)
            .is_ok_and(|header| header.height == height && !refused.contains(&header.hash(chain)))
    });
    next.max_by_key(|block| block.ballot)
}

/// The end of the log after the last stored block.
pub(super) fn tip_of(chain: ChainId, stored: Option<&BlockRecord>) -> Result<Tip, RoundExit> {
    let Some(stored) = stored else {
        return Ok(Tip::default());
    };
    let damaged = || {
        diverged(format!(
            "the record of block {} is damaged",
            stored.block.height
        ))
    };
    let header = Header::decode_signed(chain, &stored.block.header).map_err(|_| damaged())?;
    let (roots, _) = stored.block.roots.as_chunks();
    let roots = roots.iter().copied().map(Digest).collect();
    let tree = TreeHasher::restore(stored.block.size, roots).map_err(|_| damaged())?;
    let head = Head {
        height: header.height,
        size: header.size(),
        header_hash: header.hash(chain),
        time_ms: header.time_ms,
    };
    Ok(Tip {
        head: Some(head),
        tree,
    })
}

fn diverged(words: String) -> RoundExit {
    RoundExit::Fatal(SealerError::Diverged(words))
}

fn behind(next_height: u64) -> RoundExit {
    diverged(format!(
        "this database has {next_height} blocks with their quorum, and a quorum of the storage nodes has fewer: \
         they were set back; bring back their newest files. If those are lost, the ledger can continue from what they have: move this \
         database away and start once with --recover-from and --declare-restored REASON"
    ))
}
