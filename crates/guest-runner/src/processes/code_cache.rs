//! Machine code and downloaded modules on disk, shared by all processes of this user.
//!
//! Machine code is named `MODULE-FINGERPRINT.CHECKSUM`, and a module `MODULE-module.wasm`. A file
//! gets its name when it is complete, and never changes. Removing it does not disturb the processes
//! that have it open.

use platform::{files, private_file};
use shared::ids::Digest;
use std::fs::{self, File, TryLockError};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

/// Size of the cache, bytes: twice the longest machine code.
const MAX_BYTES: u64 = 2 << 30;
/// Size of the cache of modules, bytes: four of the longest.
const MAX_MODULES_BYTES: u64 = 1 << 30;
/// Smaller files count as this, bytes. That bounds the number of files.
const MIN_FILE_BYTES: u64 = 1 << 20;

/// The place of one module's machine code in a cache.
#[derive(Debug)]
pub(super) struct CacheEntry {
    pub(super) folder: PathBuf,
    key: String,
}

/// Tells other processes that this one compiles the module. It ends with the process.
#[derive(Debug)]
pub(super) struct CompileLock {
    path: PathBuf,
    _file: File,
}

/// Modules by their hashes.
#[derive(Debug)]
pub struct ModuleCache {
    folder: PathBuf,
}

impl ModuleCache {
    pub fn new(cache: &Path) -> Self {
        Self {
            folder: cache.join("modules"),
        }
    }

    /// Reads a module. Removes it if it is damaged.
    pub fn read(&self, sha256: Digest) -> Option<Vec<u8>> {
        let (_, module) = read_checked(&self.path(sha256), sha256).ok()?;
        Some(module)
    }

    /// Writes a module that has this hash.
    pub fn store(&self, sha256: Digest, module: &[u8]) -> io::Result<()> {
        private_file::make_folder(&self.folder)?;
        shrink(
            &self.folder,
            MAX_MODULES_BYTES.saturating_sub(module.len() as u64),
        )?;
        private_file::replace(&self.path(sha256), module)
    }

    fn path(&self, sha256: Digest) -> PathBuf {
        self.folder.join(format!("{sha256}-module.wasm"))
    }
}

impl CacheEntry {
    pub(super) fn new(cache: &Path, module: Digest, fingerprint: u64) -> Self {
        Self {
            folder: cache.join("machine-code"),
            key: format!("{module}-{fingerprint:016x}"),
        }
    }

    /// Opens the machine code for reading. Removes it if it is damaged.
    pub(super) fn open(&self) -> Option<File> {
        check_private(private_file::is_own_folder(&self.folder).ok()?).ok()?;
        let mut listed = fs::read_dir(&self.folder).ok()?.flatten();
        listed.find_map(|entry| {
            let name = entry.file_name().into_string().ok()?;
            let checksum = name.strip_prefix(&self.key)?.strip_prefix('.')?;
            let (file, _) = read_checked(&entry.path(), checksum.parse().ok()?).ok()?;
            Some(file)
        })
    }

