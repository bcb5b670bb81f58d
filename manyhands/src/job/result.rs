//! Reads a job from a coordinator or a directory, and writes its result to a file or stdout.

mod advice;
mod corrections;
mod output_args;
mod overrun;
mod reruns;
mod stream;
mod writing;

pub(crate) use output_args::OutputArgs;
pub(super) use stream::TaskStream;

use super::failures::{OwnFiles, tell_failures};
use super::reading::{JobReader, OpenJob, SamplePlan, SampleReport, Steps};
use super::verdict;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use crate::print::{excerpt, line, plain, plain_lines, size};
use crate::reduce_warnings::tell_warnings;
use crate::selection_policy::shown::{self, ShownPolicy};
use anyhow::Result;
use reruns::AutoReruns;
use serde::Serialize;
use serde_json::{Value, json};
use shared::api::jobs::{JobReason, JobView, Warning};
use shared::api::status::ServerLimits;
use shared::api::verdict::Level;
use shared::ids::JobId;
use shared::job::SignedJob;
use shared::job::results::Incomplete;
use shared::job::verified_job::VerifiedJob;
use shared::program::function::has_values;
use shared::program::function::runs_functions;
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plural::{counted, counted_as};
use std::path::Path;
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::exported::Exported;
use submitter::guest_reducer::SpooledReduction;
use submitter::output_file::{Output, Written};
use submitter::program_of::JobProgram;
use submitter::reader::{Machine as _, Pace, Stage, Wait};
use submitter_core::folding::joining::Joining;
use submitter_core::time_taken::TimeTaken;
use terminal::event::Code;

/// Reads a job, and delivers its result as the user's options say.
#[derive(Debug)]
pub(super) struct ResultCollector<'a> {
    args: &'a OutputArgs,
    pub(super) job: OpenJob,
    reduction: SpooledReduction,
    /// Whether reducing has failed while results were still arriving.
    has_fold_failed: bool,
    /// Set for an exported job.
    exported: Option<Exported>,
    pub(super) stream: Option<TaskStream>,
    has_printed_provisional: bool,
    pub(super) reruns: AutoReruns,
    has_read_corrections: bool,
    pub(super) own_files: OwnFiles,
    /// The command to repeat this, for error messages.
    pub(super) again: String,
}

/// The field `time` of a summary.
#[derive(Debug, Serialize)]
struct Time {
    #[serde(flatten)]
    taken: TimeTaken,
    message: String,
}

/// Only the manifest tells, because a program that is published ad hoc has a generated name.
fn is_for_functions(program: &JobProgram) -> bool {
    Manifest::parse(&program.manifest).is_ok_and(|manifest| runs_functions(&manifest))
}

/// The server's limits, or offline the usual ones.
fn offered(session: Option<&Session>) -> ServerLimits {
    session.map_or_else(ServerLimits::default, |session| {
        session.client.status().limits
    })
}

/// Whether this is a job with files.
pub(super) fn has_files(client: &ApiClient, view: &JobView) -> bool {
    SignedJob::decode(client.chain(), &view.job).is_ok_and(|signed| signed.job().files)
}

impl<'a> ResultCollector<'a> {
    /// Starts to read the job `id` from a coordinator.
    pub(super) async fn begin(
        session: &Session,
        id: JobId,
        args: &'a OutputArgs,
        sample: SamplePlan,
        wait: Wait,
    ) -> Result<Self> {
        let job = Box::pin(OpenJob::by_id(session, id, args.plan(sample, wait))).await?;
        let mut collector = Self::new(job, args)?;
        collector.reruns.is_enabled = wait != Wait::No && collector.is_owner(session);
        Ok(collector)
    }

    /// Starts to read a job from an exported directory.
    pub(super) async fn offline(
        exported: Exported,
        job: Arc<VerifiedJob>,
        args: &'a OutputArgs,
        sample: SamplePlan,
        (data, console): (&Path, &Console),
    ) -> Result<Self> {
        let plan = args.plan(sample, Wait::No);
        let job = Box::pin(OpenJob::offline(&exported, job, plan, data, console)).await?;
        Ok(Self {
            exported: Some(exported),
            ..Self::new(job, args)?
        })
    }

