//! Refuses options of `job submit` that contradict each other or exceed the server's limits.

use super::SubmitArgs;
use crate::failure::usage;
use crate::module_file::is_module_path;
use crate::own_function::OwnFunction;
use crate::program_input::{FilesPlan, check_common_file};
use crate::read_files::ReadFiles;
use crate::selection_policy::PolicyArg;
use anyhow::Result;
use shared::api::jobs::MAX_TITLE_CHARS;
use shared::api::status::ServerLimits;
use shared::api::status::Status;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::DAY_MS;
use shared::job::{Limits, MAX_LASTS_MS};
use submitter_core::job_request;

impl SubmitArgs {
    /// Checks that need no coordinator.
    pub(super) fn check(&self) -> Result<()> {
        if self.rerun.job().is_none() && !self.source.is_given() && !self.earlier.is_given() {
            self.input.check()?;
        }
        check_common_file(self.common.as_deref())?;

        if self.title.chars().count() > MAX_TITLE_CHARS {
            return Err(usage(format!(
                "the title has more than {MAX_TITLE_CHARS} characters"
            )));
        }
        self.listing.check(&self.title)?;
        self.standing.check()?;

        if self.standing.is_given() && self.listing.has_project() {
            return Err(usage(
                "a standing job cannot join a project: a job becomes public only with your signature, \
                 and its runs start without you. Add a run with: manyhands job publish JOB --show progress --title TITLE --project NAME",
            ));
        }
        if self.standing.is_given() && !self.source.is_name() {
            return Err(usage(
                "--standing runs for each new version: give --source only the NAME of the data",
            ));
        }

        if self.is_correction() && (self.output.proof.is_some() || self.output.compute_here) {
            return Err(usage(
                "--proof and --compute-here cover one program, so they do not work with a correction",
            ));
        }

        if !self.wait && self.output.output_dir.is_some() {
            return Err(usage(
                "--output-dir and other options for the result need --wait. To fetch the tasks' files later, post with --keep-files, \
                 and give --output-dir to: manyhands job results",
            ));
        }
        if !self.wait && self.output.is_given() {
            return Err(usage(
                "--output-dir, --output, --partial, --header and --proof need --wait; or read the result later with: manyhands job results",
            ));
        }

        let reads = self.wait || self.earlier.is_given() || self.keep_sample.is_some();
        let accepts_results = self.output.checks.accept_doubt && !self.source.is_given();
        if !reads && (self.output.checks.recompute.is_some() || accepts_results) {
            return Err(usage(
                "--recompute and --accept-doubt need --wait or --input-from; or give them when you read the result: manyhands job results",
            ));
        }
        if self.output.compute_here && !self.wait && !self.earlier.is_given() {
            return Err(usage(
                "--compute-here needs --wait or --input-from; or give it when you read the result: manyhands job results",
            ));
        }

        let codes = &self.output.success_exit_codes;
        let is_file = self.program.as_deref().is_some_and(is_module_path);
        let are_kept = is_file && matches!(codes, Some(SuccessCodes::Listed(_)));
        // A rerun uses them to find the failed tasks.
        let are_used = self.wait || are_kept || self.rerun.job().is_some();
        if codes.is_some() && !are_used {
            return Err(usage(
                "--success-exit-codes needs --wait; or give it when you read the result: manyhands job results",
            ));
        }
        if codes.is_some() && !are_kept && self.max_failures.is_some() {
            return Err(usage(
                "--max-failures knows only the exit codes in a program's notes; list them there instead of in --success-exit-codes",
            ));
        }

        self.output.check()
    }

    /// The files that the command reads. Fails if the result or the proof would replace one.
    pub(super) fn check_read_files(&self, function: Option<&OwnFunction>) -> Result<ReadFiles> {
        let mut read = self.coordinator.read_files();
        self.input.add_files(&mut read);
        self.function.add_files(function, &mut read);
        read.add(
            "--program",
            self.program.iter().filter(|name| is_module_path(name)),
        );
        read.add("--manifest", &self.manifest);
        read.add("--common", &self.common);
        if let Some(PolicyArg::File(path)) = &self.policy {
            read.add("--policy", [path]);
        }

        read.check_output(self.output.output.as_deref())?;
        read.check_proof(self.output.proof.as_deref())?;
        Ok(read)
    }

    pub(in crate::job) fn check_limits(&self, server: &ServerLimits) -> Result<()> {
        if self.deadline.is_some_and(|ms| ms > MAX_LASTS_MS) {
            let days = MAX_LASTS_MS / DAY_MS;
            return Err(usage(format!(
                "--deadline is too high: this coordinator takes at most {days} days"
            )));
        }
        let none = Limits {
            fuel: 0,
            memory_pages: 0,
            output_bytes: 0,
            wall_ms: 0,
        };
        let checked = server.check_limits(&job_request::limits(none, &self.limits));
        checked.map_err(|error| usage(format!("--limit is too high: {error}")))
    }
}

/// Fails unless the server takes a job with these files.
pub(super) fn check_files(status: &Status, plan: &FilesPlan) -> Result<()> {
    let checked = status.limits.check_files(plan.bytes());
    checked.map_err(|error| usage(format!("--files: {error}")))
}
