//! Checks the files of a job for likely secrets.

use super::InputArgs;
use crate::console::Console;
use crate::failure::usage;
use crate::own_function::OwnFunction;
use crate::screening_args::say_all;
use anyhow::Result;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use shared::job::split::SplitSpec;
use std::path::{Path, PathBuf};
use submitter::input_files::{InputFiles, reads_sheets};

/// The paths that share one `--input` with others, as when a shell has expanded `project/*`.
#[derive(Debug, Clone, Default)]
pub(super) struct ListedPaths(Vec<PathBuf>);

impl InputArgs {
    /// For `program run`, which sends nothing.
    pub(crate) fn stay_on_this_machine(&mut self) {
        self.screening = self.screening.on_this_machine();
    }

    /// Needs no coordinator, so that not even the program is uploaded before a refusal. What
    /// happens to the workbooks of the input depends on the program, and is checked later.
    pub(crate) fn check_secrets(
        &self,
        common: Option<&Path>,
        function: Option<&OwnFunction>,
        console: &Console,
    ) -> Result<()> {
        let imported = function.and_then(OwnFunction::files);
        let modules = imported.unwrap_or_default().iter();
        let modules: Vec<PathBuf> = modules.map(|(_, path)| path.clone()).collect();
        let mut screening = self.screening.screening()?;
        screening.add_unnamed(modules.clone());
        screening.add_unnamed(self.listed.0.clone());

        let mut whole = [self.files.clone(), modules].concat();
        whole.extend(common.map(Path::to_owned));
        let all = [self.input.as_slice(), &whole].concat();
        say_all(&screening.check_credentials(&all)?, console);
        say_all(&screening.check_workbooks(&whole)?, console);

        // These are read whatever the exclusions say.
        let sweeps = self.sweep.iter().map(Path::new);
        match sweeps.chain(common).find(|path| screening.excludes(path)) {
            Some(path) => Err(usage(format!(
                "--exclude covers {}, which is given as --common or --sweep",
                path.display()
            ))),
            None => Ok(()),
        }
    }

    pub(super) fn open_files(&self, split: SplitSpec, chunk_bytes: u64) -> Result<InputFiles> {
        let screening = self.screening.screening()?;
        if !reads_sheets(&split) {
            // Only `program run` gets warnings, and it needs none for reading a workbook.
            screening.check_workbooks(&self.input)?;
        }
        Ok(InputFiles::open_screened(
            &self.input,
            split,
            chunk_bytes,
            &screening,
        )?)
    }
}

impl FromArgMatches for ListedPaths {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let given = matches.get_occurrences::<PathBuf>("input");
        let lists = given.into_iter().flatten().filter(|paths| paths.len() > 1);
        Ok(Self(lists.flatten().cloned().collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

/// It has no option of its own.
impl Args for ListedPaths {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}
