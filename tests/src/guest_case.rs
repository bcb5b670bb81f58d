//! One run of a guest, and its outcome in wasmi and wasmtime. Browsers must give the same.

use browser_worker::run_request::RunRequest;
use guest_runner::{CompiledProgram, Engine, EngineChoice, RunEnd, RunSpec};
use shared::guest::rewrite::{RunnableModule, rewrite};
use shared::ids::JobSeed;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::{Outcome, Status};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

/// Timeout for a run.
const WALL: Duration = Duration::from_mins(2);

/// A guest and what it is given.
#[derive(Debug, Clone)]
pub struct Case {
    /// Name of the case.
    pub name: String,
    /// The rewritten module.
    pub module: Vec<u8>,
    /// The arguments, `argv[0]` first.
    pub argv: Vec<Vec<u8>>,
    /// Standard input.
    pub stdin: Vec<u8>,
    /// The file `/common`.
    pub common: Option<Vec<u8>>,
    /// Seed of its random numbers.
    pub seed: JobSeed,
    /// Number of the task that it is, for its random numbers.
    pub random_task: u32,
    /// Maximum fuel.
    pub fuel: u64,
    /// Maximum memory, pages.
    pub memory_pages: u32,
    /// Maximum output, bytes.
    pub output_limit: u64,
}

/// How a run ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    /// An outcome, and the end of standard error.
    Finished(Outcome, Vec<u8>),
    /// No outcome.
    Unable(UnableReason),
}

impl Answer {
    fn of(end: RunEnd) -> Self {
        match end {
            RunEnd::Finished {
                outcome,
                stderr_tail,
                ..
            } => Self::Finished(outcome, stderr_tail),
            RunEnd::Unable(reason) => Self::Unable(reason),
        }
    }
}

fn start(engine: EngineChoice) -> Engine {
    Engine::with(engine).expect("this machine has both engines")
}

impl Case {
    /// A module before it is rewritten, without input and with the limits of a small job.
    pub fn new(name: impl Into<String>, original: &[u8]) -> Self {
        let name = name.into();
        let rewritten = rewrite(original).unwrap_or_else(|refusal| panic!("{name}: {refusal}"));
        Self {
            name,
            module: rewritten.module,
            argv: vec![b"program".to_vec(), b"map".to_vec()],
            stdin: Vec::new(),
            common: None,
            seed: JobSeed([7; 32]),
            random_task: 11,
            fuel: 1_000_000_000,
            memory_pages: 256,
            output_limit: 1 << 20,
        }
    }

    /// From WebAssembly text.
    pub fn text(name: impl Into<String>, text: &str) -> Self {
        let name = name.into();
        let module = wat::parse_str(text).unwrap_or_else(|error| panic!("{name}: {error}"));
        Self::new(name, &module)
    }

    /// Sets standard input.
    #[must_use]
    pub fn reads(mut self, stdin: impl Into<Vec<u8>>) -> Self {
        self.stdin = stdin.into();
        self
    }

    /// Sets the fuel limit.
    #[must_use]
    pub const fn fuel(mut self, fuel: u64) -> Self {
        self.fuel = fuel;
        self
    }

    /// Runs it on a native engine.
    pub fn natively(&self, engine: EngineChoice) -> Answer {
        Answer::of(self.run(engine).0)
    }

    /// Runs cases on a native engine. Each module is compiled once.
    pub fn all_natively(cases: &[Self], engine: EngineChoice) -> Vec<Answer> {
        let engine = start(engine);
        let mut programs = BTreeMap::new();
        let mut answers = Vec::with_capacity(cases.len());
        for case in cases {
            let program = programs.entry(&case.module);
            let program = program.or_insert_with(|| case.compile(&engine));
            answers.push(Answer::of(case.run_compiled(&engine, program).0));
        }
        answers
    }

    /// Its output in wasmi.
    pub fn output(&self) -> Vec<u8> {
        match self.run(EngineChoice::Interpreter).0 {
            RunEnd::Finished {
                outcome, output, ..
            } if outcome.status == Status::Ok => output,
            other => panic!("{}: {other:?}", self.name),
        }
    }

    /// Its fuel, and the time of its run in wasmi.
    pub fn fuel_and_time(&self) -> (u64, Duration) {
        match self.run(EngineChoice::Interpreter) {
            (RunEnd::Finished { outcome, .. }, time) if outcome.status == Status::Ok => {
                (outcome.fuel, time)
            }
            other => panic!("{}: {other:?}", self.name),
        }
    }

    /// Returns the end of the run, and its time without compiling.
    fn run(&self, engine: EngineChoice) -> (RunEnd, Duration) {
        let engine = start(engine);
        self.run_compiled(&engine, &self.compile(&engine))
    }

    fn compile(&self, engine: &Engine) -> CompiledProgram {
        let program = engine.compile(&self.module);
        program.unwrap_or_else(|error| panic!("{}: {error}", self.name))
    }

    fn run_compiled(&self, engine: &Engine, program: &CompiledProgram) -> (RunEnd, Duration) {
        let began = Instant::now();
        let end = engine.run(
            program,
            RunSpec {
                job: None,
                argv: self.argv.clone(),
                stdin: self.stdin.clone().into(),
                common: self.common.as_deref().map(Arc::from),
                files: None,
                seed: self.seed,
                random_task: self.random_task,
                fuel: self.fuel,
                memory_pages: self.memory_pages,
                output_limit: self.output_limit,
                wall: Some(WALL),
                compiler_wait: Duration::ZERO,
                stop: Arc::new(AtomicBool::new(false)),
                suspend: Arc::default(),
            },
        );
        (end, began.elapsed())
    }

    /// The order for a browser's sandbox.
    pub(crate) fn request(&self) -> RunRequest {
        RunRequest {
            argv: self.argv.clone(),
            seed: self.seed,
            random_task: self.random_task,
            fuel: self.fuel,
            memory_pages: self.memory_pages,
            output_limit: self.output_limit,
            runnable: RunnableModule::read(&self.module).expect("it was rewritten"),
        }
    }
}
