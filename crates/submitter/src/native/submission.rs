//! Prepares jobs: splits and hashes input files, and reads them again for the upload.

use crate::connection::ApiClient;
use crate::draft::UnsignedOptions;
use crate::input_chunks::{ChunkStream, hash_leaves, read_chunks};
use crate::input_files::InputFiles;
use crate::job_files::read_chunk;
use crate::program_of::JobProgram;
use crate::reader::LoadedJob;
use crate::upload::JobUpload;
use bytes::Bytes;
use platform::entropy::random_bytes;
use shared::api::jobs::{JobSubmitted, JobView};
use shared::api::programs::ProgramView;
use shared::api::standing_jobs::StandingJobPosted;
use shared::guest::files::JobFiles;
use shared::ids::{JobId, JobNonce, SourceId, UnixMs};
use shared::job::Job;
use shared::job::leaf::RangeInput;
use shared::job::split::SplitSpec;
use shared::job::verified_job::VerifiedJob;
use shared::source::Source;
use shared::standing_job::StandingJob;
use std::sync::Arc;
use submitter_core::job_request::{JobRequest, Tasks};
use tokio::sync::mpsc;

pub use crate::upload::SubmitError;

/// A job to submit.
#[derive(Debug, Clone)]
pub struct Submission {
    /// Program, arguments, trust level, limits and seed.
    pub request: JobRequest,
    /// The common file, which every task can read. In a job with files it is among them instead.
    pub common: Option<Bytes>,
    /// Set in a job with files.
    pub files: Option<JobFiles>,
    pub input: SubmissionInput,
    pub options: UnsignedOptions,
}

impl Submission {
    /// The bytes whose hash the job has as `common_sha256`.
    fn signed_common(&self) -> Option<Bytes> {
        let list = self.files.as_ref().map(|files| files.list.encode().into());
        list.or_else(|| self.common.clone())
    }

    /// Posts `standing`, which repeats this job, with its files. `on_uploaded` gets the length of
    /// each of their chunks.
    pub async fn post_standing(
        &self,
        client: &ApiClient,
        standing: &StandingJob,
        on_uploaded: impl Fn(u64),
    ) -> Result<StandingJobPosted, SubmitError> {
        let options = self.options.clone();
        let common = self.signed_common();
        let read = |index| read_for_upload(self.files.clone(), index);
        client
            .post_standing_with_files(standing, options, common.as_deref(), read, on_uploaded)
            .await
    }
}

async fn read_for_upload(files: Option<JobFiles>, index: usize) -> Result<Vec<u8>, SubmitError> {
    let reading = tokio::task::spawn_blocking(move || read_chunk(&files?, index).ok());
    let chunk = reading.await.expect("reading a chunk does not panic");
    chunk.ok_or(SubmitError::FilesChanged)
}

#[derive(Debug, Clone)]
pub enum SubmissionInput {
    /// Files and their split.
    Files(Arc<InputFiles>),
    /// A range of numbers.
    Range(RangeInput),
    /// A version of a source. The coordinator has its chunks.
    Source { id: SourceId, source: Box<Source> },
}

impl SubmissionInput {
    /// `None` for a range, and for a split of a later release.
    pub fn split(&self) -> Option<SplitSpec> {
        match self {
            Self::Files(files) => Some(files.split().clone()),
            Self::Range(_) => None,
            Self::Source { source, .. } => source.split.parse().ok(),
        }
    }
}

/// Gets the progress of a submission.
pub trait Progress: Send + Sync {
    /// This many more bytes of the input were read and hashed.
    fn hashed(&self, bytes: u64);
    /// At most this many bytes must be uploaded.
    fn to_upload(&self, bytes: u64);
    /// This many more bytes of the input are uploaded, or need no upload.
    fn uploaded(&self, bytes: u64);
}

/// A signed job and the data to upload for it.
#[derive(Debug)]
pub struct PreparedJob {
    upload: JobUpload,
    files: Option<JobFiles>,
    input: SubmissionInput,
}

