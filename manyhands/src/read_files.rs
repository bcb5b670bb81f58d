//! The user's files that a command reads, which its results must not replace.
//!
//! A command must be able to run twice, even if it writes into a folder that it reads. The hash of
//! such a result is recorded, which tells it from the user's own files.

use crate::failure::usage;
use anyhow::Result;
use platform::files::identity;
use platform::links::folder_of;
use platform::private_file::make_folder;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use submitter::output_file::Output;

/// Folder in the data directory with one record for each path of a result.
const RECORDS: &str = "result-hashes";

/// The option that leads to a file or folder, and its path.
type Named = (&'static str, PathBuf);

#[derive(Debug, Default)]
pub(crate) struct ReadFiles {
    /// The key is the same for all links and spellings.
    named: BTreeMap<(u64, u64), Named>,
    records: Option<PathBuf>,
}

impl ReadFiles {
    /// Without a data directory, no results are recorded.
    pub(crate) fn new(data: Option<PathBuf>) -> Self {
        Self {
            named: BTreeMap::new(),
            records: data.map(|data| data.join(RECORDS)),
        }
    }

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
                self.named.insert(file, (option, path.to_owned()));
            }
        }
    }

    /// Fails if `--output` would replace one of the files.
    pub(crate) fn check_output(&self, path: Option<&Path>) -> Result<()> {
        self.check("--output", path)
    }

    /// Fails if `--proof` would replace one of the files.
    pub(crate) fn check_proof(&self, path: Option<&Path>) -> Result<()> {
        self.check("--proof", path)
    }

    /// Fails if this file of `--output-dir` would replace one of the files.
    pub(crate) fn check_in_output_dir(&self, file: &Path) -> Result<()> {
        self.check("--output-dir", Some(file))
    }

    /// Records a result that was just written into one of the folders. Also updates an existing
    /// record, because a rerun may complete a result without reading its folder.
    pub(crate) fn record_result(&self, path: Option<&Path>) {
        if let Some(path) = regular_file(path)
            && let Ok(real) = path.canonicalize()
            && let Some(record) = self.record_path(&real)
            && (self.folder_above(&real).is_some() || record.exists())
            && let Ok(hash) = hash_file(&real)
        {
            // A missing or damaged record only makes the next run ask the user to delete the file.
            let _ = make_folder(folder_of(&record)).and_then(|()| fs::write(&record, hash.0));
        }
    }

    fn check(&self, writer: &str, path: Option<&Path>) -> Result<()> {
        let Some(path) = regular_file(path) else {
            return Ok(());
        };
        if let Some((reader, file)) = self.find(&path) {
            return Err(usage(format!(
                "{writer} would replace {}, which this command reads ({reader}): choose another {writer}",
                file.display()
            )));
        }
        // An open file that was deleted, as behind /dev/stdout, is in no folder.
        if let Ok(real) = path.canonicalize()
            && let Some((reader, folder)) = self.folder_above(&real)
            && !self.may_replace(&real)
        {
            return Err(usage(format!(
                "{writer} would replace {} in the folder {}, which this command reads ({reader}): choose another {writer}, or delete the file",
                path.display(),
                folder.display()
            )));
        }
        Ok(())
    }

    fn find(&self, path: &Path) -> Option<&Named> {
        self.named.get(&identity(path).ok()?)
    }

    fn folder_above(&self, real: &Path) -> Option<&Named> {
        real.ancestors().find_map(|path| self.find(path))
    }

    /// Whether the file is empty, or an earlier result that has not changed.
    fn may_replace(&self, real: &Path) -> bool {
        if real.metadata().is_ok_and(|about| about.len() == 0) {
            return true;
        }
        self.record_path(real)
            .and_then(|record| fs::read(record).ok())
            .is_some_and(|recorded| hash_file(real).is_ok_and(|hash| recorded == hash.0))
    }

    fn record_path(&self, real: &Path) -> Option<PathBuf> {
        let name = Digest::of(real.as_os_str().as_encoded_bytes());
        Some(self.records.as_ref()?.join(name.to_string()))
    }
}

/// The path of an output, if a regular file is there.
fn regular_file(path: Option<&Path>) -> Option<PathBuf> {
    match Output::of(path, true) {
        Output::File(path) if path.is_file() => Some(path),
        _ => None,
    }
}

fn hash_file(path: &Path) -> io::Result<Digest> {
    let mut file = File::open(path)?;
    let written = Output::Nowhere.write(|out| io::copy(&mut file, out).map(drop))?;
    Ok(written.sha256)
}
