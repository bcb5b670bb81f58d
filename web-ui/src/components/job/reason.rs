//! Why a job has ended or runs again, for its page and for lists.

use crate::texts::Texts;
use shared::api::jobs::{JobReason, JobState};
use yew::prelude::*;

/// Takes the state and the reason that a coordinator reports. `None` if the state says it all.
/// Unknown reasons stay in English.
pub(crate) fn reason_words(texts: &Texts, state: JobState, reported: Option<&str>) -> Option<Html> {
    let Some(reported) = reported else {
        // A coordinator gives a reason for every other stop.
        return (state == JobState::Stopped).then(|| texts.say("job-reason-operator").into());
    };

    let words = match JobReason::from_words(reported) {
        None => return Some(html! { <span lang="en">{ reported }</span> }),
        Some(JobReason::Cancelling) => texts.say("job-reason-cancelling"),
        Some(JobReason::Expiring | JobReason::Expired) => texts.say("job-reason-expired"),
        Some(JobReason::Stopping) => texts.say("job-reason-stopping"),
        Some(JobReason::LateInputs) => texts.say("job-reason-inputs"),
        Some(JobReason::UnreadableSource) => texts.say("job-reason-source"),
        Some(JobReason::WithdrawnProgram) => texts.say("job-reason-program"),
        Some(JobReason::WithdrawnPolicy) => texts.say("job-reason-policy"),
        Some(JobReason::Deleted) => texts.say("job-reason-deleted"),
        Some(JobReason::Lost) => texts.say("job-reason-lost"),
        Some(JobReason::TooManyFailures) => texts.say("job-reason-failures"),
        Some(JobReason::Contradicted) => texts.say("job-reason-contradicted"),
    };
    Some(words.into())
}
