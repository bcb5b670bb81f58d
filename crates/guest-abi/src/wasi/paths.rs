//! Calls that open, create, move and remove by path, in a job with files.

use super::descriptors::{ALL_FDFLAGS, Descriptor, Target};
use super::memory::{GuestMemory, check};
use super::tree::{Blocks, Content, Inode, Place};
use super::{Args, Errno, Fuel, Wasi, WasiResult, rights};
use crate::files::MAX_PATH_BYTES;

pub(super) const OFLAG_CREATE: u32 = 1;
pub(super) const OFLAG_DIRECTORY: u32 = 1 << 1;
pub(super) const OFLAG_EXCLUSIVE: u32 = 1 << 2;
pub(super) const OFLAG_TRUNCATE: u32 = 1 << 3;
const LOOKUP_FOLLOW: u32 = 1;
const NO_FOLLOW: u32 = 0;
/// Maximum length of a path in a call, bytes, as on Linux.
const MAX_ARGUMENT_BYTES: usize = 4096;

/// A path in the guest's memory, and the directory where it begins.
#[derive(Debug, Clone, Copy)]
pub(super) struct GuestPath {
    start: Inode,
    text: (u32, u32),
}

impl Wasi {
    /// Checks the descriptor and the pointer of a path.
    pub(super) fn path(
        &self,
        memory: &impl GuestMemory,
        fd: u32,
        text: (u32, u32),
    ) -> Result<GuestPath, Errno> {
        let start = self.descriptors.get(fd)?.directory()?;
        check(memory, text.0, text.1.into())?;
        Ok(GuestPath { start, text })
    }

    pub(super) fn find(
        &self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        path: GuestPath,
        lookup: u32,
    ) -> Result<Place, WasiResult> {
        let text = read_text(memory, fuel, path.text, MAX_ARGUMENT_BYTES)?;
        self.tree
            .resolve(fuel, path.start, &text, lookup & LOOKUP_FOLLOW != 0)
    }

    pub(super) fn path_open(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let (oflags, wanted, opened_at) = (args.u32(4), args.u64(5), args.u32(8));
        let has = |flags| oflags & flags == flags;
        let path = self.path(memory, args.u32(0), args.pair(2))?;
        check(memory, opened_at, 4)?;
        if has(OFLAG_CREATE | OFLAG_DIRECTORY) {
            return Err(Errno::Inval.into());
        }
        let fd = self.descriptors.lowest_free(0)?;
        let must_be_new = has(OFLAG_CREATE | OFLAG_EXCLUSIVE);
        let lookup = if must_be_new { NO_FOLLOW } else { args.u32(1) };
        let place = self.find(memory, fuel, path, lookup)?;
        let target = if must_be_new || (has(OFLAG_CREATE) && place.inode.is_none()) {
            Target::File(
                self.tree
                    .create(fuel, &place, Content::Own(Blocks::default()))?,
            )
        } else {
            let inode = place.existing()?;
            let target = self.target_of(inode, oflags, wanted)?;
            if has(OFLAG_TRUNCATE) {
                let directory = self.descriptors.get(args.u32(0))?;
                if directory.rights & rights::PATH_FILESTAT_SET_SIZE == 0 {
                    return Err(Errno::Notcapable.into());
                }
                self.tree.resize(fuel, inode, 0)?;
            }
            target
        };
        let possible = match target {
            Target::File(_) => rights::ALL,
            _ => rights::DIRECTORY,
        };
        let mut descriptor = Descriptor::new(target, wanted & possible, args.u64(6) & rights::ALL);
        descriptor.flags = args.u32(7) & ALL_FDFLAGS;
        self.open(fd, descriptor);
        Ok(memory.write(opened_at, &fd.to_le_bytes())?)
    }

