//! Restores a data directory from a backup, and says what the operator must do next.
//!
//! Everything is unpacked and checked in a separate folder. Then the directory is filled at once,
//! keys first: keys without a database never begin a new ledger.

use super::archive::{ABOUT, About, FORMAT, HashingStream, SUMS};
use super::layout::{DATABASE, LEADER_KEYS, STORAGE_DATABASE};
use super::mark::CopyMark;
use super::{Progress, watch_leftover};
use crate::store::{Permission, PermissionKind};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use futures_util::future::LocalBoxFuture;
use platform::clock::Clock;
use platform::data_dir::DataDir;
use platform::instance::Instance;
use platform::private_file;
use rusqlite::{Connection, OpenFlags, OptionalExtension as _, params_from_iter};
use shared::crypto::codec::Canonical as _;
use shared::ids::{UnixMs, to_hex};
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufReader, Read, Write as _};
use std::path::{Component, Path, PathBuf};
use storage_node::{distrust_copy, policy_of_copy};
use tar::Archive;
use tempfile::{Builder, TempPath};
use tokio_util::sync::CancellationToken;

/// Prefix of the folder in which a backup is unpacked. The rest of its name is random, so that it
/// cannot contain a user's files.
const UNPACKING: &str = ".restoring-";
/// What an empty data directory may contain: our own lock file, and what file systems create.
const ALLOWED_WHEN_EMPTY: &[&str] = &["lock", "lost+found"];
/// Folder of the storage nodes inside a coordinator.
const STORAGE: &str = "storage";
/// How much longer than expected the first and the last file may be, bytes.
const MAX_TEXT_BYTES: u64 = 16 << 20;

/// What an older database undoes, besides the permissions that can be listed.
pub const ALSO_REVERTED: &str = "Keys that were revoked as stolen after the backup work again, and names that were hidden or \
    erased are back. Projects that were created since are gone, and any key that may post can take their names, and with \
    them their addresses. Ask their owners to create them again first.";

/// Result of a restore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Restored {
    /// When the copy was made.
    pub made_at_ms: UnixMs,
    /// What the operator must do next.
    pub next: Next,
    /// What is valid again. `None` if the copy has no database of a coordinator.
    pub permissions: Option<Vec<Permission>>,
}

/// What the operator must do after a restore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// The storage nodes come from the copy too, so everything that was recorded since is lost.
    GoOnFromCopy {
        /// Whether the coordinator's database must be restored separately.
        lacks_database: bool,
    },
    /// Storage nodes elsewhere have newer entries: the database must be completed from them.
    Recover {
        /// Their addresses, as far as the copy has them.
        storage: Vec<String>,
        /// Whether the coordinator's database must be restored separately.
        lacks_database: bool,
    },
    /// The directory is that of a storage node, which recovers from the others.
    StorageNode,
    /// Nothing had been recorded yet: a normal start is enough.
    Start,
}

/// Fills an empty data directory from a backup. After an error, or when `stop` is cancelled, the
/// directory is empty again.
pub fn restore<'a>(
    backup: &'a Path,
    directory: &'a Path,
    stop: &'a CancellationToken,
    progress: Progress<'a>,
) -> LocalBoxFuture<'a, Result<Restored>> {
    Box::pin(async move {
        let file =
            File::open(backup).with_context(|| format!("cannot read {}", backup.display()))?;
        check_empty(directory)?;
        let had_lock = directory.join("lock").exists();
        let data = DataDir::open(directory)?;
        // A new lock file is removed, unless the restore succeeds.
        let mut lock = TempPath::try_from_path(data.join("lock"))?;
        lock.disable_cleanup(had_lock);
        let mut private = Builder::new();
        // On Windows the folder gets the rights of the data directory.
        #[cfg(unix)]
        private.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let unpacked = private
            .prefix(UNPACKING)
            .tempdir_in(directory)
            .with_context(|| format!("cannot make a folder in {}", directory.display()))?;
        let (_leftover, unpacked) = watch_leftover(unpacked);
        let about = tokio::task::block_in_place(|| unpack(file, unpacked.path(), stop, progress));
        let about = about.with_context(|| format!("cannot restore {}", backup.display()))?;
        let next = prepare(unpacked.path()).await?;
        if matches!(next, Next::GoOnFromCopy { .. }) {
            let made_at_ms = Some(about.made_at_ms);
            let went_on = None;
            CopyMark {
                made_at_ms,
                went_on,
            }
            .save(unpacked.path())?;
        }
        // The copy must not take the blob stores of version 0.3.0, which do not tell it from their owner.
        Instance::of(unpacked.path(), true)?;
        let permissions = permissions_of(&unpacked.path().join(DATABASE), Clock::System.now())?;
        move_contents(unpacked.path(), directory)?;
        lock.disable_cleanup(true);
        Ok(Restored {
            made_at_ms: about.made_at_ms,
            next,
            permissions,
        })
    })
}

