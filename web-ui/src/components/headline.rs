//! Headline of a job: its status in plain words.

use super::icon::{IconName, state_mark};
use crate::texts::Texts;
use shared::api::doubts::Doubts;
use shared::api::jobs::{Headline, JobState};
use yew::prelude::*;

pub(crate) fn headline(texts: &Texts, found: Headline) -> Html {
    let (icon, words) = match found {
        Headline::Uploading => (IconName::Waiting, texts.say("common-job-uploading")),
        Headline::Running => (IconName::Doing, texts.say("common-job-running")),
        Headline::Waiting => (IconName::Waiting, texts.say("common-job-waiting")),
        Headline::Paused => (IconName::Pause, texts.say("common-job-paused")),
        Headline::Done => (IconName::Done, texts.say("common-job-done")),
        Headline::SomeFailed { failed } => (
            IconName::Failed,
            texts.say_with("common-job-some-failed", [("failed", failed.into())]),
        ),
        Headline::Failed => (IconName::Failed, texts.say("common-job-failed")),
        Headline::Cancelled => (IconName::Waiting, texts.say("common-job-cancelled")),
        Headline::Expired => (IconName::Waiting, texts.say("common-job-expired")),
        Headline::Stopped => (IconName::Waiting, texts.say("common-job-stopped")),
    };
    state_mark(icon, &words)
}

/// The [`doubt_words`], if any, on a line below a headline.
pub(crate) fn doubt_mark(texts: &Texts, doubts: Option<Doubts>) -> Html {
    let doubts = doubts.unwrap_or_default();
    html! {
        if let Some(words) = doubt_words(texts, (doubts.results, doubts.round)) {
            <br />{ state_mark(IconName::Disputed, &words) }
        }
    }
}

/// Why results do not count as verified: some are in doubt, or a round of checks is open.
pub(crate) fn doubt_words(texts: &Texts, (count, has_round): (u32, bool)) -> Option<String> {
    match count {
        0 => has_round.then(|| texts.say("common-job-round")),
        _ => Some(texts.say_with("common-job-in-doubt", [("count", count.into())])),
    }
}

/// State of a job in words, without its tasks. [`headline`] also knows whether tasks
/// failed.
pub(crate) fn state_word(texts: &Texts, state: JobState) -> String {
    match state {
        JobState::Uploading => texts.say("common-job-uploading"),
        JobState::Running => texts.say("common-job-running"),
        JobState::Complete => texts.say("common-job-ended"),
        JobState::Cancelled => texts.say("common-job-cancelled"),
        JobState::Expired => texts.say("common-job-expired"),
        JobState::Stopped => texts.say("common-job-stopped"),
    }
}
