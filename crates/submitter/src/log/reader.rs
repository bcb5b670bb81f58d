//! Reads checkpoints, entries and hashes of a log. Proofs that use them show whether they are
//! genuine.

use super::LogPaths;
use super::error::LedgerError;
use futures_util::future::join_all;
use shared::crypto::merkle::{Plan, verify_consistency, verify_inclusion};
use shared::ids::Digest;
use shared::ledger::bundle::Record;
use shared::ledger::entry::MAX_ENTRY_BYTES;
use shared::ledger::entry::policy::MAX_TEXT_BYTES;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::{MAX_NOTE_BYTES, Note};
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::log::tiles::{FULL_WIDTH, Tile, TileId, TilePath, decode_bundle};
use shared::ledger::verify::TilesMismatch;
use std::collections::{BTreeMap, BTreeSet};

const MAX_TILE_BYTES: u64 = 256 * 32;
const MAX_BUNDLE_BYTES: u64 = 256 * (2 + MAX_ENTRY_BYTES as u64);
/// Maximum number of tiles in memory. Proofs of neighbouring entries use the same ones.
const MAX_TILES: usize = 4096;

/// Reads a log with `size` entries.
#[derive(Debug)]
pub struct LogReader<'a, S> {
    source: &'a S,
    size: u64,
    tiles: BTreeMap<TileId, Tile>,
}

/// Reads the newest checkpoint. Nothing of it is verified.
pub async fn newest<S: LogPaths>(source: &S) -> Result<(Note, Checkpoint), LedgerError> {
    let bytes = source.expect("checkpoint", MAX_NOTE_BYTES as u64).await?;
    let note = note(&bytes)?;
    let checkpoint = note.text().parse()?;
    Ok((note, checkpoint))
}

/// Reads the policy that the source says is in force.
pub async fn policy_text<S: LogPaths>(source: &S) -> Result<(String, QuorumPolicy), LedgerError> {
    let bytes = source.expect("policy", MAX_TEXT_BYTES as u64).await?;
    let text = String::from_utf8_lossy(&bytes).into_owned();
    let policy = QuorumPolicy::parse(&text);
    let policy = policy.map_err(|error| LedgerError::broken("policy_text", error))?;
    Ok((text, policy))
}

/// Reads the certified checkpoint of a block with a new Policy. `None` if the source has none.
pub async fn find_certificate<S: LogPaths>(
    source: &S,
    height: u64,
) -> Result<Option<Note>, LedgerError> {
    let path = format!("certificates/{height}");
    let bytes = source.read(&path, MAX_NOTE_BYTES as u64).await?;
    bytes.map(|bytes| note(&bytes)).transpose()
}

/// Like [`find_certificate`], for a block that is known to have a new Policy.
pub async fn certificate<S: LogPaths>(source: &S, height: u64) -> Result<Note, LedgerError> {
    let found = find_certificate(source, height).await?;
    found.ok_or_else(|| source.lacks(format!("certificates/{height}")))
}

fn note(bytes: &[u8]) -> Result<Note, LedgerError> {
    Note::parse(bytes).map_err(|error| LedgerError::broken("checkpoint", error))
}

impl<'a, S: LogPaths> LogReader<'a, S> {
    pub const fn new(source: &'a S, size: u64) -> Self {
        Self {
            source,
            size,
            tiles: BTreeMap::new(),
        }
    }

    /// Number of entry bundles.
    pub const fn bundles(&self) -> u64 {
        self.size.div_ceil(FULL_WIDTH as u64)
    }

    /// Entry bundle `n`: 256 entries from `n * 256` on, or fewer at the end of the log.
    pub async fn bundle(&self, n: u64) -> Result<Vec<Vec<u8>>, LedgerError> {
        let width = TileId { level: 0, n }.width_at(self.size);
        let partial = TilePath::Entries { n, width };
        let full = TilePath::Entries {
            n,
            width: FULL_WIDTH,
        };
        // If the log has grown in the meantime, the server may have only the full tile.
        for (path, found) in [(partial, width), (full, FULL_WIDTH)] {
            let bytes = self
                .source
                .read(&path.to_string(), MAX_BUNDLE_BYTES)
                .await?;
            let Some(bytes) = bytes else {
                continue;
            };
            let entries = decode_bundle(&bytes, found)
                .map_err(|error| LedgerError::broken("tiles", format!("{path}: {error}")))?;
            let entries = entries.into_iter().take(usize::from(width));
            return Ok(entries.map(<[u8]>::to_vec).collect());
        }
        Err(self.source.lacks(partial))
    }

