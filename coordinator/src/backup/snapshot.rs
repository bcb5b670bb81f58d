//! Snapshots of several databases, all as of one moment, while programs keep writing to them.
//!
//! All writers are locked out while a read transaction begins in each database. SQLite keeps what
//! these see (<https://www.sqlite.org/isolation.html>), so the copies are what a loss of power
//! would have left at that moment.

use super::layout::{DATABASE, Part};
use crate::store::{BLOBS_BESIDE, BLOBS_LOCATION};
use anyhow::{Context as _, Result, bail};
use rusqlite::backup::{Backup, StepResult};
use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};
use std::path::Path;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How long to wait for a writer to finish.
const TIMEOUT: Duration = Duration::from_secs(30);
/// Number of pages that are copied between two checks of `stop`: some MiB.
const STEP: i32 = 2048;

/// A database that is frozen at one moment.
#[derive(Debug)]
pub(super) struct Snapshot {
    connection: Connection,
    /// Its path in the data directory.
    pub(super) name: String,
    /// Its length.
    pub(super) bytes: u64,
}

/// Freezes these databases, all at one moment. `read_files` runs at that moment, while no program
/// can write to them. Keep it short.
pub(super) fn take<T>(
    databases: &[Part],
    read_files: impl FnOnce() -> Result<T>,
) -> Result<(Vec<Snapshot>, T)> {
    let opened = databases.iter().map(|part| {
        let failed = || format!("cannot read the database {}", part.path.display());
        let gate = open(&part.path, OpenFlags::SQLITE_OPEN_READ_WRITE).with_context(failed)?;
        // Closing the connection must not change the files of a coordinator that is stopped: only
        // its own start can detect damage in them.
        gate.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        let reader = open(&part.path, OpenFlags::SQLITE_OPEN_READ_ONLY).with_context(failed)?;
        Ok((gate, reader, part))
    });
    let opened = opened.collect::<Result<Vec<_>>>()?;
    for (gate, _, part) in &opened {
        gate.execute_batch("BEGIN IMMEDIATE")
            .with_context(|| format!("cannot lock the database {}", part.path.display()))?;
    }
    let read = opened.iter().map(|(_, reader, _)| {
        // The transaction begins with the first read.
        reader.execute_batch("BEGIN")?;
        let pages: i64 = reader.query_row("PRAGMA page_count", [], |row| row.get(0))?;
        let _: i64 =
            reader.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
        let page: i64 = reader.query_row("PRAGMA page_size", [], |row| row.get(0))?;
        Ok(u64::try_from(pages.saturating_mul(page)).unwrap_or(0))
    });
    let read = read.collect::<rusqlite::Result<Vec<u64>>>()?;
    let files = read_files()?;
    for (gate, _, _) in &opened {
        gate.execute_batch("ROLLBACK")?;
    }
    let snapshots = opened.into_iter().zip(read);
    let snapshots = snapshots.map(|((_, connection, part), bytes)| Snapshot {
        connection,
        name: part.name.clone(),
        bytes,
    });
    Ok((snapshots.collect(), files))
}

fn open(path: &Path, mode: OpenFlags) -> rusqlite::Result<Connection> {
    let connection = Connection::open_with_flags(path, mode | OpenFlags::SQLITE_OPEN_NO_MUTEX)?;
    connection.busy_timeout(TIMEOUT)?;
    Ok(connection)
}

impl Snapshot {
    /// The blob store of the database, if the operator has named one.
    pub(super) fn blobs_elsewhere(&self) -> Option<String> {
        let query = if self.name == DATABASE {
            "SELECT value FROM meta WHERE key = ?"
        } else {
            "SELECT CAST(value AS TEXT) FROM meta WHERE name = ?"
        };
        let place = self
            .connection
            .query_row(query, [BLOBS_LOCATION], |row| row.get::<_, String>(0));
        if let Err(error) = &place
            && !matches!(error, rusqlite::Error::QueryReturnedNoRows)
        {
            tracing::warn!(%error, "cannot tell whether the backup lacks a blob store");
        }
        place
            .ok()
            .filter(|place| !place.is_empty() && place != BLOBS_BESIDE)
    }

    /// Writes the database to a new file. `done` is called with the number of bytes that are
    /// written.
    pub(super) fn copy_to(
        &self,
        path: &Path,
        stop: &CancellationToken,
        done: impl Fn(u64),
    ) -> Result<()> {
        let mut copy = Connection::open(path)?;
        // The copy is temporary: it needs neither a journal nor to be synced.
        copy.execute_batch("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")?;
        let copying = Backup::new(&self.connection, &mut copy)?;
        loop {
            if stop.is_cancelled() {
                bail!("stopped");
            }
            let stepped = copying.step(STEP)?;
            let progress = copying.progress();
            let pages = progress.pagecount.saturating_sub(progress.remaining);
            let of_all = u64::try_from(progress.pagecount).unwrap_or(1).max(1);
            let pages = u64::try_from(pages).unwrap_or(0);
            done(self.bytes.saturating_mul(pages) / of_all);
            match stepped {
                StepResult::Done => return Ok(()),
                StepResult::More => {}
                // Busy or locked: try again. Only we use the new file, and our transaction stays
                // open.
                _ => std::thread::sleep(Duration::from_millis(10)),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicBool, Ordering};

    /// Two databases to which a writer adds rows in turns. The second is never ahead of the first,
    /// nor more than one row behind.
    #[test]
    fn copies_are_of_one_moment_while_a_program_writes() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("snapshot");
        std::fs::create_dir_all(&folder).unwrap();
        let parts = ["one", "two"].map(|name| Part {
            path: folder.join(name),
            name: name.to_owned(),
        });
        let writers = parts.clone().map(|part| {
            let writer = Connection::open(&part.path).unwrap();
            writer.busy_timeout(TIMEOUT).unwrap();
            let _: String = writer
                .query_row("PRAGMA journal_mode = WAL", [], |row| row.get(0))
                .unwrap();
            writer
                .execute_batch("PRAGMA synchronous = OFF; CREATE TABLE n (n INTEGER PRIMARY KEY);
                     CREATE TABLE filling AS WITH RECURSIVE row(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM row WHERE i < 3000)
                     SELECT i, randomblob(4000) FROM row")
                .unwrap();
            writer
        });
        let is_over = AtomicBool::new(false);
        let stop = CancellationToken::new();
        std::thread::scope(|scope| {
            let writing = scope.spawn(|| {
                let mut n = 0;
                while !is_over.load(Ordering::Relaxed) {
                    n += 1;
                    for writer in &writers {
                        writer.execute("INSERT INTO n VALUES (?)", [n]).unwrap();
                    }
                }
                writers
            });
            for round in 0..8 {
                let (snapshots, ()) = take(&parts, || Ok(())).unwrap();
                let counts: Vec<i64> = snapshots
                    .iter()
                    .map(|snapshot| {
                        let copy = folder.join(format!("{}-{round}", snapshot.name));
                        snapshot.copy_to(&copy, &stop, |_| {}).unwrap();
                        let copy = Connection::open(copy).unwrap();
                        let check: String = copy
                            .query_row("PRAGMA integrity_check", [], |row| row.get(0))
                            .unwrap();
                        assert_eq!(check, "ok");
                        copy.query_row("SELECT coalesce(max(n), 0) FROM n", [], |row| row.get(0))
                            .unwrap()
                    })
                    .collect();
                assert!((0..=1).contains(&(counts[0] - counts[1])), "{counts:?}");
            }
            is_over.store(true, Ordering::Relaxed);
            writing.join().unwrap();
        });
    }
}
