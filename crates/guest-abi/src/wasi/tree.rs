//! The guest's files and directories, in memory. Sizes and prices are counted in fixed units, never
//! in what the host allocates, so they are the same on every host.

mod blocks;
mod job_reader;
mod names;
mod resolve;

pub(super) use blocks::Blocks;
pub(super) use resolve::Place;

use super::{Errno, Fuel, GuestMemory, WasiResult};
use crate::files::{COMMON_PATH, JobFiles, LostFiles, MAX_PATH_BYTES};
use job_reader::JobReader;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Number of a node. Nodes are numbered in the order of their creation.
pub(super) type Inode = u64;

pub(super) const ROOT: Inode = 1;
/// Time of every node, ns: the start of the year 2000. Zip files cannot store times before 1980.
pub(super) const FIXED_TIME_NS: u64 = 946_684_800_000_000_000;
/// Space that a name takes, bytes. It covers the name, its node and the target of a link.
const NAME_BYTES: u64 = 2048;

#[derive(Debug)]
pub(super) enum Content {
    Directory(Directory),
    Symlink(String),
    /// A file that the guest may change.
    Own(Blocks),
    /// A file of the job: a part of the joined contents of its list.
    Listed {
        start: u64,
        len: u64,
    },
    /// The common file of a job without files.
    Common(Arc<[u8]>),
}

impl Content {
    pub(super) fn directory() -> Self {
        Self::Directory(Directory {
            parent: ROOT,
            entries: BTreeMap::new(),
        })
    }
}

#[derive(Debug)]
pub(super) struct Directory {
    pub(super) parent: Inode,
    pub(super) entries: BTreeMap<String, Inode>,
}

#[derive(Debug)]
pub(super) struct Node {
    pub(super) content: Content,
    /// Number of its names.
    pub(super) links: u64,
    /// Number of its descriptors.
    opened: u32,
    /// Whether the guest has made it or changed its bytes.
    is_written: bool,
    pub(super) accessed_ns: u64,
    pub(super) modified_ns: u64,
}

impl Node {
    const fn new(content: Content) -> Self {
        Self {
            content,
            links: 0,
            opened: 0,
            is_written: false,
            accessed_ns: FIXED_TIME_NS,
            modified_ns: FIXED_TIME_NS,
        }
    }

    pub(super) fn size(&self) -> u64 {
        match &self.content {
            Content::Directory(_) => 0,
            Content::Symlink(target) => target.len() as u64,
            Content::Own(blocks) => blocks.len(),
            Content::Listed { len, .. } => *len,
            Content::Common(bytes) => bytes.len() as u64,
        }
    }

    /// Its `filetype` in WASI.
    pub(super) const fn filetype(&self) -> u8 {
        match self.content {
            Content::Directory(_) => 3,
            Content::Own(_) | Content::Listed { .. } | Content::Common(_) => 4,
            Content::Symlink(_) => 7,
        }
    }
}

#[derive(Debug)]
pub(super) struct Tree {
    nodes: BTreeMap<Inode, Node>,
    next: Inode,
    /// Nodes below this number are the job's, and read-only.
    first_own: Inode,
    /// Space that the guest may still take, bytes.
    room: u64,
    /// `None` in a job without files.
    job: Option<JobReader>,
}

