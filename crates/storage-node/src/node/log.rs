//! Reads the committed log. Records are compared with the cosigned hashes before they are returned.

use super::View;
use super::damage::Damage;
use crate::db::{BlockRow, Db};
use crate::error::{Result, StorageError};
use crate::quorum::Quorum;
use crate::wire::{Blocks, CommittedBlock, LeafList};
use shared::crypto::merkle::{NodeId, Plan, leaf_hash};
use shared::ids::{ChainId, Digest};
use shared::ledger::entry::{Entry, kind_of};
use shared::ledger::log::note::Note;
use shared::ledger::log::proof::TlogProof;
use shared::ledger::log::tiles::{Tile, TileId};
use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

/// Maximum number of entries in one answer of [`Log::blocks`]. A larger first block is sent
/// whole.
const PACKAGE_ENTRIES: usize = 256;

/// The committed log.
#[derive(Debug)]
pub struct Log {
    pub(super) db: Db,
    pub(super) damage: Arc<Damage>,
    /// Copy of the node's state for reads, which do not wait for a block.
    pub(super) view: RwLock<Arc<View>>,
}

impl Log {
    pub(super) fn view(&self) -> Arc<View> {
        let view = self.view.read().unwrap_or_else(PoisonError::into_inner);
        view.clone()
    }

    pub(super) fn set_view(&self, view: View) {
        *self.view.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(view);
    }

    /// Computes the hashes of a proof plan from the tiles.
    pub(crate) async fn hashes(&self, plan: &Plan) -> Result<Vec<Digest>> {
        self.hashes_with(plan, &mut BTreeMap::new()).await
    }

    /// The same, for several plans that share the tiles that were read.
    pub(super) async fn hashes_with(
        &self,
        plan: &Plan,
        tiles: &mut BTreeMap<TileId, Tile>,
    ) -> Result<Vec<Digest>> {
        for node in plan.needs() {
            let id = TileId::of_node(node);
            if !tiles.contains_key(&id)
                && let Some(tile) = self.db.tile(id).await?
            {
                tiles.insert(id, tile);
            }
        }
        let lookup = |node: NodeId| tiles.get(&TileId::of_node(node))?.node(node);
        plan.build(lookup).map_err(|missing| StorageError::Damaged {
            what: missing.to_string(),
        })
    }

    /// The first `width` hashes of a tile; `None` when the committed log has fewer.
    pub(crate) async fn tile(&self, tile: TileId, width: u16) -> Result<Option<Vec<u8>>> {
        if width > tile.width_at(self.view().place().size) {
            return Ok(None);
        }
        let found = self.db.tile(tile).await?;
        let cut = found.and_then(|mut tile| {
            let width = usize::from(width);
            let is_there = tile.hashes.len() >= width;
            tile.hashes.truncate(width);
            is_there.then(|| tile.to_bytes())
        });
        cut.map(Some).ok_or_else(|| StorageError::Damaged {
            what: format!("tile {} of level {}", tile.n, tile.level),
        })
    }

    /// Reads `count` entries from `first` on and checks their leaf hashes. `None` when the log is
    /// shorter.
    pub(crate) async fn entries(&self, first: u64, count: u16) -> Result<Option<Vec<Vec<u8>>>> {
        self.damage.report(self.read_entries(first, count).await)
    }

    async fn read_entries(&self, first: u64, count: u16) -> Result<Option<Vec<Vec<u8>>>> {
        let end = first.saturating_add(u64::from(count));
        if end > self.view().place().size || count == 0 {
            return Ok(None);
        }
        let mut entries: Vec<Vec<u8>> = Vec::with_capacity(usize::from(count));
        while entries.len() < usize::from(count) {
            let at = first + entries.len() as u64;
            let block = self.block_with(at).await?;
            let skip = usize::try_from(at - block.first_index).unwrap_or(usize::MAX);
            let of_block = self.db.entries(block.height).await?;
            let left = usize::from(count) - entries.len();
            let before = entries.len();
            entries.extend(of_block.into_iter().skip(skip).take(left));
            if entries.len() == before {
                return Err(damaged(at));
            }
        }
        self.check_entries(first, &entries).await?;
        Ok(Some(entries))
    }

