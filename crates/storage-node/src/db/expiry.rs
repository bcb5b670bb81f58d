//! Expired data: outputs some time after their job's end, and blobs that no entry names.

use super::numbers::named;
use super::{Db, Tx};
use crate::error::Result;
use server::query::{Batch, Columns as _, Dialect, big, bind, sql};
use shared::ids::{Digest, JobId, UnixMs};
use sqlx::sqlite::SqliteRow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// A job whose outputs expire now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ExpiringJob {
    num: i64,
    /// First task whose output is still kept.
    pub(crate) from: u64,
}

/// Value of `expired_to` when all outputs have expired: a task is a 32-bit number.
const ALL: u64 = 1 << 32;

/// A job keeps its outputs as long as its subset jobs keep theirs, as their results belong
/// together. It also keeps them for each job that took some of them, with its subset jobs.
const NEXT: &str = "SELECT num, expired_to FROM jobs j \
     WHERE done_idx IS NOT NULL AND expired_to < 4294967296 AND done_at_ms <= ?1 AND NOT EXISTS \
     (SELECT 1 FROM jobs s WHERE s.parent = j.id AND (s.done_at_ms IS NULL OR s.done_at_ms > ?1)) \
     AND NOT EXISTS (SELECT 1 FROM takes k JOIN jobs t ON t.num = k.taker LEFT JOIN jobs s ON s.parent = t.id \
     WHERE k.lender = j.num AND (t.done_at_ms IS NULL OR t.done_at_ms > ?1 \
     OR (s.num IS NOT NULL AND (s.done_at_ms IS NULL OR s.done_at_ms > ?1)))) \
     ORDER BY done_at_ms LIMIT 1";
const TASKS: &str = "SELECT task, idx FROM tasks WHERE job = ? AND task >= ? ORDER BY task LIMIT ?";
const EXPIRED: &str = "UPDATE jobs SET expired_to = ? WHERE num = ?";
const LIVE: &str = "SELECT id, idx FROM jobs WHERE done_idx IS NULL";
const HAS_EXPIRED: &str = "SELECT expired_to > 0 AS expired FROM jobs WHERE id = ?";
const COMMONS: &str = "SELECT common FROM jobs WHERE common IS NOT NULL AND expired_to < 4294967296 \
     UNION SELECT common FROM orders WHERE common IS NOT NULL AND done_idx IS NULL AND until_ms > ?";
const UNUSED: &str = "SELECT b.sha256 FROM blobs b LEFT JOIN blob_uses u ON u.blob = b.num \
     WHERE COALESCE(u.uses, 0) = 0 AND b.sha256 IS NOT NULL AND b.stored_at_ms <= ?1 \
     AND COALESCE(u.asked_at_ms, 0) <= ?1";
const DELETE_USES: &str = "DELETE FROM blob_uses WHERE uses <= 0 AND asked_at_ms <= ? \
     AND blob = (SELECT num FROM blobs WHERE sha256 = ?)";
const DELETE: &str = "DELETE FROM blobs WHERE stored_at_ms <= ? AND sha256 = ? \
     AND NOT EXISTS (SELECT 1 FROM blob_uses WHERE blob = num)";
const DELETE_LEAF_LIST: &str = "DELETE FROM leaf_lists WHERE sha256 = ? \
     AND NOT EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = leaf_lists.sha256)";
const GONE: &str = named!("SELECT sha256 FROM blobs WHERE gone = {BlobState::Missing}");
const PUT_GONE: &str = named!(
    "INSERT INTO blobs (sha256, len, stored_at_ms, gone) VALUES (?, 0, 0, {BlobState::Missing}) \
     ON CONFLICT (sha256) DO NOTHING"
);
const STANDING_FILES: &str =
    "SELECT common FROM orders WHERE common IS NOT NULL AND done_idx IS NULL AND until_ms > ?";
