//! Trial of `job submit`: runs it on this machine before the job is posted, and prints what it finds.

mod function;

use super::pool_snapshot;
use super::submit::SubmitArgs;
use crate::compiling::interpret_if_miscompiled;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::crash::Debuggee;
use crate::failure::usage;
use crate::function_check::check_split;
use crate::module_file::{is_module_path, original_module};
use crate::own_function::OwnFunction;
use crate::task_size::{UncheckedCut, size_tasks, warn_of_long_tasks};
use anyhow::{Context as _, Result};
use bytes::Bytes;
use clap::Args;
use guest_runner::local_run::{GuestFailed, LocalJob};
use serde_json::{Value, json};
use shared::api::programs::ProgramView;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::Digest;
use shared::job::split::Counts;
use shared::program::PYTHON;
use shared::program::compiling::Compile;
use shared::program::local::LocalProgram;
use shared::program::manifest::{Manifest, Reduce};
use shared::program::notes::Notes;
use shared::vote::outcome::Status;
use std::num::NonZeroU64;
use std::sync::Arc;
use submitter::input::read_source;
use submitter::input_files::InputFiles;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::submission::{PreparedJob, Submission, SubmissionInput};
use submitter::trial::{RepeatedRows, can_measure};
use submitter_core::function::{EntryPoint, FunctionInput};
use submitter_core::raising::LimitKind;
use submitter_core::sizing::{Choice, PoolCalls, RangeList, TaskFuel, TaskSize};
use terminal::event::Code;

#[derive(Debug, Default, Args)]
pub(super) struct TrialArgs {
    /// Skip the trial on this machine, which checks a function and sizes tasks
    #[arg(long, help_heading = "Job")]
    no_trial: bool,
    /// The lines are the independent calls of a pool; the first N get a task each
    #[arg(long, hide = true, value_name = "N", requires = "function", conflicts_with_all = ["no_trial", "split", "range", "source"])]
    pool: Option<u64>,
    /// If those first calls are quick, so many share a task
    #[arg(long, hide = true, value_name = "N", requires = "pool")]
    pool_shared: Option<NonZeroU64>,
    /// Most calls of a task
    #[arg(long, hide = true, value_name = "N", requires = "pool")]
    pool_most: Option<NonZeroU64>,
    /// The `call_fuel` of an earlier job with this function
    #[arg(long, hide = true, value_name = "N", requires = "pool")]
    pool_fuel: Option<u64>,
}

impl TrialArgs {
    /// What `--json` prints about a job that was posted.
    pub(super) fn summary(&self, job: &PreparedJob, program: &str, trial: TrialReport) -> Value {
        let mut summary =
            json!({ "job_id": job.id(), "task_count": job.task_count(), "program": program });
        if let Some(fields) = summary.as_object_mut().filter(|_| self.pool.is_some()) {
            fields.insert("call_fuel".into(), json!(trial.call_fuel));
            fields.insert("preloaded".into(), json!(trial.has_pool_snapshot));
            fields.insert("first_count".into(), json!(trial.first_count));
            fields.insert("split".into(), json!(job.input().split()));
        }
        summary
    }

    fn pool(&self) -> Option<PoolCalls> {
        Some(PoolCalls {
            single: self.pool?,
            shared: self.pool_shared.map_or(1, NonZeroU64::get),
            most: self.pool_most.map_or(u64::MAX, NonZeroU64::get),
            known_fuel: self.pool_fuel,
        })
    }
}

/// What a trial has found.
#[derive(Debug, Clone, Copy)]
pub(super) struct TrialReport {
    /// `None` if the program has failed or has not run.
    pub(super) task: Option<TaskFuel>,
    /// The user has been told about any size but the default.
    pub(super) size: TaskSize,
    /// See [`Choice::call_fuel`].
    pub(super) call_fuel: Option<u64>,
    /// The units of the first task, if the trial has chosen them.
    first_count: Option<u64>,
    /// Whether the job keeps the snapshot of `--preload-alone`.
    has_pool_snapshot: bool,
}

const NOT_TRIED: TrialReport = TrialReport {
    task: None,
    size: TaskSize::Default,
    call_fuel: None,
    first_count: None,
    has_pool_snapshot: false,
};

