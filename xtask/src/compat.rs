//! `cargo xtask compat`: tests processes of the released versions together with current ones.

use crate::build;
use crate::cargo::{self, Metadata, workspace};
use crate::step::step;
use crate::tools::succeed;
use anyhow::{Context as _, Result, ensure};
use clap::Args;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The compiler of formats 1 to 6. Another one would build other modules from their source.
pub(crate) const RELEASED_TOOLCHAIN: &str = "1.95.0";

struct Release {
    /// Number of its data format.
    format: u8,
    commit: &'static str,
    /// Starts of the names in `released::mixed` that are about what only another release lacks or has.
    other_tests: &'static [&'static str],
}

const RELEASES: [Release; 6] = [
    Release {
        format: 1,
        commit: "72f6ddcb4a40aafb95344a11dcb5aed105be6c39",
        other_tests: &["resuming::", "standing::", "sums::"],
    },
    Release {
        format: 2,
        commit: "121d0cb89d819249f7620df4c9f89c232ee3dd34",
        other_tests: &["resuming::", "sources::", "sums::"],
    },
    Release {
        format: 3,
        commit: "74535483ed97e8ecbed906252533e2c86a5b2b17",
        other_tests: &["capacity::", "files::", "sources::", "standing::an_empty"],
    },
    Release {
        format: 4,
        commit: "6f7fd517c17d03f9e3d9840e7f21a10c068ab7c3",
        other_tests: &[
            "capacity::",
            "files::",
            "policies::",
            "sources::",
            "standing::an_empty",
        ],
    },
    Release {
        format: 5,
        commit: "2883652b0859024e38cc4bf69c8c5d584048289a",
        other_tests: &[
            "capacity::",
            "files::",
            "policies::",
            "sources::",
            "standing::an_empty",
        ],
    },
    Release {
        format: 6,
        commit: "b57f551e8db45c7b245ccf22e7c846337967d7d3",
        other_tests: &[
            "capacity::",
            "files::",
            "policies::",
            "sources::",
            "standing::an_empty",
            "stolen::",
        ],
    },
];

#[derive(Debug, Args)]
pub(crate) struct CompatArgs {
    /// Test only the release with this data format [default: all]
    #[arg(long, value_name = "N")]
    format: Option<u8>,
    /// Binary of that release, or without --format of the first one. Only this binary is tested
    /// [default: built once below the target directory]
    #[arg(long, value_name = "FILE")]
    released: Option<PathBuf>,
}

/// Builds the releases and this version, and runs the tests that need two versions.
pub(crate) fn run(args: &CompatArgs) -> Result<()> {
    let target = Metadata::read()?.target_directory()?;
    let only = args.format.or(args.released.is_some().then_some(1));
    let is_wanted = |release: &&Release| only.is_none_or(|only| only == release.format);
    let releases: Vec<&Release> = RELEASES.iter().filter(is_wanted).collect();
    ensure!(
        !releases.is_empty(),
        "the released formats are 1 to {}",
        RELEASES.len()
    );
    for release in releases {
        let binary = match &args.released {
            Some(file) => std::path::absolute(file).context("cannot tell where --released lies")?,
            None => build_released(&target.join("released").join(release.commit), release)?,
        };
        ensure!(binary.is_file(), "there is no {}", binary.display());
        build::guest_programs()?;
        let format = release.format.to_string();
        step(
            &format!("processes of format {format} with present ones"),
            || {
                let args = ["test", "--workspace", "--locked", "--test", "end_to_end"];
                let which = ["--", "--ignored", "released::mixed::"];
                let mut tests = cargo::linted(&[&args[..], &which].concat());
                for name in release.other_tests {
                    tests.arg(format!("--skip=released::mixed::{name}"));
                }
                tests.env("MANYHANDS_RELEASED", &binary);
                succeed(tests.env("MANYHANDS_RELEASED_FORMAT", &format))
            },
        )?;
    }
    Ok(())
}

/// Binary of a release, built by that version's own xtask.
fn build_released(folder: &Path, release: &Release) -> Result<PathBuf> {
    let binary = folder.join("target/release/manyhands");
    if binary.is_file() {
        return Ok(binary);
    }
    step("source of the released version", || unpack(folder, release))?;
    step("the released version", || {
        let mut build = cargo::command(&["run", "--locked", "--package", "xtask", "--", "build"]);
        build.current_dir(folder);
        build.env("RUSTUP_TOOLCHAIN", RELEASED_TOOLCHAIN);
        succeed(build.env("CARGO_TARGET_DIR", folder.join("target")))
    })?;
    Ok(binary)
}

fn unpack(folder: &Path, release: &Release) -> Result<()> {
    let Release { format, commit, .. } = release;
    ensure!(
        has_commit(commit)?,
        "this clone does not have the released commit {commit}: get the whole history with `git fetch --unshallow`, or name a binary of it with --format {format} --released FILE"
    );
    unpack_commit(folder, commit)
}

pub(crate) fn has_commit(commit: &str) -> Result<bool> {
    let object = format!("{commit}^{{commit}}");
    let mut find = Command::new("git");
    find.current_dir(workspace())
        .args(["cat-file", "-e", &object]);
    let found = find.stderr(Stdio::null()).status();
    Ok(found.context("cannot start git")?.success())
}

pub(crate) fn unpack_commit(folder: &Path, commit: &str) -> Result<()> {
    std::fs::create_dir_all(folder).with_context(|| format!("cannot make {}", folder.display()))?;
    let archive = folder.join("source.tar");
    let mut pack = Command::new("git");
    pack.current_dir(workspace())
        .args(["archive", "--format=tar", "--output"])
        .arg(&archive)
        .arg(commit);
    succeed(&mut pack)?;
    let mut tar = Command::new("tar");
    tar.current_dir(folder).args(["--extract", "--file"]);
    succeed(tar.arg(&archive))
}
