//! Opens a job for the [`Reader`], which every command uses that needs results.

mod check_args;
mod ledger;
mod sample;
mod steps;

pub(crate) use check_args::CheckArgs;
pub(crate) use sample::{ClientSampleArgs, SamplePlan, SampleReport, kept_or_say};
pub(crate) use steps::Steps;

use super::verdict;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::usage;
use anyhow::Result;
use shared::api::jobs::JobView;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{ChainId, JobId};
use shared::job::Job;
use shared::program::notes::Notes;
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use std::path::Path;
use std::sync::Arc;
use submitter::collection::{Collection, Publication};
use submitter::connection::ApiClient;
use submitter::exported::Exported;
use submitter::program_of::JobProgram;
use submitter::reader::{Options, Outputs, OwnRuns, Reader, Refusal, Wait};
use submitter::spool::Spool;
use submitter::this_machine::{MachineSetup, Origin, ThisMachine};

pub(crate) type JobReader = Reader<Spool, ThisMachine>;

/// How a command wants to read a job.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub(crate) struct Plan<'a> {
    pub(crate) checks: &'a CheckArgs,
    pub(crate) sample: SamplePlan,
    pub(crate) wait: Wait,
    /// Exit codes that count as success. If `None`, those in the program's notes.
    pub(crate) success: Option<SuccessCodes>,
    pub(crate) is_partial: bool,
    pub(crate) computes_here: bool,
    pub(crate) keeps_proof: bool,
    /// Whether the program is downloaded at once. Otherwise a run downloads it.
    pub(crate) needs_module: bool,
}

/// A job whose results are being read.
#[derive(Debug)]
pub(crate) struct OpenJob {
    pub(crate) reader: JobReader,
    pub(crate) program: JobProgram,
    /// What the program's notes say, such as the names of columns.
    pub(crate) notes: Notes,
    /// Whether it is the notes that say which exit codes count as success.
    pub(crate) has_noted_codes: bool,
}

impl<'a> Plan<'a> {
    /// Reads the whole result as it is now.
    pub(crate) fn new(checks: &'a CheckArgs) -> Self {
        Self {
            checks,
            sample: SamplePlan::default(),
            wait: Wait::No,
            success: None,
            is_partial: false,
            computes_here: false,
            keeps_proof: false,
            needs_module: false,
        }
    }

    /// An empty collection with the exit codes that count as success, and whether the `notes` have
    /// named them.
    fn collection(
        &self,
        job: Arc<VerifiedJob>,
        notes: &Notes,
        scratch: &Path,
    ) -> Result<(Collection<Spool>, bool)> {
        let mut collection = Collection::on(Spool::new(scratch)?, job);
        let listed = &notes.success_exit_codes;
        let has_noted_codes = self.success.is_none() && !listed.is_empty();
        collection.accept(if has_noted_codes {
            SuccessCodes::Listed(listed.clone())
        } else {
            self.success.clone().unwrap_or_default()
        });
        Ok((collection, has_noted_codes))
    }

    fn reader(
        self,
        collection: Collection<Spool>,
        view: Option<JobView>,
        program: &JobProgram,
        origin: Origin,
        scratch: &Path,
    ) -> Result<JobReader> {
        let job = Arc::clone(collection.job());
        let choice = self.checks.recompute.unwrap_or_default();
        let options = Options {
            wait: self.wait,
            accept: self.checks.accept(),
            budget: self.sample.budget(choice, job.job().task_count),
            secret: self.sample.kept.as_ref().map(|kept| kept.secret),
            named_tasks: self.sample.client.recompute_task,
            computes_here: self.computes_here,
            is_partial: self.is_partial,
            // An admin's token may appeal too. Others learn why they cannot.
            may_appeal: true,
            keeps_proof: self.keeps_proof,
        };
        let machine = ThisMachine::new(MachineSetup {
            job,
            program: program.clone(),
            origin,
            kept: self.sample.kept,
            engine: self.checks.engine.for_sample(),
            scratch: scratch.to_owned(),
            lock: self.sample.client.recompute_lock,
        });
        let runs = OwnRuns::default();
        Ok(Reader::new(collection, view, machine, runs, options)?)
    }
}

