//! Deletes what a storage node need not keep: inputs after their job's end, outputs and jobs'
//! files some days later, chunks of sources whose versions are no longer kept, and blobs that no
//! entry names. Entries, modules, manifests and leaf lists are never deleted.

use super::StorageNode;
use super::append::LeafListMap;
use crate::check::blobs_of;
use crate::db::ExpiringJob;
use crate::error::Result;
use server::blob_store::INLINE_BYTES;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, DAY_MS, Digest, JobId, UnixMs};
use shared::job::{Input, Job};
use shared::ledger::entry::{Entry, kind_of};
use shared::vote::cert::Cert;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// How long a blob that no entry names is kept after it came or was last asked for, ms. The leader
/// copies blobs, or finds them here, before it cuts the block that names them.
const UNUSED_MS: u64 = DAY_MS;
/// Tasks whose outputs expire in one transaction.
const TASKS: u32 = 512;
/// Blobs that are deleted in one transaction.
pub(super) const BLOBS: usize = 256;

/// What one cleaning has deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CleanReport {
    /// Tasks whose outputs have expired.
    pub expired_tasks: u64,
    /// Deleted blobs.
    pub blobs: u64,
}

/// One pass that deletes what a node need not keep.
pub(super) struct Cleanup<'a> {
    pub(super) node: &'a StorageNode,
}

