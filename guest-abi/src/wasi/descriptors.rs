//! File descriptors: the three streams, and the directory "/" with its only file if the job has a
//! common file.

use super::iovec::fill_buffers;
use super::memory::{GuestMemory, check};
use super::{Args, Errno, Fuel, WasiResult};
use std::sync::Arc;

const FILETYPE_UNKNOWN: u8 = 0;
const FILETYPE_DIRECTORY: u8 = 3;
const FILETYPE_REGULAR_FILE: u8 = 4;

const RIGHT_FD_READ: u64 = 1 << 1;
const RIGHT_FD_SEEK: u64 = 1 << 2;
const RIGHT_FD_TELL: u64 = 1 << 5;
const RIGHT_FD_WRITE: u64 = 1 << 6;
const RIGHT_PATH_OPEN: u64 = 1 << 13;
const RIGHT_PATH_FILESTAT_GET: u64 = 1 << 18;
const RIGHT_FD_FILESTAT_GET: u64 = 1 << 21;
const FILE_RIGHTS: u64 = RIGHT_FD_READ | RIGHT_FD_SEEK | RIGHT_FD_TELL | RIGHT_FD_FILESTAT_GET;
const ROOT_RIGHTS: u64 = RIGHT_PATH_OPEN | RIGHT_PATH_FILESTAT_GET | RIGHT_FD_FILESTAT_GET;

const WHENCE_SET: u32 = 0;
const WHENCE_CURRENT: u32 = 1;
const WHENCE_END: u32 = 2;

const ROOT_NAME: &[u8] = b"/";
const COMMON_NAME: &[u8] = b"common";
const OFLAG_DIRECTORY: u32 = 1 << 1;
/// Create, exclusive, truncate.
const WRITING_OFLAGS: u32 = 1 | 1 << 2 | 1 << 3;
const FDFLAG_APPEND: u32 = 1;
/// Maximum number of open descriptors. It keeps a guest that only opens files from filling the
/// host's memory.
const MAX_DESCRIPTORS: usize = 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Descriptor {
    Stdin,
    Stdout,
    Stderr,
    Root,
    /// The common file. `at` is the position of the next read.
    Common {
        at: u64,
    },
}

#[derive(Debug)]
pub(super) struct Descriptors {
    open: Vec<Option<Descriptor>>,
    common: Arc<[u8]>,
}

impl Descriptors {
    pub(super) fn new(common: Option<Arc<[u8]>>) -> Self {
        Self {
            open: vec![
                Some(Descriptor::Stdin),
                Some(Descriptor::Stdout),
                Some(Descriptor::Stderr),
                common.is_some().then_some(Descriptor::Root),
            ],
            common: common.unwrap_or_default(),
        }
    }

    /// The open descriptor `fd`, or errno 8.
    pub(super) fn get(&self, fd: u32) -> Result<Descriptor, Errno> {
        let index = usize::try_from(fd).map_err(|_| Errno::Badf)?;
        self.open.get(index).copied().flatten().ok_or(Errno::Badf)
    }

    pub(super) fn common_len(&self) -> u64 {
        self.common.len() as u64
    }

    fn set(&mut self, fd: u32, descriptor: Option<Descriptor>) {
        if let Some(slot) = usize::try_from(fd)
            .ok()
            .and_then(|fd| self.open.get_mut(fd))
        {
            *slot = descriptor;
        }
    }

    /// Position in the file; errno 8 for other descriptors.
    fn file(&self, fd: u32) -> Result<u64, Errno> {
        match self.get(fd)? {
            Descriptor::Common { at } => Ok(at),
            _ => Err(Errno::Badf),
        }
    }

    /// Like [`Descriptors::file`], but errno 70 for a stream.
    fn seekable(&self, fd: u32) -> Result<u64, Errno> {
        match self.get(fd)? {
            Descriptor::Stdin | Descriptor::Stdout | Descriptor::Stderr => Err(Errno::Spipe),
            Descriptor::Root => Err(Errno::Badf),
            Descriptor::Common { at } => Ok(at),
        }
    }

