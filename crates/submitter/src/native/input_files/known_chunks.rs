//! Large files that stay in memory for many jobs, such as a snapshot of Python. They are hashed
//! once, and a kept sample needs no copy of them.

use bytes::Bytes;
use shared::guest::files::MAX_CHUNK_BYTES;
use shared::ids::Digest;

/// A smaller file shares its chunks with others (`chunk_lengths`).
const LARGE_FILE_BYTES: usize = 1 << 20;

/// Chunks with their hashes.
#[derive(Debug, Clone, Default)]
pub struct KnownChunks(Vec<(Digest, Bytes)>);

impl KnownChunks {
    /// Hashes the large ones among these files. Blocks.
    pub fn of(files: &[(String, Bytes)]) -> Self {
        let mut chunks = Vec::new();
        for (_, file) in files
            .iter()
            .filter(|(_, file)| file.len() >= LARGE_FILE_BYTES)
        {
            let parts = file.chunks(MAX_CHUNK_BYTES as usize);
            chunks.extend(parts.map(|part| (Digest::of(part), file.slice_ref(part))));
        }
        Self(chunks)
    }

    pub fn extend(&mut self, other: &Self) {
        self.0.extend_from_slice(&other.0);
    }

    pub(crate) fn get(&self, sha256: Digest) -> Option<&Bytes> {
        let (_, chunk) = self.0.iter().find(|(known, _)| *known == sha256)?;
        Some(chunk)
    }

    /// The hash of `bytes`, if they are the very memory of a chunk, which cannot change.
    pub(super) fn hash_of(&self, bytes: &[u8]) -> Option<Digest> {
        let is_same = |(_, chunk): &&(Digest, Bytes)| std::ptr::eq(&raw const **chunk, bytes);
        self.0.iter().find(is_same).map(|(sha256, _)| *sha256)
    }
}
