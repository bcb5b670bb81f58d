//! Opens a job for the [`Reader`], which every command uses that needs results.

mod check_args;
mod sample;
mod steps;
mod unfinished;

pub(crate) use check_args::CheckArgs;
pub(crate) use sample::{ClientSampleArgs, SamplePlan, SampleReport, kept_or_say};
pub(crate) use steps::Steps;

use super::verdict;
use crate::console::Console;
use crate::coordinator_args::{Session, scratch_in};
use crate::failure::usage;
use anyhow::Result;
use shared::api::jobs::{JobState, JobView};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{ChainId, JobId};
use shared::job::verified_job::VerifiedJob;
use shared::job::{Input, Job, SignedJob};
use shared::program::notes::Notes;
use std::path::Path;
use std::sync::Arc;
use submitter::collection::Collection;
use submitter::connection::ApiClient;
use submitter::disproof_files::DisproofFiles;
use submitter::exported::Exported;
use submitter::program_of::{JobProgram, ProgramError};
use submitter::reader::{LoadedJob, Options, Outputs, OwnRuns, Pace, Reader, Refusal, Setup, Wait};
use submitter::spool::Spool;
use submitter::this_machine::{MachineSetup, Origin, ThisMachine};
use submitter_core::sample::Recompute;
use unfinished::UnfinishedSamples;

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
    samples: UnfinishedSamples,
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

    fn setup(
        self,
        loaded: &LoadedJob,
        origin: Origin,
        data: &Path,
    ) -> Result<Setup<Spool, ThisMachine>> {
        let scratch = scratch_in(data);
        let job = Arc::clone(&loaded.job);
        let choice = self.checks.recompute.unwrap_or_default();
        let options = Options {
            wait: self.wait,
            accept: self.checks.accept(),
            success: self.success,
            budget: self.sample.budget(choice, job.job().task_count),
            secret: self.sample.kept.as_ref().map(|kept| kept.secret),
            named_tasks: self.sample.client.recompute_task,
            computes_here: self.computes_here,
            is_partial: self.is_partial,
            may_appeal: false,
            keeps_proof: self.keeps_proof,
        };
        let machine = ThisMachine::new(MachineSetup {
            job,
            program: loaded.program.clone(),
            origin,
            kept: self.sample.kept,
            engine: self.checks.engine.for_sample(),
            scratch: scratch.clone(),
            disproofs: DisproofFiles::new(data),
            lock: self.sample.client.recompute_lock,
        });
        Ok(Setup {
            host: Spool::new(&scratch)?,
            machine,
            runs: OwnRuns::default(),
            options,
        })
    }
}

impl OpenJob {
    /// Starts to read the job `id`. That needs no request if this session has just posted it.
    pub(crate) async fn by_id(session: &Session, id: JobId, plan: Plan<'_>) -> Result<Self> {
        // Only a reader that waits hears what has happened since.
        let posted = session.memory.posted.take(&id);
        let (view, loaded) = match posted.filter(|_| plan.wait != Wait::No) {
            Some((view, loaded)) if view.state == JobState::Running => (view, Some(loaded)),
            posted => (
                session.client.job(id).await?,
                posted.map(|(_, loaded)| loaded),
            ),
        };
        Box::pin(Self::open(session, view, loaded, plan)).await
    }

    /// Starts to read the job that a server describes with `view`.
    pub(crate) async fn online(session: &Session, view: JobView, plan: Plan<'_>) -> Result<Self> {
        Box::pin(Self::open(session, view, None, plan)).await
    }

