//! `cargo xtask dist`: a tarball, a Debian package and a wheel, for the machine that builds them.
//! With `--target`, packages without the server for other systems.

pub(crate) mod clients;
mod debian;
mod notices;
mod prefix;

use crate::build;
use crate::cargo::{Metadata, workspace};
use crate::cross::System;
use crate::python;
use crate::step::step;
use crate::tools::output;
use anyhow::{Context as _, Result};
use clap::{Args, ValueEnum as _};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Flags of `cargo xtask dist`.
#[derive(Debug, Args)]
pub(crate) struct DistArgs {
    /// Pack this binary instead of building one
    #[arg(long, value_name = "FILE")]
    binary: Option<PathBuf>,
    /// Maintainer of the Debian package [default: the author of the last commit]
    #[arg(long, value_name = "NAME <EMAIL>")]
    maintainer: Option<String>,
    /// Build archives and wheels without the server for these systems, in target/downloads
    #[arg(long, num_args = 1.., conflicts_with_all = ["binary", "maintainer"])]
    target: Vec<System>,
    /// Like --target with all systems
    #[arg(long, conflicts_with_all = ["binary", "maintainer", "target"])]
    all_targets: bool,
}

/// Packs `manyhands`, which it builds first.
pub(crate) fn run(args: &DistArgs) -> Result<()> {
    let target = Metadata::of_workspace()?.target_directory()?;
    if args.all_targets {
        return clients::run(System::value_variants(), &target);
    }
    if !args.target.is_empty() {
        return clients::run(&args.target, &target);
    }
    let binary = if let Some(binary) = &args.binary {
        binary.clone()
    } else {
        build::release()?;
        target.join("release/manyhands")
    };
    let release = Release::of_last_commit(args.maintainer.clone())?;
    for package in pack(
        &binary,
        &target,
        &target.join("dist"),
        &release,
        Effort::Best,
    )? {
        println!("{}", package.display());
    }
    Ok(())
}

/// Packs a binary of the tests, quickly, and returns the folder with the packages.
pub(crate) fn pack_for_tests(binary: &Path, target: &Path) -> Result<PathBuf> {
    let folder = target.join("dist/tests");
    let release = Release::of_last_commit(None)?;
    pack(binary, target, &folder, &release, Effort::Least)?;
    Ok(folder)
}

/// How much time compression may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Effort {
    Best,
    Least,
}

/// What the packages say of their origin.
#[derive(Debug)]
struct Release {
    /// Time of the last commit, in seconds since 1970. All files get it, so that the same commit
    /// makes the same packages.
    time: String,
    /// The same as Debian writes it.
    date: String,
    maintainer: String,
}

impl Release {
    fn of_last_commit(maintainer: Option<String>) -> Result<Self> {
        let mut git = Command::new("git");
        git.current_dir(workspace())
            .args(["log", "-1", "--format=%ct%n%cD%n%an <%ae>"]);
        let commit = output(&mut git).context("packages are made in a clone")?;
        let mut lines = commit.lines().map(str::to_owned);
        let mut line = || lines.next().context("git log says too little");
        Ok(Self {
            time: line()?,
            date: line()?,
            maintainer: maintainer.map_or_else(line, Ok)?,
        })
    }
}

/// Makes all packages in `folder`, which is emptied before.
fn pack(
    binary: &Path,
    target: &Path,
    folder: &Path,
    release: &Release,
    effort: Effort,
) -> Result<[PathBuf; 3]> {
    let python = step("the program python", || {
        python::program(binary, target, &[])
    })?;
    if folder.exists() {
        fs::remove_dir_all(folder).with_context(|| format!("cannot empty {}", folder.display()))?;
    }
    let name = format!(
        "manyhands-{}-{}-{}",
        env!("CARGO_PKG_VERSION"),
        std::env::consts::ARCH,
        std::env::consts::OS
    );
    let prefix = folder.join(&name);
    step("files of an installation", || {
        prefix::fill(&prefix, binary, &python)
    })?;
    let tarball = step("tarball", || make_tarball(folder, &name, release, effort))?;
    let package = step("Debian package", || {
        debian::make(&prefix, folder, release, effort)
    })?;
    let wheel = step("wheel", || {
        let glibc = debian::glibc(&prefix.join("bin/manyhands"))?;
        let platform = ("MANYHANDS_GLIBC", glibc.unwrap_or_default());
        make_wheel(&prefix, target, folder, release, platform)
    })?;
    fs::remove_dir_all(&prefix)?;
    Ok([tarball, package, wheel])
}

/// The client for Python, with the binary and the program. `hatch_build.py` adds them, and takes
/// the wheel's platform from the variable with this name and value.
fn make_wheel(
    prefix: &Path,
    target: &Path,
    folder: &Path,
    release: &Release,
    (name, value): (&str, String),
) -> Result<PathBuf> {
    let mut hatchling = Command::new(python::environment(target, &[])?.join("bin/hatchling"));
    hatchling
        .current_dir(workspace().join("clients/python"))
        .env("MANYHANDS_PREFIX", prefix)
        .env(name, value)
        .env("SOURCE_DATE_EPOCH", &release.time)
        .env("PYTHONDONTWRITEBYTECODE", "1")
        .args(["build", "--target", "wheel", "--directory"]);
    Ok(output(hatchling.arg(folder))?.trim().into())
}

fn make_tarball(folder: &Path, name: &str, release: &Release, effort: Effort) -> Result<PathBuf> {
    let tarball = folder.join(format!("{name}.tar.gz"));
    let gzip = match effort {
        Effort::Best => "gzip --no-name --best",
        Effort::Least => "gzip --no-name --fast",
    };
    let mut tar = Command::new("tar");
    tar.args(["--create", "--sort=name", "--format=gnu"])
        .args(["--owner=0", "--group=0", "--numeric-owner"])
        .arg(format!("--mtime=@{}", release.time))
        .arg(format!("--use-compress-program={gzip}"))
        .arg("--file")
        .arg(&tarball)
        .arg("--directory")
        .arg(folder)
        .arg(name);
    output(&mut tar)?;
    Ok(tarball)
}
