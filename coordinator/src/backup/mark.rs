//! Copy mark: a data directory remembers that it is a copy, until its operator has declared that
//! the ledger continues from it.

use anyhow::{Context as _, Result};
use platform::private_file;
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, UnixMs};
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

/// Exists while a ledger continues from a copy and its operator has not declared that.
const MARK: &str = "restored.json";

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

    pub fn exists(data: &Path) -> bool {
        data.join(MARK).exists()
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