impl Cleanup<'_> {
    pub(super) async fn run(&self, keep_days: u32) -> Result<CleanReport> {
        let mut cleaned = CleanReport::default();
        let view = self.node.view();
        let Some(chain) = view.chain.filter(|_| !view.wiped) else {
            return Ok(cleaned);
        };
        cleaned.expired_tasks = self.expire(chain, keep_days).await?;
        let now = self.node.time.now();
        let mut tx = self.node.db.tx("forget_aggregations").await?;
        tx.forget_aggregations(now).await?;
        tx.commit().await?;
        let before = UnixMs(now.0.saturating_sub(UNUSED_MS));
        let unused = self.node.db.unused_blobs(before).await?;
        if unused.is_empty() {
            return Ok(cleaned);
        }
        let mut live = self.in_use(chain).await?;
        live.extend(self.node.db.common_files(now).await?);
        for list in self.node.db.file_lists(now).await? {
            live.extend(self.node.db.file_chunks(list).await?.unwrap_or_default());
        }
        let unused: Vec<Digest> = unused
            .into_iter()
            .filter(|blob| !live.contains(blob))
            .collect();
        for blobs in unused.chunks(BLOBS) {
            cleaned.blobs += self.delete(chain, blobs, before).await?;
        }
        Ok(cleaned)
    }

    async fn expire(&self, chain: ChainId, keep_days: u32) -> Result<u64> {
        let kept_ms = u64::from(keep_days) * DAY_MS;
        let before = UnixMs(self.node.time.now().0.saturating_sub(kept_ms));
        let mut expired = 0;
        while let Some(job) = self.node.db.next_expiring(before).await? {
            let tasks = self.node.db.decided_tasks(&job, TASKS).await?;
            let mut uses: BTreeMap<Digest, u64> = BTreeMap::new();
            for output in self.outputs(&tasks).await? {
                *uses.entry(output).or_default() += 1;
            }
            let is_end = tasks.len() < usize::try_from(TASKS).unwrap_or(usize::MAX);
            let next = tasks.last().and_then(|(task, _)| task.checked_add(1));
            let next = next.filter(|_| !is_end);
            if !self.expire_tasks(chain, before, &job, next, &uses).await? {
                break;
            }
            expired += tasks.len() as u64;
        }
        Ok(expired)
    }

    /// Records that the outputs of a job's tasks before `to` have expired. Returns `false` if a
    /// block that came meanwhile may take them. The next cleaning then goes on.
    async fn expire_tasks(
        &self,
        chain: ChainId,
        before: UnixMs,
        job: &ExpiringJob,
        to: Option<u32>,
        uses: &BTreeMap<Digest, u64>,
    ) -> Result<bool> {
        // The lock keeps new blocks out.
        let locked = self.node.lock().await?;
        let accepted = self.node.accepted_block(chain).await?;
        let takes_results = accepted.is_some_and(|block| {
            let mut entries = block.entries.iter();
            entries.any(|entry| kind_of(entry) == Some("Same"))
        });
        let next = self.node.db.next_expiring(before).await?;
        let is_free = !takes_results && next.as_ref() == Some(job);
        if is_free {
            let mut tx = self.node.db.tx("expire").await?;
            tx.expire(job, to, uses).await?;
            tx.commit().await?;
        }
        locked.done();
        Ok(is_free)
    }

    /// Outputs that the newest entries of these tasks name. Those of replaced Certs are kept: there
    /// are few. A Reuse entry names none: a taken output belongs to the earlier job.
    async fn outputs(&self, tasks: &[(u32, u64)]) -> Result<Vec<Digest>> {
        let indexes = tasks.iter().map(|(_, index)| *index).collect();
        let mut outputs = Vec::new();
        for (block, indexes) in self.node.log.blocks_with(indexes).await? {
            let entries = self.node.db.entries(block.height).await?;
            for index in indexes {
                let place = usize::try_from(index - block.first_index).unwrap_or(usize::MAX);
                let entry = entries.get(place).map_or_default(Vec::as_slice);
                if let Ok((_, cert)) = Cert::decode(entry)
                    && cert.outcome.output_len > 0
                {
                    outputs.push(cert.outcome.output_sha256);
                }
            }
        }
        Ok(outputs)
    }

    /// Inputs and files of jobs that have not ended, and chunks of the versions that are kept.
    pub(super) async fn in_use(&self, chain: ChainId) -> Result<HashSet<Digest>> {
        let mut live = HashSet::new();
        for root in self.node.db.kept_lists().await? {
            self.node.blobs.chunks_of(root, &mut live).await?;
        }
        for (id, index) in self.node.db.live_jobs().await? {
            let job = self.node.db.job(chain, id, index).await?;
            live.insert(job.common_sha256);
            if let Some(list) = job.file_list_sha256() {
                live.extend(self.node.db.file_chunks(list).await?.unwrap_or_default());
            }
            self.inputs_of(&job, &mut live).await?;
            if let Input::Subset { parent } = job.input {
                self.inputs_of_parent(chain, parent, &mut live).await?;
            }
        }
        Ok(live)
    }

    async fn inputs_of_parent(
        &self,
        chain: ChainId,
        parent: JobId,
        live: &mut HashSet<Digest>,
    ) -> Result<()> {
        let found = self.node.db.find_job(Digest(parent.0)).await?;
        let Some((index, _)) = found else {
            return Ok(());
        };
        let job = self.node.db.job(chain, parent, index).await?;
        self.inputs_of(&job, live).await
    }

    async fn inputs_of(&self, job: &Job, live: &mut HashSet<Digest>) -> Result<()> {
        if job.input.is_chunks() {
            self.node.blobs.chunks_of(job.input_root, live).await?;
        }
        Ok(())
    }

    /// Deletes blobs. The lock keeps new blocks out meanwhile, and blobs of the accepted block
    /// stay.
    async fn delete(&self, chain: ChainId, blobs: &[Digest], before: UnixMs) -> Result<u64> {
        let locked = self.node.lock().await?;
        let named = self.named_by_accepted(chain).await?;
        let blobs = blobs.iter().filter(|blob| !named.contains(blob));
        let blobs: Vec<Digest> = blobs.copied().collect();
        let stored = self.node.db.blobs(&blobs.iter().copied().collect()).await?;
        let large = stored
            .iter()
            .filter(|(_, info)| info.len > INLINE_BYTES as u64);
        let objects: Vec<Digest> = large.map(|(sha256, _)| *sha256).collect();
        let mut tx = self.node.db.tx("delete_unused").await?;
        let deleted = tx.delete_unused(&blobs, before).await?;
        tx.commit().await?;
        locked.done();
        self.node.db.objects()?.release_if_owner(&objects).await?;
        Ok(deleted)
    }

    pub(super) async fn named_by_accepted(&self, chain: ChainId) -> Result<BTreeSet<Digest>> {
        let Some(block) = self.node.accepted_block(chain).await? else {
            return Ok(BTreeSet::new());
        };
        let lists = block.leaf_lists.iter();
        let lists: LeafListMap = lists.map(|list| (list.input_root, list.sha256)).collect();
        let entries = block.entries.iter();
        let decoded = entries.filter_map(|entry| Entry::decode(chain, entry).ok());
        Ok(decoded.flat_map(|entry| blobs_of(&entry, &lists)).collect())
    }
}
