//! Runs guests in confined processes of this program, away from the keys of this one.
//!
//! A process runs one guest at a time, and only guests of one program. So a guest that breaks out
//! of the engine can falsify no other program's results. Idle processes are kept, because they have
//! their program loaded. A guest that loads side modules can make the engine compile any code, so its
//! process serves only that guest's job.
//!
//! A process either interprets its program or runs its machine code. `program` chooses for each
//! run, and `compilation` gets the machine code. This process never runs that code.

mod channel;
mod chunk_cache;
mod code_cache;
mod compilation;
mod demand;
mod guest_process;
mod messages;
mod program;
mod serving;

pub use code_cache::ModuleCache;
pub(crate) use program::Program;
pub use serving::serve_requests;

use crate::EngineChoice;
use crate::confinement::Sandbox;
use crate::run::RunWatchdog;
use guest_process::{GuestProcess, Loaded};
use platform::own_program;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// So many idle processes are always kept, for machines that run tasks of several programs in turn.
const MIN_IDLE: usize = 4;

/// Settings of an engine that runs guests in other processes.
#[derive(Debug, Clone)]
pub struct ProcessSettings {
    pub choice: EngineChoice,
    /// How many guests usually run at once.
    pub slots: usize,
    /// How many threads may compile a program.
    pub compiler_threads: usize,
    /// Whether the engine is still there after its runs. It then lets short runs of a large program
    /// finish first, and compiles the program in the next pause.
    pub is_long_lived: bool,
    /// False for reduce stages. They read the outputs of all tasks, which can be larger than any
    /// limit.
    pub is_memory_limited: bool,
    /// Folder that keeps machine code for other engines and later starts. It is created when it is
    /// first needed.
    pub cache: Option<PathBuf>,
    /// Called once for a program whose run has waited some seconds for the compiler.
    pub on_long_wait: fn(),
    /// A command that calls [`serve_requests`].
    pub command: fn() -> io::Result<Command>,
}

impl Default for ProcessSettings {
    fn default() -> Self {
        Self {
            choice: EngineChoice::Auto,
            slots: 1,
            compiler_threads: 1,
            is_long_lived: false,
            is_memory_limited: true,
            cache: None,
            on_long_wait: || {},
            command: || own_program::command(&["guest"]),
        }
    }
}

/// The processes of an engine.
#[derive(Debug)]
pub(crate) struct Processes {
    pub(crate) settings: ProcessSettings,
    pub(crate) sandbox: Sandbox,
    pub(crate) warnings: Warnings,
    /// Each running compilation holds a clone.
    pub(crate) compilers: Arc<()>,
    /// Newest last.
    idle: Mutex<Vec<GuestProcess>>,
}

impl Processes {
    /// Starts the first process, so that a system that forbids it is noticed now.
    pub(crate) fn start(settings: ProcessSettings) -> io::Result<Self> {
        let watch = RunWatchdog::start(Arc::default(), None);
        let first = GuestProcess::start(&settings, None, &watch)?;
        Ok(Self {
            settings,
            sandbox: first.sandbox,
            warnings: Warnings::default(),
            compilers: Arc::default(),
            idle: Mutex::new(vec![first]),
        })
    }

    /// Whether these settings differ from its own only in how quickly runs are done.
    pub(crate) fn runs_like(&self, other: &ProcessSettings) -> bool {
        let own = &self.settings;
        own.choice == other.choice
            && own.is_memory_limited == other.is_memory_limited
            && own.cache == other.cache
    }

    /// Takes the newest idle process that is `wanted`.
    fn take(&self, wanted: impl Fn(&GuestProcess) -> bool) -> Option<GuestProcess> {
        let mut idle = self.idle();
        loop {
            let at = idle.iter().rposition(&wanted)?;
            let mut process = idle.remove(at);
            // The kernel may have killed it to get memory.
            if process.is_running() {
                return Some(process);
            }
        }
    }

    /// Ends the idle processes that have loaded this.
    fn end_idle(&self, loaded: Loaded) {
        while self
            .take(|process| process.loaded == Some(loaded))
            .is_some()
        {}
    }

    fn keep(&self, process: GuestProcess) {
        if process.is_full {
            return;
        }
        let mut idle = self.idle();
        idle.push(process);
        let surplus = (idle.len() > self.settings.slots.max(MIN_IDLE)).then(|| idle.remove(0));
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

/// Warnings of an engine. Each kind is given once, with its first reason.
#[derive(Debug, Default)]
pub(crate) struct Warnings {
    interpreted: Warning,
    cache: Warning,
}

#[derive(Debug, Default)]
struct Warning {
    text: OnceLock<String>,
    is_given: AtomicBool,
}

impl Warnings {
    pub(crate) fn stays_interpreted(&self, why: &str) {
        self.interpreted.text.get_or_init(|| {
            format!("programs are interpreted, which takes about ten times as long: {why}")
        });
    }

    fn cache_failed(&self, folder: &Path, error: &io::Error) {
        self.cache.text.get_or_init(|| {
            format!(
                "cannot keep compiled programs in {}: {error}. They are compiled again at each \
                 start; --cache names another directory",
                folder.display()
            )
        });
    }

    pub(crate) fn take(&self) -> Option<String> {
        [&self.interpreted, &self.cache].iter().find_map(|warning| {
            let text = warning.text.get()?;
            (!warning.is_given.swap(true, Ordering::Relaxed)).then(|| text.clone())
        })
    }
}
