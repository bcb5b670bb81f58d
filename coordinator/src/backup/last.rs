//! The record of a data directory's last backup, which `manyhands doctor` reports.

use super::Written;
use anyhow::Result;
use platform::{files, private_file};
use shared::api::health::LastBackup;
use shared::ids::UnixMs;
use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::Path;

/// JSON. Without the extension, backups leave the file out.
const FILE: &str = "last-backup";

/// Records a backup that is complete.
pub fn save(data: &Path, made_at_ms: UnixMs, written: &Written) -> Result<()> {
    let last = LastBackup {
        made_at_ms,
        lacks_database: written.lacks_database,
        lacks_blobs: !written.lacks_blobs.is_empty(),
    };
    // Root may make the backup. So no link in the directory is followed, and the coordinator's
    // user must be able to read the file.
    let path = data.join(FILE);
    let mut temporary = private_file::temporary_beside(&path)?;
    temporary.write_all(&serde_json::to_vec(&last)?)?;
    let file = temporary.as_file();
    files::make_readable(file)?;
    private_file::sync(file)?;
    temporary.persist(&path)?;
    Ok(())
}

/// `None` if no backup is recorded, or the record cannot be read.
pub(crate) fn load(data: &Path) -> Option<LastBackup> {
    let last = match fs::read(data.join(FILE)) {
        Err(error) if error.kind() == ErrorKind::NotFound => return None,
        read => read.and_then(|bytes| Ok(serde_json::from_slice::<LastBackup>(&bytes)?)),
    };
    last.inspect_err(|error| tracing::warn!(%error, "the file {FILE} cannot be read"))
        .ok()
}
