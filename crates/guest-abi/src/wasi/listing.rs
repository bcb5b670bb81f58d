//! `fd_readdir`: `.`, `..`, then the names of a directory, sorted by their bytes.

use super::memory::{GuestMemory, check};
use super::paths::write_cut;
use super::tree::index;
use super::{Args, Fuel, Wasi, WasiResult};
use std::ops::Bound;

impl Wasi {
    /// A cookie is the number of entries before. A guest that goes on after the last entry that it
    /// got goes on after that name, so it misses nothing if it removes files meanwhile.
    pub(super) fn fd_readdir(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        let ((at, room), mut cookie, count_at) = (args.pair(1), args.u64(3), args.u32(4));
        let descriptor = self.descriptors.get_mut(args.u32(0))?;
        let inode = descriptor.directory()?;
        check(memory, at, room.into())?;
        check(memory, count_at, 4)?;
        let directory = self.tree.directory(inode)?;
        // The parent of a removed directory may be gone too.
        let parent = if self.tree.node(inode)?.links == 0 {
            inode
        } else {
            directory.parent
        };
        let dots = [(".", inode), ("..", parent)];
        let (after, skipped) = match &descriptor.listed {
            Some(name) if cookie == descriptor.at => (Bound::Excluded(name.clone()), 0),
            _ => (Bound::Unbounded, cookie.saturating_sub(dots.len() as u64)),
        };
        fuel.charge_for_names(skipped.min(directory.entries.len() as u64))?;
        let names = directory.entries.range((after, Bound::Unbounded));
        let names = names
            .skip(index(skipped))
            .map(|(name, inode)| (name.as_str(), *inode));
        let mut count = 0;
        for (name, inode) in dots.into_iter().skip(index(cookie)).chain(names) {
            fuel.charge_for_names(1)?;
            cookie += 1;
            let filetype = u64::from(self.tree.node(inode)?.filetype());
            let dirent =
                [cookie, inode, name.len() as u64 | (filetype << 32)].map(u64::to_le_bytes);
            let entry = [dirent.as_flattened(), name.as_bytes()].concat();
            let written = write_cut(memory, fuel, (at.wrapping_add(count), room - count), &entry)?;
            count += written;
            if (written as usize) < entry.len() {
                break;
            }
            descriptor.at = cookie;
            descriptor.listed = (cookie > dots.len() as u64).then(|| name.to_owned());
        }
        Ok(memory.write(count_at, &count.to_le_bytes())?)
    }
}
