//! Prepares a job: finds out what its function needs, opens its input accordingly, and completes its
//! arguments.
//!
//! `job submit`, `program run` and the browser make the same job from the same draft, because all of
//! them call [`JobDraft::prepare`]. They differ only in their [`DraftHost`].

mod compiling;
mod entry_query;
mod unsigned;

pub use compiling::{Audience, CompileChoice};
pub use entry_query::{EntryQuery, QueryEnd};
pub use unsigned::UnsignedOptions;

use crate::input::{Beginning, default_split};
use shared::ids::JobSeed;
use shared::job::split::SplitSpec;
use shared::job::{ArgvMode, BASE_MEMORY_PAGES, Limits};
use shared::program::compiling::{allow_webassembly, needs_webassembly};
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use std::sync::Arc;
use submitter_core::function::{
    EntryPoint, FunctionError, FunctionInput, FunctionNeeds, check_version,
};
use submitter_core::input::{
    ColumnType, DoubtfulRows, InputSurvey, ReadOptions, TypeChoice, TypeError, ValueInput,
    is_table, may_be_table,
};

/// The user's choices from which the tasks and the arguments of a job follow.
#[derive(Debug, Clone)]
pub struct JobDraft<'a> {
    pub manifest: &'a Manifest,
    /// In the order of the manifest.
    pub args: Vec<Vec<u8>>,
    /// Set if it is known without loading the script.
    pub entry_point: Option<EntryPoint>,
    /// See [`may_use_webassembly`](submitter_core::compiling::may_use_webassembly).
    pub may_use_webassembly: bool,
    pub limits: Limits,
    pub seed: JobSeed,
    pub input: FunctionInput,
    /// Whether the job has files, so that `{}` in a tool's arguments is the path of its input.
    pub has_paths: bool,
    pub options: InputOptions,
}

/// How the user wants a table to be read.
#[derive(Debug, Clone, Default)]
pub struct InputOptions {
    pub column_types: Vec<TypeChoice>,
    pub reading: ReadOptions,
}

/// Runs the program of a draft and reads its input, on this machine or in a browser.
pub trait DraftHost {
    type Input;
    type Error;

    /// Called only if the program runs functions.
    fn load_script(
        &mut self,
        query: EntryQuery,
    ) -> impl Future<Output = Result<QueryEnd, Self::Error>>;

    /// Opens the input, and chooses its split.
    fn open(&mut self, plan: &InputPlan) -> impl Future<Output = Result<Self::Input, Self::Error>>;

    /// `None` unless the input is data with a known split.
    fn split(input: &Self::Input) -> Option<SplitSpec>;

    /// Reads the data for a function on values.
    fn survey(
        &mut self,
        input: &Self::Input,
    ) -> impl Future<Output = Result<Arc<InputSurvey>, Self::Error>>;

    /// Calls [`survey_source_ends`](crate::input::survey_source_ends) if the input is shared data.
    /// The rows of other inputs are checked when they are cut.
    fn survey_ends(
        &mut self,
        input: &Self::Input,
    ) -> impl Future<Output = Result<Option<InputSurvey>, Self::Error>>;
}

/// What a host must know to open the input.
#[derive(Debug, Clone)]
pub struct InputPlan {
    /// The program's manifest, with the default split of this job.
    pub manifest: Manifest,
    pub needs: FunctionNeeds,
    /// The user's options, and what the function needs besides.
    pub reading: ReadOptions,
    /// Whether the user has chosen the type of a column by its name.
    names_column: bool,
}

impl InputPlan {
    /// Whether the input is split as a table instead of by lines, unless the user names a split.
    /// `names` are those of its files.
    pub fn prefers_table(&self, names: &[String], beginning: impl FnOnce() -> Beginning) -> bool {
        if !self.needs.needs_survey() {
            return false;
        }
        if self.reading.table_option().is_some() {
            return true;
        }
        match beginning() {
            // The user may have asked for cells as text.
            Beginning::Lists => !self.reading.unpacks_arrays || self.names_column,
            Beginning::Lines(head) if self.names_column => may_be_table(names, || head),
            Beginning::Lines(head) => is_table(names, || head),
        }
    }
}

/// A draft with its input opened and its arguments complete.
#[derive(Debug)]
pub struct PreparedDraft<Input> {
    pub args: Vec<Vec<u8>>,
    pub needs: FunctionNeeds,
    pub input: Input,
    /// How a function on values gets its data.
    pub values: Option<ValueInput>,
}

