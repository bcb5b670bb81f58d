//! The user's files that every task of a job can read. They stay on the disk: each chunk is read
//! from them when it is needed.

use super::collecting::FoundFiles;
use super::{InputError, KnownChunks, Screening, check_same, path_for_tasks, unreadable};
use bytes::Bytes;
use platform::files::FileExt as _;
use shared::guest::files::{
    COMMON_PATH, ChunkReader, FileChunk, FileEntry, FileList, FilesError, JobFiles, Unreadable,
    chunk_lengths,
};
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use submitter_core::input::InputNotes;

/// Files that are found, and not hashed yet.
#[derive(Debug, Default)]
pub struct LocalFiles {
    /// By the paths that tasks see.
    files: BTreeMap<String, Content>,
    notes: InputNotes,
    pub(super) screening: Screening,
    known: KnownChunks,
}

#[derive(Debug, Clone)]
enum Content {
    File {
        path: PathBuf,
        len: u64,
    },
    /// The common file, or a file of a package.
    Memory(Bytes),
}

impl LocalFiles {
    /// Lists the files at `paths`. A folder stands for all files below it, without links, system
    /// files, excluded files, and the files and folders that `results` go to.
    pub fn find(
        paths: &[PathBuf],
        results: &[&Path],
        screening: &Screening,
    ) -> Result<Self, InputError> {
        let mut local = Self {
            screening: screening.clone(),
            ..Self::default()
        };
        for given in paths.iter().filter(|path| !screening.excludes(path)) {
            let FoundFiles {
                mut files,
                left_out,
            } = FoundFiles::below(std::slice::from_ref(given), screening)?;
            local.notes.append(&left_out);
            files.retain(|file| !results.iter().any(|path| file.is_found_through(path)));
            if files.is_empty() || files.iter().any(|file| file.pipe.is_some()) {
                return Err(InputError::Refused(format!(
                    "--files {}: this is neither a file nor a folder with files (links in a folder and excluded files are left out)",
                    given.display()
                )));
            }
            for file in files {
                let name = path_for_tasks(screening.as_given(&file.path))?;
                local.add_file(name, file.path)?;
            }
        }
        FileList::check_files(&local.entries()).map_err(|error| refused(&error))?;
        Ok(local)
    }

    /// Adds a file that tasks see as `name`, unless one has this name already.
    pub fn add_file(&mut self, name: String, path: PathBuf) -> Result<(), InputError> {
        if let Some(other) = self.source_of(&name) {
            return check_same(&name, other, &path);
        }
        let len = path
            .metadata()
            .map_err(|error| unreadable(&path, &error))?
            .len();
        self.files.insert(name, Content::File { path, len });
        Ok(())
    }

    /// Adds a file that is not on the disk. One of the user with this name stays.
    pub fn add_bytes(&mut self, name: String, bytes: Bytes) {
        self.files.entry(name).or_insert(Content::Memory(bytes));
    }

    /// Spares [`hash`](Self::hash) these chunks of files in memory.
    pub fn know(&mut self, chunks: &KnownChunks) {
        self.known.extend(chunks);
    }

    /// The paths that tasks see.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str)
    }

    /// Adds the job's common file.
    pub fn add_common(&mut self, bytes: Bytes) -> Result<(), InputError> {
        let is_taken = |name: &String| name.split('/').next() == Some(COMMON_PATH);
        if self.files.keys().any(is_taken) {
            return Err(InputError::Refused(format!(
                "--files: the name {COMMON_PATH} is needed for the file of --common or --function; rename yours"
            )));
        }
        self.files
            .insert(COMMON_PATH.to_owned(), Content::Memory(bytes));
        Ok(())
    }

    /// Size of all files together.
    pub fn bytes(&self) -> u64 {
        self.files.values().map(Content::len).sum()
    }

    /// What was left out or looks doubtful, one note per line.
    pub fn notes(&self) -> Vec<String> {
        self.notes.lines()
    }

    /// The user's file that tasks see as `name`.
    pub(super) fn source_of(&self, name: &str) -> Option<&Path> {
        match self.files.get(name)? {
            Content::File { path, .. } => Some(path),
            Content::Memory(_) => None,
        }
    }

    fn entries(&self) -> Vec<FileEntry> {
        let entries = self.files.iter().map(|(path, content)| FileEntry {
            path: path.clone(),
            len: content.len(),
        });
        entries.collect()
    }

    /// Reads and hashes the files. `on_hashed` gets the length of each chunk. Blocks.
    pub fn hash(
        &self,
        labelled_inputs: bool,
        mut on_hashed: impl FnMut(u64),
    ) -> Result<JobFiles, InputError> {
        let entries = self.entries();
        let mut reader = LocalChunks::default();
        let mut end = 0;
        for content in self.files.values() {
            end += content.len();
            reader.files.push((end, content.clone()));
        }
        let (mut chunks, mut buffer, mut start) = (Vec::new(), Vec::new(), 0);
        for len in chunk_lengths(&entries) {
            let in_memory = reader.in_memory(start, len as usize);
            let known = in_memory.and_then(|bytes| self.known.hash_of(bytes));
            let Digest(sha256) = if let Some(known) = known {
                known
            } else {
                buffer.resize(len as usize, 0);
                reader.read_joined(start, &mut buffer)?;
                Digest::of(&buffer)
            };
            reader.starts.push(start);
            chunks.push(FileChunk { sha256, len });
            start += u64::from(len);
            on_hashed(len.into());
        }
        let list = FileList::new(entries, chunks, labelled_inputs);
        Ok(JobFiles {
            list: Arc::new(list.map_err(|error| refused(&error))?),
            chunks: Arc::new(reader),
        })
    }
}