    pub(super) fn fd_close(&mut self, args: Args<'_>) -> Result<(), Errno> {
        let fd = args.u32(0);
        self.get(fd)?;
        self.set(fd, None);
        Ok(())
    }

    pub(super) fn fd_read(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let fd = args.u32(0);
        let at = self.file(fd)?;
        let done = self.read_at(memory, fuel, (args.u32(1), args.u32(2)), at, args.u32(3))?;
        let at = at.saturating_add(u64::from(done));
        self.set(fd, Some(Descriptor::Common { at }));
        Ok(())
    }

    pub(super) fn fd_pread(
        &self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        self.file(args.u32(0))?;
        let iovs = (args.u32(1), args.u32(2));
        self.read_at(memory, fuel, iovs, args.u64(3), args.u32(4))?;
        Ok(())
    }

    /// Fills the buffers from offset `from` of the file. Returns the number of bytes read and
    /// writes it to `count_at`.
    fn read_at(
        &self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        array: (u32, u32),
        from: u64,
        count_at: u32,
    ) -> Result<u32, WasiResult> {
        let from = usize::try_from(from).unwrap_or(usize::MAX);
        let mut rest = self.common.get(from..).unwrap_or_default();
        let left = rest.len() as u64;
        fill_buffers(memory, fuel, array, count_at, left, |memory, at, len| {
            let len = usize::try_from(len).map_err(|_| Errno::Fault)?;
            let (now, later) = rest.split_at(len.min(rest.len()));
            memory.write(at, now)?;
            rest = later;
            u32::try_from(now.len()).map_err(|_| Errno::Fault)
        })
    }

    pub(super) fn fd_seek(
        &mut self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let (fd, offset, whence) = (args.u32(0), args.u64(1).cast_signed(), args.u32(2));
        let at = self.seekable(fd)?;
        check(memory, args.u32(3), 8)?;
        let base = match whence {
            WHENCE_SET => 0,
            WHENCE_CURRENT => at,
            WHENCE_END => self.common_len(),
            _ => return Err(Errno::Inval),
        };
        let at = base.checked_add_signed(offset).ok_or(Errno::Inval)?;
        memory.write(args.u32(3), &at.to_le_bytes())?;
        self.set(fd, Some(Descriptor::Common { at }));
        Ok(())
    }

    pub(super) fn fd_tell(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let at = self.seekable(args.u32(0))?;
        memory.write(args.u32(1), &at.to_le_bytes())?;
        Ok(())
    }

