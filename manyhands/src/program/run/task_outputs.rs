//! What `program run` keeps of the outputs of a job with files: the table of a sweep, and the files
//! for `--output-dir`.

use crate::console::Console;
use crate::output_dir::write_output_dir;
use crate::read_files::ReadFiles;
use anyhow::Result;
use shared::guest::files::{TaskLabel, TaskOutput};
use shared::ids::Digest;
use shared::program::function::has_values;
use std::io::{self, Write};
use std::path::Path;
use submitter::collection::store_output;
use submitter::spool::{Piece, Spool};
use submitter_core::equal_runs::{Answer, EqualRuns};
use submitter_core::folding::joining::Joining;
use submitter_core::output_tree::StoredOutput;
use submitter_core::sweep::{SweepTable, TableFormat, TextParameters, write_value_rows};

#[derive(Debug)]
pub(super) struct TaskOutputs<'a> {
    pub(super) table: Option<SweepResult>,
    /// The names of files depend on all outputs, so these wait in a spool in their folder.
    folder: Option<(&'a Path, Spool)>,
    stored: Vec<StoredOutput<Piece>>,
    has_written_files: bool,
    /// The points of a sweep, with their answers.
    runs: Vec<(TaskLabel, Answer)>,
}

/// The result of a sweep so far.
#[derive(Debug)]
pub(super) enum SweepResult {
    Table(SweepTable),
    /// The rows of a function on values.
    Values(TextParameters, Vec<u8>),
}

impl SweepResult {
    pub(super) fn new(texts: TextParameters, args: &[Vec<u8>]) -> Self {
        if has_values(args) {
            Self::Values(texts, Vec::new())
        } else {
            Self::Table(SweepTable::new(texts))
        }
    }

    fn push(&mut self, output: &TaskOutput<'_>) -> io::Result<()> {
        match self {
            Self::Table(table) => table.push(output),
            Self::Values(texts, rows) => {
                write_value_rows(&output.label.parameters, *texts, output.stdout, rows)?;
            }
        }
        Ok(())
    }

    /// Values get their format later, like any result of a function on values.
    pub(super) fn write(&self, format: TableFormat, out: &mut dyn Write) -> io::Result<()> {
        match self {
            Self::Table(table) => table.write(format, out),
            Self::Values(_, rows) => out.write_all(rows),
        }
    }
}

impl<'a> TaskOutputs<'a> {
    pub(super) fn new(table: Option<SweepResult>, folder: Option<&'a Path>) -> Result<Self> {
        Ok(Self {
            table,
            folder: folder.zip(folder.map(Spool::new).transpose()?),
            stored: Vec::new(),
            has_written_files: false,
            runs: Vec::new(),
        })
    }

    /// Adds the output of the next task.
    pub(super) fn push(&mut self, task: u32, output: &[u8], console: &Console) -> Result<()> {
        let unpacked = TaskOutput::decode(output)?;
        if let Some(table) = &mut self.table {
            table.push(&unpacked)?;
        }
        if !unpacked.label.parameters.is_empty() {
            self.runs
                .push((unpacked.label.clone(), Answer::of(&unpacked)));
        }
        if let Some((_, spool)) = &mut self.folder {
            let stored = store_output(spool, true, task, output, Digest::of(output))?;
            self.stored.push(stored);
        } else if !unpacked.files.is_empty() && !self.has_written_files {
            self.has_written_files = true;
            console.say("Warning: tasks also write files, which are not in the result. To keep them, add --output-dir DIR");
        }
        Ok(())
    }

    /// Runs of a sweep that should differ and do not. `args` are those of the job.
    pub(super) fn equal_runs(&self, args: &[Vec<u8>]) -> Option<EqualRuns> {
        let runs = self.runs.iter().map(|(label, answer)| (label, *answer));
        EqualRuns::find(&runs.collect::<Vec<_>>(), args)
    }

    /// Writes the files of `--output-dir`, and returns their number.
    pub(super) fn write_files(
        &self,
        tasks: u32,
        joining: Joining,
        read: &ReadFiles,
        console: &Console,
    ) -> Result<usize> {
        self.folder.as_ref().map_or(Ok(0), |(folder, spool)| {
            write_output_dir(folder, &self.stored, tasks, (spool, joining), read, console)
        })
    }
}
