//! `job singles`, for the Python client: runs lines of a job's failed tasks as a task each.
//!
//! A subset job cannot cut tasks. This job follows from the original and the lines alone, so every
//! reader computes the same ID for it, and a server cannot pass off another job in its place.

use super::args::JobArgs;
use super::listing::join_project;
use super::reading::verified_job;
use super::results::RETRY_TIME;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::unreadable;
use anyhow::Result;
use clap::Args;
use futures_util::stream;
use serde_json::json;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::ProblemCode;
use shared::guest::files::TaskLabel;
use shared::ids::{JobId, JobNonce};
use shared::job::leaf::input_root;
use shared::job::{Input, Job};
use std::path::PathBuf;
use submitter::connection::ApiClient;
use submitter::draft::UnsignedOptions;
use submitter::upload::{Chunk, JobUpload};

pub(super) const EXAMPLES: &str =
    "Examples:\n  manyhands job singles JOB --input lines.txt --name calls --post";

#[derive(Debug, Args)]
pub(crate) struct SinglesArgs {
    /// File with a line for each task
    #[arg(long, value_name = "FILE")]
    input: PathBuf,
    /// Name of each task's input
    #[arg(long)]
    name: String,
    /// Post the job if it does not exist, unless JOB or one of its reruns has not completed
    #[arg(long)]
    post: bool,
    #[command(flatten)]
    original: JobArgs,
}

impl SinglesArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let JobArgs { job, coordinator } = &self.original;
        let job = job.resolve(coordinator, console).await?;
        let mut session = coordinator.connect_as_submitter(console).await?;
        session.retry_for(RETRY_TIME);
        let id = self.find_or_post(&session, job).await?;
        session.print.show(&json!({ "job_id": id }), || {
            id.as_ref().map_or_default(JobId::to_string)
        })
    }

    async fn find_or_post(&self, session: &Session, id: JobId) -> Result<Option<JobId>> {
        let client: &ApiClient = &session.client;
        let view = client.job(id).await?;
        let original = verified_job(client, &view).await?.job().clone();
        if !original.files || client.submitter_key() != Some(original.submitter_key) {
            return Ok(None);
        }
        let chunks = self.chunks()?;
        let leaves: Vec<_> = chunks.iter().map(Chunk::leaf).collect();
        let job = Job {
            nonce: nonce_for(id, &original),
            input: Input::Chunks,
            task_count: leaves.len().try_into()?,
            input_root: input_root(leaves.iter().copied()),
            ..original
        };
        let options = UnsignedOptions {
            title: view.title.clone(),
            priority: view.priority.unless_normal(),
            ..UnsignedOptions::default()
        };
        // The coordinator has the files already.
        let upload = JobUpload::sign(client, job, leaves, options, None).await?;
        match client.job(upload.id()).await {
            Ok(found) if found.state != JobState::Uploading => return Ok(Some(upload.id())),
            Err(error) if error.code() != Some(ProblemCode::NotFound) => return Err(error.into()),
            _ => {}
        }
        if !self.post || !has_completed(client, &view).await? {
            return Ok(None);
        }
        session.console.report_posting(upload.id());
        let submitted = upload.submit(client).await?;
        session.console.report_posted(upload.id());
        join_project(session, &view, upload.id()).await?;
        let read = || Ok(stream::iter(chunks.clone().into_iter().map(Ok)));
        upload.upload(client, submitted, read, |_| {}).await?;
        Ok(Some(upload.id()))
    }

    fn chunks(&self) -> Result<Vec<Chunk>> {
        let label = TaskLabel {
            name: self.name.clone(),
            ..TaskLabel::default()
        };
        label.check()?;
        let input = std::fs::read(&self.input).map_err(|error| unreadable(&self.input, &error))?;
        let lines = input.split_inclusive(|byte| *byte == b'\n');
        Ok(lines.map(|line| Chunk::new(label.wrap(line))).collect())
    }
}

/// Begins with the original's ID, so that cancelling or deleting the original finds its single
/// calls (LEDGER.md section 2, Job).
pub(super) fn nonce_for(id: JobId, original: &Job) -> JobNonce {
    let mut nonce = original.nonce;
    nonce.0[..12].copy_from_slice(&id.0[..12]);
    nonce
}

/// Work that somebody has cancelled or stopped must not start again.
async fn has_completed(client: &ApiClient, view: &JobView) -> Result<bool> {
    let mut is_complete = view.state == JobState::Complete;
    for subset in &view.subsets {
        is_complete &= client.job(*subset).await?.state == JobState::Complete;
    }
    Ok(is_complete)
}
