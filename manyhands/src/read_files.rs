//! The user's files that a command reads, which its results must not replace.

use crate::failure::usage;
use anyhow::Result;
use platform::files::identity;
use rawzip::ZipArchive;
use shared::submitter::rows::Layout;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use submitter::input_files::WorkbookFile;
use submitter::output_file::Output;
use submitter::spreadsheet::workbook;

/// Each file or folder with the option that leads to it. The key is the same for all links and spellings.
#[derive(Debug, Default)]
pub(crate) struct ReadFiles(BTreeMap<(u64, u64), (&'static str, PathBuf)>);

impl ReadFiles {
    /// Adds the paths that are regular files or folders. A terminal can be both input and output.
    pub(crate) fn add(
        &mut self,
        option: &'static str,
        paths: impl IntoIterator<Item = impl AsRef<Path>>,
    ) {
        for path in paths {
            let path = path.as_ref();
            if (path.is_file() || path.is_dir())
                && let Ok(file) = identity(path)
            {
                self.0.insert(file, (option, path.to_owned()));
            }
        }
    }

    /// Fails if `path`, which is written for the option `writer`, is one of the files.
    pub(crate) fn check_spared(&self, writer: &str, path: Option<&Path>) -> Result<()> {
        let Output::File(path) = Output::of(path, true) else {
            return Ok(());
        };
        if path.is_file()
            && let Some((reader, file)) = identity(&path).ok().and_then(|file| self.0.get(&file))
        {
            return Err(usage(format!(
                "{writer} would replace {}, which this command reads ({reader}): choose another {writer}",
                file.display()
            )));
        }
        // A file in a folder that is read counts as an earlier result, and is left out of the input.
        if writer == "--output"
            && WorkbookFile::at(&path).is_some()
            && let Some((reader, folder)) = path
                .canonicalize()?
                .ancestors()
                .find_map(|folder| self.0.get(&identity(folder).ok()?))
            && !may_be_result(&path)?
        {
            return Err(usage(format!(
                "--output would replace the workbook {} in {}, which this command reads ({reader}): choose another --output, or delete the workbook",
                path.display(),
                folder.display()
            )));
        }
        Ok(())
    }
}

/// Whether a workbook has the same parts in the same order as those that we write. Saving it in a
/// spreadsheet program changes them.
fn may_be_result(path: &Path) -> Result<bool> {
    let ours = parts_of(&workbook(Vec::new(), &Layout::Unknown)?)?;
    Ok(parts_of(&std::fs::read(path)?).is_ok_and(|parts| parts == ours))
}

/// Leaves out the table of strings, which a workbook has only if it needs one.
fn parts_of(workbook: &[u8]) -> Result<Vec<Vec<u8>>> {
    let archive = ZipArchive::from_slice(workbook)?;
    let (mut entries, mut parts) = (archive.entries(), Vec::new());
    while let Some(entry) = entries.next_entry()? {
        parts.push(entry.file_path().as_ref().to_vec());
    }
    parts.retain(|part| part != b"xl/sharedStrings.xml");
    Ok(parts)
}
