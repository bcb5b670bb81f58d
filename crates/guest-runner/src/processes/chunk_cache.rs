//! Chunks of files that a guest process keeps between its runs. Each task of a pool begins by
//! reading a snapshot of Python, which would otherwise take hundreds of requests to the parent.

use shared::guest::files::{ChunkReader, FileList, JobFiles, Unreadable};
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The chunks that a run reads first stay, up to this many bytes.
const MOST_BYTES: usize = 64 << 20;

/// Only whole chunks get in, after their hash is checked. The parent may read them from a user's
/// file that has changed, and a later job must not get those bytes.
#[derive(Debug, Default)]
pub(super) struct ChunkCache {
    whole: BTreeMap<Digest, Vec<u8>>,
    /// The beginning of the chunk that is being read from its start.
    growing: Option<(Digest, Vec<u8>)>,
}

#[derive(Debug)]
struct CachedChunks {
    cache: Arc<Mutex<ChunkCache>>,
    list: Arc<FileList>,
    source: Arc<dyn ChunkReader>,
}

/// The files for the next run. The cache forgets all chunks of other files.
pub(super) fn cached_files(
    cache: &Arc<Mutex<ChunkCache>>,
    list: Option<Arc<FileList>>,
    source: &Arc<dyn ChunkReader>,
) -> Option<JobFiles> {
    let listed = list.as_ref().map_or_default(|list| list.chunks());
    lock(cache)
        .whole
        .retain(|kept, _| listed.iter().any(|chunk| chunk.sha256 == kept.0));

    let list = list?;
    let chunks = Arc::new(CachedChunks {
        cache: Arc::clone(cache),
        list: Arc::clone(&list),
        source: Arc::clone(source),
    });
    Some(JobFiles { list, chunks })
}

impl ChunkReader for CachedChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let listed = self.list.chunks().get(chunk).ok_or(Unreadable)?;
        let sha256 = Digest(listed.sha256);
        let start = offset as usize;
        if let Some(kept) = lock(&self.cache).whole.get(&sha256) {
            into.copy_from_slice(kept.get(start..start + into.len()).ok_or(Unreadable)?);
            return Ok(());
        }

        self.source.read(chunk, offset, into)?;
        lock(&self.cache).add(sha256, listed.len as usize, start, into);
        Ok(())
    }
}

impl ChunkCache {
    /// Takes a part of a chunk with `len` bytes.
    fn add(&mut self, sha256: Digest, len: usize, start: usize, part: &[u8]) {
        let kept_bytes: usize = self.whole.values().map(Vec::len).sum();
        if start == 0 && kept_bytes + len <= MOST_BYTES {
            self.growing = Some((sha256, Vec::new()));
        }
        let continues =
            |(growing, bytes): &&mut (Digest, Vec<u8>)| *growing == sha256 && bytes.len() == start;
        let Some((_, bytes)) = self.growing.as_mut().filter(continues) else {
            return;
        };

        bytes.extend_from_slice(part);
        if let Some((_, bytes)) = self.growing.take_if(|(_, bytes)| bytes.len() == len)
            && Digest::of(&bytes) == sha256
        {
            self.whole.insert(sha256, bytes);
        }
    }
}

fn lock(cache: &Mutex<ChunkCache>) -> MutexGuard<'_, ChunkCache> {
    cache.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::guest::files::{FileChunk, FileEntry};

    #[test]
    fn a_chunk_is_kept_only_if_it_has_its_hash_and_while_runs_list_it() {
        let entry = FileEntry {
            path: "file".to_owned(),
            len: 4,
        };
        let chunk = FileChunk {
            sha256: Digest::of(b"true").0,
            len: 4,
        };
        let list = Arc::new(FileList::new(vec![entry], vec![chunk], false).unwrap());
        let cache = Arc::default();
        let source = |bytes: &[u8]| -> Arc<dyn ChunkReader> { Arc::new(vec![bytes.to_vec()]) };
        let run = |on_disk: &[u8]| {
            let files = cached_files(&cache, Some(Arc::clone(&list)), &source(on_disk)).unwrap();
            let mut read = [0; 4];
            let (first, second) = read.split_at_mut(2);
            files.chunks.read(0, 0, first).unwrap();
            files.chunks.read(0, 2, second).unwrap();
            read
        };

        assert_eq!(&run(b"lies"), b"lies");
        assert_eq!(&run(b"true"), b"true");
        assert_eq!(&run(b"gone"), b"true");
        assert!(cached_files(&cache, None, &source(b"")).is_none());
        assert_eq!(&run(b"gone"), b"gone");
    }
}
