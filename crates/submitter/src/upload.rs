//! Submits signed jobs and uploads the inputs that the coordinator is missing.

mod batches;
mod enclosed;

use crate::client::Client;
use crate::draft::UnsignedOptions;
use crate::error::ClientError;
use crate::transport::Transport;
use batches::Batches;
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _, TryStreamExt as _, stream};
use shared::api::jobs::{CorrectedTasks, JobSubmitted, SubmitJob};
use shared::crypto::codec::{Canonical as _, DecodeError};
use shared::guest::files::{FileList, FilesError};
use shared::ids::{Digest, JobId, JobNonce, SubmitterKey, UnixMs};
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::job::verified_job::VerifyError;
use shared::job::{Job, SignedError, SignedJob};
use std::collections::BTreeSet;
use std::future::ready;
use submitter_core::page_error::{ErrorCode, PageError};
use submitter_core::upload_list::Missing;

/// Parallel uploads.
pub(crate) const UPLOADS_AT_ONCE: usize = 6;
/// Upload rounds before giving up, if the coordinator keeps reporting missing data.
pub(crate) const MAX_ROUNDS: usize = 10;

#[derive(Debug, thiserror::Error)]
pub enum SubmitError {
    #[cfg(not(target_family = "wasm"))]
    #[error(transparent)]
    Input(#[from] crate::input_files::InputError),
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error("this job is not allowed: {0}")]
    Job(#[from] DecodeError),
    /// The job is not a valid subset of its parent.
    #[error(transparent)]
    Again(#[from] VerifyError),
    /// The coordinator no longer has the inputs of an earlier job's tasks.
    #[error(
        "job {id} waits for {missing} inputs that the coordinator does not have: cancel it, and post the input as a new job"
    )]
    InputsGone { id: JobId, missing: u64 },
    /// A source of this name belongs to another key.
    #[error("the name {name} belongs to key {owner}; publish under another one")]
    NameTaken { name: String, owner: SubmitterKey },
    /// The version of a source breaks a rule.
    #[error("this data cannot be published: {0}")]
    Source(DecodeError),
    /// The storage nodes do not take the version of a source.
    #[error("the storage nodes refuse this version; the log of the coordinator says why")]
    VersionRefused,
    /// The version of a source is uploaded, but not on the ledger.
    #[error(
        "the storage nodes have not confirmed this version yet; the log of the coordinator says why"
    )]
    VersionWaits,
    /// A storage node of an older release does not know standing jobs.
    #[error(
        "this coordinator has no standing jobs yet, because one of its storage nodes is of an older release"
    )]
    NoStandingJobs,
    /// The coordinator no longer has the common file of an earlier standing job.
    #[error("the coordinator no longer has the common file of this standing job: give it again")]
    CommonGone,
    /// The coordinator no longer has the files of an earlier standing job.
    #[error("the coordinator no longer has the files of this standing job: post it as a new one")]
    FilesGone,
    /// The source that a standing job would read has no data.
    #[error("{0} was taken down: the standing job has no data to run on")]
    TakenDown(String),
    #[error("jobs and data are signed with a submitter key, and there is none")]
    NoKey,
    /// The input has changed since it was hashed. Holds the number of the first changed task.
    #[error("the input changed while it was read: task {0} has other bytes now; submit it again")]
    InputChanged(u32),
    /// The files of the job have changed since they were hashed.
    #[error("the files of the job changed while they were read; submit it again")]
    FilesChanged,
    /// The file list breaks a rule.
    #[error("these files are not allowed: {0}")]
    FileList(#[from] FilesError),
    /// The coordinator still reports missing blobs after they were uploaded.
    #[error("the coordinator still misses {0} uploaded blobs; look at its log")]
    StillMissing(u64),
}