const PROGRAMS: &str = "SELECT idx FROM programs";
static LEAF_LISTS: LazyLock<Batch> =
    LazyLock::new(|| Batch::new("SELECT sha256 FROM leaf_lists WHERE sha256 IN (", 1, ")"));
/// The row stays until no entry names it.
static DROP_BYTES: LazyLock<Batch> = LazyLock::new(|| {
    let update = named!(
        "UPDATE blobs SET gone = {BlobState::Deleted}, len = 0, body = NULL, sums = NULL \
         WHERE gone <> {BlobState::Deleted} AND sha256 IN ("
    );
    Batch::new(update, 1, ")")
});
static DROP_PIECES: LazyLock<Batch> = LazyLock::new(|| {
    let delete = "DELETE FROM blob_pieces WHERE blob IN (SELECT num FROM blobs WHERE sha256 IN (";
    Batch::new(delete, 1, "))")
});
static DROP_DAMAGED: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH dropped (sha256) AS (",
        1,
        ") DELETE FROM quarantine WHERE what IN (SELECT 'blob ' || lower(hex(sha256)) FROM dropped)",
    )
});
static KEEP: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH asked (sha256) AS (",
        1,
        ") INSERT INTO blob_uses (blob, uses, asked_at_ms) SELECT b.num, 0, ? FROM asked a \
         JOIN blobs b ON b.sha256 = a.sha256 WHERE true \
         ON CONFLICT (blob) DO UPDATE SET asked_at_ms = excluded.asked_at_ms",
    )
});
static UNUSE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH unused (sha256, uses) AS (",
        2,
        ") UPDATE blob_uses SET uses = blob_uses.uses - u.uses FROM unused u JOIN blobs b ON b.sha256 = u.sha256 \
         WHERE blob_uses.blob = b.num",
    )
});

impl Db {
    /// A job that ended before this time and still has outputs.
    pub(crate) async fn next_expiring(&self, ended_before: UnixMs) -> Result<Option<ExpiringJob>> {
        let query = sql!(NEXT, ended_before);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| {
            Ok(ExpiringJob {
                num: row.signed("num")?,
                from: row.number("expired_to")?,
            })
        })
        .transpose()
    }

    /// Decided tasks from `job.from` on, with the indexes of their newest entries.
    pub(crate) async fn decided_tasks(
        &self,
        job: &ExpiringJob,
        limit: u32,
    ) -> Result<Vec<(u32, u64)>> {
        let query = sql!(TASKS, job.num, job.from, limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.number("task")?, row.number("idx")?)))
            .collect()
    }

    /// Jobs that have not ended, with the indexes of their entries.
    pub(crate) async fn live_jobs(&self) -> Result<Vec<(JobId, u64)>> {
        let rows = sqlx::query(LIVE).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.id("id")?, row.number("idx")?)))
            .collect()
    }

    /// Whether outputs of this job have expired.
    pub(crate) async fn has_expired(&self, job: JobId) -> Result<bool> {
        let row = sql!(HAS_EXPIRED, job).fetch_optional(&self.reader).await?;
        row.map_or(Ok(false), |row| row.flag("expired"))
    }

    /// Common files of jobs whose outputs are still kept, as the reduce stage may read them, and of
    /// standing jobs that can still run.
    pub(crate) async fn common_files(&self, now: UnixMs) -> Result<Vec<Digest>> {
        let rows = sql!(COMMONS, now).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("common")).collect()
    }

    /// Common files and file lists of standing jobs that can still run.
    pub(crate) async fn files_of_standing_jobs(&self, now: UnixMs) -> Result<Vec<Digest>> {
        let rows = sql!(STANDING_FILES, now).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("common")).collect()
    }

    /// Indexes of the entries of all programs.
    pub(crate) async fn program_indexes(&self) -> Result<Vec<u64>> {
        let rows = sqlx::query(PROGRAMS).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.number("idx")).collect()
    }

    /// Blobs that no committed entry names, and that came and were last asked for before this time.
    pub(crate) async fn unused_blobs(&self, asked_before: UnixMs) -> Result<Vec<Digest>> {
        let rows = sql!(UNUSED, asked_before).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Blobs that committed entries name, but that no storage node still had when their blocks
    /// came.
    pub(crate) async fn gone_blobs(&self) -> Result<Vec<Digest>> {
        let rows = sqlx::query(GONE).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }
}

