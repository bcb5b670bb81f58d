//! Rewrites SQLite files, to free the disk or to erase deleted rows. Other writers wait meanwhile.

use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _, Error, Row as _, SqliteConnection};
use std::io;
use std::path::Path;
use std::time::Duration;

/// Largest database that is rewritten after each deletion. That takes a few seconds.
const MAX_ERASED_BYTES: u64 = 256 << 20;
/// Unused bytes from which a file is worth shrinking.
const MIN_UNUSED_BYTES: u64 = 1 << 20;
/// How long this waits for other connections. A backup may read for hours.
const BUSY: Duration = Duration::from_secs(3);

const SIZES: &str = "SELECT (page_count - freelist_count) * page_size, freelist_count * page_size \
     FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()";

/// Gives the unused part of a database back to the disk, if that is the larger part.
pub async fn shrink(database: &Path) -> Result<(), Error> {
    let mut connection = connect(database).await?;
    let (used, unused) = sizes(&mut connection).await?;
    if unused > used.max(MIN_UNUSED_BYTES) {
        sqlx::query("VACUUM").execute(&mut connection).await?;
        empty_log(&mut connection).await?;
    }
    connection.close().await
}

/// Removes deleted rows from the write-ahead log and from the file. Returns `false` if fragments of
/// them may remain, because the database is too large to rewrite or the disk too full.
///
/// `secure_delete` overwrites a deleted row. It misses the copies that a row leaves behind when it
/// moves to another page (`rebuildPage` in SQLite's `btree.c`).
pub async fn erase_deleted(database: &Path) -> Result<bool, Error> {
    let mut connection = connect(database).await?;
    empty_log(&mut connection).await?;
    let mut is_rewritten = false;
    if sizes(&mut connection).await?.0 <= MAX_ERASED_BYTES {
        match sqlx::query("VACUUM").execute(&mut connection).await {
            Ok(_) => is_rewritten = true,
            Err(error) if crate::database::is_full(&error) => {}
            Err(error) => return Err(error),
        }
        empty_log(&mut connection).await?;
    }
    connection.close().await?;
    Ok(is_rewritten)
}

async fn connect(database: &Path) -> Result<SqliteConnection, Error> {
    let options = SqliteConnectOptions::new()
        .filename(database)
        .busy_timeout(BUSY)
        .pragma("fullfsync", "ON");
    options.connect().await
}

/// Used and unused bytes of the file.
async fn sizes(connection: &mut SqliteConnection) -> Result<(u64, u64), Error> {
    let row = sqlx::query(SIZES).fetch_one(connection).await?;
    Ok((row.try_get(0)?, row.try_get(1)?))
}

/// The first column is 1 if a reader kept the checkpoint from ending (`sqlite.org/pragma.html`).
async fn empty_log(connection: &mut SqliteConnection) -> Result<(), Error> {
    let checkpoint = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)");
    if checkpoint.fetch_one(connection).await?.try_get(0)? {
        let words = "a backup or another reader holds the database";
        return Err(io::Error::new(io::ErrorKind::ResourceBusy, words).into());
    }
    Ok(())
}
