//! Writes files below a folder, and never through a symbolic link in it.

#[cfg(unix)]
mod by_descriptor;
#[cfg(any(test, windows))]
mod by_path;

#[cfg(unix)]
use by_descriptor::Folder;
#[cfg(windows)]
use by_path::Folder;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write as _};
use std::path::Path;

/// A folder that gets results.
#[derive(Debug)]
pub struct OutputFolder(Folder);

impl OutputFolder {
    /// Fails unless `path` is a folder in which this user can create files.
    pub fn check(path: &Path) -> io::Result<()> {
        Folder::check(path)
    }

    /// Creates the folder if it is missing.
    pub fn open(path: &Path) -> io::Result<Self> {
        fs::create_dir_all(path)?;
        Folder::open(path).map(Self)
    }

    /// Writes a file, which appears only when it is complete. Returns whether it replaced something.
    /// A link of its name is replaced, not followed (rename(2)). `path` has `/` between names that
    /// every system takes as they are.
    pub fn write(
        &self,
        path: &str,
        write: impl FnOnce(&mut BufWriter<File>) -> io::Result<()>,
    ) -> io::Result<bool> {
        let mut names = path.split('/');
        let name = names.next_back().unwrap_or(path);
        let mut inner: Option<Folder> = None;
        for next in names {
            inner = Some(inner.as_ref().unwrap_or(&self.0).enter(next)?);
        }
        let folder = inner.as_ref().unwrap_or(&self.0);
        let existed = folder.has(name);
        let random = u64::from_le_bytes(crate::entropy::random_bytes());
        let draft = format!(".manyhands-{random:x}.part");
        let mut out = BufWriter::new(folder.create(&draft)?);
        let written = write(&mut out)
            .and_then(|()| out.flush())
            .and_then(|()| folder.rename(&draft, name));
        if written.is_err() {
            let _ = folder.remove(&draft);
        }
        written.map(|()| existed)
    }
}

fn no_folder(name: &str) -> io::Error {
    io::Error::other(format!(
        "{name} is a file or a symbolic link, where a folder is needed"
    ))
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn nothing_is_written_through_a_link() {
        let [inside, outside] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let (inside, kept) = (inside.path(), outside.path().join("kept"));
        fs::write(&kept, "old").unwrap();
        symlink(outside.path(), inside.join("folder")).unwrap();
        symlink(&kept, inside.join("file")).unwrap();
        let root = OutputFolder::open(inside).unwrap();
        let write = |path: &str| root.write(path, |out| out.write_all(b"new"));
        let refused = write("folder/kept").unwrap_err().to_string();
        assert!(refused.contains("symbolic link"), "{refused}");
        assert!(write("file").unwrap());
        assert!(!write("a/b/c").unwrap());
        assert!(write("a").is_err());
        assert_eq!(fs::read(kept).unwrap(), b"old");
        assert_eq!(fs::read(inside.join("file")).unwrap(), b"new");
        assert_eq!(fs::read_dir(inside).unwrap().count(), 3, "no draft is left");
    }

    #[test]
    fn the_folders_of_windows_follow_no_link_either() {
        let scratch = tempfile::tempdir().unwrap();
        let at = |name: &str| scratch.path().join(name);
        fs::write(at("kept"), "old").unwrap();
        by_path::Folder::check(scratch.path()).unwrap();
        by_path::Folder::check(&at("kept")).unwrap_err();
        let root = by_path::Folder::open(scratch.path()).unwrap();
        let inner = root.enter("inner").unwrap();
        symlink(scratch.path(), at("inner/folder")).unwrap();
        symlink(at("kept"), at("inner/file")).unwrap();
        inner.enter("folder").unwrap_err();
        inner.create("file").unwrap_err();
        inner.create("draft").unwrap();
        inner.rename("draft", "file").unwrap();
        assert!(inner.has("file") && !inner.has("draft"));
        inner.remove("file").unwrap();
        assert_eq!(fs::read(at("kept")).unwrap(), b"old");
    }
}