fn check_empty(directory: &Path) -> Result<()> {
    let entries = match fs::read_dir(directory) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(error) => {
            return Err(error).with_context(|| format!("cannot read {}", directory.display()));
        }
    };
    for entry in entries {
        let name = entry?.file_name();
        ensure!(
            !name.to_string_lossy().starts_with(UNPACKING),
            "an earlier restore was killed: remove the folder {} and try again",
            directory.join(&name).display()
        );
        if !ALLOWED_WHEN_EMPTY.iter().any(|nothing| name == *nothing) {
            let (directory, found) = (directory.to_owned(), name.into());
            return Err(NotEmpty { directory, found }.into());
        }
    }
    Ok(())
}

/// The data directory contains something.
#[derive(Debug, thiserror::Error)]
#[error(
    "{} is not empty: {} is there. Name a new directory with --data; nothing was changed",
    directory.display(),
    found.display()
)]
pub struct NotEmpty {
    directory: PathBuf,
    found: PathBuf,
}

fn move_contents(from: &Path, directory: &Path) -> Result<()> {
    let mut names = Vec::new();
    for entry in fs::read_dir(from)? {
        names.push(entry?.file_name());
    }
    // The folder `keys` comes first.
    names.sort_by_key(|name| (name != "keys", name.clone()));
    for name in names {
        fs::rename(from.join(&name), directory.join(&name))
            .with_context(|| format!("cannot write to {}", directory.display()))?;
    }
    private_file::sync_folder(directory)?;
    Ok(())
}

/// Unpacks all files and compares them with their hashes.
fn unpack(
    file: File,
    into: &Path,
    stop: &CancellationToken,
    progress: Progress<'_>,
) -> Result<About> {
    let all = file.metadata()?.len();
    let mut archive = Archive::new(BufReader::new(file));
    let mut about: Option<About> = None;
    let mut found: BTreeMap<String, String> = BTreeMap::new();
    for entry in archive.entries()? {
        let entry = entry.map_err(unreadable)?;
        ensure!(!stop.is_cancelled(), "stopped");
        progress(entry.raw_file_position(), all);
        let path = entry.path()?.into_owned();
        let name = path
            .to_str()
            .context("a name in it is not UTF-8")?
            .to_owned();
        if about.is_none() {
            ensure!(
                name == ABOUT,
                "it is not a backup made by `manyhands backup`"
            );
            let (sum, text) = text_of(entry, 0)?;
            about = Some(read_about(&text)?);
            found.insert(name, sum);
            continue;
        }
        if name == SUMS {
            let lines = found.iter().map(|(name, sum)| name.len() + sum.len() + 3);
            let (_, text) = text_of(entry, lines.sum())?;
            check_sums(&text, &found)?;
            return about.context("it is not a backup made by `manyhands backup`");
        }
        let is_plain = path
            .components()
            .all(|part| matches!(part, Component::Normal(_)));
        ensure!(
            is_plain && entry.header().entry_type().is_file(),
            "{name:?} in it cannot be in a data directory"
        );
        let to = into.join(&path);
        if let Some(folder) = to.parent() {
            private_file::make_folder(folder)?;
        }
        let size = entry.size();
        found.insert(name, unpack_one(entry, size, &to, stop)?);
    }
    bail!("it is cut short: its end is missing")
}

/// Replaces `tar`'s own message, which quotes the file's bytes if it is no archive.
fn unreadable(error: io::Error) -> anyhow::Error {
    match error.raw_os_error() {
        Some(_) => error.into(),
        None => anyhow!("it is not a backup, or it is damaged"),
    }
}

fn read_about(text: &str) -> Result<About> {
    let about: About = serde_json::from_str(text).context("its first file is damaged")?;
    ensure!(
        about.format <= FORMAT,
        "it was made by the newer release {}: restore it with that one",
        about.program
    );
    Ok(about)
}

/// Reads a text that has about `expected` bytes.
fn text_of(entry: impl Read, expected: usize) -> Result<(String, String)> {
    let mut entry = HashingStream::new(entry.take(MAX_TEXT_BYTES + expected as u64));
    let mut text = String::new();
    entry.read_to_string(&mut text)?;
    Ok((entry.finish().0, text))
}

fn unpack_one(
    mut entry: impl Read,
    size: u64,
    to: &Path,
    stop: &CancellationToken,
) -> Result<String> {
    let failed = || format!("cannot write {}", to.display());
    let mut file = HashingStream::new(private_file::open_new(to).with_context(failed)?);
    let mut buffer = vec![0; 1 << 20];
    let mut done = 0;
    loop {
        ensure!(!stop.is_cancelled(), "stopped");
        let read = entry.read(&mut buffer).context("it is cut short")?;
        done += read as u64;
        if read == 0 {
            // If the archive ends inside a file, that file only seems to be shorter.
            ensure!(done == size, "it is cut short");
            let (sum, file) = file.finish();
            private_file::sync(&file).with_context(failed)?;
            return Ok(sum);
        }
        let piece = buffer.get(..read).unwrap_or_default();
        file.write_all(piece).with_context(failed)?;
    }
}

