//! The paths under which tasks see the input files of a job with files.

use super::{
    FoundFile, InputError, InputFiles, LocalFiles, check_same, is_same_file, path_for_tasks,
};
use crate::input::Labels;
use shared::guest::files::check_path;
use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use submitter_core::sweep::Sweep;

impl InputFiles {
    /// Makes this the input of a job with the files `beside`, whose tasks have labels.
    pub fn label(&mut self, beside: &LocalFiles, labels: Labels) -> Result<(), InputError> {
        let mut seen: BTreeMap<String, PathBuf> = BTreeMap::new();
        for file in self.files.iter_mut().filter(|file| file.pipe.is_none()) {
            let name = file.name_in_task(beside)?;
            check_path(&name).map_err(|error| InputError::Refused(format!("--input: {error}")))?;
            let earlier = seen.insert(name.clone(), file.path.clone());
            if let Some(other) = earlier.as_deref().or_else(|| beside.source_of(&name)) {
                check_same(&name, other, &file.path)?;
            }
            file.task_name = name;
        }
        // Each of these files has at least one chunk.
        let files = self.files.iter().filter(|file| file.len > 0);
        labels.check_count(files.count() as u64)?;
        self.labels = Some(labels);
        Ok(())
    }

    pub fn sweep(&self) -> Option<&Sweep> {
        self.labels.as_ref()?.sweep()
    }

    /// The name that each file has in its tasks, and its path.
    pub fn task_names(&self) -> impl Iterator<Item = (&str, &Path)> {
        self.files
            .iter()
            .map(|file| (&*file.task_name, &*file.path))
    }
}

impl FoundFile {
    /// A path that is absolute or has `..` begins at the last name that the user gave, so that
    /// results are not named after the user's home. One of the job's files keeps its path.
    fn name_in_task(&self, beside: &LocalFiles) -> Result<String, InputError> {
        let given = beside.screening.as_given(&self.path);
        let whole = path_for_tasks(given)?;
        let parts = || given.components();
        let leaves = parts().any(|part| matches!(part, Component::RootDir | Component::ParentDir));
        let other = beside.source_of(&whole);
        if !leaves || other.is_some_and(|other| is_same_file(other, &self.path)) {
            return Ok(whole);
        }
        let above = parts().count().saturating_sub(self.depth + 1);
        path_for_tasks(&parts().skip(above).collect::<PathBuf>())
    }
}
