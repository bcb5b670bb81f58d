//! Content of a written file, in blocks. Unlike one `Vec`, it needs no second copy while it grows.

use super::index;
use crate::wasi::{Fault, GuestMemory};

const BLOCK_BYTES: u64 = 4096;

/// The last block is zero after the end of the file.
#[derive(Debug, Default)]
pub(in crate::wasi) struct Blocks {
    blocks: Vec<Box<[u8]>>,
    len: u64,
}

impl From<&[u8]> for Blocks {
    fn from(bytes: &[u8]) -> Self {
        let mut file = Self::default();
        file.resize(bytes.len() as u64);
        for (block, piece) in file.blocks.iter_mut().zip(bytes.chunks(index(BLOCK_BYTES))) {
            block.split_at_mut(piece.len()).0.copy_from_slice(piece);
        }
        file
    }
}

impl Blocks {
    /// Space that a file of this length takes, bytes.
    pub(super) const fn space(len: u64) -> u64 {
        len.div_ceil(BLOCK_BYTES).saturating_mul(BLOCK_BYTES)
    }

    pub(in crate::wasi) const fn len(&self) -> u64 {
        self.len
    }

    pub(super) fn resize(&mut self, len: u64) {
        let count = index(len.div_ceil(BLOCK_BYTES));
        self.blocks
            .resize_with(count, || vec![0; index(BLOCK_BYTES)].into());
        if len < self.len {
            self.piece_mut(len).unwrap_or_default().fill(0);
            if count <= self.blocks.capacity() / 4 {
                self.blocks.shrink_to_fit();
            }
        }
        self.len = len;
    }

    /// The bytes from `from` to the end of its block.
    pub(super) fn piece(&self, from: u64) -> Option<&[u8]> {
        let block = self.blocks.get(index(from / BLOCK_BYTES))?;
        block.get(index(from % BLOCK_BYTES)..)
    }

    fn piece_mut(&mut self, from: u64) -> Option<&mut [u8]> {
        let block = self.blocks.get_mut(index(from / BLOCK_BYTES))?;
        block.get_mut(index(from % BLOCK_BYTES)..)
    }

    /// Copies a buffer of the guest to offset `to`. The file must be long enough.
    pub(in crate::wasi) fn write(
        &mut self,
        memory: &impl GuestMemory,
        mut to: u64,
        (mut at, mut len): (u32, u32),
    ) -> Result<(), Fault> {
        while len > 0 {
            let piece = self.piece_mut(to).ok_or(Fault)?;
            let now = u32::try_from(piece.len()).map_or(len, |all| all.min(len));
            memory.read(at, piece.split_at_mut(now as usize).0)?;
            (to, at, len) = (to + u64::from(now), at.wrapping_add(now), len - now);
        }
        Ok(())
    }

    pub(in crate::wasi) fn to_vec(&self) -> Vec<u8> {
        let mut bytes = self.blocks.concat();
        bytes.truncate(index(self.len));
        bytes.shrink_to_fit();
        bytes
    }
}
