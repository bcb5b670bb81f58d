//! Symbolic links at paths that are written to: the link stays, and its target gets the bytes.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// Maximum number of links in a row, as in Linux (path_resolution(7)).
const MAX_LINKS: usize = 40;

/// The file that a write to `path` reaches, also if a link leads to one that does not exist yet.
/// Fails if links form a circle.
///
/// A link in /proc stands for an open file, which its text does not name. Such a link is returned
/// as it is.
pub fn follow(path: &Path) -> io::Result<PathBuf> {
    let mut path = path.to_owned();
    for _ in 0..MAX_LINKS {
        let is_link = fs::symlink_metadata(&path).is_ok_and(|about| about.is_symlink());
        if !is_link || is_open_file(&path) {
            return Ok(path);
        }
        // An absolute target replaces the folder.
        path = folder_of(&path).join(fs::read_link(&path)?);
    }
    Err(io::Error::other("too many links, one behind the other"))
}

/// The folder that contains `path`.
pub fn folder_of(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        _ => Path::new("."),
    }
}

fn is_open_file(link: &Path) -> bool {
    fs::canonicalize(folder_of(link)).is_ok_and(|folder| folder.starts_with("/proc"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn links_are_followed_to_what_is_there_or_will_be() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("links");
        fs::create_dir_all(folder.join("deep")).unwrap();
        symlink("deep/second", folder.join("first")).unwrap();
        symlink(folder.join("target"), folder.join("deep/second")).unwrap();
        symlink("circle", folder.join("circle")).unwrap();
        assert_eq!(
            follow(&folder.join("first")).unwrap(),
            folder.join("target")
        );
        let plain = folder.join("plain");
        assert_eq!(follow(&plain).unwrap(), plain);
        assert!(follow(&folder.join("circle")).is_err());
    }
}
