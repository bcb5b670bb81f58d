//! Paths in a job without files: there is only the name `common`, and looking it up is free.
//! Volunteers of all releases vote on such jobs together, so these answers never change.

use super::descriptors::{Descriptor, FDFLAG_APPEND, Target};
use super::filestat::FILESTAT_BYTES;
use super::memory::{GuestMemory, check, read_array};
use super::paths::{OFLAG_CREATE, OFLAG_DIRECTORY, OFLAG_EXCLUSIVE, OFLAG_TRUNCATE};
use super::tree::{Inode, ROOT};
use super::{Args, Errno, PREOPEN_FD, Wasi, rights};
use crate::files::COMMON_PATH;

const NAME_BYTES: usize = COMMON_PATH.len();

impl Wasi {
    /// `path_open`.
    pub(super) fn open_common(
        &mut self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let (oflags, wanted, fdflags) = (args.u32(4), args.u64(5), args.u32(7));
        let opened_at = args.u32(8);
        self.descriptors.check_preopen(args.u32(0))?;
        check(memory, args.u32(2), args.u32(3).into())?;
        check(memory, opened_at, 4)?;
        if oflags & (OFLAG_CREATE | OFLAG_EXCLUSIVE | OFLAG_TRUNCATE) != 0
            || fdflags & FDFLAG_APPEND != 0
            || wanted & rights::FD_WRITE != 0
        {
            return Err(Errno::Rofs);
        }
        let inode = self.find_common(memory, args.pair(2))?;
        if oflags & OFLAG_DIRECTORY != 0 {
            return Err(Errno::Notdir);
        }
        let fd = self.descriptors.lowest_free(PREOPEN_FD + 1)?;
        self.open(fd, Descriptor::new(Target::File(inode), rights::COMMON, 0));
        Ok(memory.write(opened_at, &fd.to_le_bytes())?)
    }

    /// `path_filestat_get`.
    pub(super) fn describe_common(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.descriptors.check_preopen(args.u32(0))?;
        check(memory, args.u32(2), args.u32(3).into())?;
        check(memory, args.u32(4), FILESTAT_BYTES)?;
        let inode = self.find_common(memory, args.pair(2))?;
        self.write_filestat(memory, args.u32(4), inode)
    }

    fn find_common(
        &self,
        memory: &impl GuestMemory,
        (at, len): (u32, u32),
    ) -> Result<Inode, Errno> {
        if len as usize != NAME_BYTES
            || read_array::<NAME_BYTES>(memory, at)? != COMMON_PATH.as_bytes()
        {
            return Err(Errno::Noent);
        }
        self.tree.child(ROOT, COMMON_PATH)
    }
}
