//! Proof bundle of a job (LEDGER.md section 3). Only the indexes of its entries are in memory,
//! eight bytes each. The text is made piece by piece, so a job may have a million tasks.
//!
//! Taken results in a proof bundle. A Reuse entry covers many tasks, and readers check all of it.
//! So a bundle of some tasks also has the entries that are needed to check the Reuse entry's other
//! tasks.

mod hashes;
mod indexes;
mod text;

use super::blobs::Blobs;
use super::log::Log;
use crate::db::{BlockRow, Db, JobPlace, PolicyPlace};
use crate::error::{Result, StorageError};
use crate::wire::Refusal;
use hashes::Hashes;
use indexes::BundleIndexes;
use server::rate::network;
use server::slots::{Full, Slots};
use shared::ids::{ChainId, Digest, JobId};
use shared::job::leaf::decode_subset_list;
use shared::job::{Job, ReuseMode};
use shared::ledger::bundle::{BundleFormat, BundleParts, Certification, ProofBundle};
use shared::ledger::log::note::Note;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::ops::Range;
use std::sync::Arc;
pub use text::BundleText;

/// Bundles that a node makes at once. Each needs 8 bytes of memory for every entry of its job.
pub(super) const MAX_AT_ONCE: usize = 24;
/// Bundles for one address at once. More than one, as a coordinator forwards requests of many
/// readers.
pub(super) const MAX_OF_ADDRESS: usize = 3;
/// Decisions that are read in one query.
const PAGE: u32 = 4096;

/// Decisions that are read in one query. Usually the first one settles the matter.
const OUTCOME_PAGE: u32 = 64;

/// Which bundle a reader asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BundleRequest {
    /// The job, or one of its subset jobs.
    pub job: JobId,
    /// SHA-256 of the text of the reader's pinned policy. `None` for Policy 0.
    pub policy: Option<Digest>,
    /// First task.
    pub first: u32,
    /// Number of tasks. `None` for all from the first one on.
    pub count: Option<u32>,
    /// The reader's address, which may take a few slots only.
    pub reader: Option<IpAddr>,
}

impl BundleRequest {
    /// The whole bundle of a job for a reader who has pinned Policy 0.
    pub const fn whole(job: JobId) -> Self {
        Self {
            job,
            policy: None,
            first: 0,
            count: None,
            reader: None,
        }
    }

    fn tasks(&self, task_count: u32) -> Range<u32> {
        let end = self.count.map(|count| self.first.saturating_add(count));
        let end = end.unwrap_or(task_count).min(task_count);
        self.first.min(end)..end
    }
}

/// The newest certified block with its checkpoint.
struct Head {
    row: BlockRow,
    checkpoint: Note,
}

/// Makes proof bundles, a limited number at once.
#[derive(Debug)]
pub(crate) struct Bundles {
    pub(super) db: Db,
    pub(super) log: Arc<Log>,
    pub(super) blobs: Arc<Blobs>,
    pub(super) slots: Arc<Slots<IpAddr>>,
}

