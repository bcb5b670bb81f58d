//! Runs guests in confined processes of this program, away from the keys of this one.
//!
//! A process runs one guest at a time, and only guests of one program. So a guest that breaks out
//! of the engine can falsify no other program's results. Idle processes are kept, because they have
//! their program loaded.
//!
//! A program is compiled once for all of them. This process keeps that code and never runs it.

mod guest_process;
mod messages;
mod serving;

use crate::confinement::Sandbox;
use crate::jit::LazyJit;
use crate::watch::RunWatchdog;
use crate::{EngineChoice, GuestError, RunEnd, RunSpec};
use guest_process::{GuestProcess, ProcessError};
pub use serving::serve_requests;
use shared::guest::argv::Stage;
use shared::ids::Digest;
use shared::volunteer::protocol::UnableReason;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::Builder;

/// So many idle processes are always kept, for machines that run tasks of several programs in turn.
const MIN_IDLE: usize = 4;

/// The processes of an engine.
#[derive(Debug)]
pub(crate) struct Processes {
    /// Arguments that make this program call [`serve_requests`].
    args: &'static [&'static str],
    choice: EngineChoice,
    is_memory_limited: bool,
    jit: Arc<LazyJit>,
    /// Maximum number of idle processes that are kept.
    max_idle: usize,
    pub(crate) sandbox: Sandbox,
    /// Newest last.
    idle: Mutex<Vec<GuestProcess>>,
}

/// A program that runs in these processes.
#[derive(Clone)]
pub(crate) struct Program {
    processes: Arc<Processes>,
    module: Arc<[u8]>,
    sha256: Digest,
    code: Arc<MachineCode>,
}

impl Processes {
    /// Starts the first process, so that a system that forbids it is noticed now. `slots` is how
    /// many guests usually run at once.
    pub(crate) fn start(
        args: &'static [&'static str],
        choice: EngineChoice,
        stage: Stage,
        slots: usize,
        jit: Arc<LazyJit>,
    ) -> io::Result<Self> {
        let first = GuestProcess::start(args, &RunWatchdog::start(Arc::default(), None))?;
        Ok(Self {
            args,
            choice,
            // A reduce stage reads the outputs of all tasks, which can be larger than any limit.
            is_memory_limited: stage == Stage::Map,
            jit,
            max_idle: slots.max(MIN_IDLE),
            sandbox: first.sandbox,
            idle: Mutex::new(vec![first]),
        })
    }

    /// Takes the newest idle process that has loaded this program. `None` asks for one that has
    /// not loaded any.
    fn take(&self, program: Option<Digest>) -> Option<GuestProcess> {
        let mut idle = self.idle();
        loop {
            let at = idle
                .iter()
                .rposition(|process| process.program == program)?;
            let mut process = idle.remove(at);
            // The kernel may have killed it to get memory.
            if process.is_running() {
                return Some(process);
            }
        }
    }

    fn keep(&self, process: GuestProcess) {
        let mut idle = self.idle();
        idle.push(process);
        let surplus = (idle.len() > self.max_idle).then(|| idle.remove(0));
        drop(idle);
        // Ends it, which can take a while.
        drop(surplus);
    }

    fn idle(&self) -> MutexGuard<'_, Vec<GuestProcess>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes the newest idle process send machine code unasked, as one that a guest controls could.
    #[cfg(test)]
    pub(crate) fn provoke_machine_code(&self, module: &[u8]) {
        self.idle()
            .last_mut()
            .unwrap()
            .request_code(module)
            .unwrap();
    }

    /// Ids of the idle processes.
    #[cfg(test)]
    pub(crate) fn idle_ids(&self) -> Vec<u32> {
        self.idle().iter().map(GuestProcess::id).collect()
    }
}

