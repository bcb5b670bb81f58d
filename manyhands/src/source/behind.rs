//! Tells the readers of a version what it is behind, and the verdict on its outputs.

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::BadResults;
use crate::job::verdict;
use crate::print::plain;
use anyhow::Result;
use shared::api::behind::{Behind, BehindCause};
use shared::api::sources::SourceView;
use shared::api::verdict::{Remedy, Verdict};
use submitter::reader::{Accept, AcceptedVersion, VersionError};
use submitter::sources::VerifiedSource;

/// Fails if a version is known to be wrong, unless the user accepts that. `view` is its description,
/// if the caller has just read that.
pub(crate) async fn accept(
    session: &Session,
    version: &VerifiedSource,
    view: Option<&SourceView>,
    accept: Accept,
) -> Result<AcceptedVersion> {
    match session.client.accept_version(version, view, accept).await {
        Ok(accepted) => Ok(accepted),
        Err(VersionError::Client(error)) => Err(error.into()),
        Err(VersionError::Wrong(verdict)) => {
            let words = verdict_on(&version.source.label(), &verdict);
            let message = format!("{words}\nTo use it anyway, add --accept-doubt.");
            Err(BadResults::of(&verdict, Vec::new(), message).into())
        }
    }
}

/// The verdict on the version `label`, and how its input is renewed.
pub(super) fn verdict_on(label: &str, verdict: &Verdict) -> String {
    format!("{label}: {}", advice(verdict))
}

pub(super) fn advice(verdict: &Verdict) -> String {
    let status = verdict::status(verdict);
    if verdict.remedy != Some(Remedy::RenewInput) {
        return status;
    }
    let renewal = verdict::renewal(verdict, "use the new version");
    format!("{status} {renewal}")
}

/// Prints a warning for each step that is not up to date, and one for outputs in doubt.
pub(crate) fn warn_if_behind(console: &Console, view: &SourceView) {
    let doubted = view.verdict().filter(Verdict::is_doubted);
    let label = format!("{}@{}", view.version.name, view.version.version);
    let doubt = doubted.map(|verdict| verdict_on(&label, &verdict));
    for sentence in sentences(view).into_iter().chain(doubt) {
        console.say(&format!("Warning: {sentence}"));
    }
}

/// What each step is behind, and why.
pub(super) fn sentences(view: &SourceView) -> Vec<String> {
    let (name, version) = (&view.version.name, view.version.version);
    let sentence = |behind: &Behind| {
        let why = match (&behind.standing, behind.cause) {
            (Some(standing), _) => format!(" Standing job {} is {standing}.", standing.standing_id),
            (None, BehindCause::Version | BehindCause::Unknown) => String::new(),
            (None, _) => format!(" No standing job publishes {}.", behind.step.name),
        };
        plain(&format!("{name}@{version} is {}.{why}", mark(name, behind)))
    };
    view.behind.iter().flatten().map(sentence).collect()
}

/// What the source `name` is behind.
pub(super) fn mark(name: &str, behind: &Behind) -> String {
    let what = match (&behind.newest, behind.cause) {
        (Some(newest), _) => format!("behind {newest}"),
        (None, BehindCause::Function) => {
            "behind a change of function, program or arguments".to_owned()
        }
        (None, BehindCause::Correction) => "behind the correction of a wrong output".to_owned(),
        (None, _) => "possibly behind".to_owned(),
    };
    if behind.step.name == name {
        what
    } else {
        format!("{what}, through {}", behind.step)
    }
}
