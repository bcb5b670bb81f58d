//! Blocks that the leader has cut. Each is recorded with its entries before it is sent to the
//! storage nodes.

use super::Queued;
use super::read::select_queued;
use crate::store::names::named;
use crate::store::{Lease, Result, Store, StoreError, Tx};
use server::query::{Batch, Columns as _, bind, sql};
use shared::ids::{Digest, UnixMs};
use sqlx::any::AnyRow;
use std::sync::LazyLock;

const POLICY: &str = named!(select_queued!(
    "q.height IS NULL AND q.kind = {EntryKind::Policy}"
));

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewBlock {
    pub height: u64,
    /// The epoch in which the block was cut.
    pub epoch: u64,
    /// Ledger index of its first entry.
    pub first_index: u64,
    /// Number of entries on the ledger up to this block, its header included.
    pub size: u64,
    /// The signed Header, encoded as in LEDGER.md.
    pub header: Vec<u8>,
    /// SHA-256 of the header without its signature.
    pub header_hash: Digest,
    /// The header's time.
    pub at_ms: UnixMs,
    /// Roots of the log's full subtrees up to this block, largest first, 32 bytes each.
    pub roots: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlockRecord {
    pub block: NewBlock,
    /// The checkpoint with the cosignatures of the quorum; `None` until the block is stored.
    pub certificate: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CutEntry {
    /// Its number in the queue.
    pub num: i64,
    /// Bytes that are known only now: those of a Done, and of a Ban that names its evidence.
    pub body: Option<Vec<u8>>,
}

const ADD: &str = named!(
    "INSERT INTO ledger_blocks (height, epoch, first_index, size, header, header_hash, at_ms, roots, state) \
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, {BlockState::Cut}) ON CONFLICT (height) DO UPDATE \
     SET epoch = excluded.epoch, \
     first_index = excluded.first_index, size = excluded.size, header = excluded.header, \
     header_hash = excluded.header_hash, at_ms = excluded.at_ms, roots = excluded.roots \
     WHERE ledger_blocks.state = {BlockState::Cut}"
);
static CUT: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH cut (num, height) AS (",
        2,
        ") UPDATE ledger_queue SET height = cut.height FROM cut \
         WHERE ledger_queue.num = cut.num AND ledger_queue.height IS NULL",
    )
});
const SET_BODY: &str = named!(
    "UPDATE ledger_queue SET body = $2 WHERE num = $1 AND kind IN ({EntryKind::Done}, {EntryKind::Ban})"
);
const UNCUT: &str = named!(
    "UPDATE ledger_queue SET height = NULL, \
     body = CASE WHEN kind = {EntryKind::Done} THEN NULL ELSE body END WHERE height = $1"
);
const FORGET: &str =
    named!("DELETE FROM ledger_blocks WHERE height = $1 AND state = {BlockState::Cut}");
/// Prefix of keys in `meta`. The header's hash follows.
const REFUSED: &str = "refused block ";
const REFUSE: &str =
    "INSERT INTO meta (key, value) VALUES ($1, 'refused') ON CONFLICT (key) DO NOTHING";
const ALL_REFUSED: &str = "SELECT key FROM meta WHERE key LIKE 'refused block %'";
macro_rules! select_blocks {
    ($tail:literal) => {
        concat!(
            "SELECT height, epoch, first_index, size, header, header_hash, at_ms, roots, certificate FROM ledger_blocks ",
            $tail
        )
    };
}
const GET: &str = select_blocks!("WHERE height = $1");
const LAST: &str = select_blocks!("ORDER BY height DESC LIMIT 1");
const LAST_STORED: &str = named!(select_blocks!(
    "WHERE state = {BlockState::Stored} ORDER BY height DESC LIMIT 1"
));

impl Store {
    /// Records a block before it is sent. It has its entries in queue order, and the header is
    /// last.
    ///
    /// Replaces a block of this height that is not stored, and puts that one's other entries back
    /// into the queue. Fails with [`StoreError::BlockStored`] if the block of this height is
    /// stored, and with [`StoreError::NotQueued`] if an entry is not in the queue or is in another
    /// block.
    pub async fn ledger_cut(
        &self,
        lease: &Lease,
        block: &NewBlock,
        entries: &[CutEntry],
    ) -> Result<()> {
        let mut tx = self.tx("ledger_cut").await?;
        lease.check(&mut tx).await?;
        let add = sql!(
            ADD,
            block.height,
            block.epoch,
            block.first_index,
            block.size,
            block.header,
            block.header_hash,
            block.at_ms,
            block.roots
        );
        if add.execute(tx.conn()).await?.rows_affected() == 0 {
            return Err(StoreError::BlockStored(block.height));
        }
        uncut(&mut tx, block.height).await?;
        for (sql, rows) in CUT.cut(tx.dialect, entries) {
            let mut query = sqlx::query(sql);
            for entry in rows {
                query = bind!(query, entry.num, block.height);
            }
            let done = query.execute(tx.conn()).await?;
            if done.rows_affected() != rows.len() as u64 {
                return Err(StoreError::NotQueued);
            }
        }
        for entry in entries {
            if let Some(body) = &entry.body {
                sql!(SET_BODY, entry.num, body).execute(tx.conn()).await?;
            }
        }
        tx.commit().await
    }

