//! Finds what a path names.

use super::{Content, Inode, Tree};
use crate::files::MAX_NAME_BYTES;
use crate::wasi::{Errno, Fuel, WasiResult};

/// Maximum number of symbolic links that one path may lead through.
const MAX_LINKS: u32 = 32;

/// Where a path leads. Its directory exists.
#[derive(Debug)]
pub(in crate::wasi) struct Place {
    pub(super) directory: Inode,
    /// `None` if the path ends with `.` or `..`.
    pub(super) name: Option<String>,
    pub(in crate::wasi) inode: Option<Inode>,
    /// Whether the path ends with a slash.
    pub(super) wants_directory: bool,
}

impl Place {
    pub(in crate::wasi) fn existing(&self) -> Result<Inode, Errno> {
        self.inode.ok_or(Errno::Noent)
    }
}

impl Tree {
    /// Follows `path` from the directory `start`, which it may not leave. `follow` says whether a
    /// symbolic link at its end is followed.
    pub(in crate::wasi) fn resolve(
        &self,
        fuel: &mut Fuel,
        start: Inode,
        path: &str,
        follow: bool,
    ) -> Result<Place, WasiResult> {
        let mut pending = reversed_names(fuel, path)?;
        let mut place = Place {
            directory: start,
            name: None,
            inode: Some(start),
            wants_directory: path.ends_with('/'),
        };
        let mut links = 0;
        while let Some(name) = pending.pop() {
            place.directory = place.existing()?;
            let directory = self.directory(place.directory)?;
            (place.name, place.inode) = match name {
                "." => (None, place.inode),
                ".." if place.directory == start => return Err(Errno::Notcapable.into()),
                ".." => (None, Some(directory.parent)),
                _ if name.len() > MAX_NAME_BYTES => return Err(Errno::Nametoolong.into()),
                _ => (Some(name.to_owned()), directory.entries.get(name).copied()),
            };
            if let Some(inode) = place.inode
                && let Content::Symlink(target) = &self.node(inode)?.content
                && (follow || !pending.is_empty())
            {
                links += 1;
                if links > MAX_LINKS {
                    return Err(Errno::Loop.into());
                }
                fuel.charge_for_bytes(target.len() as u64)?;
                place.wants_directory |= pending.is_empty() && target.ends_with('/');
                pending.extend(reversed_names(fuel, target)?);
                place.inode = Some(place.directory);
            }
        }
        if let (Some(inode), true) = (place.inode, place.wants_directory) {
            self.directory(inode)?;
        }
        Ok(place)
    }
}

fn reversed_names<'a>(fuel: &mut Fuel, path: &'a str) -> Result<Vec<&'a str>, WasiResult> {
    check_relative(path)?;
    let mut names: Vec<_> = path.rsplit('/').collect();
    fuel.charge_for_names(names.len() as u64)?;
    names.retain(|name| !name.is_empty());
    Ok(names)
}

pub(super) fn check_relative(path: &str) -> Result<(), Errno> {
    match path.bytes().next() {
        None => Err(Errno::Noent),
        Some(b'/') => Err(Errno::Notcapable),
        Some(_) => Ok(()),
    }
}