/// What the page says about an error. It has its own text for each code.
impl From<SubmitError> for PageError {
    fn from(error: SubmitError) -> Self {
        let code = match error {
            SubmitError::Client(error) => return error.into(),
            #[cfg(not(target_family = "wasm"))]
            SubmitError::Input(_) => ErrorCode::Refused,
            SubmitError::InputsGone { .. }
            | SubmitError::NameTaken { .. }
            | SubmitError::Source(_)
            | SubmitError::VersionRefused
            | SubmitError::VersionWaits
            | SubmitError::NoStandingJobs
            | SubmitError::CommonGone
            | SubmitError::FilesGone
            | SubmitError::StillMissing(_) => ErrorCode::Refused,
            SubmitError::Job(_) | SubmitError::Again(_) | SubmitError::FileList(_) => {
                ErrorCode::Job
            }
            SubmitError::TakenDown(_) => ErrorCode::NoInput,
            SubmitError::NoKey => ErrorCode::NoKey,
            SubmitError::InputChanged(_) | SubmitError::FilesChanged => ErrorCode::InputChanged,
        };
        Self::new(code, error.to_string())
    }
}

/// The input of one task, with its hash.
#[derive(Debug, Clone)]
pub struct Chunk {
    sha256: Digest,
    bytes: Bytes,
}

impl Chunk {
    pub fn new(bytes: Vec<u8>) -> Self {
        let sha256 = Digest::of(&bytes);
        let bytes = bytes.into();
        Self { sha256, bytes }
    }

    pub fn leaf(&self) -> Leaf {
        Leaf::Chunk {
            sha256: self.sha256,
            len: self.bytes.len() as u64,
        }
    }
}

/// A signed job and the data to upload for it, without its chunks.
#[derive(Debug, Clone)]
pub struct JobUpload {
    signed: SignedJob,
    id: JobId,
    /// The chunks of the input. Empty for other inputs.
    chunks: Vec<Leaf>,
    request: SubmitJob,
    common: Option<Bytes>,
}

impl JobUpload {
    /// Signs a job with the client's key. `common` is its common file, or its file list.
    pub async fn sign<T: Transport>(
        client: &Client<T>,
        job: Job,
        chunks: Vec<Leaf>,
        options: UnsignedOptions,
        common: Option<Bytes>,
    ) -> Result<Self, SubmitError> {
        let signed = sign_job(client, job).await?;
        let request = options.request(&signed, &chunks);
        let id = signed.id();
        Ok(Self {
            signed,
            id,
            chunks,
            request,
            common,
        })
    }

    /// Signs the same job with another nonce and deadline.
    pub async fn with_nonce<T: Transport>(
        &self,
        client: &Client<T>,
        nonce: JobNonce,
        deadline_ms: UnixMs,
    ) -> Result<Self, SubmitError> {
        let (mut job, mut request) = (self.job().clone(), self.request.clone());
        job.nonce = nonce;
        job.deadline_ms = deadline_ms;
        request.job = sign_job(client, job).await?.encode();
        Self::resume(client, request, self.common.clone())
    }

    /// Names the tasks that the job runs with a corrected program. They are not signed.
    #[must_use]
    pub(crate) fn correcting(mut self, tasks: CorrectedTasks) -> Self {
        self.request.corrects = Some(tasks);
        self
    }

    /// Continues an upload that was interrupted.
    pub fn resume<T: Transport>(
        client: &Client<T>,
        request: SubmitJob,
        common: Option<Bytes>,
    ) -> Result<Self, SubmitError> {
        let signed = decode(client, &request.job)?;
        let id = signed.id();
        Ok(Self {
            signed,
            id,
            chunks: decode_chunk_list(&request.leaves)?,
            request,
            common,
        })
    }

    pub const fn id(&self) -> JobId {
        self.id
    }

    /// The signed job.
    pub const fn job(&self) -> &Job {
        self.signed.job()
    }

    pub const fn request(&self) -> &SubmitJob {
        &self.request
    }

    pub const fn common(&self) -> Option<&Bytes> {
        self.common.as_ref()
    }

