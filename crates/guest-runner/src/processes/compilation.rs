//! Compilation of one program: when it begins, and where the machine code comes from.
//!
//! Interpreting begins at once, and compiling pays for what runs longer (docs/adr/0021).
//!
//! A program starts as `Interpreted`, or as `Compiled` if the cache has its machine code
//! ([`Stage`]). After enough interpreted time it is `Compiling`: a separate process begins when
//! the [`Demand`] is urgent, or in the next pause. Then it is `Compiled`. A compiler process that
//! dies is started once more, with one thread. After any other failure the stage is `Never`: the
//! program stays interpreted, and the user gets one warning. If only the cache cannot be written,
//! the machine code is kept in memory.

use super::Processes;
use super::code_cache::{CacheEntry, CompileLock};
use super::demand::{Demand, RunProgress};
use super::guest_process::{GuestProcess, LOOK_EVERY, ProcessError};
use crate::run::RunWatchdog;
use crate::{EngineChoice, jit};
use shared::ids::Digest;
use std::fs::File;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{Builder, sleep};
use std::time::{Duration, Instant};
use wasmparser::{Parser, Payload};

/// A program that has not been interpreted for this long has a pause.
const PAUSE: Duration = Duration::from_secs(1);
/// More threads would use up the address space of the process: glibc reserves 64 MiB for each.
const MAX_THREADS: usize = 64;
/// How long another process may take to compile a small module, and larger ones in proportion.
/// After that it may be suspended, and this one compiles too.
const LOCK_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) enum MachineCode {
    /// A file of the cache, open for reading.
    File(File),
    /// Without a cache, each process gets a copy.
    Bytes(Vec<u8>),
}

enum Stage {
    Interpreted,
    Compiling,
    Compiled(Arc<MachineCode>),
    /// The program stays interpreted.
    Never,
}

pub(super) struct Compilation {
    processes: Arc<Processes>,
    pub(super) module: Vec<u8>,
    demand: Mutex<Demand>,
    cache: Option<CacheEntry>,
    stage: Mutex<Stage>,
    is_cancelled: Arc<AtomicBool>,
}

impl Compilation {
    /// Begins with the machine code if the cache has it.
    pub(super) fn new(processes: Arc<Processes>, module: Vec<u8>, sha256: Digest) -> Self {
        let may_compile = processes.settings.choice != EngineChoice::Interpreter;
        let folder = processes.settings.cache.as_ref().filter(|_| may_compile);
        let cache =
            folder.and_then(|folder| Some(CacheEntry::new(folder, sha256, jit::fingerprint()?)));
        let stage = match cache.as_ref().and_then(CacheEntry::open) {
            Some(file) => Stage::Compiled(Arc::new(MachineCode::File(file))),
            None if may_compile => Stage::Interpreted,
            None => Stage::Never,
        };
        let demand = Demand::new(code_bytes(&module), processes.settings.is_long_lived);
        Self {
            processes,
            demand: Mutex::new(demand),
            module,
            cache,
            stage: Mutex::new(stage),
            is_cancelled: Arc::default(),
        }
    }

    /// The machine code, if it is ready.
    pub(super) fn code(&self) -> Option<Arc<MachineCode>> {
        match &*self.stage() {
            Stage::Compiled(code) => Some(Arc::clone(code)),
            _ => None,
        }
    }

    /// Whether the compiler is at work, and interpreting meanwhile would waste much time.
    pub(super) fn is_worth_waiting(&self) -> bool {
        let is_needed = self.demand().is_worth_waiting();
        is_needed && self.is_compiling()
    }

    /// Counts interpreted computing time. Once it is enough, another thread compiles the program.
    pub(super) fn count_time(self: &Arc<Self>, more: Duration, run: RunProgress) {
        self.demand().count(more, run);
        let is_worth_compiling = self.demand().is_worth_compiling();
        if is_worth_compiling {
            self.begin();
        }
    }

    pub(super) fn is_compiling(&self) -> bool {
        matches!(*self.stage(), Stage::Compiling)
    }

