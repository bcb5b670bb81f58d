//! Other people's servers that tests and measurements start on loopback, promtool, cargo-deny,
//! actionlint and other Pythons. They are installed below the target directory, so that no service starts on
//! this machine.

use super::{BIN, apt_get, is_root, runs, succeed};
use anyhow::{Context as _, Result};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Installs MinIO and nginx from conda-forge.
pub(crate) fn minio_and_nginx(target: &Path) -> Result<()> {
    let (packages, programs) = (["minio-server", "nginx"], ["bin/minio", "sbin/nginx"]);
    from_conda_forge(target, "tools/servers", &packages, &programs)
}

/// Installs cargo-deny from conda-forge, unless this machine has it. Compiling it takes minutes.
pub(crate) fn cargo_deny(target: &Path) -> Result<()> {
    if runs("cargo", &["deny", "--version"]) {
        return Ok(());
    }
    from_conda_forge(target, "tools/deny", &["cargo-deny"], &["bin/cargo-deny"])
        .context("cargo-deny is missing: install it (cargo install --locked cargo-deny)")
}

/// Installs actionlint from conda-forge, unless this machine has it.
pub(crate) fn actionlint(target: &Path) -> Result<()> {
    if runs("actionlint", &["-version"]) {
        return Ok(());
    }
    from_conda_forge(
        target,
        "tools/actionlint",
        &["actionlint"],
        &["bin/actionlint"],
    )
    .context("actionlint is missing: install it, or micromamba")
}

/// Returns the interpreter of a version such as `3.10`: this machine's, or one from conda-forge.
pub(crate) fn python(version: &str, target: &Path) -> Result<PathBuf> {
    let name = format!("python{version}");
    if runs(&name, &["-c", "import ensurepip"]) {
        return Ok(name.into());
    }
    let folder = target.join(format!("tools/interpreter-{version}"));
    let interpreter = folder.join("bin").join(&name);
    if !interpreter.is_file() {
        succeed(create(&folder).arg(format!("python={version}")))
            .with_context(|| format!("{name} is missing: install it, or micromamba"))?;
    }
    Ok(interpreter)
}

/// Installs Python for Windows from conda-forge, and returns its folder.
pub(crate) fn python_for_windows(target: &Path) -> Result<PathBuf> {
    let folder = target.join("tools/python-for-windows");
    if !folder.join("python.exe").is_file() {
        succeed(create(&folder).args(["--platform", "win-64", "python=3.12"]))?;
    }
    Ok(folder)
}

/// A command that makes an environment in `folder` with the packages that are added to it.
fn create(folder: &Path) -> Command {
    let mut create = Command::new("micromamba");
    create
        .args(["create", "--yes", "--quiet", "--override-channels"])
        .args(["--channel", "conda-forge", "--prefix"])
        .arg(folder);
    create
}

fn from_conda_forge(target: &Path, folder: &str, packages: &[&str], paths: &[&str]) -> Result<()> {
    let folder = target.join(folder);
    let mut programs = paths.iter().map(|path| folder.join(path));
    if !programs.clone().all(|program| program.is_file()) {
        succeed(create(&folder).args(packages))?;
    }
    programs.try_for_each(|program| link(target, &program))
}

/// Takes promtool from Debian's package of Prometheus. That of conda-forge lacks it.
pub(crate) fn promtool(target: &Path) -> Result<()> {
    let folder = target.join("tools/prometheus");
    let program = folder.join("usr/bin/promtool");
    if !program.is_file() {
        std::fs::create_dir_all(&folder).context("cannot make a folder for tools")?;
        let script = "apt-get download -qq prometheus && dpkg -x prometheus_*.deb . && rm ./*.deb";
        let unpack = || succeed(Command::new("sh").args(["-c", script]).current_dir(&folder));
        match unpack() {
            Err(_) if is_root() => apt_get(&["update"]).and_then(|()| unpack())?,
            unpacked => unpacked?,
        }
    }
    link(target, &program)
}

/// Puts a program into the search path of the tests.
fn link(target: &Path, program: &Path) -> Result<()> {
    let bin = target.join(BIN);
    std::fs::create_dir_all(&bin).context("cannot make a folder for tools")?;
    let link = bin.join(program.file_name().context("a program has a name")?);
    if !link.exists() {
        super::symlink(program, &link)?;
    }
    Ok(())
}