    /// Checks that an existing node can be opened with these flags and rights.
    fn target_of(&self, inode: Inode, oflags: u32, wanted: u64) -> Result<Target, Errno> {
        let writes = wanted & rights::FD_WRITE != 0 || oflags & OFLAG_TRUNCATE != 0;
        match self.tree.node(inode)?.content {
            Content::Symlink(_) => Err(Errno::Loop),
            Content::Directory(_) if writes || oflags & OFLAG_CREATE != 0 => Err(Errno::Isdir),
            Content::Directory(_) => Ok(Target::Directory(inode)),
            _ if oflags & OFLAG_DIRECTORY != 0 => Err(Errno::Notdir),
            _ if writes => self.tree.check_own(inode).map(|()| Target::File(inode)),
            _ => Ok(Target::File(inode)),
        }
    }

    pub(super) fn path_create_directory(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(0), args.pair(1))?;
        let place = self.find(memory, fuel, path, NO_FOLLOW)?;
        self.tree.create(fuel, &place, Content::directory())?;
        Ok(())
    }

    /// `path_remove_directory` or `path_unlink_file`.
    pub(super) fn path_remove(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
        is_directory: bool,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(0), args.pair(1))?;
        let place = self.find(memory, fuel, path, NO_FOLLOW)?;
        Ok(self.tree.remove(&place, is_directory)?)
    }

    pub(super) fn path_rename(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let from = self.path(memory, args.u32(0), args.pair(1))?;
        let to = self.path(memory, args.u32(3), args.pair(4))?;
        let from = self.find(memory, fuel, from, NO_FOLLOW)?;
        let to = self.find(memory, fuel, to, NO_FOLLOW)?;
        self.tree.rename(fuel, &from, &to)
    }

    pub(super) fn path_link(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let from = self.path(memory, args.u32(0), args.pair(2))?;
        let to = self.path(memory, args.u32(4), args.pair(5))?;
        let from = self.find(memory, fuel, from, args.u32(1))?;
        let to = self.find(memory, fuel, to, NO_FOLLOW)?;
        self.tree.link(fuel, &from, &to)
    }

    pub(super) fn path_symlink(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(2), args.pair(3))?;
        check(memory, args.u32(0), args.u32(1).into())?;
        let target = read_text(memory, fuel, args.pair(0), MAX_PATH_BYTES)?;
        let place = self.find(memory, fuel, path, NO_FOLLOW)?;
        self.tree.create(fuel, &place, Content::Symlink(target))?;
        Ok(())
    }

    pub(super) fn path_readlink(
        &self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(0), args.pair(1))?;
        let ((at, room), count_at) = (args.pair(3), args.u32(5));
        check(memory, at, room.into())?;
        check(memory, count_at, 4)?;
        let inode = self.find(memory, fuel, path, NO_FOLLOW)?.existing()?;
        let Content::Symlink(target) = &self.tree.node(inode)?.content else {
            return Err(Errno::Inval.into());
        };
        let count = write_cut(memory, fuel, (at, room), target.as_bytes())?;
        Ok(memory.write(count_at, &count.to_le_bytes())?)
    }
}

fn read_text(
    memory: &impl GuestMemory,
    fuel: &mut Fuel,
    (at, len): (u32, u32),
    max: usize,
) -> Result<String, WasiResult> {
    if len as usize > max {
        return Err(Errno::Nametoolong.into());
    }
    fuel.charge_for_bytes(len.into())?;
    let mut bytes = vec![0; len as usize];
    memory.read(at, &mut bytes)?;
    Ok(String::from_utf8(bytes).map_err(|_| Errno::Ilseq)?)
}

/// Writes as many of `bytes` as fit into a buffer of the guest, and returns their number.
pub(super) fn write_cut(
    memory: &mut impl GuestMemory,
    fuel: &mut Fuel,
    (at, room): (u32, u32),
    bytes: &[u8],
) -> Result<u32, WasiResult> {
    let count = u32::try_from(bytes.len()).map_or(room, |all| all.min(room));
    fuel.charge_for_bytes(count.into())?;
    memory.write(at, bytes.split_at(count as usize).0)?;
    Ok(count)
}
