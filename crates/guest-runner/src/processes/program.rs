//! A program whose runs go to guest processes: as machine code if that is ready, otherwise
//! interpreted.
//!
//! An interpreted run begins again when the machine code is ready. A run depends only on its spec,
//! so nothing of an earlier attempt is seen.

use super::Processes;
use super::compilation::{Compilation, MachineCode};
use super::demand::RunProgress;
use super::guest_process::{GuestProcess, LOOK_EVERY, Loaded, ProcessError};
use super::messages::{Form, LoadRequest};
use crate::run::RunWatchdog;
use crate::{EngineChoice, GuestError, RunEnd, RunPhase, RunSpec};
use shared::guest::rewrite::RunnableModule;
use shared::ids::{Digest, JobId};
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::UnableReason;
use std::cell::Cell;
use std::sync::{Arc, Once};
use std::time::{Duration, Instant};

/// A run waits this long for the compiler before the user is told.
const LONG_WAIT: Duration = Duration::from_secs(2);

/// Dropping it ends its compiler.
pub(crate) struct Program {
    processes: Arc<Processes>,
    runnable: Arc<RunnableModule>,
    sha256: Digest,
    compilation: Arc<Compilation>,
    long_wait: Once,
}

/// Which process a run needs.
#[derive(Debug, Clone, Copy, Default)]
struct Wanted {
    /// See [`GuestProcess::job`].
    job: Option<JobId>,
    /// Whether the run has failed as machine code.
    must_interpret: bool,
}

impl Program {
    /// Loads a program in one process. Others load it when they are first needed for it.
    pub(crate) fn new(
        processes: &Arc<Processes>,
        module: &[u8],
        runnable: Arc<RunnableModule>,
    ) -> Result<Self, GuestError> {
        let sha256 = Digest::of(module);
        let compilation = Compilation::new(Arc::clone(processes), module.to_vec(), sha256);
        let program = Self {
            processes: Arc::clone(processes),
            runnable,
            sha256,
            compilation: Arc::new(compilation),
            long_wait: Once::new(),
        };
        if !program.may_interpret() && !program.is_compiled() {
            program.compilation.compile()?;
        }
        let watch = RunWatchdog::start(Arc::default(), None);
        processes.keep(program.process(Wanted::default(), &watch, &|| {})?);
        Ok(program)
    }

    pub(crate) fn is_compiled(&self) -> bool {
        self.compilation.code().is_some()
    }

    pub(crate) fn module(&self) -> &[u8] {
        &self.compilation.module
    }

    pub(crate) fn cancel_compilation(&self) {
        self.compilation.cancel();
    }

    pub(crate) fn compile_ahead(&self) -> bool {
        self.compilation.begin();
        !self.compilation.is_compiling()
    }

    #[cfg(test)]
    pub(crate) fn is_worth_compiling(&self) -> bool {
        self.compilation.demand().is_worth_compiling()
    }

    fn may_interpret(&self) -> bool {
        self.processes.settings.choice != EngineChoice::Jit
    }

    /// Runs a guest to its end. This thread waits meanwhile.
    pub(crate) fn run(&self, spec: &RunSpec, on_phase: &dyn Fn(RunPhase)) -> RunEnd {
        let is_large = self.compilation.demand().is_large();
        // Reports only changes, so a small program with an idle process reports nothing.
        let current = Cell::new(RunPhase::Running);
        let report = |phase: RunPhase| {
            if current.replace(phase) != phase {
                on_phase(phase);
            }
        };
        let waiting = RunWatchdog::start(Arc::clone(&spec.stop), Some(spec.compiler_wait));
        let must_wait = || self.compilation.is_worth_waiting() && waiting.ended().is_none();
        let mut wanted = Wanted::default();
        if self.runnable.loads_code(&spec.argv) {
            wanted.job = spec.job;
        }

        loop {
            if is_large {
                report(RunPhase::Waiting);
            }
            let began = Instant::now();
            while must_wait() {
                std::thread::sleep(LOOK_EVERY);
                if began.elapsed() > LONG_WAIT {
                    self.long_wait
                        .call_once(self.processes.settings.on_long_wait);
                }
            }
            if let Some(end) = self.attempt(spec, &mut wanted, &must_wait, &report) {
                return end;
            }
        }
    }