impl OpenJob {
    /// Starts to read the job that a server describes with `view`.
    pub(crate) async fn online(session: &Session, view: JobView, plan: Plan<'_>) -> Result<Self> {
        let client = &session.client;
        let job = Arc::new(verified_job(client, &view).await?);
        let program = if plan.needs_module {
            let cache = plan.checks.engine.cache();
            JobProgram::fetch(client, &view.program, job.id(), job.job(), cache).await?
        } else {
            JobProgram::fetch_notes(client, &view.program, job.job()).await?
        };
        let notes = read_notes(&program, (client.chain(), job.job()), &session.console);
        let (mut collection, has_noted_codes) = plan.collection(job, &notes, &session.scratch)?;
        if let Some(signed) = program.notes.as_ref().filter(|_| has_noted_codes) {
            collection.set_publication(Publication {
                prog: signed.prog.clone(),
                index: signed.index,
            });
        }
        let origin = Origin::Server(Arc::clone(client));
        Ok(Self {
            reader: plan.reader(collection, Some(view), &program, origin, &session.scratch)?,
            program,
            notes,
            has_noted_codes,
        })
    }

    /// Reads and verifies all tasks of an export.
    pub(crate) async fn offline(
        exported: &Exported,
        job: Arc<VerifiedJob>,
        plan: Plan<'_>,
        scratch: &Path,
        console: &Console,
    ) -> Result<Self> {
        let program = exported.program(job.job())?;
        let notes = read_notes(&program, (job.signed().chain(), job.job()), console);
        let (mut collection, has_noted_codes) = plan.collection(job, &notes, scratch)?;
        exported.read_into(&mut collection).await?;
        let origin = Origin::Export(Box::new(exported.clone()));
        let mut reader = plan.reader(collection, None, &program, origin, scratch)?;
        if let Some(findings) = exported.findings()? {
            reader.recall(findings);
        }
        Ok(Self {
            reader,
            program,
            notes,
            has_noted_codes,
        })
    }

    pub(crate) const fn collection(&self) -> &Collection<Spool> {
        self.reader.collection()
    }

    pub(crate) fn id(&self) -> JobId {
        self.collection().job().id()
    }

    /// The job as the coordinator reports it. `None` for an exported job.
    pub(crate) fn view(&self) -> Option<&JobView> {
        self.reader.jobs().map(|jobs| &jobs.view)
    }

    /// Reads the job to the end, for a command that has nothing to do in between.
    pub(crate) async fn read(&mut self, session: &Session) -> Result<()> {
        let mut steps = Steps::online(session, false);
        while Box::pin(steps.next(&mut self.reader)).await? {}
        Ok(())
    }

    /// Fails if the result is known to be wrong, or if the sample that the user has asked for could
    /// not be taken.
    pub(crate) fn check(&mut self) -> Result<SampleReport> {
        if self.reader.outputs().err() == Some(Refusal::Wrong) {
            return Err(verdict::refusal(&self.reader).into());
        }
        SampleReport::of(&self.reader)
    }

    /// The outputs of a job that was read to the end.
    pub(crate) fn outputs(&mut self) -> Result<Outputs<'_, Spool>> {
        self.check()?;
        Ok(self.reader.outputs()?)
    }
}

/// The program's notes. Unreadable ones count as none.
pub(crate) fn read_notes(program: &JobProgram, job: (ChainId, &Job), console: &Console) -> Notes {
    program.read_notes(job.0, job.1).unwrap_or_else(|error| {
        console.say(&format!("The program's notes are ignored: {error}"));
        Notes::default()
    })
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
