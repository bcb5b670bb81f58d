//! Trial of `job submit`: runs it on this machine before the job is posted, and prints what it finds.

mod function;

use super::submit::SubmitArgs;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::crash::Debuggee;
use crate::module_file::{is_module_path, original_module};
use crate::own_function::OwnFunction;
use crate::task_size::{size_tasks, warn_of_long_tasks};
use anyhow::{Context as _, Result};
use bytes::Bytes;
use clap::Args;
use guest_runner::local_run::{GuestFailed, LocalJob};
use shared::api::programs::ProgramView;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::Digest;
use shared::program::function::FunctionInput;
use shared::program::local::LocalProgram;
use shared::program::manifest::{Manifest, Reduce};
use shared::program::notes::Notes;
use shared::submitter::sizing::{TaskFuel, TaskSize};
use std::sync::Arc;
use submitter::local_trial::LocalTrial;
use submitter::submission::{Submission, SubmissionInput};
use submitter::trial::can_measure;

#[derive(Debug, Default, Args)]
pub(super) struct TrialArgs {
    /// Skip the trial on this machine, which checks a function and sizes tasks
    #[arg(long, help_heading = "Job")]
    no_trial: bool,
}

/// What a trial has found.
#[derive(Debug, Clone, Copy)]
pub(super) struct TrialReport {
    /// `None` if the program has failed or has not run.
    pub(super) task: Option<TaskFuel>,
    /// The user has been told about any size but the default.
    pub(super) size: TaskSize,
}

const NOT_TRIED: TrialReport = TrialReport {
    task: None,
    size: TaskSize::Default,
};

/// What the options of the command mean for its trial.
struct TrialOptions {
    manifest: Manifest,
    function: Option<OwnFunction>,
    console: Console,
    /// Most tasks of a job, if the trial may choose their size.
    max_tasks: Option<u32>,
    is_source: bool,
    is_one_task: bool,
    /// Whether everybody can read the result.
    is_public: bool,
}

/// Tries the job, and may change how its input is cut. Only a function can make it fail.
pub(super) async fn try_job(
    session: &Session,
    (program, local): (&ProgramView, Option<LocalProgram>),
    submission: &mut Submission,
    function: Option<&OwnFunction>,
    args: &SubmitArgs,
) -> Result<TrialReport> {
    let measures = !args.is_one_task && !args.standing.is_given() && can_measure(program.rewriter);
    if args.trial.no_trial || (function.is_none() && !measures) {
        return Ok(NOT_TRIED);
    }
    let trying = async {
        let Some(input) = submission.input.for_trial(&session.client).await? else {
            return anyhow::Ok(NOT_TRIED);
        };
        let (sha256, cache) = (program.module_sha256, args.output.engine.cache());
        let module = match local {
            Some(local) if Digest::of(&local.module) == sha256 => Bytes::from(local.module),
            _ => session.client.cached_module(sha256, cache).await?,
        };
        let is_source = matches!(submission.input, SubmissionInput::Source { .. });
        let may_cut = !is_source && !args.input.names_size();
        let mut options = TrialOptions {
            manifest: Manifest::parse(&program.manifest)?,
            function: function.cloned(),
            console: session.console.clone(),
            max_tasks: may_cut.then_some(session.client.status().limits.tasks),
            is_source,
            is_one_task: args.is_one_task,
            is_public: args.listing.shows_result(),
        };
        if args.input.for_function() == FunctionInput::Sweep {
            options.manifest.reduce = Reduce::None;
        }
        let (engine, success) = (args.output.engine.clone(), success_codes(program, args));
        let Submission {
            request,
            common,
            files,
            ..
        } = submission.clone();
        let original = original_reader(session, program, args);
        let running = tokio::task::spawn_blocking(move || {
            let engine = engine.for_trial()?;
            let compiled = engine.compile(&module)?;
            let job = LocalJob {
                common: common.map(|bytes| Arc::from(&*bytes)),
                files,
                seed: request.seed,
                limits: request.limits,
                success,
                ..LocalJob::new(engine, compiled, &options.manifest, request.args)
            };
            let original: &dyn Fn() -> _ = &original;
            let debuggee = Debuggee {
                job: &job,
                rewritten: &module,
                original: options.function.is_none().then_some(original),
            };
            options.run(&LocalTrial::of_job(&job, &input), &debuggee, measures)
        });
        let report = running.await.context("the trial has panicked")??;
        if let TaskSize::Units(units) = report.size {
            match &mut submission.input {
                SubmissionInput::Files(files) => Arc::make_mut(files).limit_count(units),
                SubmissionInput::Range(range) => range.chunk = units,
                SubmissionInput::Source { .. } => {}
            }
        }
        Ok(report)
    };
    match Box::pin(trying).await {
        Err(error) if function.is_none() => {
            session.console.say(&format!(
                "The program could not be tried on this machine: {error:#}"
            ));
            Ok(NOT_TRIED)
        }
        Err(error) => {
            if let SubmissionInput::Files(files) = &submission.input {
                // These notes may explain the failure.
                for note in files.notes() {
                    session.console.say(&note);
                }
            }
            Err(error)
        }
        tried => tried,
    }
}

