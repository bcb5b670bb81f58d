//! What both databases need: which connections can be used again, how to recognise a full disk, and
//! private files for SQLite.

use crate::outage::Outage;
use platform::private_file;
use sqlx::Connection;
use std::error::Error as StdError;
use std::io;
use std::path::Path;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::Instant;

/// SQLite: no space left on the disk, or `max_page_count` is reached.
const SQLITE_FULL: u32 = 13;
/// SQLite: the shared memory of the write-ahead log cannot grow. It is a file on the same disk.
const SQLITE_IOERR_SHMSIZE: u32 = 4874;
/// PostgreSQL: `disk_full`.
const POSTGRES_DISK_FULL: &str = "53100";

/// Suffixes of the files that belong to a SQLite database.
const SQLITE_FILES: [&str; 4] = ["", "-wal", "-shm", "-journal"];

/// Whether a connection can be given to its next user. One whose ROLLBACK has failed cannot.
pub async fn is_reusable<C: Connection>(connection: &mut C) -> Result<bool, sqlx::Error> {
    // Waits for the ROLLBACK of a dropped transaction, which is queued before the ping.
    connection.ping().await?;
    Ok(!connection.is_in_transaction())
}

/// Whether the error, or one of its causes, says that the disk is full or that another limit of the
/// system on the size of files is reached.
pub fn is_full(error: &(dyn StdError + 'static)) -> bool {
    let mut next = Some(error);
    while let Some(error) = next {
        if let Some(sqlx::Error::Database(error)) = error.downcast_ref() {
            return error.code().is_some_and(|code| means_full(&code));
        }
        if error.downcast_ref() == Some(&Outage::FullDisk) {
            return true;
        }
        if let Some(error) = error.downcast_ref::<io::Error>() {
            return matches!(
                error.kind(),
                io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded
            );
        }
        next = error.source();
    }
    false
}

/// A SQLSTATE has five characters. A result code of SQLite has at most four digits.
fn means_full(code: &str) -> bool {
    if code.len() == 5 {
        return code == POSTGRES_DISK_FULL;
    }
    // The lowest byte is the primary result code. The others give details.
    let code = code.parse::<u32>();
    code.is_ok_and(|code| code & 0xff == SQLITE_FULL || code == SQLITE_IOERR_SHMSIZE)
}

/// Creates the file of a SQLite database before SQLite does, readable by its owner only. SQLite
/// gives its other files the same permissions. If the files exist and every user of the machine can
/// read them, they are restricted to their owner.
pub fn keep_private(database: &Path) -> io::Result<()> {
    match private_file::open_new(database) {
        Ok(_) => return Ok(()),
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    for ending in SQLITE_FILES {
        let mut file = database.as_os_str().to_owned();
        file.push(ending);
        private_file::close_to_others(Path::new(&file));
    }
    Ok(())
}

/// Checks whether a database or store takes writes. The answer is cached, so that frequent requests do not
/// keep the disk busy.
#[derive(Debug, Default)]
pub struct Probe(Mutex<Option<(Instant, Result<(), &'static str>)>>);

/// How long an answer is cached.
const CACHED_FOR: Duration = Duration::from_secs(1);

impl Probe {
    /// The cached answer, or else that of `check`, which must write. An error is logged, and
    /// returned in a few words.
    pub async fn ask<E: StdError + 'static>(
        &self,
        check: impl Future<Output = Result<(), E>>,
    ) -> Result<(), &'static str> {
        let mut last = self.0.lock().await;
        if let Some((at, answer)) = *last
            && at.elapsed() < CACHED_FOR
        {
            return answer;
        }
        let answer = check.await.map_err(|error| {
            tracing::error!(%error, "a test write failed");
            if is_full(&error) {
                "the disk is full"
            } else {
                "does not take writes"
            }
        });
        *last = Some((Instant::now(), answer));
        answer
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sqlx::sqlite::SqliteConnectOptions;
    use sqlx::{ConnectOptions as _, SqliteConnection};
    use std::os::unix::fs::PermissionsExt;
    use std::path::PathBuf;

    async fn run(connection: &mut SqliteConnection, sql: &'static str) -> Result<(), sqlx::Error> {
        sqlx::query(sql).execute(connection).await.map(|_| ())
    }

    /// When the disk is full, SQLite rolls a transaction back by itself
    /// (`sqlite.org/lang_transaction.html`, section 3).
    #[tokio::test]
    async fn a_connection_is_used_again_only_outside_a_transaction() {
        let mut connection = SqliteConnectOptions::new().connect().await.unwrap();
        run(&mut connection, "CREATE TABLE t (a BLOB)")
            .await
            .unwrap();
        run(&mut connection, "PRAGMA max_page_count = 10")
            .await
            .unwrap();
        let mut transaction = connection.begin().await.unwrap();
        assert!(!is_reusable(&mut *transaction).await.unwrap());
        drop(transaction);
        assert!(is_reusable(&mut connection).await.unwrap());
        let mut transaction = connection.begin().await.unwrap();
        let filled = run(
            &mut transaction,
            "INSERT INTO t VALUES (randomblob(100000))",
        )
        .await;
        assert!(is_full(&filled.unwrap_err()));
        drop(transaction);
        assert!(is_reusable(&mut connection).await.unwrap());
        connection.begin().await.unwrap().commit().await.unwrap();
    }

    #[test]
    fn codes_of_both_databases_that_mean_a_full_disk() {
        for (code, expected) in [
            ("13", true),
            ("4874", true),
            ("53100", true),
            ("10", false),
            ("787", false),
            ("57014", false),
        ] {
            assert_eq!(means_full(code), expected, "{code}");
        }
    }

    #[test]
    fn files_that_everybody_can_read_are_closed_and_those_for_a_group_stay() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("database");
        let log = PathBuf::from(format!("{}-wal", path.display()));
        let mode = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
        keep_private(&path).unwrap();
        assert_eq!(mode(&path), 0o600);
        std::fs::write(&log, "").unwrap();
        for (before, after) in [(0o644, 0o600), (0o640, 0o640)] {
            for file in [&path, &log] {
                std::fs::set_permissions(file, PermissionsExt::from_mode(before)).unwrap();
            }
            keep_private(&path).unwrap();
            assert_eq!((mode(&path), mode(&log)), (after, after));
        }
    }
}
