//! `job submit --input-from`: waits for earlier jobs, and writes their verified results as input.

use super::next_table::NextTable;
use super::results::ResultsArgs;
use super::submit::SubmitArgs;
use crate::coordinator_args::Session;
use crate::failure::usage;
use crate::short_id::IdArg;
use anyhow::{Context as _, Result};
use clap::Args;
use shared::api::jobs::{EarlierResult, MAX_EARLIER_RESULTS};
use shared::ids::JobId;
use std::path::PathBuf;
use submitter::draft::InputPlan;
use submitter_core::rows::reads_table;
use tempfile::TempDir;

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Input")]
pub(super) struct InputFromArgs {
    /// Wait for this job, verify and reduce its result on this machine, and use it as the input;
    /// can be repeated
    // clap ignores `requires` if the required option conflicts with a given one. So the list also
    // has all options that depend on --range, --source and --rerun.
    #[arg(
        long,
        value_name = "JOB",
        conflicts_with_all = ["input", "sheet", "range", "chunk", "source", "agreed", "standing", "publish", "everybody", "keep", "rerun", "tasks"]
    )]
    input_from: Vec<IdArg<JobId>>,
}

/// The results of earlier jobs, as files. Dropping this deletes them.
#[derive(Debug)]
pub(super) struct EarlierResults {
    /// The files, each with its name in messages.
    pub(super) files: Vec<(PathBuf, String)>,
    /// What the server needs to pass doubt about them on to the new job.
    pub(super) links: Vec<EarlierResult>,
    _folder: TempDir,
}

impl InputFromArgs {
    pub(super) const fn is_given(&self) -> bool {
        !self.input_from.is_empty()
    }

    /// Waits for the jobs and writes their results. `None` if the new job has another input.
    pub(super) async fn fetch(
        &self,
        session: &Session,
        plan: &InputPlan,
        args: &SubmitArgs,
    ) -> Result<Option<EarlierResults>> {
        if !self.is_given() {
            return Ok(None);
        }
        let console = &session.console;
        // The wait may take days, so mistakes are looked for first.
        if self.input_from.len() > MAX_EARLIER_RESULTS {
            return Err(usage(format!(
                "--input-from takes at most {MAX_EARLIER_RESULTS} jobs"
            )));
        }
        let InputPlan {
            manifest, needs, ..
        } = plan;
        args.input.check_split(manifest)?;

        let converts = needs.gets_values() || reads_table(manifest, *needs);
        let next_table = converts.then(|| NextTable {
            is_for_values: needs.gets_values(),
            has_header_row: args.input.has_header_row(),
        });
        let mut jobs = Vec::new();
        for job in &self.input_from {
            let job = job.resolve(&args.coordinator, console).await?;
            let found = session.client.job(job).await;
            found.with_context(|| format!("--input-from {job}"))?;
            jobs.push(job);
        }

        let folder = new_folder(session)?;
        let private = folder.path().join("input");
        console.remove_on_interrupt(&private);
        platform::private_file::make_folder(&private)?;
        let mut files = Vec::new();
        let mut links = Vec::new();
        // Inputs are read in the order of their names. A name has no job id, because in a job with
        // files it is part of each task's input, and would keep results from being reused.
        let digits = jobs.len().to_string().len();
        for (number, job) in (1_usize..).zip(jobs) {
            console.status(&format!("Waiting for the result of job {job}"));
            let path = private.join(format!("result-{number:0digits$}"));
            console.remove_on_interrupt(&path);
            let mut output = args.output.for_file(path.clone());
            output.next_table = next_table;
            let coordinator = args.coordinator.clone();
            let link = Box::pin(ResultsArgs::read_as_input(
                job,
                output,
                coordinator,
                console,
            ))
            .await;
            links.push(link.with_context(|| format!("--input-from {job}: nothing was submitted"))?);
            if std::fs::metadata(&path)?.len() == 0 {
                console.say(&format!("The result of job {job} is empty."));
            } else {
                files.push((path, format!("the result of job {:.8}", job.to_string())));
            }
        }
        if files.is_empty() {
            return Err(usage("the input is empty: there is nothing to compute"));
        }
        Ok(Some(EarlierResults {
            files,
            links,
            _folder: folder,
        }))
    }
}

/// A temporary folder that is deleted on Ctrl-C too.
fn new_folder(session: &Session) -> Result<TempDir> {
    let make = || -> std::io::Result<TempDir> {
        // Of an absolute path, tasks see only the file's name.
        let scratch = std::path::absolute(&session.scratch)?;
        std::fs::create_dir_all(&scratch)?;
        tempfile::tempdir_in(scratch)
    };
    let folder = make().with_context(|| session.scratch.display().to_string())?;
    session.console.remove_on_interrupt(folder.path());
    Ok(folder)
}
