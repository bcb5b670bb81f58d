//! Notices that a data directory is a copy.

use crate::{files, private_file};
use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;
use std::time::UNIX_EPOCH;

/// File that contains its own inode and time of birth, so that a copy of it is noticed.
const PLACE: &str = "place";

/// Whether the files of this folder were copied from elsewhere since [`settle`] was called. A
/// snapshot of a whole disk is not noticed.
pub fn was_copied(folder: &Path) -> io::Result<bool> {
    let path = folder.join(PLACE);
    match fs::read_to_string(&path) {
        // The file is empty if writing it was interrupted.
        Ok(text) if text.is_empty() => Ok(false),
        Ok(text) => Ok(text != place_of(&path)?),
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
    let place = place_of(&path)?;
    file.write_all(place.as_bytes())?;
    private_file::sync(&file)
}

/// Inode and time of birth. A copy has others, and the time of birth cannot be set. Some file
/// systems do not know it.
pub fn place_of(file: &Path) -> io::Result<String> {
    let inode = match files::identity(file) {
        Ok((_, inode)) => inode,
        Err(error) if error.kind() == ErrorKind::Unsupported => 0,
        Err(error) => return Err(error),
    };
    // On Windows, a file that replaces another takes over its time of birth ("tunneling" in the
    // documentation of `FltGetTunneledName`).
    let born = if cfg!(windows) {
        None
    } else {
        fs::metadata(file)?.created().ok()
    };
    let born = born.and_then(|born| born.duration_since(UNIX_EPOCH).ok());
    Ok(format!("{inode} {}", born.unwrap_or_default().as_nanos()))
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
