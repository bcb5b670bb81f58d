//! `job publish`: says what everybody may see of a job.

use super::listing::{ONLY_PUBLIC, ShownArg, draws_picture, post_listing};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::job_page::page_of;
use crate::project::parse_name;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use platform::clock::Clock;
use shared::api::jobs::JobView;
use shared::ids::{JobId, SubmitterKey, UnixMs};
use shared::job::{Listing, Shown, SignedJob};
use submitter::connection::ApiClient;
use submitter::submission::SubmitError;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands job publish JOB --show progress --title \"A fractal by class 5b\" --by \"Ms Abel\"\n  \
    manyhands job publish JOB --show result\n  \
    manyhands job publish JOB --show nothing";

#[derive(Debug, Args)]
pub(crate) struct PublishArgs {
    /// ID of the job
    job: IdArg<JobId>,
    /// What to make public: the job's progress (including the picture, if the program draws one),
    /// or also its result and the output of every task
    #[arg(long, value_name = "WHAT")]
    show: ShownArg,
    /// Title in plain text [default: unchanged]
    #[arg(long)]
    title: Option<String>,
    /// Your public name [default: unchanged]
    #[arg(long, value_name = "NAME")]
    by: Option<String>,
    /// What the job is for, in a few lines [default: unchanged]
    #[arg(long, value_name = "TEXT")]
    purpose: Option<String>,
    /// Add the job to your project [default: unchanged]
    #[arg(long, value_name = "NAME", value_parser = parse_name)]
    project: Option<String>,
    /// Take the job out of its project
    #[arg(long, conflicts_with = "project")]
    no_project: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl PublishArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if self.project.is_some() && self.show == ShownArg::Nothing {
            return Err(usage(ONLY_PUBLIC));
        }
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_post(console).await?;
        let client = &session.client;
        let key = client.submitter_key().ok_or(SubmitError::NoKey)?;
        let view = client.job(job).await?;
        let before = listing_of(client, &view, key).await?;
        let draws = match self.show {
            ShownArg::Progress => is_picture(client, &view).await?,
            ShownArg::Nothing | ShownArg::Result => false,
        };
        let mut title = self.title.clone().unwrap_or(before.title);
        if let Some(name) = self.project.as_ref().filter(|_| title.trim().is_empty()) {
            title = client.project(name).await?.project.title;
        }
        let listing = Listing {
            job_id: job,
            // Only a later listing counts, and another clock may have signed the one before.
            time_ms: Clock::System.now().max(before.time_ms.plus(1)),
            shown: Shown::from(self.show).of_job(draws),
            title,
            by: self.by.clone().unwrap_or(before.by),
            purpose: self.purpose.clone().unwrap_or(before.purpose),
        };
        let project = self.project.clone().or(self.no_project.then(String::new));
        let progress = post_listing(&session, &listing, project).await?;
        session.print.show(&progress, || {
            let seen = match listing.shown {
                Shown::Nothing => return format!("job {job} is not public"),
                Shown::Progress => "how far it is",
                Shown::Picture => "how far it is, and its picture,",
                Shown::Result => "its result",
            };
            let page = page_of(client, job);
            format!("job {job} is public: everybody can see {seen} at {page}")
        })
    }
}

/// Whether the job draws a picture, which everybody who sees how far it is sees too.
async fn is_picture(client: &ApiClient, view: &JobView) -> Result<bool> {
    let signed = SignedJob::decode(client.chain(), &view.job)?;
    if signed.id() != view.job_id {
        let words = format!("the coordinator shows another job as {}", view.job_id);
        return Err(with_exit(Exit::VerificationFailed, words));
    }
    let program = client.program(&view.program).await?;
    Ok(draws_picture(client, signed.job(), &program))
}

/// The listing that a job of this key has. Without one, an empty listing with the title of the job.
async fn listing_of(client: &ApiClient, view: &JobView, key: SubmitterKey) -> Result<Listing> {
    let job = view.job_id;
    if view.submitter_key != key {
        let words = format!("another key posted job {job}, and only that key can publish it");
        return Err(with_exit(Exit::Auth, words));
    }
    let Some(signed) = client.progress(job).await?.listing else {
        return Ok(Listing {
            job_id: job,
            time_ms: UnixMs(0),
            shown: Shown::Nothing,
            title: view.title.clone(),
            by: String::new(),
            purpose: String::new(),
        });
    };
    Listing::decode_signed(client.chain(), key, &signed).map_err(|error| {
        let words =
            format!("the coordinator shows a changed title or purpose of job {job}: {error}");
        with_exit(Exit::VerificationFailed, words)
    })
}
