//! Copy mark: a data directory remembers that it is a copy, until its operator has declared that
//! the ledger continues from it.

use anyhow::{Context as _, Result};
use platform::private_file;
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, UnixMs};
use std::fs::{self, Metadata};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::time::UNIX_EPOCH;

/// Exists while a ledger continues from a copy and its operator has not declared that.
const MARK: &str = "restored.json";
/// File that contains its own inode and time of birth, so that a copy of it is noticed.
const PLACE: &str = "place";

/// A data directory whose storage nodes come from a copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyMark {
    /// When the copy was made, if that is known.
    pub made_at_ms: Option<UnixMs>,
    /// Where the ledger continued from the copy, once it has.
    pub went_on: Option<ContinuationPoint>,
}

/// The point at which a ledger continued from a copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContinuationPoint {
    /// Higher than every epoch and ballot that may have been used since the copy was made.
    pub epoch: u64,
    /// When the ledger continued.
    pub time_ms: UnixMs,
    /// Number of entries in the copy.
    pub size: u64,
    /// Merkle root over these entries.
    pub root: Digest,
}

impl CopyMark {
    /// Reads the mark of a data directory, if it has one.
    pub fn load(data: &Path) -> Result<Option<Self>> {
        let path = data.join(MARK);
        match fs::read(&path) {
            Ok(text) => {
                let mark = serde_json::from_slice(&text);
                mark.map(Some)
                    .with_context(|| format!("{} is damaged", path.display()))
            }
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error).with_context(|| format!("cannot read {}", path.display())),
        }
    }

    /// Writes the mark into a data directory. Replaces an earlier one.
    pub fn save(&self, data: &Path) -> Result<()> {
        let text = serde_json::to_vec_pretty(self).context("a mark of plain fields serialises")?;
        let path = data.join(MARK);
        private_file::replace(&path, &text)
            .with_context(|| format!("cannot write {}", path.display()))
    }

    /// Removes the mark: the loss is declared, or nothing was lost.
    pub fn remove(data: &Path) -> Result<()> {
        let path = data.join(MARK);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(error).with_context(|| format!("cannot remove {}", path.display()))
            }
            _ => Ok(()),
        }
    }
}

/// Whether the files of this folder were copied from elsewhere since [`settle`] was called. A
/// snapshot of a whole disk is not noticed.
pub fn was_copied(folder: &Path) -> io::Result<bool> {
    let path = folder.join(PLACE);
    match fs::read_to_string(&path) {
        // The file is empty if writing it was interrupted.
        Ok(text) if text.is_empty() => Ok(false),
        Ok(text) => Ok(text != place_of(&fs::metadata(&path)?)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Whether [`settle`] was ever called for this folder.
pub fn is_settled(folder: &Path) -> bool {
    folder.join(PLACE).exists()
}

/// Marks the files of this folder as belonging here.
pub fn settle(folder: &Path) -> io::Result<()> {
    let path = folder.join(PLACE);
    match fs::remove_file(&path) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = private_file::open_new(&path)?;
    let place = place_of(&file.metadata()?);
    file.write_all(place.as_bytes())?;
    private_file::sync(&file)
}

/// Inode and time of birth. A copy has others, and the time of birth cannot be set. Some file
/// systems do not know it.
fn place_of(file: &Metadata) -> String {
    let born = file.created().ok();
    let born = born.and_then(|born| born.duration_since(UNIX_EPOCH).ok());
    format!("{} {}", file.ino(), born.unwrap_or_default().as_nanos())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_that_was_copied_is_noticed_and_one_that_was_renamed_is_not() {
        let scratch = tempfile::tempdir().unwrap();
        let base = scratch.path().join("place");
        let (first, renamed, copied) = (base.join("a"), base.join("b"), base.join("c"));
        fs::create_dir_all(&first).unwrap();
        fs::create_dir_all(&copied).unwrap();
        assert!(!was_copied(&first).unwrap(), "nothing is known yet");
        settle(&first).unwrap();
        assert!(!was_copied(&first).unwrap());
        fs::rename(&first, &renamed).unwrap();
        assert!(!was_copied(&renamed).unwrap());
        fs::copy(renamed.join(PLACE), copied.join(PLACE)).unwrap();
        assert!(was_copied(&copied).unwrap());
        settle(&copied).unwrap();
        assert!(!was_copied(&copied).unwrap());
    }
}
