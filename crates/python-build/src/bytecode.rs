//! Files as the stages that compile Python to bytecode read and write them.

use anyhow::{Context as _, Result};
use bytes::Bytes;
use platform::private_file;
use shared::ids::Digest;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// So much source takes about a second to compile.
const PART_BYTES: usize = 1 << 20;

/// Files in a row, each a line with its length and its path, and then its content.
#[derive(Debug, Clone, Default)]
pub(crate) struct FileStream(Bytes);

impl FileStream {
    pub(super) fn push(&mut self, path: &str, content: &[u8]) {
        let mut bytes = Vec::from(std::mem::take(&mut self.0));
        bytes.extend(format!("{} {path}\n", content.len()).bytes());
        bytes.extend(content);
        self.0 = bytes.into();
    }

    /// Paths and contents. They end where the stream is not well formed.
    pub(super) fn files(&self) -> impl Iterator<Item = (String, Bytes)> {
        let mut rest = self.0.clone();
        std::iter::from_fn(move || {
            let line = rest.split_to(rest.iter().position(|byte| *byte == b'\n')? + 1);
            let line = str::from_utf8(&line).ok()?.strip_suffix('\n')?;
            let (length, path) = line.split_once(' ')?;
            let length = length.parse().ok().filter(|length| *length <= rest.len())?;
            Some((path.to_owned(), rest.split_to(length)))
        })
    }

    /// Cuts it into parts that are compiled at the same time. Bytecode can depend on the files
    /// before it, so with `by_package` each package begins a part.
    pub(super) fn parts(&self, by_package: bool) -> Vec<Self> {
        let (mut parts, mut last_top) = (Vec::<Self>::new(), String::new());
        for (path, content) in self.files() {
            let top = path.split('/').next().unwrap_or_default();
            if (by_package && top != last_top)
                || parts.last().is_none_or(|part| part.0.len() > PART_BYTES)
            {
                parts.push(Self::default());
                top.clone_into(&mut last_top);
            }
            if let Some(part) = parts.last_mut() {
                part.push(&path, &content);
            }
        }
        parts
    }

    pub(super) fn digest(&self) -> Digest {
        Digest::of(&self.0)
    }

    /// Writes it behind its hash.
    pub(super) fn write(&self, path: &Path) -> Result<()> {
        let written = private_file::replace(path, &[&self.digest().0, &*self.0].concat());
        written.with_context(|| format!("cannot write {}", path.display()))
    }

    /// `None` if the file is missing or damaged.
    pub(super) fn read(path: &Path) -> Option<Self> {
        let bytes = Bytes::from(fs::read(path).ok()?);
        let (hash, rest) = bytes.split_first_chunk()?;
        (Digest::of(rest).0 == *hash).then(|| Self(bytes.slice_ref(rest)))
    }
}

impl From<Vec<u8>> for FileStream {
    fn from(bytes: Vec<u8>) -> Self {
        Self(bytes.into())
    }
}

impl From<FileStream> for Vec<u8> {
    fn from(files: FileStream) -> Self {
        files.0.into()
    }
}

/// The files below a folder with their names there, sorted.
pub(super) fn files_below(folder: &Path) -> io::Result<Vec<(String, PathBuf)>> {
    let (mut files, mut open) = (Vec::new(), vec![(String::new(), folder.to_owned())]);
    while let Some((start, folder)) = open.pop() {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = format!("{start}{}", entry.file_name().to_string_lossy());
            if entry.file_type()?.is_dir() {
                open.push((name + "/", entry.path()));
            } else {
                files.push((name, entry.path()));
            }
        }
    }
    files.sort();
    Ok(files)
}
