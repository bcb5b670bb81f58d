//! The user's files that a command reads, which its results must not replace.

use crate::failure::usage;
use anyhow::Result;
use platform::files::identity;
use rawzip::ZipArchive;
use shared::submitter::rows::Layout;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use submitter::input_files::WorkbookFile;
use submitter::output_file::Output;
use submitter::spreadsheet::workbook;

/// Endings of functions, programs and foreign spreadsheets, which never count as earlier results.
const PROTECTED_ENDINGS: [&str; 9] = ["py", "js", "mjs", "cjs", "ts", "wasm", "xls", "xlsb", "ods"];
/// How every version of a proof begins.
const PROOF_START: &[u8] = b"manyhands/bundle@";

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

    /// Fails if `--output` would replace one of the files.
    pub(crate) fn check_output(&self, path: Option<&Path>) -> Result<()> {
        self.check("--output", path, |path, _| may_be_result(path))
    }

    /// Fails if `--proof` would replace one of the files.
    pub(crate) fn check_proof(&self, path: Option<&Path>) -> Result<()> {
        self.check("--proof", path, |path, _| {
            let mut start = [0; PROOF_START.len()];
            Ok(File::open(path)?.read_exact(&mut start).is_ok() && start == PROOF_START)
        })
    }

    /// Fails if this file of `--output-dir` would replace one of the files.
    pub(crate) fn check_in_output_dir(&self, output_dir: &Path, file: &Path) -> Result<()> {
        self.check("--output-dir", Some(file), |path, read_folder| {
            let output_dir = output_dir.canonicalize()?;
            if output_dir == read_folder {
                return may_be_result(path);
            }
            Ok(output_dir.starts_with(read_folder))
        })
    }

    /// A command must be able to run twice, even if it writes into a folder that it reads.
    /// `is_earlier_result` decides for such a file, given its path and that folder.
    fn check(
        &self,
        writer: &str,
        path: Option<&Path>,
        is_earlier_result: impl FnOnce(&Path, &Path) -> Result<bool>,
    ) -> Result<()> {
        let path = match Output::of(path, true) {
            Output::File(path) if path.is_file() => path,
            _ => return Ok(()),
        };
        let find = |path: &Path| self.0.get(&identity(path).ok()?);
        if let Some((reader, file)) = find(&path) {
            return Err(usage(format!(
                "{writer} would replace {}, which this command reads ({reader}): choose another {writer}",
                file.display()
            )));
        }
        // An open file that was deleted, as behind /dev/stdout, is in no folder.
        if let Ok(real) = path.canonicalize()
            && let Some((reader, folder)) = real.ancestors().find_map(find)
            && !is_earlier_result(&real, &folder.canonicalize()?)?
        {
            return Err(usage(format!(
                "{writer} would replace {} in the folder {}, which this command reads ({reader}): choose another {writer}, or delete the file",
                path.display(),
                folder.display()
            )));
        }
        Ok(())
    }
}

/// A workbook must have the same parts in the same order as those that we write. Saving it in a
/// spreadsheet program changes them.
fn may_be_result(path: &Path) -> Result<bool> {
    let ending = path.extension().unwrap_or_default();
    if PROTECTED_ENDINGS
        .iter()
        .any(|one| ending.eq_ignore_ascii_case(one))
    {
        return Ok(false);
    }
    if WorkbookFile::at(path).is_none() {
        return Ok(true);
    }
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
