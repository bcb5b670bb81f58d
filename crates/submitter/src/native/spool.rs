//! Temporary file for outputs, and for inputs that can be read only once. It has no name, so
//! nothing is left when the process ends.

use crate::collection::Host;
use crate::error::ClientError;
use platform::files::FileExt as _;
use platform::private_file;
use shared::api::jobs::TaskResult;
use shared::ids::Digest;
use shared::job::verified_job::{Decision, VerifiedJob, VerifyError};
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use submitter_core::folding::joining::{Joining, Part, is_open_text};

/// An append-only temporary file.
#[derive(Debug)]
pub struct Spool {
    file: File,
    len: u64,
    /// Directory of the file, for messages.
    directory: PathBuf,
}

/// Position of some bytes in a spool.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Piece {
    offset: u64,
    pub len: u64,
    /// Whether they are text without a final line feed.
    is_open_text: bool,
    /// Their hash, if they are the verified output of a task.
    pub(crate) sha256: Option<Digest>,
}

impl submitter_core::folding::Piece for Piece {
    fn len_bytes(&self) -> u64 {
        self.len
    }

    fn is_open_text(&self) -> bool {
        self.is_open_text
    }
}

/// Size of the copy buffer, bytes.
const COPY_BYTES: u64 = 1 << 20;

impl Spool {
    /// Makes an empty spool in `directory`, which is created if needed.
    pub fn new(directory: &Path) -> Result<Self, ClientError> {
        let file = std::fs::create_dir_all(directory)
            .and_then(|()| private_file::nameless(directory))
            .map_err(|error| ClientError::file(directory, error))?;
        let directory = directory.to_owned();
        Ok(Self {
            file,
            len: 0,
            directory,
        })
    }

    /// Another handle of the same file, which has what was appended until now.
    pub(crate) fn try_clone(&self) -> Result<Self, ClientError> {
        let file = self.file.try_clone();
        Ok(Self {
            file: file.map_err(|error| ClientError::file(&self.directory, error))?,
            len: self.len,
            directory: self.directory.clone(),
        })
    }

    pub fn append(&mut self, bytes: &[u8]) -> Result<Piece, ClientError> {
        let piece = Piece {
            offset: self.len,
            len: bytes.len() as u64,
            is_open_text: is_open_text(bytes),
            sha256: None,
        };
        let written = self.file.write_all_at(bytes, self.len);
        written.map_err(|error| ClientError::file(&self.directory, error))?;
        self.len += piece.len;
        Ok(piece)
    }

    /// Reads and joins pieces.
    pub fn read(&self, joining: Joining, pieces: &[Piece]) -> Result<Vec<u8>, ClientError> {
        let total: u64 = pieces.iter().map(|piece| piece.len).sum();
        let mut bytes = Vec::with_capacity(usize::try_from(total).unwrap_or_default());
        self.copy(joining, pieces, &mut bytes)
            .map_err(|error| ClientError::file(&self.directory, error))?;
        Ok(bytes)
    }

    /// Fills `into` from byte `at` of a piece on.
    pub(crate) fn read_part(&self, piece: &Piece, at: u64, into: &mut [u8]) -> io::Result<()> {
        if at.saturating_add(into.len() as u64) > piece.len {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.file.read_exact_at(into, piece.offset + at)
    }

    /// Reads a piece as a stream. It stays readable after the spool is dropped.
    pub fn reader(&self, piece: Piece) -> io::Result<impl io::Read + use<>> {
        Ok(PieceReader {
            file: self.file.try_clone()?,
            rest: piece,
        })
    }

    /// Joins pieces and writes them to `out`.
    pub fn copy(&self, joining: Joining, pieces: &[Piece], out: &mut impl Write) -> io::Result<()> {
        let mut buffer = Vec::new();
        for part in joining.join(pieces) {
            let Part::Output(piece) = part else {
                out.write_all(b"\n")?;
                continue;
            };
            let mut at = 0;
            while at < piece.len {
                let part = (piece.len - at).min(COPY_BYTES);
                buffer.resize(usize::try_from(part).unwrap_or_default(), 0);
                self.file.read_exact_at(&mut buffer, piece.offset + at)?;
                out.write_all(&buffer)?;
                at += part;
            }
        }
        Ok(())
    }
}

impl Host for Spool {
    type Piece = Piece;

    fn store(&mut self, output: &[u8], sha256: Digest) -> Result<Piece, ClientError> {
        Ok(Piece {
            sha256: Some(sha256),
            ..self.append(output)?
        })
    }

    async fn load(&self, piece: &Piece) -> Result<Vec<u8>, ClientError> {
        self.read(Joining::Bytes, &[*piece])
    }

    async fn check(
        job: &Arc<VerifiedJob>,
        results: Vec<TaskResult>,
    ) -> Result<Vec<(TaskResult, Decision)>, VerifyError> {
        let job = Arc::clone(job);
        let checking = tokio::task::spawn_blocking(move || check_all(&job, results));
        checking
            .await
            .expect("checking a certificate does not panic")
    }
}

/// Checks every entry, on all cores.
fn check_all(
    job: &VerifiedJob,
    results: Vec<TaskResult>,
) -> Result<Vec<(TaskResult, Decision)>, VerifyError> {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let share = results.len().div_ceil(cores).max(1);
    let check = |share: &[TaskResult]| -> Result<Vec<Decision>, VerifyError> {
        share.iter().map(|result| job.check(result)).collect()
    };
    let decisions: Vec<Result<Vec<Decision>, VerifyError>> = std::thread::scope(|scope| {
        let threads: Vec<_> = results
            .chunks(share)
            .map(|share| scope.spawn(move || check(share)))
            .collect();
        threads
            .into_iter()
            .map(|thread| {
                thread
                    .join()
                    .expect("checking a certificate does not panic")
            })
            .collect()
    });
    let mut checked = Vec::with_capacity(results.len());
    for share in decisions {
        checked.extend(share?);
    }
    Ok(results.into_iter().zip(checked).collect())
}

/// Reads a piece without moving the file's own position.
struct PieceReader {
    file: File,
    rest: Piece,
}

impl io::Read for PieceReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let most = usize::try_from(self.rest.len).unwrap_or(usize::MAX);
        let len = out.len().min(most);
        let read = self
            .file
            .read_at(out.get_mut(..len).unwrap_or_default(), self.rest.offset)?;
        self.rest.offset += read as u64;
        self.rest.len -= read as u64;
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_are_read_back_in_any_order_and_nothing_is_left() {
        let scratch = tempfile::tempdir().unwrap();
        let directory = scratch.path().join("spool");
        let mut spool = Spool::new(&directory).unwrap();
        let big = vec![7; 3_000_000];
        let first = spool.append(b"one").unwrap();
        let second = spool.append(&big).unwrap();
        let empty = spool.append(b"").unwrap();
        assert_eq!(
            spool.read(Joining::Bytes, &[second, empty, first]).unwrap(),
            [big.as_slice(), b"one"].concat()
        );
        let joined = spool.read(Joining::Lines, &[first, empty, first]);
        assert_eq!(joined.unwrap(), b"one\none");
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 0);
        std::fs::remove_dir(directory).unwrap();
    }
}
