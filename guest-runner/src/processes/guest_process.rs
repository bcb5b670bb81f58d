//! One guest process, as seen by the process that started it.

use super::Program;
use super::messages::{CommonFile, Report, Request, RunRequest, read_bytes, receive, send};
use crate::confinement::Sandbox;
use crate::watch::RunWatchdog;
use crate::{RunEnd, RunSpec};
use platform::own_program;
use shared::ids::Digest;
use shared::volunteer::protocol::UnableReason;
use std::cell::Cell;
use std::io::{self, Read, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Time between two looks at the watchdog of a run.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// How long a process may take to accept the next bytes of what it is sent. It is killed after
/// that.
const TIMEOUT: Duration = Duration::from_secs(30);
/// How long a run may go on after it was stopped or its time is over. Then its process is killed,
/// because machine code cannot be interrupted there. Until then the run may end by itself or call
/// the host, and the process keeps its program.
const GRACE: Duration = Duration::from_millis(500);
/// Longest machine code of a program, bytes: 64 times the longest module that servers take.
const MAX_CODE_BYTES: u64 = 1 << 30;

/// A process that is killed when this is dropped.
#[derive(Debug)]
pub(super) struct GuestProcess {
    child: Child,
    channel: UnixStream,
    pub(super) sandbox: Sandbox,
    /// The program that it has loaded.
    pub(super) program: Option<Digest>,
    code: Cell<CodeState>,
    /// The common file that it has.
    common: Option<Arc<[u8]>>,
}

/// Whether a process has the machine code of its program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CodeState {
    NotWanted,
    Wanted,
    Sent,
}

/// Why a process must not be used again.
#[derive(Debug, thiserror::Error)]
pub(super) enum ProcessError {
    /// Its engine cannot run the program.
    #[error("the program cannot be run: {0}")]
    Refused(String),
    /// It has ended, does not react or could not be started.
    #[error(transparent)]
    Lost(#[from] io::Error),
}

/// Reads reports. Meanwhile it passes on machine code, and a request to stop the run. It fails if
/// the run goes on although it must end.
struct Reports<'a> {
    process: &'a GuestProcess,
    /// The program that runs, if one does.
    running: Option<&'a Program>,
    watch: &'a RunWatchdog,
    /// When the run was found to be stopped, or over its time.
    ended_at: Option<Instant>,
}

impl GuestProcess {
    /// Starts this program again with `args` and waits until it is confined.
    pub(super) fn start(args: &[&str], watch: &RunWatchdog) -> io::Result<Self> {
        let (channel, its_end) = UnixStream::pair()?;
        channel.set_read_timeout(Some(LOOK_EVERY))?;
        channel.set_write_timeout(Some(TIMEOUT))?;
        let mut process = Self {
            child: spawn(args, its_end)?,
            channel,
            sandbox: Sandbox::default(),
            program: None,
            code: Cell::new(CodeState::NotWanted),
            common: None,
        };
        let report = receive::<Report>(&mut process.reports(watch))?;
        let Report::Ready(sandbox) = report else {
            return Err(unexpected());
        };
        process.sandbox = sandbox;
        Ok(process)
    }

    /// Compiles a module in a new process, which ends afterwards. This is the only source of
    /// machine code: a process that has run a guest may be controlled by that guest's input.
    pub(super) fn compile(
        args: &[&str],
        module: &[u8],
        watch: &RunWatchdog,
    ) -> Result<Vec<u8>, ProcessError> {
        let mut process = Self::start(args, watch)?;
        process.request_code(module)?;
        let mut reports = process.reports(watch);
        match receive::<Report>(&mut reports)? {
            Report::Compiled { code_bytes } if code_bytes <= MAX_CODE_BYTES => {
                Ok(read_bytes(&mut reports, code_bytes)?)
            }
            Report::Refused(why) => Err(ProcessError::Refused(why)),
            _ => Err(unexpected().into()),
        }
    }

    pub(super) fn request_code(&mut self, module: &[u8]) -> io::Result<()> {
        let module_bytes = module.len() as u64;
        send(&mut self.channel, &Request::Compile { module_bytes })?;
        self.channel.write_all(module)
    }

    /// Sends the program's machine code once it is ready. Has it compiled if this process wants it.
    pub(super) fn supply_code(&self, program: &Program) -> io::Result<()> {
        match (self.code.get(), program.machine_code()) {
            (CodeState::Sent, _) | (CodeState::NotWanted, None) => {}
            (CodeState::Wanted, None) => program.compile_meanwhile(),
            (_, Some(code)) => {
                self.code.set(CodeState::Sent);
                let (mut channel, code_bytes) = (&self.channel, code.len() as u64);
                send(&mut channel, &Request::UseCode { code_bytes })?;
                channel.write_all(code)?;
            }
        }
        Ok(())
    }

