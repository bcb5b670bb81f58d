//! Tells the readers of a version what it is behind, and whether its outputs are in doubt.

use crate::console::Console;
use crate::job::doubt;
use crate::print::plain;
use shared::api::behind::{Behind, BehindCause};
use shared::api::sources::SourceView;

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
