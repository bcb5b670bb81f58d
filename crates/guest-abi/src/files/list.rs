//! The list of a job's read-only files. The job signs its hash.

use super::encoding::{Reader, put_bytes, put_count};
use super::path::{check_tree, refusal};
use super::{
    FilesError, MAX_CHUNK_BYTES, MAX_CHUNKS, MAX_FILES, MAX_FILES_BYTES, MAX_LIST_BYTES,
    OUTPUT_FOLDER, TEMPORARY_FOLDER,
};

const LABEL: &[u8; 16] = b"manyhands/file/1";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileEntry {
    pub path: String,
    pub len: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FileChunk {
    pub sha256: [u8; 32],
    pub len: u32,
}

/// Files, sorted by the bytes of their paths. Their contents, joined, are the chunks, joined. A
/// chunk may occur several times.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FileList {
    files: Vec<FileEntry>,
    chunks: Vec<FileChunk>,
    /// Where each chunk ends in the joined contents.
    ends: Vec<u64>,
    labelled_inputs: bool,
}

impl FileList {
    pub fn new(
        files: Vec<FileEntry>,
        chunks: Vec<FileChunk>,
        labelled_inputs: bool,
    ) -> Result<Self, FilesError> {
        let bytes = Self::check_files(&files)?;
        let ends = chunks.iter().scan(0, |end, chunk| {
            *end += u64::from(chunk.len);
            Some(*end)
        });
        let list = Self {
            ends: ends.collect(),
            files,
            chunks,
            labelled_inputs,
        };
        let fits = |chunk: &FileChunk| (1..=MAX_CHUNK_BYTES).contains(&chunk.len);
        if list.bytes() != bytes || list.chunks.len() > MAX_CHUNKS || !list.chunks.iter().all(fits)
        {
            return Err(FilesError::Chunks);
        }
        if list.encode().len() > MAX_LIST_BYTES {
            return Err(FilesError::ListTooLarge);
        }
        Ok(list)
    }

    /// The checks of [`FileList::new`] that need no contents. Returns the size of all files.
    pub fn check_files(files: &[FileEntry]) -> Result<u64, FilesError> {
        let paths: Vec<_> = files.iter().map(|file| file.path.as_str()).collect();
        check_tree(&paths)?;
        for path in paths {
            if path == TEMPORARY_FOLDER || path.split('/').next() == Some(OUTPUT_FOLDER) {
                return Err(refusal(path, "is reserved for the files that tasks write"));
            }
        }
        let bytes = files
            .iter()
            .map(|file| file.len)
            .fold(0, u64::saturating_add);
        if bytes > MAX_FILES_BYTES {
            return Err(FilesError::TooLarge);
        }
        Ok(bytes)
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, FilesError> {
        let mut reader = Reader::after(LABEL, bytes)?;
        let labelled_inputs = match reader.array()? {
            [0] => false,
            [1] => true,
            _ => return Err(FilesError::Encoding),
        };
        let files = reader.list(MAX_FILES, |reader| {
            Ok(FileEntry {
                path: reader.text()?.to_owned(),
                len: u64::from_be_bytes(reader.array()?),
            })
        })?;
        let chunks = reader.list(MAX_CHUNKS, |reader| {
            Ok(FileChunk {
                sha256: reader.array()?,
                len: u32::from_be_bytes(reader.array()?),
            })
        })?;
        reader.finish()?;
        Self::new(files, chunks, labelled_inputs)
    }

    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = LABEL.to_vec();
        bytes.push(self.labelled_inputs.into());
        put_count(&mut bytes, self.files.len());
        for file in &self.files {
            put_bytes(&mut bytes, file.path.as_bytes());
            bytes.extend(file.len.to_be_bytes());
        }
        put_count(&mut bytes, self.chunks.len());
        for chunk in &self.chunks {
            bytes.extend(chunk.sha256);
            bytes.extend(chunk.len.to_be_bytes());
        }
        bytes
    }

    pub fn files(&self) -> &[FileEntry] {
        &self.files
    }

    pub fn chunks(&self) -> &[FileChunk] {
        &self.chunks
    }

    /// Size of all files together.
    pub fn bytes(&self) -> u64 {
        self.ends.last().copied().unwrap_or(0)
    }

    /// Whether the input of each task begins with a [`super::TaskLabel`].
    pub const fn labelled_inputs(&self) -> bool {
        self.labelled_inputs
    }

    /// The chunk that has byte `at` of the joined contents, and its bytes from there on.
    pub(crate) fn locate(&self, at: u64) -> Option<(usize, std::ops::Range<u32>)> {
        let index = self.ends.partition_point(|end| *end <= at);
        let left = u32::try_from(self.ends.get(index)? - at).ok()?;
        let len = self.chunks.get(index)?.len;
        Some((index, len - left..len))
    }
}
