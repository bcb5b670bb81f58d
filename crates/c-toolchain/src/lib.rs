//! The compiler for C and C++. `program build` calls it for a list of files. With `--run`, the
//! build calls it and its own programs through the command `toolchain`, which is not for users.

mod common_symbols;
mod configure_script;
mod cpuid;
mod driver;
mod gcc_flags;
pub(super) mod launcher;
mod negative_floats;
pub(super) mod widths;

use super::zig::Zig;
use crate::console::Console;
use crate::failure::usage;
use anyhow::{Context as _, Result};
use clap::Args;
pub(super) use configure_script::BUILD_PROCESS;
pub(super) use driver::{BUILT_IN_LIBRARIES, HOW_TO_BUILD_A_LIBRARY, MISSING_LIST};
use driver::{Caller, Driver};
use gcc_flags::Product;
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
        let mut call = gcc_flags::parse(&gcc_flags::expand(&self.args)?, self.cpp)?;
        // CMake would read zig's own libraries from the verbose output, and link them again.
        if !call.inputs.is_empty() && call.product != Product::Text {
            call.flags.retain(|flag| flag != &["-v"]);
        }
        let caller = if call.is_check() || configure_script::is_running() {
            Caller::Check
        } else {
            Caller::Build
        };
        Ok(i32::from(!Driver::new(zig, data, caller)?.run(&call)?))
    }
}

/// Compiles and links the user's files, and returns the module.
pub(super) fn build_files(
    files: &[PathBuf],
    flags: &[String],
    zig: Zig,
    data: &Path,
    console: &Console,
) -> Result<Vec<u8>> {
    let mut args = gcc_flags::expand(flags)?;
    for file in files {
        // With `./` no name is taken for a flag.
        let path = Path::new(".").join(file).into_os_string().into_string();
        let not_text = |_| usage(format!("the path {} is not UTF-8", file.display()));
        args.push(path.map_err(not_text)?);
    }
    let call = gcc_flags::parse(&args, false)?;
    if call.product != Product::Program {
        return Err(usage(
            "with these flags the compiler makes no program: leave out -c, -S, -E and -shared",
        ));
    }
    let output = call.output.iter().map(|path| format!("-o {path}"));
    let dropped: Vec<_> = call.dropped.iter().cloned().chain(output).collect();
    if !dropped.is_empty() {
        let dropped = dropped.join(" ");
        console.say(&format!("These flags are not used for a module: {dropped}"));
    }
    let module = Driver::new(zig, data, Caller::User)?.module(&call)?;
    module.context("the compiler has failed: see above")
}

/// The folder into which builds install libraries, and where later builds find them.
pub(super) fn prefix(data: &Path) -> PathBuf {
    data.join("c-libraries")
}
