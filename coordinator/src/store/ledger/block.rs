//! Blocks that the leader has cut. Each is recorded with its entries before it is sent to the
//! storage nodes.

use super::read::{Query, select_queued, select_sizes};
use super::{EntryKind, Queued};
use crate::store::column::{concat, with_digests};
use crate::store::names::named;
use crate::store::numbers::Numbered as _;
use crate::store::{Lease, Result, Store, StoreError, Tx};
use server::query::{Batch, Columns as _, big, bind, sql};
use shared::ids::{Digest, JobId, SourceId, UnixMs};
use sqlx::any::AnyRow;
use std::sync::LazyLock;

/// Selects entries that need not wait. A Policy is always cut alone. A Job and a Source wait until
/// a storage quorum holds their inputs (`digests` lists their ids), and a subset job also waits for
/// the Job of its parent. A Done waits until the job's Job is stored. A Withdraw waits for the
/// program's Jobs that were queued earlier.
macro_rules! if_ready {
    () => {
        "q.height IS NULL AND q.kind <> {EntryKind::Policy} AND (q.kind <> {EntryKind::Done} OR EXISTS \
         (SELECT 1 FROM jobs o WHERE o.num = q.job AND o.idx IS NOT NULL)) \
         AND (q.kind <> {EntryKind::Job} OR j.id IN (SELECT d.sha256 FROM digests d) AND NOT EXISTS \
         (SELECT 1 FROM jobs o WHERE o.id = j.parent AND o.idx IS NULL AND o.state IN ('recording', 'closing'))) \
         AND (q.kind <> {EntryKind::Source} OR EXISTS (SELECT 1 \
         FROM source_versions v JOIN digests d ON d.sha256 = v.id \
         WHERE v.num = q.source)) \
         AND (q.kind <> {EntryKind::Withdraw} OR NOT EXISTS (SELECT 1 \
         FROM ledger_queue e JOIN jobs o ON o.num = e.job \
         WHERE e.kind = {EntryKind::Job} AND e.height IS NULL AND e.num < q.num \
         AND o.program = q.name || '@' || q.version))"
    };
}

const SIZES: &str = named!(with_digests!(select_sizes!(
    if_ready!(),
    " ORDER BY q.num LIMIT $3"
)));
const UNTIL: &str = named!(with_digests!(select_queued!(
    if_ready!(),
    " AND q.num <= $3"
)));
const POLICY: &str = named!(select_queued!(
    "q.height IS NULL AND q.kind = {EntryKind::Policy}"
));
const WITH_INPUTS: &str = named!(
    "SELECT q.num, j.id AS job, v.id AS source FROM ledger_queue q \
     LEFT JOIN jobs j ON q.kind = {EntryKind::Job} AND j.num = q.job LEFT JOIN source_versions v ON v.num = q.source \
     WHERE q.num > $1 AND q.kind IN ({EntryKind::Job}, {EntryKind::Source}) AND q.height IS NULL ORDER BY q.num"
);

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

    /// Finds the end of the next block: at most `max_entries` entries, with at most `max_bytes`
    /// including the blobs that they name, but at least one entry. `ready` are the ids of jobs and
    /// versions whose inputs a quorum holds. Returns `None` if all entries must wait.
    pub async fn ledger_next(
        &self,
        ready: &[Digest],
        max_entries: u32,
        max_bytes: u64,
    ) -> Result<Option<NextBlock>> {
        let one_more = i64::from(max_entries).saturating_add(1);
        let sizes = bind!(with_ready(SIZES, ready), one_more);
        let (mut last, mut entries, mut bytes) = (None, 0, 0_u64);
        let mut urgency = Urgency::Unread;
        for row in sizes.fetch_all(&self.reader).await? {
            bytes = bytes.saturating_add(row.number("bytes")?);
            if let Some(last) = last
                && (entries >= max_entries || bytes > max_bytes)
            {
                let is_full = true;
                return Ok(Some(NextBlock {
                    last,
                    is_full,
                    urgency,
                }));
            }
            last = Some(row.signed("num")?);
            entries += 1;
            urgency = urgency.max(self.urgency_of(&row)?);
        }
        let is_full = entries >= max_entries || bytes >= max_bytes;
        Ok(last.map(|last| NextBlock {
            last,
            is_full,
            urgency,
        }))
    }

    fn urgency_of(&self, queued: &AnyRow) -> Result<Urgency> {
        Ok(match EntryKind::from_column(queued.signed("kind")?) {
            Some(EntryKind::Job | EntryKind::Done) => Urgency::JobWaits,
            Some(EntryKind::Cert | EntryKind::Fail)
                if !self.readers.await_job(queued.signed("job")?) =>
            {
                Urgency::Unread
            }
            _ => Urgency::Ordinary,
        })
    }

    /// The entries of the next block: those up to queue number `last`.
    pub async fn ledger_until(&self, ready: &[Digest], last: i64) -> Result<Vec<Queued>> {
        self.queued(bind!(with_ready(UNTIL, ready), last)).await
    }

    /// The queued Policy: Policy 0 or a proposal.
    pub async fn ledger_queued_policy(&self) -> Result<Option<Queued>> {
        let queued = self.queued(sqlx::query(POLICY)).await?;
        Ok(queued.into_iter().next())
    }

    /// Jobs and versions whose entries are queued after the number `after`, with their queue
    /// numbers.
    pub async fn ledger_queued_with_inputs(&self, after: i64) -> Result<Vec<(i64, InputsOf)>> {
        let rows = sql!(WITH_INPUTS, after).fetch_all(&self.reader).await?;
        let all = rows.iter().map(|row| {
            let of = if row.bytes_or_null("job")?.is_some() {
                InputsOf::Job(row.id("job")?)
            } else {
                InputsOf::Source(row.id("source")?)
            };
            Ok((row.signed("num")?, of))
        });
        all.collect()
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

/// Where the next block ends in the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NextBlock {
    /// Queue number of the last entry.
    pub last: i64,
    /// Whether no other entry fits, so that the block need not wait for more.
    pub is_full: bool,
    /// That of its most urgent entry.
    pub urgency: Urgency,
}

/// How soon an entry should be stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// A Cert or Fail of a job that nobody is reading.
    Unread,
    Ordinary,
    /// A Job or a Done: the job cannot start or end before it is stored.
    JobWaits,
}

/// Whose inputs storage nodes must hold before its entry is cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InputsOf {
    Job(JobId),
    /// A version of a source, whose inputs are its chunks.
    Source(SourceId),
}

impl InputsOf {
    /// The id of the job or version.
    pub const fn id(self) -> Digest {
        match self {
            Self::Job(id) => Digest(id.0),
            Self::Source(id) => Digest(id.0),
        }
    }
}

/// Binds a list of ids. An empty one is bound as one empty id, which nothing has, because
/// `with_digests!` needs at least one.
fn with_ready(sql: &'static str, ready: &[Digest]) -> Query<'static> {
    let count = big(ready.len().max(1) as u64);
    sql!(sql, concat(ready), count)
}
