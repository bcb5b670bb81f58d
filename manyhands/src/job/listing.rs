//! Listing of a job: what its submitter shows of it to everybody.

use super::shared_outputs::say_what_readers_get;
use crate::coordinator_args::Session;
use crate::failure::{Exit, in_words, usage, with_exit};
use crate::project::parse_name;
use anyhow::Result;
use clap::builder::PossibleValue;
use clap::{ArgGroup, Args, ValueEnum};
use platform::clock::Clock;
use shared::api::jobs::JobView;
use shared::api::programs::ProgramView;
use shared::api::public::{JobProgress, SetListing};
use shared::ids::JobId;
use shared::job::{Job, Listing, Shown};
use shared::program::manifest::Manifest;
use shared::program::notes::Notes;
use shared::program::picture::PictureShape;
use std::fmt::Write as _;
use submitter::connection::ApiClient;
use submitter::draft::Audience;
use submitter::submission::{PreparedJob, SubmitError};

pub(super) const ONLY_PUBLIC: &str = "--project needs a public job: use --show progress or result";

// The variants have no doc comments, so that the help stays short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum ShownArg {
    Nothing,
    Progress,
    Result,
}

impl From<ShownArg> for Shown {
    fn from(shown: ShownArg) -> Self {
        match shown {
            ShownArg::Nothing => Self::Nothing,
            ShownArg::Progress => Self::Progress,
            ShownArg::Result => Self::Result,
        }
    }
}

/// The listing of a new job.
#[derive(Debug, Default, Args)]
#[command(group(ArgGroup::new("public").args(["show", "project"]).multiple(true)))]
pub(super) struct ListingArgs {
    /// What to make public: the job's progress (including the picture, if the program draws one),
    /// or also its result and the output of every task; needs --title [default: nothing]
    #[arg(long, help_heading = "Job", value_name = "WHAT")]
    show: Option<ShownArg>,
    /// Add the job to your project. This makes its progress public, by default under the project's
    /// title
    #[arg(long, help_heading = "Job", value_name = "NAME", value_parser = parse_name)]
    project: Option<String>,
    /// Your public name
    #[arg(long, help_heading = "Job", value_name = "NAME", requires = "public")]
    by: Option<String>,
    /// What the job is for, in a few lines that everybody can read
    #[arg(long, help_heading = "Job", value_name = "TEXT", requires = "public")]
    purpose: Option<String>,
}

impl ListingArgs {
    pub(super) const fn has_project(&self) -> bool {
        self.project.is_some()
    }

    pub(super) fn audience(&self) -> Audience {
        Audience {
            is_public: self.shown().is_some_and(|shown| shown != ShownArg::Nothing),
            project: self.project.clone(),
        }
    }

    pub(super) fn shows_result(&self) -> bool {
        self.show == Some(ShownArg::Result)
    }

    /// Checks the texts, before anything is posted.
    pub(super) fn check(&self, title: &str) -> Result<()> {
        if self.project.is_some() && self.show == Some(ShownArg::Nothing) {
            return Err(usage(ONLY_PUBLIC));
        }
        match self.listing(JobId([0; 32]), title) {
            // `title` checks the texts once it has the project's title.
            Some(_) if title.trim().is_empty() && self.project.is_some() => Ok(()),
            Some(_) if title.trim().is_empty() => {
                Err(usage("--show needs --title: everybody sees the title"))
            }
            Some(listing) => listing.check().map_err(|error| usage(error.to_string())),
            None => Ok(()),
        }
    }

    /// The title that everybody sees. Fails if the job cannot join the project.
    pub(super) async fn title(&self, client: &ApiClient, given: &str) -> Result<String> {
        let Some(name) = &self.project else {
            return Ok(given.to_owned());
        };
        let project = client.project(name).await?.project;
        if client.submitter_key() != Some(project.owner_key) {
            let words = format!("the project {name} belongs to another key");
            return Err(with_exit(Exit::Auth, words));
        }
        if !given.trim().is_empty() {
            return Ok(given.to_owned());
        }
        self.check(&project.title)?;
        Ok(project.title)
    }

    fn shown(&self) -> Option<ShownArg> {
        self.show
            .or(self.project.as_ref().map(|_| ShownArg::Progress))
    }

    fn listing(&self, job_id: JobId, title: &str) -> Option<Listing> {
        let shown = self.shown().map(Shown::from);
        Some(Listing {
            job_id,
            time_ms: Clock::System.now(),
            shown: shown.filter(|shown| *shown != Shown::Nothing)?,
            title: title.to_owned(),
            by: self.by.clone().unwrap_or_default(),
            purpose: self.purpose.clone().unwrap_or_default(),
        })
    }

