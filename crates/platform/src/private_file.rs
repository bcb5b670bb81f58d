//! Private files: only their owner may read them, and they are written completely or not at all.

#[cfg(windows)]
mod windows;

use crate::links::{self, folder_of};
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
#[cfg(unix)]
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;
use tempfile::{Builder, NamedTempFile, TempPath};

/// Writes `bytes` to `path`, in place of an existing file. Creates missing folders. If `path` is a
/// link, its target is replaced.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let path = &links::follow(path)?;
    let mut temporary = write_beside(path, bytes)?;
    // On Windows, `persist` could not replace a file that another process is reading.
    fs::rename(&temporary, path)?;
    temporary.disable_cleanup(true);
    sync_folder(folder_of(path))
}

/// Writes `bytes` to `path` if nothing exists there. Otherwise returns `false` and changes nothing.
pub fn create(path: &Path, bytes: &[u8]) -> io::Result<bool> {
    let temporary = write_beside(path, bytes)?;
    // A hard link never replaces a file, as a rename would. If two processes create the file at the
    // same time, one of them fails and knows it.
    let created = match fs::hard_link(&temporary, path) {
        Ok(()) => sync_folder(folder_of(path)),
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Err(error),
        // Some file systems have no hard links, such as FAT on USB sticks. Each system has its own
        // error for that.
        Err(_) => rename_unless_exists(&temporary, path),
    };
    match created {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
        created => created.map(|()| true),
    }
}

/// Gives a finished file its name. Fails with `AlreadyExists` if a file has that name. This takes
/// two steps, so a crash between them leaves an empty file.
pub fn rename_unless_exists(from: &Path, to: &Path) -> io::Result<()> {
    drop(open_new(to)?);
    // The file is our own, and still empty.
    fs::rename(from, to).inspect_err(|_| drop(fs::remove_file(to)))?;
    sync_folder(folder_of(to))
}

/// Brings a file to the disk. Use this instead of [`File::sync_all`].
pub fn sync(file: &File) -> io::Result<()> {
    #[cfg(any(target_os = "linux", windows))]
    return file.sync_all();
    #[cfg(not(any(target_os = "linux", windows)))]
    file.sync_all().or_else(|error| sync_plainly(file, error))
}

/// Calls fsync(2) if `error` says that the file system has no full sync. On macOS `sync_all` is
/// `F_FULLFSYNC`, which network shares refuse. SQLite falls back too (`full_fsync` in `os_unix.c`).
#[cfg(all(unix, any(test, not(target_os = "linux"))))]
fn sync_plainly(file: &File, error: io::Error) -> io::Result<()> {
    use rustix::io::Errno;
    let unsupported = [Errno::NOTSUP, Errno::OPNOTSUPP, Errno::NOTTY, Errno::INVAL];
    match Errno::from_io_error(&error) {
        Some(code) if unsupported.contains(&code) => Ok(rustix::fs::fsync(file)?),
        _ => Err(error),
    }
}

/// Brings the names in a folder to the disk.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    // Windows documents no way to do that.
    if cfg!(windows) {
        return Ok(());
    }
    match sync(&File::open(folder)?) {
        // Some file systems cannot sync folders, such as those that virtual machines share with
        // their host (`EINVAL` in fsync(2)). The names are there all the same.
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
        synced => synced,
    }
}

/// Creates a file that only its owner may read. Fails if the path exists.
pub fn open_new(path: &Path) -> io::Result<File> {
    #[cfg(unix)]
    {
        let mut options = OpenOptions::new();
        options.read(true).write(true).create_new(true);
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        options.open(path)
    }
    #[cfg(windows)]
    windows::open_new(path)
}

/// Opens a file that is only locked. Creates it and missing folders. It is open for writing, as NFS
/// demands that for exclusive locks (flock(2)).
pub fn open_lock(path: &Path) -> io::Result<File> {
    make_folder(folder_of(path))?;
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(false);
    // Anyone who can open the file can hold the lock.
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.open(path)
}

/// Creates a file without a name, which only this process can use. It disappears with the process.
pub fn nameless(directory: &Path) -> io::Result<File> {
    // There it keeps its name until it is closed, but cannot be opened again.
    if cfg!(windows) {
        return tempfile::tempfile_in(directory);
    }
    temporary_beside(&directory.join("unnamed")).map(NamedTempFile::into_file)
}

/// The user who owns the private files of this process: a number, or on Windows a SID.
pub fn user_id() -> io::Result<String> {
    #[cfg(unix)]
    return Ok(rustix::process::geteuid().as_raw().to_string());
    #[cfg(windows)]
    windows::own_id()
}

/// Whether every user of the machine can read the file.
#[cfg(unix)]
pub fn is_open_to_others(path: &Path) -> bool {
    fs::metadata(path).is_ok_and(|found| found.is_file() && found.permissions().mode() & 0o007 != 0)
}

/// On Windows, the rights of an existing file are not examined.
#[cfg(windows)]
pub const fn is_open_to_others(_path: &Path) -> bool {
    false
}

/// Whether a file is this user's, so that no other user has supplied its content.
pub fn is_own_file(file: &File) -> io::Result<bool> {
    #[cfg(windows)]
    return windows::is_own(file);
    #[cfg(unix)]
    file.metadata().map(|found| is_own(&found))
}

