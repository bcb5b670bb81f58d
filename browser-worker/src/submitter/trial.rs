//! Tries a draft in this browser: the sandbox for [`Trial`], and the report for the page.

use super::api::Api;
use super::chunks::of_reading;
use super::crash::describe;
use super::guest::Runner;
use super::prepare::{Prepared, PreparedInput};
use super::stop::Stop;
use crate::clock;
use crate::run_request::Trap;
use page_protocol::requests::form::TrialOutput;
use page_protocol::submit::{Findings, LikelyFault, PageError, TryReport};
use shared::guest::argv::Stage;
use shared::ids::{Digest, JobSeed, UnixMs};
use shared::job::{Limits, ReuseMode, seed_for_input};
use shared::program::manifest::Reduce;
use shared::vote::outcome::Status;
use std::cell::{Cell, OnceCell, RefCell};
use submitter::input::{TaskInput, read_source};
use submitter::trial::{Run, Sandbox, SplitCheck, Trial};
use submitter_core::input::PASTED_TEXT;
use submitter_core::lost_files::LostByStage;
use submitter_core::sizing::TaskSize;
use submitter_core::time_estimate::USUAL_FUEL_PER_SECOND;

/// What messages call data that is no file.
pub(super) const DATA: &str = "your data";
/// Output files whose paths the page gets.
const SHOWN_FILES: usize = 10;
/// Fuel for all runs of a trial that the user has not asked for.
const BOUNDED_FUEL: u64 = 5 * USUAL_FUEL_PER_SECOND;

/// Runs the program of a draft in workers, and records what the runs have used.
#[derive(Debug)]
pub(super) struct WorkerSandbox<'a> {
    prepared: &'a Prepared,
    runner: Runner,
    stop: Stop,
    /// Fuel that the remaining runs may use together. Zero once a run has lacked it.
    fuel_left: Cell<u64>,
    first_run_ms: OnceCell<u64>,
    most_memory_pages: Cell<u32>,
    lost_files: RefCell<LostByStage>,
    last_trap: RefCell<Option<Trap>>,
}

pub(super) async fn trial_of<'a>(
    api: &Api,
    prepared: &'a Prepared,
    stop: Stop,
) -> Result<Trial<'a, WorkerSandbox<'a>>, PageError> {
    let sandbox = WorkerSandbox {
        prepared,
        runner: prepared.runner(api).await?,
        stop,
        fuel_left: Cell::new(u64::MAX),
        first_run_ms: OnceCell::new(),
        most_memory_pages: Cell::new(0),
        lost_files: RefCell::default(),
        last_trap: RefCell::default(),
    };
    Ok(Trial {
        sandbox,
        input: &prepared.trial_input,
        args: &prepared.request.args,
        fuel_limit: prepared.request.limits.fuel,
        has_files: prepared.request.files,
        has_reduce: prepared.program.manifest.reduce != Reduce::None && !prepared.draft.has_sweep(),
    })
}

/// Checks the user's own function, or runs the first task of a program.
pub(super) async fn try_draft(
    api: &Api,
    prepared: &Prepared,
    is_bounded: bool,
    stop: Stop,
) -> Result<(TryReport, TrialOutput), PageError> {
    let trial = trial_of(api, prepared, stop).await?;
    if is_bounded {
        trial.sandbox.fuel_left.set(BOUNDED_FUEL);
    }
    let (program, began) = (&prepared.program.manifest.name, clock::now());
    let mut found = match prepared.draft.own_function() {
        Some(_) => trial.check_function(program, prepared.entry_point).await?,
        None => trial.run_first_task().await?,
    };
    let mut is_refused = false;
    let mut runs = [
        Some(&found.map),
        found.second_map.as_ref(),
        found.reduce.as_ref(),
    ]
    .into_iter();
    let has_failed = runs.any(|run| run.is_some_and(Run::has_failed));
    if let Some(source) = prepared.draft.own_function().filter(|_| !has_failed) {
        let split_fault = check_split(api, &trial, source).await?;
        let report = &mut found.function;
        report.map_faults.extend(split_fault);
        is_refused = report.map_faults.iter().any(|fault| fault.is_error())
            || found.has_only_lost_files(&trial.sandbox.lost_files.borrow());
    }
    found.files.truncate(SHOWN_FILES);
    let Trial { sandbox, input, .. } = trial;
    let runs = [
        (Some(&found.map), Some(&input.first)),
        (found.second_map.as_ref(), input.second.as_ref()),
        (found.reduce.as_ref(), None),
    ];
    let stderr: String = runs
        .iter()
        .filter_map(|(run, task)| Some(messages((*run)?, *task)))
        .collect();
    let last = found.reduce.as_ref().or(found.second_map.as_ref());
    let last = last.unwrap_or(&found.map);
    let first_ms = sandbox.first_run_ms.into_inner().unwrap_or_default();
    let is_unfinished = sandbox.fuel_left.get() == 0;
    let report = TryReport {
        has_failed: is_refused || (!last.is_success && !is_unfinished),
        is_unfinished,
        pace: prepared.pace(api.status(), Some((&found.map.outcome, first_ms))),
        outcome: last.outcome,
        took_ms: ms_since(began),
        memory_pages: sandbox.most_memory_pages.get(),
        findings: Findings::of(&stderr, program),
        stderr,
        files: found.files,
        lost_files: sandbox.lost_files.into_inner(),
        function: found.function,
    };
    let output = match sandbox.last_trap.into_inner() {
        Some(trap) if report.outcome.status == Status::Trap => {
            TrialOutput::Crash(describe_crash(api, prepared, trap).await)
        }
        _ if is_refused || !last.is_success => TrialOutput::Bytes(Vec::new()),
        _ => TrialOutput::Bytes(last.output.clone()),
    };
    Ok((report, output))
}