fn check_sums(text: &str, found: &BTreeMap<String, String>) -> Result<()> {
    let sums = text.lines().filter_map(|line| line.split_once("  "));
    let sums: BTreeMap<&str, &str> = sums.map(|(sum, name)| (name, sum)).collect();
    for (name, sum) in found {
        ensure!(
            sums.get(name.as_str()) == Some(&sum.as_str()),
            "{name} in it is damaged"
        );
    }
    ensure!(sums.len() == found.len(), "files are missing in it");
    Ok(())
}

/// Finds out what the operator must do next. Storage nodes that are no quorum by themselves must
/// recover from the others.
async fn prepare(data: &Path) -> Result<Next> {
    // The second folder is that of `manyhands storage` without `--data`.
    for folder in [data, &data.join(STORAGE)] {
        let alone = folder.join(STORAGE_DATABASE);
        if alone.exists() {
            distrust_copy(&alone).await?;
        }
    }
    let leads = LEADER_KEYS.iter().any(|key| data.join(key).exists());
    let embedded = embedded(data)?;
    if !leads {
        // A user's data directory may contain that of a storage node.
        for database in &embedded {
            distrust_copy(database).await?;
        }
        return Ok(Next::StorageNode);
    }
    let lacks_database = !data.join(DATABASE).exists();
    let mut policies = Vec::new();
    for database in &embedded {
        policies.extend(policy_of_copy(database).await?);
    }
    if !lacks_database {
        policies.extend(policy_of_store(&data.join(DATABASE))?);
    }
    // A storage node that was removed or has lost its keys knows only an earlier policy.
    let Some(newest) = policies.iter().max_by_key(|policy| policy.version) else {
        return Ok(if lacks_database {
            let storage = Vec::new();
            Next::Recover {
                storage,
                lacks_database,
            }
        } else {
            Next::Start
        });
    };
    let policy = QuorumPolicy::parse(&newest.text)?;
    let witnesses = policy.witnesses().iter();
    let storage: Vec<String> = witnesses.filter_map(|one| one.url.clone()).collect();
    let inside = policy.witnesses().len() - storage.len();
    if inside >= policy.threshold() {
        return Ok(Next::GoOnFromCopy { lacks_database });
    }
    for database in &embedded {
        distrust_copy(database).await?;
    }
    Ok(Next::Recover {
        storage,
        lacks_database,
    })
}

/// The databases of the storage nodes inside the coordinator.
fn embedded(data: &Path) -> Result<Vec<PathBuf>> {
    let folder = data.join(STORAGE);
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let mut databases = Vec::new();
    for entry in fs::read_dir(folder)? {
        let database = entry?.path().join(STORAGE_DATABASE);
        if database.exists() {
            databases.push(database);
        }
    }
    databases.sort();
    Ok(databases)
}

/// The newest stored policy. If none is stored yet, the one that founds the ledger.
const POLICY: &str = "SELECT body FROM ledger_policies \
     ORDER BY idx IS NULL, CASE WHEN idx IS NULL THEN version ELSE -version END LIMIT 1";

/// The policy in force, as the coordinator's database has it. This does not open a `Store`, as that
/// would upgrade the tables: the older version that made the backup could then not use them.
fn policy_of_store(database: &Path) -> Result<Option<PolicyEntry>> {
    let store = Connection::open_with_flags(database, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    let body = store.query_row(POLICY, [], |row| row.get::<_, Vec<u8>>(0));
    let Some(body) = body.optional()? else {
        return Ok(None);
    };
    let (_, entry) = PolicyEntry::decode(&body)?;
    Ok(Some(entry))
}

/// The valid permissions in a coordinator's database, if that exists. Like [`policy_of_store`], this
/// leaves the tables as they are. The first release has only some of them.
fn permissions_of(database: &Path, now: UnixMs) -> Result<Option<Vec<Permission>>> {
    if !database.exists() {
        return Ok(None);
    }
    let store = Connection::open_with_flags(database, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    let mut all = Vec::new();
    for kind in PermissionKind::ALL {
        let (table, query) = kind.query();
        if !store.table_exists(None, table)? {
            continue;
        }
        if kind.expires() && !store.column_exists(None, table, "expires_at_ms")? {
            // Up to version 0.3.0, approvals and links never expired. SQLite looks a name up among
            // the temporary objects first (`sqlite.org/lang_naming.html`).
            store.execute_batch(&format!(
                "CREATE TEMP VIEW {table} AS SELECT *, NULL AS expires_at_ms FROM main.{table}"
            ))?;
        }
        let time = kind.expires().then_some(i64::try_from(now.0)?);
        let mut query = store.prepare(query)?;
        let mut rows = query.query(params_from_iter(time))?;
        while let Some(row) = rows.next()? {
            let id = match kind {
                PermissionKind::Token => row.get("id")?,
                _ => to_hex(&row.get::<_, Vec<u8>>("id")?),
            };
            all.extend(kind.permission(id, row.get("name")?, now));
        }
    }
    Ok(Some(all))
}