    /// Size of all chunks together, 0 for a range.
    pub fn input_bytes(&self) -> u64 {
        self.chunk_lengths().sum()
    }

    fn chunk_lengths(&self) -> impl ExactSizeIterator<Item = u64> {
        self.chunks.iter().map(|leaf| match leaf {
            Leaf::Chunk { len, .. } => *len,
            Leaf::Range { .. } | Leaf::Subset { .. } => 0,
        })
    }

    /// Records the job on the coordinator. Repeating it changes nothing.
    pub async fn submit<T: Transport>(
        &self,
        client: &Client<T>,
    ) -> Result<JobSubmitted, ClientError> {
        self.put_file_list(client).await?;
        submit(client, self.id, &self.request).await
    }

    async fn put_file_list<T: Transport>(&self, client: &Client<T>) -> Result<(), ClientError> {
        if let Some(list) = self.file_list() {
            client
                .put_blob(self.job().common_sha256, list.clone())
                .await?;
        }
        Ok(())
    }

    fn file_list(&self) -> Option<&Bytes> {
        self.common.as_ref().filter(|_| self.job().files)
    }

    /// Uploads the chunks of files that the coordinator is missing, and returns what is missing
    /// then. `read` gets the index of a chunk in the file list. `on_uploaded` gets the length of
    /// each chunk that is uploaded or needs no upload.
    pub async fn upload_files<T: Transport, F>(
        &self,
        client: &Client<T>,
        submitted: JobSubmitted,
        read: impl Fn(usize) -> F,
        on_uploaded: impl Fn(u64),
    ) -> Result<JobSubmitted, SubmitError>
    where
        F: Future<Output = Result<Vec<u8>, SubmitError>>,
    {
        let Some(list) = self.file_list().filter(|_| submitted.missing_total > 0) else {
            return Ok(submitted);
        };
        let list = FileList::decode(list)?;
        upload_files(client, &list, &submitted.missing, read, on_uploaded).await?;
        Ok(submit(client, self.id, &self.request).await?)
    }

    /// Uploads what the coordinator is missing. `read` is called for each round and returns the
    /// chunks of the input in task order. Fails if they are not those that were hashed.
    /// `on_uploaded` gets the length of each chunk that is uploaded or needs no upload.
    pub async fn upload<T: Transport, S>(
        &self,
        client: &Client<T>,
        mut submitted: JobSubmitted,
        mut read: impl FnMut() -> Result<S, SubmitError>,
        on_uploaded: impl Fn(u64),
    ) -> Result<(), SubmitError>
    where
        S: Stream<Item = Result<Chunk, SubmitError>>,
    {
        for _ in 0..MAX_ROUNDS {
            if submitted.missing_total == 0 {
                return Ok(());
            }
            let before = submitted.missing_total;
            let mut missing = Missing::of(&submitted);
            if let Some(common) = &self.common {
                let sha256 = self.job().common_sha256;
                if missing.take(sha256) {
                    client.put_blob(sha256, common.clone()).await?;
                }
            }
            if !self.chunks.is_empty() {
                upload_chunks(client, &self.chunks, read()?, missing, &on_uploaded).await?;
            }
            submitted = submit(client, self.id, &self.request).await?;
            if submitted.missing_total >= before {
                break;
            }
        }
        match submitted.missing_total {
            0 => Ok(()),
            missing => Err(SubmitError::StillMissing(missing)),
        }
    }
}