    async fn open(
        session: &Session,
        view: JobView,
        loaded: Option<LoadedJob>,
        plan: Plan<'_>,
    ) -> Result<Self> {
        let client = &session.client;
        refuse_rerun(client, &view)?;
        let checks = plan.checks;
        let set_up = async |loaded: &mut LoadedJob, _: &JobView| {
            if plan.needs_module {
                let (job, cache) = (&loaded.job, plan.checks.engine.cache());
                let fetching = loaded
                    .program
                    .fetch_files(client, job.id(), job.job(), cache);
                fetching.await?;
            }
            let origin = Origin::Server(Arc::clone(client));
            let mut setup = plan.setup(loaded, origin, &session.data)?;
            let is_owner = client.submitter_key() == Some(loaded.job.job().submitter_key);
            // An admin's token may appeal too.
            setup.options.may_appeal = is_owner || session.has_token;
            anyhow::Ok(setup)
        };
        let (reader, loaded) = match loaded {
            Some(loaded) => Box::pin(Reader::open_loaded(loaded, view, set_up)).await?,
            None => Box::pin(Reader::open(client, view, set_up)).await?,
        };
        Ok(Self::new(
            reader,
            loaded,
            checks,
            &session.data,
            &session.console,
        ))
    }

    /// Reads and verifies all tasks of an export. `data` is the data directory.
    pub(crate) async fn offline(
        exported: &Exported,
        job: Arc<VerifiedJob>,
        plan: Plan<'_>,
        data: &Path,
        console: &Console,
    ) -> Result<Self> {
        let loaded = exported.load(job)?;
        let origin = Origin::Export(Box::new(exported.clone()));
        let checks = plan.checks;
        let setup = plan.setup(&loaded, origin, data)?;
        let reader = exported.reader(&loaded, setup).await?;
        Ok(Self::new(reader, loaded, checks, data, console))
    }

    fn new(
        mut reader: JobReader,
        loaded: LoadedJob,
        checks: &CheckArgs,
        data: &Path,
        console: &Console,
    ) -> Self {
        if let Some(error) = &loaded.notes_error {
            tell_of_ignored_notes(error, console);
        }

        let samples = UnfinishedSamples::new(data);
        if matches!(checks.recompute, Some(Recompute::Tasks(1..)))
            && let Some(unfinished) = samples.take(loaded.job.id())
        {
            reader.resume_sample(unfinished);
        }
        Self {
            samples,
            has_noted_codes: loaded.has_noted_codes(reader.options()),
            reader,
            program: loaded.program,
            notes: loaded.notes,
        }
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
        let mut steps = Steps::online(session, Pace::Bulk);
        while Box::pin(steps.next(&mut self.reader)).await? {}
        Ok(())
    }

    /// Fails if the result may be wrong, or if the sample that the user has asked for could not be
    /// taken.
    pub(crate) fn check(&mut self) -> Result<SampleReport> {
        if self.reader.outputs().err() == Some(Refusal::Wrong) {
            return Err(verdict::refusal(&self.reader).into());
        }
        if let Some(unfinished) = self.reader.unfinished_sample() {
            self.samples.keep(self.id(), unfinished);
        }
        SampleReport::of(&self.reader)
    }

    /// The outputs of a job that was read to the end.
    pub(crate) fn outputs(&mut self) -> Result<Outputs<'_, Spool>> {
        self.check()?;
        Ok(self.reader.outputs()?)
    }
}

/// The program's notes. Invalid ones count as none.
pub(crate) fn read_notes(
    program: &JobProgram,
    chain: ChainId,
    job: &Job,
    console: &Console,
) -> Notes {
    let notes = program.read_notes(chain, job);
    let notes = notes.inspect_err(|error| tell_of_ignored_notes(error, console));
    notes.unwrap_or_default()
}

fn tell_of_ignored_notes(error: &ProgramError, console: &Console) {
    console.say(&format!("The program's notes are ignored: {error}"));
}

/// [`ApiClient::verified_job`] for commands, which read a rerun only as a part of its job.
pub(super) async fn verified_job(client: &ApiClient, view: &JobView) -> Result<VerifiedJob> {
    refuse_rerun(client, view)?;
    Ok(client.verified_job(view).await?)
}

fn refuse_rerun(client: &ApiClient, view: &JobView) -> Result<()> {
    let signed = SignedJob::decode(client.chain(), &view.job);
    if let Ok(Input::Subset { parent }) = signed.map(|signed| signed.job().input) {
        return Err(usage(format!(
            "job {} runs tasks of job {parent} again; its results are part of that job: manyhands job results {parent}",
            view.job_id
        )));
    }
    Ok(())
}
