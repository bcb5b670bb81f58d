//! `job submit`: splits, signs, submits and uploads a job. With `--wait` also writes its verified
//! result.

mod checks;
mod preparing;

use super::failures::OwnFiles;
use super::function_program;
use super::input_from::InputFromArgs;
use super::listing::ListingArgs;
use super::odds::odds;
use super::over_source::{SourceArgs, explain_refusal};
use super::priority::Level;
use super::progress::UploadBars;
use super::reading::{SamplePlan, kept_or_say};
use super::rerun::RerunArgs;
use super::result::{OutputArgs, ResultCollector};
use super::results::RETRY_TIME;
use super::resume::earlier_job;
use super::reuse::{ReuseArgs, tell_reuse};
use super::standing::StandingArgs;
use super::task_time::{advice, times};
use super::trial::{TrialArgs, TrialReport, try_job};
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::usage;
use crate::own_function::{FunctionArgs, OwnFunction, program_name};
use crate::pool::context::known_chunks;
use crate::print::size;
use crate::program_input::{InputArgs, ToolArgs};
use crate::selection_policy::{ChosenPolicy, PolicyArg};
use crate::short_id::IdArg;
use crate::verbosity_args::VerbosityArgs;
use anyhow::Result;
use checks::check_files;
use clap::Args;
use platform::private_file;
use shared::api::programs::ProgramView;
use shared::ids::{JobId, JobSeed};
use shared::job::Policy;
use shared::text::plural::counted;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::kept_sample::KeptSample;
use submitter::reader::Wait;
use submitter::submission::{PreparedJob, Progress, Submission, SubmissionInput};
use submitter_core::job_request::{self, LimitArg};

pub(super) const EXAMPLES: &str = "Examples:
  \
    manyhands job submit --program wordcount --input book.txt --wait --output counts.tsv
  \
    manyhands job submit --program wordcount --input book.txt --split lines:64KiB --trust 5
  \
    manyhands job submit --program wordcount --input book.txt --policy ./careful.js
  \
    manyhands job submit --program fractal --range 0..64 --arg place=island
  \
    manyhands job submit --program wordcount --source logs --wait --output counts.tsv
  \
    manyhands job submit --program wordcount --source logs --standing --publish counts
  \
    manyhands job submit --program wordcount --input book.txt --title \"Words of a novel\" --show result
  \
    manyhands job submit --program align --input db.fa --split fasta:64KiB --common query.fa
  \
    manyhands job submit --function cities.js --input people.jsonl --wait --output cities.csv
  \
    manyhands job submit --program ./tool.wasm --input data.txt -- --verbose -n 3
  \
    manyhands job submit --program ./draw.wasm --input svg --files fonts --wait --output-dir png -- {} out/{}.png
  \
    manyhands job submit --function model.js --sweep rate=0.1,0.2 --sweep seed=1..100 --wait
  \
    manyhands job submit --program ./solver.wasm --input in --split files --success-exit-codes 10,20 --wait
  \
    manyhands job submit --function totals.js --input-from JOB --wait --output totals.tsv
  \
    manyhands job submit --rerun JOB --tasks failed --limit memory=512MiB --wait --output all.tsv
  \
    manyhands job submit --rerun JOB --tasks missing --program solver@1.0.1";

const ARGUMENTS_ARE_PUBLIC: &str = "The arguments go on the public ledger and stay there, even after `job delete`. Put private data into a file.";

/// Hashing so many tasks of a range takes long enough to be announced. Files have a progress bar.
const MANY_TASKS: u32 = 250_000;

