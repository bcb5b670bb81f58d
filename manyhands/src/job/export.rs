//! `job export`: saves a job in a directory, to verify and reduce it offline.

use super::expired::explain_expired;
use super::reading::{CheckArgs, OpenJob, Plan};
use super::results::RETRY_TIME;
use super::verdict;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, with_exit};
use crate::selection_policy::shown;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::ids::JobId;
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plural::counted;
use std::path::PathBuf;
use submitter::exported::ExportWriter;
use submitter::job_files::FilesSource;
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
    #[command(flatten)]
    checks: CheckArgs,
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
        let Err(error) = Box::pin(self.export(&session, job, console)).await else {
            return Ok(());
        };
        Err(explain_expired(&session.client, job, error).await)
    }

    async fn export(&self, session: &Session, id: JobId, console: &Console) -> Result<()> {
        let (client, directory) = (&session.client, self.output.display());
        let plan = Plan {
            is_partial: true,
            needs_module: true,
            ..Plan::new(&self.checks)
        };
        let mut job = OpenJob::online(session, client.job(id).await?, plan).await?;
        if job.collection().job().lacks_list() {
            // Offline, nobody else could say which input belongs to which task.
            return Err(with_exit(
                Exit::Auth,
                format!(
                    "job {id} is over shared data that you may not read, so its list of inputs cannot be exported; this works: manyhands job results {id}"
                ),
            ));
        }
        let writer = ExportWriter::begin(&self.output, &mut job.reader, &job.program)?;
        console.set(format!(
            "{directory} is incomplete; remove it and export again."
        ));
        let recomputed = match job.read(session).await.and_then(|()| job.check()) {
            Ok(recomputed) => recomputed,
            Err(error) => {
                writer.discard(job.collection().jobs().skip(1).map(|rerun| rerun.id()));
                return Err(error);
            }
        };
        let signed = shown::programs_of(job.collection().jobs().map(|job| job.job()));
        let policies = Box::pin(shown::look_up(client, signed, job.view())).await?;
        for policy in policies.iter().filter_map(|policy| policy.view.as_ref()) {
            writer.add_policy(policy)?;
        }
        let signed = job.collection().job().job();
        let tasks = signed.task_count;
        if signed.files && Manifest::parse(&job.program.manifest)?.reduce != Reduce::None {
            let source = FilesSource::Server {
                client,
                job: id,
                own: None,
            };
            let list = source.list(signed.common_sha256).await?;
            let bar = byte_bar(console, "fetching", list.bytes());
            writer
                .add_files(source, &list, |bytes| bar.inc(bytes))
                .await?;
            bar.finish_and_clear();
        }
        writer.finish(&job.outputs()?, &client.status().origin)?;
        verdict::tell(&job.reader, console);
        recomputed.tell(console);
        shown::tell(&policies, console);
        let (verdict, decided) = (job.reader.verdict(), job.collection().decided(id));
        let summary = json!({
            "job_id": id,
            "directory": self.output,
            "task_count": tasks,
            "decided": decided,
            "verdict": verdict,
            "in_doubt": (!verdict.evidence.is_offline).then_some(verdict.evidence.in_doubt),
            "recomputed": recomputed,
            "complete": decided == tasks,
            "selection_policies": policies,
        });
        session.print.show(&summary, || {
            let (tasks, verdict) = (counted(tasks, "task"), verdict.headline().to_lowercase());
            format!("{decided} of {tasks} of job {id} written to {directory}, {verdict}")
        })
    }
}
