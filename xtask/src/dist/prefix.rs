//! The files of an installation, below a prefix such as `/usr/local`.

use super::{notices, output};
use crate::cargo::workspace;
use crate::cross::System;
use anyhow::{Context as _, Result};
use std::fs;
use std::path::Path;
use std::process::Command;

/// Where the completions of each shell go. The first three shells look there by themselves.
const COMPLETIONS: [(&str, &str); 5] = [
    ("bash", "share/bash-completion/completions/manyhands"),
    ("fish", "share/fish/vendor_completions.d/manyhands.fish"),
    ("zsh", "share/zsh/site-functions/_manyhands"),
    ("elvish", "share/manyhands/completions/manyhands.elv"),
    ("powershell", "share/manyhands/completions/manyhands.ps1"),
];

/// What is copied from the workspace.
const COPIES: [(&str, &str); 14] = [
    (
        "packaging/manyhands.service",
        "lib/systemd/system/manyhands.service",
    ),
    (
        "packaging/manyhands-storage.service",
        "lib/systemd/system/manyhands-storage.service",
    ),
    (
        "packaging/manyhands-volunteer.service",
        "lib/systemd/system/manyhands-volunteer.service",
    ),
    (
        "packaging/manyhands-backup.service",
        "lib/systemd/system/manyhands-backup.service",
    ),
    (
        "packaging/manyhands-backup.timer",
        "lib/systemd/system/manyhands-backup.timer",
    ),
    (
        "packaging/manyhands-storage-backup.service",
        "lib/systemd/system/manyhands-storage-backup.service",
    ),
    (
        "packaging/manyhands-storage-backup.timer",
        "lib/systemd/system/manyhands-storage-backup.timer",
    ),
    ("packaging/sysusers.conf", "lib/sysusers.d/manyhands.conf"),
    ("packaging/alerts.yml", "share/manyhands/alerts.yml"),
    (
        "packaging/nginx-cluster.conf",
        "share/manyhands/nginx-cluster.conf",
    ),
    ("docs/operations.md", "share/doc/manyhands/operations.md"),
    ("CHANGELOG.md", "share/doc/manyhands/CHANGELOG.md"),
    ("LICENSE-APACHE", "share/doc/manyhands/LICENSE-APACHE"),
    ("LICENSE-MIT", "share/doc/manyhands/LICENSE-MIT"),
];

const DOCUMENTS: &str = "share/doc/manyhands";
/// File with the licences of packages by others, beside the other documents.
const NOTICES: &str = "THIRD-PARTY-LICENSES";
/// Those that `programs/python/NOTICE` names. Pyodide's package lacks their texts.
const PYTHON_LICENCES: &str =
    "PSF-2.0 MPL-2.0 MIT Apache-2.0 Zlib bzip2-1.0.6 BSD-2-Clause BSD-3-Clause";

/// Fills the folder `prefix`, which must not exist yet. `python` is the file of that program.
pub(super) fn fill(
    prefix: &Path,
    binary: &Path,
    python: &Path,
    runtime_licences: Option<&Path>,
) -> Result<()> {
    let installed = prefix.join("bin/manyhands");
    create_parent(&installed)?;
    // Two thirds of the binary are names for debuggers.
    output(Command::new("strip").arg("-o").arg(&installed).arg(binary))?;
    for (from, to) in COPIES {
        copy(from, &prefix.join(to))?;
    }
    let guide = workspace().join("docs/operations");
    output(
        Command::new("cp")
            .arg("-R")
            .arg(guide)
            .arg(prefix.join(DOCUMENTS)),
    )?;
    if let Some(file) = runtime_licences {
        add_runtime_licences(prefix, file)?;
    }
    complete(prefix, &installed, python, None)
}

/// Adds all other files to a `prefix` that has a binary for another `system`. `native`
/// is a binary for this machine, and `runtime` has the licences of the C runtime.
pub(super) fn fill_for_other_system(
    prefix: &Path,
    system: System,
    native: &Path,
    python: &Path,
    runtime: &Path,
) -> Result<()> {
    let documents = prefix.join(DOCUMENTS);
    for name in ["CHANGELOG.md", "LICENSE-APACHE", "LICENSE-MIT"] {
        copy(name, &documents.join(name))?;
    }
    add_runtime_licences(prefix, runtime)?;
    complete(prefix, native, python, Some(system))
}

fn add_runtime_licences(prefix: &Path, file: &Path) -> Result<()> {
    let copied = fs::copy(file, prefix.join(DOCUMENTS).join("C-RUNTIME-LICENSES"));
    copied.with_context(|| format!("cannot copy {}", file.display()))?;
    Ok(())
}

/// Adds what every installation has. `system` is that of the binary, unless it is for this machine.
fn complete(prefix: &Path, native: &Path, python: &Path, system: Option<System>) -> Result<()> {
    for (shell, path) in COMPLETIONS {
        let path = prefix.join(path);
        create_parent(&path)?;
        let script = output(Command::new(native).args(["completions", shell]))?;
        fs::write(&path, script).with_context(|| format!("cannot write {}", path.display()))?;
    }
    let pages = prefix.join("share/man/man1");
    output(Command::new(native).arg("man").arg(pages))?;
    let documents = prefix.join(DOCUMENTS);
    fs::copy(python, prefix.join("share/manyhands/python.wasm"))?;
    let mut licences = fs::read_to_string(python.with_extension("licenses"))?;
    for name in PYTHON_LICENCES.split(' ') {
        let text = spdx::license_id(name).context(name)?.text();
        licences.extend(["\n", &"-".repeat(80), "\n", name, "\n\n", text]);
    }
    fs::write(documents.join("PYTHON-LICENSES"), licences)?;
    notices::write(&documents, NOTICES, system)?;
    // The umask of this user must not decide who may read the files.
    let mut chmod = Command::new("chmod");
    output(chmod.args(["-R", "u=rwX,go=rX"]).arg(prefix))?;
    Ok(())
}

/// Copies a file of the workspace.
pub(super) fn copy(from: &str, to: &Path) -> Result<()> {
    create_parent(to)?;
    let copied = fs::copy(workspace().join(from), to);
    copied.with_context(|| format!("cannot copy {from} to {}", to.display()))?;
    Ok(())
}

pub(super) fn create_parent(file: &Path) -> Result<()> {
    let folder = file.parent().context("a file lies in a folder")?;
    fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))
}
