//! `confine`: runs the call that the Python client checks on the user's machine. Not for users.

use anyhow::{Context as _, Result};
use clap::Args;
use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::Command;

pub(super) const EXAMPLES: &str = "Examples:\n  manyhands confine scratch -- python3 call.py";

#[derive(Debug, Args)]
pub(super) struct ConfineArgs {
    /// The only directory that the command may write to
    directory: Option<PathBuf>,
    /// Command that replaces this process. Omit it to test whether this system can confine one
    #[arg(last = true)]
    command: Vec<OsString>,
}

pub(super) fn run(args: &ConfineArgs) -> Result<()> {
    guest_runner::confinement::forbid_side_effects(args.directory.as_deref())
        .context("cannot confine a process")?;
    let Some((program, arguments)) = args.command.split_first() else {
        return Ok(());
    };
    let error = Command::new(program).args(arguments).exec();
    Err(error).with_context(|| format!("cannot start {}", program.display()))
}