    /// Deletes a block that is not stored and puts its entries back into the queue. Fails with
    /// [`StoreError::BlockStored`] if the block is stored or does not exist.
    pub async fn ledger_uncut_block(&self, lease: &Lease, height: u64) -> Result<()> {
        let mut tx = self.tx("ledger_uncut_block").await?;
        forget(&mut tx, lease, height).await?;
        self.commit_queued(tx).await
    }

    /// As [`Store::ledger_uncut_block`], for a block that can never get a quorum. A store that is
    /// being rebuilt may have no block of this height.
    ///
    /// Its header hash is remembered, because a storage node that accepted the block may offer it
    /// to the next leader.
    pub async fn ledger_refuse_block(
        &self,
        lease: &Lease,
        height: u64,
        header_hash: Digest,
    ) -> Result<()> {
        let mut tx = self.tx("ledger_refuse_block").await?;
        let known = sql!(GET, height);
        if known.fetch_optional(tx.conn()).await?.is_some() {
            forget(&mut tx, lease, height).await?;
        } else {
            lease.check(&mut tx).await?;
        }
        let refuse = sql!(REFUSE, format!("{REFUSED}{header_hash}"));
        refuse.execute(tx.conn()).await?;
        self.commit_queued(tx).await
    }

    /// Header hashes of refused blocks.
    pub async fn ledger_refused_blocks(&self) -> Result<Vec<Digest>> {
        let rows = sqlx::query(ALL_REFUSED).fetch_all(&self.reader).await?;
        let hashes = rows.iter().map(|row| {
            let key = row.string("key")?;
            let hash = key.strip_prefix(REFUSED).and_then(|hash| hash.parse().ok());
            hash.ok_or(StoreError::Corrupt("meta.key"))
        });
        hashes.collect()
    }

    /// The highest block that is stored.
    pub async fn ledger_last_stored(&self) -> Result<Option<BlockRecord>> {
        let row = sqlx::query(LAST_STORED).fetch_optional(&self.reader);
        row.await?.as_ref().map(record).transpose()
    }

    /// The highest block, stored or not.
    pub async fn ledger_last_cut(&self) -> Result<Option<BlockRecord>> {
        let row = sqlx::query(LAST).fetch_optional(&self.reader);
        row.await?.as_ref().map(record).transpose()
    }

    pub async fn ledger_block(&self, height: u64) -> Result<Option<BlockRecord>> {
        let row = sql!(GET, height).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// The queued Policy: Policy 0 or a proposal.
    pub async fn ledger_queued_policy(&self) -> Result<Option<Queued>> {
        let queued = self.queued(sqlx::query(POLICY)).await?;
        Ok(queued.into_iter().next())
    }
}

/// Deletes a block that is not stored and puts its entries back into the queue.
async fn forget(tx: &mut Tx, lease: &Lease, height: u64) -> Result<()> {
    lease.check(tx).await?;
    let forget = sql!(FORGET, height);
    if forget.execute(tx.conn()).await?.rows_affected() == 0 {
        return Err(StoreError::BlockStored(height));
    }
    uncut(tx, height).await
}

async fn uncut(tx: &mut Tx, height: u64) -> Result<()> {
    sql!(UNCUT, height).execute(tx.conn()).await?;
    Ok(())
}

fn record(row: &AnyRow) -> Result<BlockRecord> {
    Ok(BlockRecord {
        block: NewBlock {
            height: row.number("height")?,
            epoch: row.number("epoch")?,
            first_index: row.number("first_index")?,
            size: row.number("size")?,
            header: row.bytes("header")?,
            header_hash: row.digest("header_hash")?,
            at_ms: row.time("at_ms")?,
            roots: row.bytes("roots")?,
        },
        certificate: row.string_or_null("certificate")?,
    })
}
