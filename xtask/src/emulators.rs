//! Installs the archives for Windows and for Linux on aarch64 below the target directory, with
//! scripts that start them under Wine and qemu. Tests use such a script like the native binary.

use crate::cargo::workspace;
use crate::cross::System;
use crate::tools::cross::{self, ARM_LIBRARIES, MINGW, QEMU};
use crate::tools::{BIN, servers, succeed};
use crate::{dist, python};
use anyhow::{Context as _, Result};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const SOURCES: &str = "xtask/src/emulators";

/// Returns a script that runs `manyhands.exe`. `native` is the binary for this machine.
pub(crate) fn wine(native: &Path, target: &Path) -> Result<PathBuf> {
    cross::wine()?;
    let binary = install(System::Windows, native, target)?;
    let script = binary.with_file_name("start");
    // A service of the machine has its own folders, and refuses any others.
    let lines = format!(
        "{}case \"$*\" in *--system*) unset MANYHANDS_DATA MANYHANDS_CACHE;; esac\nexec wine {} \"$@\"",
        wine_variables(target),
        quote(&binary)
    );
    write_script(&script, &lines)?;

    let boot = target.join("emulators/wineboot");
    write_script(
        &boot,
        &(wine_variables(target) + "exec wine wineboot --init"),
    )?;
    succeed(&mut Command::new(boot))?;
    let library = wine_prefix(target).join("drive_c/windows/system32/bcryptprimitives.dll");
    if !library.exists() {
        let mut compile = Command::new(MINGW);
        compile.args(["-shared", "process_prng.c", "-ladvapi32", "-o"]);
        succeed(compile.arg(library).current_dir(workspace().join(SOURCES)))?;
    }
    Ok(script)
}

/// Returns a script that runs Python for Windows, with the wheel that [`wine`] has made.
pub(crate) fn python_under_wine(target: &Path) -> Result<PathBuf> {
    let (interpreter, packages) = (
        servers::python_for_windows(target)?,
        target.join("emulators/python-packages"),
    );
    if packages.exists() {
        fs::remove_dir_all(&packages)?;
    }
    // It refuses a wheel with another platform tag.
    let mut pip = Command::new(python::environment(target, &[])?.join("bin/pip"));
    pip.args(["install", "--quiet", "--disable-pip-version-check"])
        .arg("--constraint")
        .arg(workspace().join(python::REQUIREMENTS))
        .args(["--platform=win_amd64", "--python-version=3.12"])
        .args(["--only-binary=:all:", "--no-compile", "--target"])
        .arg(&packages);
    succeed(pip.arg(dist::clients::wheel_for_tests(System::Windows, target)))?;

    let script = target.join("emulators/python");
    let (interpreter, packages) = (quote(&interpreter), quote(&packages));
    // With a pipe, Python has a valid handle for stdin, whatever the caller has.
    let lines = format!(
        "{}export PYTHONPATH=Z:{packages} WINEPATH=Z:{packages}/bin\\;Z:{interpreter}/Library/bin\n\
         : | wine {interpreter}/python.exe \"$@\"",
        wine_variables(target)
    );
    write_script(&script, &lines)?;
    Ok(script)
}

/// Returns a script that runs the binary for aarch64. `native` is the binary for this machine.
pub(crate) fn qemu(native: &Path, target: &Path) -> Result<PathBuf> {
    cross::qemu()?;
    let binary = install(System::LinuxArm, native, target)?;
    let library = binary.with_file_name("own_program.so");
    let mut compile = Command::new(target.join(BIN).join("zig"));
    compile
        .current_dir(workspace().join(SOURCES))
        .args([
            "cc",
            "-target",
            "aarch64-linux-gnu",
            "-O1",
            "-Wall",
            "-Werror",
        ])
        .arg(format!("-DQEMU=\"{QEMU}\""))
        .arg(format!("-DLIBRARIES=\"{ARM_LIBRARIES}\""))
        .args(["-shared", "-fPIC", "own_program.c", "-o"]);
    succeed(compile.arg(&library))?;

    let script = binary.with_file_name("start");
    let lines = format!(
        "export MANYHANDS_CACHE=\"$HOME/cache\"\n\
         exec {QEMU} -L {ARM_LIBRARIES} -E LD_PRELOAD={} {} \"$@\"",
        quote(&library),
        quote(&binary)
    );
    write_script(&script, &lines)?;
    Ok(script)
}

/// Builds and unpacks the archive for a system, and returns its binary.
fn install(system: System, native: &Path, target: &Path) -> Result<PathBuf> {
    let archive = dist::clients::pack_for_tests(system, native, target)?;
    let folder = target.join("emulators");
    let prefix = folder.join(dist::clients::installation_name(system));
    if prefix.exists() {
        fs::remove_dir_all(&prefix)?;
    }
    let module = if system == System::Windows {
        "zipfile"
    } else {
        "tarfile"
    };
    let mut unpack = Command::new("python3");
    unpack.args(["-I", "-m", module, "--extract"]);
    succeed(unpack.arg(archive).arg(folder))?;
    Ok(prefix.join("bin").join(system.binary_name()))
}

/// The folder with Wine's drive C: and its registry.
fn wine_prefix(target: &Path) -> PathBuf {
    target.join("emulators/wine")
}

/// Lines of a script that set up Wine (wine(1)). Its drive Z: is the root folder. All tests share
/// one Windows user, so each keeps its keys and its cache in its own home, as on Linux. Without
/// `mscoree` and `mshtml`, Wine does not offer to download .NET and a browser engine. A desktop
/// (`explorer.exe`) would outlive the command that starts it, and keep that command's stderr open.
fn wine_variables(target: &Path) -> String {
    format!(
        "export PATH=/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8 WINEDEBUG=\"${{WINEDEBUG:--all}}\"\n\
         export WINEPREFIX={} WINEDLLOVERRIDES='explorer.exe,mscoree,mshtml='\n\
         export MANYHANDS_DATA=\"Z:$HOME/.local/share/manyhands\" MANYHANDS_CACHE=\"Z:$HOME/cache\"\n",
        quote(&wine_prefix(target))
    )
}

/// A path as one word of the shell.
fn quote(path: &Path) -> String {
    format!("'{}'", path.to_string_lossy().replace('\'', r"'\''"))
}

fn write_script(file: &Path, lines: &str) -> Result<()> {
    fs::write(file, format!("#!/bin/sh\n{lines}\n"))
        .with_context(|| format!("cannot write {}", file.display()))?;
    succeed(Command::new("chmod").arg("+x").arg(file))
}
