//! Fetches data that is not on the ledger itself: the inputs of unfinished jobs, the common files
//! of standing jobs, and the chunks of sources.

use super::{RebuildError, Rebuilding};
use crate::store::{BlobInfo, BlobRole, BlobUse, JobEnd, JobRecord, JobStage, StoreError};
use shared::api::jobs::JobReason;
use shared::ids::Digest;
use shared::job::{SignedJob, read_job};

/// Blobs in one query.
const PAGE: u32 = 1024;

impl Rebuilding {
    /// Fetches the inputs that unfinished jobs lack. Fails if some are missing while not all
    /// storage nodes answer, and otherwise stops their jobs. Fetches the common files of standing
    /// jobs too, and what the storage nodes still have of the inputs of jobs that need a repair.
    pub async fn fetch_inputs(&self) -> Result<(), RebuildError> {
        for job in self.store.jobs_unfinished().await? {
            if job.stage != JobStage::Uploading {
                self.inputs_of(&job).await?;
            }
        }

        self.store.search_votes(&self.lease, None, u32::MAX).await?;
        for id in self.store.repairs_due(self.clock.now()).await? {
            if let Some(job) = self
                .store
                .job_get(id)
                .await?
                .filter(|job| !job.blobs_deleted)
            {
                self.fetch_missing(&job).await?;
            }
        }
        self.fetch_common_files().await
    }

    /// Returns how many of the job's inputs no storage node has.
    async fn fetch_missing(&self, job: &JobRecord) -> Result<u64, RebuildError> {
        let (id, owner) = (job.job.id, job.job.submitter_key);
        let listed = async {
            self.list_files_of(job).await?;
            self.chunks_read_by(job).await
        };
        let mut gone = match listed.await {
            // One of the lists is gone.
            Err(RebuildError::Store(error)) if error.is_damage() => 1,
            listed => listed?,
        };
        let mut after = None;
        loop {
            let page = self.store.job_missing_inputs(id, after, PAGE).await?;
            for sha256 in page.items {
                let Some(BlobInfo { len, .. }) = self.fetch(sha256).await? else {
                    gone += 1;
                    continue;
                };
                let now = self.clock.now();
                for complete in self.store.blob_own(owner, sha256, len, now).await? {
                    self.store.job_begin(&self.lease, complete, now).await?;
                }
            }
            match page.next {
                Some(last) => after = Some(last),
                None => return Ok(gone),
            }
        }
    }

    async fn inputs_of(&self, job: &JobRecord) -> Result<(), RebuildError> {
        let id = job.job.id;
        let gone = self.fetch_missing(job).await?;
        if gone > 0 && self.sources.has_errors() {
            let errors = self.sources.errors();
            return Err(RebuildError::InputsGone { job: id, errors });
        }
        if gone > 0 {
            tracing::error!(
                job.id = %id,
                inputs = gone,
                "a job is stopped: no storage node has these inputs"
            );
            let (reason, now) = (Some(JobReason::Lost.words()), self.clock.now());
            let closing = self
                .store
                .job_close(&self.lease, id, &JobEnd::Stopped, reason, now);
            closing.await?;
        }
        Ok(())
    }

    /// Fetches the file list of a job, and adds its chunks to the job's inputs.
    async fn list_files_of(&self, record: &JobRecord) -> Result<(), RebuildError> {
        let job = read_job(&record.job.signed).map_err(|_| StoreError::Corrupt("jobs.signed"))?;
        let Some(list) = job.file_list_sha256() else {
            return Ok(());
        };
        self.fetch(list).await?;
        // If the database has outlived its blob store, `fetch` has only renewed the list's row.
        self.stored(list, u64::MAX).await?;
        let blobs = self.store.common_blobs(&job).await?;
        Ok(self.store.job_add_common(record, &blobs).await?)
    }

    /// Fetches the chunks of a source that a job reads. Its version may no longer be kept. Returns
    /// how many no storage node has.
    async fn chunks_read_by(&self, record: &JobRecord) -> Result<u64, RebuildError> {
        let (source, list) = (record.job.source, record.job.leaves_sha256);
        let (Some(_), Some(list)) = (source, list) else {
            return Ok(0);
        };
        let signed = SignedJob::decode(self.chain, &record.job.signed);
        let signed = signed.map_err(|_| StoreError::Corrupt("jobs.signed"))?;
        let list = self.stored_list(list).await?;
        let mut gone = 0;
        for BlobUse { sha256, role } in self.uses(signed.job(), Some(&list), source).await? {
            if role == BlobRole::OfSource
                && self.store.blob_info(sha256).await?.is_none()
                && self.fetch(sha256).await?.is_none()
            {
                gone += 1;
            }
        }
        Ok(gone)
    }

    /// Fetches the chunks of all versions of sources that are kept. Fails if some are missing while
    /// not all storage nodes answer, and otherwise records them as lost.
    pub async fn fetch_sources(&self) -> Result<(), RebuildError> {
        let (mut chunks, mut bytes, mut gone) = (0_u64, 0_u64, Vec::new());
        let mut after = None;
        loop {
            let page = self.store.source_chunks_gone(after, PAGE).await?;
            let Some(last) = page.last().copied() else {
                break;
            };
            for sha256 in page {
                match self.fetch(sha256).await? {
                    Some(chunk) => {
                        chunks += 1;
                        bytes += chunk.len;
                    }
                    None => gone.push(sha256),
                }
            }
            tracing::info!(chunks, bytes, "fetching shared data");
            after = Some(last);
        }
        if !gone.is_empty() && self.sources.has_errors() {
            let errors = self.sources.errors();
            let count = gone.len() as u64;
            return Err(RebuildError::ChunksGone { count, errors });
        }
        for sha256 in gone {
            let now = self.clock.now();
            self.store.record_lost_chunk(sha256, now).await?;
        }
        Ok(())
    }

    /// Copies a blob from a storage node to the store. Returns `None` if no storage node has it.
    pub(super) async fn fetch(&self, sha256: Digest) -> Result<Option<BlobInfo>, RebuildError> {
        let Some(bytes) = self.sources.blob(sha256).await else {
            return Ok(None);
        };
        Ok(Some(self.store.blob_put(&bytes, self.clock.now()).await?))
    }
}