/// Why a draft cannot become a job. Commands and pages have their own words for each case.
#[derive(Debug)]
pub enum DraftError<E> {
    Host(E),
    /// The run has no [entry point](QueryEnd::entry_point).
    NotLoaded(QueryEnd),
    Function(FunctionError),
    Types(TypeError),
    /// The user has chosen column types, but the job has no function that gets typed columns.
    UnusedTypes,
}

impl JobDraft<'_> {
    pub async fn prepare<H: DraftHost>(
        self,
        host: &mut H,
    ) -> Result<PreparedDraft<H::Input>, DraftError<H::Error>> {
        check_version(self.manifest).map_err(DraftError::Function)?;
        let (entry_point, script_needs_webassembly) = self.load_script(host).await?;
        let needs = FunctionNeeds {
            entry_point,
            input: self.input,
        };
        if !needs.needs_survey() && !self.options.column_types.is_empty() {
            return Err(DraftError::UnusedTypes);
        }

        let plan = self.plan_input(needs);
        let input = host.open(&plan).await.map_err(DraftError::Host)?;

        let mut args = self.args;
        if self.may_use_webassembly && (script_needs_webassembly || needs_webassembly(&args)) {
            allow_webassembly(&mut args);
        }
        needs
            .complete_args(
                self.manifest,
                &mut args,
                self.seed,
                H::split(&input).as_ref(),
            )
            .map_err(DraftError::Function)?;

        let checks_rows = self.options.reading.doubtful_rows != Some(DoubtfulRows::Keep);
        let is_table = matches!(H::split(&input), Some(SplitSpec::Csv { .. }));
        let mut values = None;
        if needs.needs_survey() {
            let survey = host.survey(&input).await.map_err(DraftError::Host)?;
            if checks_rows {
                survey.check_rows().map_err(DraftError::Types)?;
            }
            let decided = survey.decide(&self.options.column_types);
            values = Some(decided.map_err(DraftError::Types)?);
        } else if is_table
            && checks_rows
            && let Some(ends) = host.survey_ends(&input).await.map_err(DraftError::Host)?
        {
            ends.check_rows().map_err(DraftError::Types)?;
        }

        needs
            .complete_values(self.manifest, &mut args, values.as_ref())
            .map_err(DraftError::Function)?;

        Ok(PreparedDraft {
            args,
            needs,
            input,
            values,
        })
    }

    /// The entry point of the script, and whether it needs `WebAssembly`.
    async fn load_script<H: DraftHost>(
        &self,
        host: &mut H,
    ) -> Result<(EntryPoint, bool), DraftError<H::Error>> {
        if self.entry_point.is_some() || !runs_functions(self.manifest) {
            return Ok((self.entry_point.unwrap_or_default(), false));
        }

        // Tasks that exceed low limits can be rerun, so such limits must not stop the job here.
        let usual = self.manifest.limits;
        let limits = Limits {
            fuel: self.limits.fuel.max(usual.fuel),
            memory_pages: self.limits.memory_pages.max(BASE_MEMORY_PAGES),
            wall_ms: self.limits.wall_ms.max(usual.wall_ms),
            ..usual
        };
        let mut query = EntryQuery::new(&self.args, limits);
        if self.may_use_webassembly {
            query.allow_loading();
        }

        let end = host.load_script(query).await.map_err(DraftError::Host)?;
        match end.entry_point() {
            Some(entry_point) => Ok((entry_point, end.needs_webassembly())),
            None => Err(DraftError::NotLoaded(end)),
        }
    }

    fn plan_input(&self, needs: FunctionNeeds) -> InputPlan {
        let mut manifest = self.manifest.clone();
        manifest.splits.default = default_split(self.manifest, needs, &self.args, self.has_paths);

        let types = &self.options.column_types;
        let names_column = types.iter().any(|choice| choice.column.is_some());
        let wants_strings = !names_column
            && types
                .iter()
                .any(|choice| choice.column_type == ColumnType::Text);

        // A tool gets the bytes that it would get on the user's machine.
        let is_tool = self.manifest.argv_mode == ArgvMode::Plain;
        let reading = ReadOptions {
            keeps_bytes: self.options.reading.keeps_bytes || is_tool,
            unpacks_arrays: needs.needs_survey() && !wants_strings,
            ..self.options.reading
        };
        InputPlan {
            manifest,
            needs,
            reading,
            names_column,
        }
    }
}
