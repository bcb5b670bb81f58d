//! The npm package in `clients/javascript`: its tools, its lints and its tarball.

use crate::cargo::workspace;
use crate::tools::{self, output, succeed};
use anyhow::{Result, ensure};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Name of the file that `npm pack` writes.
pub(crate) const TARBALL: &str = concat!("manyhands-compute-", env!("CARGO_PKG_VERSION"), ".tgz");

/// Installs the packages of the lock file into the package's `node_modules`.
pub(crate) fn install() -> Result<()> {
    tools::install_npm()?;
    let flags = ["--prefer-offline", "--no-audit", "--no-fund"];
    output(npm().args(["ci", "--ignore-scripts"]).args(flags)).map(drop)
}

/// Runs tsc, the linter and the check of the format.
pub(crate) fn lint() -> Result<()> {
    install()?;
    succeed(npm().args(["run", "--silent", "lint"]))
}

/// Compiles and packs the package into `folder`, and returns the tarball.
pub(crate) fn pack(folder: &Path) -> Result<PathBuf> {
    install()?;
    let flags = ["--loglevel=error", "--pack-destination"];
    output(npm().arg("pack").args(flags).arg(folder))?;

    let tarball = folder.join(TARBALL);
    ensure!(
        tarball.is_file(),
        "npm has not written {TARBALL}: update the version in clients/javascript/package.json"
    );
    Ok(tarball)
}

fn npm() -> Command {
    let mut command = Command::new("npm");
    command.current_dir(workspace().join("clients/javascript"));
    command
}
