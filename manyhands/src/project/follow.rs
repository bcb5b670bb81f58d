//! `project follow`: keeps the results of a project's finished jobs in a folder, and runs a command
//! of the user's for each.

use super::ProjectArgs;
use super::batches::{Batch, batches};
use super::dates::DateWarnings;
use super::folder::{JobVersion, Record, ResultsFolder};
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{
    BadResults, Exit, exit_of, in_words, is_outage, request_error, usage, with_exit,
};
use crate::job::reading::CheckArgs;
use crate::job::{batch, verdict};
use crate::print::line;
use crate::verbosity_args::VerbosityArgs;
use anyhow::{Context as _, Result};
use clap::Args;
use serde_json::json;
use shared::api::jobs::JobView;
use shared::api::verdict::Verdict;
use shared::ids::JobId;
use shared::text::plural::counted_as;
use std::collections::{BTreeMap, BTreeSet};
use std::io::stderr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use submitter::connection::ApiClient;
use submitter::error::ClientError;
use tokio::process::Command;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands project follow owls --into results\n  \
    manyhands project follow owls --into results --name counts.csv --once\n  \
    manyhands project follow owls --into results --run 'sort -rn results/*/result | head -100 > best.txt'";

/// Retry an unreachable coordinator this long before telling the user.
const RETRY_TIME: Duration = Duration::from_mins(10);
/// Time between two looks at the project. No event says that an old result has turned out wrong.
const PAUSE: Duration = Duration::from_secs(30);
/// The same after an outage.
const OUTAGE_PAUSE: Duration = Duration::from_secs(10);
/// The file of a batch that has its summary.
const SUMMARY: &str = "batch.json";

#[derive(Debug, Args)]
pub(crate) struct FollowArgs {
    /// Directory for the results. Each finished job gets a subdirectory with its result, a summary
    /// in batch.json, and in files/ any files that its tasks wrote. Reruns and corrections are merged
    #[arg(long, value_name = "DIR")]
    into: PathBuf,
    /// Name of each result file. Its ending chooses the format, as for `job results --output`
    #[arg(
        id = "result_name",
        long = "name",
        value_name = "FILE",
        default_value = "result"
    )]
    result_name: String,
    /// Shell command to run for each new or corrected result; MANYHANDS_PATH is its subdirectory,
    /// MANYHANDS_JOB_ID its job, and MANYHANDS_MISSING the number of tasks without an output
    #[arg(long, value_name = "COMMAND")]
    run: Option<String>,
    /// Exit after fetching what is there, instead of waiting for more
    #[arg(long)]
    once: bool,
    #[command(flatten)]
    checks: CheckArgs,
    #[command(flatten)]
    project: ProjectArgs,
    #[command(flatten)]
    verbosity: VerbosityArgs,
}

struct Follower<'a> {
    args: &'a FollowArgs,
    folder: ResultsFolder,
    dates: DateWarnings,
    /// Messages that were printed, so that later looks do not repeat them.
    said: BTreeSet<String>,
    /// Batches that could not be read or delivered, although there was no outage. They are tried
    /// again once they have changed.
    given_up: BTreeMap<JobId, Vec<JobVersion>>,
}

impl FollowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        self.verbosity.apply(console);
        let is_plain_name =
            Path::new(&self.result_name).file_name() == Some(self.result_name.as_ref());
        if !is_plain_name || [SUMMARY, batch::FILES].contains(&self.result_name.as_str()) {
            return Err(usage(format!(
                "--name must be a file name without a folder, and neither {SUMMARY} nor {}",
                batch::FILES
            )));
        }
        let (name, coordinator) = (&self.project.name, &self.project.coordinator);
        let session = coordinator
            .connect_with_retries(RETRY_TIME, console)
            .await?;
        // A wrong name leaves no folder behind.
        session.client.project(name).await?;
        let mut follower = Follower {
            args: self,
            folder: ResultsFolder::open(&self.into, name, session.client.chain())?,
            dates: DateWarnings::new(),
            said: BTreeSet::new(),
            given_up: BTreeMap::new(),
        };
        console.set("Run the same command again to continue.");
        follower.tell_of_other_owners(&session).await?;
        loop {
            let looked = Box::pin(follower.look(&session)).await;
            let has_outage = match &looked {
                Ok(problems) => problems.iter().any(is_outage),
                Err(error) => is_outage(error),
            };
            let problems = match looked {
                Err(error) if !self.once && has_outage => {
                    console.say(&format!("{} (trying again)", in_words(&error)));
                    Vec::new()
                }
                looked => looked?,
            };
            if self.once {
                return gravest(problems, console);
            }
            for problem in &problems {
                let again = if is_outage(problem) {
                    " (trying again)"
                } else {
                    ""
                };
                follower.say_once(&session, format!("Warning: {}{again}", in_words(problem)));
            }
            tokio::time::sleep(if has_outage { OUTAGE_PAUSE } else { PAUSE }).await;
        }
    }
}

