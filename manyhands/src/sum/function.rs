//! Runs a study's function on this machine, in the sandbox of the built-in program `javascript`.

use crate::engine_args::EngineArgs;
use crate::module_file::built_in_program;
use anyhow::Result;
use guest_runner::local_run::{GuestFailed, LocalJob, LocalRunError};
use private_sums::FunctionRun;
use shared::guest::argv::Stage;
use shared::program::JAVASCRIPT;
use shared::program::manifest::Reduce;
use shared::sum::FileProblem;
use shared::sum::form::Column;
use std::sync::Arc;
use submitter::local_trial::blocking;
use submitter::sums::function::entry_query;
use submitter::trial::Sandbox;

fn job(engine: &EngineArgs, script: &str, table: (&[Column], &[u8])) -> Result<LocalJob> {
    let program = built_in_program(JAVASCRIPT)?;
    let engine = engine.for_local_run()?;
    let compiled = engine.compile(&program.module)?;
    let mut job = LocalJob::new(engine, compiled, &program.manifest, Vec::new());
    job.common = Some(Arc::from(script.as_bytes()));
    job.limits = FunctionRun::LIMITS;

    let loaded = entry_query().run_here(&job);
    let loaded = loaded.map_err(|failed| problem(&failed))?;
    job.args = submitter::sums::function::args(&program.manifest, &loaded, table)?;
    Ok(job)
}

fn problem(failed: &GuestFailed) -> FileProblem {
    let log = String::from_utf8_lossy(&failed.stderr_tail);
    FileProblem::Function(if log.trim().is_empty() {
        format!("it {}", failed.how)
    } else {
        log.trim().to_owned()
    })
}

/// What the function returns for a contributor's rows.
pub(super) fn map(
    engine: &EngineArgs,
    script: &str,
    (columns, input): (&[Column], Vec<u8>),
) -> Result<Result<Vec<u8>, FileProblem>> {
    let job = LocalJob {
        reduce: Reduce::None,
        ..job(engine, script, (columns, &input))?
    };
    let mut output = Vec::new();
    let feed =
        |feed: &mut dyn FnMut(Vec<u8>) -> Result<(), _>| feed(input).map_err(|_| std::fmt::Error);
    match job.run(feed, &mut output, &mut |_| {}) {
        Ok(_) => Ok(Ok(output)),
        Err(LocalRunError::Guest(failed)) => Ok(Err(problem(&failed))),
        Err(error) => Err(error.into()),
    }
}

/// What the function's `reduce` makes of a total. `None` if it has none.
pub(super) fn reduce(engine: &EngineArgs, script: &str, total: &[u8]) -> Result<Option<String>> {
    let job = job(engine, script, (&[], &[]))?;
    let run = blocking(Sandbox::run(
        &&job,
        Stage::Reduce,
        0,
        total.to_vec(),
        job.limits.fuel,
    ));
    match run {
        Ok(run) if run.is_success => Ok((run.output != total)
            .then(|| submitter::sums::function::result_text(&job.args, &run.output))),
        Ok(run) if run.has_failed() => Err(problem(&run.into()).into()),
        _ => Err(FileProblem::Function("reduce takes too long".to_owned()).into()),
    }
}