/// What the options of the command mean for its trial.
struct TrialOptions {
    manifest: Manifest,
    function: Option<OwnFunction>,
    entry_point: EntryPoint,
    console: Console,
    /// Most tasks of a job, if the trial may choose their size.
    max_tasks: Option<u32>,
    pool: Option<PoolCalls>,
    /// The limits that the user has set. `None` unless the command waits, and so raises the others.
    kept_limits: Option<Vec<LimitKind>>,
    is_source: bool,
    /// Whether everybody can read the result.
    is_public: bool,
}

/// Tries the job. It may change how the input is cut, and switch compiling off. Only a function or an
/// unchecked cut can make it fail.
pub(super) async fn try_job(
    session: &Session,
    (program, local): (&ProgramView, Option<LocalProgram>),
    submission: &mut Submission,
    (function, entry_point): (Option<&OwnFunction>, EntryPoint),
    args: &SubmitArgs,
) -> Result<TrialReport> {
    let measures = !args.is_one_task && !args.standing.is_given() && can_measure(program.rewriter);
    let is_compiled = Compile::of(&submission.request.args) != Compile::Never;
    if args.trial.no_trial || (function.is_none() && !measures && !is_compiled) {
        return Ok(NOT_TRIED);
    }
    let trying = async {
        let Some(mut input) = submission.input.for_trial(&session.client).await? else {
            return anyhow::Ok(NOT_TRIED);
        };
        let (sha256, cache) = (program.module_sha256, args.output.checks.engine.cache());
        let module = match local {
            Some(local) if Digest::of(&local.module) == sha256 => Bytes::from(local.module),
            _ => session.client.cached_module(sha256, cache).await?,
        };
        let is_source = matches!(submission.input, SubmissionInput::Source { .. });
        let may_cut = !is_source && !args.input.names_size();
        let mut options = TrialOptions {
            manifest: Manifest::parse(&program.manifest)?,
            function: function.cloned(),
            entry_point,
            console: session.console.clone(),
            max_tasks: may_cut.then_some(session.client.status().limits.tasks),
            pool: args.trial.pool(),
            kept_limits: args
                .wait
                .then(|| args.limits.iter().map(|limit| limit.kind()).collect()),
            is_source,
            is_public: args.listing.shows_result(),
        };
        input.range_list = RangeList::of(&options.manifest, draws_picture(program));
        if args.input.for_function() == FunctionInput::Sweep {
            options.manifest.reduce = Reduce::None;
        }
        let engine = args.output.checks.engine.clone();
        let success = success_codes(program, args);
        let Submission {
            request,
            common,
            files,
            ..
        } = submission.clone();
        let original = original_reader(session, program, args);
        let read_tasks = task_reader(session, submission.input.clone());
        let has_pool_snapshot =
            args.function.preload_alone && options.pool.is_some() && program.name == PYTHON;
        let running = tokio::task::spawn_blocking(move || {
            let engine = engine.for_trial()?;
            let compiled = engine.compile(&module)?;
            let mut job = LocalJob {
                common: common.map(|bytes| Arc::from(&*bytes)),
                files,
                seed: request.seed,
                limits: request.limits,
                success,
                ..LocalJob::new(engine, compiled, &options.manifest, request.args)
            };
            interpret_if_miscompiled(&mut job, &input, &options.console);

            let original: &dyn Fn() -> _ = &original;
            let debuggee = Debuggee {
                job: &job,
                rewritten: &module,
                original: options.function.is_none().then_some(original),
            };
            let trial = LocalTrial::of_job(&job, &input);
            let choice = options.run(&trial, &debuggee, measures, read_tasks)?;
            let is_shared = choice
                .counts
                .as_ref()
                .is_some_and(|counts| counts.first() > 1);
            let is_slow =
                has_pool_snapshot && !is_shared && !pool_snapshot::is_first_call_quick(&trial);
            anyhow::Ok((choice, job.args.clone(), is_slow))
        });
        let (choice, tried_args, is_slow) = running.await.context("the trial has panicked")??;
        submission.request.args = tried_args;
        if is_slow {
            pool_snapshot::remove(submission)?;
        }
        let first_count = choice.counts.as_ref().map(Counts::first);
        if let Some(units) = choice.counts {
            cut(&mut submission.input, units)?;
        }
        Ok(TrialReport {
            task: choice.fuel,
            size: choice.size,
            call_fuel: choice.call_fuel,
            first_count,
            has_pool_snapshot: has_pool_snapshot && !is_slow,
        })
    };
    let tried = Box::pin(trying).await;
    judge_failure(tried, session, submission, function)
}