    /// Has another thread compile the program, unless that has begun before.
    pub(super) fn begin(self: &Arc<Self>) {
        let mut stage = self.stage();
        if !matches!(*stage, Stage::Interpreted) {
            return;
        }
        *stage = Stage::Compiling;
        drop(stage);
        let this = Arc::clone(self);
        let thread = Builder::new().name("guest compiler".to_owned());
        let started = thread.spawn(move || match this.compile_in_time() {
            Err(ProcessError::Refused(why)) => this.give_up(&why),
            Err(ProcessError::Lost(error)) if !this.is_cancelled.load(Ordering::Relaxed) => {
                this.give_up(&format!("the compiler has ended: {error}"));
            }
            _ => {}
        });
        if let Err(error) = started {
            self.give_up(&format!("no thread can be started: {error}"));
        }
    }

    /// Compiles the program when that is urgent, or when no run needs the cores.
    fn compile_in_time(&self) -> Result<(), ProcessError> {
        let (mut spent, mut changed_at) = (Duration::ZERO, Instant::now());
        while !self.demand().is_urgent && changed_at.elapsed() < PAUSE {
            sleep(LOOK_EVERY);
            if self.is_cancelled.load(Ordering::Relaxed) {
                return Ok(());
            }
            let before = std::mem::replace(&mut spent, self.demand().spent);
            if spent != before {
                changed_at = Instant::now();
            }
        }
        self.compile()
    }

    /// Compiles the program, or waits for another process that does so.
    pub(super) fn compile(&self) -> Result<(), ProcessError> {
        let _counted = Arc::clone(&self.processes.compilers);
        let _lock = self.lock_cache();
        let code = match self.cache.as_ref().and_then(CacheEntry::open) {
            Some(file) => MachineCode::File(file),
            None => self.store(self.run_compiler()?),
        };
        *self.stage() = Stage::Compiled(Arc::new(code));
        Ok(())
    }

    /// Has the program interpreted from now on, and says why.
    pub(super) fn give_up(&self, why: &str) {
        self.processes.warnings.stays_interpreted(why);
        *self.stage() = Stage::Never;
    }

    /// Ends the compiler.
    pub(super) fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
    }

    /// The lock only saves work, so compiling goes on without it.
    fn lock_cache(&self) -> Option<CompileLock> {
        let timeout = self.demand().scale(LOCK_TIMEOUT);
        let watch = RunWatchdog::start(Arc::clone(&self.is_cancelled), Some(timeout));
        loop {
            let lock = self.cache.as_ref()?.try_lock().ok()?;
            if lock.is_some() || watch.ended().is_some() {
                return lock;
            }
            sleep(LOOK_EVERY);
        }
    }

    fn run_compiler(&self) -> Result<Vec<u8>, ProcessError> {
        let watch = RunWatchdog::start(Arc::clone(&self.is_cancelled), None);
        let settings = &self.processes.settings;
        let compile = |threads| GuestProcess::compile(settings, &self.module, threads, &watch);
        match compile(settings.compiler_threads.min(MAX_THREADS)) {
            // The compiler may have lacked memory, or the right to start threads.
            Err(ProcessError::Lost(_)) if watch.ended().is_none() => compile(1),
            compiled => compiled,
        }
    }

    fn store(&self, code: Vec<u8>) -> MachineCode {
        if let Some(cache) = &self.cache {
            match cache.store(&code) {
                Ok(file) => return MachineCode::File(file),
                Err(error) => self.processes.warnings.cache_failed(&cache.folder, &error),
            }
        }
        MachineCode::Bytes(code)
    }

    pub(super) fn demand(&self) -> MutexGuard<'_, Demand> {
        self.demand.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn stage(&self) -> MutexGuard<'_, Stage> {
        self.stage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn code_bytes(module: &[u8]) -> usize {
    let mut parts = Parser::new(0).parse_all(module).map_while(Result::ok);
    let size = parts.find_map(|part| match part {
        Payload::CodeSectionStart { size, .. } => Some(size as usize),
        _ => None,
    });
    size.unwrap_or(0)
}

#[cfg(test)]
mod tests {
    #[test]
    fn data_does_not_count_as_code() {
        let size = |parts: &str| super::code_bytes(&wat::parse_str(parts).unwrap());
        let (data, code) = ("x".repeat(9_000), "nop ".repeat(500));
        let module = format!(r#"(module (memory 1) (func {code}) (data "{data}"))"#);
        assert!((500..510).contains(&size(&module)));
    }
}
