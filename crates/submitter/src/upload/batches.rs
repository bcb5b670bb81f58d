//! Gathers small chunks, so that one request uploads many of them.

use super::Chunk;
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::blobs::{Batch, MAX_BATCHED_BYTES};
use std::mem::take;

/// What one request uploads.
#[derive(Debug)]
pub(super) enum Upload {
    One(Chunk),
    /// With the length of all its chunks.
    Many(Batch, u64),
}

impl Upload {
    /// Returns the length of its chunks.
    pub(super) async fn send<T: Transport>(self, client: &Client<T>) -> Result<u64, ClientError> {
        match self {
            Self::One(Chunk { sha256, bytes }) => {
                let len = bytes.len() as u64;
                client.put_blob(sha256, bytes).await.map(|_| len)
            }
            Self::Many(batch, len) => client.put_blobs(batch).await.map(|_| len),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Batches {
    batch: Batch,
    len: u64,
}

impl Batches {
    /// Takes a chunk, and returns what is ready to be sent.
    pub(super) fn add(&mut self, chunk: Chunk) -> Option<Upload> {
        if chunk.bytes.len() > MAX_BATCHED_BYTES {
            return Some(Upload::One(chunk));
        }
        let mut full = None;
        while !self.batch.push(&chunk.bytes) {
            full = self.rest();
        }
        self.len += chunk.bytes.len() as u64;
        full
    }

    /// The chunks that `add` has not returned yet.
    pub(super) fn rest(&mut self) -> Option<Upload> {
        let (batch, len) = (take(&mut self.batch), take(&mut self.len));
        (!batch.is_empty()).then_some(Upload::Many(batch, len))
    }
}