/// Gets the module as it was built, for the names of its functions. Call it on a thread that may
/// block.
fn original_reader(
    session: &Session,
    program: &ProgramView,
    args: &SubmitArgs,
) -> impl Fn() -> Option<Vec<u8>> + Send + use<> {
    let file = args.program.clone().filter(|name| is_module_path(name));
    let (client, sha256) = (Arc::clone(&session.client), program.original_sha256);
    let runtime = tokio::runtime::Handle::current();
    move || match &file {
        Some(file) => original_module(file),
        None => Some(runtime.block_on(client.module_of(sha256)).ok()?.to_vec()),
    }
}

fn success_codes(program: &ProgramView, args: &SubmitArgs) -> SuccessCodes {
    args.output.success_exit_codes.clone().unwrap_or_else(|| {
        let notes = program
            .notes
            .as_ref()
            .and_then(|signed| Notes::parse(&signed.notes).ok());
        SuccessCodes::Listed(notes.unwrap_or_default().success_exit_codes)
    })
}

impl TrialOptions {
    fn run(
        &self,
        trial: &LocalTrial<'_>,
        debuggee: &Debuggee<'_>,
        measures: bool,
    ) -> Result<TrialReport> {
        let mut report = NOT_TRIED;
        if let Some(function) = &self.function {
            report.task = self.check_function(trial, debuggee, function)?;
        }
        if measures && report.task.is_none() {
            (report.size, report.task) = self.measure(trial, debuggee);
        }
        for warning in trial.sandbox.lost_files().warnings() {
            self.console.say(&warning);
        }
        Ok(report)
    }

    /// Chooses the size of tasks, and finds the fuel of one.
    fn measure(
        &self,
        trial: &LocalTrial<'_>,
        debuggee: &Debuggee<'_>,
    ) -> (TaskSize, Option<TaskFuel>) {
        let sizing = size_tasks(trial, self.max_tasks, &self.console);
        let mut failures = sizing
            .failed
            .map(GuestFailed::from)
            .into_iter()
            .chain(sizing.errors);
        if let Some(mut failed) = failures.next()
            && sizing.fuel.is_none_or(|task| task.is_lower_bound)
        {
            let details = debuggee.explain(&mut failed, &self.console);
            let why = match &self.function {
                Some(function) => function.explain(&failed, trial.input.first.place.as_ref()),
                None => format!(
                    "the program {}; manyhands program run shows its messages",
                    failed.how
                ),
            };
            self.console
                .say(&format!("Warning: in the trial, {why}{details}"));
        }
        if let Some(task) = sizing.fuel {
            let is_uncut = sizing.size == TaskSize::Default && !self.is_source;
            let is_divisible = is_uncut && trial.input.is_divisible();
            warn_of_long_tasks(task, trial.fuel_limit, is_divisible, &self.console);
        }
        (sizing.size, sizing.fuel)
    }
}