    pub(super) fn fd_fdstat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let descriptor = self.get(args.u32(0))?;
        let (rights, inheriting) = match descriptor {
            Descriptor::Stdin => (RIGHT_FD_READ, 0),
            Descriptor::Stdout | Descriptor::Stderr => (RIGHT_FD_WRITE, 0),
            Descriptor::Root => (ROOT_RIGHTS, FILE_RIGHTS),
            Descriptor::Common { .. } => (FILE_RIGHTS, 0),
        };
        let mut fdstat = [0; 24];
        put(&mut fdstat, 0, [filetype(descriptor)]);
        put(&mut fdstat, 8, rights.to_le_bytes());
        put(&mut fdstat, 16, inheriting.to_le_bytes());
        memory.write(args.u32(1), &fdstat)?;
        Ok(())
    }

    pub(super) fn fd_filestat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let descriptor = self.get(args.u32(0))?;
        self.write_filestat(memory, args.u32(1), descriptor)
    }

    fn write_filestat(
        &self,
        memory: &mut impl GuestMemory,
        at: u32,
        descriptor: Descriptor,
    ) -> Result<(), Errno> {
        let size = match descriptor {
            Descriptor::Common { .. } => self.common_len(),
            _ => 0,
        };
        let mut filestat = [0; 64];
        put(&mut filestat, 16, [filetype(descriptor)]);
        put(&mut filestat, 32, size.to_le_bytes());
        memory.write(at, &filestat)?;
        Ok(())
    }

    fn root(&self, fd: u32) -> Result<(), Errno> {
        match self.get(fd)? {
            Descriptor::Root => Ok(()),
            _ => Err(Errno::Badf),
        }
    }

    pub(in crate::wasi) fn fd_prestat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.root(args.u32(0))?;
        // Tag 0 means a directory. The length of its name follows.
        memory.write(args.u32(1), &[0, 0, 0, 0, 1, 0, 0, 0])?;
        Ok(())
    }

    pub(in crate::wasi) fn fd_prestat_dir_name(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.root(args.u32(0))?;
        check(memory, args.u32(1), ROOT_NAME.len() as u64)?;
        if u64::from(args.u32(2)) < ROOT_NAME.len() as u64 {
            return Err(Errno::Nametoolong);
        }
        memory.write(args.u32(1), ROOT_NAME)?;
        Ok(())
    }

    pub(in crate::wasi) fn path_open(
        &mut self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let (oflags, rights, fdflags) = (args.u32(4), args.u64(5), args.u32(7));
        let opened_at = args.u32(8);
        self.root(args.u32(0))?;
        check(memory, args.u32(2), u64::from(args.u32(3)))?;
        check(memory, opened_at, 4)?;
        if oflags & WRITING_OFLAGS != 0
            || fdflags & FDFLAG_APPEND != 0
            || rights & RIGHT_FD_WRITE != 0
        {
            return Err(Errno::Rofs);
        }
        check_path(memory, args.u32(2), args.u32(3))?;
        if oflags & OFLAG_DIRECTORY != 0 {
            return Err(Errno::Notdir);
        }
        let fd = self.lowest_free()?;
        memory.write(opened_at, &fd.to_le_bytes())?;
        self.set(fd, Some(Descriptor::Common { at: 0 }));
        Ok(())
    }

    /// The lowest closed descriptor after the directory's. Numbers 0 to 3 are never given out
    /// again.
    fn lowest_free(&mut self) -> Result<u32, Errno> {
        let free = self
            .open
            .iter()
            .zip(0_u32..)
            .skip(4)
            .find(|(slot, _)| slot.is_none());
        if let Some((_, fd)) = free {
            return Ok(fd);
        }
        if self.open.len() >= MAX_DESCRIPTORS {
            return Err(Errno::Mfile);
        }
        let fd = u32::try_from(self.open.len()).map_err(|_| Errno::Mfile)?;
        self.open.push(None);
        Ok(fd)
    }

    pub(in crate::wasi) fn path_filestat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.root(args.u32(0))?;
        check(memory, args.u32(2), u64::from(args.u32(3)))?;
        check(memory, args.u32(4), 64)?;
        check_path(memory, args.u32(2), args.u32(3))?;
        self.write_filestat(memory, args.u32(4), Descriptor::Common { at: 0 })
    }
}

const fn filetype(descriptor: Descriptor) -> u8 {
    match descriptor {
        Descriptor::Stdin | Descriptor::Stdout | Descriptor::Stderr => FILETYPE_UNKNOWN,
        Descriptor::Root => FILETYPE_DIRECTORY,
        Descriptor::Common { .. } => FILETYPE_REGULAR_FILE,
    }
}

fn put<const N: usize>(structure: &mut [u8], at: usize, field: [u8; N]) {
    for (to, from) in structure.iter_mut().skip(at).zip(field) {
        *to = from;
    }
}

/// Errno 44 unless the name is the common file's.
fn check_path(memory: &impl GuestMemory, at: u32, len: u32) -> Result<(), Errno> {
    if u64::from(len) != COMMON_NAME.len() as u64 {
        return Err(Errno::Noent);
    }
    let mut name = [0; COMMON_NAME.len()];
    memory.read(at, &mut name)?;
    if name == COMMON_NAME {
        Ok(())
    } else {
        Err(Errno::Noent)
    }
}

#[cfg(test)]
mod tests;
