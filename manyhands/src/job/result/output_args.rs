//! Options for the result of a job: where to write it, and which tasks count.

use crate::failure::usage;
use crate::job::next_table::NextTable;
use crate::job::reading::{CheckArgs, Plan, SamplePlan};
use crate::output_check::check_writable;
use crate::output_dir::check_output_dir;
use crate::result_format::FormatArgs;
use anyhow::Result;
use clap::Args;
use shared::guest::exit_codes::SuccessCodes;
use shared::program::notes::{Notes, column_names, header_line};
use std::path::PathBuf;
use submitter::output_file::Output;
use submitter::reader::Wait;

#[derive(Debug, Clone, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
#[command(next_help_heading = "Result")]
pub(crate) struct OutputArgs {
    /// Write the result to this file. If omitted or -, the result goes to stdout (with --json, only
    /// a summary is printed)
    #[arg(long, short, value_name = "FILE")]
    pub(in crate::job) output: Option<PathBuf>,
    /// Directory for the files that tasks write to out/, or for each task's stdout, named after its
    /// input or parameters. With this option, the combined result is written only if you also give
    /// --output
    #[arg(long, value_name = "DIR")]
    pub(in crate::job) output_dir: Option<PathBuf>,
    #[command(flatten)]
    pub(super) format: FormatArgs,
    /// Write a partial result if some tasks have failed or are not done
    #[arg(long)]
    pub(super) partial: bool,
    /// Add a header row with column names to a tab-separated result
    #[arg(long)]
    pub(super) header: bool,
    /// Also write a proof bundle to this file. Together with your pinned policy, it proves offline
    /// that the result is on the ledger (see: manyhands ledger verify --proof FILE)
    #[arg(long, value_name = "FILE")]
    pub(in crate::job) proof: Option<PathBuf>,
    /// Exit codes other than 0 that count as success: a list such as 10,20, or any [default: those
    /// in the program's notes]
    #[arg(long, value_name = "CODES")]
    pub(in crate::job) success_exit_codes: Option<SuccessCodes>,
    /// Compute the tasks that are missing, in doubt or wrong on this machine. Nobody votes on these
    /// outputs, and the server does not get them. With --wait, only once the job stands still
    #[arg(long, conflicts_with = "proof")]
    pub(in crate::job) compute_here: bool,
    #[command(flatten)]
    pub(in crate::job) checks: CheckArgs,
    /// Whether each task is printed by itself, as for `job results --stream`.
    #[arg(skip)]
    pub(in crate::job) is_streamed: bool,
    /// Whether the result goes to a temporary file, as the input of another job.
    #[arg(skip)]
    pub(super) is_next_input: bool,
    /// Set if the result is the input of a job that reads a table or values.
    #[arg(skip)]
    pub(in crate::job) next_table: Option<NextTable>,
    /// Takes the place of `output_dir`, but only if tasks have written files.
    #[arg(skip)]
    pub(super) dir_if_files: Option<PathBuf>,
}

impl OutputArgs {
    /// The exact and complete result, in one file, checked in the same way.
    pub(in crate::job) fn for_file(&self, path: PathBuf) -> Self {
        Self {
            output: Some(path),
            is_next_input: true,
            compute_here: self.compute_here,
            ..Self::with_checks(&self.checks)
        }
    }

    /// Whatever outputs a job has: the result in the file `result`, and written files in `files`.
    pub(in crate::job) fn for_batch(checks: &CheckArgs, result: PathBuf, files: PathBuf) -> Self {
        Self {
            output: Some(result),
            dir_if_files: Some(files),
            partial: true,
            ..Self::with_checks(checks)
        }
    }

    /// Whatever outputs a correction has, checked in the same way and not reduced.
    pub(in crate::job) fn for_correction(&self) -> Self {
        Self {
            partial: true,
            is_streamed: true,
            success_exit_codes: self.success_exit_codes.clone(),
            ..Self::with_checks(&self.checks)
        }
    }

    fn with_checks(checks: &CheckArgs) -> Self {
        Self {
            output: None,
            output_dir: None,
            format: FormatArgs::default(),
            partial: false,
            header: false,
            proof: None,
            success_exit_codes: None,
            compute_here: false,
            checks: checks.clone(),
            is_streamed: false,
            is_next_input: false,
            next_table: None,
            dir_if_files: None,
        }
    }

    pub(super) fn plan(&self, sample: SamplePlan, wait: Wait) -> Plan<'_> {
        Plan {
            checks: &self.checks,
            sample,
            wait,
            success: self.success_exit_codes.clone(),
            is_partial: self.partial,
            computes_here: self.compute_here,
            keeps_proof: self.proof.is_some(),
            // A stream has no reduce stage.
            needs_module: !self.is_streamed,
        }
    }

    /// Whether an option was given that only makes sense with a result.
    pub(in crate::job) fn is_given(&self) -> bool {
        self.output.is_some()
            || self.output_dir.is_some()
            || self.partial
            || self.header
            || self.format.converts(&Output::Stdout)
            || self.proof.is_some()
    }

    /// Whether the outputs are to be joined or reduced to one result.
    pub(super) const fn wants_result(&self) -> bool {
        !self.is_streamed && (self.output.is_some() || self.output_dir.is_none())
    }

    /// The line to write above the result; empty if none is wanted, or if the program writes it
    /// itself. Fails if the program's notes do not name the columns.
    pub(in crate::job) fn header_line(&self, notes: &Notes) -> Result<String> {
        if !self.header || notes.has_header {
            return Ok(String::new());
        }
        match column_names(&notes.columns, "en") {
            [] => Err(usage(
                "this program does not say what the columns of its result are: leave out --header",
            )),
            names => Ok(header_line(names)),
        }
    }

    /// Checks that a result of this kind can be written in the format that is asked for.
    pub(in crate::job) fn check_format(&self, has_values: bool) -> Result<()> {
        let output = Output::of(self.output.as_deref(), false);
        self.format.check_kind(&output, has_values)
    }

    /// Checks that the files can be written, before anything is computed.
    pub(in crate::job) fn check(&self) -> Result<()> {
        if self.output.is_some() && self.output == self.proof {
            return Err(usage("--output and --proof name the same file"));
        }
        if self.header && !self.wants_result() {
            return Err(usage("--header is for the result: add --output FILE"));
        }
        self.format.check(
            &Output::of(self.output.as_deref(), false),
            self.wants_result(),
        )?;
        self.output_dir
            .as_deref()
            .map_or(Ok(()), check_output_dir)?;
        check_writable(self.output.as_deref())?;
        check_writable(self.proof.as_deref())
    }
}
