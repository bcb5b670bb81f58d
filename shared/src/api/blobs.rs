//! Blob uploads and downloads: `PUT, HEAD, GET blobs/{sha256}` and `POST blobs`.

use crate::ids::Digest;
use serde::{Deserialize, Serialize};

/// Answer to an upload. It is the same whether or not the server already had the bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BlobStored {
    /// SHA-256 of the bytes.
    pub sha256: Digest,
    /// Length in bytes.
    pub len: u64,
}

/// Largest blob in a batch (`POST blobs`), bytes.
pub const MAX_BATCHED_BYTES: usize = 64 << 10;
/// Largest body of a batch, bytes.
pub const MAX_BATCH_BYTES: usize = 1 << 20;
/// Maximum number of blobs in a batch.
pub const MAX_BATCH_BLOBS: usize = 1000;

/// Answer to the upload of a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BatchStored {
    /// Number of blobs in the batch.
    pub blobs: u32,
}

/// The body of a batch: each blob behind its length, which has 4 bytes and is big-endian.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Batch {
    body: Vec<u8>,
    blobs: usize,
}

impl Batch {
    /// Adds a blob. Returns `false` if it is too large, or the batch is full.
    #[must_use]
    pub fn push(&mut self, blob: &[u8]) -> bool {
        let fits = blob.len() <= MAX_BATCHED_BYTES
            && self.blobs < MAX_BATCH_BLOBS
            && self.body.len() + 4 + blob.len() <= MAX_BATCH_BYTES;
        if let Ok(len) = u32::try_from(blob.len())
            && fits
        {
            self.body.extend(len.to_be_bytes());
            self.body.extend(blob);
            self.blobs += 1;
        }
        fits
    }

    pub const fn is_empty(&self) -> bool {
        self.blobs == 0
    }

    pub fn into_body(self) -> Vec<u8> {
        self.body
    }

    /// The blobs in a body. The error says what is wrong with it.
    pub fn read(mut body: &[u8]) -> Result<Vec<&[u8]>, String> {
        let mut blobs = Vec::new();
        while !body.is_empty() {
            let number = blobs.len() + 1;
            let cut = || format!("the body ends inside blob {number}");
            let (len, rest) = body.split_first_chunk().ok_or_else(cut)?;
            let len = u32::from_be_bytes(*len) as usize;
            if len > MAX_BATCHED_BYTES || number > MAX_BATCH_BLOBS {
                return Err(format!(
                    "blob {number} has {len} bytes: a batch has at most {MAX_BATCH_BLOBS} blobs of {MAX_BATCHED_BYTES} bytes"
                ));
            }
            let (blob, rest) = rest.split_at_checked(len).ok_or_else(cut)?;
            blobs.push(blob);
            body = rest;
        }
        Ok(blobs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_batch_takes_is_read_back_and_nothing_else_is() {
        let mut batch = Batch::default();
        assert!(!batch.push(&vec![0; MAX_BATCHED_BYTES + 1]) && batch.is_empty());
        assert!(batch.push(b"") && batch.push(b"abc"));
        let body = batch.clone().into_body();
        assert_eq!(Batch::read(&body), Ok(vec![&b""[..], b"abc"]));
        for len in [1, 6, 10] {
            assert!(Batch::read(&body[..len]).is_err(), "{len}");
        }
        while batch.push(b"") {}
        let full = batch.into_body();
        assert_eq!(Batch::read(&full).unwrap().len(), MAX_BATCH_BLOBS);
        assert!(Batch::read(&[full, vec![0; 4]].concat()).is_err());
    }
}
