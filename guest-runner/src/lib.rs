//! Guest engines: run WebAssembly programs for the native volunteer, `program run` and tests.
//!
//! `interpreter` and `jit` run programs to the same outcomes, and `tiers` changes from one to the
//! other. `processes` has them do so in other processes. `shared::guest::wasi` defines what a guest
//! can call, and `instance` turns the end of a run into an outcome.

pub mod confinement;
mod host;
mod instance;
mod interpreter;
mod jit;
pub mod local_run;
mod processes;
mod run;
mod threads;
mod tiers;
mod watch;

#[cfg(test)]
mod tests;

pub use jit::{Interruption, config as jit_config};
pub use processes::serve_requests;
pub use run::{RunEnd, RunSpec};

use interpreter::InterpretedInstance;
use jit::{CompiledInstance, LazyJit};
use processes::Processes;
use serde::{Deserialize, Serialize};
use shared::guest::argv::Stage;
use shared::guest::rewrite::{RunnableModule, RunnableModuleError};
use shared::volunteer::protocol::UnableReason;
use std::io;
use std::sync::Arc;
use threads::Threads;
use tiers::Tiers;
use watch::RunWatchdog;

/// Command of this binary that calls [`serve_requests`].
const GUEST_COMMAND: &str = "guest";

/// What runs programs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum EngineChoice {
    /// wasmi interprets them at first. wasmtime compiles those that run for long, if the machine
    /// allows it.
    #[default]
    Auto,
    /// wasmi interprets them.
    Interpreter,
    /// wasmtime compiles them to machine code before they run.
    Jit,
}

/// Why a module cannot run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GuestError {
    /// The module is not a valid program, or was not rewritten.
    #[error(transparent)]
    Refused(#[from] RunnableModuleError),
    /// The module is valid, but the engine cannot run it.
    #[error("the engine cannot run this module: {0}")]
    Engine(String),
    /// No module can be compiled.
    #[error("this machine cannot run compiled programs: {0}; use the engine wasmi")]
    NoJit(String),
    /// A process for guests has ended or cannot be started.
    #[error("a process for programs has failed: {0}")]
    Process(String),
}

/// Runs programs. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Engine {
    choice: EngineChoice,
    jit: Arc<LazyJit>,
    /// `None` if guests run in this process.
    processes: Option<Arc<Processes>>,
}

/// A program that is ready to run. It can run many times, and on many threads at once.
#[derive(Clone)]
pub struct CompiledProgram {
    runnable: Arc<RunnableModule>,
    code: Code,
}

#[derive(Clone)]
enum Code {
    Interpreted(interpreter::Program),
    Compiled(jit::Program),
    Tiered(interpreter::Program, Arc<Tiers>),
    Elsewhere(processes::Program),
}

impl std::fmt::Debug for CompiledProgram {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("CompiledProgram")
            .field(&self.runnable)
            .finish()
    }
}

impl Default for Engine {
    fn default() -> Self {
        Self::new()
    }
}

impl Engine {
    /// An engine of [`EngineChoice::Auto`].
    pub fn new() -> Self {
        Self {
            choice: EngineChoice::Auto,
            jit: Arc::new(LazyJit::new(Threads::OnDemand, Interruption::Epochs)),
            processes: None,
        }
    }

    /// Fails if this machine does not allow the choice.
    pub fn with(choice: EngineChoice) -> Result<Self, GuestError> {
        let engine = Self {
            choice,
            ..Self::new()
        };
        if choice == EngineChoice::Jit {
            engine.jit.check().map_err(GuestError::NoJit)?;
        }
        Ok(engine)
    }

    /// Starts the threads that the engine needs now, for a process that may start none later.
    pub fn with_threads(choice: EngineChoice, interruption: Interruption) -> io::Result<Self> {
        Ok(Self {
            choice,
            jit: Arc::new(LazyJit::new(Threads::waiting()?, interruption)),
            processes: None,
        })
    }