    /// `None` while another process has the lock.
    pub(super) fn try_lock(&self) -> io::Result<Option<CompileLock>> {
        let path = self.folder.join(format!("{}.lock", self.key));
        let file = private_file::open_lock(&path)?;
        match file.try_lock() {
            Ok(()) => Ok(Some(CompileLock { path, _file: file })),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    /// Writes the machine code, and opens it for reading.
    pub(super) fn store(&self, code: &[u8]) -> io::Result<File> {
        private_file::make_folder(&self.folder)?;
        check_private(private_file::is_own_folder(&self.folder)?)?;
        shrink(&self.folder, MAX_BYTES.saturating_sub(code.len() as u64))?;
        let name = format!("{}.{}", self.key, Digest::of(code));
        let path = self.folder.join(name);
        private_file::replace(&path, code)?;
        File::open(path)
    }
}

impl Drop for CompileLock {
    fn drop(&mut self) {
        // Two processes may now lock different files. Both look for the code before they compile.
        let _ = fs::remove_file(&self.path);
    }
}

/// Machine code runs unchecked, so no other user must be able to supply it.
fn check_private(is_own: bool) -> io::Result<()> {
    if is_own {
        Ok(())
    } else {
        Err(io::Error::other("other users can write there"))
    }
}

fn read_checked(path: &Path, checksum: Digest) -> io::Result<(File, Vec<u8>)> {
    let mut file = File::open(path)?;
    check_private(private_file::is_own_file(&file)?)?;
    let mut code = Vec::new();
    file.read_to_end(&mut code)?;
    if Digest::of(&code) != checksum {
        fs::remove_file(path)?;
        return Err(io::ErrorKind::InvalidData.into());
    }
    // A read-only cache is still of use.
    let _ = files::mark_as_used(&file, path);
    Ok((file, code))
}

/// Removes the least recently used files until at most `max_bytes` remain. That includes what
/// killed processes have left, but no file whose name does not begin with a hash.
fn shrink(folder: &Path, max_bytes: u64) -> io::Result<()> {
    let describe = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().ok()?;
        name.split_once('-')?.0.parse::<Digest>().ok()?;
        let found = entry.metadata().ok()?;
        Some((found.modified().ok()?, found.len(), entry.path()))
    };
    let listed = fs::read_dir(folder)?.flatten();
    let mut files: Vec<_> = listed.filter_map(describe).collect();
    files.sort_unstable();
    let mut bytes = 0_u64;
    for (_, len, path) in files.into_iter().rev() {
        bytes = bytes.saturating_add(len.max(MIN_FILE_BYTES));
        if bytes > max_bytes {
            // Another process may have been quicker.
            let _ = fs::remove_file(path);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write as _;
    use std::os::unix::fs::PermissionsExt as _;
    use std::time::{Duration, UNIX_EPOCH};
    use tempfile::{TempDir, tempdir};

    fn entry(cache: &TempDir, module: u8) -> CacheEntry {
        CacheEntry::new(cache.path(), Digest([module; 32]), 7)
    }

    fn path(entry: &CacheEntry) -> PathBuf {
        let name = format!("{}.{}", entry.key, Digest::of(b"code"));
        entry.folder.join(name)
    }

    #[test]
    fn code_is_read_only_and_found_only_for_its_module_and_compiler() {
        let cache = tempdir().unwrap();
        let stored = entry(&cache, 1).store(b"code").unwrap();
        for mut file in [stored, entry(&cache, 1).open().unwrap()] {
            file.write_all(b"other").unwrap_err();
        }
        assert!(entry(&cache, 2).open().is_none());
        let other_compiler = CacheEntry::new(cache.path(), Digest([1; 32]), 8);
        assert!(other_compiler.open().is_none());
    }

    #[test]
    fn damaged_code_is_removed() {
        let cache = tempdir().unwrap();
        let entry = entry(&cache, 1);
        for damaged in ["", "cod", "coda"] {
            entry.store(b"code").unwrap();
            fs::write(path(&entry), damaged).unwrap();
            assert!(entry.open().is_none() && !path(&entry).exists());
        }
    }

    #[test]
    fn a_folder_that_others_can_write_is_not_used() {
        let cache = tempdir().unwrap();
        let entry = entry(&cache, 1);
        entry.store(b"code").unwrap();
        fs::set_permissions(&entry.folder, fs::Permissions::from_mode(0o770)).unwrap();
        assert!(entry.open().is_none());
        entry.store(b"code").unwrap_err();
    }

    #[test]
    fn a_full_cache_loses_its_least_recently_used_code_and_no_other_file() {
        let cache = tempdir().unwrap();
        let [used, unused, new] = [1, 2, 3].map(|module| entry(&cache, module));
        let (used_file, notes) = (used.store(b"code").unwrap(), used.folder.join("my-notes"));
        unused.store(b"code").unwrap();
        let large = File::create(path(&unused)).unwrap();
        large.set_len(MAX_BYTES).unwrap();
        for (file, second) in [
            (File::create(&notes).unwrap(), 1),
            (used_file, 2),
            (large, 3),
        ] {
            let time = UNIX_EPOCH + Duration::from_secs(second);
            file.set_modified(time).unwrap();
        }
        used.open().unwrap();
        new.store(b"code").unwrap();
        assert!(path(&used).exists() && !path(&unused).exists() && notes.exists());
    }

    #[test]
    fn a_module_is_read_until_it_is_damaged_or_pushed_out() {
        let folder = tempdir().unwrap();
        let cache = ModuleCache::new(folder.path());
        let [old, new] = [b"old", b"new"].map(|module| Digest::of(module));
        cache.store(old, b"old").unwrap();
        assert_eq!(cache.read(old).unwrap(), b"old");
        let large = File::create(cache.path(old)).unwrap();
        large.set_len(MAX_MODULES_BYTES).unwrap();
        cache.store(new, b"new").unwrap();
        assert!(!cache.path(old).exists());
        fs::write(cache.path(new), "now").unwrap();
        assert!(cache.read(new).is_none() && !cache.path(new).exists());
    }
}
