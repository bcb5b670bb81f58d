//! Reads the entries that concern one volunteer, with their audit paths.

use super::log::{Log, damaged};
use crate::error::Result;
use shared::api::ledger::{MAX_PAGE, NodeEntries, ProvenEntry};
use shared::crypto::merkle::Plan;
use shared::ids::NodeKey;
use std::collections::BTreeMap;

/// Blocks with entries of the volunteer that one page reads.
const MAX_BLOCKS: usize = 64;

impl Log {
    /// A page that begins at index `from`, in the log of `size` entries. `None` if the log is
    /// shorter.
    pub(crate) async fn node_entries(
        &self,
        node: NodeKey,
        from: u64,
        size: u64,
    ) -> Result<Option<NodeEntries>> {
        if size > self.view().place().size {
            return Ok(None);
        }
        let named = self.db.node_entries(node, from..size, MAX_PAGE).await?;
        let mut is_last_page = named.len() < MAX_PAGE as usize;
        let mut blocks = self.blocks_with(named).await?;
        if blocks.len() > MAX_BLOCKS {
            blocks.truncate(MAX_BLOCKS);
            is_last_page = false;
        }
        let mut indexes = Vec::new();
        let mut end = from;
        for (block, named) in blocks {
            end = named.last().map_or(end, |last| last + 1);
            indexes.extend(named);
            let header = block.size - 1;
            indexes.push(header);
        }
        indexes.extend(self.db.node_voids(node, from..end).await?);
        indexes.retain(|index| *index < size);
        let mut tiles = BTreeMap::new();
        let mut entries = Vec::new();
        for (index, entry) in self.entries_at(indexes).await? {
            let plan = Plan::inclusion(index, size).map_err(|_| damaged(index))?;
            let path = self.hashes_with(&plan, &mut tiles).await?;
            entries.push(ProvenEntry { index, entry, path });
        }
        let next = (!is_last_page).then_some(end);
        Ok(Some(NodeEntries { entries, next }))
    }
}