async fn check_split(
    api: &Api,
    trial: &Trial<'_, WorkerSandbox<'_>>,
    source: &str,
) -> Result<Option<LikelyFault>, PageError> {
    let prepared = trial.sandbox.prepared;
    let sizing = prepared.facts.pace.sizing;
    let size = sizing.map_or(TaskSize::Default, |sizing| sizing.size);
    let mut rows = match trial.check_split(source, size).await? {
        SplitCheck::Passed => return Ok(None),
        SplitCheck::DependsOnCut => return Ok(Some(LikelyFault::DependsOnCut)),
        SplitCheck::NeedsDistinctRows(rows) => rows,
    };

    match &prepared.input {
        PreparedInput::Chunks(cut) => {
            for task in cut.files.tasks(api.status().limits.chunk_bytes)? {
                if !rows.add(task.map_err(of_reading)?.parts().1) {
                    break;
                }
            }
        }
        PreparedInput::Source(version) => {
            read_source(api, version.id, |chunk| rows.add(chunk)).await?;
        }
        PreparedInput::Range(_) => {}
    }
    Ok(rows.found().map(|_| LikelyFault::EqualRows))
}

async fn describe_crash(api: &Api, prepared: &Prepared, mut trap: Trap) -> String {
    // With the user's own function, the calls are those of its interpreter.
    if prepared.draft.own_function().is_some() {
        trap.stack.clear();
        return describe(&trap, None);
    }
    describe(&trap, prepared.program.original(api).await.as_deref())
}

/// The messages of a run. Those of a task name the user's file and line.
fn messages(run: &Run, task: Option<&TaskInput>) -> String {
    let Some(mut place) = task.and_then(|task| task.place.clone()) else {
        return run.stderr.clone();
    };
    if &*place.file == PASTED_TEXT {
        place.file = DATA.into();
    }
    place.translate(&run.stderr)
}

impl Sandbox for WorkerSandbox<'_> {
    type Error = PageError;

    async fn run(
        &self,
        stage: Stage,
        task: u32,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, PageError> {
        self.run_with(&self.runner, stage, task, input, fuel).await
    }

    async fn run_with_args(
        &self,
        args: Vec<Vec<u8>>,
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, PageError> {
        let runner = Runner {
            args,
            ..self.runner.clone()
        };
        self.run_with(&runner, stage, 0, input, fuel).await
    }
}

impl WorkerSandbox<'_> {
    async fn run_with(
        &self,
        runner: &Runner,
        stage: Stage,
        task: u32,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, PageError> {
        let stop = &self.stop;
        stop.check()?;
        let (request, began) = (&self.prepared.request, clock::now());
        let left = self.fuel_left.get();
        let fuel = fuel.min(left);
        let run = match stage {
            Stage::Map => {
                let randomness = randomness(request.reuse, request.seed, task, &input);
                let limits = Limits {
                    fuel,
                    ..request.limits
                };
                runner
                    .run_within(stage, randomness, &input, &limits, stop)
                    .await?
            }
            Stage::Reduce => {
                runner
                    .reduce_with_fuel(vec![input.as_slice().into()], fuel, stop)
                    .await?
            }
        };
        self.fuel_left.set(match run.outcome.status {
            Status::OutOfFuel => left - fuel,
            _ => left.saturating_sub(run.outcome.fuel).max(1),
        });
        self.first_run_ms.get_or_init(|| ms_since(began));
        self.most_memory_pages
            .update(|most| most.max(run.memory_pages));
        self.last_trap.replace(run.trap);
        let is_success = self.prepared.program.success_codes().accept(&run.outcome);
        // A run that has failed could not remove its temporary files.
        if is_success {
            self.lost_files.borrow_mut().add(stage, &run.lost_files);
        }
        Ok(Run {
            outcome: run.outcome,
            is_success,
            output: run.output.to_vec(),
            stderr: run.stderr,
        })
    }
}

/// Seed and task number with which a job will draw random numbers for this input, as
/// [`Job::randomness`](shared::job::Job::randomness) says. There is no job yet.
fn randomness(reuse: ReuseMode, seed: JobSeed, task: u32, input: &[u8]) -> (JobSeed, u32) {
    match reuse {
        ReuseMode::Never => (seed, task),
        ReuseMode::Fresh | ReuseMode::Full => (seed_for_input(seed, Digest::of(input)), 0),
    }
}

fn ms_since(began: UnixMs) -> u64 {
    clock::now().0.saturating_sub(began.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::job::Job;
    use shared::ledger::fixture;

    #[test]
    fn a_trial_draws_the_random_numbers_of_the_job() {
        for reuse in [ReuseMode::Never, ReuseMode::Fresh, ReuseMode::Full] {
            let job = Job {
                reuse,
                ..fixture::job()
            };
            let of_job = job.randomness(7, Digest::of(b"input"));
            assert_eq!(randomness(reuse, job.seed, 7, b"input"), of_job);
        }
    }
}
