//! A file that holds disk space for admins. Whatever fills the disk, a part of the file is given
//! back when an admin needs to write, for example to delete something.

use platform::{files, private_file};
use server::disk::Space;
use std::path::{Path, PathBuf};

const NAME: &str = "reserve";
/// Size of the file, bytes. On a small disk it is a sixteenth.
const MOST_BYTES: u64 = 16 << 20;
/// The file is given back in so many parts.
const PARTS: u64 = 4;
/// A disk with less free space counts as full, bytes.
const FULL_BYTES: u64 = 512 << 10;

#[derive(Debug, Clone)]
pub struct Ballast {
    folder: PathBuf,
}

impl Ballast {
    pub fn in_folder(folder: &Path) -> Self {
        let folder = folder.to_owned();
        Self { folder }
    }

    /// Makes the file whole, if that leaves three times its size free.
    pub(crate) fn fill(&self) {
        self.resize(|space, whole, _| (space.free > 4 * whole).then_some(whole));
    }

    /// Gives a part back if the disk is full.
    pub fn release(&self) {
        self.resize(|space, whole, len| {
            (space.free < FULL_BYTES).then(|| len.saturating_sub(whole / PARTS))
        });
    }

    /// `wanted` gets the disk's space, and the whole and the present size of the file.
    fn resize(&self, wanted: impl Fn(Space, u64, u64) -> Option<u64>) {
        let Some(space) = Space::of(&self.folder) else {
            return;
        };
        let path = self.folder.join(NAME);
        let len = std::fs::metadata(&path).map_or(0, |found| found.len());
        let wanted = wanted(space, MOST_BYTES.min(space.total / 16), len);
        let Some(wanted) = wanted.filter(|wanted| *wanted != len) else {
            return;
        };
        let resized = private_file::open_lock(&path).and_then(|file| {
            if wanted < len {
                return file.set_len(wanted);
            }
            files::allocate(&file, wanted)
        });
        if let Err(error) = resized {
            tracing::debug!(%error, "the disk's reserve cannot be changed");
        }
    }
}
