//! Engines and programs that stay loaded until a command ends, so that its trial, its sample and
//! its later jobs need no new process and do not load their program again.

use crate::{Code, CompiledProgram, Engine, GuestError, ProcessSettings};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// A command rarely uses more programs, and each takes the memory of its module.
const MOST_PROGRAMS: usize = 4;
/// How long the end of a command waits for a cancelled compiler, and how often it looks.
const COMPILER_TIME: Duration = Duration::from_secs(1);
const LOOK_EVERY: Duration = Duration::from_millis(2);

static ENGINES: Mutex<Vec<Engine>> = Mutex::new(Vec::new());

/// The programs of a kept engine, the most recently loaded first.
#[derive(Debug, Default)]
pub(crate) struct KeptPrograms(Mutex<VecDeque<CompiledProgram>>);

impl Engine {
    /// Like [`in_processes`](Self::in_processes), but all callers whose runs would have the same
    /// outcomes get one engine. The first caller's numbers of slots and threads count.
    pub fn kept(settings: ProcessSettings) -> Result<Self, GuestError> {
        let mut engines = lock(&ENGINES);
        let fits = |engine: &&Self| {
            let processes = engine.processes.as_ref();
            processes.is_some_and(|processes| processes.runs_like(&settings))
        };
        if let Some(engine) = engines.iter().find(fits) {
            return Ok(engine.clone());
        }

        let mut engine = Self::in_processes(settings)?;
        engine.programs = Some(Arc::default());
        engines.push(engine.clone());
        Ok(engine)
    }

    /// Ends the processes of the kept engines, unless a run still uses them. Blocks.
    pub fn end_kept() {
        let engines = std::mem::take(&mut *lock(&ENGINES));
        for programs in engines.iter().filter_map(|engine| engine.programs.as_ref()) {
            for program in lock(&programs.0).drain(..) {
                if let Code::Elsewhere(program) = &program.code {
                    program.cancel_compilation();
                }
            }
        }

        // A compiler does not read its input, so it would not notice the end of this process.
        let began = Instant::now();
        while engines.iter().any(Self::is_compiling) && began.elapsed() < COMPILER_TIME {
            std::thread::sleep(LOOK_EVERY);
        }
    }
}

impl KeptPrograms {
    /// Callers wait for each other, so that a module is loaded only once.
    pub(crate) fn get_or_load(
        &self,
        module: &[u8],
        load: impl FnOnce() -> Result<CompiledProgram, GuestError>,
    ) -> Result<CompiledProgram, GuestError> {
        let mut programs = lock(&self.0);
        // Comparing is several times as fast as hashing.
        let has_module = |kept: &&CompiledProgram| matches!(&kept.code, Code::Elsewhere(program) if program.module() == module);
        if let Some(program) = programs.iter().find(has_module) {
            return Ok(program.clone());
        }

        let program = load()?;
        programs.push_front(program.clone());
        programs.truncate(MOST_PROGRAMS);
        Ok(program)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
