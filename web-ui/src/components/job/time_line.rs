//! The one line that says where a job's time goes, or went.

use super::known::KnownJob;
use crate::components::time_range::time_range;
use crate::components::waiting::waiting_sentence;
use crate::texts::Texts;
use shared::api::jobs::Activity;
use shared::text::time_words::{Unit, rounded};
use submitter_core::time_taken::TimeTaken;
use yew::prelude::*;

pub(crate) fn time_line(texts: &Texts, job: &KnownJob) -> Html {
    let (sentences, reason) = match (job.time_taken(), job.activity()) {
        (Some(taken), _) => (ended(texts, &taken), None),
        (None, activity) => (running(texts, &activity), activity.reason()),
    };
    let sentences: Vec<String> = sentences.into_iter().flatten().collect();
    let deadline = match (&job.progress, &job.update) {
        (Some(progress), _) => progress.deadline_ms,
        (None, update) => update
            .as_ref()
            .filter(|_| !job.has_ended())
            .map(|update| update.view.deadline_ms),
    };
    let unconfirmed = job.activity().unconfirmed;
    html! {
        <p id="job-time">
            { sentences.join(" ") }{ " " }
            if unconfirmed > 0 {
                <span id="unconfirmed">{ texts.say_with("job-unconfirmed", [("count", unconfirmed.into())]) }</span>{ " " }
            }
            if let Some(reason) = reason {
                <span role={reason.is_standstill().then_some("status")} id="waiting">
                    { waiting_sentence(texts, &reason) }
                </span>
            }
            if let Some(at) = deadline {
                { " " }<span id="job-deadline">{ texts.say_with("job-deadline", [("time", texts.time(at).into())]) }</span>
            }
        </p>
    }
}

fn running(texts: &Texts, activity: &Activity) -> [Option<String>; 3] {
    let left = activity
        .seconds_left
        .map(|left| time_range(texts, Some(left)));
    let quiet = activity.quiet_ms().map(|ms| time(texts, ms));
    [
        activity
            .volunteers
            .map(|count| texts.say_with("job-answering", [("count", count.into())])),
        left.map(|time| texts.say_with("job-left", [("time", time.into())])),
        quiet.map(|time| texts.say_with("job-quiet", [("time", time.into())])),
    ]
}

fn ended(texts: &Texts, taken: &TimeTaken) -> [Option<String>; 3] {
    let (took, alone) = (
        time(texts, taken.took_ms),
        taken.alone_ms.map(|ms| time(texts, ms)),
    );
    [
        Some(texts.say_with(
            "job-took",
            [("time", took.into()), ("reused", taken.reused.into())],
        )),
        alone.map(|time| {
            texts.say_with(
                "job-alone",
                [("time", time.into()), ("cores", taken.cores.into())],
            )
        }),
        taken.was_slower().then(|| texts.say("job-slower")),
    ]
}

pub(crate) fn time(texts: &Texts, ms: u64) -> String {
    let (amount, unit) = rounded(ms);
    let amount = texts.number_text(&amount.to_string());
    match unit {
        Unit::Second => texts.say_with("job-time-seconds", [("amount", amount.into())]),
        Unit::Minute => texts.say_with("job-time-minutes", [("amount", amount.into())]),
        Unit::Hour => texts.say_with("job-time-hours", [("amount", amount.into())]),
    }
}
