//! SQLite database of a storage node: connections, transactions, and values of columns.

mod aggregations;
mod blob;
mod block;
mod decisions;
mod evidence;
mod expiry;
mod facts;
mod files;
mod find;
mod job_ends;
mod job_entries;
mod leaves;
mod meta;
mod numbers;
mod objects;
mod policy;
mod record;
mod repair;
mod sources;
mod standing_jobs;
mod stolen_keys;
mod sums;
mod tile;
mod upload;

pub(super) use aggregations::{Aggregation, Stage};
pub(super) use block::{BlockRow, NewAccepted, NewCommitted};
pub(super) use expiry::ExpiringJob;
pub(super) use facts::leaf_bytes;
pub(super) use job_entries::{DecisionPlace, JobPlace, PolicyPlace, TakenPlace, VoidPlace};
pub(super) use leaves::InlineLists;
pub use objects::{Objects, Spare};
pub(super) use policy::read as read_policy;

use super::error::{Result, StorageError};
use server::outage::Outage;
use server::query::Columns;
use server::{database, migrations};
use sqlx::migrate::Migrator;
use sqlx::sqlite::{
    SqliteConnectOptions, SqliteJournalMode, SqlitePool, SqlitePoolOptions, SqliteRow,
    SqliteSynchronous,
};
use sqlx::{ConnectOptions as _, Connection as _, Sqlite, SqliteConnection};
use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tracing::Span;

static MIGRATIONS: LazyLock<Migrator> = LazyLock::new(|| {
    migrations![
        "../migrations":
        "0001_first.sql",
        "0002_job_entries.sql",
        "0003_evidence.sql",
        "0004_blobs_that_are_gone.sql",
        "0005_common_files.sql",
        "0006_sources.sql",
        "0007_reuse.sql",
        "0008_files.sql",
        "0009_objects.sql",
        "0010_sums.sql",
        "0011_job_ends.sql",
    ]
});

/// Connections that only read. There is one more, which writes.
const READERS: u32 = 4;
const SQLITE_ERROR: u32 = 1;
const SQLITE_CORRUPT: u32 = 11;
const SQLITE_NOTADB: u32 = 26;
const BUSY: Duration = Duration::from_secs(30);

/// Cheap to clone.
#[derive(Debug, Clone)]
pub(super) struct Db {
    writer: SqlitePool,
    reader: SqlitePool,
    /// `None` for a copy whose blobs are not read.
    objects: Option<Arc<Objects>>,
    jobs: facts::JobCache,
}

/// A named transaction. It is rolled back unless committed.
pub(super) struct Tx {
    inner: sqlx::Transaction<'static, Sqlite>,
    span: Span,
}

impl Tx {
    fn conn(&mut self) -> &mut SqliteConnection {
        &mut self.inner
    }

    /// Returns once the transaction is on disk.
    pub(super) async fn commit(self) -> Result<()> {
        let Self { inner, span } = self;
        inner.commit().await?;
        tracing::trace!(parent: &span, "committed");
        Ok(())
    }
}

impl Db {
    /// Opens the file, or makes it, and brings its tables up to date.
    pub(super) async fn open(path: &Path) -> Result<Self> {
        Self::connect(path).await.map_err(|error| {
            let mut causes = error
                .chain()
                .filter_map(<dyn std::error::Error>::downcast_ref);
            StorageError::Open {
                path: path.to_owned(),
                reason: error.to_string(),
                is_malformed: causes.any(is_malformed),
                outage: Outage::of(error.as_ref()),
            }
        })
    }

    async fn connect(path: &Path) -> Result<Self, anyhow::Error> {
        database::keep_private(path)?;
        // A commit is on disk when it returns, even if the power fails: that is what an Ack
        // promises. On macOS that takes `fullfsync` (`sqlite.org/pragma.html`). A long write-ahead
        // log saves writes: pages that change in every block go to the database file only once.
        let options = SqliteConnectOptions::new()
            .filename(path)
            .create_if_missing(true)
            .foreign_keys(true)
            .busy_timeout(BUSY)
            .journal_mode(SqliteJournalMode::Wal)
            .synchronous(SqliteSynchronous::Full)
            .pragma("fullfsync", "ON")
            .pragma("temp_store", "MEMORY");
        let writing = options
            .clone()
            .pragma("secure_delete", "ON")
            .pragma("wal_autocheckpoint", "8192")
            .pragma("cache_size", "-32768");
        // A pool would retry for 30 seconds. One connection reports at once what is wrong.
        let mut first = writing.connect().await?;
        let migrated = MIGRATIONS.run(&mut first).await;
        first.close().await?;
        migrated?;
        let writer = pool(1).connect_with(writing).await?;
        let reading = options
            .pragma("query_only", "ON")
            .pragma("cache_size", "-8192");
        let reader = pool(READERS).connect_with(reading).await?;
        Ok(Self {
            writer,
            reader,
            objects: None,
            jobs: facts::JobCache::default(),
        })
    }

