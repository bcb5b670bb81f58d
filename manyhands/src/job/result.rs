//! Collects a job from a coordinator or a directory, verifies it and writes the result to a file or
//! stdout.

mod advice;
mod output_args;
mod overrun;
mod reading;
mod reruns;
mod sample;
mod stream;
mod writing;

pub(crate) use output_args::OutputArgs;
pub(super) use reading::Reading;
pub(super) use sample::{ClientSampleArgs, SamplePlan, kept_or_say};
pub(super) use stream::TaskStream;

use super::doubt;
use super::failures::{OwnFiles, tell_failures};
use super::proof::CheckedLedger;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{Exit, usage, with_exit};
use crate::print::{excerpt, plain, size};
use crate::reduce_warnings::tell_warnings;
use crate::selection_policy::shown::{self, ShownPolicy};
use anyhow::Result;
use sample::Recomputed;
use serde_json::{Value, json};
use shared::api::jobs::{JobState, JobView, Warning};
use shared::api::status::ServerLimits;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{ChainId, JobId};
use shared::job::{Job, SignedJob};
use shared::program::function::runs_functions;
use shared::program::manifest::{Manifest, Reduce};
use shared::program::notes::Notes;
use shared::submitter::equal_runs::EqualRuns;
use shared::submitter::folding::joining::Joining;
use shared::submitter::job_results::{Incomplete, TaskFate, incomplete};
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use shared::text::plural::{counted, counted_as};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::collection::{Collection, Publication};
use submitter::connection::ApiClient;
use submitter::doubts::Review;
use submitter::exported::Exported;
use submitter::following::FollowedJobs;
use submitter::guest_reducer::{SpooledCollection, SpooledReduction};
use submitter::output_file::{Output, Written};
use submitter::program_of::{JobNotes, JobProgram};
use submitter::recomputer::{Origin, RecomputeSetup, Recomputer};
use submitter::spool::Spool;

/// Collects and verifies the outputs of a job.
#[derive(Debug)]
pub(super) struct ResultCollector {
    pub(super) collection: SpooledCollection,
    reduction: SpooledReduction,
    /// The job and its reruns as the coordinator reports them. `None` for an exported job.
    jobs: Option<FollowedJobs>,
    /// The program's notes, if they name exit codes that count as success.
    notes: Option<JobNotes>,
    /// What the program's notes say, such as the names of columns.
    about: Notes,
    program: JobProgram,
    review: Review,
    recomputed: Recomputed,
    /// Set once the wait for the job and its repair is over.
    is_read: bool,
    /// Set once the results were found on the ledger.
    on_ledger: Option<CheckedLedger>,
    /// Whether reducing has failed while results were still arriving.
    has_fold_failed: bool,
    /// Set for an exported job.
    exported: Option<Exported>,
    pub(super) own_files: OwnFiles,
}

