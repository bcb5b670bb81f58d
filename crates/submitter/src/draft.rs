//! Prepares a job: finds out what its function needs, opens its input accordingly, and completes its
//! arguments.
//!
//! `job submit`, `program run` and the browser make the same job from the same draft, because all of
//! them call [`JobDraft::prepare`]. They differ only in their [`DraftHost`].

mod unsigned;

pub use unsigned::UnsignedOptions;

use crate::input::default_split;
use shared::ids::JobSeed;
use shared::job::split::SplitSpec;
use shared::program::manifest::Manifest;
use std::sync::Arc;
use submitter_core::function::{FunctionError, FunctionInput, FunctionNeeds};
use submitter_core::input::{InputSurvey, TypeChoice, TypeError, ValueInput};

/// The user's choices from which the tasks and the arguments of a job follow.
#[derive(Debug, Clone)]
pub struct JobDraft<'a> {
    pub manifest: &'a Manifest,
    /// In the order of the manifest.
    pub args: Vec<Vec<u8>>,
    /// The user's function, or the common file.
    pub script: Option<&'a [u8]>,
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
    pub has_header_row: bool,
}

/// Reads the input of a draft, on this machine or in a browser.
pub trait DraftHost {
    type Input;
    type Error;

    /// Opens the input, and chooses its split.
    fn open(&mut self, plan: &InputPlan) -> impl Future<Output = Result<Self::Input, Self::Error>>;

    /// `None` unless the input is data with a known split.
    fn split(input: &Self::Input) -> Option<SplitSpec>;

    /// Reads the data for a function on values.
    fn survey(
        &mut self,
        input: &Self::Input,
    ) -> impl Future<Output = Result<Arc<InputSurvey>, Self::Error>>;
}

/// What a host must know to open the input.
#[derive(Debug, Clone)]
pub struct InputPlan {
    /// The program's manifest, with the default split of this job.
    pub manifest: Manifest,
    pub needs: FunctionNeeds,
    /// Whether one of the options makes sense only for a table.
    has_table_option: bool,
}

impl InputPlan {
    /// Whether the input is split as a table instead of by lines, unless the user names a split.
    pub fn prefers_table(&self, looks_like_table: impl FnOnce() -> bool) -> bool {
        self.needs.needs_survey() && (self.has_table_option || looks_like_table())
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
        let needs = FunctionNeeds::of(self.manifest, &self.args, self.script);
        let needs = needs.with_input(self.input);
        if !needs.needs_survey() && !self.options.column_types.is_empty() {
            return Err(DraftError::UnusedTypes);
        }

        let plan = self.plan_input(needs);
        let input = host.open(&plan).await.map_err(DraftError::Host)?;
        let mut args = self.args;
        needs
            .complete_args(
                self.manifest,
                &mut args,
                self.seed,
                H::split(&input).as_ref(),
            )
            .map_err(DraftError::Function)?;

        let mut values = None;
        if needs.needs_survey() {
            let survey = host.survey(&input).await.map_err(DraftError::Host)?;
            let decided = survey.decide(&self.options.column_types);
            values = Some(decided.map_err(DraftError::Types)?);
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

    fn plan_input(&self, needs: FunctionNeeds) -> InputPlan {
        let mut manifest = self.manifest.clone();
        manifest.splits.default = default_split(self.manifest, needs, &self.args, self.has_paths);

        let types = &self.options.column_types;
        let names_column = types.iter().any(|choice| choice.column.is_some());
        InputPlan {
            manifest,
            needs,
            has_table_option: names_column || self.options.has_header_row,
        }
    }
}
