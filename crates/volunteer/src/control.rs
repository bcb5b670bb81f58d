//! Control of a running volunteer, through files in the folder `control` of its data directory.
//!
//! Only the folder's owner can enter it, and there is no socket. The volunteer holds `lock` while
//! it runs and keeps `status.json` up to date. It pauses while `paused` exists, even after a
//! restart.

use crate::yielding::PauseReason;
use platform::private_file;
use serde::{Deserialize, Serialize};
use shared::ids::NodeKey;
use shared::volunteer::progress::Progress;
use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

/// Not the lock of the data directory: a volunteer would fail to start while that one is probed.
const LOCK: &str = "lock";
const STATUS: &str = "status.json";
const PAUSED: &str = "paused";

/// What a running volunteer is doing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    pub node_key: NodeKey,
    /// Address of the coordinator.
    pub url: String,
    pub connected: bool,
    /// Why it takes no tasks. Empty if it takes them.
    pub paused: Vec<PauseReason>,
    pub slots: u16,
    /// Tasks that occupy a slot.
    pub running: usize,
    /// Tasks whose program or input is being fetched or loaded.
    pub preparing: usize,
    /// The download or compilation that is under way.
    #[serde(default)]
    pub progress: Option<Progress>,
    /// Votes that were accepted since the start.
    pub verified: u64,
    /// Fuel of these votes.
    pub credit: u64,
}

/// The control files of a data directory.
#[derive(Debug)]
pub struct Control {
    folder: PathBuf,
}

impl Control {
    pub fn of(data: &Path) -> Self {
        Self {
            folder: data.join("control"),
        }
    }

    pub fn is_running(&self) -> io::Result<bool> {
        let Some(lock) = if_found(File::open(self.folder.join(LOCK)))? else {
            return Ok(false);
        };
        match lock.try_lock_shared() {
            Ok(()) => Ok(false),
            Err(TryLockError::WouldBlock) => Ok(true),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    /// The latest status, at most a second old while the volunteer runs. `None` before the first.
    pub fn status(&self) -> io::Result<Option<Status>> {
        let Some(bytes) = if_found(fs::read(self.folder.join(STATUS)))? else {
            return Ok(None);
        };
        Ok(Some(serde_json::from_slice(&bytes)?))
    }

    /// Asks the volunteer to pause or to resume.
    pub fn set_paused(&self, is_paused: bool) -> io::Result<()> {
        let path = self.folder.join(PAUSED);
        if !is_paused {
            return if_found(fs::remove_file(path)).map(drop);
        }
        match private_file::open_new(&path) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
            _ => Ok(()),
        }
    }

    /// The file is not opened, because it belongs to root after `sudo manyhands volunteer pause`.
    pub(crate) fn is_paused(&self) -> bool {
        self.folder.join(PAUSED).exists()
    }

    /// Marks the volunteer as running until the returned file is dropped. The caller has locked the
    /// data directory, so this waits only for a call of [`is_running`](Self::is_running).
    pub(crate) fn mark_running(&self) -> io::Result<File> {
        let lock = private_file::open_lock(&self.folder.join(LOCK))?;
        if_found(fs::remove_file(self.folder.join(STATUS)))?;
        lock.lock()?;
        Ok(lock)
    }

    /// Replaces the status. It is not synced to the disk, because it is void after a crash.
    pub(crate) fn publish(&self, status: &Status) -> io::Result<()> {
        let path = self.folder.join(STATUS);
        let mut file = private_file::temporary_beside(&path)?;
        file.write_all(&serde_json::to_vec(status)?)?;
        Ok(file.into_temp_path().persist(path)?)
    }
}

fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_outlasts_a_restart_and_may_be_requested_twice() {
        let data = tempfile::tempdir().unwrap();
        let control = Control::of(data.path());
        assert!(!control.is_running().unwrap());
        let lock = control.mark_running().unwrap();
        assert!(control.is_running().unwrap());
        control.set_paused(true).unwrap();
        control.set_paused(true).unwrap();
        fs::write(control.folder.join(STATUS), "of the last run").unwrap();
        drop(lock);
        let _lock = control.mark_running().unwrap();
        assert_eq!(control.status().unwrap(), None);
        assert!(control.is_paused());
        control.set_paused(false).unwrap();
        control.set_paused(false).unwrap();
        assert!(!control.is_paused());
    }

    #[cfg(unix)]
    #[test]
    fn other_users_cannot_enter_the_folder_even_in_an_open_data_directory() {
        use std::os::unix::fs::PermissionsExt as _;
        let data = tempfile::tempdir().unwrap();
        fs::set_permissions(data.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let control = Control::of(data.path());
        let _lock = control.mark_running().unwrap();
        let mode = fs::metadata(&control.folder).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o700);
    }
}
