//! What has become of the programs of a key's jobs.

use crate::texts::Texts;
use shared::api::jobs::JobView;
use std::collections::BTreeSet;
use yew::prelude::*;

/// Programs that were withdrawn or have a newer version, once each. Shows nothing without them.
pub(super) fn program_notice(texts: &Texts, jobs: &[JobView]) -> Html {
    let notices = jobs.iter().filter_map(|job| notice_of(texts, job));
    let notices: BTreeSet<String> = notices.collect();
    if notices.is_empty() {
        return Html::default();
    }
    html! { <ul class="tight" role="list" id="program-news">{ for notices.iter().map(|one| html! { <li>{ one }</li> }) }</ul> }
}

fn notice_of(texts: &Texts, job: &JobView) -> Option<String> {
    let program = job.program.as_str();
    match (&job.program_withdrawn, &job.program_newer) {
        (None, None) => None,
        (None, Some(version)) => Some(texts.say_with(
            "jobs-program-newer",
            [
                ("program", program.into()),
                ("version", version.as_str().into()),
            ],
        )),
        (Some(reason), None) => Some(texts.say_with(
            "jobs-program-withdrawn",
            [
                ("program", program.into()),
                ("reason", reason.as_str().into()),
            ],
        )),
        (Some(reason), Some(version)) => Some(texts.say_with(
            "jobs-program-replaced",
            [
                ("program", program.into()),
                ("reason", reason.as_str().into()),
                ("version", version.as_str().into()),
            ],
        )),
    }
}
