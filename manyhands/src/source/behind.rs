//! Tells the readers of a version what it is behind, and whether its outputs are in doubt.

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use crate::job::doubt;
use crate::print::plain;
use anyhow::Result;
use shared::api::behind::{Behind, BehindCause};
use shared::api::sources::SourceView;
use std::time::Duration;

/// Time between two questions while the server searches for a liar's votes.
const COUNTING_PAUSE: Duration = Duration::from_millis(300);

/// Fails if a version is made from a wrong output, or from one that only caught liars have signed.
/// Updates the view until the server has counted them.
pub(crate) async fn refuse_lies(session: &Session, view: &mut SourceView) -> Result<()> {
    let label = format!("{}@{}", view.version.name, view.version.version);
    let notice = session.console.notice();
    while view.doubts.is_some_and(|doubts| doubts.counting) {
        notice("Waiting while the server looks for the votes of a caught liar");
        tokio::time::sleep(COUNTING_PAUSE).await;
        let newer = session.client.source(&label).await?;
        (view.doubts, view.behind) = (newer.doubts, newer.behind);
    }
    let why = if view
        .behind
        .iter()
        .flatten()
        .any(|step| step.cause == BehindCause::Correction)
    {
        "has turned out to be wrong"
    } else if view.doubts.is_some_and(|doubts| doubts.only_liars > 0) {
        "only volunteers who were caught lying or contradicted by the referee have signed"
    } else {
        return Ok(());
    };
    warn_if_behind(&session.console, view);
    let words =
        format!("{label} is made from an output that {why}; to use it anyway, add --accept-doubt");
    Err(with_exit(Exit::VerificationFailed, words))
}

/// Prints a warning for each step that is not up to date, and one for outputs in doubt.
pub(crate) fn warn_if_behind(console: &Console, view: &SourceView) {
    for sentence in sentences(view) {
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
    let doubt =
        doubt::summary(view.doubts).map(|words| plain(&format!("In {name}@{version}, {words}.")));
    view.behind
        .iter()
        .flatten()
        .map(sentence)
        .chain(doubt)
        .collect()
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