    fn new(job: OpenJob, args: &'a OutputArgs) -> Result<Self> {
        let collection = job.collection();
        let signed = collection.job().job();
        // Fails early if the result can have no header. A job with files may turn out to be a sweep,
        // whose table has its own.
        if !signed.files {
            args.header_line(&job.notes)?;
        }
        args.check_format(has_values(&signed.args))?;
        let reduction = if args.is_streamed {
            SpooledReduction::new(Reduce::None, Joining::Bytes, None)
        } else {
            let engine = || args.checks.engine.for_reducing();
            let success = collection.success().clone();
            job.program.reduction(signed, success, engine)?
        };
        Ok(Self {
            again: format!("manyhands job results {} --output FILE", job.id()),
            args,
            job,
            reduction,
            has_fold_failed: false,
            exported: None,
            stream: None,
            has_printed_provisional: false,
            reruns: AutoReruns::default(),
            has_read_corrections: false,
            own_files: OwnFiles::default(),
        })
    }

    /// Reads the job until its verdict stands. Meanwhile it reruns tasks that need higher limits, and
    /// reduces or streams what has arrived. `session` is `None` for an exported job.
    pub(super) async fn read(
        &mut self,
        session: Option<&Session>,
        console: &Console,
    ) -> Result<()> {
        let stream = self.stream.as_ref();
        let pace = stream.map_or(Pace::Bulk, |stream| Pace::Stream(stream.release));
        let mut steps = match session {
            Some(session) => Steps::online(session, pace),
            None => Steps::offline(console),
        };
        while Box::pin(steps.next(&mut self.job.reader)).await? {
            let stage = self.job.reader.stage();
            if stage == Stage::Restarted {
                self.has_fold_failed = false;
                continue;
            }
            if let Some(session) = session {
                Box::pin(self.tend_reruns(session)).await?;
            }
            // The files for the reduce stage are fetched at the end, and only if it must run.
            let may_fold = !self.job.collection().job().job().files && !self.has_fold_failed;
            if may_fold && stage == Stage::Collecting {
                // A lie can break the reduce stage. If the outputs pass all checks, it fails again.
                self.has_fold_failed = self.job.reader.fold(&mut self.reduction).await.is_err();
            }
            Box::pin(self.print(session, console)).await?;
            if stage == Stage::Confirming && session.is_some_and(|session| session.print.is_json())
            {
                self.print_provisional(console)?;
            }
        }
        Ok(())
    }

    /// Prints the new tasks of a stream.
    async fn print(&mut self, session: Option<&Session>, console: &Console) -> Result<()> {
        let reader = &self.job.reader;
        let (stage, options) = (reader.stage(), reader.options());
        // The caller wants to know first whether the named tasks are right.
        let is_sampled = matches!(stage, Stage::Confirming | Stage::Settled);
        let is_early = !is_sampled && !options.named_tasks.is_empty();
        if self.stream.is_none() || is_early {
            return Ok(());
        }
        let not_final = match session {
            _ if options.computes_here && stage != Stage::Settled => {
                reader.collection().failed().to_vec()
            }
            Some(session) if matches!(stage, Stage::Collecting | Stage::Collected) => {
                self.awaiting_rerun(session)
            }
            _ => Vec::new(),
        };
        let Some(stream) = &mut self.stream else {
            return Ok(());
        };
        let printing = stream.print(&mut self.job.reader, (session, console), &not_final);
        Box::pin(printing).await
    }

    /// Tells a stream's reader once that only the ledger is still to confirm its tasks.
    fn print_provisional(&mut self, console: &Console) -> Result<()> {
        if std::mem::replace(&mut self.has_printed_provisional, true) {
            return Ok(());
        }
        let recomputed = self.job.check()?;
        let provisional = json!({ "provisional": {
            "job_id": self.job.id(),
            "task_count": self.job.collection().job().job().task_count,
            "verdict": self.job.reader.verdict(),
            "recomputed": recomputed,
        } });
        console.bars().suspend(|| line(&provisional.to_string()))
    }

    /// The policy programs of the job and its reruns.
    async fn policies(&self, session: Option<&Session>) -> Result<Vec<ShownPolicy>> {
        let signed = shown::programs_of(self.job.collection().jobs().map(|job| job.job()));
        if let Some(session) = session {
            return Ok(shown::look_up(&session.client, signed, self.job.view()).await?);
        }
        let mut policies = Vec::new();
        for one in signed {
            let view = self.exported.as_ref().map(|exported| exported.policy(one));
            policies.push(ShownPolicy::new(one, view.transpose()?.flatten()));
        }
        Ok(policies)
    }

