//! Runs a guest in a sandbox and waits until it ends.

use super::api::{Api, cached_module};
use super::posted_files::PostedFiles;
use super::stop::Stop;
use super::task_files::TaskFiles;
use crate::program::{Program, ProgramError};
use crate::run_request::{FullReport, FullRequest, Report, RequestFiles, RunRequest, Trap};
use crate::sandbox_worker::{FromSandbox, SandboxCode, SandboxCodeError, SandboxWorker};
use gloo_timers::callback::Timeout;
use js_sys::{Function, Promise, Uint8Array};
use page_protocol::submit::{Cause, ErrorCode, PageError};
use shared::guest::argv::{Stage, argv};
use shared::guest::files::LostFiles;
use shared::guest::wasi::REDUCE_RANDOM_TASK;
use shared::ids::{Digest, JobSeed};
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::job::verified_job::VerifiedJob;
use shared::job::{ArgvMode, BASE_MEMORY_PAGES, Job, Limits, MAX_FUEL};
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use std::cell::RefCell;
use std::rc::Rc;
use submitter::draft::{EntryQuery, QueryEnd};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// Loads the sandbox's files and compiles the module.
pub(super) async fn made_ready(module: &[u8]) -> Result<(SandboxCode, Program), PageError> {
    let sandbox_code = SandboxCode::load().await.map_err(|error| {
        let code = match error {
            SandboxCodeError::Fetch(_) => ErrorCode::Unreachable,
            SandboxCodeError::Missing | SandboxCodeError::Program(_) => ErrorCode::Browser,
        };
        PageError::new(code, error.to_string())
    })?;
    let program = Program::compile(module).await.map_err(|error| {
        let code = match error {
            ProgramError::NotLoaded => ErrorCode::Unreachable,
            ProgramError::Refused(_) => ErrorCode::Program,
            ProgramError::Engine(_) | ProgramError::Checker => ErrorCode::Browser,
        };
        PageError::new(code, error.to_string())
    })?;
    Ok((sandbox_code, program))
}

/// Settings that all runs of a job's guest share.
#[derive(Debug, Clone)]
pub(super) struct Runner {
    pub(super) sandbox_code: SandboxCode,
    pub(super) program: Program,
    pub(super) argv_mode: ArgvMode,
    pub(super) args: Vec<Vec<u8>>,
    pub(super) seed: JobSeed,
    /// `None` in a job with files.
    pub(super) common: Option<Vec<u8>>,
    pub(super) files: Option<TaskFiles>,
}

/// Result of a run.
#[derive(Debug)]
pub(super) struct Run {
    pub(super) outcome: Outcome,
    pub(super) memory_pages: u32,
    /// Time of the guest alone, microseconds.
    pub(super) guest_us: u64,
    pub(super) output: Uint8Array,
    pub(super) stderr: String,
    pub(super) lost_files: LostFiles,
    pub(super) trap: Option<Trap>,
}

impl Runner {
    /// Prepares runs of a job's program. `common` is its common file.
    pub(super) async fn of_job(
        job: &Job,
        module: &[u8],
        common: Option<Vec<u8>>,
    ) -> Result<Self, PageError> {
        let (sandbox_code, program) = made_ready(module).await?;
        Ok(Self {
            sandbox_code,
            program,
            argv_mode: job.argv_mode,
            args: job.args.clone(),
            seed: job.seed,
            common,
            files: None,
        })
    }

    /// Downloads the program of a posted job, and its common file or all its files.
    pub(super) async fn of_posted(
        api: &Rc<Api>,
        verified: &VerifiedJob,
        stop: &Stop,
    ) -> Result<Self, PageError> {
        let (id, job) = (verified.id(), verified.job());
        let module = cached_module(api, job.module_sha256).await?;
        let mut runner = Self::of_job(job, &module, None).await?;
        if job.files {
            let posted = PostedFiles::open(Rc::clone(api), id, job.common_sha256).await?;
            runner.files = Some(posted.all(stop).await?);
        } else if !job.common_sha256.is_none() {
            let common = api.blob(id, job.common_sha256, MAX_CHUNK_LIMIT).await?;
            runner.common = Some(common.to_vec());
        }
        Ok(runner)
    }

    /// Runs a task as a volunteer does. A rerun may have other `limits` than the job.
    pub(super) async fn run_task(
        &self,
        job: &Job,
        task: u32,
        input: &[u8],
        limits: &Limits,
        stop: &Stop,
    ) -> Result<Run, PageError> {
        let randomness = job.randomness(task, Digest::of(input));
        self.run_within(Stage::Map, randomness, input, limits, stop)
            .await
    }

    /// Runs a stage on one input within the limits of its job. `randomness` is the seed and
    /// the task number with which it draws random numbers.
    pub(super) async fn run_within(
        &self,
        stage: Stage,
        randomness: (JobSeed, u32),
        input: &[u8],
        limits: &Limits,
        stop: &Stop,
    ) -> Result<Run, PageError> {
        let mut full = self.request(stage, vec![Uint8Array::from(input)]);
        (full.request.seed, full.request.random_task) = randomness;
        full.request.fuel = limits.fuel;
        full.request.memory_pages = limits.memory_pages;
        full.request.output_limit = limits.output_bytes.into();
        self.run(&full, Some(limits.wall_ms), stop).await
    }

