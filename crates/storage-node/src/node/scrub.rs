//! Scrub: compares records with their hashes. Damaged ones are fetched from other storage nodes or
//! computed again. Until then they are not served, and the records behind them stay usable.
//!
//! The log grows for ever, so the regular scrub takes one portion of it at a time. Blobs expire, and
//! every scrub takes them all.

use super::{StorageNode, Wiped};
use crate::asking::Asking;
use crate::body;
use crate::db::BlockRow;
use crate::error::{Result, StorageError};
use crate::link::Link;
use crate::rebuild::{self, is_block};
use crate::wire::ReadBlocks;
use futures_util::StreamExt as _;
use sha2::{Digest as _, Sha256};
use shared::ids::{ChainId, DAY_MS, Digest, UnixMs};
use shared::ledger::log::tiles::{FULL_WIDTH, Tile, TileId};
use std::ops::Range;
use std::time::Duration;

/// Blob hashes that are read in one query.
const BLOBS: u32 = 256;
/// The indexes of all entries.
const WHOLE_LOG: Range<u64> = 0..u64::MAX;

/// Result of a scrub.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ScrubReport {
    /// Compared records.
    pub records: u64,
    /// Damaged records that were repaired.
    pub repaired: u64,
    /// Damaged records that no node could provide. The next scrub tries again.
    pub damaged: u64,
}

impl ScrubReport {
    fn count(&mut self, outcome: Option<bool>) {
        self.records += 1;
        match outcome {
            None => {}
            Some(true) => self.repaired += 1,
            Some(false) => self.damaged += 1,
        }
    }
}

/// One pass over the records of a node.
pub(super) struct Scrub<'a> {
    pub(super) node: &'a StorageNode,
    pub(super) others: &'a [Link],
    /// Sleep after each record, so that other work is not delayed.
    pub(super) pause: Duration,
}

