//! Adds, moves and removes the names in directories.

use super::resolve::check_relative;
use super::{Content, Directory, Inode, NAME_BYTES, Node, Place, ROOT, Tree};
use crate::files::check_path;
use crate::wasi::{Errno, Fuel, WasiResult};

impl Tree {
    /// Adds a file and its directories before the run, without taking space. No file may be on the
    /// way to it.
    pub(in crate::wasi) fn provide(&mut self, path: &str, content: Content) {
        let (directory, name) = match path.rsplit_once('/') {
            Some((directory, name)) => (self.provide_directory(directory), name),
            None => (ROOT, path),
        };
        self.add_node(directory, name, content);
    }

    /// Like [`Tree::provide`], for a directory that may exist already.
    pub(in crate::wasi) fn provide_directory(&mut self, path: &str) -> Inode {
        path.split('/').fold(ROOT, |parent, name| {
            let found = self.child(parent, name);
            found.unwrap_or_else(|_| self.add_node(parent, name, Content::directory()))
        })
    }

    pub(in crate::wasi) fn create(
        &mut self,
        fuel: &mut Fuel,
        place: &Place,
        content: Content,
    ) -> Result<Inode, WasiResult> {
        if let Content::Symlink(target) = &content {
            check_relative(target)?;
        }
        let name = self.free_name(place, matches!(content, Content::Directory(_)))?;
        self.take_room(fuel, NAME_BYTES)?;
        let inode = self.add_node(place.directory, name, content);
        if let Some(node) = self.nodes.get_mut(&inode) {
            node.is_written = true;
        }
        Ok(inode)
    }

    pub(in crate::wasi) fn link(
        &mut self,
        fuel: &mut Fuel,
        from: &Place,
        to: &Place,
    ) -> Result<(), WasiResult> {
        let inode = from.existing()?;
        let name = self.free_name(to, false)?;
        if self.directory(inode).is_ok() {
            return Err(Errno::Perm.into());
        }
        self.check_own(inode)?;
        self.take_room(fuel, NAME_BYTES)?;
        self.add_name(to.directory, name, inode);
        Ok(())
    }

    /// Removes an empty directory, or the name of anything else.
    pub(in crate::wasi) fn remove(
        &mut self,
        place: &Place,
        is_directory: bool,
    ) -> Result<(), Errno> {
        let inode = place.existing()?;
        match (self.directory(inode), is_directory) {
            (Ok(_), false) => return Err(Errno::Isdir),
            (Ok(directory), true) if !directory.entries.is_empty() => return Err(Errno::Notempty),
            (Err(errno), true) => return Err(errno),
            _ => {}
        }
        let name = place.name.as_deref().ok_or(Errno::Inval)?;
        self.check_own(inode)?;
        self.remove_name(place.directory, name);
        self.room += NAME_BYTES;
        Ok(())
    }

    pub(in crate::wasi) fn rename(
        &mut self,
        fuel: &mut Fuel,
        from: &Place,
        to: &Place,
    ) -> Result<(), WasiResult> {
        let inode = from.existing()?;
        let (old, new) = from
            .name
            .as_deref()
            .zip(to.name.as_deref())
            .ok_or(Errno::Inval)?;
        self.check_own(inode)?;
        if to.inode == Some(inode) {
            return Ok(());
        }
        let is_directory = self.directory(inode).is_ok();
        if to.inode.is_none() {
            self.free_name(to, is_directory)?;
        }
        // A directory cannot move below itself.
        let mut ancestor = to.directory;
        while is_directory && ancestor != ROOT {
            fuel.charge_for_names(1)?;
            if ancestor == inode {
                return Err(Errno::Inval.into());
            }
            ancestor = self.directory(ancestor)?.parent;
        }
        if to.inode.is_some() {
            self.remove(to, is_directory)?;
        }
        self.add_name(to.directory, new, inode);
        self.remove_name(from.directory, old);
        Ok(())
    }

    /// The name of a place where something new may be put.
    fn free_name<'a>(&self, place: &'a Place, is_directory: bool) -> Result<&'a str, Errno> {
        let (Some(name), None) = (&place.name, place.inode) else {
            return Err(Errno::Exist);
        };
        let is_removed = self.node(place.directory)?.links == 0;
        if is_removed || (place.wants_directory && !is_directory) {
            return Err(Errno::Noent);
        }
        // Any name can end up in the output.
        check_path(name).map_err(|_| Errno::Ilseq)?;
        Ok(name)
    }

    fn add_node(&mut self, directory: Inode, name: &str, content: Content) -> Inode {
        let inode = self.next;
        self.next += 1;
        self.nodes.insert(inode, Node::new(content));
        self.add_name(directory, name, inode);
        inode
    }

    fn add_name(&mut self, directory: Inode, name: &str, inode: Inode) {
        if let Some(directory) = self.directory_mut(directory) {
            directory.entries.insert(name.to_owned(), inode);
        }
        if let Some(added) = self.directory_mut(inode) {
            added.parent = directory;
        }
        self.recount(inode, |node| node.links += 1);
    }

    fn remove_name(&mut self, directory: Inode, name: &str) {
        let directory = self.directory_mut(directory);
        if let Some(inode) = directory.and_then(|directory| directory.entries.remove(name)) {
            self.recount(inode, |node| node.links -= 1);
        }
    }

    fn directory_mut(&mut self, inode: Inode) -> Option<&mut Directory> {
        match &mut self.nodes.get_mut(&inode)?.content {
            Content::Directory(directory) => Some(directory),
            _ => None,
        }
    }
}