impl Bundles {
    /// The bundle of a job under the newest certified checkpoint. `None` when the job is not under
    /// it. [`StorageError::Later`] when too many bundles are being made or a policy's certificate
    /// is missing.
    pub(crate) async fn make(&self, request: &BundleRequest) -> Result<Option<BundleText>> {
        let slot = self.slots.take(request.reader.map(network));
        let slot = slot.map_err(|full| match full {
            Full::Total => StorageError::Later("too many bundles are being made here"),
            Full::Holder => StorageError::Later("your address is reading three bundles already"),
        })?;
        let (Some(chain), Some(head)) = (self.log.view().chain, self.newest_head().await?) else {
            return Ok(None);
        };
        let Some(own) = self.parent_place(request.job).await? else {
            return Ok(None);
        };
        if own.index >= head.row.size {
            return Ok(None);
        }
        let job = self.db.job(chain, own.id, own.index).await?;
        let all = 0..job.task_count;
        let empty = BundleIndexes::new(head.row.size, request.tasks(job.task_count));
        let (mut gathered, mut leaves) = self.gather_all(chain, &own, &job, empty).await?;
        if *gathered.tasks() != all && self.has_all_outcomes(&own, &all, &mut gathered).await? {
            let empty = BundleIndexes::new(head.row.size, all.clone());
            (gathered, leaves) = self.gather_all(chain, &own, &job, empty).await?;
        }
        let is_whole = *gathered.tasks() == all;
        let policies = self.db.policy_places(head.row.height).await?;
        let after = find_pinned(&policies, request.policy)?;
        let changes: Vec<&PolicyPlace> = policies.range(after + 1..).map(|(_, one)| one).collect();
        gathered.add_policies(&policies, after);
        let mut hashes = Hashes::default();
        let mut certified = Vec::with_capacity(changes.len());
        for change in changes {
            certified.push(self.certified_policy(change, &mut hashes).await?);
        }
        let header = head.row.size.saturating_sub(1);
        let parts = BundleParts {
            format: BundleFormat::of_job(&job),
            job_id: own.id,
            partial: !is_whole || !gathered.is_complete(),
            changes: certified,
            head: Certification {
                record: hashes.record(&self.log, header, head.row.size).await?,
                checkpoint: head.checkpoint,
            },
            leaves,
            records: Vec::new(),
        };
        let opening = ProofBundle::new(parts).map_err(|error| StorageError::Damaged {
            what: format!("what a bundle begins with ({error})"),
        })?;
        let indexes = gathered.into_indexes();
        Ok(Some(BundleText::new(
            self.log.clone(),
            head.row.size,
            opening.to_string(),
            indexes,
            hashes,
            slot,
        )))
    }

    async fn newest_head(&self) -> Result<Option<Head>> {
        let Some(row) = self.db.certified().await? else {
            return Ok(None);
        };
        let note = row.certificate.as_deref().map(read_note).transpose()?;
        Ok(note.map(|checkpoint| Head { row, checkpoint }))
    }

    /// The job, or the parent of a subset job.
    async fn parent_place(&self, id: JobId) -> Result<Option<JobPlace>> {
        let asked = self.db.job_place(id).await?;
        match asked.and_then(|job| job.parent) {
            Some(parent) => self.db.job_place(parent).await,
            None => Ok(asked),
        }
    }

    /// Collects the indexes of everything about the tasks of `gathered`, which is empty. Also
    /// returns the leaf lists of the subset jobs.
    async fn gather_all(
        &self,
        chain: ChainId,
        own: &JobPlace,
        job: &Job,
        mut gathered: BundleIndexes,
    ) -> Result<(BundleIndexes, BTreeMap<JobId, Vec<u8>>)> {
        let tasks = gathered.tasks().clone();
        self.gather(own, tasks, Some, &mut gathered).await?;
        if job.reuse == ReuseMode::Full {
            self.gather_taken(own, &mut gathered).await?;
        }
        let leaves = self.gather_subsets(chain, own, &mut gathered).await?;
        Ok((gathered, leaves))
    }

    /// Collects the indexes of a job's entries. `of_parent` maps its tasks to those of the bundle's
    /// job.
    async fn gather(
        &self,
        job: &JobPlace,
        tasks: Range<u32>,
        of_parent: impl Fn(u32) -> Option<u32>,
        gathered: &mut BundleIndexes,
    ) -> Result<()> {
        gathered.add([Some(job.index), job.done].into_iter().flatten());
        let mut next = tasks.start;
        loop {
            let page = self.db.decision_places(job, next, tasks.end, PAGE).await?;
            let Some(last) = page.last() else { break };
            next = last.task.saturating_add(1);
            for decision in page {
                if let Some(task) = of_parent(decision.task) {
                    gathered.add_decision(task, &decision);
                }
            }
        }
        // Read after the decisions: a certificate that was replaced meanwhile is found only by its
        // Void.
        for void in self.db.void_places(job).await? {
            if let Some(task) = of_parent(void.task) {
                gathered.add_void(task, &void);
            }
        }
        Ok(())
    }

