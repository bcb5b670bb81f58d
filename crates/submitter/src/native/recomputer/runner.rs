//! Runs tasks of a posted job as a volunteer would, each at most once, and signs nothing.

use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::exported::Exported;
use crate::job_files::FilesSource;
use crate::kept_sample::KeptSample;
use crate::program_of::JobProgram;
use crate::spool::Spool;
use bytes::Bytes;
use guest_runner::local_run::GuestFailed;
use guest_runner::{
    CompiledProgram, Engine, EngineChoice, GuestError, ProcessSettings, RunEnd, RunSpec,
};
use shared::guest::argv::{Stage, argv};
use shared::guest::files::JobFiles;
use shared::ids::{Digest, JobId};
use shared::job::Job;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::submitter::time_taken::TimedRun;
use shared::submitter::verified_job::VerifiedJob;
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;

/// What it takes to run tasks of a job.
#[derive(Debug)]
pub struct RecomputeSetup {
    pub job: Arc<VerifiedJob>,
    /// If its module is empty, that and the common file are downloaded when they are needed.
    pub program: JobProgram,
    pub origin: Origin,
    pub kept: Option<KeptSample>,
    pub engine: ProcessSettings,
    /// Directory for temporary files.
    pub scratch: PathBuf,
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
pub enum RecomputeError {
    #[error("the inputs are not available")]
    NoInput,
    #[error("task {0} has no result")]
    NoResult(u32),
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Engine(#[from] GuestError),
    #[error(transparent)]
    Unable(#[from] GuestFailed),
}

/// A task, and the job or subset job whose limits it runs with.
type RunKey = (u32, JobId);
type RunResult = Result<(Outcome, TimedRun), UnableReason>;

#[derive(Debug)]
pub(super) struct TaskRunner {
    setup: RecomputeSetup,
    sandbox: OnceCell<Arc<Sandbox>>,
    runs: Mutex<BTreeMap<RunKey, Arc<OnceCell<RunResult>>>>,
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
            RunEnd::Finished { outcome, .. } => {
                let ((began, is_cold), fuel) = (phase.get(), outcome.fuel);
                let us = began.elapsed().as_micros().try_into().unwrap_or(u64::MAX);
                Ok((outcome, TimedRun { fuel, us, is_cold }))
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

impl TaskRunner {
    pub(super) fn new(setup: RecomputeSetup) -> Self {
        Self {
            setup,
            sandbox: OnceCell::new(),
            runs: Mutex::default(),
        }
    }

    /// Runs a task with the limits of `part`, or waits for the caller that is already doing so.
    pub(super) async fn run(
        &self,
        part: &VerifiedJob,
        task: u32,
        may_fetch: bool,
    ) -> Result<(), RecomputeError> {
        let cell = Arc::clone(self.runs().entry((task, part.id())).or_default());
        let running = cell.get_or_try_init(|| Box::pin(self.compute(part, task, may_fetch)));
        let ended = *running.await?;
        ended.map_err(|reason| GuestFailed::unable(format!("task {task}"), reason))?;
        Ok(())
    }

    pub(super) fn outcomes(&self) -> Vec<(RunKey, (Outcome, TimedRun))> {
        let runs = self.runs();
        let finished = runs
            .iter()
            .filter_map(|(key, run)| Some((*key, (*run.get()?).ok()?)));
        finished.collect()
    }

    fn runs(&self) -> MutexGuard<'_, BTreeMap<RunKey, Arc<OnceCell<RunResult>>>> {
        self.runs.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn compute(
        &self,
        part: &VerifiedJob,
        task: u32,
        may_fetch: bool,
    ) -> Result<RunResult, RecomputeError> {
        let input = self.input(task, may_fetch).await?;
        self.run_input(part.job(), task, input).await
    }

    pub(super) async fn run_input(
        &self,
        job: &Job,
        task: u32,
        input: Vec<u8>,
    ) -> Result<RunResult, RecomputeError> {
        let _turn = self.take_turn().await?;
        let sandbox = Arc::clone(
            self.sandbox
                .get_or_try_init(|| Box::pin(self.load()))
                .await?,
        );
        let (seed, number) = job.randomness(task, Digest::of(&input));
        let argv = argv(job.argv_mode, Stage::Map, &job.args);
        let mut spec = RunSpec::task(argv, input, seed, number, &job.limits);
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

    async fn input(&self, task: u32, may_fetch: bool) -> Result<Vec<u8>, RecomputeError> {
        let RecomputeSetup {
            job, kept, origin, ..
        } = &self.setup;
        let sha256 = job.input_sha256(task).ok_or(RecomputeError::NoInput)?;
        if let Some(input) = job
            .range_input(task)
            .or_else(|| kept.as_ref()?.blob(sha256))
        {
            return Ok(input);
        }
        let (Origin::Server(client), true) = (origin, may_fetch) else {
            return Err(RecomputeError::NoInput);
        };
        match client.task_input(job, task).await {
            Err(ClientError::Refused(problem))
                if matches!(problem.status, 401 | 403 | 404 | 410) =>
            {
                Err(RecomputeError::NoInput)
            }
            input => Ok(input?.into()),
        }
    }

    async fn load(&self) -> Result<Arc<Sandbox>, RecomputeError> {
        let (module, common) = self.program().await?;
        let common = common.map(|bytes| Arc::from(&*bytes));
        let (files, settings) = (self.files().await?, self.setup.engine.clone());
        let loading = spawn_blocking(move || {
            let engine = Engine::in_processes(settings)?;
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
        let RecomputeSetup {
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
        if job.files || job.common_sha256.is_none() {
            return Ok((module, None));
        }
        let common = client.blob(id, job.common_sha256, MAX_CHUNK_LIMIT).await?;
        Ok((module, Some(common)))
    }

    async fn files(&self) -> Result<Option<JobFiles>, ClientError> {
        let RecomputeSetup {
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
