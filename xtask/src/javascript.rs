//! The program `javascript`. Its engine is written in C and needs clang, so its module is part of
//! the repository. `cargo xtask javascript` replaces it. The tests build one too, and run both.

use crate::build;
use crate::cargo::{self, Metadata};
use crate::programs::{self, MODULE, TARGET};
use crate::step::step;
use crate::tools;
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::fs;
use std::hash::{DefaultHasher, Hasher as _};
use std::path::{Path, PathBuf};

/// Names its workspace to cargo.
pub(crate) const WORKSPACE: &str = "--manifest-path=programs/javascript/Cargo.toml";
/// Variables of a C compiler that change what it makes, or how cargo's package `cc` calls it.
const FOREIGN_FLAGS: [&str; 4] = ["CFLAGS", "TARGET_CFLAGS", "CPPFLAGS", "TARGET_CPPFLAGS"];

/// `cargo xtask javascript`: builds the module and puts it beside its source.
pub(crate) fn replace_module() -> Result<()> {
    step("clang for WASI", tools::c_for_wasi)?;
    build::add_wasm_targets()?;
    let module = step("the program javascript", build_module)?;
    let place = cargo::workspace().join("programs/javascript").join(MODULE);
    programs::lay(&module, &place)
}

/// Builds the module with this machine's clang, and returns its path.
pub(crate) fn build_module() -> Result<PathBuf> {
    run("build", &[])?;
    let module = target()?.join(TARGET).join("release/javascript.wasm");
    ensure!(module.is_file(), "cargo has not made {}", module.display());
    Ok(module)
}

/// Checks its source with clippy. It shares the compiled engine with the build.
pub(crate) fn lint() -> Result<()> {
    run("clippy", &["--", "--deny", "warnings"])
}

fn target() -> Result<PathBuf> {
    let target = Metadata::of_workspace()?.target_directory()?;
    Ok(target.join("javascript"))
}

/// Runs cargo for the program. The same source and clang give the same module wherever the clone
/// lies.
fn run(subcommand: &str, flags: &[&str]) -> Result<()> {
    let engine = cargo::workspace().join("programs/javascript/engine");
    // The name of the target is that for clang 14. Newer ones know it too.
    let c_flags = format!("--target=wasm32-wasi -DCHANGES={}", hash_changes(&engine)?);

    programs::run_cargo(subcommand, WORKSPACE, &target()?, |command| {
        command
            .args(flags)
            // Otherwise the package rquickjs-sys would download a C compiler.
            .env("RQUICKJS_SYS_NO_WASI_SDK", "1")
            .env("CC_wasm32_wasip1", engine.join("cc.sh"))
            .env("AR_wasm32_wasip1", "llvm-ar")
            .env("CFLAGS_wasm32_wasip1", c_flags);
        for name in FOREIGN_FLAGS {
            command.env_remove(name);
        }
    })
}

/// Cargo does not know our changes to the engine, but compiles it again if a flag differs.
fn hash_changes(engine: &Path) -> Result<u64> {
    let mut hasher = DefaultHasher::new();
    let mut files = BTreeSet::new();
    for folder in [engine.to_owned(), engine.join("jit")] {
        for entry in fs::read_dir(folder)? {
            files.insert(entry?.path());
        }
    }
    for file in files.iter().filter(|path| path.is_file()) {
        hasher.write(&fs::read(file)?);
    }
    Ok(hasher.finish())
}
