//! Posts a job together with its small inputs and files, so that it needs no further request.

use super::{Chunk, JobUpload, SubmitError, submit};
use crate::client::Client;
use crate::transport::Transport;
use futures_util::{Stream, TryStreamExt as _};
use shared::api::blobs::{Batch, MAX_BATCH_BLOBS, MAX_BATCHED_BYTES};
use shared::api::feed::MAX_FEED_TASKS;
use shared::api::jobs::{JobSubmitted, SubmitJob};
use shared::guest::files::FileList;
use shared::ids::Digest;
use std::pin::pin;

/// Size of the blobs that go with a job, bytes. They are sent even if the coordinator has them, so
/// that must not take much longer than asking.
const MAX_BYTES: u64 = 256 << 10;

/// The blobs that go with a job.
#[derive(Debug, Default)]
struct Enclosure {
    batch: Batch,
    blobs: usize,
    bytes: u64,
}

impl Enclosure {
    /// Whether blobs of these lengths all fit.
    fn has_room(&self, mut lengths: impl ExactSizeIterator<Item = u64>) -> bool {
        let mut bytes = self.bytes;
        self.blobs + lengths.len() <= MAX_BATCH_BLOBS
            && lengths.all(|len| {
                bytes += len;
                len <= MAX_BATCHED_BYTES as u64 && bytes <= MAX_BYTES
            })
    }

    /// A blob that does not fit is left out. The coordinator then says that it is missing.
    fn add(&mut self, blob: &[u8]) -> bool {
        let len = blob.len() as u64;
        let is_added = self.has_room(std::iter::once(len)) && self.batch.push(blob);
        if is_added {
            self.blobs += 1;
            self.bytes += len;
        }
        is_added
    }
}

impl JobUpload {
    /// Like [`submit`](Self::submit), but the common file, the input and the files go with the job,
    /// each if it is small. `read_input` and `read_file` are those of [`upload`](Self::upload) and
    /// [`upload_files`](Self::upload_files). The answer describes a job with few tasks.
    pub async fn submit_enclosing<T: Transport, S, F>(
        &self,
        client: &Client<T>,
        read_input: impl FnOnce() -> Result<S, SubmitError>,
        read_file: impl Fn(usize) -> F,
    ) -> Result<JobSubmitted, SubmitError>
    where
        S: Stream<Item = Result<Chunk, SubmitError>>,
        F: Future<Output = Result<Vec<u8>, SubmitError>>,
    {
        let mut enclosure = Enclosure::default();
        let has_common = self.common.as_ref().is_some_and(|one| enclosure.add(one));
        if !has_common {
            self.put_file_list(client).await?;
        }

        if !self.chunks.is_empty() && enclosure.has_room(self.chunk_lengths()) {
            self.enclose_input(&mut enclosure, read_input()?).await?;
        }
        if let Some(list) = self.file_list() {
            enclose_files(&mut enclosure, &FileList::decode(list)?, read_file).await?;
        }

        let request = SubmitJob {
            blobs: enclosure.batch.into_body(),
            wants_view: self.job().task_count <= MAX_FEED_TASKS,
            ..self.request.clone()
        };
        Ok(submit(client, self.id, &request).await?)
    }

    async fn enclose_input(
        &self,
        enclosure: &mut Enclosure,
        chunks: impl Stream<Item = Result<Chunk, SubmitError>>,
    ) -> Result<(), SubmitError> {
        let mut chunks = pin!(chunks);
        for (leaf, task) in self.chunks.iter().zip(0_u32..) {
            let chunk = chunks.try_next().await?;
            let chunk = chunk.filter(|chunk| chunk.leaf() == *leaf);
            enclosure.add(&chunk.ok_or(SubmitError::InputChanged(task))?.bytes);
        }

        match chunks.try_next().await? {
            Some(_) => Err(SubmitError::InputChanged(self.job().task_count)),
            None => Ok(()),
        }
    }
}

async fn enclose_files<F>(
    enclosure: &mut Enclosure,
    list: &FileList,
    read: impl Fn(usize) -> F,
) -> Result<(), SubmitError>
where
    F: Future<Output = Result<Vec<u8>, SubmitError>>,
{
    if !enclosure.has_room(list.chunks().iter().map(|chunk| chunk.len.into())) {
        return Ok(());
    }

    for (index, chunk) in list.chunks().iter().enumerate() {
        let bytes = read(index).await?;
        if Digest::of(&bytes) != Digest(chunk.sha256) {
            return Err(SubmitError::FilesChanged);
        }
        enclosure.add(&bytes);
    }
    Ok(())
}