    pub async fn entry(&self, index: u64) -> Result<Vec<u8>, LedgerError> {
        let width = u64::from(FULL_WIDTH);
        let mut entries = self.bundle(index / width).await?;
        let at = usize::try_from(index % width).unwrap_or(usize::MAX);
        if at < entries.len() {
            return Ok(entries.swap_remove(at));
        }
        let size = self.size;
        let words = format!("there is no entry {index} in a log of {size}");
        Err(LedgerError::NotFound(words))
    }

    /// The entries `from..to`.
    pub async fn entries(&self, from: u64, to: u64) -> Result<Vec<Vec<u8>>, LedgerError> {
        let width = u64::from(FULL_WIDTH);
        let mut entries = Vec::new();
        for n in from / width..to.div_ceil(width) {
            let of_bundle = (n * width..).zip(self.bundle(n).await?);
            let wanted = of_bundle.filter(|(index, _)| (from..to).contains(index));
            entries.extend(wanted.map(|(_, entry)| entry));
        }
        if entries.len() as u64 == to.saturating_sub(from) {
            return Ok(entries);
        }
        let size = self.size;
        let words = format!("the entries {from} to {to} are not all in a log of {size}");
        Err(LedgerError::broken("tiles", words))
    }

    /// Checks that the entry with this leaf hash is in the log, which has this root.
    pub async fn check_inclusion(
        &mut self,
        leaf: Digest,
        index: u64,
        root: Digest,
    ) -> Result<(), LedgerError> {
        let broken = |error| LedgerError::broken("inclusion", format!("entry {index}: {error}"));
        let plan = Plan::inclusion(index, self.size).map_err(broken)?;
        let path = self.hashes(&plan).await?;
        verify_inclusion(leaf, index, self.size, &path, root).map_err(broken)
    }

    /// Whether the log, which has this root, extends a smaller log, given by its size and root.
    pub async fn begins_with(
        &mut self,
        (size, old): (u64, Digest),
        root: Digest,
    ) -> Result<bool, LedgerError> {
        if size >= self.size {
            return Ok((size, old) == (self.size, root));
        }
        let consistency = Plan::consistency(size, self.size)
            .map_err(|error| LedgerError::broken("tiles", error))?;
        let proof = self.hashes(&consistency).await?;
        let found = self.hashes(&Plan::root(size)).await?;
        let found = found.first().copied().unwrap_or(Digest::NONE);
        verify_consistency(size, self.size, &proof, found, root).map_err(|_| TilesMismatch)?;
        Ok(found == old)
    }

    /// One entry with its audit path in the tree of the first `size` entries.
    pub async fn record(&mut self, index: u64, size: u64) -> Result<Record, LedgerError> {
        let entry = self.entry(index).await?;
        let plan = Plan::inclusion(index, size)
            .map_err(|error| LedgerError::NotFound(error.to_string()))?;
        let path = self.hashes(&plan).await?;
        Ok(Record { index, entry, path })
    }

    /// Computes the hashes of a plan. Reads missing tiles.
    pub async fn hashes(&mut self, plan: &Plan) -> Result<Vec<Digest>, LedgerError> {
        self.load(&[plan]).await?;
        let lookup = |node| self.tiles.get(&TileId::of_node(node))?.node(node);
        plan.build(lookup)
            .map_err(|error| LedgerError::broken("tiles", error))
    }

    /// Reads the missing tiles of these plans, all at once.
    pub(super) async fn load(&mut self, plans: &[&Plan]) -> Result<(), LedgerError> {
        if self.tiles.len() >= MAX_TILES {
            self.tiles.clear();
        }
        let nodes = plans.iter().flat_map(|plan| plan.needs());
        let mut missing: BTreeSet<TileId> = nodes.map(TileId::of_node).collect();
        missing.retain(|id| !self.tiles.contains_key(id));

        for tile in join_all(missing.into_iter().map(|id| self.tile(id))).await {
            let tile = tile?;
            self.tiles.insert(tile.id, tile);
        }
        Ok(())
    }

    async fn tile(&self, id: TileId) -> Result<Tile, LedgerError> {
        let width = id.width_at(self.size);
        let partial = TilePath::Hashes { tile: id, width };
        let full = TilePath::Hashes {
            tile: id,
            width: FULL_WIDTH,
        };
        for path in [partial, full] {
            if let Some(bytes) = self.source.read(&path.to_string(), MAX_TILE_BYTES).await? {
                return Tile::from_bytes(id, &bytes)
                    .map_err(|error| LedgerError::broken("tiles", format!("{path}: {error}")));
            }
        }
        Err(self.source.lacks(partial))
    }
}
