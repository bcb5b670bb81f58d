//! Starts this program as a child process, for work that must have no access to this process's
//! keys.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// A command of this program that gets nothing of this process: no environment, no working
/// directory and no stderr. The caller sets stdin and stdout.
pub fn command(args: &[&str]) -> io::Result<Command> {
    let mut command = Command::new(file()?);
    command
        // What `ps` shows.
        .arg0("manyhands")
        .args(args)
        .env_clear()
        .current_dir("/")
        .stderr(Stdio::null());
    Ok(command)
}

/// On Linux this link leads to the running program even if an update has replaced its file. Another
/// version might not understand this one.
fn file() -> io::Result<PathBuf> {
    if cfg!(target_os = "linux") {
        Ok("/proc/self/exe".into())
    } else {
        std::env::current_exe()
    }
}
