//! `manyhands` without its feature `server`: a client and volunteer only.

use crate::cargo::{self, Metadata, compiled_once, linted};
use crate::cross::System;
use anyhow::{Context as _, Result, ensure};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Arguments of cargo that select this form.
const FORM: [&str; 4] = [
    "--locked",
    "--package",
    "manyhands",
    "--no-default-features",
];

/// Packages that only servers need.
const SERVER_PACKAGES: [&str; 7] = [
    "coordinator",
    "storage-node",
    "server",
    "axum",
    "object_store",
    "pulldown-cmark",
    "sqlx",
];

/// Checks that this form needs no server package and compiles for Windows without warnings. That
/// covers both the code for Windows and the code that replaces the server.
pub(crate) fn check() -> Result<()> {
    let tree = ["tree", "--edges=normal,build", "--prefix=none"];
    let mut tree = cargo::command(&[&tree[..], &FORM].concat());
    let tree = tree.stderr(Stdio::inherit()).output();
    let tree = tree.context("cannot start cargo")?;
    ensure!(
        tree.status.success(),
        "cargo tree ended with {}",
        tree.status
    );
    for line in String::from_utf8_lossy(&tree.stdout).lines() {
        let package = line.split(' ').next().unwrap_or_default();
        ensure!(
            !SERVER_PACKAGES.contains(&package),
            "manyhands depends on {package} without its feature `server`"
        );
    }
    // Build scripts compile C for the target even in a check.
    System::Windows.install_tools(&Metadata::of_workspace()?.target_directory()?)?;
    let check = ["check", "--target", System::Windows.triple()];
    cargo::finish(compiled_once(linted(&[&check[..], &FORM].concat())))
}

/// Builds this form alone, as users do, and returns the binary. It has its own target directory, so
/// that it does not replace the full binary. `cargo` makes the command, with or without lints.
pub(crate) fn build(target: &Path, cargo: fn(&[&str]) -> Command) -> Result<PathBuf> {
    let target = target.join("client-only");
    let mut build = compiled_once(cargo(&[&["build"][..], &FORM].concat()));
    build.arg("--target-dir").arg(&target);
    cargo::finish(build)?;
    Ok(target.join("debug/manyhands"))
}
