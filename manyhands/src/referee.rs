//! `referee`: runs one task for the coordinator that started this process. Not for users.
//!
//! Guests are untrusted. If one breaks out of the engine, its process has no keys and can open no
//! files (`guest_runner::confinement`).

use anyhow::{Context as _, Result, bail};
use clap::Args;
use coordinator::referee::{RefereeResult, RefereeTask};
use guest_runner::{Engine, EngineChoice, Interruption, RunEnd, RunSpec, confinement};
use shared::guest::argv::{Stage, argv};
use std::io::{self, Read as _, Write as _};

pub(super) const EXAMPLES: &str =
    "Examples:\n  manyhands referee < order > report    (a coordinator does this by itself)";

/// Limit of processor time, in seconds. More than any task needs: it ends a process whose
/// coordinator was killed.
const MOST_CPU_SECONDS: u64 = 15 * 60;

/// No arguments: the task comes on stdin.
#[derive(Debug, Args)]
pub(super) struct RefereeArgs {}

/// Main function of the referee process. It confines the process, then reads a [`RefereeTask`] from
/// stdin, runs it and writes the [`RefereeResult`] to stdout. The process must have no other
/// thread, because confinement does not cover threads that exist already.
pub(super) fn run() -> Result<()> {
    let engine = confine().context("cannot confine the referee")?;
    let mut request = Vec::new();
    io::stdin().lock().read_to_end(&mut request)?;
    let report = run_task(&engine, postcard::from_bytes(&request)?)?;
    let report = postcard::to_extend(&report, Vec::new())?;
    Ok(io::stdout().lock().write_all(&report)?)
}

/// Logs what the referee's sandbox lacks on this system. A guest process confines itself in the
/// same way, and reports the outcome.
pub(super) fn check_sandbox() {
    let problem = match Engine::in_processes(EngineChoice::Interpreter, Stage::Map, 1) {
        Ok(engine) => engine.sandbox_warning().map(str::to_owned),
        Err(error) => Some(error.to_string()),
    };
    if let Some(problem) = problem {
        coordinator::referee::warn_of(&problem);
    }
}

fn confine() -> io::Result<Engine> {
    // The coordinator comes first. Not every system has priorities.
    let _ = rustix::process::nice(19);
    // The coordinator kills this process when it takes too long.
    let (engine, _) =
        confinement::enter(|| Engine::with_threads(EngineChoice::Auto, Interruption::Kill))?;
    confinement::limit_processor_time(MOST_CPU_SECONDS)?;
    confinement::limit_memory()?;
    Ok(engine)
}

fn run_task(engine: &Engine, request: RefereeTask) -> Result<RefereeResult> {
    let program = engine.compile(&request.module)?;
    let argv = argv(request.argv_mode, Stage::Map, &request.args);
    let mut spec = RunSpec::task(
        argv,
        request.input,
        request.seed,
        request.random_task,
        &request.limits,
    );
    spec.common = request.common.map(Into::into);
    spec.wall = None;
    match engine.run(&program, spec) {
        RunEnd::Finished {
            outcome, output, ..
        } => Ok(RefereeResult { outcome, output }),
        RunEnd::Unable(reason) => bail!("the task cannot be run here: {reason:?}"),
    }
}
