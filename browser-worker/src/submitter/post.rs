//! Submits a prepared draft. An interrupted upload is resumed when the job's page is opened again.

use super::api::Api;
use super::chunks;
use super::draft;
use super::files::{Files, Progress, read_chunks};
use super::listing;
use super::policy;
use super::prepare::{Prepared, PreparedInput};
use page_protocol::submit::{ErrorCode, ListingDraft, PageError};
use shared::api::jobs::JobSubmitted;
use shared::api::public::SetListing;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::{HOUR_MS, JobNonce};
use shared::job::{MAX_LASTS_MS, Policy, latest_deadline};
use submitter::draft::UnsignedOptions;
use submitter::error::ClientError;
use submitter::transport::Transport as _;
use submitter::upload::{JobUpload, SubmitError};
use web_sys::Blob;

/// A signed job and the data to upload for it.
#[derive(Debug)]
pub(super) struct Posting {
    pub(super) upload: JobUpload,
    /// `None` for a range and for shared data.
    pub(super) files: Option<Files>,
    /// Chunks of the files for every task.
    pub(super) file_chunks: Vec<Blob>,
    /// What everybody may see of the job. `None` if the form says nothing about it, and for an
    /// upload that goes on after a reload.
    pub(super) listing: Option<SetListing>,
}

impl Posting {
    /// Publishes the user's own program and selection policy, if any, then signs the job.
    pub(super) async fn sign(api: &Api, prepared: &Prepared) -> Result<Self, PageError> {
        let key = api.submitter_key().ok_or(SubmitError::NoKey)?;
        if !prepared.listing.project.is_empty() {
            // A saved draft may name a project that is gone, or that of an earlier key.
            let name = &prepared.listing.project;
            if api.project(name).await?.project.owner_key != key {
                let detail = format!("the project {name} belongs to another key");
                return Err(PageError::new(ErrorCode::Refused, detail));
            }
        }
        let nonce = JobNonce(api.transport().random_bytes()?);
        let mut job = prepared.job(key, nonce);
        if let Some(source) = prepared.draft.policy_source() {
            let view = Box::pin(policy::resolve(api, source)).await?;
            job.policy = Policy::Program(view.as_policy());
        }
        job.module_sha256 = prepared.program.publish(api, &job).await?;
        if let Some(hours) = prepared.draft.deadline_hours {
            // A whole year would be refused if this clock were slightly ahead.
            let lasts_ms = (hours * HOUR_MS).min(MAX_LASTS_MS - MAX_SKEW_MS);
            job.deadline_ms = api.now().plus(lasts_ms);
        } else if !prepared.listing.project.is_empty() {
            job.deadline_ms = latest_deadline(api.now());
        }
        let (files, leaves) = match &prepared.input {
            PreparedInput::Chunks(cut) => (Some(cut.files.clone()), cut.leaves.to_vec()),
            PreparedInput::Range(_) | PreparedInput::Source(_) => (None, Vec::new()),
        };
        let (common, file_chunks) = match &prepared.files {
            Some(files) => (Some(files.list.encode()), files.chunks.clone()),
            None => (prepared.common.clone(), Vec::new()),
        };
        let common = common.map(Into::into);
        let options = UnsignedOptions {
            title: prepared.title.clone(),
            priority: prepared.draft.priority.unless_normal(),
            input_from: prepared.input_from().await?,
            ..UnsignedOptions::default()
        };
        let upload = JobUpload::sign(api, job, leaves, options, common).await?;
        let listing = if prepared.listing == ListingDraft::default() {
            None
        } else {
            let signing = listing::sign(api, upload.id(), &prepared.title, &prepared.listing);
            Some(signing.await?)
        };
        Ok(Self {
            upload,
            files,
            file_chunks,
            listing,
        })
    }

    /// Records the job, with its input and files if they are small. Returns what the coordinator is
    /// missing.
    pub(super) async fn record(&self, api: &Api) -> Result<JobSubmitted, PageError> {
        let read_input = || read_chunks(self.files.as_ref(), api.status().limits.chunk_bytes);
        let read_file = |chunk| self.read_file(chunk);
        let submitting = self.upload.submit_enclosing(api, read_input, read_file);
        let submitted = submitting.await?;
        if submitted.missing_total > 0 {
            draft::upload::keep(self.upload.id(), self).await;
        }
        Ok(submitted)
    }

    /// Says what everybody may see of the recorded job.
    pub(super) async fn show(&self, api: &Api) -> Result<(), PageError> {
        if let Some(listing) = &self.listing {
            api.set_listing(self.upload.id(), listing).await?;
        }
        Ok(())
    }

    /// Uploads what the coordinator is missing. `on_progress` gets the bytes done and the total.
    pub(super) async fn upload_missing(
        &self,
        api: &Api,
        submitted: JobSubmitted,
        on_progress: impl Fn(u64, u64),
    ) -> Result<(), PageError> {
        let file_bytes: u64 = self.file_chunks.iter().map(chunks::len).sum();
        let progress = Progress::new(file_bytes + self.upload.input_bytes(), on_progress);
        let on_uploaded = |len| progress.add(len);
        let read_file = |chunk| self.read_file(chunk);
        let submitted = self
            .upload
            .upload_files(api, submitted, read_file, on_uploaded)
            .await?;
        let read = || {
            progress.begin();
            progress.add(file_bytes);
            read_chunks(self.files.as_ref(), api.status().limits.chunk_bytes)
        };
        self.upload
            .upload(api, submitted, read, on_uploaded)
            .await?;
        draft::upload::forget(self.upload.id()).await;
        Ok(())
    }

    /// Reads a chunk of the files for every task.
    async fn read_file(&self, chunk: usize) -> Result<Vec<u8>, SubmitError> {
        let blob = self.file_chunks.get(chunk);
        let blob = blob.ok_or(SubmitError::FilesChanged)?;
        let bytes = chunks::whole(blob, chunks::len(blob)).await;
        Ok(bytes.map_err(ClientError::from)?)
    }
}
