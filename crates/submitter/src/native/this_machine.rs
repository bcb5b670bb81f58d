//! Runs tasks of a posted job as a volunteer would, and signs nothing. It may download the program
//! and all files of the job at any time, because that says nothing about the sample.

use crate::connection::ApiClient;
use crate::disproof_files::DisproofFiles;
use crate::error::ClientError;
use crate::exported::Exported;
use crate::job_files::FilesSource;
use crate::kept_sample::KeptSample;
use crate::program_of::JobProgram;
use crate::reader::{Disproof, DisproofChanges, Machine, Run, RunMode};
use crate::spool::Spool;
use bytes::Bytes;
use guest_runner::local_run::GuestFailed;
use guest_runner::{
    CompiledProgram, Engine, EngineChoice, GuestError, ProcessSettings, RunEnd, RunSpec,
};
use platform::entropy::random_bytes;
use shared::guest::argv::{Stage, argv};
use shared::guest::files::JobFiles;
use shared::ids::Digest;
use shared::job::Limits;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::job::verified_job::VerifiedJob;
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use std::cell::Cell;
use std::fs::File;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use submitter_core::time_taken::TimedRun;
use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;

/// What it takes to run tasks of a job.
#[derive(Debug)]
pub struct MachineSetup {
    pub job: Arc<VerifiedJob>,
    /// If its module is empty, that and the common file are downloaded when they are needed.
    pub program: JobProgram,
    pub origin: Origin,
    pub kept: Option<KeptSample>,
    pub engine: ProcessSettings,
    /// Directory for temporary files.
    pub scratch: PathBuf,
    pub disproofs: DisproofFiles,
    /// A file that is locked for each run, so that several commands share one core.
    pub lock: Option<PathBuf>,
}

/// Where a job is read from.
#[derive(Debug)]
pub enum Origin {
    Server(Arc<ApiClient>),
    Export(Box<Exported>),
}

