//! Bounded cache of files on disk. It removes the least recently used ones, but none in use.
//!
//! Names begin with the hash of the content and a hyphen. Other files in the folder are left alone.

use platform::clock::Clock;
use platform::files::FileExt as _;
use platform::private_file;
use shared::ids::Digest;
use std::collections::HashMap;
use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Default size, bytes: the files of several of the largest jobs.
const DEFAULT_BYTES: u64 = 4 << 30;
/// A smaller file takes this much of the disk too, bytes.
pub(super) const BLOCK_BYTES: u64 = 4096;

#[derive(Debug)]
pub(super) struct DiskCache {
    folder: PathBuf,
    pub(super) max_bytes: u64,
    clock: Clock,
    entries: Mutex<HashMap<String, Entry>>,
}

#[derive(Debug)]
struct Entry {
    file: Arc<CachedFile>,
    bytes: u64,
    used_at: SystemTime,
}

/// The place of a file in the cache. The file is in use while anybody else has a reference.
#[derive(Debug)]
pub(super) struct CachedFile {
    pub(super) path: PathBuf,
    /// Whether this process has written the file or checked its hash.
    is_verified: AtomicBool,
    /// Held while the file is checked or downloaded.
    pub(super) filling: tokio::sync::Mutex<()>,
}

impl DiskCache {
    /// Without `max_bytes`, the cache takes at most half of the room that the disk has for it.
    pub(super) fn open(folder: PathBuf, max_bytes: Option<u64>, clock: Clock) -> io::Result<Self> {
        private_file::make_folder(&folder)?;
        let describe = |listed: fs::DirEntry| {
            let name = listed.file_name().into_string().ok()?;
            name.split_once('-')?.0.parse::<Digest>().ok()?;
            let found = listed.metadata().ok()?;
            let entry = Entry {
                file: CachedFile::at(listed.path()),
                bytes: found.len().max(BLOCK_BYTES),
                used_at: found.modified().ok()?,
            };
            Some((name, entry))
        };
        let listed = fs::read_dir(&folder)?.flatten();
        let mut entries: HashMap<_, _> = listed.filter_map(describe).collect();
        let max_bytes = max_bytes.unwrap_or_else(|| {
            let free = platform::files::disk_space(&folder).map_or(u64::MAX, |disk| disk.free);
            let own = entries.values().map(|entry| entry.bytes).sum();
            DEFAULT_BYTES.min(free.saturating_add(own) / 2)
        });
        shrink(&mut entries, max_bytes);
        Ok(Self {
            folder,
            max_bytes,
            clock,
            entries: Mutex::new(entries),
        })
    }

    /// The names that end like this, the most recently used first.
    pub(super) fn names(&self, ending: &str) -> Vec<String> {
        let entries = self.entries();
        let mut found: Vec<_> = entries
            .iter()
            .filter(|(name, _)| name.ends_with(ending))
            .collect();
        found.sort_unstable_by_key(|(_, entry)| entry.used_at);
        found
            .into_iter()
            .rev()
            .map(|(name, _)| name.clone())
            .collect()
    }

    pub(super) fn get(&self, name: &str) -> Option<Arc<CachedFile>> {
        Some(Arc::clone(&self.entries().get(name)?.file))
    }

    /// Makes room for files of these names and lengths. `None` if files in use leave too little.
    pub(super) fn reserve(
        &self,
        wanted: impl Iterator<Item = (String, u64)>,
    ) -> Option<Vec<Arc<CachedFile>>> {
        let used_at = UNIX_EPOCH + Duration::from_millis(self.clock.now().0);
        let mut entries = self.entries();
        let (mut files, mut added) = (Vec::new(), Vec::new());
        for (name, len) in wanted {
            let file = if let Some(entry) = entries.get(&name) {
                Arc::clone(&entry.file)
            } else {
                added.push(name.clone());
                CachedFile::at(self.folder.join(&name))
            };
            files.push(Arc::clone(&file));
            let bytes = len.max(BLOCK_BYTES);
            entries.insert(
                name,
                Entry {
                    file,
                    bytes,
                    used_at,
                },
            );
        }
        if added.is_empty() || shrink(&mut entries, self.max_bytes) {
            return Some(files);
        }
        for name in added {
            entries.remove(&name);
        }
        None
    }

