//! Which database to open, and the settings that SQLite and PostgreSQL need.

use anyhow::Context as _;
use server::query::Dialect;
use server::{database, migrations};
use sqlx::migrate::{MigrateError, Migrator};
use sqlx::{AnyConnection, Row as _};
use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::LazyLock;
use url::Url;

#[derive(Clone, PartialEq, Eq)]
pub enum StoreTarget {
    /// A file, created if it does not exist.
    Sqlite(PathBuf),
    /// `postgres://user@host/database`. The database must exist.
    Postgres(Url),
}

/// The migrations of one database. Both databases have files of the same names.
macro_rules! migrations_in {
    ($folder:literal) => {
        LazyLock::new(|| {
            migrations![
                $folder:
                "0001_first.sql",
                "0002_standing.sql",
                "0003_disputes.sql",
                "0004_withdrawn.sql",
                "0005_commits_and_bans.sql",
                "0006_program_notes.sql",
                "0007_sources.sql",
                "0008_public_jobs.sql",
                "0009_hours.sql",
                "0010_reuse.sql",
                "0011_listings.sql",
                "0012_reader_limits.sql",
                "0013_files.sql",
                "0014_operations.sql",
                "0015_people.sql",
                "0016_sums.sql",
                "0017_lost_blobs.sql",
                "0018_shared_inputs.sql",
                "0019_invitations.sql",
                "0020_priorities_and_expiry.sql",
                "0021_long_tasks.sql",
                "0022_policies.sql",
                "0023_doubts.sql",
                "0024_projects.sql",
                "0025_devices.sql",
                "0026_revocations.sql",
                "0027_refutations.sql",
                "0028_verdicts.sql",
                "0029_campaigns.sql",
                "0030_void_outcomes.sql",
                "0031_job_ends.sql",
                "0032_project_origins.sql",
            ]
        })
    };
}

pub(super) static SQLITE_MIGRATIONS: LazyLock<Migrator> = migrations_in!("../../migrations/sqlite");
pub(super) static POSTGRES_MIGRATIONS: LazyLock<Migrator> =
    migrations_in!("../../migrations/postgres");

/// `synchronous = FULL` makes commits survive a loss of power. On macOS that also takes `fullfsync`
/// (`sqlite.org/pragma.html`), which changes nothing elsewhere.
///
/// With a long write-ahead log (8192 pages, 32 MiB), a page that changes in every commit is written
/// to its place only once. This makes commits three times as fast.
pub(super) const SQLITE_WRITER: &[&str] = &[
    "PRAGMA busy_timeout = 30000",
    "PRAGMA journal_mode = WAL",
    "PRAGMA synchronous = FULL",
    "PRAGMA fullfsync = ON",
    "PRAGMA foreign_keys = ON",
    "PRAGMA secure_delete = ON",
    "PRAGMA temp_store = MEMORY",
    "PRAGMA cache_size = -65536",
    "PRAGMA wal_autocheckpoint = 8192",
];
/// `query_only` keeps readers from writing past the only writer.
pub(super) const SQLITE_READER: &[&str] = &[
    "PRAGMA busy_timeout = 30000",
    "PRAGMA temp_store = MEMORY",
    "PRAGMA cache_size = -16384",
    "PRAGMA query_only = ON",
];
/// Begins a transaction. A leader that freezes or disappears in the middle of one keeps the row of
/// its lease locked. PostgreSQL ends such a session before the lease expires, so that another
/// coordinator can take it.
///
/// `SET LOCAL` applies to the transaction only, because a pooler such as PgBouncer gives each
/// transaction another session.
pub(super) const POSTGRES_BEGIN: &str = "BEGIN; \
     SET LOCAL idle_in_transaction_session_timeout = '10s'; SET LOCAL statement_timeout = '30s'";
/// PostgreSQL's codes for a failed login: `invalid_password`,
/// `invalid_authorization_specification`.
const LOGIN_FAILED: [&str; 2] = ["28P01", "28000"];
/// The client's address as the server sees it, and whether the connection is encrypted.
const SECURITY: &str = "SELECT COALESCE(host(inet_client_addr()), '') AS client, CAST(ssl AS TEXT) AS ssl \
     FROM pg_stat_ssl WHERE pid = pg_backend_pid()";

/// Explains why the database cannot be opened, and what to do about it if that is known.
pub(super) fn explain(error: &anyhow::Error) -> String {
    if database::is_full(error.as_ref()) {
        return "the disk is full".to_owned();
    }
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref());
    let Some(sqlx::Error::Database(refused)) = causes.next() else {
        return error.to_string();
    };
    let is_login = refused
        .code()
        .is_some_and(|code| LOGIN_FAILED.contains(&&*code));
    if !is_login {
        return error.to_string();
    }
    format!(
        "{}. Put the password in ~/.pgpass, or in the file that PGPASSFILE names, as a line \
         HOST:PORT:DATABASE:USER:PASSWORD; that file must be readable by you only (chmod 600)",
        refused.message()
    )
}

