//! Size and free space of the disks that a server writes to.

use crate::prometheus::Text;
use platform::files::{DiskSpace, disk_space};
use std::path::Path;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Space {
    /// Bytes that a user other than root may still write.
    pub free: u64,
    pub total: u64,
}

impl Space {
    /// That of the disk with this folder. `None` if the file system does not tell.
    pub fn of(folder: &Path) -> Option<Self> {
        let DiskSpace { free, total } = disk_space(folder).ok()?;
        (total > 0).then_some(Self { free, total })
    }
}

/// Writes the metrics of folders, each with the name of what it holds.
pub fn write_metrics(folders: &[(&str, &Path)], text: &mut Text) {
    let spaces = folders.iter();
    let spaces = spaces.filter_map(|(holds, folder)| Some((holds, Space::of(folder)?)));
    let spaces: Vec<_> = spaces.collect();
    let (free, size) = ("manyhands_disk_free_bytes", "manyhands_disk_size_bytes");
    text.family(free, "gauge", "Free space of the disks, by what they hold.");
    for (holds, space) in &spaces {
        text.sample(free, &format!("holds=\"{holds}\""), space.free);
    }
    text.family(size, "gauge", "Size of the disks, by what they hold.");
    for (holds, space) in &spaces {
        text.sample(size, &format!("holds=\"{holds}\""), space.total);
    }
}
