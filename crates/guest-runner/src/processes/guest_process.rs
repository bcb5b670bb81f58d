//! One guest process, as seen by the process that started it.

use super::ProcessSettings;
use super::channel::{Channel, Timeouts, set_suspended, spawn};
use super::messages::{
    Kept, LoadRequest, Purpose, Report, Request, RunRequest, read_bytes, receive, send,
};
use crate::confinement::Sandbox;
use crate::run::RunWatchdog;
use crate::{RunEnd, RunSpec};
use shared::guest::files::{FileList, JobFiles};
use shared::ids::{Digest, JobId};
use shared::volunteer::protocol::UnableReason;
use std::fs::File;
use std::io::{self, Read, Write as _};
use std::process::Child;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// Time between two looks at the watchdog of a run.
pub(super) const LOOK_EVERY: Duration = Duration::from_millis(20);
/// The same while the run is suspended, when the machine may be on battery.
const SUSPENDED_LOOK_EVERY: Duration = Duration::from_millis(250);
/// How long a process may take to accept the next bytes of what it is sent. It is killed after
/// that.
const TIMEOUT: Duration = Duration::from_secs(30);
/// How long a run may go on after it was stopped or its time is over. Then its process is killed,
/// because machine code cannot be interrupted there. Until then the run may end by itself or call
/// the host, and the process keeps its program.
const GRACE: Duration = Duration::from_millis(500);
/// Longest machine code of a program, bytes: 8 times the longest module that servers take.
const MAX_CODE_BYTES: u64 = 1 << 30;

/// A process that is killed when this is dropped.
#[derive(Debug)]
pub(super) struct GuestProcess {
    child: Child,
    channel: Channel,
    pub(super) sandbox: Sandbox,
    pub(super) loaded: Option<Loaded>,
    /// The only job whose tasks it may run, because these load code.
    pub(super) job: Option<JobId>,
    /// See [`Report::Full`].
    pub(super) is_full: bool,
    /// The common file that it has.
    common: Option<Arc<[u8]>>,
    /// The file list that it has.
    file_list: Option<Arc<FileList>>,
}

/// The program of a process, by the hash of its module.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Loaded {
    Module(Digest),
    MachineCode(Digest),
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

/// Reads reports. Meanwhile it passes on a request to stop the run. It fails if the run goes on
/// although it must end.
struct Reports<'a> {
    process: &'a GuestProcess,
    watch: &'a RunWatchdog,
    /// While this is set, the process is suspended.
    suspend: Option<&'a AtomicBool>,
    /// When the run was found to be stopped, or over its time.
    ended_at: Option<Instant>,
}

impl GuestProcess {
    /// Starts a process and waits until it is confined. `code` is a file with machine code.
    pub(super) fn start(
        settings: &ProcessSettings,
        code: Option<&File>,
        watch: &RunWatchdog,
    ) -> io::Result<Self> {
        Self::start_for(Purpose::Run, settings, code, watch)
    }

    fn start_for(
        purpose: Purpose,
        settings: &ProcessSettings,
        code: Option<&File>,
        watch: &RunWatchdog,
    ) -> io::Result<Self> {
        let timeouts = Timeouts {
            read: LOOK_EVERY,
            write: TIMEOUT,
        };
        let (child, channel) = spawn((settings.command)()?, code, timeouts)?;
        let mut process = Self {
            child,
            channel,
            sandbox: Sandbox::default(),
            loaded: None,
            job: None,
            is_full: false,
            common: None,
            file_list: None,
        };
        send(&mut process.channel, &purpose)?;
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
        settings: &ProcessSettings,
        module: &[u8],
        threads: usize,
        watch: &RunWatchdog,
    ) -> Result<Vec<u8>, ProcessError> {
        let mut process = Self::start_for(Purpose::Compile { threads }, settings, None, watch)?;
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
        request: LoadRequest,
        bytes: &[u8],
        watch: &RunWatchdog,
    ) -> Result<(), ProcessError> {
        send(&mut self.channel, &Request::Load(request))?;
        self.channel.write_all(bytes)?;
        match receive::<Report>(&mut self.reports(watch))? {
            Report::Loaded => Ok(()),
            Report::Refused(why) => Err(ProcessError::Refused(why)),
            _ => Err(unexpected().into()),
        }
    }

    /// Runs a guest to its end. `goes_on` is told the time that is spent on interpreting. If it
    /// returns false, the result is `None` and the process must be dropped.
    pub(super) fn run(
        &mut self,
        spec: &RunSpec,
        watch: &RunWatchdog,
        goes_on: &dyn Fn(Duration) -> bool,
    ) -> io::Result<Option<RunEnd>> {
        self.request_run(spec)?;
        let mut reports = self.reports(watch);
        reports.suspend = Some(&spec.suspend);
        // A run also reports its time just before its end, and that end must not be lost.
        let mut is_wanted = true;
        let mut is_full = false;
        loop {
            match receive::<Report>(&mut reports)? {
                Report::Spent(time) if is_wanted => is_wanted = goes_on(time),
                Report::Spent(_) => return Ok(None),
                Report::Full => is_full = true,
                Report::Read { chunk, offset, len } => {
                    let files = spec.files.as_ref().ok_or_else(unexpected)?;
                    self.send_data(files, chunk, offset, len)?;
                }
                Report::Unable(reason) => {
                    self.is_full = is_full;
                    return Ok(Some(RunEnd::Unable(reason)));
                }
                Report::Finished {
                    outcome,
                    stderr_tail,
                    lost_files,
                    trace,
                    output_bytes,
                } if output_bytes <= spec.output_limit => {
                    let output = read_bytes(&mut reports, output_bytes)?;
                    self.is_full = is_full;
                    return Ok(Some(RunEnd::Finished {
                        outcome,
                        output,
                        stderr_tail,
                        lost_files,
                        trace,
                    }));
                }
                _ => return Err(unexpected()),
            }
        }
    }

