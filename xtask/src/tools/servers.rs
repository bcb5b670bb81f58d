//! Other people's servers that tests and measurements start on loopback, and promtool. They are
//! installed below the target directory, so that no service starts on this machine.

use super::{BIN, apt_get, is_root, succeed};
use anyhow::{Context as _, Result};
use std::path::Path;
use std::process::Command;

/// Installs MinIO and nginx from conda-forge.
pub(crate) fn minio_and_nginx(target: &Path) -> Result<()> {
    let folder = target.join("tools/servers");
    let programs = ["bin/minio", "sbin/nginx"].map(|path| folder.join(path));
    if !programs.iter().all(|program| program.is_file()) {
        let mut create = Command::new("micromamba");
        create
            .args(["create", "--yes", "--quiet", "--override-channels"])
            .args(["--channel", "conda-forge", "--prefix"])
            .arg(&folder)
            .args(["minio-server", "nginx"]);
        succeed(&mut create)?;
    }
    programs.iter().try_for_each(|one| link(target, one))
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
        std::os::unix::fs::symlink(program, link)?;
    }
    Ok(())
}