impl Tree {
    fn new<'a>(files: impl IntoIterator<Item = (&'a str, Content)>) -> Self {
        let root = Node {
            links: 1,
            ..Node::new(Content::directory())
        };
        let mut tree = Self {
            nodes: BTreeMap::from([(ROOT, root)]),
            next: ROOT + 1,
            first_own: ROOT,
            room: 0,
            job: None,
        };
        for (path, content) in files {
            tree.provide(path, content);
        }
        tree.first_own = tree.next;
        tree
    }

    /// The tree of a job without files.
    pub(super) fn of_common(common: Option<Arc<[u8]>>) -> Self {
        Self::new(common.map(|bytes| (COMMON_PATH, Content::Common(bytes))))
    }

    pub(super) fn of_files(files: JobFiles, room: u64) -> Self {
        let tree = Self::new(files.list.files().iter().scan(0, |end, file| {
            let (start, len) = (*end, file.len);
            *end += len;
            Some((file.path.as_str(), Content::Listed { start, len }))
        }));
        Self {
            room,
            job: Some(JobReader::new(files)),
            ..tree
        }
    }

    /// Whether this is the tree of a job with files.
    pub(super) const fn has_files(&self) -> bool {
        self.job.is_some()
    }

    pub(super) fn node(&self, inode: Inode) -> Result<&Node, Errno> {
        self.nodes.get(&inode).ok_or(Errno::Noent)
    }

    /// Errno 69 for a node of the job.
    pub(super) const fn check_own(&self, inode: Inode) -> Result<(), Errno> {
        if inode < self.first_own {
            return Err(Errno::Rofs);
        }
        Ok(())
    }

    pub(super) fn own_node(&mut self, inode: Inode) -> Result<&mut Node, Errno> {
        self.check_own(inode)?;
        self.nodes.get_mut(&inode).ok_or(Errno::Noent)
    }

    /// The content of a file, in order to change it.
    pub(super) fn own_file(&mut self, inode: Inode) -> Result<&mut Blocks, Errno> {
        let node = self.own_node(inode)?;
        node.is_written = true;
        match &mut node.content {
            Content::Own(blocks) => Ok(blocks),
            _ => Err(Errno::Isdir),
        }
    }

    pub(super) fn directory(&self, inode: Inode) -> Result<&Directory, Errno> {
        match &self.node(inode)?.content {
            Content::Directory(directory) => Ok(directory),
            _ => Err(Errno::Notdir),
        }
    }

    pub(super) fn child(&self, directory: Inode, name: &str) -> Result<Inode, Errno> {
        let entries = &self.directory(directory)?.entries;
        entries.get(name).copied().ok_or(Errno::Noent)
    }

    /// Counts a new descriptor of the node.
    pub(super) fn open(&mut self, inode: Inode) {
        self.recount(inode, |node| node.opened += 1);
    }

    pub(super) fn close(&mut self, inode: Inode) {
        self.recount(inode, |node| node.opened -= 1);
    }

    /// Changes the counts of a node, and frees it if it has neither a name nor a descriptor.
    fn recount(&mut self, inode: Inode, change: impl FnOnce(&mut Node)) {
        let Some(node) = self.nodes.get_mut(&inode) else {
            return;
        };
        change(node);
        if node.links == 0 && node.opened == 0 {
            if let Content::Own(blocks) = &node.content {
                self.room += Blocks::space(blocks.len());
            }
            self.nodes.remove(&inode);
        }
    }

    /// Takes space, and charges for it as for moved bytes.
    fn take_room(&mut self, fuel: &mut Fuel, bytes: u64) -> Result<(), WasiResult> {
        self.room = self
            .room
            .checked_sub(bytes)
            .ok_or(WasiResult::OutOfMemory)?;
        fuel.charge_for_bytes(bytes)
    }

    /// Cuts a file or extends it with zeros.
    pub(super) fn resize(
        &mut self,
        fuel: &mut Fuel,
        inode: Inode,
        len: u64,
    ) -> Result<(), WasiResult> {
        let (old, new) = (
            Blocks::space(self.own_file(inode)?.len()),
            Blocks::space(len),
        );
        self.take_room(fuel, new.saturating_sub(old))?;
        self.room += old.saturating_sub(new);
        self.own_file(inode)?.resize(len);
        Ok(())
    }

    /// Extends a file that is shorter than `len`.
    pub(super) fn extend(
        &mut self,
        fuel: &mut Fuel,
        inode: Inode,
        len: u64,
    ) -> Result<(), WasiResult> {
        self.resize(fuel, inode, len.max(self.node(inode)?.size()))
    }

    /// Copies bytes of a file, from offset `from` on, into a buffer of the guest. The file must
    /// have enough to fill it.
    pub(super) fn read(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        (inode, mut from): (Inode, u64),
        (mut at, mut len): (u32, u32),
    ) -> Result<(), WasiResult> {
        let node = self.nodes.get(&inode).ok_or(Errno::Badf)?;
        while len > 0 {
            let piece = match (&node.content, &mut self.job) {
                (Content::Own(blocks), _) => blocks.piece(from),
                (Content::Listed { start, .. }, Some(job)) => job.piece(fuel, start + from)?,
                (Content::Common(bytes), _) => bytes.get(index(from)..),
                _ => None,
            };
            let piece = piece
                .filter(|piece| !piece.is_empty())
                .ok_or(Errno::Inval)?;
            let now = u32::try_from(piece.len()).map_or(len, |all| all.min(len));
            memory.write(at, piece.split_at(now as usize).0)?;
            (from, at, len) = (from + u64::from(now), at.wrapping_add(now), len - now);
        }
        Ok(())
    }
}

/// `value` as an index. If it does not fit, it is outside every slice.
pub(super) fn index(value: u64) -> usize {
    usize::try_from(value).unwrap_or(usize::MAX)
}

impl Tree {
    /// The files that the guest has made or changed and that still exist, except those below these
    /// folders of the root.
    pub(super) fn written_outside(&self, folders: &[&str]) -> LostFiles {
        let mut found = LostFiles::default();
        let mut path = String::new();
        // For each open directory, the length of its path and the entries that are left.
        let mut open = Vec::from_iter(self.directory(ROOT).map(|root| (0, root.entries.iter())));
        while let Some((len, entries)) = open.last_mut() {
            let Some((name, inode)) = entries.next() else {
                open.pop();
                continue;
            };
            path.truncate(*len);
            path.push_str(name);
            let Ok(node) = self.node(*inode) else {
                continue;
            };
            match &node.content {
                Content::Own(_) if node.is_written => found.add(&path),
                Content::Directory(_) if folders.contains(&path.as_str()) => {}
                // Only a guest makes a folder this deep. It stands for all that is below it.
                Content::Directory(_) if path.len() > MAX_PATH_BYTES => found.add(&path),
                Content::Directory(directory) => {
                    path.push('/');
                    open.push((path.len(), directory.entries.iter()));
                }
                _ => {}
            }
        }
        found
    }
}
