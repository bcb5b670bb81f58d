//! Data of sources on this machine: copies of their versions, and files that are compared with
//! them. Chunks that are here already are not downloaded.

mod chunk_files;
mod folder;
mod job_outputs;
mod joined_file;
mod repair;
mod spares;
#[cfg(test)]
mod tests;
mod version_writer;

pub use folder::{FolderEvent, KeptVersion, SourceFolder, room_for};
pub use job_outputs::JobOutputs;
pub use joined_file::JoinedFile;
pub use repair::repair;

use crate::collection::Host as _;
use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::input_chunks::or_empty;
use crate::input_files::{InputError, InputFiles};
use crate::reader::AcceptedVersion;
use crate::spool::{Piece, Spool};
use crate::submission::Progress;
use bytes::Bytes;
use chunk_files::{ChunkFiles, ChunkJoiner, Files, Record};
use futures_util::{Stream, StreamExt as _, TryStreamExt as _};
use shared::ids::{Digest, SourceId};
use shared::job::leaf::Leaf;
use shared::source::assembly::Assembly;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Parallel downloads. Each may need memory for a chunk.
const FETCHES_AT_ONCE: usize = 6;

/// A chunk whose hash was checked.
#[derive(Debug)]
struct FetchedChunk {
    sha256: Digest,
    bytes: Bytes,
    /// Whether it was downloaded.
    is_new: bool,
}

/// The chunks of the version `source`, in their order. Those that `local` lacks are downloaded.
fn fetch_chunks(
    client: &ApiClient,
    source: SourceId,
    chunks: &[Leaf],
    local: impl Fn(Digest) -> Option<Vec<u8>>,
) -> impl Stream<Item = Result<FetchedChunk, ClientError>> {
    let chunks = chunks.iter().filter_map(|leaf| match leaf {
        Leaf::Chunk { sha256, len } => Some((*sha256, *len)),
        Leaf::Range { .. } | Leaf::Subset { .. } => None,
    });
    let fetched = futures_util::stream::iter(chunks).map(move |(sha256, len)| {
        let found = local(sha256);
        async move {
            let is_new = found.is_none();
            let bytes = match found {
                Some(bytes) => Bytes::from(bytes),
                None => client.source_blob(source, sha256, len).await?,
            };
            Ok::<_, ClientError>(FetchedChunk {
                sha256,
                bytes,
                is_new,
            })
        }
    });
    fetched.buffered(FETCHES_AT_ONCE)
}

/// Downloads the outputs that were published as a version to `spool`, to reduce them.
/// Returns their places in the same order. `on_chunk` gets the length of each.
pub async fn fetch_outputs(
    client: &ApiClient,
    version: &AcceptedVersion,
    chunks: &[Leaf],
    spool: &mut Spool,
    on_chunk: impl Fn(u64),
) -> Result<Vec<Piece>, ClientError> {
    let fetching = fetch_chunks(client, version.id, chunks, |_| None);
    let mut fetching = std::pin::pin!(fetching);
    let mut outputs = Vec::with_capacity(chunks.len());
    while let Some(chunk) = fetching.try_next().await? {
        let FetchedChunk { sha256, bytes, .. } = chunk;
        on_chunk(bytes.len() as u64);
        outputs.push(spool.store(&bytes, sha256)?);
    }
    Ok(outputs)
}

/// A file, and where its chunks are.
#[derive(Debug)]
pub struct CutFile {
    path: PathBuf,
    /// Joins chunks that are cut in the same way.
    assembly: Assembly,
    chunks: ChunkFiles,
}

impl CutFile {
    /// Cuts and hashes the file at `path`, which is the only one in `files`. Also returns the list
    /// of its chunks. If text is converted before it is cut, their places are wrong: then they are
    /// not found.
    pub async fn read(
        path: &Path,
        files: Arc<InputFiles>,
        assembly: Assembly,
        progress: Arc<dyn Progress>,
    ) -> Result<(Vec<Leaf>, Self), InputError> {
        let mut joiner = ChunkJoiner::new(assembly.clone());
        let reading = tokio::task::spawn_blocking(move || {
            let (mut leaves, mut records, mut buffer) = (Vec::new(), Vec::new(), Vec::new());
            let read = files.each_chunk(
                |bytes| progress.hashed(bytes),
                |chunk| {
                    let sha256 = Digest::of(&chunk);
                    let len = chunk.len() as u64;
                    let place = joiner.join(&chunk, &mut buffer);
                    leaves.push(Leaf::Chunk { sha256, len });
                    records.push(Record { sha256, place });
                    ControlFlow::Continue(())
                },
            );
            let leaves = or_empty(read.map(|_| leaves))?;
            Ok::<_, InputError>((leaves, records))
        });
        let (leaves, records) = reading.await.expect("reading a file does not panic")?;
        let files = Files::Joined(path.to_owned());
        let file = Self {
            path: path.to_owned(),
            assembly,
            chunks: ChunkFiles::new(files, records.into_iter()),
        };
        Ok((leaves, file))
    }
}
