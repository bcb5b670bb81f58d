//! Reads blocks. Each header must be in the log under the head, and the entries must match their
//! block's header.

use super::fetch::Routes;
use super::{broken, check_error};
use page_protocol::ledger::{Block, BlockPage, CheckError, Head, ListedBlock, RawEntry};
use page_protocol::submit::Fault;
use shared::api::ledger::BlockView;
use shared::crypto::merkle::{leaf_hash, tree_hash};
use shared::ledger::entry::header::Header;
use shared::ledger::rules::{LedgerRule, MAX_BLOCK_ENTRIES};
use submitter::log::blocks;
use submitter::log::reader::LogReader;

/// Lists blocks below the height `before`, newest first.
pub(super) async fn read_block_page(
    head: &Head,
    before: Option<u64>,
    limit: u32,
) -> Result<BlockPage, CheckError> {
    let page = blocks::list(&Routes, before, limit).await;
    let page = page.map_err(check_error)?;
    let mut log = LogReader::new(&Routes, head.size);
    let mut blocks = Vec::new();
    for served in page.blocks {
        let (header, view) = header_of(head, &served)?;
        let checked = match included(head, &mut log, &header, &view).await {
            Ok(is_included) => is_included.then_some(Ok(())),
            Err(CheckError::Broken(fault)) => Some(Err(fault)),
            Err(error) => return Err(error),
        };
        blocks.push(ListedBlock { view, checked });
    }
    Ok(BlockPage {
        blocks,
        next: page.next,
    })
}

/// Reads one block and checks its entries against its header.
pub(super) async fn read_block(head: &Head, height: u64) -> Result<Block, CheckError> {
    let served = blocks::at(&Routes, height).await.map_err(check_error)?;
    let (header, view) = header_of(head, &served)?;
    let mut log = LogReader::new(&Routes, head.size);
    let entries = if included(head, &mut log, &header, &view).await? {
        let entries = entries_of(&log, &header).await?;
        Some(entries.into_iter().map(RawEntry).collect())
    } else {
        None
    };
    Ok(Block { view, entries })
}

/// Decodes a block's signed header. The view is built from it, because the other fields of the
/// server's answer are not signed.
fn header_of(head: &Head, served: &BlockView) -> Result<(Header, BlockView), CheckError> {
    let chain = head.chain();
    let header = Header::decode_signed(chain, &served.header);
    let header = header.map_err(|error| Fault::from(LedgerRule::from(error)))?;
    if header.height != served.height {
        let words = format!("it is the header of block {}", header.height);
        return broken("height", words);
    }
    let view = BlockView {
        height: header.height,
        epoch: header.epoch,
        first_index: header.first_index,
        count: header.count,
        size: header.size(),
        header_hash: header.hash(chain),
        prev_header_hash: header.prev_header_hash,
        time_ms: header.time_ms,
        leader_key: header.leader_key,
        policy_sha256: header.policy_sha256,
        header: served.header.clone(),
    };
    Ok((header, view))
}

/// Whether the head covers the block. If so, its header must be in the log.
async fn included(
    head: &Head,
    log: &mut LogReader<'_, Routes>,
    header: &Header,
    view: &BlockView,
) -> Result<bool, CheckError> {
    if header.size() > head.size {
        return Ok(false);
    }
    let leaf = leaf_hash(&view.header);
    let checked = log.check_inclusion(leaf, header.index(), head.root).await;
    checked.map(|()| true).map_err(check_error)
}

async fn entries_of(
    log: &LogReader<'_, Routes>,
    header: &Header,
) -> Result<Vec<Vec<u8>>, CheckError> {
    if header.count as usize > MAX_BLOCK_ENTRIES {
        let words = format!("a block of {} entries", header.count);
        return broken("count", words);
    }
    let entries = log.entries(header.first_index, header.index()).await;
    let entries = entries.map_err(check_error)?;
    if tree_hash(&entries) != header.body_root {
        return broken("body_root", "the entries are not those of the header");
    }
    Ok(entries)
}
