//! Tells a data directory from its copies, which have the same keys.

use crate::copied::place_of;
use crate::entropy::random_bytes;
use crate::private_file;
use shared::ids::{UnixMs, to_hex};
use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;
use std::time::UNIX_EPOCH;

/// File with three lines: its own inode and time of birth, the id, and whether this is a copy.
const FILE: &str = "instance";
const COPY: &str = "copy";

/// One data directory. A snapshot of its whole disk cannot be told from it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instance {
    /// Hex digits. They stay when the directory is renamed, and change when it is copied.
    pub id: String,
    /// Whether the directory is known to be a copy.
    pub is_copy: bool,
}

impl Instance {
    /// The instance of a directory that the caller has locked. `seems_copied` is remembered if the
    /// directory has none yet.
    pub fn of(directory: &Path, seems_copied: bool) -> io::Result<Self> {
        let path = directory.join(FILE);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                return Self::create(&path, seems_copied);
            }
            Err(error) => return Err(error),
        };
        let place = place_of(&path)?;
        match *text.lines().collect::<Vec<_>>() {
            [written, id, kind] if written == place => Ok(Self {
                id: id.to_owned(),
                is_copy: kind == COPY,
            }),
            _ => Self::create(&path, true),
        }
    }

    fn create(path: &Path, is_copy: bool) -> io::Result<Self> {
        let id = to_hex(&random_bytes::<16>());
        let mut file = private_file::temporary_beside(path)?;
        let place = place_of(file.path())?;
        let kind = if is_copy { COPY } else { "original" };
        writeln!(file.as_file_mut(), "{place}\n{id}\n{kind}")?;
        private_file::sync(file.as_file())?;
        file.persist(path)?;
        private_file::sync_folder(path.parent().unwrap_or(path))?;
        Ok(Self { id, is_copy })
    }
}

/// When a file or folder was made, if it exists and its file system knows that.
pub fn made_at(path: &Path) -> Option<UnixMs> {
    let born = fs::metadata(path).ok()?.created().ok()?;
    let since = born.duration_since(UNIX_EPOCH).ok()?;
    u64::try_from(since.as_millis()).ok().map(UnixMs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_renamed_directory_keeps_its_id_and_a_copy_gets_another() {
        let scratch = tempfile::tempdir().unwrap();
        let [first, renamed, copied] = ["a", "b", "c"].map(|name| scratch.path().join(name));
        fs::create_dir(&first).unwrap();
        fs::create_dir(&copied).unwrap();
        let original = Instance::of(&first, false).unwrap();
        assert!(!original.is_copy);
        fs::rename(&first, &renamed).unwrap();
        assert_eq!(Instance::of(&renamed, true).unwrap(), original);
        fs::copy(renamed.join(FILE), copied.join(FILE)).unwrap();
        let copy = Instance::of(&copied, false).unwrap();
        assert!(copy.is_copy && copy.id != original.id);
        assert_eq!(Instance::of(&copied, false).unwrap(), copy);
    }
}
