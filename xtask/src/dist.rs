//! `cargo xtask dist`: a tarball, a Debian package and a wheel for the machine that builds them,
//! and the npm package. With `--target`, packages for other systems.

pub(crate) mod clients;
mod debian;
mod notices;
mod prefix;

use crate::build;
use crate::cargo::{Metadata, workspace};
use crate::cross::System;
use crate::step::step;
use crate::tools::{self, output, runs};
use crate::{node_client, python, wheels};
use anyhow::{Context as _, Result, ensure};
use clap::{Args, ValueEnum as _};
use sha2::{Digest as _, Sha256};
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const CHECKSUMS: &str = "SHA256SUMS";

/// Flags of `cargo xtask dist`.
#[derive(Debug, Args)]
pub(crate) struct DistArgs {
    /// Pack this binary instead of building one
    #[arg(long, value_name = "FILE")]
    binary: Option<PathBuf>,
    /// Licences of the C runtime in that binary, if zig has linked it
    #[arg(long, value_name = "FILE", requires = "binary")]
    runtime_licences: Option<PathBuf>,
    /// Maintainer of the Debian package [default: the author of the last commit]
    #[arg(long, value_name = "NAME <EMAIL>")]
    maintainer: Option<String>,
    /// Build archives and wheels for these systems, in target/downloads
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
    // What is missing must be reported before an hour of compiling.
    let release = Release::of_last_commit(args.maintainer.clone())?;
    step("tools", || check_tools(&target))?;
    if !has_gnu_tar() {
        eprintln!("There will be no tarball, because GNU tar is missing.");
    }
    if !debian::can_make() {
        eprintln!("There will be no Debian package, because dpkg is missing.");
    }
    let binary = if let Some(binary) = &args.binary {
        binary.clone()
    } else {
        build::release()?;
        target.join("release/manyhands")
    };
    for package in pack(
        &binary,
        args.runtime_licences.as_deref(),
        &target,
        &target.join("dist"),
        &release,
        Effort::Best,
    )? {
        println!("{}", package.display());
    }
    Ok(())
}

/// Fails unless this machine has the tools that every package needs.
fn check_tools(target: &Path) -> Result<()> {
    ensure!(
        cfg!(unix),
        "packages for Windows are made on Linux: cargo xtask dist --target {}",
        System::Windows.triple()
    );
    tools::c_compiler()?;
    // macOS has other versions of them, which come with its compiler.
    if cfg!(target_os = "linux") {
        for tool in ["strip", "objdump"] {
            ensure!(
                runs(tool, &["--version"]),
                "{tool} is missing: install binutils"
            );
        }
    }
    node_client::install()?;
    python::environment(target, &[])?;
    wheels::fill(target, false).map(drop)
}

/// Other versions of tar lack the options that make an archive reproducible.
fn has_gnu_tar() -> bool {
    output(Command::new("tar").arg("--version")).is_ok_and(|version| version.contains("GNU tar"))
}

/// Lists the SHA-256 of these files of `folder`, as `sha256sum` does. Returns the list's file.
fn write_checksums(folder: &Path, files: &[PathBuf]) -> Result<PathBuf> {
    let mut list = String::new();
    for file in files {
        let bytes = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        for byte in Sha256::digest(bytes) {
            write!(list, "{byte:02x}")?;
        }
        let name = file.file_name().context("a package has a name")?;
        writeln!(list, "  {}", name.display())?;
    }
    let file = folder.join(CHECKSUMS);
    fs::write(&file, list).with_context(|| format!("cannot write {}", file.display()))?;
    Ok(file)
}

/// Packs a binary of the tests, quickly, and returns the folder with the packages.
pub(crate) fn pack_for_tests(binary: &Path, target: &Path) -> Result<PathBuf> {
    let folder = target.join("dist/tests");
    let release = Release::of_last_commit(None)?;
    pack(binary, None, target, &folder, &release, Effort::Least)?;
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

/// Makes the packages that this machine can make, and their checksums. `folder` is emptied first.
fn pack(
    binary: &Path,
    runtime_licences: Option<&Path>,
    target: &Path,
    folder: &Path,
    release: &Release,
    effort: Effort,
) -> Result<Vec<PathBuf>> {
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
        prefix::fill(&prefix, binary, &python, runtime_licences)
    })?;
    let mut packages = vec![step("wheel", || {
        let mut glibc = None;
        if cfg!(target_os = "linux") {
            glibc = debian::glibc(&prefix.join("bin/manyhands"))?;
        }
        let platform = ("MANYHANDS_GLIBC", glibc.unwrap_or_default());
        make_wheel(&prefix, target, folder, release, platform)?;
        wheel_in(folder)
    })?];
    packages.push(step("npm package", || node_client::pack(folder))?);
    if has_gnu_tar() {
        packages.push(step("tarball", || {
            make_tarball(folder, &name, release, effort)
        })?);
    }
    if debian::can_make() {
        let make = || debian::make(&prefix, folder, release, effort);
        packages.push(step("Debian package", make)?);
    }
    fs::remove_dir_all(&prefix)?;
    packages.push(write_checksums(folder, &packages)?);
    Ok(packages)
}

/// The client for Python, with the binary and the program. `hatch_build.py` adds them, and takes
/// the wheel's platform from the variable with this name and value.
fn make_wheel(
    prefix: &Path,
    target: &Path,
    folder: &Path,
    release: &Release,
    (name, value): (&str, String),
) -> Result<()> {
    let mut hatchling = Command::new(python::environment(target, &[])?.join("bin/hatchling"));
    hatchling
        .current_dir(workspace().join("clients/python"))
        .env("MANYHANDS_PREFIX", prefix)
        .env(name, value)
        .env("SOURCE_DATE_EPOCH", &release.time)
        .env("PYTHONDONTWRITEBYTECODE", "1")
        .args(["build", "--target", "wheel", "--directory"]);
    output(hatchling.arg(folder)).map(drop)
}

/// The wheel in a folder that has only one.
fn wheel_in(folder: &Path) -> Result<PathBuf> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.extension().is_some_and(|ending| ending == "whl") {
            return Ok(path);
        }
    }
    anyhow::bail!("hatchling has written no wheel to {}", folder.display())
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