/// A job of a program is posted even if its trial could not run.
fn judge_failure(
    tried: Result<TrialReport>,
    session: &Session,
    submission: &Submission,
    function: Option<&OwnFunction>,
) -> Result<TrialReport> {
    match tried {
        Err(error) if error.is::<UncheckedCut>() => Err(usage(error.to_string())),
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

fn draws_picture(program: &ProgramView) -> bool {
    let notes = program.notes.as_ref();
    let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
    notes.is_some_and(|notes| notes.picture.is_some())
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

/// Reads the data of all tasks. Call it on a thread that may block.
fn task_reader(
    session: &Session,
    input: SubmissionInput,
) -> impl FnOnce(&mut RepeatedRows) -> Result<()> + Send + use<> {
    let client = Arc::clone(&session.client);
    let runtime = tokio::runtime::Handle::current();
    move |rows| match input {
        SubmissionInput::Files(files) => Ok(files.search_rows(rows)?),
        SubmissionInput::Source { id, .. } => {
            let reading = read_source(&client, id, |chunk| rows.add(chunk));
            Ok(runtime.block_on(reading)?)
        }
        SubmissionInput::Range(_) => Ok(()),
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
        read_tasks: impl FnOnce(&mut RepeatedRows) -> Result<()>,
    ) -> Result<Choice> {
        if self.pool.is_some() {
            // A pool itself reports what its calls raise, print and write.
            return Ok(blocking(trial.size_tasks(self.max_tasks, self.pool)).choice);
        }
        let mut choice = Choice::default();
        if let Some(function) = &self.function {
            choice.fuel = self.check_function(trial, debuggee, function)?;
        }
        let may_cut_others =
            self.max_tasks.is_some() && trial.input.second.is_some() && trial.input.is_divisible();
        if measures && (choice.fuel.is_none() || may_cut_others) {
            choice = self.measure(trial, debuggee)?;
        }
        if let Some(function) = &self.function {
            check_split(trial, function, choice.size, read_tasks)?;
        }
        for warning in trial.sandbox.lost_files().warnings() {
            self.console.report(Code::LostFiles, &warning);
        }
        Ok(choice)
    }

    /// Whether a task that ends like this is run again with a higher limit.
    fn is_rerun(&self, status: Status) -> bool {
        let kind = match status {
            Status::OutOfMemory => LimitKind::Memory,
            Status::OutputTooLarge => LimitKind::Output,
            _ => return false,
        };
        self.kept_limits
            .as_ref()
            .is_some_and(|kept| !kept.contains(&kind))
    }

    /// Chooses the size of tasks, and finds the fuel of one.
    fn measure(&self, trial: &LocalTrial<'_>, debuggee: &Debuggee<'_>) -> Result<Choice> {
        let program = (&self.manifest, self.entry_point);
        let sizing = size_tasks(trial, program, self.max_tasks, &self.console)?;
        let mut failures = sizing
            .failed
            .map(GuestFailed::from)
            .into_iter()
            .chain(sizing.errors);
        if let Some(mut failed) = failures.next()
            && sizing.choice.fuel.is_none_or(|task| task.is_lower_bound)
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
        if let Some(task) = sizing.choice.fuel {
            let is_uncut = sizing.choice.size == TaskSize::Default && !self.is_source;
            let is_divisible = is_uncut && trial.input.is_divisible();
            warn_of_long_tasks(task, trial.fuel_limit, is_divisible, &self.console);
        }
        Ok(sizing.choice)
    }
}

/// Gives the tasks the sizes that the trial has chosen.
fn cut(input: &mut SubmissionInput, units: Counts) -> Result<()> {
    match input {
        SubmissionInput::Files(files) => Arc::make_mut(files).limit_count(units),
        SubmissionInput::Range(range) => match units.list_range(*range) {
            Some(list) => {
                *input = SubmissionInput::Files(Arc::new(InputFiles::of_range_list(list)?));
            }
            None => range.chunk = units.first(),
        },
        SubmissionInput::Source { .. } => {}
    }
    Ok(())
}
