//! Cuts the next block from the queue (LEDGER.md section 4): at 500 entries, at 2 MiB, or when the
//! first entry has waited for the block timeout. A quiet ledger records the start and the end of a
//! job at once, and results that nobody is reading wait longer.

use super::ban_evidence::BlockEvidence;
use super::block::{Block, new_block};
use super::{Report, RoundExit, Sealer, SealerExit};
use crate::store::{
    CutEntry, EntryKind, NextBlock, Queued, QueuedFact, Store, StoreError, Urgency,
};
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::job::SignedJob;
use shared::ledger::entry::done::Done;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::rules::MAX_BLOCK_ENTRIES;
use shared::source::SignedSource;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::LeafList;
use tokio::time::Instant;

/// Size of entries and blobs at which a block is cut.
const MAX_BLOCK_BYTES: u64 = 2 << 20;
/// Shortest time between two looks at the queue while a block waits for more entries.
const PAUSE: Duration = Duration::from_millis(15);
/// Results that nobody is reading wait for this many block timeouts. Each block costs several
/// kilobytes of disk for ever, so a steady trickle of results must share blocks.
const UNREAD_TIMEOUTS: u32 = 40;
/// Limit of that wait. It is well below the time after which the ledger counts as stalled.
const MAX_UNREAD_WAIT: Duration = Duration::from_secs(10);

impl Sealer {
    /// Waits for entries and cuts them into a block. The store has the block when this returns.
    pub(super) async fn next_block(&mut self) -> Result<Arc<Block>, RoundExit> {
        let pause = self.pause.clone();
        loop {
            if pause.is_cancelled() {
                return Err(RoundExit::Finished(SealerExit::NodesChanged));
            }
            if let Some(policy) = self.policy_to_cut().await? {
                match self.cut(vec![policy]).await? {
                    Some(block) => return Ok(block),
                    None => continue,
                }
            }
            let ready = self.copying.ready().await?;
            if let Some(sha256) = self.copying.take_lost() {
                self.drop_entries_needing(sha256).await?;
                continue;
            }
            let next = self.next_entries(&ready).await?;
            let now = Instant::now();
            let cut_at = self.cut_at(next, now);
            if let Some(next) = next
                && cut_at.is_some_and(|at| at <= now)
            {
                let queued = self.store.ledger_until(&ready, next.last).await?;
                let Some(block) = self.cut(queued).await? else {
                    continue;
                };
                self.block_rate.count(now);
                // The entries that did not fit are already waiting.
                self.pending_since = next.is_full.then_some(now);
                return Ok(block);
            }
            let stop = self.stop.clone();
            let rest = next.is_some().then_some(PAUSE);
            tokio::select! {
                () = stop.cancelled() => return Err(RoundExit::Finished(SealerExit::Stopping)),
                () = pause.cancelled() => {}
                () = wait_for_entries(&self.store, rest) => {}
                () = self.copying.progress() => {}
                Ok(()) = self.approved.changed() => {}
                () = tokio::time::sleep_until(cut_at.unwrap_or(now)), if cut_at.is_some() => {}
                // Late answers about earlier blocks change nothing.
                _ = self.answers.recv() => {}
            }
        }
    }

    /// Time for cutting the next block: at once if it is full, otherwise some time after its
    /// first entry came. If a job waits for it, it is cut as early as `block_rate` allows.
    pub(super) fn cut_at(&mut self, next: Option<NextBlock>, now: Instant) -> Option<Instant> {
        let Some(next) = next else {
            self.pending_since = None;
            return None;
        };
        let since = *self.pending_since.get_or_insert(now);
        if next.is_full {
            return Some(now);
        }
        let timeout = self.config.block_timeout;
        Some(match next.urgency {
            Urgency::Unread => {
                let longer = (timeout * UNREAD_TIMEOUTS).min(MAX_UNREAD_WAIT);
                since + timeout.max(longer)
            }
            Urgency::Ordinary => since + timeout,
            Urgency::JobWaits => (since + timeout).min(self.block_rate.next_at(now)),
        })
    }

    /// The end of the next block in the queue. `None` before Policy 0, which comes first.
    async fn next_entries(&self, ready: &[Digest]) -> Result<Option<NextBlock>, RoundExit> {
        if self.tip.head.is_none() {
            return Ok(None);
        }
        let max = u32::try_from(MAX_BLOCK_ENTRIES).unwrap_or(u32::MAX);
        Ok(self.store.ledger_next(ready, max, MAX_BLOCK_BYTES).await?)
    }