/// Why a task was not recomputed.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    #[error("the inputs are not available")]
    NoInput,
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Engine(#[from] GuestError),
    #[error(transparent)]
    Unable(#[from] GuestFailed),
}

type RunResult = Result<Run, UnableReason>;

/// The machine of a native reader.
#[derive(Debug)]
pub struct ThisMachine {
    setup: MachineSetup,
    sandbox: OnceCell<Arc<Sandbox>>,
    began: Instant,
}

#[derive(Debug)]
struct Sandbox {
    engine: Engine,
    program: CompiledProgram,
    common: Option<Arc<[u8]>>,
    files: Option<JobFiles>,
}

impl Sandbox {
    /// Times only the last phase, because a run begins again when its machine code is ready.
    fn run(&self, spec: RunSpec, may_compile: bool) -> RunResult {
        let start = || (Instant::now(), may_compile && self.program.is_interpreted());
        let phase = Cell::new(start());
        match self
            .engine
            .run_with_phases(&self.program, spec, &|_| phase.set(start()))
        {
            RunEnd::Finished {
                outcome,
                output,
                stderr_tail,
                ..
            } => {
                let ((began, is_cold), fuel) = (phase.get(), outcome.fuel);
                let us = began.elapsed().as_micros().try_into().unwrap_or(u64::MAX);
                Ok(Run {
                    outcome,
                    output,
                    stderr: String::from_utf8_lossy(&stderr_tail).into_owned(),
                    timed: TimedRun { fuel, us, is_cold },
                })
            }
            RunEnd::Unable(reason) => Err(reason),
        }
    }
}

/// Stops a guest when nobody waits for it any longer.
struct StopOnDrop(Arc<AtomicBool>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Machine for ThisMachine {
    type Error = RunError;

    async fn run(
        &self,
        task: u32,
        limits: Limits,
        mode: RunMode,
        may_fetch: bool,
    ) -> Result<Option<Run>, RunError> {
        let input = match self.input(task, may_fetch).await {
            Err(RunError::NoInput) if !may_fetch => return Ok(None),
            input => input?,
        };
        let ended = Box::pin(self.run_input(task, limits, mode, input)).await?;
        let run = ended.map_err(|reason| GuestFailed::unable(format!("task {task}"), reason))?;
        Ok(Some(run))
    }

    fn cores(&self) -> usize {
        std::thread::available_parallelism().map_or(1, usize::from)
    }

    fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    async fn wait(&self, time: Duration) {
        tokio::time::sleep(time).await;
    }

    fn secret(&self) -> Result<[u8; 32], ClientError> {
        Ok(random_bytes())
    }

    async fn load_disproofs(&self, computation: Digest) -> Result<Vec<Disproof>, ClientError> {
        self.setup.disproofs.load(computation)
    }

    async fn save_disproofs(
        &self,
        computation: Digest,
        changes: &DisproofChanges,
    ) -> Result<(), ClientError> {
        self.setup.disproofs.save(computation, changes)
    }
}

impl ThisMachine {
    pub fn new(setup: MachineSetup) -> Self {
        Self {
            setup,
            sandbox: OnceCell::new(),
            began: Instant::now(),
        }
    }

    /// Runs a part of a task's input. `None` if the run has no outcome.
    pub async fn run_part(&self, task: u32, limits: Limits, input: Vec<u8>) -> Option<Outcome> {
        let ended = Box::pin(self.run_input(task, limits, RunMode::AsSigned, input)).await;
        Some(ended.ok()?.ok()?.outcome)
    }

    async fn run_input(
        &self,
        task: u32,
        limits: Limits,
        mode: RunMode,
        input: Vec<u8>,
    ) -> Result<RunResult, RunError> {
        // A rerun differs from its job only in the limits.
        let job = self.setup.job.job();
        let _turn = self.take_turn().await?;
        let sandbox = Arc::clone(
            self.sandbox
                .get_or_try_init(|| Box::pin(self.load()))
                .await?,
        );
        let (seed, number) = job.randomness(task, Digest::of(&input));
        let argv = argv(job.argv_mode, Stage::Map, &mode.args(&job.args));
        let mut spec = RunSpec::task(argv, input, seed, number, &limits);
        spec.common.clone_from(&sandbox.common);
        spec.files.clone_from(&sandbox.files);
        spec.wall = spec.wall.map(|wall| wall * MAX_WALL_FACTOR);
        let _stop = StopOnDrop(Arc::clone(&spec.stop));
        let may_compile = self.setup.engine.choice != EngineChoice::Interpreter;
        let running = spawn_blocking(move || sandbox.run(spec, may_compile));
        // An error means that the command is ending.
        Ok(running.await.unwrap_or(Err(UnableReason::Stopped)))
    }

    /// Waits for other commands. Closing the file ends the turn.
    async fn take_turn(&self) -> Result<Option<File>, ClientError> {
        let Some(path) = &self.setup.lock else {
            return Ok(None);
        };
        let opened = platform::private_file::open_lock(path);
        let locking = spawn_blocking(move || opened.and_then(|file| file.lock().map(|()| file)));
        let locked = locking.await.unwrap_or_else(|error| Err(error.into()));
        locked
            .map(Some)
            .map_err(|error| ClientError::file(path, error))
    }

    async fn input(&self, task: u32, may_fetch: bool) -> Result<Vec<u8>, RunError> {
        let MachineSetup {
            job, kept, origin, ..
        } = &self.setup;
        let sha256 = job.input_sha256(task).ok_or(RunError::NoInput)?;
        if let Some(input) = job
            .range_input(task)
            .or_else(|| kept.as_ref()?.blob(sha256))
        {
            return Ok(input);
        }
        let (Origin::Server(client), true) = (origin, may_fetch) else {
            return Err(RunError::NoInput);
        };
        match client.task_input(job, task).await {
            Err(ClientError::Refused(problem))
                if matches!(problem.status, 401 | 403 | 404 | 410) =>
            {
                Err(RunError::NoInput)
            }
            input => Ok(input?.into()),
        }
    }

    async fn load(&self) -> Result<Arc<Sandbox>, RunError> {
        let (module, common) = self.program().await?;
        let common = common.map(|bytes| Arc::from(&*bytes));
        let (files, settings) = (self.files().await?, self.setup.engine.clone());
        let loading = spawn_blocking(move || {
            let engine = Engine::kept(settings)?;
            let program = engine.compile(&module)?;
            Ok(Arc::new(Sandbox {
                engine,
                program,
                common,
                files,
            }))
        });
        loading
            .await
            .map_err(|error| GuestError::Process(error.to_string()))?
    }

    /// The module and the common file.
    async fn program(&self) -> Result<(Bytes, Option<Bytes>), ClientError> {
        let MachineSetup {
            job,
            program,
            origin,
            engine,
            ..
        } = &self.setup;
        let (Origin::Server(client), true) = (origin, program.module.is_empty()) else {
            return Ok((program.module.clone(), program.common.clone()));
        };
        let (id, job) = (job.id(), job.job());
        let module = client
            .cached_module(job.module_sha256, engine.cache.clone())
            .await?;
        if job.files || job.common_sha256.is_none() || program.common.is_some() {
            return Ok((module, program.common.clone()));
        }
        let common = client.blob(id, job.common_sha256, MAX_CHUNK_LIMIT).await?;
        Ok((module, Some(common)))
    }

    async fn files(&self) -> Result<Option<JobFiles>, ClientError> {
        let MachineSetup {
            job,
            kept,
            origin,
            scratch,
            ..
        } = &self.setup;
        if !job.job().files {
            return Ok(None);
        }
        let sha256 = job.job().common_sha256;
        if let Some(files) = kept.as_ref().and_then(|kept| kept.files(sha256)) {
            return Ok(Some(files));
        }
        let source = match origin {
            Origin::Server(client) => FilesSource::Server {
                client,
                job: job.id(),
                own: None,
            },
            Origin::Export(exported) => FilesSource::Export(exported),
        };
        let (list, mut spool) = (source.list(sha256).await?, Spool::new(scratch)?);
        source.spool(list, &mut spool, drop).await.map(Some)
    }
}
