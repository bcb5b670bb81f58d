//! `job screen`, for the dry run of the Python client: fails like `job submit` if the files of a job
//! hold likely secrets. It needs no server.

use crate::console::Console;
use crate::screening_args::ScreeningArgs;
use anyhow::Result;
use clap::Args;
use shared::job::split::SplitSpec;
use std::path::PathBuf;

pub(super) const EXAMPLES: &str = "Examples:\n  manyhands job screen --files project";

#[derive(Debug, Args)]
pub(crate) struct ScreenArgs {
    /// File or directory that every task could read; can be repeated
    #[arg(long, value_name = "PATH", required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    screening: ScreeningArgs,
    /// Print an error as JSON
    #[arg(long)]
    json: bool,
}

impl ScreenArgs {
    pub(super) fn run(&self, console: &Console) -> Result<()> {
        self.screening
            .check_input(&self.files, &SplitSpec::Files, console)
            .map(drop)
    }
}
