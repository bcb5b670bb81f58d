//! Makes modules of C and C++ with zig and our runtime, and of Rust with cargo.
//!
//! [`build_files`] compiles a list of files. [`build_system`] runs a tool's own build, which reaches
//! [`compile`] and [`launcher`] through the command `manyhands toolchain`.

#[macro_use(eprintln)]
extern crate platform;

pub mod build_system;
pub mod built_program;
mod c_runtime;
pub mod cargo;
mod common_symbols;
mod configure_script;
mod cpuid;
pub mod debug_info;
mod driver;
mod gcc_flags;
pub mod launcher;
mod negative_floats;
pub mod widths;
pub mod work_unit;
pub mod zig;

use anyhow::{Context as _, Result};
use driver::{Caller, Driver};
use gcc_flags::Product;
use std::path::{Path, PathBuf};
use std::process::Command;
use terminal::console::Console;
use terminal::failure::usage;
use zig::Zig;

/// Compiles or links as gcc or g++ would with these arguments, and returns the exit code.
pub fn compile(args: &[String], is_cpp: bool, zig: &Path, data: &Path) -> Result<i32> {
    let zig = Zig::started_by(&mut Command::new(zig)).context("cannot start zig")?;
    let mut call = gcc_flags::parse(&gcc_flags::expand(args)?, is_cpp)?;
    // CMake would read zig's own libraries from the verbose output, and link them again.
    if !call.inputs.is_empty() && call.product != Product::Text {
        call.flags.retain(|flag| flag != &["-v"]);
    }
    let caller = if call.is_check() || configure_script::is_running() {
        Caller::Check
    } else {
        Caller::Build
    };
    let work_unit = std::env::var_os(work_unit::VARIABLE).filter(|_| caller == Caller::Build);
    let work_unit = work_unit.as_ref().and_then(|name| name.to_str());
    let driver = Driver::new(zig, data, caller, work_unit)?;
    Ok(i32::from(!driver.run(&call)?))
}

/// Compiles and links the user's files, and returns the module.
pub fn build_files(
    files: &[PathBuf],
    flags: &[String],
    work_unit: Option<&str>,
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
    let module = Driver::new(zig, data, Caller::User, work_unit)?.module(&call)?;
    module.context("the compiler has failed: see above")
}
