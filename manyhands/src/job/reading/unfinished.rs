//! The samples that have run out of time, so that `--recompute N` can continue them.
//!
//! Without its record, a sample only begins again. So a file that cannot be read or written is no
//! error, and commands that write at the same time need no lock.

use platform::private_file;
use shared::ids::JobId;
use std::path::{Path, PathBuf};
use submitter::reader::UnfinishedSample;

const FILE: &str = "findings/samples.json";
/// Only the newest are kept.
const MAX_JOBS: usize = 64;

#[derive(Debug)]
pub(super) struct UnfinishedSamples {
    path: PathBuf,
}

impl UnfinishedSamples {
    /// `data` is the data directory.
    pub(super) fn new(data: &Path) -> Self {
        Self {
            path: data.join(FILE),
        }
    }

    /// Removes a job's sample, so that it is continued only once.
    pub(super) fn take(&self, job: JobId) -> Option<UnfinishedSample> {
        let mut all = self.load();
        let place = all.iter().position(|(id, _)| *id == job)?;
        let (_, sample) = all.remove(place);
        self.save(&all);
        Some(sample)
    }

    pub(super) fn keep(&self, job: JobId, sample: UnfinishedSample) {
        let mut all = self.load();
        all.retain(|(id, _)| *id != job);
        all.insert(0, (job, sample));
        all.truncate(MAX_JOBS);
        self.save(&all);
    }

    fn load(&self) -> Vec<(JobId, UnfinishedSample)> {
        let text = std::fs::read(&self.path).unwrap_or_default();
        serde_json::from_slice(&text).unwrap_or_default()
    }

    fn save(&self, all: &[(JobId, UnfinishedSample)]) {
        let text = serde_json::to_vec(all).expect("plain fields serialise");
        private_file::replace(&self.path, &text).ok();
    }
}
