//! Finds the chosen files that probably hold secrets, and applies the user's answer about them.

use super::chunks;
use super::draft::facts;
use super::prepare::Material;
use super::task_files::ChosenFiles;
use crate::spreadsheet;
use js_sys::WeakSet;
use page_protocol::requests::secrets::{DecideSecrets, FoundSecret, RemainingFiles};
use page_protocol::submit::{Draft, InputDraft, PageError};
use shared::source::split::has_workbook_name;
use submitter::input::secrets::{HEAD_BYTES, credentials_in};
use submitter::input::workbook::{MAX_FILE_BYTES, begins_like_workbook};
use submitter_core::input::Secret;
use web_sys::Blob;

/// The files that may be sent, because they are harmless or the user has included them. It knows
/// the objects and not their names, so an answer never covers a file that is chosen later.
#[derive(Debug, Default)]
pub(super) struct ClearedFiles(WeakSet);

impl ClearedFiles {
    /// The findings in the other files.
    pub(super) async fn examine(&self, files: &[Blob]) -> Result<Vec<FoundSecret>, PageError> {
        let mut found = Vec::new();
        for file in files.iter().filter(|file| !self.0.has(file)) {
            let name = chunks::path(file);
            match secret_in(&name, file).await? {
                Some(secret) => found.push(FoundSecret { name, secret }),
                None => self.add(file),
            }
        }
        Ok(found)
    }

    /// Clears the included files, and removes the excluded ones from `material`.
    pub(super) fn decide(&self, answer: &DecideSecrets, material: &mut Material) -> RemainingFiles {
        let stays = |file: &Blob| {
            let name = chunks::path(file);
            if answer.included.contains(&name) {
                self.add(file);
            }
            self.0.has(file) || !answer.excluded.contains(&name)
        };
        material.files.retain(stays);
        material.common.take_if(|file| !stays(file));
        let mut task_files = material.task_files.all();
        task_files.retain(stays);
        material.task_files = ChosenFiles::new(task_files);
        if material.files.is_empty() {
            // They are other forms of the input.
            material.tables.clear();
        }

        RemainingFiles {
            input: material.files.iter().map(facts).collect(),
            task_files: material.task_files.top_level(),
            common: material.common.as_ref().map(facts),
        }
    }

    fn add(&self, file: &Blob) {
        self.0.add(file);
    }
}

/// The user's files that a job of this draft would send.
pub(super) fn files_of(draft: &Draft, material: &Material) -> Vec<Blob> {
    let names = draft.task_files.iter().map(|file| file.name.clone());
    let mut files = material.task_files.below(&names.collect::<Vec<_>>());
    if matches!(draft.input, InputDraft::Files { .. }) {
        files.extend(material.files.iter().cloned());
    }
    if draft.own_function().is_none() {
        files.extend(material.common.clone());
    }
    files
}

async fn secret_in(name: &str, file: &Blob) -> Result<Option<Secret>, PageError> {
    let head = chunks::slice(file, 0, HEAD_BYTES).await?;
    // A workbook that is read as a table has become CSV by now.
    if !has_workbook_name(name) || !begins_like_workbook(&head) {
        return Ok(credentials_in(name, &head));
    }
    if chunks::len(file) > MAX_FILE_BYTES {
        return Ok(None);
    }

    let workbook = chunks::slice(file, 0, MAX_FILE_BYTES).await?;
    let has_hidden_cells = spreadsheet::has_hidden_cells(workbook).await?;
    Ok(has_hidden_cells.then_some(Secret::HiddenCells))
}