impl Follower<'_> {
    fn say_once(&mut self, session: &Session, words: String) {
        if !self.said.contains(&words) {
            session.console.say(&words);
            self.said.insert(words);
        }
    }

    /// After a handover, the earlier jobs keep their owner.
    async fn tell_of_other_owners(&self, session: &Session) -> Result<()> {
        let (client, name) = (&session.client, &self.args.project.name);
        let all = client.public_project_jobs(name, "").await?;
        let own = client.project_jobs(name).await?;
        let own: BTreeSet<JobId> = own.iter().map(|job| job.job_id).collect();
        let others = all.iter().filter(|job| !own.contains(&job.job_id)).count();
        if others > 0 {
            session.console.say(&format!(
                "Warning: {} to another key. Only that key can fetch them, also into this folder.",
                counted_as(
                    others,
                    "job of the project belongs",
                    "jobs of the project belong"
                )
            ));
        }
        Ok(())
    }

    /// Brings the folder up to date. Returns the problems with single batches, which do not keep
    /// the others from being fetched.
    async fn look(&mut self, session: &Session) -> Result<Vec<anyhow::Error>> {
        let (client, name) = (&session.client, &self.args.project.name);
        let view = client.project(name).await?;
        let jobs = jobs_of(client, name).await?;
        let mut problems = Vec::new();
        for batch in batches(&jobs) {
            match Box::pin(self.update(session, &batch)).await {
                Err(error) if stops_all_batches(&error) => return Err(error),
                Err(error) => problems.push(error),
                Ok(()) => {}
            }
        }
        if let Some(warning) = self.dates.next(&view, client.now()) {
            session
                .console
                .say(&format!("Warning: {}", warning.message));
        }
        Ok(problems)
    }

    async fn update(&mut self, session: &Session, batch: &Batch<'_>) -> Result<()> {
        let id = batch.job.job_id;
        let (worst, verdict) = batch.verdict();
        if verdict.is_wrong() && !self.args.checks.accept_doubt {
            self.withdraw(session, batch)?;
            return Err(refusal(worst, &verdict));
        }
        if !batch.has_ended() || self.given_up.get(&id) == Some(&batch.versions()) {
            return Ok(());
        }
        // A result that is only in doubt stays in the folder, because it may yet be confirmed.
        if !self.args.checks.accept().takes(&verdict) {
            return Err(refusal(worst, &verdict));
        }

        let record = self.folder.record(id)?;
        let is_current = record.as_ref().is_some_and(|record| batch.matches(record));
        if is_current && verdict.is_doubted() {
            let status = verdict::status(&verdict);
            self.say_once(session, format!("Warning: job {worst}: {status}"));
        }
        let done = match record {
            Some(record) if is_current || batch.job.outputs_expired => {
                self.deliver(session, id, record).await
            }
            None if batch.job.deleted_at_ms.is_some() => Ok(()),
            None if batch.job.outputs_expired || !batch.has_outputs() => {
                let why = if batch.job.outputs_expired {
                    "its outputs have expired"
                } else {
                    "no task has an output"
                };
                self.say_once(session, format!("Warning: job {id} is left out: {why}"));
                Ok(())
            }
            _ => match Box::pin(self.fetch(session, batch)).await {
                Ok(record) => self.deliver(session, id, record).await,
                Err(error) => Err(error),
            },
        };
        match &done {
            // The next look gets the server's verdict.
            Err(error) if error.is::<BadResults>() => self.withdraw(session, batch)?,
            Err(error) if !is_outage(error) => drop(self.given_up.insert(id, batch.versions())),
            _ => {}
        }
        done
    }

    fn withdraw(&self, session: &Session, batch: &Batch<'_>) -> Result<()> {
        if let Some(place) = self.folder.withdraw(batch.job.job_id, &batch.name())? {
            session.console.say(&format!(
                "Warning: a result has turned out to be wrong, and was moved to {}",
                place.display()
            ));
        }
        Ok(())
    }

    async fn fetch(&self, session: &Session, batch: &Batch<'_>) -> Result<Record> {
        let (id, draft) = (batch.job.job_id, self.folder.begin()?);
        session.console.status(&format!("Fetching job {id}"));
        let place = (draft.as_path(), self.args.result_name.as_str());
        let summary = Box::pin(batch::write(session, id, &self.args.checks, place)).await?;
        let path = draft.join(SUMMARY);
        std::fs::write(&path, format!("{summary:#}\n"))
            .with_context(|| format!("cannot write {}", path.display()))?;
        let record = Record {
            name: batch.name(),
            jobs: batch.versions(),
            was_in_doubt: batch.verdict().1.is_doubted(),
            missing: summary
                .get("missing")
                .and_then(serde_json::Value::as_u64)
                .unwrap_or(0),
            is_delivered: false,
        };
        self.folder.commit(id, &draft, &record)?;
        Ok(record)
    }

    /// Prints a batch's subfolder and runs the user's command, unless that is done.
    async fn deliver(&self, session: &Session, id: JobId, mut record: Record) -> Result<()> {
        if record.is_delivered {
            return Ok(());
        }
        let (path, missing) = (self.folder.path(&record), record.missing);
        if session.print.is_json() {
            let path = path.to_string_lossy();
            line(&json!({"job_id": id, "path": path, "missing": missing}).to_string())?;
        } else {
            line(&path.display().to_string())?;
        }
        if let Some(command) = &self.args.run {
            let mut shell = Command::from(platform::tools::shell(command));
            shell
                .env("MANYHANDS_PATH", &path)
                .env("MANYHANDS_JOB_ID", id.to_string())
                .env("MANYHANDS_MISSING", missing.to_string())
                .env("MANYHANDS_URL", session.client.address().text())
                .stdin(Stdio::null())
                // Scripts read the subfolders from stdout.
                .stdout(stderr());
            let status = shell
                .status()
                .await
                .context("cannot start the command of --run")?;
            if !status.success() {
                let words = format!(
                    "the command of --run failed for job {id} ({status}); the next start runs it again"
                );
                return Err(with_exit(Exit::Failed, words));
            }
        }
        record.is_delivered = true;
        self.folder.set_record(id, &record)
    }
}