    /// Waits for running queries and closes all connections.
    pub(super) async fn close(&self) {
        self.reader.close().await;
        self.writer.close().await;
    }

    /// Begins the transaction `name`, which is also in its span. It holds the only writing
    /// connection from the start.
    pub(super) async fn tx(&self, name: &'static str) -> Result<Tx> {
        let span = tracing::debug_span!("tx", tx.name = name);
        let inner = self.writer.begin_with("BEGIN IMMEDIATE").await?;
        Ok(Tx { inner, span })
    }
}

/// Whether SQLite reports that the file is damaged or not a database.
pub(super) fn is_malformed(error: &sqlx::Error) -> bool {
    matches!(code_of(error), Some(SQLITE_CORRUPT | SQLITE_NOTADB))
}

/// Whether SQLite rejects a statement, so that the tables are not those that were made.
pub(super) fn is_unknown(error: &sqlx::Error) -> bool {
    code_of(error) == Some(SQLITE_ERROR)
}

fn code_of(error: &sqlx::Error) -> Option<u32> {
    let sqlx::Error::Database(error) = error else {
        return None;
    };
    let code: u32 = error.code()?.parse().ok()?;
    // The lowest 8 bits are the primary code, the others give details.
    Some(code & 0xff)
}

fn pool(connections: u32) -> SqlitePoolOptions {
    SqlitePoolOptions::new()
        .max_connections(connections)
        .idle_timeout(None)
        .max_lifetime(None)
        // Nothing breaks an idle connection to a file, and it was tested when it was released.
        .test_before_acquire(false)
        .after_release(|connection, _| Box::pin(database::is_reusable(connection)))
}

impl Columns<StorageError> for SqliteRow {
    fn corrupt(name: &'static str) -> StorageError {
        StorageError::Corrupt(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::UnixMs;
    use sqlx::Row as _;

    #[test]
    fn each_file_of_a_migration_is_listed() {
        let files = std::fs::read_dir("migrations").unwrap().count();
        assert_eq!(MIGRATIONS.iter().count(), files);
    }

    #[tokio::test]
    async fn a_transaction_is_on_disk_when_it_returns() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("storage-db");
        let db = Db::open(&path).await.unwrap();
        for (pragma, expected) in [
            ("PRAGMA synchronous", "2"),
            ("PRAGMA fullfsync", "1"),
            ("PRAGMA journal_mode", "wal"),
        ] {
            let row = sqlx::query(pragma).fetch_one(&db.writer).await.unwrap();
            let found: String = row
                .try_get::<i64, _>(0)
                .map_or_else(|_| row.get(0), |number| number.to_string());
            assert_eq!(found, expected, "{pragma}");
        }
        db.close().await;
    }

    #[tokio::test]
    async fn after_a_write_for_which_there_was_no_room_everything_goes_on() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("storage-full");
        let db = Db::open(&path).await.unwrap();
        let limit = sqlx::query("PRAGMA max_page_count = 1");
        limit.execute(&db.writer).await.unwrap();
        let (bytes, now) = (vec![1; 1 << 20], UnixMs(1));
        let mut tx = db.tx("too_much").await.unwrap();
        let full = tx.quarantine("filler", &bytes, now).await.unwrap_err();
        assert!(database::is_full(&full), "{full}");
        drop(tx);
        let room = sqlx::query("PRAGMA max_page_count = 1000000");
        room.execute(&db.writer).await.unwrap();
        let mut tx = db.tx("as_before").await.unwrap();
        tx.quarantine("filler", &bytes, now).await.unwrap();
        tx.commit().await.unwrap();
        db.close().await;
    }

    #[tokio::test]
    async fn a_transaction_whose_owner_went_away_holds_up_nobody() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("storage-cancelled");
        let db = Db::open(&path).await.unwrap();
        // Cancel the transaction at each point at which it waits.
        for polls in (0..20).cycle().take(200) {
            let writing = async {
                let mut tx = db.tx("cancelled").await?;
                tx.put_meta("count", &[polls]).await?;
                tx.commit().await
            };
            crate::tests::damage::poll_some(polls.into(), writing).await;
        }
        let mut tx = db.tx("as_before").await.unwrap();
        tx.put_meta("count", &[255]).await.unwrap();
        tx.commit().await.unwrap();
        assert_eq!(db.meta("count").await.unwrap().unwrap(), [255]);
        db.close().await;
    }
}
