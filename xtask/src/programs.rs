//! The guest programs: built for WASI, laid where the coordinator embeds them.
//!
//! A program's hash is public, so the same source must give the same module wherever the clone
//! lies: no path of this machine may get into it, and no flags from the environment may change it.
//!
//! The build script of the crate `bundle` includes this file, so it uses only `std` and `anyhow`.

use crate::cargo;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, io};

/// What programs are built for.
pub(crate) const TARGET: &str = "wasm32-wasip1";
/// Names the programs' own workspace to cargo.
pub(crate) const WORKSPACE: &str = "--manifest-path=programs/Cargo.toml";
/// Where that workspace is built.
pub(crate) const TARGET_DIR: &str = "--target-dir=target/programs";
/// A package here with this file is a program. That of Python is no package, and not built in.
const MANIFEST: &str = "manifest.json";
const PACKAGE: &str = "Cargo.toml";
/// What is known of it beside the manifest.
const NOTES: &str = "notes.json";
/// Its module, where it is embedded. One beside its source is embedded as it is.
pub(crate) const MODULE: &str = "program.wasm";

/// Whether a build includes the package `kernels`. Only tests and benchmarks run its modules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kernels {
    With,
    Without,
}

/// Builds all programs into `folder`, each as `program.wasm`, `manifest.json` and `notes.json`.
/// Files that have not changed are not touched, so that cargo builds nothing needlessly. `target` is
/// cargo's target directory.
pub(crate) fn build(folder: &Path, target: &Path, kernels: Kernels) -> Result<()> {
    let source = source();
    let names = names(&source)?;
    let target = target.join("programs");
    run_cargo("build", WORKSPACE, &target, |command| {
        if kernels == Kernels::Without {
            command.args(["--workspace", "--exclude", "kernels"]);
        }
    })?;
    let modules = target.join(TARGET).join("release");
    for name in &names {
        let to = folder.join(name);
        fs::create_dir_all(&to).with_context(|| format!("cannot create {}", to.display()))?;
        let made_before = source.join(name).join(MODULE);
        let module = if made_before.is_file() {
            made_before
        } else {
            modules.join(name).with_extension("wasm")
        };
        lay(&module, &to.join(MODULE))?;
        for file in [MANIFEST, NOTES] {
            lay(&source.join(name).join(file), &to.join(file))?;
        }
    }
    remove_others(folder, &names)
}

/// The folder with the sources of all programs.
fn source() -> PathBuf {
    cargo::workspace().join("programs")
}

/// The programs by their folders.
fn names(source: &Path) -> Result<BTreeSet<OsString>> {
    let folders = fs::read_dir(source);
    let folders = folders.with_context(|| format!("cannot list {}", source.display()))?;
    let mut names = BTreeSet::new();
    for folder in folders {
        let folder = folder.with_context(|| format!("cannot list {}", source.display()))?;
        let has = |file| folder.path().join(file).is_file();
        if has(MANIFEST) && has(PACKAGE) {
            names.insert(folder.file_name());
        }
    }
    ensure!(!names.is_empty(), "{} has no program", source.display());
    Ok(names)
}

/// Runs cargo for a workspace of programs, such as [`WORKSPACE`], which is built in the folder
/// `target`. `prepare` can add to the command.
pub(crate) fn run_cargo(
    subcommand: &str,
    workspace: &str,
    target: &Path,
    prepare: impl FnOnce(&mut Command),
) -> Result<()> {
    let settings = ["--release", "--locked", "--target", TARGET];
    let mut command = cargo::command(&[&[subcommand, workspace], &settings[..]].concat());
    command
        .arg("--target-dir")
        .arg(target)
        .env_remove("RUSTFLAGS")
        // It overrides the profile, also that for releases.
        .env("CARGO_INCREMENTAL", "0")
        .env("CARGO_ENCODED_RUSTFLAGS", flags(&source())?)
        .stdin(Stdio::null());
    prepare(&mut command);
    let status = command.status().context("cannot start cargo")?;
    ensure!(
        status.success(),
        "cargo {subcommand} {workspace} ended with {status}"
    );
    Ok(())
}

/// Flags that replace the paths of this machine: of the `source`, of cargo's packages and of the
/// standard library.
pub(crate) fn flags(source: &Path) -> Result<OsString> {
    let mut flags = OsString::new();
    for (from, to) in [
        (source.to_owned(), "/programs"),
        (cargo_home()?, "/cargo"),
        (sysroot()?, "/rust"),
    ] {
        if !flags.is_empty() {
            flags.push("\u{1f}");
        }
        flags.push("--remap-path-prefix=");
        flags.push(from);
        flags.push("=");
        flags.push(to);
    }
    Ok(flags)
}

fn cargo_home() -> Result<PathBuf> {
    if let Some(home) = env::var_os("CARGO_HOME") {
        return Ok(home.into());
    }
    let home = env::home_dir().context("there is no home directory; set CARGO_HOME")?;
    Ok(home.join(".cargo"))
}

fn sysroot() -> Result<PathBuf> {
    let output = Command::new("rustc").args(["--print", "sysroot"]).output();
    let output = output.context("cannot start rustc")?;
    let path = String::from_utf8(output.stdout).context("rustc's sysroot is not UTF-8")?;
    Ok(path.trim().into())
}

/// Copies a file unless the copy has the same bytes.
pub(crate) fn lay(from: &Path, to: &Path) -> Result<()> {
    let bytes = fs::read(from).with_context(|| format!("cannot read {}", from.display()))?;
    if fs::read(to).is_ok_and(|present| present == bytes) {
        return Ok(());
    }
    fs::write(to, bytes).with_context(|| format!("cannot write {}", to.display()))
}

/// Removes programs that are no more.
fn remove_others(folder: &Path, names: &BTreeSet<OsString>) -> Result<()> {
    let remove = || -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() && !names.contains(&entry.file_name()) {
                fs::remove_dir_all(entry.path())?;
            }
        }
        Ok(())
    };
    remove().with_context(|| format!("cannot clean up {}", folder.display()))
}