impl PreparedJob {
    /// Reads and hashes the input and signs the job.
    pub async fn sign(
        client: &ApiClient,
        submission: Submission,
        progress: Arc<dyn Progress>,
    ) -> Result<Self, SubmitError> {
        let key = client.submitter_key().ok_or(SubmitError::NoKey)?;
        let common = submission.signed_common();
        let Submission {
            request,
            files,
            input,
            options,
            ..
        } = submission;

        let leaves = match &input {
            SubmissionInput::Files(files) => hash_leaves(Arc::clone(files), progress).await?,
            SubmissionInput::Range(_) | SubmissionInput::Source { .. } => Vec::new(),
        };
        let tasks = match &input {
            SubmissionInput::Files(files) => Tasks::Chunks(&leaves, files.split()),
            SubmissionInput::Range(range) => Tasks::Range(*range),
            SubmissionInput::Source { id, source } => Tasks::Source(*id, source),
        };

        let mut nonce = JobNonce(random_bytes());
        if let SubmissionInput::Files(files) = &input
            && let Some(sweep) = files.sweep()
        {
            nonce = sweep.nonce(nonce);
        }
        let job = request.job(nonce, key, tasks);

        Ok(Self {
            upload: JobUpload::sign(client, job, leaves, options, common).await?,
            files,
            input,
        })
    }

    /// Signs the same job with another nonce and deadline.
    pub async fn with_nonce(
        &self,
        client: &ApiClient,
        nonce: JobNonce,
        deadline_ms: UnixMs,
    ) -> Result<Self, SubmitError> {
        Ok(Self {
            upload: self.upload.with_nonce(client, nonce, deadline_ms).await?,
            files: self.files.clone(),
            input: self.input.clone(),
        })
    }

    pub const fn id(&self) -> JobId {
        self.upload.id()
    }

    /// The signed job.
    pub const fn job(&self) -> &Job {
        self.upload.job()
    }

    pub const fn input(&self) -> &SubmissionInput {
        &self.input
    }

    pub const fn files(&self) -> Option<&JobFiles> {
        self.files.as_ref()
    }

    /// Size of all chunks together, 0 for a range.
    pub fn input_bytes(&self) -> u64 {
        match &self.input {
            SubmissionInput::Files(_) | SubmissionInput::Range(_) => self.upload.input_bytes(),
            SubmissionInput::Source { source, .. } => source.bytes,
        }
    }

    /// Notes about the input, one per line: what was changed, left out or looks doubtful.
    pub fn notes(&self) -> Vec<String> {
        match &self.input {
            SubmissionInput::Files(files) => files.notes(),
            SubmissionInput::Range(_) | SubmissionInput::Source { .. } => Vec::new(),
        }
    }

    pub const fn task_count(&self) -> u32 {
        self.job().task_count
    }

    /// Records the job on the coordinator, with its input and files if they are small. Repeating it
    /// changes nothing.
    pub async fn submit(&self, client: &ApiClient) -> Result<JobSubmitted, SubmitError> {
        let read_input = || Ok(self.read_input());
        let read_file = |index| read_for_upload(self.files.clone(), index);
        let submitting = self.upload.submit_enclosing(client, read_input, read_file);
        submitting.await
    }

    /// The job as its reader needs it, without a request. `None` unless `view` describes this job
    /// and names this `program`, and for a job over a source, whose list only the server has.
    pub fn load(
        &self,
        client: &ApiClient,
        view: &JobView,
        program: &ProgramView,
    ) -> Option<LoadedJob> {
        let name = format!("{}@{}", program.name, program.version);
        let is_source = self.job().input.source().is_some();
        if view.job_id != self.id() || view.program != name || is_source {
            return None;
        }
        let request = self.upload.request();
        let job = VerifiedJob::new(client.chain(), self.id(), &request.job, &request.leaves);

        let mut program = JobProgram::without_files(program.clone());
        if !self.job().files {
            program.common = self.upload.common().cloned();
        }
        Some(LoadedJob::new(Arc::new(job.ok()?), program))
    }

    fn read_input(&self) -> ChunkStream {
        match &self.input {
            SubmissionInput::Files(files) => read_chunks(files),
            // There is nothing to upload.
            SubmissionInput::Range(_) | SubmissionInput::Source { .. } => {
                ChunkStream::new(mpsc::channel(1).1)
            }
        }
    }

    /// Uploads what the coordinator is missing. Fails if the input has changed since it was hashed.
    pub async fn upload(
        &self,
        client: &ApiClient,
        submitted: JobSubmitted,
        progress: Arc<dyn Progress>,
    ) -> Result<(), SubmitError> {
        let on_uploaded = |bytes| progress.uploaded(bytes);
        if let Some(files) = &self.files {
            progress.to_upload(files.list.bytes());
        }
        let read = |index| read_for_upload(self.files.clone(), index);
        let uploading = self
            .upload
            .upload_files(client, submitted, read, on_uploaded);
        let submitted = uploading.await?;

        let read = || {
            progress.to_upload(self.input_bytes());
            Ok(self.read_input())
        };
        self.upload
            .upload(client, submitted, read, on_uploaded)
            .await
    }
}
