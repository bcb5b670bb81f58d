//! `job submit --standing`: signs a job that runs for each new version of a source.

use crate::coordinator_args::Session;
use crate::failure::usage;
use crate::source::audience::refuse_to_open;
use crate::source::name;
use crate::source::publish::keep;
use crate::standing::bounds::BoundArgs;
use crate::standing::posted::show_posted;
use anyhow::Result;
use clap::Args;
use shared::source::Reach;
use shared::source::next_version::Changes;
use shared::source::readership::NextReaders;
use shared::standing_job::PublishedAs;
use submitter::connection::ApiClient;
use submitter::submission::{Submission, SubmissionInput};
use terminal::progress::byte_bar;

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Standing job")]
pub(super) struct StandingArgs {
    /// Run the job for each new version of SOURCE, even while you are offline. You sign it only
    /// once
    #[arg(
        long,
        requires = "source",
        conflicts_with_all = ["rerun", "agreed", "deadline", "show", "wait", "output", "output_dir", "partial", "header", "proof"]
    )]
    standing: bool,
    #[command(flatten)]
    bounds: BoundArgs,
    /// Publish the outputs of each run as the next version of your source with this name
    #[arg(long, value_name = "NAME", requires = "standing", conflicts_with = "files", value_parser = name::parse)]
    publish: Option<String>,
    /// Let everybody read the published outputs [default: unchanged; only you for a new source]
    #[arg(long, requires = "publish")]
    everybody: bool,
    /// Let everybody read the earlier versions of that source too. Without this, the command stops
    /// if there are private ones
    #[arg(long, requires = "everybody")]
    open_all_versions: bool,
    /// Number of published versions to keep, or all [default: unchanged; all for a new source]
    #[arg(long, value_name = "N", requires = "publish", value_parser = keep)]
    keep: Option<u16>,
}

impl StandingArgs {
    pub(super) const fn is_given(&self) -> bool {
        self.standing
    }

    /// Checks that need no coordinator.
    pub(super) fn check(&self) -> Result<()> {
        if self.bounds.are_given() && !self.standing {
            return Err(usage("--until, --runs and --most-tasks need --standing"));
        }
        Ok(())
    }

    /// Signs and posts the standing job. `program` is `name@version`.
    pub(super) async fn post(
        &self,
        session: &Session,
        program: &str,
        submission: &Submission,
    ) -> Result<()> {
        let SubmissionInput::Source { id, source } = &submission.input else {
            return Err(usage("--standing needs --source NAME"));
        };
        if self.publish.is_some() && submission.files.is_some() {
            return Err(usage(
                "--publish takes no function that imports packages or your own modules: put all into one file",
            ));
        }
        let client = &session.client;
        let publishes = match &self.publish {
            Some(name) => Some(
                self.published_as(client, name, &submission.options.title)
                    .await?,
            ),
            None => None,
        };
        let bounds = self.bounds.resolve(client.status(), source, None)?;
        let standing =
            client.standing_job_over(&submission.request, (*id, source), bounds, publishes)?;
        let bytes = submission
            .files
            .as_ref()
            .map_or(0, |files| files.list.bytes());
        let bar = byte_bar(&session.console, "uploading", bytes);
        let posting = submission.post_standing(client, &standing, |bytes| bar.inc(bytes));
        let posted = posting.await?;
        bar.finish_and_clear();
        if let Some(published) = &standing.publishes
            && !published.title.is_empty()
            && published.title == submission.options.title
        {
            session.console.say(&format!(
                "The title is also that of the source {}: everybody can read it, and it stays on the ledger.",
                published.name
            ));
        }
        show_posted(session, &posted, &standing, (&source.name, program))
    }

    /// How the outputs are published as the source `name`.
    async fn published_as(
        &self,
        client: &ApiClient,
        name: &str,
        title: &str,
    ) -> Result<PublishedAs> {
        let changes = Changes {
            reach: self.everybody.then_some(Reach::Everybody),
            keep: self.keep,
            ..Changes::default()
        };
        let published = client.published_as(name, changes, title).await?;

        if !self.open_all_versions {
            let next = NextReaders::of_standing_job(&published);
            refuse_to_open(&client.readership(name).await?, &next)?;
        }
        Ok(published)
    }
}
