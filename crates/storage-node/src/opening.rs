//! Opens a storage node's keys and database. A damaged database is kept under another name, and the
//! node starts as a wiped one: it recovers from the other storage nodes.

use super::db::Db;
use super::error::StorageError;
use super::keys::{self, DATABASE, Keys};
use super::node::State;
use super::write_ahead_log;
use anyhow::{Context as _, Result};
use platform::data_dir::DataDir;
use platform::private_file;
use shared::ids::{Digest, UnixMs};
use std::fs;
use std::io::ErrorKind;

/// Marks a database that was found damaged while in use. The next start sets it aside.
const MARK: &str = "storage.sqlite.is-damaged";
/// Last committed block of a database that was set aside. The node accepts no other history when it
/// recovers.
const LAST_BLOCK: &str = "storage.sqlite.last-block";
/// Suffixes of the files of a SQLite database.
const FILES: [&str; 3] = ["", "-wal", "-shm"];

pub(super) type NodeParts = (Db, Keys, State);

/// Opens the node in the directory. Keys and database are made on first use.
pub(super) async fn open(data: &DataDir, name: &str, now: UnixMs) -> Result<NodeParts> {
    if data.join(MARK).exists() {
        set_aside(data, now, "it could not be read")?;
    } else if is_log_damaged(data)? {
        set_aside(data, now, "its write-ahead log is damaged before its end")?;
    }
    match try_open(data, name).await {
        Err(error) if is_beyond_use(&error) => {
            set_aside(data, now, &error.to_string())?;
            try_open(data, name).await
        }
        opened => opened,
    }
}

async fn try_open(data: &DataDir, name: &str) -> Result<NodeParts> {
    let db = Db::open(&data.join(DATABASE)).await?;
    match read(data, name, &db).await {
        Ok((keys, state)) => Ok((db, keys, state)),
        Err(error) => {
            // The caller may rename the files next.
            db.close().await;
            Err(error)
        }
    }
}

async fn read(data: &DataDir, name: &str, db: &Db) -> Result<(Keys, State)> {
    let keys = keys::open(data, name, db).await?;
    db.delete_unfinished().await?;
    Ok((keys, State::load(db).await?))
}

/// Whether the database's files are damaged. Other errors, such as a full disk or another version,
/// must not set the database aside.
fn is_beyond_use(error: &anyhow::Error) -> bool {
    error
        .downcast_ref::<StorageError>()
        .is_some_and(StorageError::is_damage)
}

fn is_log_damaged(data: &DataDir) -> Result<bool> {
    let log = data.join(&format!("{DATABASE}-wal"));
    match fs::read(&log) {
        Ok(log) => Ok(write_ahead_log::is_damaged(&log)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error).with_context(|| format!("cannot read {}", log.display())),
    }
}

/// Has the next start set the database aside. `last` is the height and header hash of its last
/// committed block, if they can be relied on.
pub(super) fn mark(data: &DataDir, last: Option<(u64, Digest)>) -> std::io::Result<()> {
    if let Some((height, header_hash)) = last {
        let text = format!("{height} {header_hash}\n");
        private_file::replace(&data.join(LAST_BLOCK), text.as_bytes())?;
    }
    private_file::replace(&data.join(MARK), b"")
}

/// The last block that [`mark`] recorded, if any.
pub(super) fn last_block(data: &DataDir) -> Result<Option<(u64, Digest)>> {
    let text = data.text(LAST_BLOCK)?;
    Ok(text.and_then(|text| {
        let (height, header_hash) = text.split_once(' ')?;
        Some((height.parse().ok()?, header_hash.parse().ok()?))
    }))
}

/// Whether a damaged database was set aside and is still there.
pub(crate) fn has_set_aside(data: &DataDir) -> bool {
    let prefix = format!("{DATABASE}.damaged-");
    let mut files = fs::read_dir(data.join("")).into_iter().flatten().flatten();
    files.any(|file| file.file_name().to_string_lossy().starts_with(&prefix))
}

fn set_aside(data: &DataDir, now: UnixMs, why: &str) -> Result<()> {
    let aside = format!("{DATABASE}.damaged-{}", now.0);
    tracing::error!(
        why,
        kept = %data.join(&aside).display(),
        "the storage node's database is damaged and set aside; the node recovers from the others"
    );
    for file in FILES {
        let from = data.join(&format!("{DATABASE}{file}"));
        let moved = fs::rename(&from, data.join(&format!("{aside}{file}")));
        if let Err(error) = moved
            && error.kind() != ErrorKind::NotFound
        {
            return Err(error).with_context(|| format!("cannot move {}", from.display()));
        }
    }
    match fs::remove_file(data.join(MARK)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error.into()),
        _ => Ok(()),
    }
}