    fn entries(&self) -> MutexGuard<'_, HashMap<String, Entry>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Removes files until at most `max_bytes` remain. Returns false and removes none if those in use
/// have more.
fn shrink(entries: &mut HashMap<String, Entry>, max_bytes: u64) -> bool {
    let is_in_use = |(_, entry): &(&String, &Entry)| Arc::strong_count(&entry.file) > 1;
    let (in_use, mut unused): (Vec<_>, Vec<_>) = entries.iter().partition(is_in_use);
    let mut bytes: u64 = in_use.iter().map(|(_, entry)| entry.bytes).sum();
    if bytes > max_bytes {
        return false;
    }
    unused.sort_unstable_by_key(|(_, entry)| entry.used_at);
    let mut removed = Vec::new();
    for (name, entry) in unused.into_iter().rev() {
        bytes = bytes.saturating_add(entry.bytes);
        if bytes > max_bytes {
            // Its download may never have begun.
            let _ = fs::remove_file(&entry.file.path);
            removed.push(name.clone());
        }
    }
    for name in removed {
        entries.remove(&name);
    }
    true
}

impl CachedFile {
    fn at(path: PathBuf) -> Arc<Self> {
        Arc::new(Self {
            path,
            is_verified: AtomicBool::new(false),
            filling: tokio::sync::Mutex::default(),
        })
    }

    pub(super) fn is_verified(&self) -> bool {
        self.is_verified.load(Ordering::Acquire)
    }

    /// The content, if it is there and has this hash.
    pub(super) fn verify(&self, sha256: Digest) -> Option<Vec<u8>> {
        let bytes = fs::read(&self.path).ok();
        let bytes = bytes.filter(|bytes| Digest::of(bytes) == sha256)?;
        self.is_verified.store(true, Ordering::Release);
        Some(bytes)
    }

    /// Writes verified content. A crash may leave a part of it, which then fails its check.
    pub(super) fn write(&self, bytes: &[u8]) -> io::Result<()> {
        // The owner may have removed the cache to get room.
        self.path
            .parent()
            .map_or(Ok(()), private_file::make_folder)?;
        fs::write(&self.path, bytes)?;
        self.is_verified.store(true, Ordering::Release);
        Ok(())
    }

    pub(super) fn read_at(&self, offset: u32, into: &mut [u8]) -> io::Result<()> {
        File::open(&self.path).and_then(|file| file.read_exact_at(into, offset.into()))
    }

    /// Has the file checked again before its next use.
    pub(super) fn distrust(&self) {
        self.is_verified.store(false, Ordering::Release);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::UnixMs;

    fn put(cache: &DiskCache, number: u8) -> Option<Arc<CachedFile>> {
        cache.clock.advance(1);
        let name = format!("{}-test", Digest::of(&[number]));
        let file = cache.reserve([(name, 1)].into_iter())?.remove(0);
        file.write(&[number]).unwrap();
        Some(file)
    }

    #[test]
    fn the_least_recently_used_file_goes_unless_it_is_in_use() {
        let folder = tempfile::tempdir().unwrap();
        let notes = folder.path().join("my-notes");
        fs::write(&notes, "not of the cache").unwrap();
        let open = |files: u64| {
            let clock = Clock::manual(UnixMs(0));
            DiskCache::open(folder.path().into(), Some(files * BLOCK_BYTES), clock).unwrap()
        };
        let cache = open(3);
        let oldest = put(&cache, 1).unwrap();
        let paths = [2, 3, 2, 4].map(|number| put(&cache, number).unwrap().path.clone());
        assert_eq!(paths.map(|path| path.exists()), [true, false, true, true]);
        let in_use = [oldest, put(&cache, 2).unwrap(), put(&cache, 4).unwrap()];
        assert!(put(&cache, 5).is_none());
        assert!(in_use.iter().all(|file| file.path.exists()));

        open(1);
        assert_eq!(in_use.iter().filter(|file| file.path.exists()).count(), 1);
        assert!(notes.exists());
    }
}
