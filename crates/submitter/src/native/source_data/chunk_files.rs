//! Finds chunks in files by their hashes.

use platform::files::FileExt as _;
use shared::crypto::codec::{DecodeError, Reader};
use shared::ids::Digest;
use shared::source::assembly::Assembly;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// Where the bytes of a chunk are in a file. A table has its header only once, so that of a chunk
/// may be far before its rows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ChunkSpan {
    /// Where the bytes begin that the chunk shares with earlier ones.
    header_at: u64,
    /// Their number; 0 if the chunk is in one piece.
    header_len: u64,
    /// Where the other bytes begin.
    rest_at: u64,
    /// Their number.
    rest_len: u64,
}

impl ChunkSpan {
    /// A file with nothing but a chunk.
    pub(super) const fn whole_file(len: u64) -> Self {
        Self {
            header_at: 0,
            header_len: 0,
            rest_at: 0,
            rest_len: len,
        }
    }

    /// The bytes that the chunk has added to the file.
    pub(super) const fn span(self) -> Range<u64> {
        self.rest_at..self.rest_at.saturating_add(self.rest_len)
    }

    fn read(self, file: &File) -> io::Result<Vec<u8>> {
        let most = file.metadata()?.len();
        // A damaged list must not ask for more memory than there is.
        let size = |len: u64| match usize::try_from(len) {
            Ok(size) if len <= most => Ok(size),
            _ => Err(io::Error::from(io::ErrorKind::UnexpectedEof)),
        };
        let mut header = vec![0; size(self.header_len)?];
        file.read_exact_at(&mut header, self.header_at)?;
        let mut rest = vec![0; size(self.rest_len)?];
        file.read_exact_at(&mut rest, self.rest_at)?;
        if header.is_empty() {
            return Ok(rest);
        }
        header.append(&mut rest);
        Ok(header)
    }
}

/// A chunk in a list on disk: its hash and its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Record {
    pub(super) sha256: Digest,
    pub(super) place: ChunkSpan,
}

impl Record {
    /// Length on disk, bytes.
    pub(super) const LEN: usize = 64;

    pub(super) fn encode(&self) -> Vec<u8> {
        let mut bytes = self.sha256.0.to_vec();
        let place = self.place;
        for number in [
            place.header_at,
            place.header_len,
            place.rest_at,
            place.rest_len,
        ] {
            bytes.extend_from_slice(&number.to_be_bytes());
        }
        bytes
    }

    fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        Ok(Self {
            sha256: Digest(reader.array("sha256")?),
            place: ChunkSpan {
                header_at: reader.u64("header_at")?,
                header_len: reader.u64("header_len")?,
                rest_at: reader.u64("rest_at")?,
                rest_len: reader.u64("rest_len")?,
            },
        })
    }

    /// Reads the chunk. `None` if it is not there as it should be.
    pub(super) fn read(self, file: &File) -> Option<Vec<u8>> {
        let bytes = self.place.read(file).ok()?;
        (Digest::of(&bytes) == self.sha256).then_some(bytes)
    }

    /// The records of a list. A last one that was not written completely is left out.
    pub(super) fn read_all(list: &[u8]) -> impl Iterator<Item = Self> {
        let (records, _) = list.as_chunks::<{ Self::LEN }>();
        records.iter().map_while(|record| Self::decode(record).ok())
    }
}

/// Joins chunks, and knows where each of them is in the joined data.
#[derive(Debug, Clone)]
pub(super) struct ChunkJoiner {
    assembly: Assembly,
    /// Length of the joined data.
    len: u64,
    /// Where the last chunk begins that is there in one piece. Later ones share its header.
    whole_at: u64,
}

impl ChunkJoiner {
    pub(super) const fn new(assembly: Assembly) -> Self {
        Self {
            assembly,
            len: 0,
            whole_at: 0,
        }
    }

    /// Length of the joined data.
    pub(super) const fn len(&self) -> u64 {
        self.len
    }

