//! `job list`: the jobs of the submitter, all jobs for a user with a token and no key, or the
//! public ones.

use super::program_notice::program_notice;
use super::verdict::marked;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::owners::Owners;
use crate::print::{plain, table, time};
use crate::project::parse_name;
use crate::short_id::{IdArg, IdColumn};
use anyhow::Result;
use clap::Args;
use shared::api::jobs::{Headline, JobState, JobView};
use shared::api::public::PublicJob;
use shared::ids::SubmitterKey;
use std::collections::BTreeSet;

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Only jobs in this state: uploading, running, complete (or done), cancelled, expired or
    /// stopped; can be repeated
    #[arg(long = "state", value_name = "STATE", value_parser = state)]
    states: Vec<JobState>,
    /// Only jobs of this key, given in full or by its first digits (for admins)
    #[arg(long, value_name = "KEY", conflicts_with = "public")]
    owner: Option<IdArg<SubmitterKey>>,
    /// Only jobs of this project
    #[arg(long, value_name = "NAME", value_parser = parse_name)]
    project: Option<String>,
    /// List public jobs instead of your own; needs no key
    #[arg(long)]
    public: bool,
    /// Only public jobs with this text in their title, purpose or submitter's name
    #[arg(long, value_name = "TEXT", requires = "public")]
    find: Option<String>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// Reads a state. The list calls complete jobs done.
fn state(text: &str) -> Result<JobState, String> {
    match text {
        "done" => Ok(JobState::Complete),
        _ => text.parse(),
    }
}

impl ListArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if self.public {
            return self.list_public(console).await;
        }
        let session = self.coordinator.connect_as_submitter(console).await?;
        let mut jobs = match &self.project {
            Some(name) => {
                // A wrong name is an error, not an empty list.
                session.client.project(name).await?;
                session.client.project_jobs(name).await?
            }
            None => session.client.jobs(&self.states).await?,
        };
        jobs.retain(|job| self.states.is_empty() || self.states.contains(&job.state));
        let has_posted_none = jobs.is_empty() && self.states.is_empty() && self.project.is_none();
        match (session.client.key(), self.coordinator.admin_token()?) {
            (None, _) => console
                .say("These are all jobs of the coordinator, because you use a token and no key."),
            (Some(_), Some(token)) if has_posted_none && !self.coordinator.has_token_file() => {
                console.say(&format!(
                    "Your key has posted no jobs here. To list all jobs of the coordinator: manyhands job list --token-file {}",
                    token.display()
                ));
            }
            _ => {}
        }
        if let Some(owner) = &self.owner {
            let owners: BTreeSet<_> = jobs.iter().map(|job| job.submitter_key).collect();
            let owner = owner.find_in(owners, "owner of a job", "manyhands key list --all")?;
            jobs.retain(|job| job.submitter_key == owner);
        }
        let owners = Owners::of_others(&session, &self.coordinator).await;
        // Many jobs may have the same program.
        let notices: BTreeSet<String> = jobs.iter().filter_map(program_notice).collect();
        for one in notices {
            console.say(&one);
        }
        session.print.show(&jobs, || {
            let ids = IdColumn::of(jobs.iter().map(|job| job.job_id));
            let rows = jobs.iter().map(|job| (job.submitter_key, row(job, ids)));
            let head = [
                "JOB",
                "STATE",
                "DONE",
                "FAILED",
                "PROGRAM",
                "CREATED",
                "RERUN OF",
                "TITLE",
                "WHY IT WAITS",
            ];
            owners.table(&head, "RERUN OF", rows)
        })
    }

    async fn list_public(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let search = self.find.as_deref().unwrap_or_default();
        let mut jobs = match &self.project {
            Some(name) => {
                session.client.project(name).await?;
                session.client.public_project_jobs(name, search).await?
            }
            None => session.client.public_jobs(search).await?,
        };
        jobs.retain(|job| self.states.is_empty() || self.states.contains(&job.state));
        session.print.show(&jobs, || {
            let ids = IdColumn::of(jobs.iter().map(|job| job.job_id));
            let head = [
                "JOB", "STATE", "DONE", "HELPERS", "PROGRAM", "CREATED", "BY", "TITLE",
            ];
            table(&head, jobs.iter().map(|job| public_row(job, ids)))
        })
    }
}

fn public_row(job: &PublicJob, ids: IdColumn) -> Vec<String> {
    let count = job.task_count;
    let headline = Headline::of(job.state, job.tasks.failed, count).with_reason(job.waiting);
    vec![
        ids.text(&job.job_id),
        marked(headline.words(), &job.verdict()),
        format!("{}/{count}", job.tasks.stored),
        job.helpers.to_string(),
        plain(&job.program),
        time(job.created_at_ms),
        plain(&job.by),
        plain(&job.title),
    ]
}

fn row(job: &JobView, ids: IdColumn) -> Vec<String> {
    // Some programs answer with their exit code, as grep does.
    let done = job.tasks.stored.saturating_add(job.answers);
    let failed = job.tasks.failed.saturating_sub(job.answers);
    let headline = Headline::of(job.state, failed, job.task_count).with_reason(job.waiting);
    let state = match job.priority.unless_normal() {
        Some(priority) if !job.state.has_ended() => {
            format!("{} ({} priority)", headline.words(), priority.as_str())
        }
        _ => headline.words(),
    };
    vec![
        ids.text(&job.job_id),
        marked(state, &job.verdict()),
        format!("{done}/{}", job.task_count),
        failed.to_string(),
        plain(&job.program),
        time(job.created_at_ms),
        job.parent
            .or(job.corrects)
            .map_or_default(|parent| ids.text(&parent)),
        match job.deleted_at_ms {
            Some(_) => "(deleted)".to_owned(),
            None => plain(job.latest_title()),
        },
        job.waiting.map_or_default(|reason| reason.to_string()),
    ]
}