/// Uploads those of `chunks` that the coordinator is missing. Fails if they are not those that were
/// `hashed`. `on_uploaded` gets the length of each chunk that is uploaded or needs no upload.
pub(crate) async fn upload_chunks<T: Transport>(
    client: &Client<T>,
    hashed: &[Leaf],
    chunks: impl Stream<Item = Result<Chunk, SubmitError>>,
    mut missing: Missing,
    on_uploaded: &impl Fn(u64),
) -> Result<(), SubmitError> {
    let mut expected = hashed.iter().zip(0_u32..);
    let count = u32::try_from(hashed.len()).unwrap_or(u32::MAX);
    let checked = chunks.map(|chunk| {
        let chunk = chunk?;
        match expected.next() {
            Some((leaf, _)) if *leaf == chunk.leaf() => {
                let is_missing = missing.take(chunk.sha256);
                Ok((chunk, is_missing))
            }
            Some((_, task)) => Err(SubmitError::InputChanged(task)),
            None => Err(SubmitError::InputChanged(count)),
        }
    });
    let mut batches = Batches::default();
    let uploads = checked
        .map(Some)
        .chain(stream::iter([None]))
        .filter_map(|next| {
            ready(match next {
                Some(Ok((chunk, true))) => batches.add(chunk).map(Ok),
                Some(Ok((chunk, false))) => {
                    on_uploaded(chunk.bytes.len() as u64);
                    None
                }
                Some(Err(error)) => Some(Err(error)),
                None => batches.rest().map(Ok),
            })
        })
        .map(|upload| async move {
            on_uploaded(upload?.send(client).await?);
            Ok::<_, SubmitError>(())
        })
        .buffer_unordered(UPLOADS_AT_ONCE);
    uploads.try_collect::<()>().await?;
    match expected.next() {
        Some((_, task)) => Err(SubmitError::InputChanged(task)),
        None => Ok(()),
    }
}

/// Signs a job with the client's key.
pub(crate) async fn sign_job<T: Transport>(
    client: &Client<T>,
    job: Job,
) -> Result<SignedJob, SubmitError> {
    job.check()?;
    let signed = client.sign(job.encode(client.chain())).await?;
    decode(client, &signed.ok_or(SubmitError::NoKey)?)
}

/// Reads a job and verifies its signature, which is this user's own.
fn decode<T: Transport>(client: &Client<T>, job: &[u8]) -> Result<SignedJob, SubmitError> {
    SignedJob::decode(client.chain(), job).map_err(|error| match error {
        SignedError::Decode(error) => error.into(),
        error => VerifyError::from(error).into(),
    })
}

/// Submits a job and checks that the coordinator gives it the same id.
pub(crate) async fn submit<T: Transport>(
    client: &Client<T>,
    id: JobId,
    request: &SubmitJob,
) -> Result<JobSubmitted, ClientError> {
    let submitted = client.submit(request).await?;
    if submitted.job_id == id {
        return Ok(submitted);
    }
    Err(client.not_understood(format!("it calls job {id} {}", submitted.job_id)))
}

/// Reads and uploads the chunks of `list` that are `missing`, each once.
pub(crate) async fn upload_files<T: Transport, F>(
    client: &Client<T>,
    list: &FileList,
    missing: &[Digest],
    read: impl Fn(usize) -> F,
    on_uploaded: impl Fn(u64),
) -> Result<(), SubmitError>
where
    F: Future<Output = Result<Vec<u8>, SubmitError>>,
{
    let mut missing: BTreeSet<Digest> = missing.iter().copied().collect();
    let mut wanted = Vec::new();
    for (index, chunk) in list.chunks().iter().enumerate() {
        let (sha256, len) = (Digest(chunk.sha256), u64::from(chunk.len));
        if missing.remove(&sha256) {
            wanted.push((index, sha256, len));
        } else {
            on_uploaded(len);
        }
    }
    let (read, on_uploaded) = (&read, &on_uploaded);
    let uploads = stream::iter(wanted).map(|(index, sha256, len)| async move {
        let bytes = read(index).await?;
        if Digest::of(&bytes) != sha256 {
            return Err(SubmitError::FilesChanged);
        }
        client.put_blob(sha256, bytes.into()).await?;
        on_uploaded(len);
        Ok(())
    });
    uploads
        .buffer_unordered(UPLOADS_AT_ONCE)
        .try_collect()
        .await
}
