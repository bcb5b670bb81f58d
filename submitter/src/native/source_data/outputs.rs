//! Outputs that were published as a version, to reduce them to the result of their job.

use super::{FetchedChunk, fetch_chunks};
use crate::collection::Host as _;
use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::spool::{Piece, Spool};
use futures_util::TryStreamExt as _;
use shared::ids::SourceId;
use shared::job::leaf::Leaf;

/// Downloads the chunks of the version `source` to `spool`, and returns their places in the same
/// order. `on_chunk` gets the length of each.
pub async fn fetch_outputs(
    client: &ApiClient,
    source: SourceId,
    chunks: &[Leaf],
    spool: &mut Spool,
    on_chunk: impl Fn(u64),
) -> Result<Vec<Piece>, ClientError> {
    let fetching = fetch_chunks(client, source, chunks, |_| None);
    let mut fetching = std::pin::pin!(fetching);
    let mut outputs = Vec::with_capacity(chunks.len());
    while let Some(chunk) = fetching.try_next().await? {
        let FetchedChunk { sha256, bytes, .. } = chunk;
        on_chunk(bytes.len() as u64);
        outputs.push(spool.store(&bytes, sha256)?);
    }
    Ok(outputs)
}
