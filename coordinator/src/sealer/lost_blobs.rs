//! Gives up blocks and entries that need a lost blob, so that the ledger continues (LEDGER.md
//! section 5, "Lost blobs").

use super::block::Block;
use super::{Report, RoundExit, Sealer};
use server::outage;
use shared::ids::Digest;
use std::collections::{BTreeMap, BTreeSet};
use storage_node::Asking;
use storage_node::wire::{Prepare, PrepareAnswer};

/// By the name of a storage node: the blobs that it lacks for a block, and that are nowhere.
pub(super) type Lacking = BTreeMap<String, Vec<Digest>>;

impl Sealer {
    /// Gives up a block that cannot get a quorum, and drops the entries that need its lost blobs.
    /// The caller must take the lead again, also if the block stays.
    pub(super) async fn give_up_block(
        &mut self,
        block: &Block,
        lacking: &Lacking,
    ) -> Result<(), RoundExit> {
        let mut lost: BTreeSet<Digest> = BTreeSet::new();
        for sha256 in lacking.values().flatten() {
            if !lost.contains(sha256) && !self.store.ledger_needing(*sha256).await?.is_empty() {
                lost.insert(*sha256);
            }
        }
        if lost.is_empty() {
            tracing::error!(?lacking, "storage nodes ask for blobs that no entry needs");
            tokio::time::sleep(outage::RETRY).await;
        } else if self.rule_out(block, lacking).await? {
            for sha256 in lost {
                self.drop_entries_needing(sha256).await?;
            }
        }
        Ok(())
    }

    /// Makes sure that a block is never committed, and records that. Returns `false` if too few
    /// storage nodes confirm it.
    ///
    /// Each node that promises a higher ballot without having accepted the block is lost to every
    /// quorum for it at a lower ballot. Later leaders find the record, and do not take it over.
    pub(super) async fn rule_out(
        &mut self,
        block: &Block,
        lacking: &Lacking,
    ) -> Result<bool, RoundExit> {
        for replicator in &self.replicators {
            replicator.rest();
        }
        // If another coordinator leads by now, its ballot must not be outbid.
        self.store.lease_check(&self.lease).await?;
        self.ballot = self.ballot.saturating_add(1);
        let prepare = Prepare {
            ballot: self.ballot,
            policy: Some(self.policy_zero.to_vec()),
        };
        let members = self.members.iter();
        let asked = members.filter(|member| lacking.contains_key(&member.name));
        let links: Vec<_> = asked.map(|member| &member.link).collect();
        let mut asking = Asking::at_once(links, |link| link.prepare(&prepare));
        let mut confirmed = 0;
        while let Some((_, answer)) = asking.next_ok().await {
            confirmed += usize::from(excludes(&answer, block));
        }
        if self.members.len() - confirmed >= self.policy.text.threshold() {
            return Ok(false);
        }
        let height = block.header.height;
        tracing::warn!(
            block.height = height,
            "a block is given up: it needs a lost blob"
        );
        self.store
            .ledger_refuse_block(&self.lease, height, block.header_hash)
            .await?;
        Ok(true)
    }

    /// Drops the queued entries that need a blob, unless that is back. No block may be on its way.
    pub(super) async fn drop_entries_needing(&mut self, sha256: Digest) -> Result<(), RoundExit> {
        let found = self.store.blob_find(sha256).await;
        if !found.is_err_and(|error| error.is_nowhere()) {
            return Ok(());
        }
        for num in self.store.ledger_needing(sha256).await? {
            let now = self.clock.now();
            let dropping = self.store.ledger_drop_lost(&self.lease, num, sha256, now);
            if let Some(dropped) = dropping.await? {
                tracing::error!(?dropped, %sha256, "an entry is taken back: it needs a lost blob");
                self.read_queue_again();
                self.report(Report::Dropped(dropped)).await?;
            }
        }
        Ok(())
    }
}

/// Whether the storage node has given its promise, and has neither accepted nor committed the block.
fn excludes(answer: &PrepareAnswer, block: &Block) -> bool {
    let (committed, accepted) = (answer.committed.as_ref(), answer.accepted.as_ref());
    answer.is_given
        && committed.is_none_or(|head| head.height < block.header.height)
        && accepted.is_none_or(|accepted| accepted.header != block.signed_header)
}