    /// Posts the listing of a new job, if it has one. The job runs without it too, so an error is
    /// only said.
    pub(super) async fn post(
        &self,
        session: &Session,
        prepared: &PreparedJob,
        program: &ProgramView,
        title: &str,
    ) {
        let job = prepared.id();
        let Some(mut listing) = self.listing(job, title) else {
            return;
        };
        let draws = draws_picture(&session.client, prepared.job(), program);
        listing.shown = listing.shown.of_job(draws);
        if let Err(error) = post_listing(session, &listing, self.project.clone()).await {
            let (why, again) = (in_words(&error), self.again(job));
            session.console.say(&format!(
                "The job runs, but is not public: {why}\nTry again with: {again}"
            ));
        }
    }

    /// The command that posts the listing again. The job has kept only its title.
    fn again(&self, job: JobId) -> String {
        let mut command = format!("manyhands job publish {job}");
        let shown = self.shown().and_then(|shown| shown.to_possible_value());
        let shown = shown.as_ref().map(PossibleValue::get_name);
        let (by, purpose) = (self.by.as_deref(), self.purpose.as_deref());
        for (flag, value) in [
            ("--show", shown),
            ("--by", by),
            ("--purpose", purpose),
            ("--project", self.project.as_deref()),
        ] {
            if let Some(value) = value {
                let value = value.replace('\'', r"'\''");
                // Writing to a String does not fail.
                let _ = write!(command, " {flag} '{value}'");
            }
        }
        command
    }
}

/// Whether a job draws a picture, by the verified notes of its program.
pub(super) fn draws_picture(client: &ApiClient, job: &Job, program: &ProgramView) -> bool {
    let notes = program.notes.as_ref().and_then(|signed| {
        let manifest = Manifest::parse(&program.manifest).ok()?;
        Notes::of_job(client.chain(), job, &manifest, &program.prog, signed).ok()
    });
    let picture = notes.and_then(|notes| PictureShape::of(notes.picture.as_ref()?, job));
    picture.is_some()
}

/// Adds a job that continues `original` to the same project, whose volunteers may take no other jobs.
pub(super) async fn join_project(
    session: &Session,
    original: &JobView,
    job_id: JobId,
) -> Result<()> {
    let client = &session.client;
    let progress = client.progress(original.job_id).await?;
    if let (Some(project), Some(signed)) = (progress.project, progress.listing) {
        if client.project(&project).await?.project.owner_key != original.submitter_key {
            session.console.say(&format!(
                "Warning: job {job_id} runs outside the project {}, which has another owner now. \
                 Volunteers who help only that project do not take it.",
                crate::print::plain(&project)
            ));
            return Ok(());
        }
        let listing = Listing {
            job_id,
            shown: Shown::Progress,
            ..Listing::decode_signed(client.chain(), original.submitter_key, &signed)?
        };
        post_listing(session, &listing, Some(project)).await?;
    }
    Ok(())
}

/// Signs a listing and posts it. Says what a public result gives away.
pub(super) async fn post_listing(
    session: &Session,
    listing: &Listing,
    project: Option<String>,
) -> Result<JobProgress> {
    let (client, job) = (&session.client, listing.job_id);
    let key = client.key().ok_or(SubmitError::NoKey)?;
    let signed = listing.sign(client.chain(), key);
    let signed = signed.map_err(|error| usage(error.to_string()))?;
    let request = SetListing {
        listing: signed,
        project,
    };
    let progress = client.set_listing(job, &request).await?;
    if listing.shown == Shown::Result {
        let undo = format!("manyhands job publish {job} --show nothing");
        say_what_readers_get(session, job, "Everybody", &undo).await;
    }
    if progress.has_private_files {
        session.console.say(&format!(
            "Warning: the reduce stage may read files of this job that are not public, such as imported modules. \
             Visitors then cannot build the result, so no project lists it as published.\n\
             To review these files and the inputs, and then publish them: manyhands job share {job} --inputs everybody"
        ));
    }
    Ok(progress)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_to_post_a_listing_again_has_all_that_the_job_lacks() {
        let listing = ListingArgs {
            show: Some(ShownArg::Progress),
            by: Some("Ana O'Neill".to_owned()),
            purpose: None,
            project: None,
        };
        let job = JobId([0xab; 32]);
        let expected =
            format!(r"manyhands job publish {job} --show 'progress' --by 'Ana O'\''Neill'");
        assert_eq!(listing.again(job), expected);
    }
}
