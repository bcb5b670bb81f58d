//! Checks of reused results that need more than the ledger's entries (LEDGER.md section 5, step 6).
//! Taken outputs must still be here. What is published for a standing job must be the outputs of
//! its run.

use super::append::Approval;
use super::blobs::{Blobs, InlineBlobs};
use super::log::{Log, damaged};
use crate::check::{Broken, Checked};
use crate::db::{Db, DecisionPlace};
use crate::error::{Result, StorageError};
use crate::taken::TakenCerts;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::leaf::Leaf;
use shared::ledger::entry::Entry;
use shared::ledger::entry::reuse::{Reuse, ReuseRange};
use shared::ledger::rules::Block;
use shared::source::{SignedSource, empty_chunk};
use shared::vote::cert::Cert;
use shared::vote::outcome::{Outcome, Status};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Tasks whose outputs are compared at once.
const PAGE: u32 = 4096;

/// Compares reused results with what the node stores.
#[derive(Debug)]
pub(crate) struct ReuseCheck {
    pub(super) db: Db,
    pub(super) log: Arc<Log>,
    pub(super) blobs: Arc<Blobs>,
}

impl ReuseCheck {
    /// Returns the first entry of a checked block that breaks one of these rules. Taken outputs may
    /// have expired if a quorum has committed the block.
    pub(super) async fn check(
        &self,
        checked: &Checked,
        inline: &InlineBlobs<'_>,
        approval: Approval,
    ) -> Result<Option<Broken>> {
        for (at, entry) in checked.block.entries.iter().enumerate() {
            let rule = match entry {
                Entry::Reuse(reuse) if approval == Approval::Needed => {
                    self.check_kept(reuse).await?
                }
                Entry::Source(source) => self.check_outputs(checked, at, source, inline).await?,
                _ => None,
            };
            if let Some(rule) = rule {
                return Ok(Some(Broken::new(at, rule)));
            }
        }
        Ok(None)
    }

    async fn check_kept(&self, reuse: &Reuse) -> Result<Option<String>> {
        let job = reuse.of_job;
        let words = || format!("rule same_kept: the outputs of job {job} have expired");
        Ok(self.db.has_expired(job).await?.then(words))
    }

    /// Compares the chunks of a version that is published for a standing job with the outputs of
    /// its run that are not empty. Each task must have a result that is not void. `at` is the
    /// version's position in the block.
    async fn check_outputs(
        &self,
        checked: &Checked,
        at: usize,
        source: &SignedSource,
        inline: &InlineBlobs<'_>,
    ) -> Result<Option<String>> {
        let Some(run) = source.publication().map(|publication| publication.made_by) else {
            return Ok(None);
        };
        let list = checked.leaf_lists.get(&source.root);
        let list = *list.ok_or(StorageError::Corrupt("leaf_lists"))?;
        let mut chunks = self.blobs.chunk_list(list, inline).await?;
        // An empty version says that all outputs are empty.
        if chunks == [empty_chunk()] {
            chunks.clear();
        }
        let mut chunks = chunks.into_iter();
        let job = checked.facts.jobs.get(&run);
        let task_count = job.map_or(0, |fact| fact.job.task_count);
        let new = certs_before(checked, at, run);
        let mut first = 0;
        while first < task_count {
            let end = first.saturating_add(PAGE).min(task_count);
            let mut certs = self.stored_certs(run, first, end).await?;
            certs.extend(new.range(first..end).map(|(task, cert)| (*task, *cert)));
            if let Some(task) = (first..end).find(|task| !certs.contains_key(task)) {
                return Ok(Some(format!(
                    "rule publ_outputs: task {task} has no result"
                )));
            }
            let indexes = certs.values().copied().collect();
            let outcomes = self.outcomes(&checked.block, indexes).await?;
            for (task, index) in certs {
                let outcome = outcomes.get(&index).ok_or_else(|| damaged(index))?;
                let output = Leaf::Chunk {
                    sha256: outcome.output_sha256,
                    len: outcome.output_len,
                };
                if outcome.output_len > 0 && chunks.next() != Some(output) {
                    let words = format!("the output of task {task} is not the chunk in its place");
                    return Ok(Some(format!("rule publ_outputs: {words}")));
                }
            }
            first = end;
        }
        let words = || "rule publ_outputs: there are more chunks than outputs".to_owned();
        Ok(chunks.next().map(|_| words()))
    }

    /// Indexes of the committed Certs behind the results of a job's tasks from `first` up to but
    /// not including `end`.
    async fn stored_certs(&self, job: JobId, first: u32, end: u32) -> Result<BTreeMap<u32, u64>> {
        let Some(place) = self.db.job_place(job).await? else {
            return Ok(BTreeMap::new());
        };
        let decisions = self.db.decision_places(&place, first, end, PAGE).await?;
        let results = decisions.iter().filter(|task| task.accepted && !task.void);
        let cert = |result: &DecisionPlace| (result.task, result.entry_index());
        Ok(results.map(cert).collect())
    }

    /// Outcomes of the Certs at these indexes, in the log or in the block that comes next.
    async fn outcomes(&self, next: &Block, indexes: Vec<u64>) -> Result<BTreeMap<u64, Outcome>> {
        let first_index = next.header.first_index;
        let (new, stored): (Vec<u64>, Vec<u64>) =
            indexes.into_iter().partition(|index| *index >= first_index);
        let mut outcomes = BTreeMap::new();
        for (index, entry) in self.log.entries_at(stored).await? {
            let (_, cert) = Cert::decode(&entry).map_err(|_| damaged(index))?;
            outcomes.insert(index, cert.outcome);
        }
        for index in new {
            let place = usize::try_from(index - first_index).unwrap_or(usize::MAX);
            if let Some(Entry::Cert(cert)) = next.entries.get(place) {
                outcomes.insert(index, cert.outcome);
            }
        }
        Ok(outcomes)
    }
}

/// Indexes of the Certs behind the results that tasks of a job get before the block's entry `at`.
fn certs_before(checked: &Checked, at: usize, job: JobId) -> BTreeMap<u32, u64> {
    let block = &checked.block;
    let taken = TakenCerts::new(&checked.facts, block);
    let mut certs = BTreeMap::new();
    for (index, entry) in (block.header.first_index..).zip(block.entries.iter().take(at)) {
        match entry {
            Entry::Cert(cert) if cert.job_id == job && cert.outcome.status == Status::Ok => {
                certs.insert(cert.task, index);
            }
            Entry::Reuse(reuse) if reuse.job_id == job => {
                let pairs = reuse.ranges.iter().flat_map(ReuseRange::pairs);
                certs.extend(pairs.filter_map(|(task, of_task)| {
                    let cert = taken.find((reuse.of_job, of_task), index)?;
                    Some((task, cert))
                }));
            }
            _ => {}
        }
    }
    certs
}
