//! The options that say what happens to likely secrets, for all commands that read the user's files.

use crate::console::Console;
use crate::pool::context::Context;
use crate::wildcards;
use anyhow::Result;
use clap::Args;
use shared::job::split::SplitSpec;
use std::path::PathBuf;
use submitter::input_files::{Destination, Screening, reads_sheets};
use submitter_core::input::HiddenCells;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ScreeningArgs {
    /// Leave out this file or folder; can be repeated
    #[arg(long, value_name = "PATH")]
    exclude: Vec<PathBuf>,
    /// Send this file, or the files in this folder, even if they seem to hold passwords or keys;
    /// can be repeated
    #[arg(long, value_name = "PATH")]
    include_secret: Vec<PathBuf>,
    /// Whether to read the hidden and filtered rows and columns of an .xlsx file's sheet: include
    /// or exclude. A sheet that has some is not sent without this option
    #[arg(long, value_name = "CHOICE")]
    hidden_cells: Option<HiddenCells>,
    #[arg(skip)]
    destination: Destination,
}

impl ScreeningArgs {
    /// For a command that sends no file: findings cause warnings, and do not stop it.
    pub(crate) fn on_this_machine(&self) -> Self {
        Self {
            destination: Destination::ThisMachine,
            ..self.clone()
        }
    }

    /// Whether the data may differ from the files as they are.
    pub(crate) fn leaves_out(&self) -> bool {
        !self.exclude.is_empty() || self.hidden_cells == Some(HiddenCells::Exclude)
    }

    pub(crate) fn screening(&self) -> Result<Screening> {
        let mut screening = Screening::new(
            &self.include_secret,
            &self.exclude,
            self.hidden_cells,
            self.destination,
        )?;
        screening.add_unnamed(wildcards::matched_paths());
        if let Some(request) = Context::current() {
            screening.set_working_folder(request.folder);
        }
        Ok(screening)
    }

    /// Checks an input whose split is known.
    pub(crate) fn check_input(
        &self,
        input: &[PathBuf],
        split: &SplitSpec,
        console: &Console,
    ) -> Result<Screening> {
        let screening = self.screening()?;
        say_all(&screening.check_credentials(input)?, console);
        if !reads_sheets(split) {
            say_all(&screening.check_workbooks(input)?, console);
        }
        Ok(screening)
    }
}

pub(crate) fn say_all(warnings: &[String], console: &Console) {
    for warning in warnings {
        console.say(warning);
    }
}