    /// Runs the reduce stage with 1 GiB of memory and no other limit (GUEST.md section 1). Only
    /// `stop` can end it early.
    pub(super) async fn reduce(
        &self,
        pieces: Vec<Uint8Array>,
        stop: &Stop,
    ) -> Result<Run, PageError> {
        self.reduce_with_fuel(pieces, MAX_FUEL, stop).await
    }

    pub(super) async fn reduce_with_fuel(
        &self,
        pieces: Vec<Uint8Array>,
        fuel: u64,
        stop: &Stop,
    ) -> Result<Run, PageError> {
        let mut run = self.request(Stage::Reduce, pieces);
        run.request.fuel = fuel;
        self.run(&run, None, stop).await
    }

    /// Loads the script of a function, to find its entry point.
    pub(super) async fn load_script(
        &self,
        query: EntryQuery,
        stop: &Stop,
    ) -> Result<QueryEnd, PageError> {
        let EntryQuery { argv, limits } = query;
        let mut full = self.request(Stage::Reduce, vec![Uint8Array::new_with_length(0)]);
        full.request.argv = argv;
        full.request.fuel = limits.fuel;
        full.request.memory_pages = limits.memory_pages;
        full.request.output_limit = limits.output_bytes.into();

        let run = self.run(&full, Some(limits.wall_ms), stop).await?;
        Ok(QueryEnd {
            outcome: run.outcome,
            stdout: run.output.to_vec(),
            stderr: run.stderr,
        })
    }

    fn request(&self, stage: Stage, input: Vec<Uint8Array>) -> FullRequest {
        FullRequest {
            request: RunRequest {
                argv: argv(self.argv_mode, stage, &self.args),
                seed: self.seed,
                random_task: REDUCE_RANDOM_TASK,
                fuel: MAX_FUEL,
                memory_pages: BASE_MEMORY_PAGES,
                output_limit: u64::MAX,
                runnable: self.program.runnable.clone(),
            },
            guest: self.program.module.clone(),
            input,
            common: self.common.as_deref().map(Uint8Array::from),
            files: self.files.as_ref().map(|files| RequestFiles {
                list: files.list.encode().as_slice().into(),
                chunks: files.chunks.clone(),
            }),
        }
    }

    /// Runs a guest in a new sandbox, which ends with the run.
    async fn run(
        &self,
        request: &FullRequest,
        wall_ms: Option<u32>,
        stop: &Stop,
    ) -> Result<Run, PageError> {
        let mut wake = None;
        let woken = Promise::new(&mut |resolve: Function, _| wake = Some(resolve));
        let browser = |detail: &str| PageError::new(ErrorCode::Browser, detail);
        let wake = wake.ok_or_else(|| browser("a promise gives its resolver at once"))?;
        let received = Rc::new(RefCell::new(None));
        let sandbox = {
            let (received, wake) = (Rc::clone(&received), wake.clone());
            let code = self.program.own_sandbox.as_ref();
            SandboxWorker::start(code.unwrap_or(&self.sandbox_code), move |message| {
                received.replace(Some(message));
                // Resolving a promise does not fail.
                let _ = wake.call0(&JsValue::UNDEFINED);
            })
        };
        let sandbox = sandbox.map_err(|_| browser("this browser starts no worker"))?;
        let posted = sandbox.run(request);
        posted.map_err(|_| browser("this browser has no memory for the input"))?;
        stop.on_wake(wake.clone());
        let _wall = wall_ms.map(|wall_ms| {
            Timeout::new(wall_ms, move || {
                let _ = wake.call0(&JsValue::UNDEFINED);
            })
        });
        // This promise is never rejected.
        let _ = JsFuture::from(woken).await;
        drop(sandbox);
        let message = received.take();
        match message {
            Some(FromSandbox::Report(report)) => finished(report),
            Some(FromSandbox::NotLoaded) => {
                let detail = "the files of a sandbox did not load";
                Err(PageError::new(ErrorCode::Unreachable, detail))
            }
            Some(FromSandbox::Broken(why)) => Err(PageError::new(ErrorCode::Browser, why)),
            None if stop.is_set() => Err(PageError::new(ErrorCode::Stopped, "it was stopped")),
            None => {
                let limit_ms = wall_ms.unwrap_or_default();
                let detail = format!("it ran longer than {limit_ms} ms");
                let cause = Cause::LongRun { limit_ms };
                Err(PageError::new(ErrorCode::Guest, detail).caused_by(cause))
            }
        }
    }
}

fn finished(report: FullReport) -> Result<Run, PageError> {
    match report.report {
        Report::Finished {
            outcome,
            memory_pages,
            guest_us,
        } => Ok(Run {
            outcome,
            memory_pages,
            guest_us,
            output: report.output,
            lost_files: report.lost_files,
            trap: report.trap.map(|trap| *trap),
            stderr: String::from_utf8_lossy(&report.stderr_tail).into_owned(),
        }),
        Report::Unable(UnableReason::Fetch) => Err(PageError::new(
            ErrorCode::InputChanged,
            "a file of the job cannot be read",
        )),
        Report::Unable(reason) => {
            let detail = format!("it could not be run here ({reason:?})");
            Err(PageError::new(ErrorCode::Guest, detail))
        }
    }
}
