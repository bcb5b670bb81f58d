//! `job export`: saves a job and its corrections in a directory, to verify and reduce it offline.

use super::expired::explain_expired;
use super::reading::{CheckArgs, OpenJob, Plan, SampleReport};
use super::results::RETRY_TIME;
use super::verdict;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, with_exit};
use crate::selection_policy::shown::{self, ShownPolicy};
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::api::jobs::JobView;
use shared::ids::JobId;
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plural::counted;
use std::path::{Path, PathBuf};
use submitter::exported::{ExportWriter, ExportedCorrection, correction_place};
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

/// A job that is being written to its directory.
struct Export {
    job: OpenJob,
    /// `NAME@VERSION`.
    program: String,
    writer: ExportWriter,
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
        let directory = self.output.display();
        let view = session.client.job(id).await?;
        let mut export = Box::pin(self.begin(session, view, &self.output)).await?;
        console.set(format!(
            "{directory} is incomplete; remove it and export again."
        ));
        let mut corrections = Vec::new();
        let reading = async {
            let recomputed = export.read(session).await?;
            Box::pin(self.read_corrections(session, &mut export.job, &mut corrections)).await?;
            anyhow::Ok(recomputed)
        };
        let recomputed = match Box::pin(reading).await {
            Ok(recomputed) => recomputed,
            Err(error) => {
                corrections.into_iter().for_each(Export::discard);
                export.discard();
                return Err(error);
            }
        };

        let listed: Vec<_> = corrections.iter().map(Export::as_correction).collect();
        for correction in corrections {
            Box::pin(correction.finish(session)).await?;
        }
        export.writer.add_corrections(&listed)?;
        let (job, policies) = Box::pin(export.finish(session)).await?;

        verdict::tell(&job.reader, console);
        job.tell_corrections(console);
        recomputed.tell(console);
        shown::tell(&policies, console);
        if job.reader.corrections().next().is_some() {
            console.say(&format!(
                "To read it with its corrections: manyhands job results --from {directory} --with-corrections"
            ));
        }

        let tasks = job.collection().job().job().task_count;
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
            "corrections": job.corrections_json(),
            "selection_policies": policies,
        });
        session.print.show(&summary, || {
            let (tasks, verdict) = (counted(tasks, "task"), verdict.headline().to_lowercase());
            format!("{decided} of {tasks} of job {id} written to {directory}, {verdict}")
        })
    }

    /// Reads the corrections that `job` needs, each into a subdirectory, and merges them. They are
    /// added to `begun` even if that fails.
    async fn read_corrections(
        &self,
        session: &Session,
        job: &mut OpenJob,
        begun: &mut Vec<Export>,
    ) -> Result<()> {
        let ids = job.view().map(|view| view.corrections.clone());
        for id in ids.unwrap_or_default() {
            let view = session.client.job(id).await?;
            if !job.needs_correction(&view, &session.console) {
                continue;
            }
            let place = correction_place(&self.output, id);
            let correction = begun.push_mut(Box::pin(self.begin(session, view, &place)).await?);
            Box::pin(correction.read(session)).await?;
            Box::pin(job.merge(&mut correction.job, correction.program.clone())).await?;
        }
        Ok(())
    }

    async fn begin(&self, session: &Session, view: JobView, directory: &Path) -> Result<Export> {
        let id = view.job_id;
        let program = view.program.clone();
        let plan = Plan {
            is_partial: true,
            needs_module: true,
            ..Plan::new(&self.checks)
        };
        let mut job = OpenJob::online(session, view, plan).await?;
        if job.collection().job().lacks_list() {
            // Offline, nobody else could say which input belongs to which task.
            return Err(with_exit(
                Exit::Auth,
                format!(
                    "job {id} is over shared data that you may not read, so its list of inputs cannot be exported; this works: manyhands job results {id}"
                ),
            ));
        }
        let writer = ExportWriter::begin(directory, &mut job.reader, &job.program)?;
        Ok(Export {
            job,
            program,
            writer,
        })
    }
}

impl Export {
    async fn read(&mut self, session: &Session) -> Result<SampleReport> {
        self.job.read(session).await?;
        self.job.check()
    }

    fn as_correction(&self) -> ExportedCorrection {
        ExportedCorrection {
            job_id: self.job.id(),
            program: self.program.clone(),
        }
    }

    fn discard(self) {
        let reruns = self.job.collection().jobs().skip(1);
        self.writer.discard(reruns.map(|rerun| rerun.id()));
    }

    /// Adds the job's policies and files, and makes the export readable.
    async fn finish(self, session: &Session) -> Result<(OpenJob, Vec<ShownPolicy>)> {
        let Self {
            mut job, writer, ..
        } = self;
        let client = &session.client;
        let signed = shown::programs_of(job.collection().jobs().map(|job| job.job()));
        let policies = Box::pin(shown::look_up(client, signed, job.view())).await?;
        for policy in policies.iter().filter_map(|policy| policy.view.as_ref()) {
            writer.add_policy(policy)?;
        }

        let signed = job.collection().job().job();
        if signed.files && Manifest::parse(&job.program.manifest)?.reduce != Reduce::None {
            let source = FilesSource::Server {
                client,
                job: job.id(),
                own: None,
            };
            let list = source.list(signed.common_sha256).await?;
            let bar = byte_bar(&session.console, "fetching", list.bytes());
            writer
                .add_files(source, &list, |bytes| bar.inc(bytes))
                .await?;
            bar.finish_and_clear();
        }

        writer.finish(&job.outputs()?, &client.status().origin)?;
        Ok((job, policies))
    }
}
