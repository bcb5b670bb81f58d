//! A folder on Windows. Links that exist are refused. Tasks cannot make new ones.

use super::no_folder;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub(super) struct Folder(PathBuf);

impl Folder {
    pub(super) fn check(path: &Path) -> io::Result<()> {
        if !path.is_dir() {
            return Err(ErrorKind::NotADirectory.into());
        }
        tempfile::tempfile_in(path).map(drop)
    }

    pub(super) fn open(path: &Path) -> io::Result<Self> {
        std::path::absolute(path).map(Self)
    }

    /// Opens the folder `name`, which is made if it is missing.
    pub(super) fn enter(&self, name: &str) -> io::Result<Self> {
        let path = self.0.join(name);
        match fs::create_dir(&path) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            _ => {}
        }
        // The standard library takes a junction for a symbolic link too.
        if !fs::symlink_metadata(&path)?.is_dir() {
            return Err(no_folder(name));
        }
        Ok(Self(path))
    }

    pub(super) fn has(&self, name: &str) -> bool {
        fs::symlink_metadata(self.0.join(name)).is_ok()
    }

    pub(super) fn create(&self, name: &str) -> io::Result<File> {
        File::create_new(self.0.join(name))
    }

    pub(super) fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.0.join(from), self.0.join(to))
    }

    pub(super) fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.0.join(name))
    }
}
