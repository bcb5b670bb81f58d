//! `--quiet` and `--verbose`, for the commands that post jobs and read their results.

use clap::Args;
use terminal::console::{Console, Verbosity};

#[derive(Debug, Clone, Copy, Default, Args)]
#[command(next_help_heading = "Messages")]
pub(crate) struct VerbosityArgs {
    /// Print only warnings and errors on standard error
    #[arg(long, short, conflicts_with = "verbose")]
    quiet: bool,
    /// Also print the price, time estimates, advice, and what was checked
    #[arg(long, short)]
    verbose: bool,
}

impl VerbosityArgs {
    pub(crate) fn apply(self, console: &Console) {
        console.set_verbosity(if self.quiet {
            Verbosity::Quiet
        } else if self.verbose {
            Verbosity::Verbose
        } else {
            Verbosity::Normal
        });
    }
}