    /// Prints why tasks have no output, and returns the command's error.
    async fn fail_incomplete(
        &self,
        without: &Incomplete,
        session: Option<&Session>,
        console: &Console,
    ) -> anyhow::Error {
        let (reader, collection, id) = (&self.job.reader, self.job.collection(), self.job.id());
        if reader.verdict().is_doubted() {
            verdict::tell(reader, console);
        }
        if let Some(session) = session
            && !tell_failures(session, id, &self.own_files).await
        {
            print_warnings(session, reader, &self.own_files).await;
        }
        if let Some((task, stderr)) = reader.failure_here() {
            let stderr = plain_lines(stderr.trim_end());
            console.say(&format!("Task {task} has failed on this machine. {stderr}"));
        }
        // The Python client reads a stream, and finds the call by itself.
        let may_search = !self.args.is_streamed && collection.open() == 0;
        let machine = (may_search && reader.options().budget.tasks > 0).then(|| reader.machine());
        let worst = collection.overruns().worst();
        let mut about_limits = Vec::new();
        for one in &worst {
            about_limits.push(Box::pin(self.explain_overrun(one, session, machine)).await);
        }
        let is_owner = session.is_some_and(|session| self.is_owner(session));
        let limits = collection.job().job().limits;
        about_limits.extend(advice::more(
            id,
            &offered(session),
            limits,
            &worst,
            is_owner,
        ));
        let (view, is_function) = (self.job.view(), is_for_functions(&self.job.program));
        let (tasks, first) = (collection.fates(), without.first);
        let mut advice = advice::advice(id, view, is_function, &tasks, first, about_limits);
        let reason = view.and_then(|view| JobReason::from_words(view.reason.as_deref()?));
        if reason == Some(JobReason::Lost) {
            return with_exit(Exit::Lost, format!("job {id}: {without}; {advice}"));
        }
        if let Some(command) = self.command_with_corrections() {
            advice = format!("{advice}\nTo add the outputs of its corrections: {command}");
        } else if is_owner
            && view.is_some_and(|view| view.state.has_ended())
            && collection.open() > 0
        {
            advice = format!(
                "{advice}\nTo run the tasks without an output: manyhands job submit --rerun {id} --tasks missing"
            );
        }
        if is_owner && !self.args.compute_here && advice::lacks_volunteers(&tasks) {
            advice = format!("{advice}\n{}", verdict::compute_here(id));
        }
        with_exit(Exit::Failed, format!("job {id}: {without}; {advice}"))
    }

    /// Writes the result, unless it is known to be wrong, and returns a JSON summary. Call
    /// [`read`](Self::read) first.
    pub(super) async fn finish(
        &mut self,
        session: Option<&Session>,
        (json, console): (bool, &Console),
    ) -> Result<Value> {
        let args = self.args;
        let recomputed = self.job.check()?;
        let reader = &self.job.reader;
        let cores = reader.machine().cores().try_into().unwrap_or(u16::MAX);
        let time = reader.time_taken(cores).map(|taken| Time {
            message: taken.line(),
            taken,
        });
        if let Some(time) = &time {
            console.detail(&time.message);
        }
        let without = self.job.collection().incomplete();
        if let Some(without) = without.as_ref().filter(|_| !args.partial) {
            return Err(Box::pin(self.fail_incomplete(without, session, console)).await);
        }
        self.check_equal_runs(console)?;
        let policies = Box::pin(self.policies(session)).await?;
        self.write_proof()?;
        let output = Output::of(args.output.as_deref(), json);
        let written = if args.wants_result() {
            Box::pin(self.fetch_files(session, console)).await?;
            let written = Box::pin(self.write_result(&output, console)).await?;
            self.own_files.read.record_result(args.output.as_deref());
            Some(written)
        } else {
            None
        };
        let missing = without.map_or(0, |without| without.missing);
        self.tell_checks(console, missing, &recomputed);
        shown::tell(&policies, console);
        let file_count = self.write_files(console)?;
        let (reader, collection, id) = (&self.job.reader, self.job.collection(), self.job.id());
        if let Some(session) = session.filter(|_| missing > 0) {
            tell_failures(session, id, &self.own_files).await;
        }
        let warned = match session {
            Some(session) => print_warnings(session, reader, &self.own_files).await,
            None => 0,
        };
        verdict::tell_with(reader, &self.destination(&output, written), console);
        let subsets: Vec<JobId> = collection.jobs().skip(1).map(|job| job.id()).collect();
        let votes = collection.votes();
        let tasks = collection.job().job().task_count;
        let evidence = &reader.verdict().evidence;
        Ok(json!({
            "job_id": id,
            "subsets": subsets,
            "corrections": self.job.corrections_json(),
            "state": self.job.view().map(|view| view.state),
            "reuse": self.job.view().and_then(|view| view.reuse.as_ref()),
            "task_count": tasks,
            "accepted": tasks.saturating_sub(missing),
            "missing": missing,
            "warned": warned,
            "votes": votes.counted,
            "dissent": votes.outvoted,
            "selection_policies": policies,
            "partial": missing > 0,
            "verdict": reader.verdict(),
            "verified": self.is_verified(),
            "in_doubt": (!evidence.is_offline).then_some(evidence.in_doubt),
            "recomputed": recomputed,
            "time": time,
            "ledger_size": reader.checkpoint().map(|found| found.checkpoint.size),
            "proof": args.proof,
            "output": args.output,
            "output_bytes": written.map(|written| written.bytes),
            "output_sha256": written.map(|written| written.sha256),
            "output_dir": args.output_dir,
            "output_files": file_count,
        }))
    }

