//! Files on Windows. `unix.rs` describes the functions.

use super::{DiskSpace, STANDARD_OUTPUT};
use crate::paths::wide;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::windows::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::ptr::null_mut;
use std::time::SystemTime;
use winapi_util::file::{Information, information};
use windows_sys::Win32::Storage::FileSystem::{
    FILE_FLAG_BACKUP_SEMANTICS, FILE_READ_ATTRIBUTES, FILE_WRITE_ATTRIBUTES, GetDiskFreeSpaceExW,
};

/// The methods of `std::os::unix::fs::FileExt`. Here they also move the file's position.
pub trait FileExt {
    fn read_at(&self, into: &mut [u8], at: u64) -> io::Result<usize>;
    fn read_exact_at(&self, into: &mut [u8], at: u64) -> io::Result<()>;
    fn write_all_at(&self, bytes: &[u8], at: u64) -> io::Result<()>;
}

impl FileExt for File {
    fn read_at(&self, into: &mut [u8], at: u64) -> io::Result<usize> {
        self.seek_read(into, at)
    }

    fn read_exact_at(&self, into: &mut [u8], at: u64) -> io::Result<()> {
        let mut done = 0_usize;
        while let Some(rest) = into.get_mut(done..).filter(|rest| !rest.is_empty()) {
            match self.seek_read(rest, at + done as u64)? {
                0 => return Err(ErrorKind::UnexpectedEof.into()),
                len => done += len,
            }
        }
        Ok(())
    }

    fn write_all_at(&self, bytes: &[u8], at: u64) -> io::Result<()> {
        let mut done = 0_usize;
        while let Some(rest) = bytes.get(done..).filter(|rest| !rest.is_empty()) {
            match self.seek_write(rest, at + done as u64)? {
                0 => return Err(ErrorKind::WriteZero.into()),
                len => done += len,
            }
        }
        Ok(())
    }
}

pub fn identity(path: &Path) -> io::Result<(u64, u64)> {
    let about = if path == Path::new(STANDARD_OUTPUT) {
        information(io::stdout())?
    } else {
        describe(path)?
    };
    match about.file_index() {
        // The file system does not number its files.
        0 => Err(ErrorKind::Unsupported.into()),
        index => Ok((about.volume_serial_number(), index)),
    }
}

pub fn name_count(path: &Path) -> io::Result<u64> {
    describe(path).map(|about| about.number_of_links())
}

fn describe(path: &Path) -> io::Result<Information> {
    let file = File::options()
        .access_mode(FILE_READ_ATTRIBUTES)
        // Without this flag, `CreateFileW` opens no folder.
        .custom_flags(FILE_FLAG_BACKUP_SEMANTICS)
        .open(path)?;
    information(&file)
}

/// Access control lists are not examined.
pub fn changeable_by_users(_path: &Path) -> io::Result<Option<PathBuf>> {
    Err(ErrorKind::Unsupported.into())
}

#[expect(
    clippy::permissions_set_readonly_false,
    reason = "on Windows it gives no right to other users"
)]
pub fn make_writable(path: &Path) -> io::Result<()> {
    let mut permissions = fs::metadata(path)?.permissions();
    permissions.set_readonly(false);
    fs::set_permissions(path, permissions)
}

#[expect(clippy::disallowed_methods, reason = "files have the system's time")]
pub fn mark_as_used(_file: &File, path: &Path) -> io::Result<()> {
    let file = File::options()
        .access_mode(FILE_WRITE_ATTRIBUTES)
        .open(path)?;
    file.set_modified(SystemTime::now())
}

/// Access control lists are not changed.
pub const fn make_readable(_file: &File) -> io::Result<()> {
    Ok(())
}

#[expect(unsafe_code, reason = "calls Windows")]
pub fn disk_space(folder: &Path) -> io::Result<DiskSpace> {
    // The name of a network share must end with a backslash.
    let name = wide(folder.join("").as_os_str())?;
    let mut space = DiskSpace { free: 0, total: 0 };
    // SAFETY: the name ends with NUL, and the last argument is optional.
    let done = unsafe {
        GetDiskFreeSpaceExW(
            name.as_ptr(),
            &raw mut space.free,
            &raw mut space.total,
            null_mut(),
        )
    };
    if done == 0 {
        return Err(io::Error::last_os_error());
    }
    Ok(space)
}

/// A file has no holes unless it is marked as sparse ("Sparse Files" in the documentation of Win32).
pub fn allocate(file: &File, len: u64) -> io::Result<()> {
    file.set_len(len)
}