    /// The committed block that holds the entry.
    pub(crate) async fn block_with(&self, index: u64) -> Result<BlockRow> {
        let block = self.db.block_of(index).await?;
        block.ok_or_else(|| damaged(index))
    }

    /// The committed blocks that hold these entries, each with the indexes of its entries.
    pub(super) async fn blocks_with(
        &self,
        mut indexes: Vec<u64>,
    ) -> Result<Vec<(BlockRow, Vec<u64>)>> {
        indexes.sort_unstable();
        indexes.dedup();
        let mut blocks: Vec<(BlockRow, Vec<u64>)> = Vec::new();
        for index in indexes {
            match blocks.last_mut() {
                Some((block, indexes)) if index < block.size => indexes.push(index),
                _ => blocks.push((self.block_with(index).await?, vec![index])),
            }
        }
        Ok(blocks)
    }

    /// Reads entries of any blocks and checks their leaf hashes. Each block is read once.
    pub(super) async fn entries_at(&self, indexes: Vec<u64>) -> Result<BTreeMap<u64, Vec<u8>>> {
        let mut found = BTreeMap::new();
        for (row, indexes) in self.blocks_with(indexes).await? {
            let block = self.block(row.height).await?;
            let (_, entries) = block.ok_or_else(|| damaged(row.first_index))?;
            for index in indexes {
                let place = usize::try_from(index - row.first_index).unwrap_or(usize::MAX);
                let entry = entries.get(place).cloned();
                found.insert(index, entry.ok_or_else(|| damaged(index))?);
            }
        }
        Ok(found)
    }

    async fn check_entries(&self, first: u64, entries: &[Vec<u8>]) -> Result<()> {
        let mut open: Option<Tile> = None;
        for (index, entry) in (first..).zip(entries) {
            let node = NodeId { level: 0, index };
            let id = TileId::of_node(node);
            if open.as_ref().is_none_or(|tile| tile.id != id) {
                open = self.db.tile(id).await?;
            }
            let hash = open.as_ref().and_then(|tile| tile.node(node));
            if hash != Some(leaf_hash(entry)) {
                return Err(damaged(index));
            }
        }
        Ok(())
    }

    /// A committed block with its entries, the header last; `None` above the head.
    pub(crate) async fn block(&self, height: u64) -> Result<Option<(BlockRow, Vec<Vec<u8>>)>> {
        self.damage.report(self.read_block(height).await)
    }

    async fn read_block(&self, height: u64) -> Result<Option<(BlockRow, Vec<Vec<u8>>)>> {
        let Some(row) = self.db.block(height).await? else {
            return Ok(None);
        };
        let entries = self.db.entries(height).await?;
        if entries.len() as u64 != row.size - row.first_index {
            return Err(damaged(row.first_index));
        }
        self.check_entries(row.first_index, &entries).await?;
        Ok(Some((row, entries)))
    }

    /// Reads committed blocks from a height on, for a node that missed them.
    pub async fn blocks(&self, from: u64) -> Result<Blocks> {
        let Some(chain) = self.view().chain else {
            return Ok(Blocks { blocks: Vec::new() });
        };
        let mut blocks = Vec::new();
        let mut count = 0;
        let mut height = from;
        while count < PACKAGE_ENTRIES
            && let Some((row, mut entries)) = self.block(height).await?
        {
            if count > 0 && count + entries.len() > PACKAGE_ENTRIES {
                break;
            }
            count += entries.len();
            height += 1;
            let header = entries.pop().unwrap_or_default();
            blocks.push(CommittedBlock {
                leaf_lists: self.leaf_lists(chain, &entries).await?,
                header,
                entries,
                proof: row.proof,
            });
        }
        Ok(Blocks { blocks })
    }

    /// The newest checkpoint with the cosignatures of a quorum. `None` before there is one: readers
    /// would take any other for a broken rule.
    pub(crate) async fn checkpoint(&self) -> Result<Option<String>> {
        let certified = self.db.certified().await?;
        Ok(certified.and_then(|row| row.certificate))
    }

