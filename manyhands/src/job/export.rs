//! `job export`: saves a job in a directory, to verify and reduce it offline.

use super::doubt;
use super::expired::explain_expired;
use super::result::verified_job;
use super::results::RETRY_TIME;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, with_exit};
use crate::selection_policy::shown;
use crate::short_id::IdArg;
use anyhow::{Context as _, Result};
use clap::Args;
use serde_json::json;
use shared::ids::JobId;
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plural::counted;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::collection::Collection;
use submitter::doubts::Review;
use submitter::exported::ExportWriter;
use submitter::job_files::FilesSource;
use submitter::program_of::JobProgram;
use submitter::spool::Spool;
use terminal::progress::byte_bar;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands job export JOB --output exported\n  \
    manyhands job results --from exported --output counts.tsv";

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// ID of the job
    job: IdArg<JobId>,
    /// Directory to create for the job
    #[arg(long, short, value_name = "DIR")]
    output: PathBuf,
    /// Also export results that only volunteers who were caught lying have signed
    #[arg(long)]
    accept_doubt: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ExportArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let directory = self.output.display();
        if self.output.exists() {
            let words = format!("{directory} already exists; name a new directory");
            // Exit code of the first release, which scripts may rely on.
            return Err(with_exit(Exit::Usage, words));
        }
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = self
            .coordinator
            .connect_with_retries(RETRY_TIME, console)
            .await?;
        match self.export(&session, job, console).await {
            Ok(()) => Ok(()),
            Err(error) => Err(explain_expired(&session.client, job, error).await),
        }
    }

    async fn export(&self, session: &Session, job: JobId, console: &Console) -> Result<()> {
        let (client, directory) = (&session.client, self.output.display());
        let view = client.job(job).await?;
        let job = Arc::new(verified_job(client, &view).await?);
        if job.lacks_list() {
            let id = job.id();
            // Offline, nobody else could say which input belongs to which task.
            return Err(with_exit(
                Exit::Auth,
                format!(
                    "job {id} is over shared data that you may not read, so its list of inputs cannot be exported; this works: manyhands job results {id}"
                ),
            ));
        }
        let program = JobProgram::fetch(client, &view.program, job.id(), job.job(), None).await?;
        let mut collection = Collection::on(Spool::new(&session.scratch)?, Arc::clone(&job));
        collection.add_subsets_of(client, &view, drop).await?;
        let signed = shown::programs_of(collection.jobs().map(|job| job.job()));
        let policies = Box::pin(shown::look_up(client, signed, Some(&view))).await?;
        let origin = &client.status().origin;
        let jobs = collection.jobs().map(AsRef::as_ref);
        let writer = ExportWriter::begin(&self.output, job.id(), jobs, origin, &program)?;
        console.set(format!(
            "{directory} is incomplete; remove it and export again."
        ));
        for policy in policies.iter().filter_map(|policy| policy.view.as_ref()) {
            writer.add_policy(policy)?;
        }
        if job.job().files && Manifest::parse(&program.manifest)?.reduce != Reduce::None {
            let source = FilesSource::Server {
                client,
                job: job.id(),
                own: None,
            };
            let list = source.list(job.job().common_sha256).await?;
            let bar = byte_bar(console, "fetching", list.bytes());
            writer
                .add_files(source, &list, |bytes| bar.inc(bytes))
                .await?;
            bar.finish_and_clear();
        }
        collection.copy_to(Box::new(writer));
        collection.fetch(client).await?;
        let review = Box::pin(Review::fetch(client, &collection)).await?;
        let unusable = || format!("remove {directory}");
        doubt::refuse_void(&review).with_context(unusable)?;
        if !self.accept_doubt {
            let anyway = "To export them anyway, add --accept-doubt.";
            doubt::refuse_lies(job.id(), &review, anyway).with_context(unusable)?;
        }
        doubt::warn(job.id(), &review, console);
        let verdict = doubt::reservation(&review).unwrap_or_else(|| "all verified".to_owned());
        let (decided, tasks) = (collection.decided(job.id()), job.job().task_count);
        shown::tell(&policies, console);
        let summary = json!({
            "job_id": job.id(),
            "directory": self.output,
            "task_count": tasks,
            "decided": decided,
            "in_doubt": review.is_known.then_some(review.in_doubt.len()),
            "complete": decided == tasks,
            "selection_policies": policies,
        });
        session.print.show(&summary, || {
            format!(
                "{decided} of {} of job {} written to {directory}, {verdict}",
                counted(tasks, "task"),
                job.id()
            )
        })
    }
}