    /// Runs a guest in one process. `None` if the run must begin again.
    fn attempt(
        &self,
        spec: &RunSpec,
        wanted: &mut Wanted,
        must_wait: &dyn Fn() -> bool,
        report: &dyn Fn(RunPhase),
    ) -> Option<RunEnd> {
        // Loading does not count for the wall-clock limit.
        let loading = RunWatchdog::start(Arc::clone(&spec.stop), None);
        if let Some(reason) = loading.ended() {
            return Some(RunEnd::Unable(reason));
        }
        let mut process = match self.process(*wanted, &loading, &|| report(RunPhase::Waiting)) {
            Ok(process) => process,
            Err(error) => return Some(unable(&error, &loading)),
        };
        let is_interpreted = process.loaded == Some(Loaded::Module(self.sha256));
        report(RunPhase::Running);
        // The limit of a task is that of its job, times this factor.
        let in_time = spec.wall.map(|wall| wall / MAX_WALL_FACTOR);
        let (began, spent) = (Instant::now(), Cell::new(Duration::ZERO));
        let goes_on = |more: Duration| {
            spent.set(spent.get().saturating_add(more));
            let progress = RunProgress {
                spent: spent.get(),
                is_late: in_time.is_some_and(|in_time| began.elapsed() > in_time),
            };
            self.compilation.count_time(more, progress);
            wanted.must_interpret || !(is_interpreted && (must_wait() || self.is_compiled()))
        };
        let watch = RunWatchdog::start(Arc::clone(&spec.stop), spec.wall);
        let end = match process.run(spec, &watch, &goes_on) {
            Ok(end) => end?,
            Err(error) => return Some(unable(&error.into(), &watch)),
        };
        if end == RunEnd::Unable(UnableReason::Engine) && !is_interpreted && self.may_interpret() {
            // Frames of machine code can be larger than the program's stack budget says: the
            // compiler keeps values that the program computes again.
            if self.runnable.loads_code(&spec.argv) {
                // One job's code must not slow down the program's other jobs.
                wanted.must_interpret = true;
            } else {
                let why = "a run as machine code failed, perhaps for lack of stack or addresses";
                self.compilation.give_up(why);
            }
            return None;
        }
        self.processes.keep(process);
        Some(end)
    }

    /// A process that has loaded this program, as machine code if possible. Calls `on_load` if none
    /// is idle: at the lowest priority, a process can take long to start.
    fn process(
        &self,
        wanted: Wanted,
        watch: &RunWatchdog,
        on_load: &dyn Fn(),
    ) -> Result<GuestProcess, ProcessError> {
        if !wanted.must_interpret
            && let Some(code) = self.compilation.code()
        {
            self.processes.end_idle(Loaded::Module(self.sha256));
            match self.process_with(Some(&code), wanted.job, watch, on_load) {
                Err(ProcessError::Refused(why)) if self.may_interpret() => {
                    self.compilation.give_up(&why);
                }
                process => return process,
            }
        }
        self.process_with(None, wanted.job, watch, on_load)
    }

    fn process_with(
        &self,
        code: Option<&MachineCode>,
        job: Option<JobId>,
        watch: &RunWatchdog,
        on_load: &dyn Fn(),
    ) -> Result<GuestProcess, ProcessError> {
        let processes = &self.processes;
        let loaded = Some(match code {
            Some(_) => Loaded::MachineCode(self.sha256),
            None => Loaded::Module(self.sha256),
        });
        if let Some(process) = processes.take(|idle| idle.loaded == loaded && idle.job == job) {
            return Ok(process);
        }
        on_load();
        let (form, bytes, file) = match code {
            None => (Form::Module, self.compilation.module.as_slice(), None),
            Some(MachineCode::Bytes(code)) => (Form::Code, code.as_slice(), None),
            Some(MachineCode::File(file)) => (Form::CodeFile, [].as_slice(), Some(file)),
        };
        let mut process = match processes.take(|idle| idle.loaded.is_none()) {
            // A confined process cannot be given a file.
            Some(process) if file.is_none() => process,
            _ => GuestProcess::start(&processes.settings, file, watch)?,
        };
        let request = LoadRequest {
            form,
            bytes: bytes.len() as u64,
            runnable: RunnableModule::clone(&self.runnable),
            is_memory_limited: processes.settings.is_memory_limited,
        };
        process.load(request, bytes, watch)?;
        process.loaded = loaded;
        process.job = job;
        Ok(process)
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        self.cancel_compilation();
    }
}

/// The end of a run whose process is given up.
fn unable(error: &ProcessError, watch: &RunWatchdog) -> RunEnd {
    RunEnd::Unable(watch.ended().unwrap_or(match error {
        ProcessError::Refused(_) => UnableReason::Engine,
        // Lack of memory is the usual reason for which a process cannot start or is killed.
        ProcessError::Lost(_) => UnableReason::HostMemory,
    }))
}

impl From<ProcessError> for GuestError {
    fn from(error: ProcessError) -> Self {
        match error {
            ProcessError::Refused(why) => Self::Engine(why),
            ProcessError::Lost(error) => Self::Process(error.to_string()),
        }
    }
}
