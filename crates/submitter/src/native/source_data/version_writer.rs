//! Writes the chunks of a version to files.

use super::chunk_files::{ChunkFiles, ChunkJoiner, ChunkSpan, Files, Record};
use platform::files::FileExt as _;
use platform::private_file;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use shared::source::assembly::Assembly;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::path::Path;

/// Writes chunks in their order, and a list of where they are. Goes on after the chunks that an
/// interrupted process has written.
#[derive(Debug)]
pub(super) struct VersionWriter {
    files: Files,
    /// The file for all chunks. `None` if each gets its own.
    data: Option<(File, ChunkJoiner)>,
    list: File,
    /// Number of chunks that are written.
    written: u32,
    /// Those chunks, by their hashes.
    chunks: ChunkFiles,
    /// What the last chunk has added to the joined data.
    buffer: Vec<u8>,
}

impl VersionWriter {
    /// `list` is the path of the list, and `chunks` are those of the version. Without `assembly`,
    /// each chunk becomes a file.
    pub(super) fn open(
        files: Files,
        list: &Path,
        assembly: Option<Assembly>,
        chunks: &[Leaf],
    ) -> io::Result<Self> {
        let data = match assembly {
            Some(assembly) => Some((open(&files.path(0))?, ChunkJoiner::new(assembly))),
            None => None,
        };
        let mut writer = Self {
            chunks: ChunkFiles::new(files.clone(), std::iter::empty()),
            files,
            data,
            list: open(list)?,
            written: 0,
            buffer: Vec::new(),
        };
        for (record, leaf) in Record::read_all(&fs::read(list)?).zip(chunks) {
            if leaf.input_sha256() != Some(record.sha256) || !writer.has_next(record) {
                break;
            }
            writer.chunks.insert(writer.written, record);
            writer.written += 1;
        }
        if let Some((file, joiner)) = &writer.data {
            file.set_len(joiner.len())?;
        }
        writer.list.set_len(writer.list_len())?;
        Ok(writer)
    }

    /// Number of chunks that are written.
    pub(super) const fn written(&self) -> usize {
        self.written as usize
    }

    /// The chunks that are written.
    pub(super) const fn chunks(&self) -> &ChunkFiles {
        &self.chunks
    }

    fn list_len(&self) -> u64 {
        u64::from(self.written) * Record::LEN as u64
    }

    /// Whether the next chunk is in the files already.
    fn has_next(&mut self, record: Record) -> bool {
        let Some(chunk) = self.files.read(self.written, record) else {
            return false;
        };
        let Some((_, joiner)) = &mut self.data else {
            return true;
        };
        let mut next = joiner.clone();
        let is_there = next.can_join(&chunk) && next.join(&chunk, &mut self.buffer) == record.place;
        if is_there {
            *joiner = next;
        }
        is_there
    }

    /// Whether the next chunk gets its own file, or can be joined with those before it.
    pub(super) fn can_append(&self, chunk: &[u8]) -> bool {
        let data = self.data.as_ref();
        data.is_none_or(|(_, joiner)| joiner.can_join(chunk))
    }

    /// Writes the next chunk.
    pub(super) fn append(&mut self, sha256: Digest, chunk: &[u8]) -> io::Result<()> {
        let place = if let Some((file, joiner)) = &mut self.data {
            let end = joiner.len();
            let place = joiner.join(chunk, &mut self.buffer);
            file.write_all_at(&self.buffer, end)?;
            place
        } else {
            fs::write(self.files.path(self.written), chunk)?;
            ChunkSpan::whole_file(chunk.len() as u64)
        };
        let record = Record { sha256, place };
        self.list.write_all_at(&record.encode(), self.list_len())?;
        self.chunks.insert(self.written, record);
        self.written += 1;
        Ok(())
    }

    /// Brings joined data to the disk. Thousands of single files would take minutes.
    pub(super) fn finish(self) -> io::Result<()> {
        if let Some((file, _)) = self.data {
            private_file::sync(&file)?;
        }
        private_file::sync(&self.list)
    }
}

/// Opens a file to go on with it.
fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true).write(true).create(true).truncate(false);
    options.open(path)
}
