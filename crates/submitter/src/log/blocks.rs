//! Reads blocks and entries of a ledger as JSON. Callers check them.

use super::LogPaths;
use super::error::LedgerError;
use crate::error::ClientError;
use serde::de::DeserializeOwned;
use shared::api::ledger::{BlockView, BlocksPage, EntryView};

/// Size limit for an answer, bytes: 256 entries of 64 KiB, and some room.
const MAX_BYTES: u64 = 17 << 20;

async fn json<S: LogPaths, T: DeserializeOwned>(source: &S, path: &str) -> Result<T, LedgerError> {
    let bytes = source.expect(path, MAX_BYTES).await?;
    serde_json::from_slice(&bytes).map_err(|error| {
        let error = ClientError::NotUnderstood {
            url: source.name(),
            reason: format!("{path}: {error}"),
        };
        error.into()
    })
}

/// Blocks below a height, newest first.
pub async fn list<S: LogPaths>(
    source: &S,
    before: Option<u64>,
    limit: u32,
) -> Result<BlocksPage, LedgerError> {
    let before = before.map_or_else(String::new, |before| format!("&before={before}"));
    json(source, &format!("blocks?limit={limit}{before}")).await
}

/// The newest block. It may have no certificate yet. `None` if the ledger has no block.
pub async fn newest<S: LogPaths>(source: &S) -> Result<Option<BlockView>, LedgerError> {
    Ok(list(source, None, 1).await?.blocks.into_iter().next())
}

/// One block, without its entries.
pub async fn at<S: LogPaths>(source: &S, height: u64) -> Result<BlockView, LedgerError> {
    let page = list(source, height.checked_add(1), 1).await?;
    let mut found = page.blocks.into_iter();
    let found = found.next().filter(|block| block.height == height);
    found.ok_or_else(|| LedgerError::NotFound(format!("there is no block {height}")))
}

pub async fn entry<S: LogPaths>(source: &S, index: u64) -> Result<EntryView, LedgerError> {
    json(source, &format!("entries/{index}")).await
}

/// Fails if the source does not have the blocks of a checkpoint with `size` entries. A coordinator
/// serves the newest checkpoint that it knows, and the rest from any storage node that answers.
pub async fn check_not_behind<S: LogPaths>(source: &S, size: u64) -> Result<(), LedgerError> {
    match newest(source).await {
        Ok(Some(block)) if block.size < size => {
            Err(source.lacks(format!("the blocks after block {}", block.height)))
        }
        Err(LedgerError::Client(error)) if error.is_temporary() => Err(error.into()),
        // A plain copy of a ledger has no list of blocks.
        Ok(_) | Err(_) => Ok(()),
    }
}
