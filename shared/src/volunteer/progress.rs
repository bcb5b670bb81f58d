//! Progress of a volunteer's downloads and compilations, for its owner.

use crate::ids::UnixMs;
use serde::{Deserialize, Serialize};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

/// Shorter activities are not shown, so that the display does not flicker with every task, ms.
const SHOWN_AFTER_MS: u64 = 500;

/// The greatest value is the one that is shown: the largest download, or else the oldest
/// compilation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Progress {
    /// Compilers do not report how far they are, so this has the time so far.
    Compiling { seconds: u64 },
    /// Uncompressed sizes. An answer need not name its total.
    Downloading {
        total_bytes: Option<u64>,
        bytes: u64,
    },
}

/// A download or compilation. It ends when this is dropped.
#[derive(Debug)]
pub struct Activity(Arc<AtomicU64>);

impl Activity {
    pub fn set_bytes(&self, bytes: u64) {
        self.0.store(bytes, Ordering::Relaxed);
    }

    pub fn add_bytes(&self, bytes: u64) {
        self.0.fetch_add(bytes, Ordering::Relaxed);
    }
}

/// The current activities. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct ProgressTracker(Arc<Mutex<Vec<Tracked>>>);

#[derive(Debug)]
struct Tracked {
    progress: Progress,
    bytes: Weak<AtomicU64>,
    first_read_at: Option<UnixMs>,
}

impl ProgressTracker {
    pub fn begin_download(&self, total_bytes: Option<u64>) -> Activity {
        self.begin(Progress::Downloading {
            total_bytes,
            bytes: 0,
        })
    }

    pub fn begin_compilation(&self) -> Activity {
        self.begin(Progress::Compiling { seconds: 0 })
    }

    /// What to show now. Call this at least once a second.
    pub fn read(&self, now: UnixMs) -> Option<Progress> {
        let mut all = self.all();
        all.retain(|one| one.bytes.strong_count() > 0);
        let shown = all.iter_mut().filter_map(|one| {
            let age_ms = now.since(*one.first_read_at.get_or_insert(now));
            match &mut one.progress {
                Progress::Compiling { seconds } => *seconds = age_ms.div_ceil(1000),
                Progress::Downloading { bytes, .. } => {
                    *bytes = one.bytes.upgrade()?.load(Ordering::Relaxed);
                }
            }
            (age_ms >= SHOWN_AFTER_MS).then_some(one.progress)
        });
        shown.max()
    }

    fn begin(&self, progress: Progress) -> Activity {
        let activity = Activity(Arc::default());
        self.all().push(Tracked {
            progress,
            bytes: Arc::downgrade(&activity.0),
            first_read_at: None,
        });
        activity
    }

    fn all(&self) -> MutexGuard<'_, Vec<Tracked>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_largest_lasting_download_is_shown_and_then_the_compilation() {
        let tracker = ProgressTracker::default();
        let compilation = tracker.begin_compilation();
        let downloads = [90, 10].map(|total| tracker.begin_download(Some(total)));
        downloads[0].set_bytes(3);
        downloads[1].set_bytes(9);
        assert_eq!(tracker.read(UnixMs(5_000)), None);
        let largest = Progress::Downloading {
            total_bytes: Some(90),
            bytes: 3,
        };
        assert_eq!(tracker.read(UnixMs(6_000)), Some(largest));
        drop(downloads);
        assert_eq!(
            tracker.read(UnixMs(7_000)),
            Some(Progress::Compiling { seconds: 2 })
        );
        drop(compilation);
        assert_eq!(tracker.read(UnixMs(8_000)), None);
    }
}
