//! `toolchain`: how the build of `program build --run` calls the compiler and its own programs.

use anyhow::{Result, bail};
use clap::Args;
use std::path::PathBuf;

pub(crate) const EXAMPLES: &str = "Examples:\n  manyhands toolchain --run ./a.out    (program build --run does this automatically)";

#[derive(Debug, Args)]
pub(crate) struct ToolchainArgs {
    /// Run this program of the build, with the user's files
    #[arg(long, value_name = "FILE", conflicts_with = "zig")]
    run: Option<PathBuf>,
    /// Compile or link, as gcc does, with this zig
    #[arg(
        long,
        value_name = "FILE",
        required_unless_present = "run",
        requires = "data"
    )]
    zig: Option<PathBuf>,
    /// Data directory with the C runtime
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Compile or link as g++ does
    #[arg(long, requires = "zig")]
    cpp: bool,
    /// Arguments of the program or the compiler
    #[arg(last = true)]
    args: Vec<String>,
}

impl ToolchainArgs {
    /// Ends the process with the exit code of the program or the compiler.
    pub(crate) fn run(&self) -> Result<()> {
        let code = match (&self.run, &self.zig, &self.data) {
            (Some(program), ..) => c_toolchain::launcher::run(program, &self.args)?,
            (None, Some(zig), Some(data)) => c_toolchain::compile(&self.args, self.cpp, zig, data)?,
            _ => bail!("no compiler"),
        };
        std::process::exit(code)
    }
}
