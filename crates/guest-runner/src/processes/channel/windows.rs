//! On Windows, a guest process has pipes as its stdin and stdout, and its machine code as stderr.

use super::Timeouts;
use super::timed_pipes::TimedPipes;
use crate::confinement::job_object::JobObject;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::windows::io::AsHandle as _;
use std::os::windows::process::CommandExt as _;
use std::process::{Child, Command, Stdio};
use windows_sys::Win32::System::Threading::DETACHED_PROCESS;

/// Closing it ends the process. Windows also closes it if this process is killed.
#[derive(Debug)]
pub(crate) struct Channel {
    pipes: TimedPipes,
    _job: JobObject,
}

#[derive(Debug)]
pub(crate) struct GuestEnd {
    requests: File,
    reports: File,
}

/// Starts the process. It waits for its first request, so it is in its job object before it does
/// anything. If that fails, it ends because its pipes close.
pub(in crate::processes) fn spawn(
    mut command: Command,
    code: Option<&File>,
    timeouts: Timeouts,
) -> io::Result<(Child, Channel)> {
    let ((its_requests, requests), (reports, its_reports)) = (io::pipe()?, io::pipe()?);
    let code = code.map(File::try_clone).transpose()?;
    let child = command
        .stdin(its_requests)
        .stdout(its_reports)
        .stderr(code.map_or_else(Stdio::null, Stdio::from))
        // Without a console it gets no Ctrl-C, and opens no window.
        .creation_flags(DETACHED_PROCESS)
        .spawn()?;
    let channel = Channel {
        _job: JobObject::around(&child)?,
        pipes: TimedPipes::new(reports, requests, timeouts)?,
    };
    Ok((child, channel))
}

/// In a guest process: its end of the channel.
pub(crate) fn inherited_end() -> io::Result<GuestEnd> {
    Ok(GuestEnd {
        requests: io::stdin().as_handle().try_clone_to_owned()?.into(),
        reports: io::stdout().as_handle().try_clone_to_owned()?.into(),
    })
}

/// In a guest process: the file with its machine code, if it was started with one.
pub(crate) fn inherited_code() -> io::Result<File> {
    Ok(io::stderr().as_handle().try_clone_to_owned()?.into())
}

impl Read for &Channel {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.pipes.read(bytes)
    }
}

impl Write for &Channel {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.pipes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Write for Channel {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.pipes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Read for &GuestEnd {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        (&self.requests).read(bytes)
    }
}

impl Write for &GuestEnd {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        (&self.reports).write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Windows has no documented way to suspend a process.
pub(in crate::processes) fn set_suspended(_: &Child, _: bool) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}
