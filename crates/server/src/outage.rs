//! Outages: failures of a database, store or disk that end without a restart. Servers wait for their end.

use crate::database;
use std::error::Error as StdError;
use std::io;
use std::time::Duration;

/// Pause between two attempts during an outage.
pub const RETRY: Duration = Duration::from_secs(1);

/// Classes and codes in PostgreSQL's `errcodes.txt`: connection exception, transaction rollback,
/// insufficient resources, operator intervention, system error; a read-only server, a session that
/// was idle in a transaction, and a database that takes no connections.
const POSTGRES: [&str; 8] = ["08", "40", "53", "57", "58", "25006", "25P03", "55000"];
/// `SQLITE_BUSY` and `SQLITE_IOERR` of `sqlite3.h`.
const SQLITE: [u32; 2] = [5, 10];

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Outage {
    #[error("the disk is full")]
    FullDisk,
    /// The database cannot be reached, restarts, or has no free connection.
    #[error("the database is unavailable")]
    Database,
    /// The blob store is away or slow, or returns wrong bytes.
    #[error("the blob store is unavailable")]
    BlobStore,
    /// The server is a copy of the blob store's owner, or a copy has taken the store over.
    #[error("the blob store belongs to another copy of this server")]
    NotOwner,
}

impl Outage {
    /// The outage that caused an error. `None` if waiting does not help, as with a wrong password
    /// or a damaged file.
    pub fn of(error: &(dyn StdError + 'static)) -> Option<Self> {
        if database::is_full(error) {
            return Some(Self::FullDisk);
        }
        let mut causes = std::iter::successors(Some(error), |&error| error.source());
        causes.find_map(|cause| match cause.downcast_ref() {
            Some(error) => is_temporary(error).then_some(Self::Database),
            None => cause.downcast_ref().copied(),
        })
    }

    /// What clients are told.
    pub const fn detail(self) -> &'static str {
        match self {
            Self::FullDisk => {
                "the disk is full: nothing can be stored here until its operator frees disk space; try again then"
            }
            Self::Database => "the database is unavailable; jobs continue when it is back",
            Self::BlobStore => "the blob store is unavailable; jobs continue when it is back",
            Self::NotOwner => {
                "the blob store belongs to another copy of this server; this waits until its operator hands the store over with --take-over-blobs"
            }
        }
    }
}

fn is_temporary(error: &sqlx::Error) -> bool {
    match error {
        // rustls reports a refused certificate as invalid data (`ConnectionCommon::complete_io`).
        sqlx::Error::Io(error) => !matches!(
            error.kind(),
            io::ErrorKind::InvalidData | io::ErrorKind::PermissionDenied
        ),
        // A proxy without a server closes the connection. sqlx takes that for a wrong answer to its
        // request for TLS (`sqlx-postgres/src/connection/tls.rs`).
        sqlx::Error::Protocol(_) | sqlx::Error::PoolTimedOut => true,
        sqlx::Error::Database(error) => error.code().is_some_and(|code| means_outage(&code)),
        _ => false,
    }
}

/// A SQLSTATE has five characters. The lowest byte of SQLite's code is the primary result code.
fn means_outage(code: &str) -> bool {
    if code.len() == 5 {
        return POSTGRES.iter().any(|prefix| code.starts_with(prefix));
    }
    let code = code.parse::<u32>();
    code.is_ok_and(|code| SQLITE.contains(&(code & 0xff)))
}

/// Repeats `work` for as long as an outage makes it fail. `what` names it in the log.
pub async fn retry<T, E, F>(what: &str, mut work: impl FnMut() -> F) -> anyhow::Result<T>
where
    E: Into<anyhow::Error>,
    F: Future<Output = Result<T, E>>,
{
    let mut logged = None;
    loop {
        let error: anyhow::Error = match work().await {
            Ok(done) => return Ok(done),
            Err(error) => error.into(),
        };
        let Some(outage) = Outage::of(error.as_ref()) else {
            return Err(error);
        };
        if logged.replace(outage) != Some(outage) {
            tracing::error!(%error, "{outage}: waiting to {what}");
        }
        tokio::time::sleep(RETRY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restart_is_an_outage_and_a_wrong_password_or_a_damaged_file_is_none() {
        for code in ["57P01", "57P03", "08006", "53300", "25006", "5", "778"] {
            assert!(means_outage(code), "{code}");
        }
        for code in ["28P01", "3D000", "42P01", "23505", "11", "26", "787"] {
            assert!(!means_outage(code), "{code}");
        }
    }
}
