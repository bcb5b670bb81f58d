//! What a run gets, and how it ends.

use serde::{Deserialize, Serialize};
use shared::guest::crash::TrapKind;
use shared::guest::files::{JobFiles, LostFiles};
use shared::guest::wasi::{REDUCE_RANDOM_TASK, Stdin};
use shared::ids::{JobId, JobSeed};
use shared::job::{BASE_MEMORY_PAGES, Limits, MAX_FUEL};
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// Input and limits of a run.
#[derive(Debug, Clone)]
pub struct RunSpec {
    /// A run that loads code shares its process only with runs of the same job. An engine that
    /// serves only one job needs no id.
    pub job: Option<JobId>,
    /// Arguments, starting with `argv[0]`. `shared::guest::argv` makes them.
    pub argv: Vec<Vec<u8>>,
    pub stdin: Stdin,
    /// Content of the file `/common`.
    pub common: Option<Arc<[u8]>>,
    /// Read-only files of a job with files. Its common file is among them.
    pub files: Option<JobFiles>,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Task number that `random_get` uses together with the seed.
    pub random_task: u32,
    pub fuel: u64,
    /// Memory limit, in pages of 64 KiB.
    pub memory_pages: u32,
    /// Output limit, in bytes.
    pub output_limit: u64,
    /// Wall-clock limit. `None` means no limit. It begins anew when the run changes engines.
    /// A large program is compiled once a run has been interpreted for a twentieth of it.
    pub wall: Option<Duration>,
    /// How long the run may wait while its program is compiled. Waiting saves processor time.
    /// Interpreting gives short runs an earlier end.
    pub compiler_wait: Duration,
    /// Set this to stop the run. That takes up to half a second.
    pub stop: Arc<AtomicBool>,
    /// While this is set, the guest gets no processor time, if the engine
    /// [can suspend](crate::Engine::can_suspend) guests. Its wall-clock limit runs on.
    pub suspend: Arc<AtomicBool>,
}

impl RunSpec {
    /// A task with the limits of its job.
    pub fn task(
        argv: Vec<Vec<u8>>,
        stdin: impl Into<Stdin>,
        seed: JobSeed,
        random_task: u32,
        limits: &Limits,
    ) -> Self {
        Self {
            job: None,
            argv,
            stdin: stdin.into(),
            common: None,
            files: None,
            seed,
            random_task,
            fuel: limits.fuel,
            memory_pages: limits.memory_pages,
            output_limit: limits.output_bytes.into(),
            wall: Some(Duration::from_millis(limits.wall_ms.into())),
            compiler_wait: Duration::ZERO,
            stop: Arc::default(),
            suspend: Arc::default(),
        }
    }

    /// The reduce stage: 1 GiB of memory, the highest fuel limit, and no limit of output and time
    /// (GUEST.md section 1).
    pub fn reduce(argv: Vec<Vec<u8>>, stdin: impl Into<Stdin>, seed: JobSeed) -> Self {
        Self {
            job: None,
            argv,
            stdin: stdin.into(),
            common: None,
            files: None,
            seed,
            random_task: REDUCE_RANDOM_TASK,
            fuel: MAX_FUEL,
            memory_pages: BASE_MEMORY_PAGES,
            output_limit: u64::MAX,
            wall: None,
            compiler_wait: Duration::ZERO,
            stop: Arc::default(),
            suspend: Arc::default(),
        }
    }
}

/// What a run does from now on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunPhase {
    /// It waits until its program is compiled or loaded.
    Waiting,
    /// Its guest begins, or begins again.
    Running,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunEnd {
    /// The run has an outcome, which can be a failure such as a trap.
    Finished {
        /// The outcome to vote for.
        outcome: Outcome,
        /// The output to which the outcome refers.
        output: Vec<u8>,
        /// Last part of the guest's stderr.
        stderr_tail: Vec<u8>,
        lost_files: LostFiles,
        /// Only after a trap in a module that [`crate::crash`] has traced.
        trace: Option<Trace>,
    },
    /// The run could not be completed, so it has no outcome.
    Unable(UnableReason),
}

/// What a traced module has left when it trapped. It is no part of the outcome.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trace {
    pub(crate) trap: TrapKind,
    /// Bits of the globals that tracing exports.
    pub(crate) globals: Vec<u128>,
}

/// Ends a run at its wall-clock limit, or when the stop flag is set.
#[derive(Debug, Clone)]
pub(crate) struct RunWatchdog {
    stop: Arc<AtomicBool>,
    deadline: Option<Instant>,
}

impl RunWatchdog {
    /// Starts the wall-clock limit now.
    pub(crate) fn start(stop: Arc<AtomicBool>, wall: Option<Duration>) -> Self {
        let deadline = wall.and_then(|wall| Instant::now().checked_add(wall));
        Self { stop, deadline }
    }

    /// Why the run must end now, if it must.
    pub(crate) fn ended(&self) -> Option<UnableReason> {
        if self.stop.load(Ordering::Relaxed) {
            return Some(UnableReason::Stopped);
        }
        let deadline = self.deadline?;
        (Instant::now() >= deadline).then_some(UnableReason::WallClock)
    }
}