    #[cfg(test)]
    pub(super) fn id(&self) -> u32 {
        self.child.id()
    }

    pub(super) fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Has it load its program. This happens once.
    pub(super) fn load(
        &mut self,
        program: &Program,
        watch: &RunWatchdog,
    ) -> Result<(), ProcessError> {
        self.supply_code(program)?;
        let request = Request::Load {
            choice: program.processes.choice,
            is_memory_limited: program.processes.is_memory_limited,
            module_bytes: program.module.len() as u64,
        };
        send(&mut self.channel, &request)?;
        self.channel.write_all(&program.module)?;
        let report = receive::<Report>(&mut self.reports(watch))?;
        match report {
            Report::Loaded => {
                self.program = Some(program.sha256);
                Ok(())
            }
            Report::Refused(why) => Err(ProcessError::Refused(why)),
            _ => Err(unexpected().into()),
        }
    }

    /// Runs a guest to its end.
    pub(super) fn run(
        &mut self,
        spec: RunSpec,
        watch: &RunWatchdog,
        program: &Program,
    ) -> io::Result<RunEnd> {
        let common = match (&spec.common, &self.common) {
            (None, _) => CommonFile::None,
            (Some(wanted), Some(kept)) if Arc::ptr_eq(wanted, kept) => CommonFile::Same,
            (Some(wanted), _) => CommonFile::New(wanted.len() as u64),
        };
        let request = Request::Run(RunRequest {
            argv: spec.argv,
            common,
            stdin_bytes: spec.stdin.len(),
            seed: spec.seed,
            random_task: spec.random_task,
            fuel: spec.fuel,
            memory_pages: spec.memory_pages,
            output_limit: spec.output_limit,
            wall: spec.wall,
        });
        send(&mut self.channel, &request)?;
        self.common = spec.common;
        if let (CommonFile::New(_), Some(file)) = (common, &self.common) {
            self.channel.write_all(file)?;
        }
        for piece in spec.stdin.pieces() {
            self.channel.write_all(piece)?;
        }
        // The process has its own copy now.
        drop(spec.stdin);
        let mut reports = self.reports(watch);
        reports.running = Some(program);
        loop {
            match receive::<Report>(&mut reports)? {
                Report::WantsCode => {
                    // The request may have crossed the code.
                    if self.code.get() == CodeState::NotWanted {
                        self.code.set(CodeState::Wanted);
                    }
                }
                Report::Interpreted(why) => program.processes.jit.note(why),
                Report::Unable(reason) => return Ok(RunEnd::Unable(reason)),
                Report::Finished {
                    outcome,
                    stderr_tail,
                    output_bytes,
                } if output_bytes <= spec.output_limit => {
                    let output = read_bytes(&mut reports, output_bytes)?;
                    return Ok(RunEnd::Finished {
                        outcome,
                        output,
                        stderr_tail,
                    });
                }
                _ => return Err(unexpected()),
            }
        }
    }

    const fn reports<'a>(&'a self, watch: &'a RunWatchdog) -> Reports<'a> {
        Reports {
            process: self,
            running: None,
            watch,
            ended_at: None,
        }
    }
}

impl Drop for GuestProcess {
    fn drop(&mut self) {
        // Fails if it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Starts the process. Afterwards only the process has its end of the channel, so the channel
/// closes when it ends.
fn spawn(args: &[&str], its_end: UnixStream) -> io::Result<Child> {
    own_program::command(args)?
        .stdin(OwnedFd::from(its_end))
        .stdout(Stdio::null())
        // Ctrl-C in a terminal is for this process, which then stops its guests in good order.
        .process_group(0)
        .spawn()
}

fn unexpected() -> io::Error {
    io::Error::other("a guest process sent what it should not")
}

impl Read for Reports<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        loop {
            let mut channel = &self.process.channel;
            match channel.read(bytes) {
                Err(error) if is_timeout(&error) => self.ask_watchdog()?,
                result => return result,
            }
            if let Some(program) = self.running {
                self.process.supply_code(program)?;
            }
        }
    }
}

impl Reports<'_> {
    fn ask_watchdog(&mut self) -> io::Result<()> {
        match (self.ended_at, self.watch.ended()) {
            (Some(ended_at), _) if ended_at.elapsed() > GRACE => {
                Err(io::ErrorKind::TimedOut.into())
            }
            (None, Some(reason)) => {
                self.ended_at = Some(Instant::now());
                // The process knows the wall-clock limit itself.
                if reason == UnableReason::Stopped {
                    let mut channel = &self.process.channel;
                    send(&mut channel, &Request::Stop)?;
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }
}

/// Unix systems report a timeout of a socket as either.
fn is_timeout(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut
    )
}
