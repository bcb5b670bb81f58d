//! Writes a result to a file, a device, a pipe or stdout, or only computes its hash. A file is
//! written completely or not at all.

use platform::links::{self, folder_of};
use platform::private_file;
use sha2::{Digest as _, Sha256};
use shared::ids::Digest;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use submitter_core::sweep::TableFormat;
use tempfile::{Builder, TempPath};

/// Paths that mean stdout. They are not opened, because that would empty the file to which a shell
/// has redirected stdout.
const STDOUT: [&str; 4] = ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"];

/// Where a result goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    File(PathBuf),
    Stdout,
    /// Discarded. Only the length and hash are reported.
    Nowhere,
}

/// What was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Written {
    pub bytes: u64,
    pub sha256: Digest,
    /// Whether an existing file was replaced.
    pub replaced: bool,
}

impl Written {
    /// Ending for messages about the result.
    pub const fn replaced_words(&self) -> &'static str {
        if self.replaced { " (replaced)" } else { "" }
    }
}

/// What exists at the output path.
enum Destination {
    /// A regular file, or nothing yet. The result is written beside it and then renamed.
    File {
        path: PathBuf,
        /// Permissions of the existing file.
        before: Option<Permissions>,
    },
    /// A device, a pipe, or a file that this process inherited open. It is written directly and not
    /// replaced.
    Open { path: PathBuf, is_file: bool },
    /// A link to stdout.
    Stdout,
}

impl std::fmt::Display for Output {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::File(path) => path.display().fmt(f),
            Self::Stdout => f.write_str("stdout"),
            Self::Nowhere => f.write_str("nowhere (give --output FILE)"),
        }
    }
}

impl Output {
    /// The output for the `--output` option. If stdout is needed for a description of the result, a
    /// result without a file is discarded.
    pub fn of(path: Option<&Path>, stdout_is_taken: bool) -> Self {
        match path.filter(|path| !is_stdout(path)) {
            Some(path) => Self::File(path.to_owned()),
            None if stdout_is_taken => Self::Nowhere,
            None => Self::Stdout,
        }
    }

    /// The format that the name of the file asks for.
    pub fn table_format(&self) -> TableFormat {
        match self {
            Self::File(path) => TableFormat::of_file(&path.to_string_lossy()),
            Self::Stdout | Self::Nowhere => TableFormat::default(),
        }
    }

    /// Checks that the result can be written, before anything is computed for it.
    pub fn check(&self) -> io::Result<()> {
        let Self::File(path) = self else {
            return Ok(());
        };
        match Destination::of(path)? {
            Destination::File { path, before } => match create_draft(&path) {
                Ok((_, draft)) => draft.close(),
                Err(error) if is_closed(&error) && before.is_some() => open(&path, false).map(drop),
                Err(error) => Err(error),
            },
            // Most machines have no `PRN` or `COM1`.
            Destination::Open { path, .. } if platform::paths::is_windows_device(&path) => {
                open(&path, false).map(drop)
            }
            // Opening a pipe would wait for its reader.
            Destination::Open { .. } | Destination::Stdout => Ok(()),
        }
    }

    /// Calls `write` with the output. A file appears only when it is complete.
    pub fn write(
        &self,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> io::Result<Written> {
        match self {
            Self::Nowhere => count(io::sink(), write),
            Self::Stdout => count(io::stdout().lock(), write),
            Self::File(path) => match Destination::of(path)? {
                Destination::File { path, before } => write_file(&path, before, write),
                Destination::Open { path, is_file } => {
                    count(BufWriter::new(open(&path, is_file)?), write)
                }
                Destination::Stdout => count(io::stdout().lock(), write),
            },
        }
    }
}

impl Destination {
    fn of(path: &Path) -> io::Result<Self> {
        let path = links::follow(path)?;
        if is_stdout(&path) {
            return Ok(Self::Stdout);
        }
        if platform::paths::is_windows_device(&path) {
            let is_file = false;
            return Ok(Self::Open { path, is_file });
        }
        let about = match fs::symlink_metadata(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Self::File { path, before: None });
            }
            about => about?,
        };
        if about.is_dir() {
            return Err(io::ErrorKind::IsADirectory.into());
        }
        if !about.is_file() {
            let is_file = about.is_symlink() && fs::metadata(&path)?.is_file();
            return Ok(Self::Open { path, is_file });
        }
        let before = about.permissions();
        // Renaming would work, but a write-protected file is meant to be kept.
        if before.readonly() {
            let words = "a write-protected file is there";
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, words));
        }
        let before = Some(before);
        Ok(Self::File { path, before })
    }
}

fn is_stdout(path: &Path) -> bool {
    STDOUT.iter().any(|name| path == Path::new(name))
}

/// Creates a temporary file in the folder of `path`.
fn create_draft(path: &Path) -> io::Result<(File, TempPath)> {
    // The name is not derived from the file's name, which may already have the greatest length.
    let draft = Builder::new()
        .prefix(".manyhands-")
        .suffix(".part")
        .make_in(folder_of(path), |draft| File::create_new(draft))?;
    Ok(draft.into_parts())
}

/// Opens an existing file. `is_continued` appends to it.
fn open(path: &Path, is_continued: bool) -> io::Result<File> {
    OpenOptions::new()
        .write(true)
        .append(is_continued)
        .open(path)
}

/// Whether the user may not create files in the folder. The existing file may still be writable.
fn is_closed(error: &io::Error) -> bool {
    use io::ErrorKind::{PermissionDenied, ReadOnlyFilesystem};
    matches!(error.kind(), PermissionDenied | ReadOnlyFilesystem)
}

fn write_file(
    path: &Path,
    before: Option<Permissions>,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<Written> {
    let replaced = before.is_some();
    let (file, draft) = match create_draft(path) {
        Err(error) if replaced && is_closed(&error) => {
            let file = open(path, false)?;
            file.set_len(0)?;
            let written = count(BufWriter::new(&file), write)?;
            private_file::sync(&file)?;
            return Ok(Written {
                replaced,
                ..written
            });
        }
        created => created?,
    };
    let written = count(BufWriter::new(&file), write)?;
    if let Some(permissions) = before {
        file.set_permissions(permissions)?;
    }
    private_file::sync(&file)?;
    put_in_place(&draft, path)?;
    Ok(Written {
        replaced,
        ..written
    })
}

fn put_in_place(draft: &Path, path: &Path) -> io::Result<()> {
    match fs::rename(draft, path) {
        // A file that is mounted by itself, as in containers, cannot be replaced. Overwrite it.
        Err(error) if error.kind() == io::ErrorKind::ResourceBusy => {
            let mut file = open(path, false)?;
            file.set_len(0)?;
            io::copy(&mut File::open(draft)?, &mut file)?;
            private_file::sync(&file)?;
            fs::remove_file(draft)
        }
        renamed => renamed,
    }
}

struct Counting<W> {
    out: W,
    bytes: u64,
    hash: Sha256,
}

impl<W: Write> Write for Counting<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = self.out.write(bytes)?;
        self.hash.update(bytes.get(..taken).unwrap_or_default());
        self.bytes += taken as u64;
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

fn count(
    out: impl Write,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<Written> {
    let mut counting = Counting {
        out,
        bytes: 0,
        hash: Sha256::new(),
    };
    write(&mut counting)?;
    counting.flush()?;
    Ok(Written {
        bytes: counting.bytes,
        sha256: Digest(counting.hash.finalize().into()),
        replaced: false,
    })
}

#[cfg(test)]
mod tests;