/// The same for a folder.
pub fn is_own_folder(folder: &Path) -> io::Result<bool> {
    #[cfg(windows)]
    return windows::is_own(winapi_util::Handle::from_path_any(folder)?.as_file());
    #[cfg(unix)]
    fs::metadata(folder).map(|found| is_own(&found))
}

#[cfg(unix)]
fn is_own(found: &fs::Metadata) -> bool {
    found.uid() == rustix::process::geteuid().as_raw() && found.mode() & 0o022 == 0
}

/// On Windows, an existing file keeps its rights.
#[cfg(windows)]
pub const fn close_to_others(_path: &Path) {}

/// Restricts a file to its owner if every user of the machine can read it. A file that only a group
/// can read was shared on purpose and stays so.
#[cfg(unix)]
pub fn close_to_others(path: &Path) {
    if !is_open_to_others(path) {
        return;
    }
    match fs::set_permissions(path, fs::Permissions::from_mode(0o600)) {
        Ok(()) => tracing::warn!(
            path = %path.display(),
            "every user of this machine could read this file; from now on only its owner can"
        ),
        Err(error) => tracing::warn!(
            %error,
            path = %path.display(),
            "every user of this machine can read this file, and that cannot be changed here"
        ),
    }
}

/// Creates a folder that only its owner may enter, and missing ones above it. An existing folder
/// stays as it is.
pub fn make_folder(folder: &Path) -> io::Result<()> {
    #[cfg(unix)]
    {
        let mut made = fs::DirBuilder::new();
        made.recursive(true);
        std::os::unix::fs::DirBuilderExt::mode(&mut made, 0o700);
        made.create(folder)
    }
    #[cfg(windows)]
    windows::make_folder(folder)
}

/// Creates `PATH.RANDOM.tmp`, which only its owner may read. It is removed on drop.
pub fn temporary_beside(path: &Path) -> io::Result<NamedTempFile> {
    let mut prefix = path
        .file_name()
        .ok_or(io::ErrorKind::InvalidInput)?
        .to_owned();
    prefix.push(".");
    // `tempfile_in` would add the random name to errors and hide their code (its `error.rs`).
    Builder::new()
        .prefix(&prefix)
        .suffix(".tmp")
        .make_in(folder_of(path), open_new)
}

fn write_beside(path: &Path, bytes: &[u8]) -> io::Result<TempPath> {
    make_folder(folder_of(path))?;
    let (mut file, temporary) = temporary_beside(path)?.into_parts();
    file.write_all(bytes)?;
    sync(&file)?;
    Ok(temporary)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_hard_links_a_file_is_made_once_too() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("unlinked");
        for (bytes, is_new) in [(b"first", true), (b"other", false)] {
            let temporary = write_beside(&path, bytes).unwrap();
            let renamed = rename_unless_exists(&temporary, &path);
            assert_eq!(renamed.is_ok(), is_new);
            assert_eq!(fs::read(&path).unwrap(), b"first");
        }
    }

    #[test]
    fn a_share_without_full_sync_gets_a_plain_one_and_a_lost_write_stays_an_error() {
        use rustix::io::Errno;
        let file = nameless(&std::env::temp_dir()).unwrap();
        sync_plainly(&file, Errno::NOTSUP.into()).unwrap();
        for lost in [Errno::IO, Errno::NOSPC] {
            let error = sync_plainly(&file, lost.into()).unwrap_err();
            assert_eq!(Errno::from_io_error(&error), Some(lost));
        }
    }

    /// Folders of /proc cannot be synced either.
    #[cfg(target_os = "linux")]
    #[test]
    fn a_file_is_complete_also_where_its_folder_cannot_be_synced() {
        let unsynced = File::open("/proc/self").unwrap().sync_all();
        assert_eq!(unsynced.unwrap_err().kind(), io::ErrorKind::InvalidInput);
        sync_folder(Path::new("/proc/self")).unwrap();
    }

    #[test]
    fn a_lock_file_is_open_for_writing_also_when_it_exists() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("lock").join("lock");
        for _ in 0..2 {
            let lock = open_lock(&path).unwrap();
            lock.lock().unwrap();
            // Fails for a file that is open for reading only.
            lock.set_len(0).unwrap();
        }
    }

    #[test]
    fn a_file_is_made_once_and_only_its_owner_may_read_it() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("file").join("deep").join("file");
        assert!(create(&path, b"first").unwrap());
        assert!(!create(&path, b"second").unwrap());
        assert_eq!(fs::read(&path).unwrap(), b"first");
        replace(&path, b"third").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"third");
        #[cfg(unix)]
        {
            let link = path.with_file_name("link");
            std::os::unix::fs::symlink("file", &link).unwrap();
            replace(&link, b"fourth").unwrap();
            assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
            assert_eq!(fs::read(&path).unwrap(), b"fourth");
            fs::remove_file(link).unwrap();
            let mode = fs::metadata(&path).unwrap().permissions().mode();
            assert_eq!(mode & 0o777, 0o600);
        }
        let directory = path.parent().unwrap();
        assert_eq!(
            fs::read_dir(directory).unwrap().count(),
            1,
            "no temporary file is left"
        );
    }
}
