//! Headlines of a job: its status, and the verdict on its result.

use super::icon::{IconName, state_mark};
use crate::texts::Texts;
use shared::api::jobs::{Headline, JobState};
use shared::api::verdict::{Level, Verdict};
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

/// As [`Verdict::headline`], in the language of the page.
pub(crate) fn verdict_headline(texts: &Texts, verdict: &Verdict) -> String {
    match verdict.level {
        Level::Sampled if verdict.evidence.is_all_computed_here() => {
            texts.say("common-verdict-computed")
        }
        Level::Sampled => texts.say("common-verdict-sampled"),
        Level::Agreed => texts.say("common-verdict-agreed"),
        Level::InDoubt => texts.say("common-verdict-in-doubt"),
        Level::Wrong => texts.say("common-verdict-wrong"),
    }
}

/// The verdict with its icon.
pub(crate) fn verdict_mark(texts: &Texts, verdict: &Verdict) -> Html {
    let icon = match verdict.level {
        Level::Sampled | Level::Agreed => IconName::Done,
        Level::InDoubt => IconName::Disputed,
        Level::Wrong => IconName::Failed,
    };
    state_mark(icon, &verdict_headline(texts, verdict))
}

/// A further line for a list: the verdict if anything speaks against the result, or else the
/// number of replaced results. Usually nothing.
pub(crate) fn verdict_line(texts: &Texts, verdict: &Verdict) -> Html {
    html! {
        if verdict.is_doubted() {
            <br />{ verdict_mark(texts, verdict) }
        } else if verdict.evidence.replaced > 0 {
            <br /><span class="note">{ replaced_sentence(texts, verdict) }</span>
        }
    }
}

pub(crate) fn replaced_sentence(texts: &Texts, verdict: &Verdict) -> String {
    let count = verdict.evidence.replaced;
    texts.say_with("common-verdict-replaced", [("count", count.into())])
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
        JobState::Unknown => texts.say("common-unknown"),
    }
}
