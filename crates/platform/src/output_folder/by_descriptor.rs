//! A folder on Linux and macOS. It is open, so nobody can put a link in its place.

use super::no_folder;
use rustix::fs::{
    Access, AtFlags, Mode, OFlags, access, mkdirat, openat, renameat, statat, unlinkat,
};
use rustix::io::Errno;
use std::fs::File;
use std::io;
use std::path::Path;

#[derive(Debug)]
pub(super) struct Folder(File);

impl Folder {
    pub(super) fn check(path: &Path) -> io::Result<()> {
        if !path.is_dir() {
            return Err(Errno::NOTDIR.into());
        }
        Ok(access(path, Access::WRITE_OK)?)
    }

    pub(super) fn open(path: &Path) -> io::Result<Self> {
        File::open(path).map(Self)
    }

    /// Opens the folder `name`, which is made if it is missing.
    pub(super) fn enter(&self, name: &str) -> io::Result<Self> {
        match mkdirat(&self.0, name, Mode::from_raw_mode(0o777)) {
            Ok(()) | Err(Errno::EXIST) => {}
            Err(error) => return Err(error.into()),
        }
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        match openat(&self.0, name, flags, Mode::empty()) {
            Err(Errno::LOOP | Errno::NOTDIR) => Err(no_folder(name)),
            opened => Ok(Self(opened?.into())),
        }
    }

    pub(super) fn has(&self, name: &str) -> bool {
        statat(&self.0, name, AtFlags::SYMLINK_NOFOLLOW).is_ok()
    }

    pub(super) fn create(&self, name: &str) -> io::Result<File> {
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::CLOEXEC;
        Ok(openat(&self.0, name, flags, Mode::from_raw_mode(0o666))?.into())
    }

    pub(super) fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        Ok(renameat(&self.0, from, &self.0, to)?)
    }

    pub(super) fn remove(&self, name: &str) -> io::Result<()> {
        Ok(unlinkat(&self.0, name, AtFlags::empty())?)
    }
}
