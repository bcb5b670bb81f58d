//! Writes the entries of standing jobs into the store, and fetches their files.

use super::BlockContext;
use crate::sealer::rebuilding::{RebuildError, Rebuilding};
use crate::store::{NewStandingJob, PublishedRun, StandingJobStage, StoreError, WhichSource};
use shared::api::jobs::Priority;
use shared::api::standing_jobs::StandingJobEnd;
use shared::ids::Digest;
use shared::ledger::entry::done::{Done, DoneReason};
use shared::standing_job::{PublishedOutputs, SignedStandingJob};

impl Rebuilding {
    pub(super) async fn write_standing(
        &self,
        signed: &SignedStandingJob,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let id = signed.id();
        let standing = signed.standing_job();
        let first = match standing.first_version() {
            Some(first) => self.store.source_find(WhichSource::Id(first)).await?,
            None => None,
        };
        let first = first.ok_or_else(|| {
            at.does_not_fit(format!(
                "it has not the source that standing job {id} reads"
            ))
        })?;
        let publishes = standing.publishes.as_ref();
        let new = NewStandingJob {
            id,
            submitter_key: standing.submitter_key(),
            signed: bytes.to_vec(),
            // The ledger has no titles.
            title: String::new(),
            program: self.program_of(&standing.job, at).await?,
            reads: first.source.name,
            publishes: publishes.map(|published| published.name.clone()),
            version: first.source.version.saturating_sub(1),
            created_at_ms: at.time,
            priority: Priority::Normal,
            refuses_wrong_input: false,
        };
        Ok(self.store.standing_add_again(&self.lease, &new).await?)
    }

    /// Ends a standing job, as its submitter or the operator did.
    pub(super) async fn write_standing_done(
        &self,
        done: &Done,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let id = done.standing_id();
        let end = match done.reason {
            DoneReason::Cancelled => StandingJobEnd::Cancelled,
            DoneReason::Complete | DoneReason::Expired | DoneReason::Stopped => {
                StandingJobEnd::Stopped
            }
        };
        let ending = self.store.standing_end(&self.lease, id, end, Some(bytes));
        if ending.await? {
            return Ok(());
        }
        Err(at.does_not_fit(format!("standing job {id} has ended otherwise")))
    }

    /// Records that the outputs of a run were published.
    pub(super) async fn write_publication(
        &self,
        publication: &PublishedOutputs,
    ) -> Result<(), RebuildError> {
        let job = publication.made_by;
        let run = self.store.job_get(job).await?;
        let published = PublishedRun {
            job,
            version: publication.version,
            root: publication.root,
            taken_back: run.map_or(0, |run| run.taken_back),
        };
        let id = publication.standing.id();
        let publishing = self.store.standing_published(&self.lease, id, published);
        Ok(publishing.await?)
    }

    /// Fetches the files of standing jobs that have not ended.
    pub(in crate::sealer::rebuilding) async fn fetch_common_files(
        &self,
    ) -> Result<(), RebuildError> {
        for record in self.store.standing_jobs_open().await? {
            // One that still waits for its files has only named their hashes.
            if record.stage == StandingJobStage::Uploading {
                continue;
            }
            let standing = record.posted;
            let signed = SignedStandingJob::read(&standing.signed);
            let signed = signed.map_err(|_| StoreError::Corrupt("orders.signed"))?;
            if let Some(list) = signed.standing_job().job.file_list_sha256() {
                self.fetch_common_file(&standing, list).await?;
                // If the database has outlived its blob store, only the list's row is there. A list
                // that is lost affects only the runs of this standing job.
                match self.stored(list, u64::MAX).await {
                    Ok(_) => self.store.standing_add(&standing).await?,
                    Err(RebuildError::Store(error)) if error.is_damage() => {
                        tracing::error!(order.id = %standing.id, "no storage node has the file list of this standing job");
                    }
                    Err(error) => return Err(error),
                }
            }

            for sha256 in self.store.standing_missing(standing.id).await? {
                self.fetch_common_file(&standing, sha256).await?;
            }
        }
        Ok(())
    }

    async fn fetch_common_file(
        &self,
        standing: &NewStandingJob,
        sha256: Digest,
    ) -> Result<(), RebuildError> {
        let owner = standing.submitter_key;
        if self.store.blob_is_owned(owner, sha256).await? {
            return Ok(());
        }
        let Some(file) = self.fetch(sha256).await? else {
            tracing::error!(
                order.id = %standing.id,
                "no storage node has a file of this standing job: its runs wait until its submitter uploads it \
                 again"
            );
            return Ok(());
        };
        let now = self.clock.now();
        self.store.blob_own(owner, sha256, file.len, now).await?;
        Ok(())
    }
}
