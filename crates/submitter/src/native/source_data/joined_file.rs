//! A file with the joined chunks of a version.
//!
//! If a version was published from several files, a chunk ends at the end of each. Splitting the
//! joined file would give other chunks for the same data, so it is compared without splitting.

use super::chunk_files::{ChunkFiles, ChunkJoiner, Files, Record};
use crate::error::ClientError;
use crate::input_chunks::{ChunkStream, stream_of};
use crate::upload::SubmitError;
use platform::files::FileExt as _;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use shared::source::assembly::Assembly;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A file with exactly the chunks of a version.
#[derive(Debug, Clone)]
pub struct JoinedFile {
    path: PathBuf,
    chunks: Arc<[Leaf]>,
    files: Arc<ChunkFiles>,
}

impl JoinedFile {
    /// Compares a file with `chunks`, which `assembly` joins. `None` if they differ.
    pub async fn find(
        path: &Path,
        chunks: &[Leaf],
        assembly: Assembly,
    ) -> Result<Option<Self>, ClientError> {
        let (path, chunks) = (path.to_owned(), Arc::<[Leaf]>::from(chunks));
        let comparing = tokio::task::spawn_blocking(move || {
            let records = compare(&path, &chunks, &assembly);
            let records = records.map_err(|error| ClientError::file(&path, error))?;
            Ok::<_, ClientError>(records.map(|records| {
                let files = ChunkFiles::new(Files::Joined(path.clone()), records.into_iter());
                Self {
                    path,
                    chunks,
                    files: Arc::new(files),
                }
            }))
        });
        comparing.await.expect("reading a file does not panic")
    }

    /// Reads the chunks in their order.
    pub fn read(&self) -> ChunkStream {
        let Self {
            path,
            chunks,
            files,
        } = self.clone();
        stream_of(move |on_chunk| {
            for leaf in chunks.iter() {
                let found = leaf.input_sha256().and_then(|sha256| files.read(sha256));
                let chunk = found.ok_or_else(|| {
                    let reason = "it was changed while it was read";
                    SubmitError::Client(ClientError::file(&path, reason))
                })?;
                if on_chunk(chunk).is_break() {
                    break;
                }
            }
            Ok(())
        })
    }
}

/// The places of the chunks in a file, if it has nothing else.
fn compare(path: &Path, chunks: &[Leaf], assembly: &Assembly) -> io::Result<Option<Vec<Record>>> {
    let file = OpenFile::new(path)?;
    let mut joiner = ChunkJoiner::new(assembly.clone());
    let (mut records, mut added) = (Vec::new(), Vec::new());
    let (none, mut header) = (Vec::<u8>::new(), Vec::<u8>::new());
    for leaf in chunks {
        let Leaf::Chunk { sha256, len } = *leaf else {
            return Ok(None);
        };
        let at = joiner.len();
        let mut found = None;
        // A line feed may be before it, and its header may be in an earlier chunk only.
        for (before, line_feed) in [(&none, 0), (&none, 1), (&header, 0), (&header, 1)] {
            if found.is_none() {
                found = file.chunk(before, at + line_feed, (sha256, len))?;
            }
        }
        let Some(chunk) = found.filter(|chunk| joiner.can_join(chunk)) else {
            return Ok(None);
        };
        let place = joiner.join(&chunk, &mut added);
        if file.read(at, added.len())?.as_ref() != Some(&added) {
            return Ok(None);
        }
        records.push(Record { sha256, place });
        header = header_of(&chunk, assembly.clone());
    }
    Ok((joiner.len() == file.size).then_some(records))
}

struct OpenFile {
    file: File,
    size: u64,
}

impl OpenFile {
    fn new(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let size = file.metadata()?.len();
        Ok(Self { file, size })
    }

    /// `None` behind the end of the file.
    fn read(&self, at: u64, len: usize) -> io::Result<Option<Vec<u8>>> {
        if at.saturating_add(len as u64) > self.size {
            return Ok(None);
        }
        let mut bytes = vec![0; len];
        self.file.read_exact_at(&mut bytes, at)?;
        Ok(Some(bytes))
    }

    /// The chunk with this hash and length, if it is `header` and the bytes from `at` on.
    fn chunk(
        &self,
        header: &[u8],
        at: u64,
        (sha256, len): (Digest, u64),
    ) -> io::Result<Option<Vec<u8>>> {
        let len = usize::try_from(len).ok();
        let Some(rest) = len.and_then(|len| len.checked_sub(header.len())) else {
            return Ok(None);
        };
        let Some(rest) = self.read(at, rest)? else {
            return Ok(None);
        };
        let chunk = [header, &rest].concat();
        Ok((Digest::of(&chunk) == sha256).then_some(chunk))
    }
}

/// The part of a chunk that is left out when the same chunk comes again.
fn header_of(chunk: &[u8], mut assembly: Assembly) -> Vec<u8> {
    let mut joined = Vec::new();
    assembly.append(chunk, &mut joined);
    let first = joined.len();
    assembly.append(chunk, &mut joined);
    let line_feed = usize::from(joined.get(first) == Some(&b'\n') && !chunk.ends_with(b"\n"));
    let again = joined.len().saturating_sub(first + line_feed);
    let header = chunk.len().saturating_sub(again);
    chunk.get(..header).unwrap_or_default().to_vec()
}