#[derive(Debug, Args)]
// This command has no positional argument, so `--input *.csv` is unambiguous.
#[command(mut_arg("input", |input| input.num_args(1..)))]
pub(crate) struct SubmitArgs {
    /// Program: NAME, NAME@VERSION, or a .wasm file, which is first published under a generated
    /// name
    #[arg(
        long,
        value_name = "NAME[@VERSION] | FILE.wasm",
        required_unless_present_any = ["rerun", "function"]
    )]
    pub(super) program: Option<String>,
    #[command(flatten)]
    pub(super) function: FunctionArgs,
    /// Manifest of the .wasm file [default: the module's custom section `manyhands`]
    #[arg(long, value_name = "FILE", requires = "program")]
    pub(super) manifest: Option<PathBuf>,
    #[command(flatten)]
    pub(super) input: InputArgs,
    #[command(flatten)]
    pub(super) earlier: InputFromArgs,
    #[command(flatten)]
    pub(super) source: SourceArgs,
    /// File that every task can read as /common
    #[arg(long, help_heading = "Input", value_name = "FILE")]
    pub(super) common: Option<PathBuf>,
    #[command(flatten)]
    pub(super) tool: ToolArgs,
    #[command(flatten)]
    pub(super) rerun: RerunArgs,
    #[command(flatten)]
    pub(super) standing: StandingArgs,
    /// Number of volunteers for each task: an odd number from 3 to 15; more than half must give the
    /// same answer [default: 3, or the original job's for a rerun]
    #[arg(long, help_heading = "Job", value_name = "K", value_parser = job_request::trust)]
    pub(super) trust: Option<u8>,
    /// How volunteers are chosen: balanced, random, fast, proven, diverse, pool:NAME, a published
    /// policy as NAME[@VERSION], or your own .js or .wasm file, which becomes public. With
    /// fast, the quickest volunteers run a task at once instead of being drawn by lot, so quick liars
    /// can form a majority [default: balanced, or the original job's for a rerun]
    #[arg(long, help_heading = "Job")]
    pub(super) policy: Option<PolicyArg>,
    /// Among your own jobs, those of a higher priority get volunteers first [default: normal, or
    /// the original job's for a rerun]
    #[arg(long, help_heading = "Job", value_name = "LEVEL")]
    pub(super) priority: Option<Level>,
    /// If even 15 volunteers cannot agree on a task, let the coordinator decide by running it; the
    /// certificate records this
    #[arg(long, help_heading = "Job")]
    pub(super) referee: bool,
    /// Limit for each task: fuel=N, memory=SIZE, output=SIZE or wall=TIME; can be repeated.
    /// With --wait, tasks that exceed a limit you did not set are rerun with up to ten times as much
    /// [default: the program's limits, or the original job's for a rerun]
    #[arg(long = "limit", help_heading = "Job", value_name = "NAME=VALUE")]
    pub(super) limits: Vec<LimitArg>,
    #[command(flatten)]
    pub(super) reuse: ReuseArgs,
    #[command(flatten)]
    pub(super) trial: TrialArgs,
    /// Seed for the program's random numbers: a number or 64 hex digits
    #[arg(long, help_heading = "Job", default_value = "0", value_parser = job_request::seed)]
    pub(super) seed: JobSeed,
    /// End the job after this time, even if tasks are unfinished; for example 30min, 6h or 7d
    /// [default: 30d, or a year in a project]
    #[arg(long, help_heading = "Job", value_name = "TIME", value_parser = job_request::duration_ms)]
    pub(super) deadline: Option<u64>,
    /// Stop the job once this many tasks have failed; `--rerun JOB --tasks missing` continues it
    #[arg(
        long,
        help_heading = "Job",
        value_name = "N",
        conflicts_with = "standing"
    )]
    pub(super) max_failures: Option<NonZeroU32>,
    /// Title in plain text, shown to volunteers. If --publish creates a new source, it gets this
    /// title too, which makes the title permanently public
    #[arg(
        long,
        help_heading = "Job",
        default_value = "",
        hide_default_value = true
    )]
    pub(super) title: String,
    #[command(flatten)]
    pub(super) listing: ListingArgs,
    /// Wait until the job ends, then verify, reduce and write the result
    #[arg(long, help_heading = "Result")]
    pub(super) wait: bool,
    /// Save what `job results --sample` needs to this new file
    #[arg(long, hide = true, value_name = "FILE", conflicts_with_all = ["wait", "rerun", "standing"])]
    pub(super) keep_sample: Option<PathBuf>,
    #[command(flatten)]
    pub(super) output: OutputArgs,
    #[command(flatten)]
    pub(super) verbosity: VerbosityArgs,
    #[command(flatten)]
    pub(super) coordinator: CoordinatorArgs,
    /// Whether the input must be one task, as for `call`.
    #[arg(skip)]
    pub(super) is_one_task: bool,
}