    fn request_run(&mut self, spec: &RunSpec) -> io::Result<()> {
        let (common, common_bytes) = update(&mut self.common, spec.common.as_ref(), <[u8]>::to_vec);
        let list = spec.files.as_ref().map(|files| &files.list);
        let (file_list, list_bytes) = update(&mut self.file_list, list, FileList::encode);
        let request = Request::Run(RunRequest {
            argv: spec.argv.clone(),
            common,
            file_list,
            stdin_bytes: spec.stdin.len(),
            seed: spec.seed,
            random_task: spec.random_task,
            fuel: spec.fuel,
            memory_pages: spec.memory_pages,
            output_limit: spec.output_limit,
            wall: spec.wall,
        });
        send(&mut self.channel, &request)?;
        self.channel.write_all(&common_bytes)?;
        self.channel.write_all(&list_bytes)?;
        for piece in spec.stdin.pieces() {
            self.channel.write_all(piece)?;
        }
        Ok(())
    }

    /// Answers a read. A guest may control the process, so it gets only what is in the list.
    fn send_data(&self, files: &JobFiles, chunk: usize, offset: u32, len: u32) -> io::Result<()> {
        let listed = files.list.chunks().get(chunk).ok_or_else(unexpected)?;
        if offset.saturating_add(len) > listed.len {
            return Err(unexpected());
        }
        let (mut channel, mut bytes) = (&self.channel, vec![0; len as usize]);
        if files.chunks.read(chunk, offset, &mut bytes).is_err() {
            return send(&mut channel, &Request::Data(None));
        }
        send(&mut channel, &Request::Data(Some(len)))?;
        channel.write_all(&bytes)
    }

    const fn reports<'a>(&'a self, watch: &'a RunWatchdog) -> Reports<'a> {
        Reports {
            process: self,
            watch,
            ended_at: None,
            suspend: None,
        }
    }
}

impl Drop for GuestProcess {
    fn drop(&mut self) {
        // Fails if it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
        platform::processor_time::count_ended(&self.child);
    }
}

/// Replaces a value that a process keeps. Returns what the process must be sent for that.
fn update<T: ?Sized>(
    kept: &mut Option<Arc<T>>,
    wanted: Option<&Arc<T>>,
    encode: fn(&T) -> Vec<u8>,
) -> (Kept, Vec<u8>) {
    match (wanted, std::mem::replace(kept, wanted.cloned())) {
        (None, _) => (Kept::None, Vec::new()),
        (Some(wanted), Some(before)) if Arc::ptr_eq(wanted, &before) => (Kept::Same, Vec::new()),
        (Some(wanted), _) => {
            let bytes = encode(wanted);
            (Kept::New(bytes.len() as u64), bytes)
        }
    }
}

fn unexpected() -> io::Error {
    io::Error::other("a guest process sent what it should not")
}

impl Read for Reports<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        loop {
            self.wait_while_suspended()?;
            self.ask_watchdog()?;
            let mut channel = &self.process.channel;
            match channel.read(bytes) {
                Err(error) if is_timeout(&error) => {}
                result => return result,
            }
        }
    }
}

impl Reports<'_> {
    fn wait_while_suspended(&self) -> io::Result<()> {
        let is_asked = || {
            self.suspend
                .is_some_and(|flag| flag.load(Ordering::Relaxed))
        };
        let must_wait = || is_asked() && self.watch.ended().is_none();
        if !must_wait() {
            return Ok(());
        }
        set_suspended(&self.process.child, true)?;
        while must_wait() {
            std::thread::sleep(SUSPENDED_LOOK_EVERY);
        }
        set_suspended(&self.process.child, false)
    }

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

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use crate::EngineChoice;
    use crate::tests::processes::settings;

    #[test]
    fn only_a_compiling_process_has_further_threads_and_they_make_the_same_code() {
        let settings = settings(EngineChoice::Jit);
        let watch = RunWatchdog::start(Arc::default(), None);
        // Threads of the process, and those among them that have the seccomp filter.
        let count = |purpose| {
            let process = GuestProcess::start_for(purpose, &settings, None, &watch).unwrap();
            let threads = std::fs::read_dir(format!("/proc/{}/task", process.id())).unwrap();
            let status = threads.map(|thread| thread.unwrap().path().join("status"));
            let status = status.map(|file| std::fs::read_to_string(file).unwrap());
            let filtered: Vec<_> = status.map(|text| text.contains("Seccomp:\t2")).collect();
            (filtered.len(), filtered.iter().filter(|is| **is).count())
        };
        let (all, filtered) = count(Purpose::Run);
        assert_eq!(
            count(Purpose::Compile { threads: 3 }),
            (all + 3, filtered + 3)
        );
        let functions = "(func (result i32) (i32.const 7))".repeat(20);
        let module = wat::parse_str(format!("(module {functions})")).unwrap();
        let compile = |threads| GuestProcess::compile(&settings, &module, threads, &watch).unwrap();
        assert!(compile(3) == compile(1));
    }
}
