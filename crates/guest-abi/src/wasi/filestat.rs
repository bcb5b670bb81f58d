//! Calls that describe a file or set its times.

use super::memory::{GuestMemory, check};
use super::tree::{FIXED_TIME_NS, Inode};
use super::{Args, Errno, Fuel, Wasi, WasiResult};

pub(super) const FILESTAT_BYTES: u64 = 64;
const DEVICE: u64 = 1;

impl Wasi {
    pub(super) fn fd_filestat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        match self.descriptors.get(args.u32(0))?.target.inode() {
            Some(inode) => self.write_filestat(memory, args.u32(1), inode),
            None => Ok(memory.write(args.u32(1), &[0; 64])?),
        }
    }

    pub(super) fn path_filestat_get(
        &self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(0), args.pair(2))?;
        check(memory, args.u32(4), FILESTAT_BYTES)?;
        let inode = self.find(memory, fuel, path, args.u32(1))?.existing()?;
        Ok(self.write_filestat(memory, args.u32(4), inode)?)
    }

    pub(super) fn write_filestat(
        &self,
        memory: &mut impl GuestMemory,
        at: u32,
        inode: Inode,
    ) -> Result<(), Errno> {
        let node = self.tree.node(inode)?;
        let (filetype, size) = (node.filetype().into(), node.size());
        let filestat = if self.tree.has_files() {
            [
                DEVICE,
                inode,
                filetype,
                node.links,
                size,
                node.accessed_ns,
                node.modified_ns,
                FIXED_TIME_NS,
            ]
        } else {
            [0, 0, filetype, 0, size, 0, 0, 0]
        };
        Ok(memory.write(at, filestat.map(u64::to_le_bytes).as_flattened())?)
    }

    pub(super) fn fd_filestat_set_times(&mut self, args: Args<'_>) -> Result<(), Errno> {
        let inode = self.descriptors.get(args.u32(0))?.target.inode();
        self.set_times(
            inode.ok_or(Errno::Badf)?,
            args.u64(1),
            args.u64(2),
            args.u32(3),
        )
    }

    pub(super) fn path_filestat_set_times(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let path = self.path(memory, args.u32(0), args.pair(2))?;
        let inode = self.find(memory, fuel, path, args.u32(1))?.existing()?;
        Ok(self.set_times(inode, args.u64(4), args.u64(5), args.u32(6))?)
    }

    fn set_times(
        &mut self,
        inode: Inode,
        accessed_ns: u64,
        modified_ns: u64,
        flags: u32,
    ) -> Result<(), Errno> {
        // Each time has two bits: "as given" and "now".
        let choose = |bits, old, given| match bits {
            0b00 => Ok(old),
            0b01 => Ok(given),
            0b10 => Ok(FIXED_TIME_NS),
            _ => Err(Errno::Inval),
        };
        let node = self.tree.own_node(inode)?;
        (node.accessed_ns, node.modified_ns) = (
            choose(flags & 0b11, node.accessed_ns, accessed_ns)?,
            choose(flags >> 2, node.modified_ns, modified_ns)?,
        );
        Ok(())
    }
}