impl SubmitArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        self.verbosity.apply(console);
        self.check()?;
        if let Some(job) = self.rerun.job() {
            return Box::pin(self.run_again(job, console)).await;
        }
        let function = self.function.read(console)?;
        let program = program_name(function.as_ref(), self.program.as_deref())?;
        Box::pin(self.run_new(program, function.as_ref(), console)).await
    }

    async fn run_again(&self, job: &IdArg<JobId>, console: &Console) -> Result<()> {
        let read = self.check_read_files(None)?;
        let policy_file = PolicyArg::read(self.policy.as_ref(), console)?;
        let job = job.resolve(&self.coordinator, console).await?;
        let mut session = self.coordinator.connect_to_post(console).await?;
        session.retry_for(RETRY_TIME);
        self.check_limits(&session.client.status().limits)?;
        let policy_file = policy_file.as_ref();
        let (collecting, posted) = if let Some(program) = &self.program {
            let posting = self
                .rerun
                .post_correction(&session, (job, program), self, policy_file);
            (None, Box::pin(posting).await?)
        } else {
            let posting = self.rerun.post(&session, job, self, policy_file);
            let (collecting, posted) = Box::pin(posting).await?;
            (Some(collecting), posted)
        };
        if !self.wait {
            return session
                .print
                .show(&posted.summary, || posted.id.to_string());
        }
        let mut collecting = if let Some(collecting) = collecting {
            collecting
        } else {
            let sample = SamplePlan::of_poster(None);
            ResultCollector::begin(&session, job, &self.output, sample, Wait::ForRepair).await?
        };
        collecting.own_files.read = read;
        self.take_result(&session, collecting).await
    }

    const fn is_correction(&self) -> bool {
        self.rerun.job().is_some() && self.program.is_some()
    }

    async fn run_new(
        &self,
        program: &str,
        function: Option<&OwnFunction>,
        console: &Console,
    ) -> Result<()> {
        let read = self.check_read_files(function)?;
        let common = self.common.as_deref();
        self.input.check_secrets(common, function, console)?;
        let (output, folder) = (
            self.output.output.as_deref(),
            self.output.output_dir.as_deref(),
        );
        let proof = self.output.proof.as_deref();
        let mut plan = self
            .input
            .plan_files(output, proof, folder, function, &self.tool, console)?;
        let local = self.local_program(program)?;
        let policy_file = PolicyArg::read(self.policy.as_ref(), console)?;
        let mut session = self.coordinator.connect_to_post(console).await?;
        session.retry_for(RETRY_TIME);
        let title = Box::pin(self.listing.title(&session.client, &self.title)).await?;
        self.check_limits(&session.client.status().limits)?;
        if let Some(plan) = &plan {
            check_files(session.client.status(), plan)?;
        }
        let is_standing = self.standing.is_given();
        if is_standing {
            session.client.check_standing_jobs()?;
        }
        let source = Box::pin(self.source.find(&session)).await?;
        let given = (self.policy.as_ref(), policy_file.as_ref());
        let policy = Box::pin(ChosenPolicy::find(&session, given, &Policy::Balanced)).await?;
        let found = match function {
            Some(function) => {
                let engine = &self.output.checks.engine;
                let preparing =
                    function_program::prepare(function, plan.as_mut(), &session, engine);
                Box::pin(preparing).await
            }
            None => {
                self.find_program(program, &session, local.as_ref(), plan.is_some())
                    .await
            }
        };
        let program = found?;
        let preparing = self.submission(&session, &program, function, source, plan, &policy);
        let (mut submission, entry_point, earlier) = Box::pin(preparing).await?;
        submission.options.title.clone_from(&title);
        if let Some(results) = &earlier {
            submission.options.input_from.clone_from(&results.links);
            // The deadline and the estimates come from the coordinator's status, which is old now.
            let connecting = self.coordinator.connect_with_retries(RETRY_TIME, console);
            session = Box::pin(connecting).await?;
            let now = session.client.status().server_time_ms;
            submission.request.deadline_ms = self.deadline_ms(now);
        }
        if !is_standing {
            console.set("Nothing was submitted.");
        }
        let script = (function, entry_point);
        let trial = try_job(&session, (&program, local), &mut submission, script, self).await?;
        let trust = submission.request.trust;
        session.console.detail(&odds(trust));
        policy.tell_reach(&session, trust).await?;
        if self.tool.is_given() {
            console.say(ARGUMENTS_ARE_PUBLIC);
        }
        if is_standing {
            let program = name(&program);
            return self.standing.post(&session, &program, &submission).await;
        }
        let prepared = self
            .hand_over(&session, &program, submission, trial)
            .await?;
        drop(earlier);
        let advice = advice(&session, &program, &prepared, trial);
        if let Some(advice) = advice.filter(|_| !self.is_one_task) {
            session.console.detail(&advice);
        }
        let id = prepared.id();
        let posting = self.listing.post(&session, &prepared, &program, &title);
        posting.await;
        let kept = self.keep_sample(&session, &prepared);
        if !self.wait {
            let summary = self.trial.summary(&prepared, &name(&program), trial);
            session.print.show(&summary, || id.to_string())?;
            tell_reuse(&session, &prepared).await;
            return Ok(());
        }
        let sample = SamplePlan::of_poster(kept);
        let mut collecting =
            ResultCollector::begin(&session, id, &self.output, sample, Wait::ForRepair).await?;
        collecting.own_files = OwnFiles::new(function, &prepared, read);
        self.take_result(&session, collecting).await
    }

    /// Copies the inputs of the sample, if this command or the next one will recompute it.
    fn keep_sample(&self, session: &Session, job: &PreparedJob) -> Option<KeptSample> {
        let choice = self.output.checks.recompute.unwrap_or_default();
        let (tasks, scratch) = (
            choice.budget(job.task_count(), true).tasks,
            &session.scratch,
        );
        let file = match &self.keep_sample {
            Some(path) => private_file::open_new(path),
            None if self.wait && tasks > 0 => {
                std::fs::create_dir_all(scratch).and_then(|()| private_file::nameless(scratch))
            }
            None => return None,
        };
        let words = "Reading the inputs that this machine will recompute";
        let kept = session.console.say_if_slow(words, || {
            KeptSample::write(file?, job, tasks, known_chunks())
        });
        kept_or_say(kept, &session.console)
    }

    async fn take_result(
        &self,
        session: &Session,
        mut collecting: ResultCollector<'_>,
    ) -> Result<()> {
        collecting.reruns.kept = self.limits.iter().map(|limit| limit.kind()).collect();
        if self.is_correction() {
            let sample = || SamplePlan::of_poster(None);
            Box::pin(collecting.read_with_corrections(session, sample)).await?;
        } else {
            Box::pin(collecting.read(Some(session), &session.console)).await?;
        }
        let how = (session.print.is_json(), &session.console);
        let summary = Box::pin(collecting.finish(Some(session), how)).await?;
        if session.print.is_json() {
            return session.print.show(&summary, String::new);
        }
        Ok(())
    }

    /// Signs and submits the job, and uploads the inputs that the coordinator does not have.
    async fn hand_over(
        &self,
        session: &Session,
        program: &ProgramView,
        submission: Submission,
        trial: TrialReport,
    ) -> Result<PreparedJob> {
        let client = &session.client;
        let total = match &submission.input {
            SubmissionInput::Files(files) => files.total_bytes(),
            SubmissionInput::Range(_) | SubmissionInput::Source { .. } => 0,
        };
        if let SubmissionInput::Range(range) = &submission.input
            && let Some(tasks) = range.task_count().filter(|tasks| *tasks >= MANY_TASKS)
        {
            let words = format!("Signing and posting {}…", counted(tasks, "task"));
            session.console.status(&words);
        }

        let bars = Arc::new(UploadBars::new(&session.console, total));
        let progress = || Arc::clone(&bars) as Arc<dyn Progress>;
        let priority = submission.options.priority.unwrap_or_default();
        let title = submission.options.title.clone();
        let mut prepared = PreparedJob::sign(client, submission, progress()).await?;
        if self.is_one_task && prepared.task_count() > 1 {
            let most = size(client.status().limits.chunk_bytes);
            return Err(usage(format!(
                "the input is too long for one task, which reads at most {most}; a job of several tasks takes it: \
                 manyhands job submit --input FILE --wait"
            )));
        }
        for note in prepared.notes() {
            session.console.say(&note);
        }
        match Box::pin(earlier_job(session, &prepared, &self.limits)).await {
            Some((earlier, view)) if view.title == title && view.priority == priority => {
                prepared = earlier;
                let words =
                    "Resuming an identical earlier job, to reuse the results of its reruns.";
                session.console.status(words);
            }
            _ => session
                .console
                .detail(&times(session, program, &prepared, trial)),
        }
        session.console.report_posting(prepared.id());
        let mut submitted = prepared.submit(client).await.map_err(explain_refusal)?;
        let id = prepared.id();
        if let Some(view) = submitted.view.take()
            && let Some(loaded) = prepared.load(client, &view, program)
        {
            session.memory.posted.keep(id, (*view, loaded));
        }
        session.console.report_posted(id);
        session.console.set(format!(
            "Job {id} was submitted, but some of its inputs are missing. Cancel it with: manyhands job cancel {id}"
        ));
        prepared.upload(client, submitted, progress()).await?;
        bars.finish();
        session.console.set(format!(
            "Job {id} continues without this program; get its result later with: manyhands job results {id} --wait"
        ));
        session.console.status(&format!(
            "Job {id}: {}",
            counted(prepared.task_count(), "task")
        ));
        Ok(prepared)
    }
}

fn name(program: &ProgramView) -> String {
    crate::print::plain(&format!("{}@{}", program.name, program.version))
}
