//! Lists the files of an input: those that are named, and those in named directories.

use super::pipe::Pipe;
use super::{FoundFile, InputError, STANDARD_INPUT, Screening, unreadable};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use submitter_core::input::{InputNotes, Remark, is_system_file};

/// The files of an input, unsorted.
#[derive(Debug, Default)]
pub(super) struct FoundFiles {
    pub(super) files: Vec<FoundFile>,
    pub(super) left_out: InputNotes,
}

impl FoundFiles {
    /// Lists the files at these paths, without the excluded ones. A system file is taken only if
    /// it is named itself.
    pub(super) fn below(paths: &[PathBuf], screening: &Screening) -> Result<Self, InputError> {
        let mut found = Self::default();
        let mut has_standard_input = false;
        for path in paths {
            if path.as_os_str() != STANDARD_INPUT {
                found.add(path, 0, screening)?;
            } else if std::mem::replace(&mut has_standard_input, true) {
                return Err(InputError::File {
                    path: path.clone(),
                    missing: false,
                    reason: "standard input can be given only once".into(),
                });
            } else {
                found.files.push(FoundFile {
                    title: None,
                    path: path.clone(),
                    len: 0,
                    depth: 0,
                    task_name: String::new(),
                    pipe: Some(Arc::new(Pipe::standard_input())),
                    workbook: None,
                });
            }
        }
        Ok(found)
    }

    fn add(&mut self, path: &Path, depth: usize, screening: &Screening) -> Result<(), InputError> {
        if screening.excludes(path) {
            return Ok(());
        }
        let about = std::fs::metadata(path).map_err(|error| unreadable(path, &error))?;
        if about.is_dir() {
            return self.add_folder(path, depth, screening);
        }
        let pipe = (!about.is_file()).then(|| Arc::new(Pipe::at(path)));
        self.files.push(FoundFile {
            title: None,
            path: path.to_owned(),
            len: about.len(),
            depth,
            task_name: String::new(),
            pipe,
            workbook: None,
        });
        Ok(())
    }

    fn add_folder(
        &mut self,
        path: &Path,
        depth: usize,
        screening: &Screening,
    ) -> Result<(), InputError> {
        let failed = |error| unreadable(path, &error);
        for entry in std::fs::read_dir(path).map_err(failed)? {
            let entry = entry.map_err(failed)?;
            let kind = entry.file_type().map_err(failed)?;
            let remark = if is_system_file(&entry.file_name().to_string_lossy()) {
                Remark::SystemFile
            } else if kind.is_dir() || kind.is_file() {
                self.add(&entry.path(), depth + 1, screening)?;
                continue;
            } else {
                // Links are left out: one that leads to a parent directory would never end.
                Remark::NoFile
            };
            self.left_out
                .add(remark, &entry.path().display().to_string());
        }
        Ok(())
    }
}