    /// The queued Policy if it may be cut now: Policy 0, or an approved proposal. It is alone in
    /// its block. One with new keys waits for the entries that the old keys may have signed.
    async fn policy_to_cut(&mut self) -> Result<Option<Queued>, RoundExit> {
        let approved = *self.approved.borrow_and_update();
        let begins = self.tip.head.is_none();
        if !begins && approved.is_none() {
            return Ok(None);
        }
        let queued = self.store.ledger_queued_policy().await?;
        let queued = queued.filter(|policy| begins || approved == Some(Digest::of(&policy.body)));
        let has_new_keys = queued.as_ref().is_some_and(|policy| {
            PolicyEntry::decode(&policy.body).is_ok_and(|(_, next)| !self.policy.has_keys_of(&next))
        });
        if has_new_keys && self.store.ledger_may_need_present_keys().await? {
            return Ok(None);
        }
        Ok(queued)
    }

    /// Makes a block and records it in the store. Returns `None` if an entry is no longer queued,
    /// because a proposed Policy was withdrawn.
    pub(super) async fn cut(
        &mut self,
        mut queued: Vec<Queued>,
    ) -> Result<Option<Arc<Block>>, RoundExit> {
        let chain = self.config.chain;
        let mut cut = Vec::with_capacity(queued.len());
        let mut leaf_lists = Vec::new();
        let mut accused = BlockEvidence::default();
        for (index, one) in (self.tip.size()..).zip(&mut queued) {
            let mut body = None;
            match &one.fact {
                QueuedFact::Done {
                    job,
                    end,
                    accepted,
                    failed,
                } => {
                    // The counts are final only now.
                    let done = Done {
                        job_id: *job,
                        accepted: *accepted,
                        failed: *failed,
                        reason: end.reason(),
                        cancel: end.cancel().to_vec(),
                    };
                    one.body = done.encode(chain);
                    body = Some(one.body.clone());
                }
                QueuedFact::Job {
                    leaves_sha256: Some(sha256),
                    ..
                } => {
                    if let Ok(signed) = SignedJob::decode(chain, &one.body) {
                        leaf_lists.push(LeafList {
                            input_root: signed.job().input_root,
                            sha256: *sha256,
                        });
                    }
                }
                QueuedFact::Source {
                    leaves_sha256: Some(sha256),
                    ..
                } => {
                    if let Ok(source) = SignedSource::decode(chain, &one.body) {
                        leaf_lists.push(LeafList {
                            input_root: source.root,
                            sha256: *sha256,
                        });
                    }
                }
                QueuedFact::Other(EntryKind::Evidence) => accused.note(&one.body, index),
                QueuedFact::Other(EntryKind::Ban) => {
                    if let Some(named) = accused.named(&one.body, chain) {
                        one.body.clone_from(&named);
                        body = Some(named);
                    }
                }
                _ => {}
            }
            cut.push(CutEntry { num: one.num, body });
        }
        let entries: Vec<Vec<u8>> = queued.iter().map(|one| one.body.clone()).collect();
        let leader_key = self.keys.leader.leader_key();
        let made = self.tip.cut(
            &entries,
            self.policy.sha256,
            leader_key,
            self.ballot,
            self.clock.now(),
        );
        let header = made.header;
        let signed = header.sign(chain, &self.keys.leader);
        let tip = made.tip(&self.tip, chain, &signed);
        let block = new_block(&header, chain, &signed, &tip);
        match self.store.ledger_cut(&self.lease, &block, &cut).await {
            Err(StoreError::NotQueued) => return Ok(None),
            cut => cut?,
        }
        let block = Block::new(&header, chain, signed, queued, leaf_lists, tip);
        Ok(Some(Arc::new(block)))
    }

    /// Drops the entry at `place`, which the storage nodes refuse, and takes back its fact.
    pub(super) async fn drop_refused(
        &mut self,
        block: &Block,
        place: u32,
        rule: &str,
    ) -> Result<(), RoundExit> {
        self.store
            .ledger_refuse_block(&self.lease, block.header.height, block.header_hash)
            .await?;
        let Some(num) = block.nums.get(place as usize) else {
            return Ok(());
        };
        let now = self.clock.now();
        let dropped = self.store.ledger_drop(&self.lease, *num, rule, now).await?;
        tracing::error!(
            ?dropped,
            rule,
            "the storage nodes refuse an entry; it is taken back"
        );
        self.copying.begin_again();
        if let Some(dropped) = dropped {
            self.report(Report::Dropped(dropped)).await?;
        }
        Ok(())
    }
}

/// Waits until entries are queued. The `rest` before that collects the entries of many
/// transactions.
async fn wait_for_entries(store: &Store, rest: Option<Duration>) {
    if let Some(rest) = rest {
        tokio::time::sleep(rest).await;
    }
    store.ledger_wait_for_entries().await;
}