fn refused(error: &FilesError) -> InputError {
    InputError::Refused(format!("--files: {error}"))
}

impl Content {
    fn len(&self) -> u64 {
        match self {
            Self::File { len, .. } => *len,
            Self::Memory(bytes) => bytes.len() as u64,
        }
    }

    fn read(&self, at: u64, into: &mut [u8]) -> Result<(), InputError> {
        let (path, read) = match self {
            Self::File { path, len } => (path.as_path(), read_file(path, *len, at, into)),
            Self::Memory(bytes) => {
                let mut cursor = io::Cursor::new(bytes);
                cursor.set_position(at);
                (Path::new(COMMON_PATH), cursor.read_exact(into))
            }
        };
        read.map_err(|error| unreadable(path, &error))
    }
}

/// Opens the file for each read: a process cannot keep 20,000 files open.
fn read_file(path: &Path, len: u64, at: u64, into: &mut [u8]) -> io::Result<()> {
    let file = File::open(path)?;
    if file.metadata()?.len() != len {
        return Err(io::Error::other("it changed while it was read"));
    }
    file.read_exact_at(into, at)
}

/// Reads chunks from the files that they are made of.
#[derive(Debug, Default)]
struct LocalChunks {
    /// Each file, after the place where it ends in the joined contents.
    files: Vec<(u64, Content)>,
    /// Where each chunk begins there.
    starts: Vec<u64>,
}

impl LocalChunks {
    /// These bytes of the joined contents, if they all belong to one file in memory.
    fn in_memory(&self, at: u64, len: usize) -> Option<&[u8]> {
        let index = self.files.partition_point(|(end, _)| *end <= at);
        let (end, Content::Memory(bytes)) = self.files.get(index)? else {
            return None;
        };
        let start = bytes.len() - usize::try_from(end - at).ok()?;
        bytes.get(start..start + len)
    }

    fn read_joined(&self, mut at: u64, mut into: &mut [u8]) -> Result<(), InputError> {
        while !into.is_empty() {
            let index = self.files.partition_point(|(end, _)| *end <= at);
            let file = self.files.get(index);
            let (end, content) = file.ok_or_else(|| refused(&FilesError::Chunks))?;
            let left = end - at;
            let len = into.len().min(usize::try_from(left).unwrap_or(usize::MAX));
            let (now, later) = into.split_at_mut(len);
            content.read(content.len() - left, now)?;
            at += len as u64;
            into = later;
        }
        Ok(())
    }
}

impl ChunkReader for LocalChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let start = self.starts.get(chunk).ok_or(Unreadable)?;
        let read = self.read_joined(start + u64::from(offset), into);
        read.map_err(|_| Unreadable)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::guest::files::MAX_CHUNK_BYTES;
    use std::fs;

    #[test]
    fn known_chunks_give_the_same_list() {
        let large: Vec<u8> = (0..=250)
            .cycle()
            .take(MAX_CHUNK_BYTES as usize + 9)
            .collect();
        let files = [("b".to_owned(), Bytes::from(large))];
        let known = KnownChunks::of(&files);
        let [(name, bytes)] = files;
        assert!(known.hash_of(&bytes[MAX_CHUNK_BYTES as usize..]).is_some());

        let mut local = LocalFiles::default();
        local.add_bytes("a".to_owned(), Bytes::from("small"));
        local.add_bytes(name, bytes);
        let expected = local.hash(false, |_| {}).unwrap().list;
        local.know(&known);
        assert_eq!(
            local.hash(false, |_| {}).unwrap().list.encode(),
            expected.encode()
        );
    }

    #[test]
    fn chunks_are_the_joined_files_without_earlier_results() {
        let scratch = tempfile::tempdir().unwrap();
        let at = |name: &str| scratch.path().join(name);
        let large = b"0123456".repeat(MAX_CHUNK_BYTES as usize / 6);
        fs::create_dir(at("results")).unwrap();
        let contents: [(&str, &[u8]); 5] = [
            (".env", b"one"),
            ("a", b""),
            ("b", b"two"),
            ("c", &large),
            ("results/old", b"old"),
        ];
        for (name, content) in contents {
            fs::write(at(name), content).unwrap();
        }
        let local =
            LocalFiles::find(&[at(""), at("b")], &[&at("results")], &Screening::default()).unwrap();
        let files = local.hash(false, |_| {}).unwrap();
        assert_eq!(
            (files.list.files().len(), files.list.chunks().len()),
            (4, 3)
        );
        assert_eq!(files.list.chunks()[0].sha256, Digest::of(b"onetwo").0);
        let mut joined = vec![0; 4 + large.len()];
        let (small, rest) = joined.split_at_mut(4);
        let (full, last) = rest.split_at_mut(MAX_CHUNK_BYTES as usize);
        for (chunk, offset, into) in [(0, 2, small), (1, 0, full), (2, 0, last)] {
            files.chunks.read(chunk, offset, into).unwrap();
        }
        assert!(joined.starts_with(b"etwo") && joined.ends_with(&large));
        fs::write(at("b"), "longer").unwrap();
        assert_eq!(files.chunks.read(0, 2, &mut [0; 4]), Err(Unreadable));
    }
}
