//! Chunks of a job's files: where submitters cut them, and how a run reads them.

use super::{COMMON_PATH, FileEntry, FileList, MAX_CHUNK_BYTES};
use sha2::{Digest as _, Sha256};
use std::fmt::Debug;
use std::sync::Arc;

/// Files of at least this size share no chunk with others, bytes.
const LARGE_FILE_BYTES: u32 = 1 << 20;
/// A path ends a chunk only if that has this size, bytes. This bounds the number of chunks.
const MIN_SHARED_BYTES: u32 = 256 << 10;

/// The host lost a chunk or cannot read it. The run has no outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a chunk of the job's files cannot be read")]
pub struct Unreadable;

/// Verified chunks of one list.
pub trait ChunkReader: Debug + Send + Sync {
    /// Fills `into` from `offset` on. `chunk` is an index of [`FileList::chunks`].
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable>;
}

impl ChunkReader for Vec<Vec<u8>> {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let rest = self
            .get(chunk)
            .and_then(|bytes| bytes.get(offset as usize..));
        let part = rest.and_then(|rest| rest.get(..into.len()));
        into.copy_from_slice(part.ok_or(Unreadable)?);
        Ok(())
    }
}

/// The read-only files of a job.
#[derive(Debug, Clone)]
pub struct JobFiles {
    pub list: Arc<FileList>,
    pub chunks: Arc<dyn ChunkReader>,
}

/// Lengths of the chunks for `files`, which are sorted and within the limits.
///
/// Large files and the common file have chunks of their own. Small files share chunks that end at
/// paths chosen by their hashes, so a changed file changes few chunks.
pub fn chunk_lengths(files: &[FileEntry]) -> Vec<u32> {
    let mut lengths = Vec::new();
    let mut open = 0;
    for file in files {
        let len = u32::try_from(file.len).unwrap_or(u32::MAX);
        let alone = len >= LARGE_FILE_BYTES || file.path == COMMON_PATH;
        if alone || open + len > MAX_CHUNK_BYTES {
            lengths.push(std::mem::take(&mut open));
        }
        lengths.extend((0..len / MAX_CHUNK_BYTES).map(|_| MAX_CHUNK_BYTES));
        open += len % MAX_CHUNK_BYTES;
        if alone || (open >= MIN_SHARED_BYTES && mark(&file.path) < len) {
            lengths.push(std::mem::take(&mut open));
        }
    }
    lengths.push(open);
    lengths.retain(|len| *len > 0);
    lengths
}

/// A number below [`LARGE_FILE_BYTES`]. About one file in that many bytes is longer than its mark.
fn mark(path: &str) -> u32 {
    let [a, b, c, d, ..]: [u8; 32] = Sha256::digest(path.as_bytes()).into();
    u32::from_be_bytes([a, b, c, d]) % LARGE_FILE_BYTES
}
