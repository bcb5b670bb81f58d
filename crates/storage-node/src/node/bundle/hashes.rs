//! Audit paths for entries in ascending order. Neighbours share most hashes, so these are cached.

use crate::error::{Result, StorageError};
use crate::node::log::{Log, damaged};
use shared::crypto::merkle::{NodeId, Plan, leaf_hash};
use shared::ids::Digest;
use shared::ledger::bundle::Record;
use shared::ledger::log::tiles::{Tile, TileId};
use std::collections::BTreeMap;

/// Cached hashes of 48 bytes and tiles of 8 KiB. One path needs far fewer.
const MAX_HASHES: usize = 8192;
const MAX_TILES: usize = 64;

/// Recently used hashes of the tree.
#[derive(Debug, Default)]
pub(super) struct Hashes {
    tiles: BTreeMap<TileId, Tile>,
    nodes: BTreeMap<NodeId, Digest>,
}

impl Hashes {
    /// Computes the hashes of a proof plan.
    async fn of(&mut self, log: &Log, plan: &Plan) -> Result<Vec<Digest>> {
        if self.nodes.len() > MAX_HASHES {
            self.nodes.clear();
        }
        for needed in plan.needs() {
            if !self.nodes.contains_key(&needed)
                && let Some(hash) = self.compute(log, needed).await?
            {
                self.nodes.insert(needed, hash);
            }
        }
        let lookup = |needed: NodeId| self.nodes.get(&needed).copied();
        plan.build(lookup).map_err(|missing| StorageError::Damaged {
            what: missing.to_string(),
        })
    }

    async fn leaf(&mut self, log: &Log, index: u64) -> Result<Option<Digest>> {
        self.compute(log, NodeId { level: 0, index }).await
    }

    async fn compute(&mut self, log: &Log, needed: NodeId) -> Result<Option<Digest>> {
        let id = TileId::of_node(needed);
        if !self.tiles.contains_key(&id) {
            if self.tiles.len() >= MAX_TILES {
                self.tiles.clear();
            }
            if let Some(tile) = log.db.tile(id).await? {
                self.tiles.insert(id, tile);
            }
        }
        Ok(self.tiles.get(&id).and_then(|tile| tile.node(needed)))
    }

    /// An entry with its audit path in the tree of the first `size` entries.
    pub(super) async fn record(&mut self, log: &Log, index: u64, size: u64) -> Result<Record> {
        let entry = log.entries(index, 1).await?;
        let entry = entry.and_then(|entry| entry.into_iter().next());
        let entry = entry.ok_or_else(|| damaged(index))?;
        self.prove(log, index, entry, size).await
    }

    pub(super) async fn prove(
        &mut self,
        log: &Log,
        index: u64,
        entry: Vec<u8>,
        size: u64,
    ) -> Result<Record> {
        if self.leaf(log, index).await? != Some(leaf_hash(&entry)) {
            return Err(damaged(index));
        }
        let plan = Plan::inclusion(index, size).map_err(|_| damaged(index))?;
        let path = self.of(log, &plan).await?;
        Ok(Record { index, entry, path })
    }
}
