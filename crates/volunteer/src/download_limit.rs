//! Daily limit of downloads. Days are those of UTC, and a file keeps the count across restarts.

use platform::clock::Clock;
use shared::ids::DAY_MS;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The count is written each time that it passes a multiple of this, bytes.
const SAVE_EVERY_BYTES: u64 = 1 << 20;

#[derive(Debug)]
pub(super) struct DownloadLimit {
    /// `None` without a limit.
    daily_bytes: Option<u64>,
    clock: Clock,
    file: PathBuf,
    count: Mutex<Count>,
}

#[derive(Debug)]
struct Count {
    /// Days since 1970.
    day: u64,
    bytes: u64,
}

impl DownloadLimit {
    pub(super) fn new(daily_bytes: Option<u64>, clock: Clock, data: &Path) -> Self {
        let file = data.join("downloaded-today.json");
        let saved = std::fs::read(&file).unwrap_or_default();
        let (day, bytes) = serde_json::from_slice(&saved).unwrap_or_default();
        Self {
            daily_bytes,
            clock,
            file,
            count: Mutex::new(Count { day, bytes }),
        }
    }

    /// Bytes that may still be downloaded today.
    pub(super) fn left(&self) -> u64 {
        let left = |daily: u64| daily.saturating_sub(self.today().bytes);
        self.daily_bytes.map_or(u64::MAX, left)
    }

    /// Counts bytes that have arrived. Returns whether they are within the limit.
    pub(super) fn count(&self, bytes: u64) -> bool {
        let Some(daily) = self.daily_bytes else {
            return true;
        };
        let mut count = self.today();
        let before = count.bytes;
        count.bytes = before.saturating_add(bytes);
        if count.bytes / SAVE_EVERY_BYTES != before / SAVE_EVERY_BYTES {
            let saved = serde_json::json!([count.day, count.bytes]).to_string();
            if let Err(error) = std::fs::write(&self.file, saved) {
                tracing::warn!(%error, "cannot keep the count of downloads");
            }
        }
        count.bytes <= daily
    }

    fn today(&self) -> MutexGuard<'_, Count> {
        let mut count = self.count.lock().unwrap_or_else(PoisonError::into_inner);
        let day = self.clock.now().0 / DAY_MS;
        if count.day != day {
            *count = Count { day, bytes: 0 };
        }
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::UnixMs;

    #[test]
    fn the_count_survives_a_restart_and_ends_with_the_day() {
        let data = tempfile::tempdir().unwrap();
        let clock = Clock::manual(UnixMs(7 * DAY_MS - 1));
        let start = || DownloadLimit::new(Some(3 << 20), clock.clone(), data.path());
        assert!(start().count(2 << 20));
        let limit = start();
        assert!(limit.count(1 << 20) && !limit.count(1));
        assert_eq!(limit.left(), 0);
        clock.advance(1);
        assert_eq!(limit.left(), 3 << 20);
    }
}