impl Program {
    /// Loads a program in one process. Others load it when they are first needed for it.
    pub(crate) fn new(processes: &Arc<Processes>, module: &[u8]) -> Result<Self, GuestError> {
        let program = Self {
            processes: Arc::clone(processes),
            module: module.into(),
            sha256: Digest::of(module),
            code: Arc::default(),
        };
        if processes.choice == EngineChoice::Jit {
            program.compile_now()?;
        }
        let process = program.process(&RunWatchdog::start(Arc::default(), None))?;
        processes.keep(process);
        Ok(program)
    }

    /// Runs a guest to its end. This thread waits meanwhile.
    pub(crate) fn run(&self, spec: RunSpec) -> RunEnd {
        // Loading does not count for the wall-clock limit.
        let loading = RunWatchdog::start(Arc::clone(&spec.stop), None);
        let mut process = match self.process(&loading) {
            Ok(process) => process,
            Err(error) => return unable(&error, &loading),
        };
        let watch = RunWatchdog::start(Arc::clone(&spec.stop), spec.wall);
        match process.run(spec, &watch, self) {
            Ok(end) => {
                self.processes.keep(process);
                end
            }
            Err(error) => unable(&error.into(), &watch),
        }
    }

    /// A process that has loaded this program.
    fn process(&self, watch: &RunWatchdog) -> Result<GuestProcess, ProcessError> {
        let processes = &self.processes;
        if let Some(process) = processes.take(Some(self.sha256)) {
            process.supply_code(self)?;
            return Ok(process);
        }
        let mut process = match processes.take(None) {
            Some(process) => process,
            None => GuestProcess::start(processes.args, watch)?,
        };
        process.load(self, watch)?;
        Ok(process)
    }

    /// The machine code, if it is ready.
    pub(crate) fn machine_code(&self) -> Option<&[u8]> {
        self.code.bytes.get().map(Vec::as_slice)
    }

    /// Compiles the program and waits for that.
    fn compile_now(&self) -> Result<(), ProcessError> {
        self.code.is_begun.store(true, Ordering::Relaxed);
        self.compilation()()
    }

    /// Begins to compile the program, unless that has happened before. If it fails, the program
    /// stays interpreted.
    fn compile_meanwhile(&self) {
        if self.code.is_begun.swap(true, Ordering::Relaxed) {
            return;
        }
        let (compile, jit) = (self.compilation(), Arc::clone(&self.processes.jit));
        let thread = Builder::new().name("guest compiler".to_owned());
        let started = thread.spawn(move || match compile() {
            Ok(()) => {}
            Err(ProcessError::Refused(why)) => jit.note(why),
            Err(ProcessError::Lost(error)) => jit.note(format!("the compiler has ended: {error}")),
        });
        if let Err(error) = started {
            let why = format!("no thread can be started: {error}");
            self.processes.jit.note(why);
        }
    }

    /// The work of compiling. It does not keep the program alive.
    fn compilation(&self) -> impl FnOnce() -> Result<(), ProcessError> + use<> {
        let (args, module) = (self.processes.args, Arc::clone(&self.module));
        let watch = RunWatchdog::start(Arc::clone(&self.code.is_dropped), None);
        let bytes = Arc::clone(&self.code.bytes);
        move || {
            let compile = || GuestProcess::compile(args, &module, &watch);
            let code = match compile() {
                // Nobody needs the program any longer.
                Err(_) if watch.ended().is_some() => return Ok(()),
                // The kernel may have killed the compiler to get memory for something else.
                Err(ProcessError::Lost(_)) => compile(),
                compiled => compiled,
            }?;
            bytes.get_or_init(|| code);
            Ok(())
        }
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

/// Dropping this ends the compiler.
#[derive(Default)]
struct MachineCode {
    is_begun: AtomicBool,
    is_dropped: Arc<AtomicBool>,
    bytes: Arc<OnceLock<Vec<u8>>>,
}

impl Drop for MachineCode {
    fn drop(&mut self) {
        self.is_dropped.store(true, Ordering::Relaxed);
    }
}