    /// Whether every output has a certificate on the ledger, and nothing speaks against the result.
    fn is_verified(&self) -> bool {
        let (reader, verdict) = (&self.job.reader, self.job.reader.verdict());
        reader.checkpoint().is_some()
            && !verdict.is_doubted()
            && verdict.evidence.computed_here == 0
    }

    /// Where the result went. Empty if the user sees it anyway, or has not chosen the file.
    fn destination(&self, output: &Output, written: Option<Written>) -> String {
        match written {
            Some(written) if self.args.output.is_some() && !self.args.is_next_input => {
                let (bytes, replaced) = (size(written.bytes), written.replaced_words());
                format!("Wrote {bytes} to {output}{replaced}.")
            }
            _ => String::new(),
        }
    }

    /// Prints what was checked, and what the result lacks.
    fn tell_checks(&self, console: &Console, missing: u32, recomputed: &SampleReport) {
        let (reader, collection) = (&self.job.reader, self.job.collection());
        let (votes, tasks) = (collection.votes(), collection.job().job().task_count);
        let computed_here = reader.verdict().evidence.computed_here;
        let corrected = reader.corrections().map(|one| one.tasks.len());
        let corrected = u32::try_from(corrected.sum::<usize>()).unwrap_or(u32::MAX);
        let verb = if self.is_verified() && reader.verdict().level == Level::Sampled {
            "Verified"
        } else {
            "Checked"
        };
        let where_from = match reader.checkpoint().map(|found| &found.checkpoint) {
            Some(ledger) => {
                let (entries, origin) = (counted(ledger.size, "entry"), plain(&ledger.origin));
                format!(" on the {entries} of {origin}")
            }
            None => ", not compared with the ledger".to_owned(),
        };
        if computed_here < tasks {
            let by_volunteers = tasks.saturating_sub(missing + computed_here + corrected);
            let checked = format!(
                "{verb} {} of {} ({} outvoted){where_from}",
                counted(votes.counted, "vote"),
                counted(by_volunteers, "task"),
                votes.outvoted,
            );
            if reader.checkpoint().is_some() {
                console.detail(&checked);
            } else {
                console.say(&checked);
            }
        }
        self.job.tell_corrections(console);
        recomputed.tell(console);
        if missing > 0 {
            console.say(&format!(
                "The result is partial: {missing} of {} no output in it.",
                counted_as(tasks, "task has", "tasks have")
            ));
        }
        let answers = collection.answers();
        if answers > 0 && self.job.has_noted_codes {
            console.say(&format!(
                "{} ended with an exit code that counts as success, as the program's notes say.",
                counted(answers, "task")
            ));
        }
        tell_warnings(console, self.reduction.reducer());
    }
}

/// Prints the warnings of the collected jobs, which are excerpts of what tasks wrote to stderr.
/// Returns the number of tasks that have any.
async fn print_warnings(session: &Session, reader: &JobReader, files: &OwnFiles) -> u32 {
    let collection = reader.collection();
    let mut delivered = reader.warnings().cloned();
    let mut tasks = 0_u32;
    for job in collection.jobs() {
        let reported = match delivered.take() {
            Some(reported) => Ok(reported),
            None => session.client.job_warnings(job.id()).await,
        };
        // Storage nodes have no warnings. The result does not need them.
        let Ok(mut reported) = reported else {
            continue;
        };
        // The tasks of a rerun have other numbers.
        if job.id() == collection.job().id() {
            for warning in &mut reported.texts {
                files.translate(warning.task, &mut warning.text);
            }
        }
        tasks = tasks.saturating_add(reported.tasks);
        if let Some(first) = reported.texts.first() {
            let (id, all_tasks) = (job.id(), counted(job.job().task_count, "task"));
            let (warned, task) = (reported.tasks, first.task);
            session.console.report(Code::Warning, &format!(
"Warnings in {warned} of {all_tasks}: {}. The whole log of a task: manyhands job log {id} --task {task}",
                listed(&reported.texts)
            ));
        }
    }
    tasks
}

fn listed(texts: &[Warning]) -> String {
    let texts: Vec<_> = texts.iter().map(|one| excerpt(&one.text)).collect();
    texts.join("; ")
}
