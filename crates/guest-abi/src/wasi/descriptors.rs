//! The table of open descriptors, and the calls that describe, change and close them.

use super::memory::{GuestMemory, check};
use super::tree::{Inode, ROOT};
use super::{Args, Errno, PREOPEN_FD, Wasi, rights};

/// Name of the preopened directory. Go takes the first one as its working directory
/// (`syscall/fs_wasip1.go`), and that of wasi-libc and Rust begins as "/".
const ROOT_NAME: &[u8] = b"/";
pub(super) const FDFLAG_APPEND: u32 = 1;
/// Append, dsync, nonblock, rsync, sync. Only the first has an effect.
pub(super) const ALL_FDFLAGS: u32 = 0b1_1111;
/// Maximum number of open descriptors. It keeps a guest that only opens files from filling the
/// host's memory.
const MAX_DESCRIPTORS: u32 = 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Stdin,
    Stdout,
    Stderr,
    /// The root, as the guest gets it at its start.
    Preopen,
    Directory(Inode),
    File(Inode),
}

impl Target {
    pub(super) const fn inode(self) -> Option<Inode> {
        match self {
            Self::Stdin | Self::Stdout | Self::Stderr => None,
            Self::Preopen => Some(ROOT),
            Self::Directory(inode) | Self::File(inode) => Some(inode),
        }
    }
}

#[derive(Debug)]
pub(super) struct Descriptor {
    pub(super) target: Target,
    pub(super) rights: u64,
    pub(super) inheriting: u64,
    pub(super) flags: u32,
    /// Position in a file, or the cookie after `listed`.
    pub(super) at: u64,
    /// The last name of a directory that the guest got whole.
    pub(super) listed: Option<String>,
}

impl Descriptor {
    pub(super) const fn new(target: Target, rights: u64, inheriting: u64) -> Self {
        Self {
            target,
            rights,
            inheriting,
            flags: 0,
            at: 0,
            listed: None,
        }
    }

    /// Its target, or errno 8 if it lacks the right.
    pub(super) const fn with_right(&self, right: u64) -> Result<Target, Errno> {
        if self.rights & right == 0 {
            return Err(Errno::Badf);
        }
        Ok(self.target)
    }

    /// Like [`Descriptor::with_right`], and errno 8 for anything but a file.
    pub(super) fn file(&self, right: u64) -> Result<Inode, Errno> {
        match self.with_right(right)? {
            Target::File(inode) => Ok(inode),
            _ => Err(Errno::Badf),
        }
    }

    pub(super) const fn directory(&self) -> Result<Inode, Errno> {
        match self.target {
            Target::Preopen => Ok(ROOT),
            Target::Directory(inode) => Ok(inode),
            _ => Err(Errno::Notdir),
        }
    }
}

#[derive(Debug)]
pub(super) struct Descriptors(Vec<Option<Descriptor>>);

impl Descriptors {
    /// The three streams.
    pub(super) fn new() -> Self {
        Self(vec![
            Some(Descriptor::new(Target::Stdin, rights::FD_READ, 0)),
            Some(Descriptor::new(Target::Stdout, rights::FD_WRITE, 0)),
            Some(Descriptor::new(Target::Stderr, rights::FD_WRITE, 0)),
        ])
    }

    /// The open descriptor `fd`, or errno 8.
    pub(super) fn get(&self, fd: u32) -> Result<&Descriptor, Errno> {
        self.0
            .get(fd as usize)
            .and_then(Option::as_ref)
            .ok_or(Errno::Badf)
    }

    pub(super) fn get_mut(&mut self, fd: u32) -> Result<&mut Descriptor, Errno> {
        self.0
            .get_mut(fd as usize)
            .and_then(Option::as_mut)
            .ok_or(Errno::Badf)
    }

    pub(super) fn lowest_free(&self, from: u32) -> Result<u32, Errno> {
        (from..MAX_DESCRIPTORS)
            .find(|fd| self.get(*fd).is_err())
            .ok_or(Errno::Mfile)
    }

