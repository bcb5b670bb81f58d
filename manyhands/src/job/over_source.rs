//! `job submit --source`: a job whose tasks are the chunks of published data.

use crate::coordinator_args::Session;
use crate::failure::{Exit, exit_of, usage, with_exit};
use crate::source::behind::warn_if_behind;
use anyhow::Result;
use clap::Args;
use shared::api::sources::SourceView;
use shared::program::is_program_name;
use shared::program::manifest::Manifest;
use shared::text::plural::counted_as;
use submitter::sources::VerifiedSource;
use submitter::submission::SubmissionInput;

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Input")]
pub(super) struct SourceArgs {
    /// Use published data as the input: NAME for the newest version, NAME@VERSION, or the ID of a
    /// version
    #[arg(
        long,
        value_name = "SOURCE",
        conflicts_with_all = ["input", "encoding", "sheet", "hidden_cells", "header_row", "split", "range", "chunk", "sweep"]
    )]
    source: Option<String>,
    /// Accept only data that N different keys have signed. The job uses the newest such version,
    /// unless SOURCE specifies a version
    #[arg(
        long,
        value_name = "N",
        requires = "source",
        value_parser = clap::value_parser!(u8).range(1..=100)
    )]
    agreed: Option<u8>,
}

impl SourceArgs {
    pub(super) const fn is_given(&self) -> bool {
        self.source.is_some()
    }

    /// Whether no version is named, so that the newest one is meant.
    pub(super) fn is_name(&self) -> bool {
        self.source.as_deref().is_some_and(is_program_name)
    }

    /// The version to compute over. `None` if the job has another input.
    pub(super) async fn find(&self, session: &Session) -> Result<Option<VerifiedSource>> {
        let Some(wanted) = &self.source else {
            return Ok(None);
        };
        let (view, version) = self.choose(session, wanted).await?;
        // The server itself refuses an input that is known to be wrong.
        let is_doubted = view.verdict().is_some_and(|verdict| verdict.is_doubted());
        if (self.is_name() && view.version.version == view.newest) || is_doubted {
            warn_if_behind(&session.console, &view);
        }
        Ok(Some(version))
    }

    async fn choose(
        &self,
        session: &Session,
        wanted: &str,
    ) -> Result<(SourceView, VerifiedSource)> {
        let client = &session.client;
        let (view, version) = client.find_version(wanted).await?;
        let name = &version.source.name;
        let needed = self.agreed.map_or(0, usize::from);
        if view.version.kept && client.owners_of(&view)? >= needed {
            return Ok((view, version));
        }
        let see = format!("see: manyhands source show {name}");
        let keys = counted_as(needed, "key has", "keys have");
        if wanted != name || self.agreed.is_none() {
            let label = version.source.label();
            let (exit, why) = if view.version.kept {
                (
                    Exit::Failed,
                    format!("fewer than {keys} signed the data of {label}"),
                )
            } else {
                (Exit::NotFound, format!("{label} is no longer kept"))
            };
            return Err(with_exit(exit, format!("{why}; {see}")));
        }
        for older in client.source_versions(name).await? {
            // The coordinator's count saves requests, and the signatures decide.
            if !older.kept || (older.owners as usize) < needed {
                continue;
            }
            let wanted = format!("{name}@{}", older.version);
            let (view, version) = client.find_version(&wanted).await?;
            if client.owners_of(&view)? >= needed {
                return Ok((view, version));
            }
        }
        let why = format!("{keys} signed the data of no version of {name}");
        Err(with_exit(Exit::Failed, format!("{why}; {see}")))
    }
}

/// The input of a job over a version. Fails if the program does not take data with its split.
pub(super) fn input_of(version: VerifiedSource, manifest: &Manifest) -> Result<SubmissionInput> {
    let checked = version.check_split(manifest);
    checked.map_err(|refused| usage(refused.to_string()))?;
    Ok(SubmissionInput::Source {
        id: version.id,
        source: Box::new(version.source),
    })
}

/// Adds the way out to the server's refusal of an input that is known to be wrong.
pub(super) fn explain_refusal(error: impl Into<anyhow::Error>) -> anyhow::Error {
    let error = error.into();
    if exit_of(&error) != Exit::VerificationFailed {
        return error;
    }
    error.context("nothing was submitted (--accept-doubt would admit a wrong input)")
}
