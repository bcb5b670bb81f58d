//! A blob that still arrives. It waits in a temporary file, so that a slow sender holds little
//! memory, and bytes with a wrong hash never reach a store.

use bytes::Bytes;
use platform::private_file;
use sha2::{Digest as _, Sha256};
use shared::ids::Digest;
use std::io;
use std::path::PathBuf;
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};
use tokio::sync::{Semaphore, SemaphorePermit};

/// An upload holds about this much in memory while it arrives.
const BUFFER_BYTES: usize = 512 << 10;
/// Memory for all uploads of the process that are complete and are being stored, KiB.
const STORING_KIB: u32 = 128 << 10;
static STORING: Semaphore = Semaphore::const_new(STORING_KIB as usize);

#[derive(Debug)]
pub struct Incoming {
    /// Where the temporary file is made.
    folder: PathBuf,
    hasher: Sha256,
    len: u64,
    buffer: Vec<u8>,
    file: Option<File>,
}

/// All bytes of an upload. Other large uploads may wait until this is dropped.
#[derive(Debug)]
pub struct Received {
    pub bytes: Bytes,
    _memory: Option<SemaphorePermit<'static>>,
}

impl Incoming {
    pub fn new(folder: PathBuf) -> Self {
        Self {
            folder,
            hasher: Sha256::new(),
            len: 0,
            buffer: Vec::new(),
            file: None,
        }
    }

    /// Number of bytes so far.
    pub const fn received(&self) -> u64 {
        self.len
    }

    /// Hash of the bytes so far.
    pub fn sha256(&self) -> Digest {
        Digest(self.hasher.clone().finalize().into())
    }

    pub async fn push(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.len = self.len.saturating_add(bytes.len() as u64);
        self.hasher.update(bytes);
        self.buffer.extend_from_slice(bytes);
        if self.buffer.len() > BUFFER_BYTES {
            let file = match &mut self.file {
                Some(file) => file,
                none => none.insert(private_file::nameless(&self.folder)?.into()),
            };
            file.write_all(&self.buffer).await?;
            self.buffer.clear();
        }
        Ok(())
    }

    pub async fn finish(self) -> io::Result<Received> {
        let Some(mut file) = self.file else {
            let bytes = self.buffer.into();
            return Ok(Received {
                bytes,
                _memory: None,
            });
        };
        let kib = u32::try_from(self.len >> 10).unwrap_or(u32::MAX);
        // This cannot fail, as the semaphore is never closed.
        let memory = STORING.acquire_many(kib.min(STORING_KIB)).await.ok();
        // tokio reports a failed write only with the next one, or here.
        file.flush().await?;
        file.rewind().await?;
        let mut bytes = Vec::with_capacity(usize::try_from(self.len).unwrap_or(0));
        file.read_to_end(&mut bytes).await?;
        bytes.extend_from_slice(&self.buffer);
        Ok(Received {
            bytes: bytes.into(),
            _memory: memory,
        })
    }
}
