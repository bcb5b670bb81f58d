//! Warnings about files that runs on the submitter's machine have written in vain.

use serde::{Deserialize, Serialize};
use shared::guest::argv::Stage;
use shared::guest::files::LostFiles;

/// The lost files of several runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostByStage {
    /// Files of tasks that are not below `out/`.
    pub map: LostFiles,
    /// Files of the reduce stage, whose output has none.
    pub reduce: LostFiles,
}

impl LostByStage {
    /// Adds those of a successful run.
    pub fn add(&mut self, stage: Stage, files: &LostFiles) {
        match stage {
            Stage::Map => self.map.merge(files),
            Stage::Reduce => self.reduce.merge(files),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.map.is_empty() && self.reduce.is_empty()
    }

    /// Texts for the command line.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if !self.map.is_empty() {
            warnings.push(format!(
                "Warning: files that tasks write outside out/ are lost: {}. Write results below \
                 out/, and temporary files below tmp/.",
                self.map.list()
            ));
        }
        if !self.reduce.is_empty() {
            warnings.push(format!(
                "Warning: files that the reduce stage writes are lost: {}. Only what it returns \
                 or prints is the result.",
                self.reduce.list()
            ));
        }
        warnings
    }
}
