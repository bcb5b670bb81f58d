//! `toolchain`: what the compiler and the programs of a `program build --run` really execute. Not
//! for users.

mod cpuid;
mod driver;
mod gcc_flags;
pub(super) mod launcher;
mod negative_floats;

use super::c_runtime::Runtime;
use super::zig::Zig;
use anyhow::{Context as _, Result};
use clap::Args;
use driver::Driver;
pub(super) use driver::{BUILT_IN_LIBRARIES, HOW_TO_BUILD_A_LIBRARY, MISSING_LIST};
use std::path::{Path, PathBuf};
use std::process::Command;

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
        let code = match &self.run {
            Some(program) => launcher::run(program, &self.args)?,
            None => self.compile()?,
        };
        std::process::exit(code)
    }

    fn compile(&self) -> Result<i32> {
        let (zig, data) = self
            .zig
            .as_ref()
            .zip(self.data.as_ref())
            .context("no compiler")?;
        let zig = Zig::started_by(&mut Command::new(zig)).context("cannot start zig")?;
        let driver = Driver {
            runtime: Runtime::unpack(zig, data)?,
            prefix: prefix(data),
            scratch: tempfile::tempdir()?,
        };
        let call = gcc_flags::parse(&gcc_flags::expand(&self.args)?, self.cpp)?;
        Ok(i32::from(!driver.run(&call)?))
    }
}

/// The folder into which builds install libraries, and where later builds find them.
pub(super) fn prefix(data: &Path) -> PathBuf {
    data.join("c-libraries")
}
