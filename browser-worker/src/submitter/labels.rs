//! Reads the parameters of a draft, from which its tasks get their labels.

use super::chunks::{self, BlobReader};
use super::task_files::{not_kept, refused};
use page_protocol::submit::{Cause, Draft, ErrorCode, InputDraft, PageError};
use shared::guest::files::check_path;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use submitter::input::Labels;
use submitter_core::input::{ReadOptions, TypeChoice, ValueReport};
use submitter_core::sweep::{Axis, Sweep, SweepError};
use web_sys::Blob;

#[derive(Debug, Clone, PartialEq)]
pub(super) struct DraftLabels {
    /// `NAME=VALUES` on each line.
    pub(super) typed: String,
    /// A CSV file with further parameters.
    pub(super) table: Option<Blob>,
    /// The types chosen for its columns, each as for `--column-type`.
    pub(super) column_types: Vec<String>,
    pub(super) labels: Labels,
}

impl DraftLabels {
    /// Reads the parameters, of which there may be none.
    pub(super) fn read(
        typed: String,
        table: Option<Blob>,
        options: ReadOptions,
        column_types: Vec<String>,
        is_for_function: bool,
    ) -> Result<Self, PageError> {
        let lines = typed.lines().filter(|line| !line.trim().is_empty());
        let axes: Result<Vec<Axis>, _> = lines.map(str::parse).collect();
        let mut axes = axes.map_err(of_sweep)?;
        let choices = type_choices(&column_types)?;
        if let Some(table) = &table {
            let source = BlobReader::open(table)?;
            let read = Axis::from_csv(&chunks::name(table), source, None, options, &choices);
            axes.push(read.map_err(of_sweep)?);
        }
        let sweep = (!axes.is_empty()).then(|| Sweep::new(axes));
        let sweep = sweep.transpose().map_err(of_sweep)?;
        if let Some(sweep) = sweep.as_ref().filter(|_| table.is_some()) {
            sweep.check_choices(&choices).map_err(of_sweep)?;
        }
        Ok(Self {
            typed,
            table,
            column_types,
            labels: Labels::new(sweep, is_for_function),
        })
    }

    /// The columns of the file of parameters that have a chosen type, or that a function cannot read.
    pub(super) fn report(&self) -> Option<ValueReport> {
        let reports = self.labels.sweep()?.reports();
        let shown =
            reports.filter(|report| self.labels.is_for_function() || report.decided.is_ok());
        let shown: Vec<_> = shown.cloned().collect();
        (!shown.is_empty()).then_some(ValueReport::Table(shown))
    }

    /// `None` unless the draft has files, and chunks as its input. `table` is the file of
    /// parameters that was chosen last.
    pub(super) fn of_draft(
        draft: &Draft,
        table: Option<Blob>,
        manifest: &Manifest,
        args: &[Vec<u8>],
    ) -> Result<Option<Self>, PageError> {
        let has_chunks = !matches!(
            draft.input,
            InputDraft::Range { .. } | InputDraft::Source { .. }
        );
        if draft.has_sweep() && !has_chunks {
            let error = PageError::new(ErrorCode::Sweep, "a range or source takes no sweep");
            return Err(error.caused_by(Cause::SweepWithData));
        }
        if !draft.has_files() || !has_chunks {
            return Ok(None);
        }
        let table = draft
            .sweep_file
            .as_ref()
            .map(|name| table.ok_or_else(|| not_kept(name)));
        let read = Self::read(
            draft.sweep.clone(),
            table.transpose()?,
            chunks::read_options(&draft.header_row, draft.doubtful_rows, &draft.encoding)?,
            draft.column_types.clone(),
            runs_functions(manifest),
        )?;
        if let Some(sweep) = read.labels.sweep() {
            let unused = sweep.check(manifest, args, draft.input != InputDraft::Parameters);
            // A column of a file may only label the rows. A typed name is more likely a mistake.
            let is_typed = |name: &String| {
                let mut typed = draft.sweep.lines().filter_map(|line| line.split_once('='));
                typed.any(|(typed, _)| typed.trim() == name)
            };
            if let Some(name) = unused.map_err(of_sweep)?.into_iter().find(is_typed) {
                return Err(of_sweep(SweepError::Unused(name)));
            }
        }
        Ok(Some(read))
    }
}

pub(super) fn type_choices(column_types: &[String]) -> Result<Vec<TypeChoice>, PageError> {
    let choices: Result<_, String> = column_types.iter().map(|choice| choice.parse()).collect();
    choices.map_err(|error| PageError::new(ErrorCode::Split, error))
}

/// Sorts input files by their paths, as the command line does. Fails unless each can be a label.
pub(super) fn sort_by_path(files: &mut [Blob]) -> Result<(), PageError> {
    files.sort_by_cached_key(chunks::path);
    let mut last = String::new();
    for path in files.iter().map(chunks::path) {
        check_path(&path).map_err(refused)?;
        if path == last {
            return Err(refused(format!("two input files are called {path}")));
        }
        last = path;
    }
    Ok(())
}

fn of_sweep(error: SweepError) -> PageError {
    PageError::new(ErrorCode::Sweep, error.to_string()).caused_by(Cause::of_sweep(error))
}