impl Scrub<'_> {
    pub(super) async fn all(&self) -> Result<ScrubReport> {
        let number = self.node.damage.begin_scrub();
        let scrubbed = self.walk(&WHOLE_LOG).await;
        if scrubbed.is_ok() {
            self.node.damage.end_scrub(number);
        }
        self.report(scrubbed)
    }

    /// Portions go from the head downwards, so a log that grows quickly cannot keep the scrub from
    /// its old blocks.
    pub(super) async fn next_portion(&self, entries: u64) -> Result<ScrubReport> {
        let size = self.node.view().place().size;
        if size <= entries {
            return self.all().await;
        }
        let end = match self.node.db.scrubbed_down_to().await? {
            0 => size,
            index => index.min(size),
        };
        let portion = end.saturating_sub(entries)..end;
        let scrubbed = self.report(self.walk(&portion).await)?;
        self.node.db.keep_scrubbed_down_to(portion.start).await?;
        Ok(scrubbed)
    }

    fn report(&self, scrubbed: Result<ScrubReport>) -> Result<ScrubReport> {
        if let Err(error @ StorageError::Corrupt(_)) = &scrubbed {
            let why = error.to_string();
            self.node.damage.mark_database_damaged(&why, None);
        }
        self.node.damage.report(scrubbed)
    }

    /// Scrubs the blocks and tiles of these entries, and all blobs.
    async fn walk(&self, entries: &Range<u64>) -> Result<ScrubReport> {
        let mut scrubbed = ScrubReport::default();
        let Some(chain) = self.node.view().chain else {
            return Ok(scrubbed);
        };
        let first = self.node.db.block_of(entries.start).await?;
        let mut height = first.map_or(0, |row| row.height);
        while let Some(row) = self.node.db.block(height).await?
            && row.first_index < entries.end
        {
            scrubbed.count(self.scrub_block(chain, &row).await?);
            height += 1;
            tokio::time::sleep(self.pause).await;
        }
        self.scrub_tiles(chain, entries, &mut scrubbed).await?;
        let mut after = 0;
        loop {
            let blobs = self.node.db.blobs_after(after, BLOBS).await?;
            for (num, sha256) in &blobs {
                after = *num;
                scrubbed.count(self.scrub_blob(*sha256).await?);
                tokio::time::sleep(self.pause).await;
            }
            if blobs.is_empty() {
                break;
            }
        }
        // A node that was away when this one caught up may still have these outputs.
        for sha256 in self.node.db.gone_blobs().await? {
            self.node.blobs.fetch(sha256, self.others).await?;
        }
        // A wiped node will name its objects again.
        if !self.node.view().wiped {
            let old = UnixMs(self.node.time.now().0.saturating_sub(DAY_MS));
            self.node.db.objects()?.sweep(old).await?;
        }
        Ok(scrubbed)
    }

    /// `None` when the block matches its header, otherwise whether it was repaired.
    async fn scrub_block(&self, chain: ChainId, row: &BlockRow) -> Result<Option<bool>> {
        let stored = match self.node.db.entries(row.height).await {
            Ok(entries) => entries,
            Err(StorageError::Damaged { .. }) => Vec::new(),
            Err(error) => return Err(error),
        };
        if is_block(chain, row, &stored) {
            return Ok(None);
        }
        tracing::error!(height = row.height, "a stored block is damaged");
        let question = ReadBlocks { from: row.height };
        let mut asking = Asking::in_turn(self.others, |other| other.read_blocks(&question));
        while let Some((_, answer)) = asking.next_ok().await {
            let Some(block) = answer.blocks.into_iter().next() else {
                continue;
            };
            let mut entries = block.entries;
            entries.push(block.header);
            if is_block(chain, row, &entries) {
                let header = entries.pop().unwrap_or_default();
                let body = body::encode(&entries, &header);
                self.repair_body(row.height, &body).await?;
                return Ok(Some(true));
            }
        }
        Ok(Some(false))
    }

    async fn repair_body(&self, height: u64, body: &[u8]) -> Result<()> {
        let now = self.node.clock.now();
        let damaged = self.node.db.body(height).await?.unwrap_or_default();
        let mut tx = self.node.db.tx("repair_body").await?;
        tx.quarantine(&format!("block {height}"), &damaged, now)
            .await?;
        tx.repair_body(height, body).await?;
        tx.commit().await?;
        tracing::info!(height, "the damaged block was fetched again");
        Ok(())
    }

    /// Computes the tiles of these entries again, each from the level below.
    async fn scrub_tiles(
        &self,
        chain: ChainId,
        entries: &Range<u64>,
        scrubbed: &mut ScrubReport,
    ) -> Result<()> {
        let size = self.node.view().place().size;
        let mut numbers = entries.start..entries.end.min(size);
        for level in 0..8 {
            let width = u64::from(FULL_WIDTH);
            numbers = numbers.start / width..numbers.end.div_ceil(width);
            for n in numbers.clone() {
                let id = TileId { level, n };
                let width = id.width_at(size);
                if width > 0 {
                    scrubbed.count(self.scrub_tile(chain, id, width, entries).await?);
                }
            }
        }
        Ok(())
    }

    async fn scrub_tile(
        &self,
        chain: ChainId,
        id: TileId,
        width: u16,
        entries: &Range<u64>,
    ) -> Result<Option<bool>> {
        let Some(expected) = rebuild::tile(&self.node.db, chain, id, width).await? else {
            // The level below is damaged and could not be repaired.
            return Ok(None);
        };
        let stored = match self.node.db.tile(id).await {
            Ok(stored) => stored,
            Err(StorageError::Corrupt(_)) => None,
            Err(error) => return Err(error),
        };
        // The log may have grown since `width` was computed.
        let wide = usize::from(width);
        let stored = stored.and_then(|tile| tile.hashes.get(..wide).map(<[Digest]>::to_vec));
        if stored.as_ref() == Some(&expected) {
            return Ok(None);
        }
        if id.level > 0 && *entries != WHOLE_LOG {
            // The fault may be in a tile below that is not in this portion.
            self.node.damage.ask_for_scrub();
            return Ok(Some(false));
        }
        tracing::error!(level = id.level, n = id.n, "a stored tile is damaged");
        let locked = self.node.lock_as(Wiped::Allowed).await?;
        // If the tile has grown meanwhile, `expected` lacks hashes: leave it to the next scrub.
        let is_same = id.width_at(locked.state.ledger()?.tip.size()) == width;
        if is_same {
            let tile = Tile {
                id,
                hashes: expected,
            };
            let mut tx = self.node.db.tx("repair_tile").await?;
            tx.put_tiles(&[tile]).await?;
            tx.commit().await?;
        }
        locked.done();
        Ok(Some(is_same))
    }

    async fn scrub_blob(&self, sha256: Digest) -> Result<Option<bool>> {
        let damaged = match self.hash_of_blob(sha256).await {
            Ok(found) if found == sha256 => {
                self.node.damage.set_lost(sha256, false);
                return Ok(None);
            }
            Ok(_) => {
                let read = self.node.db.blob_bytes(sha256).await;
                read.unwrap_or_else(|error| {
                    tracing::warn!(%error, %sha256, "the bytes of a damaged blob cannot be kept");
                    Vec::new()
                })
            }
            // The blob was deleted meanwhile. If it still has a row, one of its pieces is missing.
            Err(StorageError::BlobGone(_)) if self.node.db.blob_len(sha256).await?.is_none() => {
                return Ok(None);
            }
            Err(StorageError::BlobGone(_)) => Vec::new(),
            Err(StorageError::Blobs(error)) if error.is_damage() => Vec::new(),
            Err(error) => return Err(error),
        };
        tracing::error!(%sha256, "a stored blob is damaged");
        let Some(bytes) = self.good_copy(sha256).await? else {
            return Ok(Some(false));
        };
        let mut tx = self.node.db.tx("quarantine_blob").await?;
        let what = format!("blob {sha256}");
        tx.quarantine(&what, &damaged, self.node.clock.now())
            .await?;
        tx.commit().await?;
        self.node.db.replace_blob(sha256, bytes.into()).await?;
        Ok(Some(true))
    }

    async fn good_copy(&self, sha256: Digest) -> Result<Option<Vec<u8>>> {
        let is_good = |bytes: &Vec<u8>| Digest::of(bytes) == sha256;
        let spare = self.node.db.objects()?.spare(sha256).await;
        if let Some(bytes) = spare.filter(is_good) {
            self.node.damage.set_lost(sha256, false);
            return Ok(Some(bytes));
        }
        let mut have_all_answered = true;
        let mut asking = Asking::in_turn(self.others, |other| other.read_blob(sha256));
        while let Some((_, answer)) = asking.next().await {
            match answer {
                Ok(Some(bytes)) if is_good(&bytes) => {
                    self.node.damage.set_lost(sha256, false);
                    return Ok(Some(bytes));
                }
                Ok(_) => {}
                Err(error) => {
                    tracing::debug!(%error, "repairing a blob");
                    have_all_answered &= error.is_damage();
                }
            }
        }
        self.node.damage.set_lost(sha256, have_all_answered);
        Ok(None)
    }

    /// Hashes a blob piece by piece, so that a large one does not delay other work.
    async fn hash_of_blob(&self, sha256: Digest) -> Result<Digest> {
        let mut hasher = Sha256::new();
        let mut pieces = std::pin::pin!(self.node.db.blob_read(sha256));
        while let Some(piece) = pieces.next().await {
            hasher.update(&piece?);
        }
        Ok(Digest(hasher.finalize().into()))
    }
}
