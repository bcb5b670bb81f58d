//! The files of a posted job, for its reduce stage. They are checked against the hash that the
//! submitter signed.

use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::exported::Exported;
use crate::spool::{Piece, Spool};
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _};
use shared::guest::files::{ChunkReader, FileList, JobFiles, MAX_CHUNK_BYTES, Unreadable};
use shared::ids::{Digest, JobId};
use std::sync::Arc;

/// Parallel downloads.
const FETCHES_AT_ONCE: usize = 6;

/// Where the files of a job are read from.
#[derive(Debug, Clone, Copy)]
pub enum FilesSource<'a> {
    Server {
        client: &'a ApiClient,
        job: JobId,
        /// The files as they were posted from this machine. Only changed chunks are downloaded.
        own: Option<&'a JobFiles>,
    },
    Export(&'a Exported),
}

impl FilesSource<'_> {
    /// The list with this hash.
    pub async fn list(&self, sha256: Digest) -> Result<FileList, ClientError> {
        let bytes = self.blob(sha256).await?;
        FileList::decode(&bytes)
            .map_err(|error| ClientError::file("the job's list of files", error))
    }

    /// The chunks of `list`, in their order.
    pub fn chunks(&self, list: &FileList) -> impl Stream<Item = Result<Bytes, ClientError>> {
        let hashes = list.chunks().iter().map(|chunk| Digest(chunk.sha256));
        let hashes: Vec<_> = hashes.enumerate().collect();
        futures_util::stream::iter(hashes)
            .map(|(index, sha256)| self.chunk(index, sha256))
            .buffered(FETCHES_AT_ONCE)
    }

    /// Copies the chunks to `spool`. `on_chunk` gets the length of each. Visitors of a public
    /// result may read only the common file, so a refused chunk fails only a run that reads it.
    pub async fn spool(
        &self,
        list: FileList,
        spool: &mut Spool,
        on_chunk: impl Fn(u64),
    ) -> Result<JobFiles, ClientError> {
        let mut pieces = Vec::new();
        let mut chunks = Box::pin(self.chunks(&list));
        while let Some(chunk) = chunks.next().await {
            pieces.push(match chunk {
                Ok(chunk) => {
                    on_chunk(chunk.len() as u64);
                    Some(spool.append(&chunk)?)
                }
                Err(ClientError::Refused(problem)) if matches!(problem.status, 401 | 403 | 404) => {
                    None
                }
                Err(error) => return Err(error),
            });
        }
        drop(chunks);
        let spool = spool.try_clone()?;
        Ok(JobFiles {
            list: Arc::new(list),
            chunks: Arc::new(SpooledChunks { spool, pieces }),
        })
    }

    async fn chunk(&self, index: usize, sha256: Digest) -> Result<Bytes, ClientError> {
        if let Self::Server { own: Some(own), .. } = self
            && let Ok(bytes) = read_chunk(own, index)
            && Digest::of(&bytes) == sha256
        {
            return Ok(bytes.into());
        }
        self.blob(sha256).await
    }

    async fn blob(&self, sha256: Digest) -> Result<Bytes, ClientError> {
        match self {
            Self::Server { client, job, .. } => {
                client.blob(*job, sha256, MAX_CHUNK_BYTES.into()).await
            }
            Self::Export(exported) => exported.files_blob(sha256),
        }
    }
}

/// Reads a whole chunk.
pub(crate) fn read_chunk(files: &JobFiles, index: usize) -> Result<Vec<u8>, Unreadable> {
    let chunk = files.list.chunks().get(index).ok_or(Unreadable)?;
    let mut bytes = vec![0; chunk.len as usize];
    files.chunks.read(index, 0, &mut bytes)?;
    Ok(bytes)
}

#[derive(Debug)]
struct SpooledChunks {
    spool: Spool,
    pieces: Vec<Option<Piece>>,
}

impl ChunkReader for SpooledChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let piece = self
            .pieces
            .get(chunk)
            .and_then(Option::as_ref)
            .ok_or(Unreadable)?;
        let read = self.spool.read_part(piece, offset.into(), into);
        read.map_err(|_| Unreadable)
    }
}