    /// An engine that runs guests of one stage in confined processes of this program, one for each
    /// guest that runs at the same time. `slots` is how many of them there usually are. Only for a
    /// binary whose command `guest` calls [`serve_requests`].
    pub fn in_processes(
        choice: EngineChoice,
        stage: Stage,
        slots: usize,
    ) -> Result<Self, GuestError> {
        Self::in_processes_of(&[GUEST_COMMAND], choice, stage, slots)
    }

    fn in_processes_of(
        args: &'static [&'static str],
        choice: EngineChoice,
        stage: Stage,
        slots: usize,
    ) -> Result<Self, GuestError> {
        let mut engine = Self::with(choice)?;
        let processes = Processes::start(args, choice, stage, slots, Arc::clone(&engine.jit));
        let processes = processes.map_err(|error| GuestError::Process(error.to_string()))?;
        engine.processes = Some(Arc::new(processes));
        Ok(engine)
    }

    /// What the sandbox of the guests' processes lacks on this system.
    pub fn sandbox_warning(&self) -> Option<&'static str> {
        self.processes.as_ref()?.sandbox.warning()
    }

    /// Name that native volunteers report to the coordinator: that of each engine that may run a
    /// program.
    pub fn name(&self) -> &'static str {
        match self.choice {
            EngineChoice::Interpreter => interpreter::NAME,
            EngineChoice::Jit => jit::NAME,
            EngineChoice::Auto => match self.jit.check() {
                Ok(()) => "wasmtime 48, wasmi 2.0",
                Err(problem) => {
                    self.jit.note(problem);
                    interpreter::NAME
                }
            },
        }
    }

    /// Warns once if a program stays interpreted that should be compiled.
    pub fn take_warning(&self) -> Option<String> {
        let problem = self.jit.take_problem()?;
        Some(format!(
            "programs are interpreted, which takes about ten times as long: {problem}"
        ))
    }

    /// Checks and compiles a whole rewritten module, so that an unusable module fails here and not
    /// during a task.
    pub fn compile(&self, bytes: &[u8]) -> Result<CompiledProgram, GuestError> {
        let runnable = Arc::new(RunnableModule::read(bytes)?);
        if let Some(processes) = &self.processes {
            let code = Code::Elsewhere(processes::Program::new(processes, bytes)?);
            return Ok(CompiledProgram { runnable, code });
        }
        let code = match self.choice {
            EngineChoice::Auto => {
                let tiers = Arc::new(Tiers::new(Arc::clone(&self.jit), bytes.to_vec()));
                let program = interpreter::Program::new(bytes, Some(Arc::clone(&tiers)))?;
                Code::Tiered(program, tiers)
            }
            EngineChoice::Interpreter => Code::Interpreted(interpreter::Program::new(bytes, None)?),
            EngineChoice::Jit => {
                Code::Compiled(self.jit.compile(bytes).map_err(GuestError::Engine)?)
            }
        };
        Ok(CompiledProgram { runnable, code })
    }

    /// Runs a program until it ends. This thread runs it or waits for its process. It needs 2 MiB
    /// of stack, which those of std and tokio have by default.
    #[must_use]
    pub fn run(&self, program: &CompiledProgram, spec: RunSpec) -> RunEnd {
        let watch = RunWatchdog::start(Arc::clone(&spec.stop), spec.wall);
        let runnable = &program.runnable;
        let end = match &program.code {
            Code::Interpreted(program) => {
                instance::run::<InterpretedInstance>(program, runnable, spec, watch)
            }
            Code::Compiled(program) => {
                instance::run::<CompiledInstance>(program, runnable, spec, watch)
            }
            Code::Tiered(program, tiers) => tiers::run(program, tiers, runnable, spec, watch),
            Code::Elsewhere(program) => Some(program.run(spec)),
        };
        // `tiers` begins a run again. Without it, only a compiled run can lack an end: the host had
        // no room for its instance.
        end.unwrap_or(RunEnd::Unable(UnableReason::HostMemory))
    }
}
