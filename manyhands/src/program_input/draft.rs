//! Prepares the job of `job submit` or `program run`, with the files of this machine.

use super::values::{survey_input, tell_types};
use super::{FilesPlan, InputArgs};
use crate::console::Console;
use crate::failure::usage;
use crate::own_function::OwnFunction;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use guest_runner::local_run::{GuestFailed, LocalJob};
use guest_runner::{CompiledProgram, Engine};
use shared::guest::files::JobFiles;
use shared::ids::JobSeed;
use shared::job::Limits;
use shared::job::split::SplitSpec;
use shared::program::manifest::Manifest;
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::draft::{
    DraftError, DraftHost, EntryQuery, InputPlan, JobDraft, PreparedDraft, QueryEnd,
};
use submitter::input::survey_source_ends;
use submitter::submission::SubmissionInput;
use submitter_core::input::{DoubtfulRows, InputSurvey};

const UNUSED_TYPES: &str = "--column-type is for a function named mapValue or mapBatch (in Python, map_value or map_batch), or for a sweep over a file";

/// A job as the options of a command describe it.
pub(crate) struct CommandDraft<'a> {
    pub(crate) manifest: &'a Manifest,
    pub(crate) args: Vec<Vec<u8>>,
    pub(crate) may_use_webassembly: bool,
    pub(crate) seed: JobSeed,
    pub(crate) limits: Limits,
    pub(crate) function: Option<&'a OwnFunction>,
    /// The user's function as tasks run it, or the file of `--common`.
    pub(crate) common: Option<Bytes>,
    /// Set in a job with files.
    pub(crate) files: Option<FilesPlan>,
    pub(crate) input: &'a InputArgs,
    pub(crate) form: InputForm<'a>,
    /// Makes the command's error from the message of a script that fails to load.
    pub(crate) not_loaded: fn(String) -> anyhow::Error,
    pub(crate) console: &'a Console,
}

/// Where the tasks of a job come from.
#[derive(Clone, Copy)]
pub(crate) enum InputForm<'a> {
    /// Files, a range or a sweep, cut into tasks.
    Split,
    /// Files that one task reads, without a label.
    Whole,
    /// Shared data on this coordinator.
    Source(&'a ApiClient),
}

/// A job that can be signed or run.
pub(crate) struct PreparedCommand {
    pub(crate) draft: PreparedDraft<SubmissionInput>,
    /// `None` in a job with files, which has it among them.
    pub(crate) common: Option<Bytes>,
    pub(crate) files: Option<JobFiles>,
}

