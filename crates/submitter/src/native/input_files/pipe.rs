//! Inputs that can be read only once: standard input, named pipes, `<(command)`. They are copied to
//! a spool, because a job's input is read twice: to hash it and to upload it.

use crate::spool::{Piece, Spool};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

/// Size of the copy buffer, bytes.
const PIECE_BYTES: usize = 256 << 10;

/// A source that can be read only once, and its copy.
#[derive(Debug)]
pub(super) struct Pipe {
    /// `None` for standard input.
    path: Option<PathBuf>,
    spooled: Mutex<Option<(Spool, Piece)>>,
}

impl Pipe {
    pub(super) const fn standard_input() -> Self {
        Self {
            path: None,
            spooled: Mutex::new(None),
        }
    }

    pub(super) fn at(path: &Path) -> Self {
        Self {
            path: Some(path.to_owned()),
            spooled: Mutex::new(None),
        }
    }

    pub(super) fn holding(bytes: &[u8]) -> io::Result<Self> {
        Ok(Self {
            path: None,
            spooled: Mutex::new(Some(copy(bytes)?)),
        })
    }

    /// Reads from the beginning. The first call waits until the pipe is closed.
    pub(super) fn read(&self) -> io::Result<impl Read + use<>> {
        let mut spooled = self.spooled.lock().unwrap_or_else(PoisonError::into_inner);
        if spooled.is_none() {
            *spooled = Some(match &self.path {
                Some(path) => copy(File::open(path)?)?,
                None => copy(io::stdin().lock())?,
            });
        }
        match &*spooled {
            Some((spool, piece)) => spool.reader(*piece),
            None => Err(io::ErrorKind::NotFound.into()),
        }
    }
}

fn copy(mut source: impl Read) -> io::Result<(Spool, Piece)> {
    let mut spool = Spool::new(&large_files()).map_err(io::Error::other)?;
    let mut buffer = vec![0; PIECE_BYTES];
    let mut whole = Piece::default();
    loop {
        let len = match source.read(&mut buffer) {
            Ok(0) => return Ok((spool, whole)),
            Ok(len) => len,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        };
        let bytes = buffer.get(..len).unwrap_or_default();
        whole.len += spool.append(bytes).map_err(io::Error::other)?.len;
    }
}

/// Directory for large temporary files: `TMPDIR`, otherwise `/var/tmp`, because `/tmp` is in memory
/// on many systems.
fn large_files() -> PathBuf {
    let chosen = std::env::temp_dir();
    let on_disk = Path::new("/var/tmp");
    if chosen == Path::new("/tmp") && on_disk.is_dir() {
        return on_disk.to_owned();
    }
    chosen
}