    pub(super) fn can_join(&self, chunk: &[u8]) -> bool {
        self.assembly.can_append(chunk)
    }

    /// Sets `out` to what the next chunk adds to the joined data.
    pub(super) fn join(&mut self, chunk: &[u8], out: &mut Vec<u8>) -> ChunkSpan {
        out.clear();
        self.assembly.append(chunk, out);
        self.len += out.len() as u64;
        // Only its header may be missing, and a line feed may be before it.
        let whole = chunk.len() as u64;
        let rest_len = whole.min(out.len() as u64);
        let rest_at = self.len - rest_len;
        if rest_len == whole {
            self.whole_at = rest_at;
        }
        ChunkSpan {
            header_at: self.whole_at,
            header_len: whole - rest_len,
            rest_at,
            rest_len,
        }
    }
}

/// Files with chunks.
#[derive(Debug, Clone)]
pub(super) enum Files {
    /// One file with all chunks, joined.
    Joined(PathBuf),
    /// A folder with a file for each chunk.
    Numbered(PathBuf),
}

impl Files {
    /// The files of a version in its folder.
    pub(super) fn of_version(folder: &Path, are_joined: bool) -> Self {
        if are_joined {
            Self::Joined(folder.join("data"))
        } else {
            Self::Numbered(folder.to_owned())
        }
    }

    /// The file in which a chunk is.
    pub(super) fn path(&self, chunk: u32) -> PathBuf {
        match self {
            Self::Joined(path) => path.clone(),
            Self::Numbered(folder) => folder.join(format!("{chunk:06}")),
        }
    }

    /// Reads a chunk. `None` if it is not there as it should be.
    pub(super) fn read(&self, chunk: u32, record: Record) -> Option<Vec<u8>> {
        record.read(&File::open(self.path(chunk)).ok()?)
    }

    /// Numbers of the files that have exactly the chunks of `records`, and are no symbolic links.
    pub(super) fn unchanged(&self, records: &[Record]) -> Vec<u32> {
        let per_file = match self {
            Self::Joined(_) => records.len().max(1),
            Self::Numbered(_) => 1,
        };
        let files = (0..).zip(records.chunks(per_file));
        let unchanged = files.filter(|(number, records)| has_only(&self.path(*number), records));
        unchanged.map(|(number, _)| number).collect()
    }
}

/// Whether a regular file has these chunks and nothing behind them.
fn has_only(path: &Path, records: &[Record]) -> bool {
    let len = records.last().map(|record| record.place.span().end);
    fs::symlink_metadata(path).is_ok_and(|found| found.is_file() && Some(found.len()) == len)
        && File::open(path)
            .is_ok_and(|file| records.iter().all(|record| record.read(&file).is_some()))
}

/// Chunks in files, by their hashes.
#[derive(Debug)]
pub(super) struct ChunkFiles {
    files: Files,
    chunks: BTreeMap<Digest, (u32, ChunkSpan)>,
}

impl ChunkFiles {
    /// `records` are those of the chunks in their order.
    pub(super) fn new(files: Files, records: impl Iterator<Item = Record>) -> Self {
        let numbered = (0_u32..).zip(records);
        let chunks = numbered.map(|(number, record)| (record.sha256, (number, record.place)));
        Self {
            files,
            chunks: chunks.collect(),
        }
    }

    /// Adds the chunk with this number.
    pub(super) fn insert(&mut self, number: u32, record: Record) {
        self.chunks.insert(record.sha256, (number, record.place));
    }

    /// Whether a chunk was written to the files. It may have changed since.
    pub(super) fn has(&self, sha256: Digest) -> bool {
        self.chunks.contains_key(&sha256)
    }

    /// The chunk with this hash, if it is in the files.
    pub(super) fn read(&self, sha256: Digest) -> Option<Vec<u8>> {
        let (number, place) = *self.chunks.get(&sha256)?;
        self.files.read(number, Record { sha256, place })
    }
}