/// Warns if an unencrypted connection leaves this machine: every query carries inputs, outputs or
/// titles.
pub(super) async fn warn_without_tls(target: &StoreTarget, connection: &mut AnyConnection) {
    let StoreTarget::Postgres(url) = target else {
        return;
    };
    let row = sqlx::query(SECURITY).fetch_one(connection).await;
    let Ok(row) = row.inspect_err(|error| {
        tracing::warn!(%error, "cannot tell whether the connection to the database is encrypted");
    }) else {
        return;
    };
    let (client, ssl) = (row.try_get("client"), row.try_get("ssl"));
    let (Ok::<String, _>(client), Ok::<String, _>(ssl)) = (client, ssl) else {
        return;
    };
    if ssl != "true" && is_elsewhere(url, &client) {
        tracing::warn!(
            database = %target,
            "the database is on another machine and the connection to it is not encrypted: anyone on the network path can read \
             it. Let PostgreSQL serve TLS, and add ?sslmode=verify-full to its URL"
        );
    }
}

/// Whether the connection leaves this machine. `client` is the address that the server sees, empty
/// for a Unix socket.
fn is_elsewhere(url: &Url, client: &str) -> bool {
    let is_here = |host: &str| {
        let address: Result<IpAddr, _> = host.trim_matches(['[', ']']).parse();
        host.is_empty() || host == "localhost" || address.is_ok_and(|one| one.is_loopback())
    };
    !is_here(client) && !url.host_str().is_some_and(is_here)
}

/// Explains why the tables cannot be migrated.
pub(super) fn migrating(error: MigrateError) -> anyhow::Error {
    match error {
        MigrateError::VersionMismatch(_) | MigrateError::VersionMissing(_) => anyhow::anyhow!(
            "its tables were made by another build: by an unreleased one before the ledger, or by a newer one. Start \
             with a new --data directory (with PostgreSQL: an empty database), or use the build that made it"
        ),
        other => other.into(),
    }
}

impl StoreTarget {
    pub(super) const fn dialect(&self) -> Dialect {
        match self {
            Self::Sqlite(_) => Dialect::Sqlite,
            Self::Postgres(_) => Dialect::Postgres,
        }
    }

    pub(super) fn url(&self) -> anyhow::Result<Url> {
        match self {
            Self::Postgres(url) => Ok(url.clone()),
            Self::Sqlite(path) => {
                let path = std::path::absolute(path)?;
                let mut url = Url::from_file_path(&path)
                    .ok()
                    .filter(|_| path.to_str().is_some())
                    .context("the path of the file must be UTF-8")?;
                url.set_query(Some("mode=rwc"));
                let url = url.as_str().replacen("file:", "sqlite:", 1);
                Ok(url.parse()?)
            }
        }
    }
}

/// Hides the password.
impl fmt::Display for StoreTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sqlite(path) => write!(f, "{}", path.display()),
            Self::Postgres(url) => {
                let mut url = url.clone();
                if url.password().is_some() && url.set_password(Some("…")).is_err() {
                    return f.write_str("postgres");
                }
                url.set_query(None);
                write!(f, "{url}")
            }
        }
    }
}

impl fmt::Debug for StoreTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StoreTarget({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Store;

    #[tokio::test]
    async fn a_commit_is_on_disk_when_it_returns() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("store");
        let store = Store::open(&StoreTarget::Sqlite(path.clone()))
            .await
            .unwrap();
        let synchronous = sqlx::query("PRAGMA synchronous").fetch_one(&store.writer);
        let synchronous: i64 = synchronous.await.unwrap().get(0);
        assert_eq!(synchronous, 2, "FULL");
        let fullfsync = sqlx::query("PRAGMA fullfsync").fetch_one(&store.writer);
        let fullfsync: i64 = fullfsync.await.unwrap().get(0);
        assert_eq!(fullfsync, 1, "also on macOS");
        store.close().await;
    }

    #[test]
    fn a_file_with_unusual_characters_in_its_name_is_reached() {
        let target = StoreTarget::Sqlite("/tmp/a b?c#d/%20.sqlite".into());
        let url = target.url().unwrap();
        assert_eq!(
            url.as_str(),
            "sqlite:///tmp/a%20b%3Fc%23d/%2520.sqlite?mode=rwc"
        );
    }

    #[test]
    fn a_database_on_another_machine_is_told_from_one_here() {
        for (url, client, expected) in [
            ("postgres://u@db.example/d", "10.0.0.7", true),
            ("postgres:///d", "10.0.0.7", true),
            ("postgres:///d", "", false),
            ("postgres://u@db.example/d", "127.0.0.1", false),
            ("postgres://u@[::1]/d", "172.17.0.1", false),
            ("postgres://u@localhost/d", "172.17.0.1", false),
        ] {
            let found = is_elsewhere(&url.parse().unwrap(), client);
            assert_eq!(found, expected, "{url} from {client}");
        }
    }

    #[test]
    fn a_password_is_never_shown() {
        let url = "postgres://ann:secret@db/x?password=secret"
            .parse()
            .unwrap();
        let target = StoreTarget::Postgres(url);
        assert!(!format!("{target} {target:?}").contains("secret"));
    }

    #[test]
    fn both_databases_have_the_same_migrations() {
        let names = |migrations: &Migrator| -> Vec<_> {
            let all = migrations.iter();
            all.map(|one| (one.version, one.description.clone()))
                .collect()
        };
        assert_eq!(names(&SQLITE_MIGRATIONS), names(&POSTGRES_MIGRATIONS));
        for (migrations, folder) in [
            (&SQLITE_MIGRATIONS, "migrations/sqlite"),
            (&POSTGRES_MIGRATIONS, "migrations/postgres"),
        ] {
            let files = std::fs::read_dir(folder).unwrap().count();
            assert_eq!(migrations.iter().count(), files, "{folder}");
        }
    }
}
