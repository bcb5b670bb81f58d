//! Spares: chunks of old versions that the next version needs, each in a file named by its hash.
//!
//! A chunk leaves its old file before it becomes a spare, and a spare is deleted before it is
//! written to the new version. So no chunk is on the disk twice. If the process is killed in
//! between, that chunk is downloaded again.

use super::chunk_files::{Files, Record};
use platform::files::{make_writable, name_count};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The folder with the spares.
#[derive(Debug)]
pub(super) struct Spares {
    folder: PathBuf,
    /// Chunks that are needed and have no spare yet.
    wanted: BTreeSet<Digest>,
}

impl Spares {
    /// Deletes the spares that an earlier process has left, except those that are `wanted`.
    pub(super) fn open(folder: PathBuf, mut wanted: BTreeSet<Digest>) -> io::Result<Self> {
        fs::create_dir_all(&folder)?;
        for entry in fs::read_dir(&folder)? {
            let entry = entry?;
            if let Ok(sha256) = entry.file_name().to_string_lossy().parse::<Digest>()
                && !wanted.remove(&sha256)
            {
                remove_file(&entry.path())?;
            }
        }
        Ok(Self { folder, wanted })
    }

    fn path(&self, sha256: Digest) -> PathBuf {
        self.folder.join(sha256.to_string())
    }

    /// The chunk with this hash, if its spare is there and whole.
    pub(super) fn read(&self, sha256: Digest) -> Option<Vec<u8>> {
        let bytes = fs::read(self.path(sha256)).ok()?;
        (Digest::of(&bytes) == sha256).then_some(bytes)
    }

    /// Deletes a spare, if it is there.
    pub(super) fn remove(&self, sha256: Digest) -> io::Result<()> {
        remove_file(&self.path(sha256))
    }

    fn write(&mut self, sha256: Digest, chunk: &[u8]) -> io::Result<()> {
        self.wanted.remove(&sha256);
        fs::write(self.path(sha256), chunk)
    }

    /// Reads a chunk if it is wanted.
    fn read_wanted(&self, files: &Files, number: u32, record: Record) -> Option<Vec<u8>> {
        let is_wanted = self.wanted.contains(&record.sha256);
        is_wanted.then(|| files.read(number, record)).flatten()
    }

    /// Makes spares from files that stay as they are.
    pub(super) fn copy_from(&mut self, files: &Files, records: &[Record]) -> io::Result<()> {
        for (number, record) in (0..).zip(records) {
            if let Some(chunk) = self.read_wanted(files, number, *record) {
                self.write(record.sha256, &chunk)?;
            }
        }
        Ok(())
    }

    /// Deletes files, and keeps their wanted chunks as spares. The files may be incomplete.
    pub(super) fn take_apart(&mut self, files: &Files, records: &[Record]) -> io::Result<()> {
        if let Files::Joined(path) = files {
            return self.take_joined_apart(path, records.iter().rev().copied());
        }
        for (number, record) in (0..).zip(records) {
            let chunk = self.read_wanted(files, number, *record);
            remove_file(&files.path(number))?;
            if let Some(chunk) = chunk {
                self.write(record.sha256, &chunk)?;
            }
        }
        Ok(())
    }

    /// Shortens a file chunk by chunk. `records` begin with the last one: a chunk may need a header
    /// that is before it, but nothing that is behind it.
    pub(super) fn take_joined_apart(
        &mut self,
        path: &Path,
        records: impl Iterator<Item = Record>,
    ) -> io::Result<()> {
        let found = match fs::symlink_metadata(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            found => found?,
        };
        if self.wanted.is_empty() || !found.is_file() {
            return remove_file(path);
        }
        // With a hard link the bytes are the user's too. Then only our name for them is deleted.
        let is_linked = name_count(path)? > 1;
        if !is_linked && found.permissions().readonly() {
            make_writable(path)?;
        }
        let file = File::options().read(true).write(!is_linked).open(path)?;
        if is_linked {
            remove_file(path)?;
        }
        for record in records {
            if self.wanted.contains(&record.sha256)
                && let Some(chunk) = record.read(&file)
            {
                if !is_linked {
                    file.set_len(record.place.span().start)?;
                }
                self.write(record.sha256, &chunk)?;
            }
        }
        remove_file(path)
    }

    /// Deletes the folder if it has no spares.
    pub(super) fn close(self) -> io::Result<()> {
        remove_folder(&self.folder)
    }
}

/// Removes a file, if it is there.
pub(super) fn remove_file(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// Removes a folder, if it is there and empty.
pub(super) fn remove_folder(path: &Path) -> io::Result<()> {
    let Err(error) = fs::remove_dir(path) else {
        return Ok(());
    };
    match error.kind() {
        ErrorKind::NotFound | ErrorKind::DirectoryNotEmpty | ErrorKind::NotADirectory => Ok(()),
        _ => Err(error),
    }
}
