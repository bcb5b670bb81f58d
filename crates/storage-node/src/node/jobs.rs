//! A job as its submitter reads it from a storage node: its description, end and results.

use super::log::{Log, damaged};
use crate::db::{Db, DecisionPlace};
use crate::error::Result;
use crate::wire::Refusal;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, UnixMs};
use shared::job::{Job, ReuseMode, SignedJob};
use shared::ledger::entry::done::Done;
use shared::ledger::entry::header::Header;
use std::sync::Arc;

/// A job of the committed log.
#[derive(Debug)]
pub(crate) struct StoredJob {
    pub(crate) signed: SignedJob,
    /// `NAME@VERSION`.
    pub(crate) program: String,
    /// `NAME@VERSION` of the selection policy, if that is a program.
    pub(crate) policy_program: Option<String>,
    pub(crate) leaves_sha256: Option<Digest>,
    pub(crate) recorded_at: UnixMs,
    pub(crate) deadline_ms: UnixMs,
    /// The Done entry and the time of its block.
    pub(crate) done: Option<(Done, UnixMs)>,
    pub(crate) accepted: u32,
    pub(crate) failed: u32,
    pub(crate) parent: Option<JobId>,
    /// Subset jobs, which run tasks of this one again, oldest first.
    pub(crate) subsets: Vec<JobId>,
    /// When the job and all its subset jobs had ended. Outputs are kept for some days after that.
    pub(crate) last_end: Option<UnixMs>,
    /// Whether the outputs have expired.
    pub(crate) expired: bool,
}

/// A decided task.
#[derive(Debug)]
pub(crate) struct StoredTask {
    pub(crate) task: u32,
    /// Index of the Cert or Fail, or of the Reuse entry with which the result was taken.
    pub(crate) index: u64,
    /// The Cert or Fail. That of a taken result is about the earlier job.
    pub(crate) entry: Vec<u8>,
    /// The job from which the result was taken.
    pub(crate) earlier_job: Option<Arc<Job>>,
}

/// The jobs of the committed log.
#[derive(Debug)]
pub(crate) struct Jobs {
    pub(super) db: Db,
    pub(super) log: Arc<Log>,
}

impl Jobs {
    /// The job with this id, if it is committed.
    pub(crate) async fn get(&self, id: JobId) -> Result<Option<StoredJob>> {
        let (Some(chain), Some(place)) = (self.log.view().chain, self.db.job_place(id).await?)
        else {
            return Ok(None);
        };
        let (entry, recorded_at) = self.entry_and_time(place.index).await?;
        let signed = SignedJob::decode(chain, &entry).map_err(|_| damaged(place.index))?;
        let mut done = None;
        if let Some(index) = place.done {
            let (entry, ended_at) = self.entry_and_time(index).await?;
            let (_, end) = Done::decode(&entry).map_err(|_| damaged(index))?;
            done = Some((end, ended_at));
        }
        let job = signed.job();
        let program = self.db.program_of(job.module_sha256, job.manifest_sha256);
        let policy_program = match job.policy.program() {
            Some(policy) => {
                let (module, manifest) = (policy.module_sha256, policy.manifest_sha256);
                self.db.program_of(module, manifest).await?
            }
            None => None,
        };
        let subsets = self.db.subset_places(id).await?;
        let lost = match job.reuse {
            ReuseMode::Full => self.db.lost_results(&place).await?,
            ReuseMode::Never | ReuseMode::Fresh => 0,
        };
        // `None` while the job or one of its subset jobs is running.
        let ends = subsets.iter().map(|subset| subset.done_at_ms);
        let last_end = ends.fold(place.done_at_ms, |last, end| Some(last?.max(end?)));
        Ok(Some(StoredJob {
            program: program.await?.unwrap_or_default(),
            policy_program,
            leaves_sha256: self.db.leaf_list(job.input_root).await?,
            signed,
            recorded_at,
            deadline_ms: place.deadline_ms,
            done,
            accepted: place.accepted.saturating_sub(lost),
            failed: place.failed,
            parent: place.parent,
            last_end,
            expired: place.expired,
            subsets: subsets.into_iter().map(|subset| subset.id).collect(),
        }))
    }

    /// The first `limit` decided tasks of a job from `first` on, and whether there may be more. A
    /// task whose certificate is void counts as open and is left out.
    pub(crate) async fn tasks(
        &self,
        job: JobId,
        first: u32,
        limit: u32,
    ) -> Result<(Vec<StoredTask>, bool)> {
        let (Some(chain), Some(place)) = (self.log.view().chain, self.db.job_place(job).await?)
        else {
            return Ok((Vec::new(), false));
        };
        let decisions = self.db.decision_places(&place, first, u32::MAX, limit);
        let mut decisions = decisions.await?;
        let has_more = u32::try_from(decisions.len()) == Ok(limit);
        decisions.retain(|decision| !decision.void);
        let indexes = decisions.iter().map(DecisionPlace::entry_index).collect();
        let entries = self.log.entries_at(indexes).await?;
        let mut tasks = Vec::with_capacity(decisions.len());
        for decision in decisions {
            let index = decision.entry_index();
            // Tasks with equal inputs can have taken the same Cert.
            let entry = entries.get(&index).cloned();
            let earlier_job = match decision.taken {
                Some(taken) => Some(self.db.job(chain, taken.job, taken.job_index).await?),
                None => None,
            };
            tasks.push(StoredTask {
                task: decision.task,
                index: decision.index,
                entry: entry.ok_or_else(|| damaged(index))?,
                earlier_job,
            });
        }
        Ok((tasks, has_more))
    }

    /// Time of the block that holds this entry.
    pub(crate) async fn time_of(&self, index: u64) -> Result<UnixMs> {
        let chain = self.log.view().chain.ok_or(Refusal::NoLedger)?;
        let block = self.log.block_with(index).await?;
        let header = Header::decode_signed(chain, &block.header).map_err(|_| damaged(index))?;
        Ok(header.time_ms)
    }

    /// An entry, and the time of its block.
    async fn entry_and_time(&self, index: u64) -> Result<(Vec<u8>, UnixMs)> {
        let entries = self.log.entries(index, 1).await?;
        let entry = entries.and_then(|entries| entries.into_iter().next());
        Ok((
            entry.ok_or_else(|| damaged(index))?,
            self.time_of(index).await?,
        ))
    }
}
