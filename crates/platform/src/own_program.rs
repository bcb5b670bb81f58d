//! Starts this program as a child process, for work that must have no access to this process's
//! keys.

use std::io;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// A command of this program that gets nothing of this process: no environment, no working
/// directory and no stderr. The caller sets stdin and stdout.
pub fn command(args: &[&str]) -> io::Result<Command> {
    let mut command = Command::new(file()?);
    command
        .args(args)
        .env_clear()
        .current_dir("/")
        .stderr(Stdio::null());
    // What `ps` shows.
    #[cfg(unix)]
    std::os::unix::process::CommandExt::arg0(&mut command, "manyhands");
    // Libraries of Windows find their files by this variable.
    #[cfg(windows)]
    command.envs(std::env::var_os("SystemRoot").map(|folder| ("SystemRoot", folder)));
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
