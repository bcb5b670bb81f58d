//! Guest engines: run WebAssembly programs for the native volunteer, `program run` and tests.
//!
//! `interpreter` and `jit` run programs to the same outcomes. `processes` has them do so in other
//! processes, and changes from one to the other. `shared::guest::wasi` defines what a guest can
//! call, and `instance` turns the end of a run into an outcome.

pub mod confinement;
pub mod crash;
mod host;
mod instance;
mod interpreter;
mod jit;
mod kept;
pub mod local_run;
mod processes;
mod run;
mod side_modules;
pub mod unconfined;

#[cfg(test)]
mod tests;

pub use jit::config as jit_config;
pub use processes::{ModuleCache, ProcessSettings, serve_requests};
pub use run::{RunEnd, RunPhase, RunSpec, Trace};

use interpreter::InterpretedInstance;
use jit::{CompiledInstance, Jit};
use kept::KeptPrograms;
use processes::Processes;
use shared::guest::rewrite::{RunnableModule, RunnableModuleError};
use std::sync::Arc;

/// What runs programs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum EngineChoice {
    /// wasmi interprets them at first. wasmtime compiles those that run for long, if the machine
    /// allows it. An engine without processes only interprets.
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
    /// `None` if guests run in this process.
    processes: Option<Arc<Processes>>,
    /// `None` unless it is [kept](Self::kept).
    programs: Option<Arc<KeptPrograms>>,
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
    Elsewhere(Arc<processes::Program>),
}

impl CompiledProgram {
    /// Whether a run that begins now is interpreted.
    pub fn is_interpreted(&self) -> bool {
        match &self.code {
            Code::Interpreted(_) => true,
            Code::Compiled(_) => false,
            Code::Elsewhere(program) => !program.is_compiled(),
        }
    }

    /// Has the program compiled to machine code in the background, before any run needs it. Returns
    /// true once that has ended, or if the engine only interprets.
    pub fn compile_ahead(&self) -> bool {
        match &self.code {
            Code::Elsewhere(program) => program.compile_ahead(),
            Code::Interpreted(_) | Code::Compiled(_) => true,
        }
    }

    fn has_too_many_side_modules(&self) -> bool {
        match &self.code {
            Code::Interpreted(program) => program.side_modules.are_too_many(),
            Code::Compiled(program) => program.side_modules.are_too_many(),
            Code::Elsewhere(_) => false,
        }
    }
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
    /// Whether [`RunSpec::suspend`] may be set. That needs guest processes and the signals of Unix.
    pub const fn can_suspend(&self) -> bool {
        cfg!(unix) && self.processes.is_some()
    }

    /// An engine that interprets guests in this process, for tests.
    pub const fn new() -> Self {
        Self {
            choice: EngineChoice::Interpreter,
            processes: None,
            programs: None,
        }
    }

    /// An engine that runs guests in this process, for tests. Machine code then notices its stop
    /// flag and its wall-clock limit only when it calls the host.
    pub fn with(choice: EngineChoice) -> Result<Self, GuestError> {
        if choice == EngineChoice::Jit {
            Jit::get().map_err(GuestError::NoJit)?;
        }
        Ok(Self {
            choice,
            processes: None,
            programs: None,
        })
    }

    /// An engine that runs guests in confined processes, one for each guest that runs at the same
    /// time. Fails if this machine does not allow the choice.
    pub fn in_processes(settings: ProcessSettings) -> Result<Self, GuestError> {
        let mut engine = Self::with(settings.choice)?;
        let processes = Processes::start(settings);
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
        match (self.choice, &self.processes) {
            (EngineChoice::Jit, _) => jit::NAME,
            (EngineChoice::Auto, Some(processes)) => match Jit::get() {
                Ok(_) => "wasmtime 52, wasmi 2.0",
                Err(why) => {
                    processes.warnings.stays_interpreted(&why);
                    interpreter::NAME
                }
            },
            _ => interpreter::NAME,
        }
    }

    /// Warns once if a program stays interpreted that should be compiled, and once if machine code
    /// cannot be kept.
    pub fn take_warning(&self) -> Option<String> {
        self.processes.as_ref()?.warnings.take()
    }

    /// Whether another process is compiling a program for this engine.
    pub fn is_compiling(&self) -> bool {
        let processes = self.processes.as_ref();
        processes.is_some_and(|processes| Arc::strong_count(&processes.compilers) > 1)
    }

    /// See [`ProcessSettings::is_long_lived`].
    pub(crate) fn is_long_lived(&self) -> bool {
        let processes = self.processes.as_ref();
        processes.is_some_and(|processes| processes.settings.is_long_lived)
    }

    /// Checks and compiles a whole rewritten module, so that an unusable module fails here and not
    /// during a task.
    pub fn compile(&self, bytes: &[u8]) -> Result<CompiledProgram, GuestError> {
        match &self.programs {
            Some(programs) => programs.get_or_load(bytes, || self.load(bytes)),
            None => self.load(bytes),
        }
    }

    fn load(&self, bytes: &[u8]) -> Result<CompiledProgram, GuestError> {
        let runnable = Arc::new(RunnableModule::read(bytes)?);
        let code = if let Some(processes) = &self.processes {
            let program = processes::Program::new(processes, bytes, Arc::clone(&runnable))?;
            Code::Elsewhere(Arc::new(program))
        } else if self.choice == EngineChoice::Jit {
            let program = Jit::get().and_then(|jit| jit.compile(bytes));
            Code::Compiled(program.map_err(GuestError::Engine)?)
        } else {
            let program = interpreter::Program::new(bytes, None);
            Code::Interpreted(program.map_err(GuestError::Engine)?)
        };
        Ok(CompiledProgram { runnable, code })
    }

    /// Runs a program until it ends. This thread runs it or waits for its process. It needs 2 MiB
    /// of stack, which those of std and tokio have by default.
    #[must_use]
    pub fn run(&self, program: &CompiledProgram, spec: RunSpec) -> RunEnd {
        self.run_with_phases(program, spec, &|_| {})
    }

    /// Like [`run`](Self::run), for a caller that limits the time itself. `on_phase` is called only
    /// for runs in other processes, if the program is large or must be loaded first.
    #[must_use]
    pub fn run_with_phases(
        &self,
        program: &CompiledProgram,
        spec: RunSpec,
        on_phase: &dyn Fn(RunPhase),
    ) -> RunEnd {
        let runnable = &program.runnable;
        match &program.code {
            Code::Interpreted(program) => {
                instance::run::<InterpretedInstance>(program, runnable, spec)
            }
            Code::Compiled(program) => instance::run::<CompiledInstance>(program, runnable, spec),
            Code::Elsewhere(program) => program.run(&spec, on_phase),
        }
    }
}