impl Tx {
    /// Subtracts `uses` from the numbers of entries that name these blobs. Outputs of tasks before
    /// `to` have expired; `None` means all.
    pub(crate) async fn expire(
        &mut self,
        job: &ExpiringJob,
        to: Option<u32>,
        uses: &BTreeMap<Digest, u64>,
    ) -> Result<()> {
        let uses: Vec<_> = uses.iter().collect();
        for (sql, uses) in UNUSE.cut(Dialect::Sqlite, &uses) {
            let mut query = sqlx::query(sql);
            for (sha256, count) in uses {
                query = bind!(query, sha256, count);
            }
            query.execute(self.conn()).await?;
        }
        let to = to.map_or(ALL, u64::from);
        sql!(EXPIRED, to, job.num).execute(self.conn()).await?;
        Ok(())
    }

    /// Records that these blobs were asked for now.
    pub(crate) async fn keep_blobs(&mut self, blobs: &[Digest], now: UnixMs) -> Result<()> {
        for (sql, blobs) in KEEP.cut(Dialect::Sqlite, blobs) {
            let mut query = sqlx::query(sql);
            for sha256 in blobs {
                query = bind!(query, sha256);
            }
            bind!(query, now).execute(self.conn()).await?;
        }
        Ok(())
    }

    /// Records blobs that a committed block names and that no storage node still has.
    pub(crate) async fn put_gone(&mut self, blobs: &[Digest]) -> Result<()> {
        for sha256 in blobs {
            sql!(PUT_GONE, sha256).execute(self.conn()).await?;
        }
        Ok(())
    }

    /// Deletes the bytes of these blobs, although entries may name them. Leaf lists stay. Returns
    /// the others.
    pub(crate) async fn drop_bytes(&mut self, mut blobs: Vec<Digest>) -> Result<Vec<Digest>> {
        for row in self.for_blobs(&LEAF_LISTS, &blobs).await? {
            let list = row.digest("sha256")?;
            blobs.retain(|blob| *blob != list);
        }
        for statement in [&DROP_BYTES, &DROP_PIECES, &DROP_DAMAGED] {
            self.for_blobs(statement, &blobs).await?;
        }
        Ok(blobs)
    }

    /// Runs a statement whose only parameters are these blobs, and returns its rows.
    async fn for_blobs(
        &mut self,
        statement: &'static Batch,
        blobs: &[Digest],
    ) -> Result<Vec<SqliteRow>> {
        let mut rows = Vec::new();
        for (sql, blobs) in statement.cut(Dialect::Sqlite, blobs) {
            let mut query = sqlx::query(sql);
            for sha256 in blobs {
                query = bind!(query, sha256);
            }
            rows.extend(query.fetch_all(self.conn()).await?);
        }
        Ok(rows)
    }

    /// Deletes those of these blobs that no committed entry names, and that came and were last
    /// asked for before this time. Returns their number.
    pub(crate) async fn delete_unused(
        &mut self,
        blobs: &[Digest],
        asked_before: UnixMs,
    ) -> Result<u64> {
        let mut deleted = 0;
        for sha256 in blobs {
            let before = big(asked_before.0);
            let uses = sql!(DELETE_USES, before, sha256);
            uses.execute(self.conn()).await?;
            let delete = sql!(DELETE, before, sha256);
            deleted += delete.execute(self.conn()).await?.rows_affected();
            sql!(DELETE_LEAF_LIST, sha256).execute(self.conn()).await?;
        }
        Ok(deleted)
    }
}