/// The jobs of a project, newest first, and then their corrections that are not in the project.
async fn jobs_of(client: &ApiClient, project: &str) -> Result<Vec<JobView>> {
    let mut jobs = client.project_jobs(project).await?;
    let listed: BTreeSet<JobId> = jobs.iter().map(|job| job.job_id).collect();
    let corrections = jobs.iter().flat_map(|job| job.corrections.iter().copied());
    let mut unlisted: Vec<JobId> = corrections.filter(|id| !listed.contains(id)).collect();
    while let Some(id) = unlisted.pop() {
        let job = client.job(id).await?;
        if job.parent.is_none() {
            unlisted.extend(&job.subsets);
        }
        jobs.push(job);
    }
    Ok(jobs)
}

fn refusal(job: JobId, verdict: &Verdict) -> anyhow::Error {
    let advice = verdict::advice(job, verdict, &BTreeSet::new());
    BadResults::of(verdict, Vec::new(), format!("job {job}: {advice}")).into()
}

/// Whether no other batch can be read now either. Evidence may be missing for a single one.
fn stops_all_batches(error: &anyhow::Error) -> bool {
    request_error(error)
        .is_some_and(|error| error.is_temporary() && !matches!(error, ClientError::Missing(_)))
}

/// Fails with the first wrong result, or else with the first problem. Prints the others.
fn gravest(mut problems: Vec<anyhow::Error>, console: &Console) -> Result<()> {
    problems.sort_by_key(|problem| exit_of(problem) != Exit::VerificationFailed);
    let mut problems = problems.into_iter();
    let first = problems.next();
    for other in problems {
        console.say(&format!("Warning: {}", in_words(&other)));
    }
    first.map_or(Ok(()), Err)
}