    /// Does the same for subset jobs that have a Cert with status 0, and returns their leaf lists.
    async fn gather_subsets(
        &self,
        chain: ChainId,
        own: &JobPlace,
        gathered: &mut BundleIndexes,
    ) -> Result<BTreeMap<JobId, Vec<u8>>> {
        let mut leaves = BTreeMap::new();
        for subset in self.db.subset_places(own.id).await? {
            if subset.index >= gathered.size() {
                continue;
            }
            let job = self.db.job(chain, subset.id, subset.index).await?;
            let list = self.list_of(&job).await?;
            let tasks = decode_subset_list(&list).map_err(|_| StorageError::Damaged {
                what: format!("the leaf list of job {}", subset.id),
            })?;
            let of_parent = |task: u32| tasks.get(usize::try_from(task).ok()?).copied();
            let mut of_subset = gathered.empty();
            self.gather(&subset, 0..job.task_count, of_parent, &mut of_subset)
                .await?;
            if gathered.take_used(of_subset) {
                leaves.insert(subset.id, list);
            }
        }
        Ok(leaves)
    }

    async fn list_of(&self, job: &Job) -> Result<Vec<u8>> {
        let sha256 = self.db.leaf_list(job.input_root).await?;
        let sha256 = sha256.ok_or(StorageError::Corrupt("leaf_lists"))?;
        let bytes = self.blobs.read(sha256).await?;
        bytes.ok_or(StorageError::BlobGone(sha256))
    }

    /// A Policy after the pinned one, with the certified checkpoint of its block.
    async fn certified_policy(
        &self,
        policy: &PolicyPlace,
        hashes: &mut Hashes,
    ) -> Result<Certification> {
        let certificate = policy.certificate.as_deref();
        let certificate = certificate.ok_or(StorageError::Later(
            "the certificate of a policy is missing",
        ))?;
        Ok(Certification {
            record: hashes.record(&self.log, policy.index, policy.size).await?,
            checkpoint: read_note(certificate)?,
        })
    }

    /// Adds results that tasks took before they were decided again, and everything about tasks that
    /// were decided more than once, or whose earlier task was. Without these entries, readers would
    /// find the tasks of a Reuse entry decided twice, or that it takes a result which is void.
    async fn gather_taken(&self, own: &JobPlace, gathered: &mut BundleIndexes) -> Result<()> {
        for decision in self.db.revised_decisions(own).await? {
            gathered.add_task(decision.task);
            gathered.add_decision(decision.task, &decision);
        }
        // Read after the decisions, as they may be replaced meanwhile.
        for decision in self.db.replaced_results(own).await? {
            gathered.add_decision(decision.task, &decision);
        }
        for void in self.db.void_places(own).await? {
            gathered.add_void(void.task, &void);
        }
        Ok(())
    }

    /// Whether a bundle of some tasks proves an outcome for `all` of them. This happens if the
    /// others read the same inputs and took the same Certs.
    async fn has_all_outcomes(
        &self,
        own: &JobPlace,
        all: &Range<u32>,
        gathered: &mut BundleIndexes,
    ) -> Result<bool> {
        if !gathered.is_complete() {
            return Ok(false);
        }
        gathered.sort();
        let requested = gathered.tasks().clone();
        for others in [all.start..requested.start, requested.end..all.end] {
            let mut next = others.start;
            while next < others.end {
                let page = self.db.decision_places(own, next, others.end, OUTCOME_PAGE);
                let page = page.await?;
                if page.is_empty() {
                    return Ok(false);
                }
                for decision in page {
                    if decision.task != next || !gathered.has_outcome(&decision) {
                        return Ok(false);
                    }
                    next = next.saturating_add(1);
                }
            }
        }
        Ok(true)
    }
}

fn read_note(text: &str) -> Result<Note> {
    Note::parse(text.as_bytes()).map_err(|_| StorageError::Corrupt("certificate"))
}

/// Index of the newest Policy with this text, or of Policy 0.
fn find_pinned(policies: &BTreeMap<u64, PolicyPlace>, text: Option<Digest>) -> Result<u64> {
    let Some(text) = text else {
        let first = policies.first_key_value();
        return Ok(first.map_or(0, |(index, _)| *index));
    };
    let found = policies.values().rev().find(|one| one.text_sha256 == text);
    let unknown = || {
        let words = format!("no policy in force until now has a text with SHA-256 {text}");
        Refusal::Limit(words)
    };
    Ok(found.ok_or_else(unknown)?.index)
}