    /// Errno 8 for anything but the preopened directory.
    pub(super) fn check_preopen(&self, fd: u32) -> Result<(), Errno> {
        match self.get(fd)?.target {
            Target::Preopen => Ok(()),
            _ => Err(Errno::Badf),
        }
    }
}

impl Wasi {
    /// Opens a descriptor with the lowest free number, `fd`.
    pub(super) fn open(&mut self, fd: u32, descriptor: Descriptor) {
        if let Some(inode) = descriptor.target.inode() {
            self.tree.open(inode);
        }
        match self.descriptors.0.get_mut(fd as usize) {
            Some(slot) => *slot = Some(descriptor),
            None => self.descriptors.0.push(Some(descriptor)),
        }
    }

    pub(super) fn fd_close(&mut self, fd: u32) -> Result<(), Errno> {
        let closed = self
            .descriptors
            .0
            .get_mut(fd as usize)
            .and_then(Option::take);
        if let Some(inode) = closed.ok_or(Errno::Badf)?.target.inode() {
            self.tree.close(inode);
        }
        Ok(())
    }

    pub(super) fn fd_renumber(&mut self, args: Args<'_>) -> Result<(), Errno> {
        let (from, to) = (args.u32(0), args.u32(1));
        self.descriptors.get(from)?;
        if from != to {
            // WASI has no `dup2`. Tools such as Yosys move a standard stream away and back instead,
            // so its number may be closed.
            if to >= PREOPEN_FD || self.descriptors.get(to).is_ok() {
                self.fd_close(to)?;
            }
            self.descriptors.0.swap(from as usize, to as usize);
        }
        Ok(())
    }

    pub(super) fn fd_fdstat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        let descriptor = self.descriptors.get(args.u32(0))?;
        let filetype = match descriptor.target.inode() {
            Some(inode) => self.tree.node(inode)?.filetype(),
            None => 0,
        };
        let head = u64::from(filetype) | (u64::from(descriptor.flags) << 16);
        let fdstat = [head, descriptor.rights, descriptor.inheriting];
        Ok(memory.write(args.u32(1), fdstat.map(u64::to_le_bytes).as_flattened())?)
    }

    pub(super) fn fd_fdstat_set_flags(&mut self, args: Args<'_>) -> Result<(), Errno> {
        self.descriptors.get_mut(args.u32(0))?.flags = args.u32(1) & ALL_FDFLAGS;
        Ok(())
    }

    pub(super) fn fd_fdstat_set_rights(&mut self, args: Args<'_>) -> Result<(), Errno> {
        let descriptor = self.descriptors.get_mut(args.u32(0))?;
        let (rights, inheriting) = (args.u64(1), args.u64(2));
        if rights & !descriptor.rights != 0 || inheriting & !descriptor.inheriting != 0 {
            return Err(Errno::Notcapable);
        }
        (descriptor.rights, descriptor.inheriting) = (rights, inheriting);
        Ok(())
    }

    pub(super) fn fd_prestat_get(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.descriptors.check_preopen(args.u32(0))?;
        // Tag 0 means a directory. The length of its name follows.
        Ok(memory.write(args.u32(1), &[0, 0, 0, 0, 1, 0, 0, 0])?)
    }

    pub(super) fn fd_prestat_dir_name(
        &self,
        memory: &mut impl GuestMemory,
        args: Args<'_>,
    ) -> Result<(), Errno> {
        self.descriptors.check_preopen(args.u32(0))?;
        check(memory, args.u32(1), ROOT_NAME.len() as u64)?;
        if u64::from(args.u32(2)) < ROOT_NAME.len() as u64 {
            return Err(Errno::Nametoolong);
        }
        Ok(memory.write(args.u32(1), ROOT_NAME)?)
    }
}

#[cfg(test)]
mod tests;
