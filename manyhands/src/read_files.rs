//! The user's files that a command reads, which its results must not replace.

use crate::failure::usage;
use anyhow::Result;
use platform::files::identity;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use submitter::output_file::Output;

/// Each file with the option that leads to it. The key is the same for all links and spellings.
#[derive(Debug, Default)]
pub(crate) struct ReadFiles(BTreeMap<(u64, u64), (&'static str, PathBuf)>);

impl ReadFiles {
    /// Adds the paths that are regular files. A result inside a folder is left out when the folder
    /// is read, and a terminal can be both input and output.
    pub(crate) fn add(
        &mut self,
        option: &'static str,
        paths: impl IntoIterator<Item = impl AsRef<Path>>,
    ) {
        for path in paths {
            let path = path.as_ref();
            if path.is_file()
                && let Ok(file) = identity(path)
            {
                self.0.insert(file, (option, path.to_owned()));
            }
        }
    }

    /// Fails if `path`, which is written for the option `writer`, is one of the files.
    pub(crate) fn check_spared(&self, writer: &str, path: Option<&Path>) -> Result<()> {
        if let Output::File(path) = Output::of(path, true)
            && let Some((reader, file)) = identity(&path).ok().and_then(|file| self.0.get(&file))
        {
            return Err(usage(format!(
                "{writer} would replace {}, which this command reads ({reader}): choose another {writer}",
                file.display()
            )));
        }
        Ok(())
    }
}
