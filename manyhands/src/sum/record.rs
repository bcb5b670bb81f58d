//! The questions of a study that this user has answered. The file has no data of the user's.

use anyhow::{Context as _, Result};
use platform::private_file;
use shared::ids::{QuestionId, StudyId, UnixMs};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub(super) struct Record {
    path: PathBuf,
    /// When each was answered.
    answered: BTreeMap<QuestionId, UnixMs>,
}

impl Record {
    pub(super) fn read(data: &Path, study: StudyId) -> Result<Self> {
        let path = data.join("sums").join(format!("{study}.json"));
        let answered = match std::fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(BTreeMap::new()),
            read => read.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
        };
        let answered = answered.with_context(|| format!("cannot read {}", path.display()))?;
        Ok(Self { path, answered })
    }

    /// When the questions other than this one were answered.
    pub(super) fn others(&self, question: QuestionId) -> impl Iterator<Item = UnixMs> {
        self.answered
            .iter()
            .filter(move |(id, _)| **id != question)
            .map(|(_, at)| *at)
    }

    /// Number of answered questions, with this one.
    pub(super) fn count_with(&self, question: QuestionId) -> u32 {
        u32::try_from(self.others(question).count() + 1).unwrap_or(u32::MAX)
    }

    /// Call this before sending: a report may arrive although its request fails.
    pub(super) fn add(&mut self, question: QuestionId, now: UnixMs) -> Result<()> {
        self.answered.insert(question, now);
        let bytes = serde_json::to_vec(&self.answered)?;
        let folder = self.path.parent().unwrap_or(&self.path);
        let written = private_file::make_folder(folder)
            .and_then(|()| private_file::replace(&self.path, &bytes));
        written.with_context(|| format!("cannot write {}", self.path.display()))
    }
}
