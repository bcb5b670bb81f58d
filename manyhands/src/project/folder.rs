//! The folder of `project follow`: a subfolder for each batch, and a record of what was fetched.
//!
//! A batch is written elsewhere and then renamed, so its subfolder is always complete. Its record
//! comes last. After a kill, the batch is therefore fetched again at worst. Nothing is deleted:
//! outdated subfolders are moved, because the user may have added files to them.

use crate::failure::usage;
use anyhow::{Context as _, Result};
use platform::private_file;
use serde::{Deserialize, Serialize};
use shared::ids::{ChainId, JobId, UnixMs};
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The subfolder with the records.
const STATE: &str = ".manyhands";
/// The subfolder for batches that were replaced, have turned out to be wrong, or were left unfinished.
const OUTDATED: &str = "outdated";

#[derive(Debug)]
pub(super) struct ResultsFolder {
    root: PathBuf,
    state: PathBuf,
    /// Held until the command ends.
    _lock: File,
}

/// What is known about a batch in the folder.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Record {
    /// Name of its subfolder.
    pub(super) name: String,
    /// Its jobs when it was fetched.
    pub(super) jobs: Vec<JobVersion>,
    pub(super) was_in_doubt: bool,
    /// Number of tasks without an output.
    pub(super) missing: u64,
    /// Whether it was printed, and the user's command has succeeded for it.
    pub(super) is_delivered: bool,
}

/// Changes whenever the outputs of a job change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct JobVersion {
    pub(super) job_id: JobId,
    pub(super) ended_at_ms: Option<UnixMs>,
    pub(super) outputs: u32,
    pub(super) replaced: u32,
}

impl ResultsFolder {
    /// Creates the folder if it is missing. Fails if it follows another project, or is in use.
    pub(super) fn open(root: &Path, project: &str, chain: ChainId) -> Result<Self> {
        let (state, shown) = (root.join(STATE), root.display());
        let cannot_use = || format!("cannot use the folder {shown}");
        fs::create_dir_all(&state).with_context(cannot_use)?;
        let lock = private_file::open_lock(&state.join("lock")).with_context(cannot_use)?;
        if lock.try_lock().is_err() {
            return Err(usage(format!("another command is writing to {shown}")));
        }
        let (marker, own) = (state.join("project"), format!("{project} {chain}\n"));
        private_file::create(&marker, own.as_bytes()).with_context(cannot_use)?;
        if fs::read_to_string(&marker).with_context(cannot_use)? != own {
            return Err(usage(format!(
                "{shown} has the results of another project or server; choose another --into"
            )));
        }
        Ok(Self {
            root: root.to_owned(),
            state,
            _lock: lock,
        })
    }

    pub(super) fn path(&self, record: &Record) -> PathBuf {
        self.root.join(&record.name)
    }

    /// `None` if the batch was not fetched, or if its record is damaged.
    pub(super) fn record(&self, batch: JobId) -> Result<Option<Record>> {
        let path = self.record_path(batch);
        match fs::read(&path) {
            Ok(json) => Ok(serde_json::from_slice(&json).ok()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error).with_context(|| format!("cannot read {}", path.display())),
        }
    }

    pub(super) fn set_record(&self, batch: JobId, record: &Record) -> Result<()> {
        let path = self.record_path(batch);
        private_file::replace(&path, &serde_json::to_vec(record)?)
            .with_context(|| format!("cannot write {}", path.display()))
    }

    /// An empty folder in which to write the next batch.
    pub(super) fn begin(&self) -> Result<PathBuf> {
        let draft = self.state.join("new");
        // It has files only if a command was killed while it wrote them.
        if draft.exists() && fs::remove_dir(&draft).is_err() {
            self.set_aside(&draft, "unfinished")?;
        }
        fs::create_dir(&draft).with_context(|| format!("cannot write {}", draft.display()))?;
        Ok(draft)
    }

    /// Makes a finished `draft` the batch's subfolder.
    pub(super) fn commit(&self, batch: JobId, draft: &Path, record: &Record) -> Result<()> {
        self.withdraw(batch, &record.name)?;
        let path = self.path(record);
        fs::rename(draft, &path).with_context(|| format!("cannot write {}", path.display()))?;
        self.set_record(batch, record)
    }

    /// Forgets a batch, and moves its subfolder out of the way. Returns where that is now.
    pub(super) fn withdraw(&self, batch: JobId, name: &str) -> Result<Option<PathBuf>> {
        // The record goes first. With a record but no subfolder, the batch would stay away.
        let record = self.record_path(batch);
        match fs::remove_file(&record) {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            removed => removed.with_context(|| format!("cannot delete {}", record.display()))?,
        }
        let path = self.root.join(name);
        path.exists()
            .then(|| self.set_aside(&path, name))
            .transpose()
    }

    /// Moves a folder to the outdated ones, under `name` and the next free number.
    fn set_aside(&self, path: &Path, name: &str) -> Result<PathBuf> {
        let outdated = self.root.join(OUTDATED);
        let cannot_move = || format!("cannot move {}", path.display());
        fs::create_dir_all(&outdated).with_context(cannot_move)?;
        let mut places = (1..u32::MAX).map(|number| outdated.join(format!("{name}.{number}")));
        let free = places.find(|place| !place.exists());
        let free = free.with_context(cannot_move)?;
        fs::rename(path, &free).with_context(cannot_move)?;
        Ok(free)
    }

    fn record_path(&self, batch: JobId) -> PathBuf {
        self.state.join(format!("{batch}.json"))
    }
}