/// The program's notes. Unreadable ones count as none.
pub(crate) fn read_notes(program: &JobProgram, job: (ChainId, &Job), console: &Console) -> Notes {
    program.read_notes(job.0, job.1).unwrap_or_else(|error| {
        console.say(&format!("The program's notes are ignored: {error}"));
        Notes::default()
    })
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

/// Exit codes that count as success: from the command line, otherwise from the program's notes.
fn success_codes(
    args: &OutputArgs,
    program: &JobProgram,
    notes: Notes,
) -> (SuccessCodes, Option<JobNotes>) {
    if let Some(codes) = &args.success_exit_codes {
        return (codes.clone(), None);
    }
    if notes.success_exit_codes.is_empty() {
        return (SuccessCodes::default(), None);
    }
    let codes = SuccessCodes::Listed(notes.success_exit_codes);
    (codes, program.notes.clone())
}

/// Prepares the reduce stage. A stream has none, so its program is not loaded.
fn prepare_reduction(
    args: &OutputArgs,
    program: &JobProgram,
    job: &Job,
    success: SuccessCodes,
) -> Result<SpooledReduction> {
    if args.is_streamed {
        return Ok(SpooledReduction::new(Reduce::None, Joining::Bytes, None));
    }
    Ok(program.reduction(job, success, || args.engine.for_reducing())?)
}

/// Fails early if the result can have no header. A job with files may turn out to be a sweep, whose
/// table has its own.
fn check_header(args: &OutputArgs, notes: &Notes, job: &Job) -> Result<()> {
    if !job.files {
        args.header_line(notes)?;
    }
    Ok(())
}

/// Fetches a job's input list and checks that both are what the submitter signed. Others than the
/// submitter may get no list ([`VerifiedJob::lacks_list`]).
pub(super) async fn verified_job(client: &ApiClient, view: &JobView) -> Result<VerifiedJob> {
    let leaves = client.shown_leaves(view).await?;
    let (chain, job_id, job) = (client.chain(), view.job_id, view.job.clone());
    // Hashing the list of a million inputs takes a while, so it runs on another thread.
    let checking = tokio::task::spawn_blocking(move || {
        VerifiedJob::shown(chain, job_id, &job, leaves.as_deref())
    });
    match checking.await.expect("checking a job does not panic") {
        Err(VerifyError::Subset { parent }) => Err(usage(format!(
            "job {job_id} runs tasks of job {parent} again; its results are part of that job: manyhands job results {parent}"
        ))),
        checked => Ok(checked?),
    }
}

/// Whether this is a job with files.
pub(super) fn has_files(client: &ApiClient, view: &JobView) -> bool {
    SignedJob::decode(client.chain(), &view.job).is_ok_and(|signed| signed.job().files)
}

impl ResultCollector {
    /// Starts to collect the job `id` from a coordinator.
    pub(super) async fn begin(session: &Session, id: JobId, args: &OutputArgs) -> Result<Self> {
        let client = &session.client;
        let view = client.job(id).await?;
        let job = Arc::new(verified_job(client, &view).await?);
        let program = if args.is_streamed {
            JobProgram::fetch_notes(client, &view.program, job.job()).await?
        } else {
            JobProgram::fetch(client, &view.program, id, job.job(), args.engine.cache()).await?
        };
        let signed = (client.chain(), job.job());
        let about = read_notes(&program, signed, &session.console);
        check_header(args, &about, job.job())?;
        let (success, notes) = success_codes(args, &program, about.clone());
        let reduction = prepare_reduction(args, &program, job.job(), success.clone())?;
        let mut collection = Collection::on(Spool::new(&session.scratch)?, job);
        collection.accept(success);
        if let Some(JobNotes { prog, index, .. }) = notes.clone() {
            let publication = Publication { prog, index };
            collection.used_mut().set_publication(publication);
        }
        let mut jobs = FollowedJobs::new(view);
        jobs.update_subsets(client, &mut collection).await?;
        Ok(Self {
            collection,
            reduction,
            jobs: Some(jobs),
            exported: None,
            notes,
            about,
            program,
            review: Review::default(),
            recomputed: Recomputed::default(),
            is_read: false,
            on_ledger: None,
            has_fold_failed: false,
            own_files: OwnFiles::default(),
        })
    }

    /// Reads a whole job from an exported directory.
    pub(super) async fn offline(
        exported: &Exported,
        mut collection: SpooledCollection,
        args: &OutputArgs,
        console: &Console,
    ) -> Result<Self> {
        let job = Arc::clone(collection.job());
        let program = exported.program(job.job())?;
        let signed = (job.signed().chain(), job.job());
        let about = read_notes(&program, signed, console);
        check_header(args, &about, job.job())?;
        let (success, notes) = success_codes(args, &program, about.clone());
        let reduction = prepare_reduction(args, &program, job.job(), success.clone())?;
        collection.accept(success);
        exported.read_into(&mut collection).await?;
        Ok(Self {
            collection,
            reduction,
            jobs: None,
            exported: Some(exported.clone()),
            notes,
            about,
            program,
            review: Review::default(),
            recomputed: Recomputed::default(),
            is_read: false,
            on_ledger: None,
            has_fold_failed: false,
            own_files: OwnFiles::default(),
        })
    }

    /// The job as the coordinator reports it. `None` for an exported job.
    pub(super) fn view(&self) -> Option<&JobView> {
        self.jobs.as_ref().map(|jobs| &jobs.view)
    }

    /// Starts to recompute the sample. `scratch` is a directory for temporary files.
    pub(super) fn start_reading<'a>(
        &self,
        args: &'a OutputArgs,
        mut plan: SamplePlan,
        origin: Origin,
        scratch: PathBuf,
    ) -> Reading<'a> {
        let job = self.collection.job();
        let setup = RecomputeSetup {
            job: Arc::clone(job),
            program: self.program.clone(),
            origin,
            kept: plan.kept.take(),
            engine: args.engine.for_sample(),
            scratch,
            lock: plan.client.recompute_lock.take(),
        };
        Reading {
            args,
            sample: plan.start(args.recompute.unwrap_or_default(), setup),
            stream: None,
            reruns: reruns::AutoReruns::default(),
            again: format!("manyhands job results {} --output FILE", job.id()),
        }
    }

    /// Whether the command fails because a task has no output.
    fn fails(&self, args: &OutputArgs) -> bool {
        !args.partial && incomplete(self.collection.tasks()).is_some()
    }

    /// Whether it fails because tasks are undecided, which no lie can explain.
    fn is_unfinished(&self, args: &OutputArgs) -> bool {
        !args.partial && self.collection.tasks().contains(&TaskFate::Open)
    }

    fn is_cancelled(&self) -> bool {
        self.view()
            .is_some_and(|view| view.state == JobState::Cancelled)
    }

    /// Tasks whose results must not reach the user, or not yet.
    fn withheld(&self, args: &OutputArgs) -> BTreeSet<u32> {
        if args.accept_doubt {
            BTreeSet::new()
        } else if self.review.may_change && !self.is_read {
            self.review.in_doubt.clone()
        } else {
            self.review.only_liars.clone()
        }
    }

    /// Prints the new tasks of a stream, unless something has turned out to be wrong.
    async fn print(
        &mut self,
        reading: &mut Reading<'_>,
        to: (Option<&Session>, &Console),
        is_last: bool,
    ) -> Result<()> {
        let Some(stream) = &mut reading.stream else {
            return Ok(());
        };
        let mut withheld = self.withheld(reading.args);
        stream.check_printed(&self.collection, &self.review)?;
        reading
            .sample
            .check(&self.collection, &withheld, to.0)
            .await?;
        if let Some(session) = to.0.filter(|_| !self.is_read) {
            withheld.extend(self.awaiting_rerun(session, &reading.reruns));
        }
        Box::pin(stream.print(&mut self.collection, to, &withheld, is_last)).await
    }

    /// Finishes the sample. Fails if a result is wrong.
    async fn recompute(
        &mut self,
        reading: &mut Reading<'_>,
        to: (Option<&Session>, &Console),
    ) -> Result<()> {
        self.is_read = true;
        let args = reading.args;
        if !reading.sample.has_named_tasks() {
            self.print(reading, to, false).await?;
        }
        if self.is_cancelled() {
            reading.sample.cancel();
        }
        self.recomputed = if self.is_unfinished(args) {
            Recomputed::default()
        } else {
            let withheld = self.withheld(args);
            Box::pin(reading.sample.finish(&self.collection, &withheld, to)).await?
        };
        reading.sample.confirm(&self.collection, &mut self.review);
        Ok(())
    }

    /// Fetches, verifies and folds the results that are ready.
    pub(super) async fn fetch(&mut self, session: &Session) -> Result<()> {
        self.collection.fetch(&session.client).await?;
        if self.collection.job().job().files {
            // The files for the reduce stage are fetched at the end, and only if it must run.
            return Ok(());
        }
        // A lie can break the reduce stage. If the outputs pass all checks, it runs and fails again.
        self.has_fold_failed =
            self.has_fold_failed || self.reduction.advance(&mut self.collection).await.is_err();
        Ok(())
    }

    /// The policy programs of the job and its reruns.
    async fn policies(&self, session: Option<&Session>) -> Result<Vec<ShownPolicy>> {
        let signed = shown::programs_of(self.collection.jobs().map(|job| job.job()));
        if let Some(session) = session {
            return Ok(shown::look_up(&session.client, signed, self.view()).await?);
        }
        let mut policies = Vec::new();
        for one in signed {
            let view = self.exported.as_ref().map(|exported| exported.policy(one));
            policies.push(ShownPolicy::new(one, view.transpose()?.flatten()));
        }
        Ok(policies)
    }

    async fn why_incomplete(
        &self,
        without: &Incomplete,
        session: Option<&Session>,
        sandbox: Option<&Recomputer>,
    ) -> String {
        let (job, tasks) = (self.collection.job(), self.collection.tasks());
        let (id, worst) = (job.id(), self.collection.overruns().worst());
        let mut about_limits = Vec::new();
        for one in &worst {
            about_limits.push(Box::pin(self.explain_overrun(one, session, sandbox)).await);
        }
        let is_owner = session.is_some_and(|session| self.is_owner(session));
        about_limits.extend(advice::more(
            id,
            &offered(session),
            job.job().limits,
            &worst,
            is_owner,
        ));
        let (view, is_function) = (self.view(), is_for_functions(&self.program));
        let advice = advice::advice(id, view, is_function, tasks, without.first, about_limits);
        format!("job {id}: {without}; {advice}")
    }

    /// Refuses lies, writes the reduced result and returns a JSON summary. A stream gets the
    /// remaining tasks instead of a result. With a `session`, call [`read`](Self::read) first.
    pub(super) async fn finish(
        mut self,
        mut reading: Reading<'_>,
        session: Option<&Session>,
        (json, console): (bool, &Console),
    ) -> Result<Value> {
        let to = (session, console);
        if session.is_none() {
            Box::pin(self.recompute(&mut reading, to)).await?;
        }
        self.print(&mut reading, to, true).await?;
        if !reading.args.accept_doubt {
            let anyway = "To check the results on this machine, add --recompute all. To use them unchecked, add --accept-doubt --recompute 0.";
            doubt::refuse_lies(self.collection.job().id(), &self.review, anyway)?;
        }
        let time = reading.sample.time(self.jobs.as_ref(), &self.collection);
        if let Some(time) = &time {
            console.say(&time.message);
        }
        let (args, again) = (reading.args, reading.again.as_str());
        let without = incomplete(self.collection.tasks());
        if let Some(without) = without.as_ref().filter(|_| !args.partial) {
            doubt::warn(self.collection.job().id(), &self.review, console);
            if let Some(session) = session
                && !tell_failures(session, self.collection.job().id(), &self.own_files).await
            {
                print_warnings(session, &self.collection, &self.own_files).await;
            }
            let reason = self.view().and_then(|view| view.reason.as_deref());
            let exit = match reason.and_then(shared::api::jobs::JobReason::from_words) {
                Some(shared::api::jobs::JobReason::Lost) => Exit::Lost,
                _ => Exit::Failed,
            };
            // The Python client reads a stream, and finds the call by itself.
            let is_final = !args.is_streamed && !self.is_unfinished(args);
            let sandbox = reading.sample.sandbox().filter(|_| is_final);
            let why = Box::pin(self.why_incomplete(without, session, sandbox)).await;
            return Err(with_exit(exit, why));
        }
        drop(reading.sample);
        let policies = Box::pin(self.policies(session)).await?;
        let output = Output::of(args.output.as_deref(), json);
        let written = if args.wants_result() {
            Box::pin(self.fetch_files(session, console)).await?;
            let written = self.write_result(args, &output, console, again).await?;
            self.own_files.read.record_result(args.output.as_deref());
            Some(written)
        } else {
            None
        };
        let missing = without.map_or(0, |without| without.missing);
        self.tell(console, &output, written, missing);
        console.say(&self.recomputed.message);
        shown::tell(&policies, console);
        let file_count = self.write_files(args, console, again)?;
        if let Some(session) = session.filter(|_| missing > 0) {
            tell_failures(session, self.collection.job().id(), &self.own_files).await;
        }
        let warned = match session {
            Some(session) => print_warnings(session, &self.collection, &self.own_files).await,
            None => 0,
        };
        let subsets: Vec<JobId> = self.collection.jobs().skip(1).map(|job| job.id()).collect();
        let job = self.collection.job();
        let votes = self.collection.votes();
        let tasks = job.job().task_count;
        Ok(json!({
            "job_id": job.id(),
            "subsets": subsets,
            "state": self.view().map(|view| view.state),
            "reuse": self.view().and_then(|view| view.reuse.as_ref()),
            "task_count": tasks,
            "accepted": tasks.saturating_sub(missing),
            "missing": missing,
            "warned": warned,
            "votes": votes.counted,
            "dissent": votes.outvoted,
            "selection_policies": policies,
            "partial": missing > 0,
            "verified": self.on_ledger.is_some() && doubt::reservation(&self.review).is_none(),
            "in_doubt": self.review.is_known.then_some(self.review.in_doubt.len()),
            "recomputed": self.recomputed,
            "time": time,
            "ledger_size": self.on_ledger.as_ref().map(|ledger| ledger.size),
            "proof": args.proof,
            "output": args.output,
            "output_bytes": written.map(|written| written.bytes),
            "output_sha256": written.map(|written| written.sha256),
            "output_dir": args.output_dir,
            "output_files": file_count,
        }))
    }

    /// Prints what was verified and written.
    fn tell(&self, console: &Console, output: &Output, written: Option<Written>, missing: u32) {
        let votes = self.collection.votes();
        let tasks = self.collection.job().job().task_count;
        let (verified, where_from) = match &self.on_ledger {
            Some(ledger) => {
                let (entries, origin) = (counted(ledger.size, "entry"), plain(&ledger.origin));
                match doubt::reservation(&self.review) {
                    None => ("Verified", format!(" on the {entries} of {origin}")),
                    Some(words) => ("Checked", format!(" on the {entries} of {origin}; {words}")),
                }
            }
            None => ("Checked", ", not compared with the ledger".to_owned()),
        };
        let result = written.map_or_else(String::new, |written| {
            let (bytes, replaced) = (size(written.bytes), written.replaced_words());
            format!("; result: {bytes} to {output}{replaced}")
        });
        console.say(&format!(
            "{verified} {} of {} ({} outvoted){where_from}{result}",
            counted(votes.counted, "vote"),
            counted(tasks.saturating_sub(missing), "task"),
            votes.outvoted,
        ));
        doubt::warn(self.collection.job().id(), &self.review, console);
        if self.exported.is_some() {
            console.say(doubt::UNKNOWN_OFFLINE);
        } else if !self.review.is_known {
            console.say("This server does not say whether a signer has been caught lying.");
        }
        if missing > 0 {
            console.say(&format!(
                "The result is partial: {missing} of {} no output in it.",
                counted_as(tasks, "task has", "tasks have")
            ));
        }
        let answers = self.collection.answers();
        if answers > 0 && self.notes.is_some() {
            console.say(&format!(
                "{} ended with an exit code that counts as success, as the program's notes say.",
                counted(answers, "task")
            ));
        }
        tell_warnings(console, self.reduction.reducer());
        if self.collection.is_sweep() {
            let args = &self.collection.job().job().args;
            if let Some(equal) = EqualRuns::among(&self.collection.outputs(), args) {
                console.say(&equal.warning());
            }
        }
    }
}

/// Prints the warnings of the collected jobs, which are excerpts of what tasks wrote to stderr.
/// Returns the number of tasks that have any.
async fn print_warnings(
    session: &Session,
    collection: &SpooledCollection,
    files: &OwnFiles,
) -> u32 {
    let mut tasks = 0_u32;
    for job in collection.jobs() {
        // Storage nodes and older coordinators have no warnings. The result does not need them.
        let Ok(mut reported) = session.client.job_warnings(job.id()).await else {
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
            session.console.say(&format!(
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