    /// Text of the policy that certifies [`checkpoint`](Self::checkpoint). If the newest block
    /// holds a new Policy, this is still the old one.
    pub(crate) async fn policy_of_checkpoint(&self) -> Result<Option<String>> {
        let certified = self.db.certified().await?;
        let policy = if let Some(row) = certified {
            self.db.policy_of(row.height).await?
        } else {
            let view = self.view();
            view.quorum.as_ref().map(|quorum| quorum.policy.clone())
        };
        Ok(policy.map(|policy| policy.entry.text))
    }

    /// Proof that an entry is in the log of the newest certified checkpoint. It contains the entry.
    /// `None` when the entry is not in that log.
    pub(crate) async fn proof(&self, index: u64) -> Result<Option<TlogProof>> {
        let Some(row) = self.db.certified().await? else {
            return Ok(None);
        };
        let checkpoint = row
            .certificate
            .and_then(|note| Note::parse(note.as_bytes()).ok());
        let checkpoint = checkpoint.ok_or(StorageError::Corrupt("certificate"))?;
        let Ok(plan) = Plan::inclusion(index, row.size) else {
            return Ok(None);
        };
        let path = self.hashes(&plan).await?;
        let entry = self.entries(index, 1).await?;
        Ok(Some(TlogProof {
            extra: entry.and_then(|entry| entry.into_iter().next()),
            index,
            path,
            checkpoint,
        }))
    }

    /// Looks up a hash. Returns its kind and the indexes below `before` of entries that name it,
    /// newest first.
    pub(crate) async fn find(
        &self,
        hash: Digest,
        before: u64,
        limit: u32,
    ) -> Result<Option<(&'static str, Vec<u64>)>> {
        if let Some((index, done)) = self.db.find_job(hash).await? {
            let indexes = done.into_iter().chain([index]);
            let indexes = indexes.filter(|index| *index < before).collect();
            return Ok(Some(("job", indexes)));
        }
        if let Some(row) = self.db.block_by_hash(hash).await? {
            return Ok(Some(("block", vec![row.size.saturating_sub(1)])));
        }
        let indexes = self.db.find_module(hash, before, limit).await?;
        if !indexes.is_empty() {
            return Ok(Some(("module", indexes)));
        }
        let indexes = self.db.find_node(hash, before, limit).await?;
        Ok((!indexes.is_empty()).then_some(("node", indexes)))
    }

    /// The policy that certifies a committed block.
    pub(super) async fn quorum_of(&self, row: &BlockRow) -> Result<Arc<Quorum>> {
        let policy = self.db.policy_of(row.height).await?;
        let quorum = policy.map(Quorum::of).and_then(Result::ok);
        quorum
            .map(Arc::new)
            .ok_or(StorageError::Corrupt("policies"))
    }

    /// Root of the committed log when it had `size` entries.
    pub(super) async fn root(&self, size: u64) -> Result<Digest> {
        let plan = Plan::root(size);
        let hashes = self.hashes(&plan).await?;
        hashes
            .into_iter()
            .next()
            .ok_or(StorageError::Corrupt("tiles"))
    }

    /// Leaf lists of the jobs and sources in `entries`, as far as they are known here.
    pub(super) async fn leaf_lists(
        &self,
        chain: ChainId,
        entries: &[Vec<u8>],
    ) -> Result<Vec<LeafList>> {
        let mut lists = Vec::new();
        for entry in entries {
            if !matches!(kind_of(entry), Some("Job" | "Run" | "Source" | "Publ")) {
                continue;
            }
            let input_root = match Entry::decode(chain, entry) {
                Ok(Entry::Job(signed)) => signed.job().input_root,
                Ok(Entry::Source(source)) => source.root,
                _ => continue,
            };
            if let Some(sha256) = self.db.leaf_list(input_root).await? {
                lists.push(LeafList { input_root, sha256 });
            }
        }
        Ok(lists)
    }
}

pub(super) fn damaged(index: u64) -> StorageError {
    StorageError::Damaged {
        what: format!("entry {index}"),
    }
}
