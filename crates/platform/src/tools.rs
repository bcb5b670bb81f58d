//! Programs of the user that have other names on Windows.

use std::process::Command;

/// On Windows, environments and the installer of python.org have no `python3`.
pub const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };
/// On Windows, npm and what it installs are batch files. [`Command`] only tries the ending `.exe`.
pub const NPM: &str = if cfg!(windows) { "npm.cmd" } else { "npm" };
pub const ESBUILD: &str = if cfg!(windows) {
    "esbuild.cmd"
} else {
    "esbuild"
};

/// Runs a command line in the system's shell.
#[cfg(unix)]
pub fn shell(line: &str) -> Command {
    let mut shell = Command::new("sh");
    shell.args(["-c", line]);
    shell
}

/// Runs a command line in the system's shell.
#[cfg(windows)]
pub fn shell(line: &str) -> Command {
    use std::os::windows::process::CommandExt as _;
    let mut shell = Command::new("cmd");
    // With `/s`, cmd removes the outer quotes and leaves the rest as it is (`cmd /?`).
    shell.raw_arg(format!("/d /s /c \"{line}\""));
    shell
}