impl CommandDraft<'_> {
    /// `compile` is called if a script must be loaded. `open` checks the command's own options
    /// against the plan, and opens the input.
    pub(crate) async fn prepare(
        mut self,
        compile: impl AsyncFnMut() -> Result<(Engine, CompiledProgram)>,
        open: impl AsyncFnMut(&InputPlan) -> Result<SubmissionInput>,
    ) -> Result<PreparedCommand> {
        let has_files = self.files.is_some();
        let is_source = matches!(self.form, InputForm::Source(_));
        if is_source && self.input.table.doubtful_rows == Some(DoubtfulRows::Skip) {
            return Err(usage(
                "the rows of shared data cannot be left out: publish it with --doubtful-rows skip",
            ));
        }

        let has_paths = has_files && !is_source && self.input.range.is_none();
        self.input
            .warn_about_braces(self.manifest, &self.args, self.console);

        let draft = JobDraft {
            manifest: self.manifest,
            args: self.args.clone(),
            entry_point: self.function.and_then(|function| function.entry_point),
            may_use_webassembly: self.may_use_webassembly,
            limits: self.limits,
            seed: self.seed,
            input: self.input.for_function(),
            has_paths,
            options: self.input.options(),
        };
        let has_labels = has_paths && matches!(self.form, InputForm::Split);
        let files = self.hash_files(has_labels).await?;

        let mut host = Host {
            command: self,
            files,
            compile,
            open,
        };

        let draft = draft.prepare(&mut host).await;
        let draft = draft.map_err(|error| host.command.refusal(error))?;
        if let Some(values) = &draft.values {
            tell_types(values, host.command.console);
        }

        Ok(PreparedCommand {
            draft,
            common: host.command.common,
            files: host.files,
        })
    }

    /// Hashes the files of a job with files, and moves the common file among them.
    async fn hash_files(&mut self, has_labels: bool) -> Result<Option<JobFiles>> {
        let Some(mut plan) = self.files.take() else {
            return Ok(None);
        };
        let common = self.common.take();
        let console = self.console.clone();

        let hashing = tokio::task::spawn_blocking(move || {
            let files = plan.hash(common, has_labels, &console);
            (plan, files)
        });
        let (plan, files) = hashing.await.context("hashing the files has panicked")?;
        self.files = Some(plan);
        files.map(Some)
    }

    fn refusal(&self, error: DraftError<anyhow::Error>) -> anyhow::Error {
        match error {
            DraftError::Host(error) => error,
            DraftError::NotLoaded(end) => self.load_error(&end.into()),
            DraftError::Function(error) => usage(error.to_string()),
            DraftError::Types(error) => usage(error.to_string()),
            DraftError::UnusedTypes => usage(UNUSED_TYPES),
        }
    }

    fn load_error(&self, failed: &GuestFailed) -> anyhow::Error {
        (self.not_loaded)(match self.function {
            Some(function) => function.explain(failed, None),
            None => failed.to_string(),
        })
    }
}

struct Host<'a, Compile, Open> {
    command: CommandDraft<'a>,
    files: Option<JobFiles>,
    compile: Compile,
    open: Open,
}

impl<Compile, Open> DraftHost for Host<'_, Compile, Open>
where
    Compile: AsyncFnMut() -> Result<(Engine, CompiledProgram)>,
    Open: AsyncFnMut(&InputPlan) -> Result<SubmissionInput>,
{
    type Input = SubmissionInput;
    type Error = anyhow::Error;

    async fn load_script(&mut self, query: EntryQuery) -> Result<QueryEnd> {
        let (engine, program) = (self.compile)().await?;
        let command = &self.command;
        let job = LocalJob {
            seed: command.seed,
            common: command.common.as_deref().map(Arc::from),
            files: self.files.clone(),
            ..LocalJob::new(engine, program, command.manifest, Vec::new())
        };

        let console = command.console.clone();
        let running = tokio::task::spawn_blocking(move || {
            console.say_if_slow("Loading the function on this machine", || {
                query.run_here(&job)
            })
        });
        let end = running.await.context("loading the script has panicked")?;
        end.map_err(|failed| command.load_error(&failed))
    }

    async fn open(&mut self, plan: &InputPlan) -> Result<SubmissionInput> {
        let mut input = (self.open)(plan).await?;

        let command = &mut self.command;
        if let (Some(beside), SubmissionInput::Files(files)) = (&mut command.files, &mut input) {
            let files = Arc::make_mut(files);
            beside.leave_out_results(files);
            if matches!(command.form, InputForm::Split) {
                beside.label(files, command.manifest, &command.args, command.console)?;
            }
        }
        Ok(input)
    }

    fn split(input: &SubmissionInput) -> Option<SplitSpec> {
        input.split()
    }

    async fn survey(&mut self, input: &SubmissionInput) -> Result<Arc<InputSurvey>> {
        let surveying = survey_input(input, self.command.form, self.command.console);
        Box::pin(surveying).await.map(Arc::new)
    }

    async fn survey_ends(&mut self, input: &SubmissionInput) -> Result<Option<InputSurvey>> {
        let (SubmissionInput::Source { id, source }, InputForm::Source(client)) =
            (input, self.command.form)
        else {
            return Ok(None);
        };
        let survey = Box::pin(survey_source_ends(client, *id, &source.label())).await?;
        Ok(Some(survey))
    }
}
