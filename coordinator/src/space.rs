//! Free disk space. Uploads are refused if they and all their copies would eat into a reserve, so
//! that there is room left for the results of present jobs.

mod accounts;
mod ballast;
mod meter;

pub(crate) use accounts::Accounts;
pub use ballast::Ballast;
pub(crate) use meter::Reservation;

use crate::store::{BlobBytes, Store};
use meter::Meter;
use server::disk::Space;
use server::problem::ApiError;
use shared::api::health::DiskHealth;
use shared::api::problem::ProblemCode;
use shared::text::size_words::bytes as in_words;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Free space to keep on a large disk, bytes. On a smaller disk it is a twentieth.
const MOST_KEPT_FREE: u64 = 20 << 30;
/// No task begins below this much free space, or below half the reserve if that is less.
const MOST_FOR_RESULTS: u64 = 256 << 20;

/// A folder of this machine that uploads end up in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Folder {
    /// What it holds, for the metrics.
    pub holds: &'static str,
    pub path: PathBuf,
    /// How often it gets each large and each small blob at once.
    pub uploads: Copies,
    /// How often it gets them later, when storage nodes do.
    pub copies: Copies,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Copies {
    pub large: u64,
    pub small: u64,
}

impl Copies {
    const fn of(self, bytes: BlobBytes) -> u64 {
        let large = bytes.large.saturating_mul(self.large);
        large.saturating_add(bytes.small.saturating_mul(self.small))
    }
}

#[derive(Debug)]
pub(crate) struct Room {
    /// The folders of each disk.
    disks: Vec<Vec<Folder>>,
    /// Uploads that the storage nodes do not have yet.
    uncopied: Arc<Meter>,
}

impl Room {
    pub(crate) fn new(folders: &[Folder]) -> Self {
        let mut disks = std::collections::BTreeMap::<_, Vec<_>>::new();
        for folder in folders {
            let device = platform::files::identity(&folder.path).map(|(device, _)| device);
            disks.entry(device.ok()).or_default().push(folder.clone());
        }
        Self {
            disks: disks.into_values().collect(),
            uncopied: Arc::default(),
        }
    }

    /// Whether a disk is so full that the results of more tasks might not fit.
    pub(crate) fn is_nearly_full(&self) -> bool {
        let is_low = |space: Space| space.free < MOST_FOR_RESULTS.min(reserve(space) / 2);
        self.spaces().any(|(_, _, space)| is_low(space))
    }

    pub(crate) fn health(&self) -> Vec<DiskHealth> {
        let health = |(_, path, space): (_, &Path, Space)| DiskHealth {
            folder: path.display().to_string(),
            free_bytes: space.free,
            size_bytes: space.total,
            reserve_bytes: reserve(space),
        };
        self.spaces().map(health).collect()
    }

    /// If a file system does not tell its space, writing fails once it is full.
    fn spaces(&self) -> impl Iterator<Item = (&[Folder], &Path, Space)> {
        self.disks.iter().filter_map(|folders| {
            let path = folders.first()?.path.as_path();
            Some((folders.as_slice(), path, Space::of(path)?))
        })
    }

    /// Keeps room for an upload until the result is dropped. Fails with `Busy` if there is none.
    pub(crate) async fn reserve(
        &self,
        store: &Store,
        bytes: BlobBytes,
    ) -> Result<Reservation, ApiError> {
        let measure = || async {
            let has_copies = |folder: &Folder| folder.copies != Copies::default();
            if self.disks.iter().flatten().any(has_copies) {
                return store.uncopied_bytes().await;
            }
            Ok(BlobBytes::default())
        };
        let check = |uncopied, pending| self.check(uncopied, pending);
        self.uncopied.reserve(bytes, measure, check).await
    }

    fn check(&self, uncopied: BlobBytes, pending: BlobBytes) -> Result<(), ApiError> {
        for (folders, _, space) in self.spaces() {
            let room = room(folders, space, uncopied);
            let needed = needed(folders, pending);
            if needed > room {
                let detail = format!(
                    "the coordinator's disk is nearly full: it has space for {}, and these inputs need {} with their copies; its operator must free disk space",
                    in_words(room),
                    in_words(needed)
                );
                return Err(ApiError::later(ProblemCode::Busy, 60, detail));
            }
        }
        Ok(())
    }
}

/// Free space that uploads must leave on a disk, bytes.
pub(crate) fn reserve(space: Space) -> u64 {
    MOST_KEPT_FREE.min(space.total / 20)
}

/// What is free beyond the reserve, once the storage nodes have all uploads.
fn room(folders: &[Folder], space: Space, uncopied: BlobBytes) -> u64 {
    let owed = folders.iter().map(|folder| folder.copies.of(uncopied));
    owed.fold(
        space.free.saturating_sub(reserve(space)),
        u64::saturating_sub,
    )
}

fn needed(folders: &[Folder], bytes: BlobBytes) -> u64 {
    let each = folders.iter();
    let each = each.flat_map(|folder| [folder.uploads.of(bytes), folder.copies.of(bytes)]);
    each.fold(0, u64::saturating_add)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_twentieth_of_a_small_disk_stays_free_and_20_gib_of_a_large_one() {
        let of = |total: u64| {
            reserve(Space {
                free: 0,
                total: total << 30,
            }) >> 30
        };
        assert_eq!([100, 4_000].map(of), [5, 20]);
    }

    #[test]
    fn copies_count_before_they_are_made() {
        let folders = [Folder {
            holds: "all",
            path: PathBuf::new(),
            uploads: Copies { large: 1, small: 1 },
            copies: Copies { large: 1, small: 3 },
        }];
        let bytes = BlobBytes {
            large: 100,
            small: 10,
        };
        assert_eq!(needed(&folders, bytes), 240);
        let space = Space {
            free: 1000,
            total: 2000,
        };
        assert_eq!(room(&folders, space, bytes), 1000 - 100 - 130);
    }
}
