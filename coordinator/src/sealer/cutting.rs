//! Cuts the next block from the queue (LEDGER.md section 4): when it is full, or when one of its
//! entries has waited long enough. A quiet ledger records the end of a job at once. The Job of a
//! running job waits for its results, and results that nobody is reading wait for each other.

use super::backlog::{Backlog, NextBlock};
use super::ban_evidence::BlockEvidence;
use super::block::{Block, new_block};
use super::{Report, RoundExit, Sealer, SealerExit};
use crate::store::{CutEntry, EntryKind, Queued, QueuedFact, StoreError, WaitingFact};
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::job::SignedJob;
use shared::ledger::entry::done::Done;
use shared::ledger::entry::policy::PolicyEntry;
use shared::source::SignedSource;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::LeafList;
use tokio::time::Instant;

/// The Job of a running job waits for this many block timeouts, so that a short job needs only one
/// block.
const RUNNING_TIMEOUTS: u32 = 4;
/// Results that nobody is reading wait for this many block timeouts. Each block costs several
/// kilobytes of disk for ever, so a steady trickle of results must share blocks.
const UNREAD_TIMEOUTS: u32 = 40;
/// Limit of these waits. It is well below the time after which the ledger counts as stalled.
const MAX_LONG_WAIT: Duration = Duration::from_secs(10);
/// A Job whose deadline is this near does not wait, because storage nodes refuse it afterwards.
const NEAR_DEADLINE_MS: u64 = 60_000;

/// How soon an entry should be stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Urgency {
    /// A Cert or Fail of a job that nobody is reading.
    Unread,
    /// The Job of a job that runs already.
    Running,
    Ordinary,
    /// A job cannot start or end before the entry is stored.
    JobWaits,
}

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

            self.read_queue().await?;
            if let Some(sha256) = self.copying.take_lost() {
                self.drop_entries_needing(sha256).await?;
                continue;
            }

            let now = Instant::now();
            let next = self.backlog.next_block(|num| self.copying.is_ready(num));
            let cut_at = self.block_due_at(&next, now);
            if cut_at.is_some_and(|at| at <= now) {
                let nums = next.nums();
                match self.cut_chosen(&nums).await? {
                    Some(block) => return Ok(block),
                    None => continue,
                }
            }

            let stop = self.stop.clone();
            tokio::select! {
                () = stop.cancelled() => return Err(RoundExit::Finished(SealerExit::Stopping)),
                () = pause.cancelled() => {}
                () = self.store.ledger_wait_for_entries() => {}
                () = self.copying.progress() => {}
                Ok(()) = self.approved.changed() => {}
                () = tokio::time::sleep_until(cut_at.unwrap_or(now)), if cut_at.is_some() => {}
                // Late answers about earlier blocks change nothing.
                _ = self.answers.recv() => {}
            }
        }
    }

    /// Adds newly queued entries to the backlog, and begins to copy their inputs.
    async fn read_queue(&mut self) -> Result<(), StoreError> {
        let new = self.store.ledger_waiting(self.backlog.last_num()).await?;
        self.copying.update(&new);
        let since = self.pending_since.take().unwrap_or_else(Instant::now);
        self.backlog.add(new, since);
        Ok(())
    }

    /// Forgets all about the queue, because entries have left it or come back.
    pub(super) fn read_queue_again(&mut self) {
        self.backlog = Backlog::default();
        self.copying.begin_again();
    }

    /// When to cut this block. `None` if it is empty, and before Policy 0, which comes first.
    fn block_due_at(&self, next: &NextBlock<'_>, now: Instant) -> Option<Instant> {
        self.tip.head?;
        if next.is_full {
            return Some(now);
        }
        let times = next.entries.iter().map(|entry| {
            let urgency = self.urgency_of(&entry.waiting.fact);
            self.due_at(urgency, entry.since, now)
        });
        times.min()
    }

    fn urgency_of(&self, fact: &WaitingFact) -> Urgency {
        match fact {
            WaitingFact::Job {
                waits_for_block: false,
                deadline_ms,
                ..
            } if deadline_ms.since(self.clock.now()) > NEAR_DEADLINE_MS => Urgency::Running,
            WaitingFact::Job { .. } | WaitingFact::OfJob(EntryKind::Done, _) => Urgency::JobWaits,
            WaitingFact::OfJob(EntryKind::Cert | EntryKind::Fail, job)
                if !self.store.ledger_has_reader(job.num) =>
            {
                Urgency::Unread
            }
            _ => Urgency::Ordinary,
        }
    }

    /// When an entry that was queued at `since` has waited long enough. If a job waits for it, that
    /// is as early as `block_rate` allows.
    pub(super) fn due_at(&self, urgency: Urgency, since: Instant, now: Instant) -> Instant {
        let timeout = self.config.block_timeout;
        let after = |timeouts: u32| since + (timeout * timeouts).min(MAX_LONG_WAIT).max(timeout);
        match urgency {
            Urgency::Unread => after(UNREAD_TIMEOUTS),
            Urgency::Running => after(RUNNING_TIMEOUTS),
            Urgency::Ordinary => since + timeout,
            Urgency::JobWaits => (since + timeout).min(self.block_rate.next_at(now)),
        }
    }

    /// Cuts the entries with these numbers. Returns `None` if some of them have been taken back.
    async fn cut_chosen(&mut self, nums: &[i64]) -> Result<Option<Arc<Block>>, RoundExit> {
        let queued = self.store.ledger_entries(nums).await?;
        if queued.len() < nums.len() {
            let mut gone = nums.to_vec();
            gone.retain(|num| queued.iter().all(|one| one.num != *num));
            self.backlog.remove(&gone);
            return Ok(None);
        }

        let began = Instant::now();
        let block = self.cut(queued).await?;
        if block.is_some() {
            self.backlog.remove(nums);
            self.block_rate.count(began);
        }
        Ok(block)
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
    /// such as a proposed Policy that was withdrawn.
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

        self.read_queue_again();
        if let Some(dropped) = dropped {
            self.report(Report::Dropped(dropped)).await?;
        }
        Ok(())
    }
}
