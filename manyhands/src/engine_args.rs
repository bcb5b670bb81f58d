//! `--engine` and `--cache`: what runs programs on this machine.

use crate::pool::context::Context;
use clap::{Args, ValueEnum};
use guest_runner::{Engine, EngineChoice, GuestError, ProcessSettings};
use platform::own_program;
use std::ffi::OsString;
use std::io::{IsTerminal as _, stderr};
use std::path::PathBuf;
use volunteer::LOWEST_PRIORITY_FLAG;

#[derive(Debug, Clone, Args)]
pub(super) struct EngineArgs {
    /// How to run programs on this machine: wasmi interprets them, jit compiles them first, and
    /// auto compiles only long-running ones. The results are identical
    #[arg(long, value_name = "ENGINE", default_value = "auto")]
    engine: EngineName,
    /// Cache directory for compiled programs, up to 2 GiB [default: $XDG_CACHE_HOME/manyhands or
    /// ~/.cache/manyhands]
    #[arg(long, value_name = "DIR", env = "MANYHANDS_CACHE")]
    cache: Option<PathBuf>,
    // Not a path, because clap refuses an empty one.
    #[arg(long, env = "XDG_CACHE_HOME", hide = true, hide_env = true)]
    xdg_cache_home: Option<OsString>,
    /// Whether the command is a request of a pool, whose engines serve many jobs.
    #[arg(skip = Context::current().is_some())]
    is_in_pool: bool,
}

// Without help for each value, which would add blank lines to the help of whole commands.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum EngineName {
    Auto,
    Wasmi,
    Jit,
}

// Scheduling priority of a volunteer's tasks. Its values have no help either.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Priority {
    Lowest,
    Normal,
}

impl EngineArgs {
    /// Runs the tasks of a volunteer, away from its key.
    pub(super) fn for_tasks(&self, slots: usize, priority: Priority) -> Result<Engine, GuestError> {
        self.for_volunteer(slots, slots, priority)
    }

    /// The same for a volunteer that may compile on more cores than it has slots.
    pub(super) fn for_volunteer(
        &self,
        slots: usize,
        cores: usize,
        priority: Priority,
    ) -> Result<Engine, GuestError> {
        let mut settings = self.settings();
        if priority == Priority::Lowest {
            settings.command = || own_program::command(&["guest", LOWEST_PRIORITY_FLAG]);
        }
        Engine::in_processes(ProcessSettings {
            slots,
            compiler_threads: cores.min(settings.compiler_threads),
            is_long_lived: true,
            is_memory_limited: true,
            ..settings
        })
    }

    /// Runs the trial of a job, with the memory limit that volunteers have.
    pub(super) fn for_trial(&self) -> Result<Engine, GuestError> {
        Engine::kept(ProcessSettings {
            is_memory_limited: true,
            on_long_wait: say_compiling,
            ..self.settings()
        })
    }

    /// Recomputes tasks on one core, with the memory limit that volunteers have.
    pub(super) fn for_sample(&self) -> ProcessSettings {
        ProcessSettings {
            slots: 1,
            compiler_threads: 1,
            is_memory_limited: true,
            ..self.settings()
        }
    }

    /// Runs the reduce stage of a job, away from the submitter's key and files.
    pub(super) fn for_reducing(&self) -> Result<Engine, GuestError> {
        Engine::kept(self.settings())
    }

    /// Runs both stages of a job, on all cores.
    pub(super) fn for_local_run(&self) -> Result<Engine, GuestError> {
        Engine::in_processes(ProcessSettings {
            on_long_wait: say_compiling,
            ..self.settings()
        })
    }

    pub(super) fn settings(&self) -> ProcessSettings {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        ProcessSettings {
            choice: match self.engine {
                EngineName::Auto => EngineChoice::Auto,
                EngineName::Wasmi => EngineChoice::Interpreter,
                EngineName::Jit => EngineChoice::Jit,
            },
            slots: cores,
            compiler_threads: cores,
            is_long_lived: self.is_in_pool,
            is_memory_limited: false,
            cache: self.cache(),
            ..ProcessSettings::default()
        }
    }

    /// The directory of `--cache`. `None` for a user without a home.
    pub(super) fn cache(&self) -> Option<PathBuf> {
        self.cache.clone().or_else(|| self.default_cache())
    }

    fn default_cache(&self) -> Option<PathBuf> {
        let xdg = self.xdg_cache_home.as_ref().map(PathBuf::from);
        // The XDG specification says to ignore relative paths.
        let xdg = xdg.filter(|path| path.is_absolute());
        let base = xdg.or_else(|| Some(std::env::home_dir()?.join(".cache")))?;
        Some(base.join("manyhands"))
    }
}

fn say_compiling() {
    if stderr().is_terminal() {
        eprintln!("Compiling the program. Later runs start at once.");
    }
}
