//! Reads the parameters of a draft, from which its tasks get their labels.

use super::chunks::{self, BlobReader};
use super::task_files::{not_kept, refused};
use page_protocol::submit::{Cause, Draft, ErrorCode, InputDraft, PageError};
use shared::guest::files::check_path;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use std::num::NonZeroU32;
use submitter::input::Labels;
use submitter_core::sweep::{Axis, Sweep, SweepError};
use web_sys::Blob;

#[derive(Debug, Clone, PartialEq)]
pub(super) struct DraftLabels {
    /// `NAME=VALUES` on each line.
    pub(super) typed: String,
    /// A CSV file with further parameters.
    pub(super) table: Option<Blob>,
    pub(super) labels: Labels,
}

impl DraftLabels {
    /// Reads the parameters, of which there may be none.
    pub(super) fn read(
        typed: String,
        table: Option<Blob>,
        header_row: Option<NonZeroU32>,
        is_for_function: bool,
    ) -> Result<Self, PageError> {
        let lines = typed.lines().filter(|line| !line.trim().is_empty());
        let axes: Result<Vec<Axis>, _> = lines.map(str::parse).collect();
        let mut axes = axes.map_err(of_sweep)?;
        if let Some(table) = &table {
            let source = BlobReader::open(table)?;
            let read = Axis::from_csv_with_header(&chunks::name(table), source, None, header_row);
            axes.push(read.map_err(of_sweep)?);
        }
        let sweep = (!axes.is_empty()).then(|| Sweep::new(axes));
        let sweep = sweep.transpose().map_err(of_sweep)?;
        Ok(Self {
            typed,
            table,
            labels: Labels::new(sweep, is_for_function),
        })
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
            chunks::header_row(draft, true)?,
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
