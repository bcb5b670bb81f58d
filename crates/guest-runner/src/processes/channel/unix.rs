//! On Linux and macOS, a guest process has a socket as its stdin, and its machine code as stdout.

use super::Timeouts;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::File;
use std::io;
use std::os::fd::{AsFd as _, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};

pub(crate) type Channel = UnixStream;
pub(crate) type GuestEnd = UnixStream;

/// Starts the process. Afterwards only the process has its end of the channel, so the channel
/// closes when it ends.
pub(in crate::processes) fn spawn(
    mut command: Command,
    code: Option<&File>,
    timeouts: Timeouts,
) -> io::Result<(Child, Channel)> {
    let (channel, its_end) = UnixStream::pair()?;
    channel.set_read_timeout(Some(timeouts.read))?;
    channel.set_write_timeout(Some(timeouts.write))?;
    let code = code.map(File::try_clone).transpose()?;
    let child = command
        .stdin(OwnedFd::from(its_end))
        // `Command` passes on only three files, and the process prints nothing.
        .stdout(code.map_or_else(Stdio::null, Stdio::from))
        // Ctrl-C in a terminal is for this process, which then stops its guests in good order.
        .process_group(0)
        .spawn()?;
    Ok((child, channel))
}

/// Stops a process, or lets it continue. If this process dies meanwhile, the stopped one is alone in
/// an orphaned process group, so the system ends it with SIGHUP (POSIX, `_exit`).
pub(in crate::processes) fn set_suspended(child: &Child, is_suspended: bool) -> io::Result<()> {
    let signal = if is_suspended {
        Signal::STOP
    } else {
        Signal::CONT
    };
    Ok(kill_process(Pid::from_child(child), signal)?)
}

/// In a guest process: its end of the channel.
pub(crate) fn inherited_end() -> io::Result<GuestEnd> {
    Ok(io::stdin().as_fd().try_clone_to_owned()?.into())
}

/// In a guest process: the file with its machine code, if it was started with one.
pub(crate) fn inherited_code() -> io::Result<File> {
    Ok(io::stdout().as_fd().try_clone_to_owned()?.into())
}
