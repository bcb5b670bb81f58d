//! The folder `findings` of a data directory: what this machine has proved wrong, in one private
//! file for each computation. Several commands may use it at the same time.

use crate::error::ClientError;
use crate::reader::{Disproof, DisproofChanges};
use platform::private_file;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const FOLDER: &str = "findings";
/// Lock file for changes. Always empty, never deleted. Files are replaced in one step, so reading
/// needs no lock.
const LOCK: &str = "lock";

#[derive(Debug, Clone)]
pub struct DisproofFiles {
    folder: PathBuf,
}

impl DisproofFiles {
    /// `data` is the data directory, which need not exist.
    pub fn new(data: &Path) -> Self {
        Self {
            folder: data.join(FOLDER),
        }
    }

    /// Fails if the file cannot be read, because wrong results could otherwise pass.
    pub(crate) fn load(&self, computation: Digest) -> Result<Vec<Disproof>, ClientError> {
        let path = self.path(computation);
        let text = match fs::read(&path) {
            Ok(text) => text,
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(Vec::new());
            }
            Err(error) => return Err(ClientError::file(path, error)),
        };

        serde_json::from_slice(&text).map_err(|error| {
            let reason = format!(
                "this list of wrong results is damaged ({error}). Delete it, and read the job with --recompute all"
            );
            ClientError::file(path, reason)
        })
    }

    pub(crate) fn save(
        &self,
        computation: Digest,
        changes: &DisproofChanges,
    ) -> Result<(), ClientError> {
        let locked = private_file::open_lock(&self.folder.join(LOCK));
        let locked = locked.and_then(|lock| lock.lock().map(|()| lock));
        let _lock = locked.map_err(|error| ClientError::file(&self.folder, error))?;

        let stored = self.load(computation)?.into_iter();
        let mut all: BTreeMap<_, _> = stored.map(|one| (one.id(), one)).collect();
        for removed in &changes.removed {
            all.remove(&removed.id());
        }
        all.extend(changes.added.iter().map(|one| (one.id(), *one)));

        let path = self.path(computation);
        let all: Vec<Disproof> = all.into_values().collect();
        let text = serde_json::to_vec(&all).expect("plain fields serialise");
        private_file::replace(&path, &text).map_err(|error| ClientError::file(path, error))
    }

    fn path(&self, computation: Digest) -> PathBuf {
        self.folder.join(format!("{computation}.json"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::JobId;
    use shared::job::Limits;
    use shared::ledger::fixture::outcome;

    const COMPUTATION: Digest = Digest([1; 32]);

    fn adding(task: u32) -> DisproofChanges {
        let disproof = Disproof {
            job: JobId([2; 32]),
            task,
            input_sha256: Digest([3; 32]),
            limits: Limits::default(),
            computed: outcome(0),
            signed: outcome(1),
        };
        DisproofChanges {
            added: vec![disproof],
            removed: Vec::new(),
        }
    }

    fn tasks(files: &DisproofFiles) -> Vec<u32> {
        let stored = files.load(COMPUTATION).unwrap();
        stored.iter().map(|disproof| disproof.task).collect()
    }

    #[test]
    fn readers_that_save_at_the_same_time_keep_each_others_findings() {
        let data = tempfile::tempdir().unwrap();
        let files = &DisproofFiles::new(data.path());
        std::thread::scope(|scope| {
            for task in 0..16 {
                scope.spawn(move || files.save(COMPUTATION, &adding(task)).unwrap());
            }
        });
        assert_eq!(tasks(files), (0..16).collect::<Vec<_>>());

        let removing = DisproofChanges {
            added: Vec::new(),
            removed: adding(0).added,
        };
        files.save(COMPUTATION, &removing).unwrap();
        assert_eq!(tasks(files), (1..16).collect::<Vec<_>>());
        assert!(!private_file::is_open_to_others(&files.path(COMPUTATION)));
    }

    #[test]
    fn a_damaged_file_is_neither_ignored_nor_replaced() {
        let data = tempfile::tempdir().unwrap();
        let files = DisproofFiles::new(data.path());
        private_file::replace(&files.path(COMPUTATION), b"[{").unwrap();

        let error = files.load(COMPUTATION).unwrap_err().to_string();
        assert!(error.contains("damaged"), "{error}");
        assert!(files.save(COMPUTATION, &adding(0)).is_err());
    }
}
