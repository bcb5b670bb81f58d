//! Data directory: created on first use, readable by its owner only, used by one process at a time.

use crate::entropy::random_bytes;
use crate::private_file;
use anyhow::{Context as _, Result, bail, ensure};
use shared::crypto::SecretKey;
use shared::crypto::key_file::{self, KeyRole};
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

/// An open data directory. Its lock ends with the process.
#[derive(Debug)]
pub struct DataDir {
    path: PathBuf,
    _lock: File,
}

impl DataDir {
    /// Creates the directory if needed and locks it. Fails if another process has the lock.
    pub fn open(path: &Path) -> Result<Self> {
        let made = private_file::make_folder(path);
        made.with_context(|| format!("cannot make the data directory {}", path.display()))?;
        let lock_path = path.join("lock");
        let lock = private_file::open_lock(&lock_path)
            .with_context(|| format!("cannot open {}", lock_path.display()))?;
        match lock.try_lock() {
            Ok(()) => Ok(Self {
                path: path.to_owned(),
                _lock: lock,
            }),
            Err(TryLockError::WouldBlock) => bail!(
                "another manyhands process uses the data directory {}; stop it or give --data another directory",
                path.display()
            ),
            Err(TryLockError::Error(error)) => {
                Err(error).with_context(|| format!("cannot lock {}", lock_path.display()))
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Replaces the secret text in the file `name`.
    pub fn replace(&self, name: &str, text: &str) -> Result<()> {
        let path = self.join(name);
        private_file::replace(&path, text.as_bytes())
            .with_context(|| format!("cannot write {}", path.display()))
    }

    /// Path of a file or folder in the directory.
    pub fn join(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }

    /// The key in the file `name`, created on first use. Fails if the file holds a key of another
    /// role.
    pub fn key(&self, name: &str, role: KeyRole) -> Result<SecretKey> {
        load_or_make_key(&self.join(name), role)
    }

    /// The text in the file `name`, if the file exists.
    pub fn text(&self, name: &str) -> Result<Option<String>> {
        let path = self.join(name);
        match std::fs::read_to_string(&path) {
            Ok(text) => Ok(Some(text.trim().to_owned())),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error).with_context(|| format!("cannot read {}", path.display())),
        }
    }

    /// The secret text in the file `name`, created with `make` on first use.
    pub fn secret(&self, name: &str, make: impl FnOnce() -> String) -> Result<String> {
        if let Some(text) = self.text(name)? {
            return Ok(text);
        }
        let (path, text) = (self.join(name), make());
        let written = private_file::create(&path, format!("{text}\n").as_bytes());
        let is_ours = written.with_context(|| format!("cannot write {}", path.display()))?;
        ensure!(is_ours, "{} appeared at the same moment", path.display());
        Ok(text)
    }
}

/// The key in a key file, created on first use.
pub fn load_or_make_key(path: &Path, role: KeyRole) -> Result<SecretKey> {
    if let Some(key) = load_key(path, role)? {
        warn_if_open_to_others(path);
        return Ok(key);
    }
    let key = SecretKey::from_seed(&random_bytes());
    create_key(path, role, &key)?;
    Ok(key)
}

/// The key in a key file. `None` if there is no such file.
pub fn load_key(path: &Path, role: KeyRole) -> Result<Option<SecretKey>> {
    let text = match std::fs::read_to_string(path) {
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error).with_context(|| format!("cannot read {}", path.display())),
    };
    let (found, key) = key_file::read(&text)
        .with_context(|| format!("cannot use the key file {}", path.display()))?;
    if found != role {
        bail!(
            "{} holds a {found:?} key, a {role:?} key is needed",
            path.display()
        );
    }
    Ok(Some(key))
}

/// Writes a new key file. Fails if the file exists.
pub fn create_key(path: &Path, role: KeyRole, key: &SecretKey) -> Result<()> {
    let written = private_file::create(path, key_file::write(role, key).as_bytes());
    let is_ours = written.with_context(|| format!("cannot write {}", path.display()))?;
    ensure!(is_ours, "{} appeared at the same moment", path.display());
    Ok(())
}

/// Logs a warning if every user of the machine can read a key file.
pub fn warn_if_open_to_others(path: &Path) {
    if private_file::is_open_to_others(path) {
        tracing::warn!(
            path = %path.display(),
            "every user of this machine can read this key, and do with it what this process may: chmod 600, or make a \
             new one"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn a_key_is_made_once_and_only_its_owner_may_read_it() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("data");
        let dir = DataDir::open(&path).unwrap();
        let key = dir.key("leader.key", KeyRole::Leader).unwrap();
        assert_eq!(
            dir.key("leader.key", KeyRole::Leader).unwrap().seed(),
            key.seed()
        );
        let mode = std::fs::metadata(path.join("leader.key"))
            .unwrap()
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, 0o600);
        assert!(dir.key("leader.key", KeyRole::Node).is_err());
    }

    #[test]
    fn a_second_process_is_told_that_the_directory_is_in_use() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("data");
        let held = DataDir::open(&path).unwrap();
        let error = DataDir::open(&path).unwrap_err();
        assert!(
            error.to_string().contains("another manyhands process"),
            "{error}"
        );
        drop(held);
        DataDir::open(&path).unwrap();
    }
}
