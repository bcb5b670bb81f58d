//! Calls that read, write, seek and resize what a descriptor has open.

use super::descriptors::{FDFLAG_APPEND, Target};
use super::iovec::{Iovecs, fill_buffers};
use super::memory::{GuestMemory, check};
use super::rights::{FD_READ, FD_WRITE};
use super::tree::Inode;
use super::{Args, Errno, Fuel, Wasi, WasiResult};

const WHENCE_SET: u32 = 0;
const WHENCE_CURRENT: u32 = 1;
const WHENCE_END: u32 = 2;

impl Wasi {
    pub(super) fn fd_read(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let descriptor = self.descriptors.get(args.u32(0))?;
        let Target::File(inode) = descriptor.with_right(FD_READ)? else {
            return self.read_stdin(memory, fuel, args);
        };
        let from = (inode, descriptor.at);
        let end = self.read_file(memory, fuel, from, args.pair(1), args.u32(3))?;
        self.descriptors.get_mut(args.u32(0))?.at = end;
        Ok(())
    }

    pub(super) fn fd_pread(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let from = (
            self.descriptors.get(args.u32(0))?.file(FD_READ)?,
            args.u64(3),
        );
        self.read_file(memory, fuel, from, args.pair(1), args.u32(4))?;
        Ok(())
    }

    /// Fills the buffers of `array`. Returns the offset after the bytes that were read.
    fn read_file(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        (inode, mut from): (Inode, u64),
        array: (u32, u32),
        count_at: u32,
    ) -> Result<u64, WasiResult> {
        let left = self.tree.node(inode)?.size().saturating_sub(from);
        fill_buffers(
            memory,
            fuel,
            array,
            count_at,
            left,
            |memory, fuel, at, len| {
                // An earlier buffer may have overwritten the array. Even an empty one is checked again.
                check(memory, at, len.into())?;
                self.tree.read(memory, fuel, (inode, from), (at, len))?;
                from += u64::from(len);
                Ok(len)
            },
        )?;
        Ok(from)
    }

    pub(super) fn fd_write(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let descriptor = self.descriptors.get(args.u32(0))?;
        let to = match descriptor.with_right(FD_WRITE)? {
            Target::File(inode) if descriptor.flags & FDFLAG_APPEND == 0 => (inode, descriptor.at),
            Target::File(inode) => (inode, self.tree.node(inode)?.size()),
            stream => return self.write_stream(memory, fuel, stream, args),
        };
        let end = self.write_file(memory, fuel, to, args.pair(1), args.u32(3))?;
        self.descriptors.get_mut(args.u32(0))?.at = end;
        Ok(())
    }

    pub(super) fn fd_pwrite(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let to = (
            self.descriptors.get(args.u32(0))?.file(FD_WRITE)?,
            args.u64(3),
        );
        self.write_file(memory, fuel, to, args.pair(1), args.u32(4))?;
        Ok(())
    }

    /// Writes the buffers of `array`. Returns the offset after them.
    fn write_file(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        (inode, mut to): (Inode, u64),
        array: (u32, u32),
        count_at: u32,
    ) -> Result<u64, WasiResult> {
        let iovecs = Iovecs::checked(memory, fuel, array.0, array.1)?;
        check(memory, count_at, 4)?;
        let total = u32::try_from(iovecs.total()).map_err(|_| Errno::Inval)?;
        fuel.charge_for_bytes(total.into())?;
        if total > 0 {
            self.tree
                .extend(fuel, inode, to.saturating_add(total.into()))?;
        }
        let file = self.tree.own_file(inode)?;
        iovecs.each(memory, |memory, at, len| {
            file.write(memory, to, (at, len))?;
            to += u64::from(len);
            Ok(true)
        })?;
        memory.write(count_at, &total.to_le_bytes())?;
        Ok(to)
    }

    pub(super) fn fd_filestat_set_size(
        &mut self,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let inode = self.descriptors.get(args.u32(0))?.file(FD_WRITE)?;
        self.tree.resize(fuel, inode, args.u64(1))
    }

    pub(super) fn fd_allocate(
        &mut self,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let inode = self.descriptors.get(args.u32(0))?.file(FD_WRITE)?;
        self.tree
            .extend(fuel, inode, args.u64(1).saturating_add(args.u64(2)))
    }

    pub(super) fn fd_seek(
        &mut self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let (fd, offset, whence) = (args.u32(0), args.u64(1).cast_signed(), args.u32(2));
        let (inode, at) = self.position(fd)?;
        check(memory, args.u32(3), 8)?;
        let base = match whence {
            WHENCE_SET => 0,
            WHENCE_CURRENT => at,
            WHENCE_END => self.tree.node(inode)?.size(),
            _ => return Err(Errno::Inval),
        };
        let at = base.checked_add_signed(offset).ok_or(Errno::Inval)?;
        memory.write(args.u32(3), &at.to_le_bytes())?;
        self.descriptors.get_mut(fd)?.at = at;
        Ok(())
    }

    pub(super) fn fd_tell(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let (_, at) = self.position(args.u32(0))?;
        Ok(memory.write(args.u32(1), &at.to_le_bytes())?)
    }

    fn position(&self, fd: u32) -> Result<(Inode, u64), Errno> {
        let descriptor = self.descriptors.get(fd)?;
        match descriptor.target {
            Target::Stdin | Target::Stdout | Target::Stderr => Err(Errno::Spipe),
            Target::Preopen | Target::Directory(_) => Err(Errno::Badf),
            Target::File(inode) => Ok((inode, descriptor.at)),
        }
    }
}
